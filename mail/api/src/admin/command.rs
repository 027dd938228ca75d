//! What an administrator can ask for. Plain data; a field is only ever added with a default.

use super::access::AccessChange;
use super::address::AddressCommand;
use super::backup::BackupCommand;
use super::certificate::CertificateCommand;
use super::identity::DkimChange;
use super::items::ImportItem;
use super::queue::{QueueChange, QueueFilter, SendingLimitChange};
use super::quota::QuotaChange;
use super::settings::SettingsCommand;
use crate::password_link::LinkCommand;
use crate::undelete::{Selection, UndeleteAction};
use serde::{Deserialize, Serialize};

/// What the CLI can ask for. Addresses and domains come as typed; the node normalises them.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AdminCommand {
    /// How the node stands.
    Status,
    /// About certificates and ACME.
    Certificate(CertificateCommand),
    /// About backup and restore.
    Backup(BackupCommand),
    /// Makes a domain local.
    DomainAdd {
        /// Its name.
        name: String,
    },
    /// About names, forwarding, lists and vacation replies.
    Address(AddressCommand),
    /// A domain without accounts and aliases stops being local.
    DomainRemove {
        /// Its name.
        name: String,
    },
    /// Local domains by name.
    DomainList(Page),
    /// Lists or changes the DKIM keys of a domain.
    Dkim {
        /// Whose.
        domain: String,
        /// What is done.
        change: DkimChange,
    },
    /// The DNS records that a domain needs.
    DnsRecords {
        /// Which.
        domain: String,
        /// Whether each is compared with what the DNS has.
        #[serde(default)]
        check: bool,
    },
    /// Where mail to unknown addresses of a domain goes.
    CatchAll {
        /// The domain.
        domain: String,
        /// An address; `None` refuses such mail.
        target: Option<String>,
    },
    /// Makes an account.
    AccountAdd {
        /// Its address.
        address: String,
        /// Its password; `None` lets the node make one and return it.
        password: Option<String>,
        /// Whether it may administer.
        admin: bool,
    },
    /// Changes a password.
    AccountPassword {
        /// Whose.
        address: String,
        /// The new one; `None` lets the node make one and return it.
        password: Option<String>,
    },
    /// Makes a temporary password that opens a mailbox by IMAP on this node; the owner's stays.
    AccountAccess {
        /// Whose.
        address: String,
        /// How long it is valid, seconds.
        valid_seconds: u64,
    },
    /// Lists or changes sessions, app passwords and the second factor of an account.
    Access {
        /// Whose.
        address: String,
        /// What is done.
        change: AccessChange,
    },
    /// Removes an account with the aliases that lead to it alone, then its mail in the background.
    AccountRemove {
        /// Whose.
        address: String,
    },
    /// How much mail of a removed account is still on disk.
    AccountLeft {
        /// Its id.
        account: u64,
        /// Where it lived.
        shard: u32,
    },
    /// Says whether an account may log in.
    AccountEnable {
        /// Whose.
        address: String,
        /// Whether it may.
        enabled: bool,
    },
    /// Says whether an account belongs to no person: others see its mailboxes as shared ones.
    AccountShare {
        /// Whose.
        address: String,
        /// Whether it does.
        shared: bool,
    },
    /// Says what an account may administer.
    AccountRole {
        /// Whose.
        address: String,
        /// `None` for a plain user.
        role: Option<super::Role>,
    },
    /// About login sources.
    Auth(super::AuthCommand),
    /// About the spam filter.
    Spam(super::SpamCommand),
    /// About tokens for the HTTP API.
    ApiToken(super::ApiTokenCommand),
    /// A page of the audit log.
    Audit(super::AuditQuery),
    /// Overview, history, searches and table import. The import changes things only through `AccountImport`.
    Console(super::ConsoleCommand),
    /// One account with its send-as grants.
    AccountShow {
        /// The account's address.
        address: String,
    },
    /// Changes the addresses and domains that an account may send as besides its own: all or nothing.
    AccountSendAs {
        /// The account's address.
        address: String,
        /// Addresses, and domains with or without a leading `@`.
        senders: Vec<String>,
        /// Whether they are added or removed.
        add: bool,
    },
    /// Shows or sets what submission does with a `From` address that the account may not use.
    FromCheck {
        /// Whether such mail is rejected or only logged; `None` changes nothing.
        enforce: Option<bool>,
    },
    /// Adds accounts to a group, or removes them from it.
    Group {
        /// Its name.
        name: String,
        /// The accounts; to remove none removes all.
        members: Vec<String>,
        /// Whether they are members then.
        add: bool,
    },
    /// Groups with their members.
    GroupList,
    /// Shows or changes the quota of an account, a domain, or the default.
    Quota {
        /// Whose.
        of: String,
        /// What is done.
        change: QuotaChange,
    },
    /// Quotas that are set.
    QuotaList,
    /// Lists, restores or erases one page of deleted mail.
    Undelete {
        /// Whose.
        address: String,
        /// The id of a removed account that had the address; `None` for the account that has it now.
        removed: Option<u64>,
        /// Which mail.
        selection: Selection,
        /// What is done.
        action: UndeleteAction,
    },
    /// Lists the removed accounts that can still be restored.
    UndeleteRemoved,
    /// The accounts that have or had an address.
    UndeleteOwners {
        /// The address.
        address: String,
    },
    /// Creates an account with a generated password, in the shard that has the mail of a removed one.
    UndeleteAccount {
        /// The address of the removed account.
        address: String,
        /// Its id.
        removed: u64,
        /// The address of the new account.
        new_address: String,
    },
    /// Shows or sets how long deleted mail is retained.
    UndeleteRetention {
        /// 0 turns undelete off; `None` changes nothing.
        seconds: Option<u64>,
    },
    /// Stores a global Sieve script, or removes it.
    SieveSet {
        /// Its name.
        name: String,
        /// Its text; `None` removes it.
        text: Option<String>,
    },
    /// Global Sieve scripts by name.
    SieveList,
    /// About the cluster's settings.
    Settings(SettingsCommand),
    /// Why scripts of an account failed.
    SieveFailures {
        /// Whose.
        address: String,
    },
    /// Accounts by address.
    AccountList(Page),
    /// What would become of these accounts of another server; writes nothing.
    AccountCheck {
        /// At most `IMPORT_BATCH_ACCOUNTS_MAX`.
        accounts: Vec<ImportItem>,
    },
    /// Makes those of these accounts that can be made.
    AccountImport {
        /// At most `IMPORT_BATCH_ACCOUNTS_MAX`.
        accounts: Vec<ImportItem>,
    },
    /// Accounts with their hashes, in the form of an import, by id.
    AccountExport {
        /// The `next` of the page before; 0 for the first page.
        after: u64,
    },
    /// Copies mail into or out of a mailbox: the connection then carries [`super::TransferRequest`]s.
    Transfer {
        /// Whose.
        address: String,
    },
    /// Aliases for an export; those with several targets come without targets.
    AliasExport {
        /// The last alias of the page before.
        after: Option<String>,
    },
    /// Makes or replaces an alias.
    AliasAdd {
        /// The alias.
        address: String,
        /// Where its mail goes.
        targets: Vec<String>,
    },
    /// Removes an alias.
    AliasRemove {
        /// The alias.
        address: String,
    },
    /// Aliases by address.
    AliasList(Page),
    /// Queued messages, oldest first.
    QueueList {
        /// Which page.
        page: Page,
        /// Which messages.
        filter: QueueFilter,
    },
    /// One queued message.
    QueueShow {
        /// Its id, 32 hexadecimal digits.
        id: String,
    },
    /// Changes what becomes of a queued message.
    QueueChange {
        /// Its id.
        id: String,
        /// How.
        change: QueueChange,
    },
    /// Changes how much mail goes to a destination at a time.
    SendingLimit {
        /// A domain, a relay as `--route` has it, or `default`.
        of: String,
        /// What is done.
        change: SendingLimitChange,
    },
    /// Limits on mail to destinations that are set.
    SendingLimitList,
    /// Creates or revokes a link that sets an account's password.
    PasswordLink(LinkCommand),
    /// Alerts by mail and webhook.
    Alert(super::AlertCommand),
    /// Checks what decides whether mail will arrive.
    Doctor(super::DoctorRequest),
    /// A step of setting up the cluster.
    Setup(super::SetupCommand),
    /// What happened to a message, or to the latest ones of an address.
    Trace {
        /// The id, or an address, domain or host.
        about: String,
    },
    /// Reports of other hosts.
    ReportList {
        /// Only those on this domain.
        domain: Option<String>,
    },
    /// Makes an invitation for one node.
    TokenCreate {
        /// How long it is good, seconds.
        valid_seconds: u64,
    },
    /// Invitations that are remembered.
    TokenList,
    /// Makes an unused invitation worthless.
    TokenRevoke {
        /// Its id, 16 hexadecimal digits.
        id: String,
    },
    /// Nodes by name.
    NodeList,
    /// Looks for a node at an address that the directory does not list.
    NodeAddress {
        /// Its name.
        name: String,
        /// `host:port` of its cluster port.
        address: String,
    },
    /// Takes leadership and sessions from a node, so that it can be stopped unnoticed.
    NodeDrain {
        /// Its name.
        name: String,
    },
    /// Ends draining.
    NodeUndrain {
        /// Its name.
        name: String,
    },
    /// Moves everything from a node, then refuses it for ever.
    NodeRemove {
        /// Its name.
        name: String,
    },
    /// As removing the one, but its replicas go to the other.
    NodeReplace {
        /// The name of the node that goes.
        old: String,
        /// The name of a node that is in the cluster already.
        new: String,
    },
    /// Groups by number, the directory first.
    ShardList,
    /// Moves one replica.
    ShardMove {
        /// The shard.
        shard: u32,
        /// The name of the node that has it.
        from: String,
        /// The name of the node that gets it.
        to: String,
    },
    /// Reports the scrub of every node.
    Verify {
        /// Start a new one first.
        start: bool,
    },
    /// Shows what is wrong with the replica on this node, and repairs it.
    ShardRepair {
        /// The group.
        shard: u32,
        /// Repair; else only look.
        write: bool,
        /// Pass over this log entry.
        skip_entry: Option<u64>,
    },
    /// Takes over the mail that only another data directory of this cluster has.
    ClusterSalvage {
        /// Its absolute path on this node.
        directory: std::path::PathBuf,
    },
    /// Lists the mail that is set aside on this node.
    SetAside {
        /// First puts that of an owner into the account with an address.
        assign: Option<(String, String)>,
    },
    /// Spreads replicas evenly.
    ShardRebalance {
        /// Only say what would move.
        dry_run: bool,
    },
}

