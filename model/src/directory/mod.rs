//! The directory group: domains, accounts, credentials, aliases, nodes and settings. Every node holds all of it.

pub mod access;
pub mod groups;
pub mod import;
pub mod members;
pub mod quota;
pub mod recovery;
pub mod row;
pub mod send_as;
pub mod sending;
pub mod shared;
pub mod undelete;
pub mod view;

use crate::codec;
use crate::format::Feature;
use crate::ids::{AccountId, GroupId, NodeId, UnixMillis};
use crate::limits::{ADDRESS_BYTES_MAX, ALIAS_TARGETS_MAX, DOMAIN_BYTES_MAX, LOCAL_PART_BYTES_MAX, SHARDS};
use crate::outcome::{Change, Outcome};
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use access::AccessCommand;
use import::NewAccount;
use members::MemberCommand;
use row::{AccountRow, AliasRow, Credentials, DomainRow, NodeNames, SettingValue};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const ACCOUNT_COUNTER: &str = "account";

/// A decision about the cluster's own state. Names are normalised by the proposer: domains lower-case in Unicode form,
/// addresses as `local@domain` with a lower-case local part.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum DirectoryCommand {
    /// Makes a domain local.
    AddDomain {
        /// Its name.
        name: String,
    },
    /// A domain without accounts and aliases stops being local.
    RemoveDomain {
        /// Its name.
        name: String,
    },
    /// Where mail to unknown addresses of a domain goes; `None` refuses it.
    SetCatchAll {
        /// The domain.
        domain: String,
        /// An address.
        target: Option<String>,
    },
    /// Makes an account.
    AddAccount {
        /// Its address; its domain must be local.
        address: String,
        /// The shard it will live in, chosen by the proposer.
        shard: GroupId,
        /// Its password in derived form.
        credentials: Credentials,
        /// Whether it may administer.
        admin: bool,
    },
    /// Changes a password.
    SetCredentials {
        /// Whose.
        address: String,
        /// The new one.
        credentials: Credentials,
    },
    /// Forgets an account; its shard is told apart.
    RemoveAccount {
        /// Whose.
        address: String,
    },
    /// Makes or replaces an alias.
    SetAlias {
        /// The alias.
        address: String,
        /// Addresses, local or not.
        targets: Vec<String>,
    },
    /// Forgets an alias.
    RemoveAlias {
        /// The alias.
        address: String,
    },
    /// A node of the first release announces itself; later ones use [`MemberCommand::Announce`].
    SetNode {
        /// Its id.
        node: NodeId,
        /// How it stands.
        row: NodeNames,
    },
    /// Sets or (with `None`) clears a cluster-wide setting.
    SetSetting {
        /// Its name.
        name: String,
        /// Its value.
        value: Option<SettingValue>,
    },
    /// About the nodes of the cluster and what they hold.
    Members(MemberCommand),
    /// Makes accounts that come from another server, each with its aliases or not at all. From format 3 on.
    ImportAccounts {
        /// At most [`crate::limits::IMPORTED_PER_ENTRY_MAX`].
        accounts: Vec<NewAccount>,
    },
    /// Replaces the hash that an account came with by our own. Refused as stale when the account has another hash by
    /// now: a password that was changed meanwhile is kept. From format 3 on.
    ReplaceHash {
        /// Whose.
        address: String,
        /// The hash that a password was verified with.
        expected: String,
        /// What is kept of that password from now on.
        credentials: Credentials,
    },
    /// Says whether an account may log in; it receives mail either way. From format 4 on.
    SetEnabled {
        /// Whose.
        address: String,
        /// Whether it may.
        enabled: bool,
    },
    /// As [`DirectoryCommand::ImportAccounts`], for accounts that may not log in. From format 4 on.
    ImportDisabledAccounts {
        /// At most [`crate::limits::IMPORTED_PER_ENTRY_MAX`].
        accounts: Vec<NewAccount>,
    },
    /// About sessions, app passwords and second factors. From format 6 on.
    Access {
        /// Whose.
        account: AccountId,
        /// What.
        command: AccessCommand,
    },
    /// Changes the addresses and domains that an account may send as ([`send_as`]): all or nothing.
    SendAs {
        /// The account that logs in.
        account: AccountId,
        /// Grants to add; one that exists is no error.
        add: Vec<String>,
        /// Grants to remove; each must exist.
        remove: Vec<String>,
    },
    /// As [`DirectoryCommand::ImportAccounts`], with the [`send_as`] grants of each account.
    ImportAccountsWithSendAs {
        /// At most [`crate::limits::IMPORTED_PER_ENTRY_MAX`].
        accounts: Vec<(NewAccount, BTreeSet<String>)>,
        /// Whether they may log in.
        enabled: bool,
    },
    /// Passes over the account ids that a lost history may have assigned. Only a recovery writes it.
    SkipAccountIds,
    /// As [`DirectoryCommand::RemoveAccount`], and records the account for [`undelete`].
    RetireAccount {
        /// Whose.
        address: String,
    },
    /// Removes that record; again is no error.
    ForgetRetired {
        /// The address that the account had.
        address: String,
        /// Its id.
        account: AccountId,
    },
}

