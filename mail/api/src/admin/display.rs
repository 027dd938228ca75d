//! An admin command as it is typed on the command line, for logs and errors. Never shows a password, hash or script.

use super::{AccessChange, AdminCommand, DkimChange, QueueChange, QuotaChange, SendingLimitChange};
use crate::undelete::UndeleteAction;
use std::fmt::{Debug, Display, Formatter, Result};
use std::time::{Duration, UNIX_EPOCH};

/// The end of the year 9999, after which RFC 3339 has no times.
const LATEST_MS: u64 = 253_402_300_799_000;

impl Display for AdminCommand {
    fn fmt(&self, out: &mut Formatter<'_>) -> Result {
        use AdminCommand::*;
        match self {
            Status => write!(out, "status"),
            Certificate(command) => write!(out, "{command}"),
            Spam(command) => write!(out, "{command}"),
            Auth(command) => write!(out, "{command}"),
            Backup(command) => write!(out, "{command}"),
            DomainAdd { name } => write!(out, "domain add {name}"),
            DomainRemove { name } => write!(out, "domain remove {name}"),
            DomainList(_) => write!(out, "domain list"),
            Dkim { domain, change: DkimChange::List } => write!(out, "domain dkim list {domain}"),
            Dkim { domain, change: DkimChange::Rotate { overlap_seconds } } => {
                write!(out, "domain dkim rotate {domain} --after {}m", overlap_seconds / 60)
            }
            DnsRecords { domain, check } => write!(out, "dns {domain}{}", flag("check", *check)),
            Alert(super::AlertCommand::List) => write!(out, "alert list"),
            Alert(super::AlertCommand::Test) => write!(out, "alert test"),
            Doctor(request) => write!(out, "doctor{}", flag("outside-checks", request.outside_checks)),
            Setup(command) => write!(out, "{command}"),
            CatchAll { domain, target } => write!(out, "catch-all {domain} {}", target.as_deref().unwrap_or("--off")),
            AccountAdd { address, admin, .. } => write!(out, "account add {address}{}", flag("admin", *admin)),
            AccountPassword { address, .. } => write!(out, "account password {address}"),
            AccountAccess { address, .. } => write!(out, "account access {address}"),
            Access { address, change } => access(out, address, change),
            AccountRemove { address } => write!(out, "account remove {address}"),
            AccountLeft { .. } => write!(out, "account remove --wait"),
            AccountEnable { address, enabled: true } => write!(out, "account enable {address}"),
            AccountEnable { address, enabled: false } => write!(out, "account disable {address}"),
            AccountShare { address, shared } => write!(out, "account share {address}{}", flag("off", !shared)),
            AccountRole { address, role: Some(role) } => write!(out, "account role {address} {role}"),
            AccountRole { address, role: None } => write!(out, "account role {address} --remove"),
            ApiToken(super::ApiTokenCommand::Create { name, role, .. }) => {
                write!(out, "api-token create {name} --role {role}")
            }
            ApiToken(super::ApiTokenCommand::List) => write!(out, "api-token list"),
            ApiToken(super::ApiTokenCommand::Revoke { name }) => write!(out, "api-token revoke {name}"),
            Audit(_) => write!(out, "audit"),
            Console(command) => write!(out, "{command}"),
            AccountShow { address } => write!(out, "account show {address}"),
            AccountSendAs { address, senders, add } => edit_list(out, "account send-as", *add, address, senders),
            FromCheck { enforce: None } => write!(out, "account from-check"),
            FromCheck { enforce: Some(true) } => write!(out, "account from-check enforce"),
            FromCheck { enforce: Some(false) } => write!(out, "account from-check log"),
            AccountList(_) => write!(out, "account list"),
            AccountCheck { accounts } => write!(out, "account import --dry-run (batch of {})", accounts.len()),
            AccountImport { accounts } => write!(out, "account import (batch of {})", accounts.len()),
            AccountExport { .. } | AliasExport { .. } => write!(out, "account export"),
            Transfer { address } => write!(out, "import or export {address}"),
            Group { name, members, add } => edit_list(out, "group", *add, name, members),
            GroupList => write!(out, "group list"),
            Quota { of, change } => quota(out, of, change),
            Undelete { address, removed, selection, action } => {
                let which = option("removed", *removed) + &option("folder", selection.folder.as_ref());
                match action {
                    UndeleteAction::List => write!(out, "undelete {address}{which} --list"),
                    UndeleteAction::Restore(into) => {
                        write!(out, "undelete {address}{which}{}", option("into", (into != address).then_some(into)))
                    }
                    UndeleteAction::Purge => write!(out, "undelete {address}{which} --purge"),
                }?;
                // Last, since an audit record has a limited length.
                let since = selection
                    .since
                    .and_then(|since| UNIX_EPOCH.checked_add(Duration::from_millis(since.min(LATEST_MS))));
                write!(out, "{}", option("since", since.map(humantime::format_rfc3339_seconds)))?;
                selection.ids.iter().flatten().try_for_each(|id| write!(out, " --id {id}"))
            }
            UndeleteRemoved => write!(out, "undelete --list"),
            UndeleteOwners { address } => write!(out, "undelete {address} (look up)"),
            UndeleteAccount { address, removed, new_address } => {
                write!(out, "undelete {address} --removed {removed} (create {new_address})")
            }
            UndeleteRetention { seconds: None } => write!(out, "undelete --retention"),
            UndeleteRetention { seconds: Some(seconds) } => write!(out, "undelete --retention {seconds}s"),
            QuotaList => write!(out, "quota list"),
            SieveSet { name, text: Some(text) } => write!(out, "sieve global set {name} ({} bytes)", text.len()),
            SieveSet { name, text: None } => write!(out, "sieve global remove {name}"),
            Settings(command) => write!(out, "{command}"),
            SieveList => write!(out, "sieve global list"),
            SieveFailures { address } => write!(out, "sieve errors {address}"),
            Address(command) => write!(out, "{command}"),
            AliasAdd { address, targets } => write!(out, "alias add {address} {}", targets.join(" ")),
            AliasRemove { address } => write!(out, "alias remove {address}"),
            AliasList(_) => write!(out, "alias list"),
            QueueList { .. } => write!(out, "queue list"),
            QueueShow { id } => write!(out, "queue show {id}"),
            QueueChange { id, change } => queue(out, id, change),
            SendingLimit { of, change } => sending_limit(out, of, change),
            SendingLimitList => write!(out, "queue limits"),
            PasswordLink(command) => write!(out, "{command}"),
            Trace { about } => write!(out, "trace {about}"),
            ReportList { domain } => write!(out, "reports list{}", option("domain", domain.as_ref())),
            TokenCreate { valid_seconds } => write!(out, "token create --valid {}m", valid_seconds / 60),
            TokenList => write!(out, "token list"),
            // It may be the whole token.
            TokenRevoke { id } => write!(out, "token revoke {}", id.split('.').nth(2).unwrap_or(id)),
            NodeList => write!(out, "node list"),
            NodeAddress { name, address } => write!(out, "node address {name} {address}"),
            NodeDrain { name } => write!(out, "node drain {name}"),
            NodeUndrain { name } => write!(out, "node undrain {name}"),
            NodeRemove { name } => write!(out, "node remove {name}"),
            NodeReplace { old, new } => write!(out, "node replace {old} {new}"),
            ShardList => write!(out, "shard list"),
            ShardMove { shard, from, to } => write!(out, "shard move {shard} {from} {to}"),
            ClusterSalvage { directory } => write!(out, "cluster salvage {}", directory.display()),
            SetAside { assign: None } => write!(out, "cluster set-aside"),
            SetAside { assign: Some((owner, into)) } => write!(out, "cluster set-aside {owner} --into {into}"),
            Verify { .. } => write!(out, "verify"),
            ShardRepair { shard, write, skip_entry } => {
                write!(out, "shard repair {shard}{}{}", flag("write", *write), option("skip-entry", *skip_entry))
            }
            ShardRebalance { dry_run } => write!(out, "shard rebalance{}", flag("dry-run", *dry_run)),
        }
    }
}