impl AdminCommand {
    /// Whether it changes anything; the others only look.
    pub fn changes(&self) -> bool {
        use AdminCommand::*;
        if let Settings(command) = self {
            return command.changes();
        }
        if let Spam(command) = self {
            return command.changes();
        }
        if let Auth(command) = self {
            return command.changes();
        }
        if let Setup(command) = self {
            return command.changes();
        }
        if let Certificate(command) = self {
            return command.changes();
        }
        if let Backup(command) = self {
            return command.changes();
        }
        !matches!(
            self,
            Status
                | DomainList(_)
                | Dkim { change: DkimChange::List, .. }
                | DnsRecords { .. }
                | Access { change: AccessChange::List | AccessChange::ListPasskeys, .. }
                | Quota { change: QuotaChange::Show, .. }
                | QuotaList
                | Undelete { action: UndeleteAction::List, .. }
                | UndeleteRemoved
                | UndeleteOwners { .. }
                | UndeleteRetention { seconds: None }
                | GroupList
                | ApiToken(super::ApiTokenCommand::List)
                | Audit(_)
                | Console(_)
                | AccountShow { .. }
                | FromCheck { enforce: None }
                | SieveList
                | SieveFailures { .. }
                | AccountList(_)
                | AccountCheck { .. }
                | AccountExport { .. }
                | AccountLeft { .. }
                | Address(AddressCommand::VacationShow { .. })
                | AliasList(_)
                | AliasExport { .. }
                | QueueList { .. }
                | QueueShow { .. }
                | SendingLimitList
                | Alert(super::AlertCommand::List)
                | Doctor(_)
                | Trace { .. }
                | ReportList { .. }
                | TokenList
                | NodeList
                | ShardList
                | Verify { start: false }
                | SetAside { assign: None }
                | ShardRepair { write: false, .. }
                | ShardRebalance { dry_run: true }
        )
    }
}

/// A page of a listing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Page {
    /// The last item of the page before; `None` for the first page.
    pub after: Option<String>,
}