impl DirectoryCommand {
    /// The feature that introduced this command; `None` for the commands of format 1.
    pub fn feature(&self) -> Option<Feature> {
        use DirectoryCommand::*;
        match self {
            AddDomain { .. } | RemoveDomain { .. } | SetCatchAll { .. } | SetAlias { .. } | RemoveAlias { .. } => None,
            AddAccount { .. } | SetCredentials { .. } | RemoveAccount { .. } => None,
            SetNode { .. } | SetSetting { .. } => None,
            Members(command) => Some(command.feature()),
            ImportAccounts { .. } | ReplaceHash { .. } => Some(Feature::AccountImport),
            SetEnabled { .. } | ImportDisabledAccounts { .. } => Some(Feature::DisabledAccounts),
            Access { command, .. } => Some(command.feature()),
            SendAs { .. } | ImportAccountsWithSendAs { .. } => Some(Feature::SendAs),
            SkipAccountIds => Some(Feature::Resync),
            RetireAccount { .. } | ForgetRetired { .. } => Some(Feature::Undelete),
        }
    }
}

/// Carries out one directory command.
pub fn apply(
    txn: &mut dyn Txn,
    now: UnixMillis,
    command: &DirectoryCommand,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    use DirectoryCommand::*;
    let reply = match command {
        AddDomain { name } => add_domain(txn, now, name)?,
        RemoveDomain { name } => remove_domain(txn, name)?,
        SetCatchAll { domain, target } => set_catch_all(txn, domain, target.as_deref())?,
        AddAccount { address, shard, credentials, admin } => {
            add_account(txn, now, address, *shard, credentials, *admin)?
        }
        SetCredentials { address, credentials } => set_credentials(txn, address, credentials)?,
        RemoveAccount { address } => remove_account(txn, address)?,
        RetireAccount { address } => undelete::retire(txn, now, address)?,
        ForgetRetired { address, account } => undelete::forget(txn, address, *account),
        SkipAccountIds => recovery::skip_account_ids(txn, now)?,
        SetAlias { address, targets } => set_alias(txn, address, targets)?,
        RemoveAlias { address } => remove_alias(txn, address)?,
        SetNode { node, row } => set_node(txn, *node, row)?,
        SetSetting { name, value } => set_setting(txn, name, value.as_ref()),
        Members(command) => members::apply(txn, now, command)?,
        ImportAccounts { accounts } => import::import(txn, now, accounts.iter().map(|new| (new, None)), true)?,
        ReplaceHash { address, expected, credentials } => import::replace_hash(txn, address, expected, credentials)?,
        SetEnabled { address, enabled } => set_enabled(txn, address, *enabled)?,
        ImportDisabledAccounts { accounts } => import::import(txn, now, accounts.iter().map(|new| (new, None)), false)?,
        Access { account, command } => access::apply(txn, now, *account, command)?,
        SendAs { account, add, remove } => send_as::change(txn, *account, add, remove)?,
        ImportAccountsWithSendAs { accounts, enabled } => {
            import::import(txn, now, accounts.iter().map(|(new, grants)| (new, Some(grants))), *enabled)?
        }
    };
    if !matches!(reply, Reply::Refused(_)) {
        outcome.changes.push(Change::Directory);
    }
    Ok(reply)
}