/// Not derived, which would show passwords.
impl Debug for AdminCommand {
    fn fmt(&self, out: &mut Formatter<'_>) -> Result {
        Display::fmt(self, out)
    }
}

fn access(out: &mut Formatter<'_>, address: &str, change: &AccessChange) -> Result {
    match change {
        AccessChange::List => write!(out, "session list or app-password list {address}"),
        AccessChange::AddAppPassword { name, protocols } => {
            write!(out, "app-password add {address} {name:?}")?;
            protocols.iter().try_for_each(|protocol| write!(out, " --protocol {protocol}"))
        }
        AccessChange::Remove { id } => write!(out, "session revoke or app-password remove {address} {id}"),
        AccessChange::EndSessions => write!(out, "session revoke {address} --all"),
        AccessChange::SetSecondFactor => write!(out, "second-factor on {address}"),
        AccessChange::RemoveSecondFactor => write!(out, "second-factor off {address}"),
        AccessChange::ListPasskeys => write!(out, "passkey list {address}"),
        AccessChange::RemovePasskey { id } => write!(out, "passkey remove {address} {id}"),
    }
}

fn quota(out: &mut Formatter<'_>, scope: &str, change: &QuotaChange) -> Result {
    match *change {
        QuotaChange::Show => write!(out, "quota show {scope}"),
        QuotaChange::Set { bytes: None, messages: None } => write!(out, "quota set {scope} --unlimited"),
        QuotaChange::Set { bytes, messages } => {
            let size = bytes.map(|bytes| format!(" {bytes}")).unwrap_or_default();
            write!(out, "quota set {scope}{size}{}", option("messages", messages))
        }
        QuotaChange::Remove => write!(out, "quota remove {scope}"),
    }
}

fn queue(out: &mut Formatter<'_>, id: &str, change: &QueueChange) -> Result {
    match change {
        QueueChange::Retry => write!(out, "queue retry {id}"),
        QueueChange::Hold => write!(out, "queue hold {id}"),
        QueueChange::Release => write!(out, "queue release {id}"),
        QueueChange::Remove => write!(out, "queue remove {id}"),
        QueueChange::Redirect { from, to } => write!(out, "queue redirect {id} {from} {to}"),
    }
}

fn sending_limit(out: &mut Formatter<'_>, destination: &str, change: &SendingLimitChange) -> Result {
    write!(out, "queue limit {destination}")?;
    match *change {
        SendingLimitChange::Set { connections, per_minute } => {
            write!(out, "{}{}", option("connections", connections), option("per-minute", per_minute))
        }
        SendingLimitChange::Remove => write!(out, " --remove"),
    }
}

fn edit_list(out: &mut Formatter<'_>, command: &str, add: bool, owner: &str, items: &[String]) -> Result {
    write!(out, "{command} {} {owner}", if add { "add" } else { "remove" })?;
    items.iter().try_for_each(|item| write!(out, " {item}"))
}

pub(super) fn flag(name: &str, is_set: bool) -> String {
    if is_set { format!(" --{name}") } else { String::new() }
}

pub(super) fn option(name: &str, value: Option<impl Display>) -> String {
    value.map(|value| format!(" --{name} {value}")).unwrap_or_default()
}