fn put<T: Serialize>(txn: &mut dyn Txn, key: &[u8], row: &T) -> Reply {
    txn.put(key, &codec::encode(row));
    Reply::Done
}

fn refused(refusal: Refusal) -> Result<Reply, ReadError> {
    Ok(Reply::Refused(refusal))
}

fn add_domain(txn: &mut dyn Txn, now: UnixMillis, name: &str) -> Result<Reply, ReadError> {
    if name.is_empty() || name.len() > ADDRESS_BYTES_MAX || name.contains('@') {
        return refused(Refusal::Invalid);
    }
    if name.len() > DOMAIN_BYTES_MAX && has_bounds(txn)? {
        return refused(Refusal::Limit);
    }
    if view::domain(txn, name)?.is_some() {
        return refused(Refusal::Exists);
    }
    let row = DomainRow { created_at: now, catch_all: None };
    Ok(put(txn, &row::key::domain(name), &row))
}

fn remove_domain(txn: &mut dyn Txn, name: &str) -> Result<Reply, ReadError> {
    if view::domain(txn, name)?.is_none() {
        return refused(Refusal::NotFound);
    }
    if view::domain_in_use(txn, name)? {
        return refused(Refusal::Cannot);
    }
    txn.delete(&row::key::domain(name));
    Ok(Reply::Done)
}

fn set_catch_all(txn: &mut dyn Txn, domain: &str, target: Option<&str>) -> Result<Reply, ReadError> {
    let Some(mut row) = view::domain(txn, domain)? else { return refused(Refusal::NotFound) };
    if target.is_some_and(|target| !is_address(target)) {
        return refused(Refusal::Invalid);
    }
    if let Some(target) = target
        && is_over_bounds(txn, target)?
    {
        return refused(Refusal::Limit);
    }
    row.catch_all = target.map(str::to_owned);
    Ok(put(txn, &row::key::domain(domain), &row))
}

fn add_account(
    txn: &mut dyn Txn,
    now: UnixMillis,
    address: &str,
    shard: GroupId,
    credentials: &Credentials,
    admin: bool,
) -> Result<Reply, ReadError> {
    if !is_address(address) || shard.is_directory() || shard.0 > SHARDS {
        return refused(Refusal::Invalid);
    }
    if is_over_bounds(txn, address)? {
        return refused(Refusal::Limit);
    }
    if view::domain(txn, domain_of(address))?.is_none() {
        return refused(Refusal::NotFound);
    }
    if view::account_id(txn, address)?.is_some() || view::alias(txn, address)?.is_some() {
        return refused(Refusal::Exists);
    }
    let account = next_account(txn)?;
    let row = AccountRow {
        address: address.to_owned(),
        shard,
        created_at: now,
        credentials: credentials.clone(),
        admin,
        enabled: true,
        name: String::new(),
    };
    txn.put(&row::key::address(address), &account.0.to_be_bytes());
    txn.put(&row::key::account(account), &row.encode());
    Ok(Reply::Account(account))
}

fn next_account(txn: &mut dyn Txn) -> Result<AccountId, ReadError> {
    next(txn, ACCOUNT_COUNTER).map(AccountId)
}

/// Draws a number that was never drawn before.
fn next(txn: &mut dyn Txn, counter: &str) -> Result<u64, ReadError> {
    let drawn = view::counter(txn, counter)?.saturating_add(1);
    txn.put(&row::key::counter(counter), &drawn.to_be_bytes());
    Ok(drawn)
}

/// A row of the first release stays one until its node announces more: replicas of both write the same bytes.
fn set_node(txn: &mut dyn Txn, node: NodeId, names: &NodeNames) -> Result<Reply, ReadError> {
    let key = row::key::node(node);
    let known = view::node(txn, node)?.filter(|row| row.facts.key != [0; 32]);
    let Some(mut row) = known else { return Ok(put(txn, &key, names)) };
    let NodeNames { name, hostname, version } = names.clone();
    row.facts = row::NodeFacts { name, hostname, version, ..row.facts };
    txn.put(&key, &row.encode());
    Ok(Reply::Done)
}

fn set_credentials(txn: &mut dyn Txn, address: &str, credentials: &Credentials) -> Result<Reply, ReadError> {
    let Some((account, mut row)) = view::account_by_address(txn, address)? else { return refused(Refusal::NotFound) };
    row.credentials = credentials.clone();
    txn.put(&row::key::account(account), &row.encode());
    // Before format 6 there are none.
    access::remove_sessions(txn, account)?;
    txn.delete(&row::key::sha1_keys(account));
    Ok(Reply::Done)
}

fn set_enabled(txn: &mut dyn Txn, address: &str, enabled: bool) -> Result<Reply, ReadError> {
    let Some((account, mut row)) = view::account_by_address(txn, address)? else { return refused(Refusal::NotFound) };
    row.enabled = enabled;
    txn.put(&row::key::account(account), &row.encode());
    Ok(Reply::Done)
}

fn remove_account(txn: &mut dyn Txn, address: &str) -> Result<Reply, ReadError> {
    let Some(account) = view::account_id(txn, address)? else { return refused(Refusal::NotFound) };
    txn.delete(&row::key::address(address));
    txn.delete(&row::key::account(account));
    txn.delete(&row::key::send_as(account));
    access::remove_all(txn, account)?;
    Ok(Reply::Account(account))
}

fn set_alias(txn: &mut dyn Txn, address: &str, targets: &[String]) -> Result<Reply, ReadError> {
    if !is_address(address) || targets.is_empty() || !targets.iter().all(|target| is_address(target)) {
        return refused(Refusal::Invalid);
    }
    if targets.len() > ALIAS_TARGETS_MAX || is_over_bounds(txn, address)? {
        return refused(Refusal::Limit);
    }
    for target in targets {
        if is_over_bounds(txn, target)? {
            return refused(Refusal::Limit);
        }
    }
    if view::domain(txn, domain_of(address))?.is_none() {
        return refused(Refusal::NotFound);
    }
    if view::account_id(txn, address)?.is_some() {
        return refused(Refusal::Exists);
    }
    Ok(put(txn, &row::key::alias(address), &AliasRow { targets: targets.to_vec() }))
}

fn remove_alias(txn: &mut dyn Txn, address: &str) -> Result<Reply, ReadError> {
    if view::alias(txn, address)?.is_none() {
        return refused(Refusal::NotFound);
    }
    txn.delete(&row::key::alias(address));
    Ok(Reply::Done)
}

fn set_setting(txn: &mut dyn Txn, name: &str, value: Option<&SettingValue>) -> Reply {
    match value {
        Some(SettingValue(value)) => txn.put(&row::key::setting(name), value.as_bytes()),
        None => txn.delete(&row::key::setting(name)),
    }
    Reply::Done
}

fn is_address(text: &str) -> bool {
    let parts = text.rsplit_once('@');
    text.len() <= ADDRESS_BYTES_MAX && parts.is_some_and(|(local, domain)| !local.is_empty() && !domain.is_empty())
}

/// Whether an address keeps to the bounds of RFC 5321 section 4.5.3.1.
pub fn is_within_bounds(address: &str) -> bool {
    let (local, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    local.len() <= LOCAL_PART_BYTES_MAX && domain.len() <= DOMAIN_BYTES_MAX
}

fn is_over_bounds(txn: &dyn Txn, address: &str) -> Result<bool, ReadError> {
    Ok(!is_within_bounds(address) && has_bounds(txn)?)
}

fn has_bounds(txn: &dyn Txn) -> Result<bool, ReadError> {
    view::supports(txn, Feature::AddressBounds)
}

/// The part behind the last `@`.
pub fn domain_of(address: &str) -> &str {
    address.rsplit_once('@').map_or("", |(_, domain)| domain)
}
