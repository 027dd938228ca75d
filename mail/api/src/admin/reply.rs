//! What comes of a command. Plain data; a field is only ever added with a default.

use super::access::{AccessItem, SecondFactorItem};
use super::address::{AddressChange, Vacation};
use super::backup::{BackupReply, BackupStatus};
use super::certificate::CertificateReply;
use super::group::GroupItem;
use super::identity::{DkimKeyItem, DnsRecordItem};
use super::items::{AccountDetails, AccountItem, AliasItem, DomainItem, ImportItem, ImportOutcome};
use super::queue::{QueueItem, SendingLimitItem};
use super::quota::QuotaItem;
use super::repair::RepairReport;
use super::reports::ReceivedReports;
use super::roster::{InvitationItem, MoveItem, NodeItem, RemovedAccount, ShardItem, TokenItem};
use super::settings::SettingsReply;
use super::sieve::SieveFailureItem;
use super::trace::TraceReport;
use crate::password_link::LinkItem;
use crate::undelete::{AddressOwners, DeletedPage};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// What came of a command.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AdminReply {
    /// Done.
    Done,
    /// An earlier request with the caller's idempotency key has made the change. Its reply is not kept: it may have had a
    /// secret.
    Replayed,
    /// About login sources.
    Auth(super::AuthReply),
    /// About the spam filter.
    Spam(super::SpamReply),
    /// API tokens.
    ApiTokens(Vec<super::ApiTokenItem>),
    /// A page of the audit log.
    Audit(super::AuditPage),
    /// To [`super::AdminCommand::Console`].
    Console(super::ConsoleReply),
    /// Done, under this password that the node made.
    Password(String),
    /// About certificates and ACME.
    Certificate(CertificateReply),
    /// About backup and restore.
    Backup(BackupReply),
    /// Every session and app password of an account.
    Accesses(Vec<AccessItem>),
    /// About the cluster's settings.
    Settings(SettingsReply),
    /// A new second factor.
    SecondFactor(SecondFactorItem),
    /// See [`AdminCommand::Status`].
    Status(Box<StatusReport>),
    /// A page; an empty one is the end of the listing.
    Domains(Vec<DomainItem>),
    /// Every DKIM key of a domain.
    DkimKeys(Vec<DkimKeyItem>),
    /// Every DNS record that a domain needs.
    DnsRecords(Vec<DnsRecordItem>),
    /// All groups by name.
    Groups(Vec<GroupItem>),
    /// A page.
    Accounts(Vec<AccountItem>),
    /// Done; mail to an address goes elsewhere now.
    Changed(AddressChange),
    /// The vacation reply of an account.
    Vacation(Vacation),
    /// One account.
    Account(AccountDetails),
    /// The mode of the `From` check: `enforce` or `log`.
    FromCheck(String),
    /// One outcome per account of a check or an import, in its order.
    Imported(Vec<ImportOutcome>),
    /// A page of an export.
    Exported {
        /// Accounts.
        items: Vec<ImportItem>,
        /// Where the next page begins; `None` at the end.
        next: Option<u64>,
    },
    /// A page.
    Aliases(Vec<AliasItem>),
    /// A page.
    Queue(Vec<QueueItem>),
    /// Names and texts of global Sieve scripts.
    Scripts(BTreeMap<String, String>),
    /// The latest failure of each script of an account.
    SieveFailures(Vec<SieveFailureItem>),
    /// A page of deleted mail.
    Deleted(DeletedPage),
    /// The accounts that have or had an address.
    Owners(AddressOwners),
    /// For how many seconds deleted mail is retained.
    Retention(u64),
    /// Removed accounts, by address.
    RetainedAccounts(Vec<crate::undelete::RetainedAccount>),
    /// Quotas.
    Quotas(Vec<QuotaItem>),
    /// Limits on mail to destinations.
    SendingLimits(Vec<SendingLimitItem>),
    /// A new password link.
    PasswordLink(LinkItem),
    /// About alerts.
    Alert(super::AlertReply),
    /// The results of `doctor`.
    Findings(Vec<super::Finding>),
    /// The result of a step of setup.
    Setup(super::SetupReply),
    /// What happened to messages.
    Trace(TraceReport),
    /// Reports of other hosts.
    Reports(ReceivedReports),
    /// An invitation.
    Token(TokenItem),
    /// Every node.
    Nodes(Vec<NodeItem>),
    /// Every group.
    Shards(Vec<ShardItem>),
    /// Replicas that move, or would.
    Moves(Vec<MoveItem>),
    /// An account was removed; its mail goes now.
    Removed(RemovedAccount),
    /// Messages of a removed account that are left; `None` when nothing of it is.
    Left(Option<u64>),
    /// Every invitation that is remembered.
    Invitations(Vec<InvitationItem>),
    /// The scrub of each node.
    Verify(Vec<super::VerifyItem>),
    /// What is wrong with a replica, and what was done.
    Repair(Box<RepairReport>),
    /// What is set aside on this node.
    SetAside(Vec<super::SetAsideItem>),
    /// What only another data directory had is being put back.
    Salvaged {
        /// The number of its messages.
        messages: u64,
        /// It is unknown where that directory left the cluster's history.
        is_inexact: bool,
    },
}

/// Why a command was not carried out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "kebab-case")]
pub enum AdminError {
    /// It cannot be done; asking again will not help.
    #[error("{0}")]
    Refused(String),
    /// What it names does not exist.
    #[error("{0}")]
    NotFound(String),
    /// What it would create exists.
    #[error("{0}")]
    Exists(String),
    /// The caller's role does not allow it.
    #[error("{0}")]
    Forbidden(String),
    /// It cannot be done now.
    #[error("{0}")]
    Unavailable(String),
    /// Client and node are of releases that do not understand each other.
    #[error("the node uses admin protocol version {0}; use the same mailnode binary as the running node")]
    Version(u32),
}

impl AdminError {
    /// Whether asking again will not help.
    pub fn is_refusal(&self) -> bool {
        !matches!(self, AdminError::Unavailable(_) | AdminError::Version(_))
    }
}

/// How the node stands.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct StatusReport {
    /// The node's name.
    pub name: String,
    /// The name it says in greetings.
    pub hostname: String,
    /// Its release.
    pub version: String,
    /// Its process.
    pub pid: u32,
    /// Its data directory.
    pub data: String,
    /// Seconds since it started.
    pub uptime_seconds: u64,
    /// Whether every group has a leader, so that mail can be taken.
    pub available: bool,
    /// In plain words, what an operator should know; empty when all is well.
    pub notes: Vec<String>,
    /// Groups, and those led by this node.
    pub groups: u64,
    /// See `groups`.
    pub groups_led: u64,
    /// Entries and bytes in all logs.
    pub log_entries: u64,
    /// See `log_entries`.
    pub log_bytes: u64,
    /// Sessions open now.
    pub sessions: u64,
    /// Local domains.
    pub domains: u64,
    /// Accounts.
    pub accounts: u64,
    /// Aliases.
    pub aliases: u64,
    /// Queued messages, counted up to 10,000.
    pub queued: u64,
    /// Free bytes on the data directory's disk.
    pub disk_free_bytes: Option<u64>,
    /// Whether new mail is refused because the disk is nearly full.
    pub disk_full: bool,
    /// When this node last finished a scrub (RFC 3339).
    #[serde(default)]
    pub scrubbed_at: Option<String>,
    /// Whether it is scrubbing now.
    #[serde(default)]
    pub scrubbing: bool,
    /// Certificates that are missing, end soon or are for another name.
    #[serde(default)]
    pub certificate_warnings: Vec<String>,
    /// `None` when no backup is set.
    #[serde(default)]
    pub backup: Option<BackupStatus>,
    /// Whether the spam filter is on.
    #[serde(default)]
    pub spam_filter: bool,
    /// Fingerprint of the cluster's authority.
    pub cluster: String,
    /// Where it listens.
    pub listeners: Vec<ListenerItem>,
    /// Optional listeners whose addresses could not be bound; each also has a note.
    #[serde(default)]
    pub unavailable_listeners: Vec<UnavailableListener>,
    /// What the cluster can lose right now, in plain words.
    #[serde(default)]
    pub outlook: Vec<String>,
    /// The same as data.
    #[serde(default)]
    pub health: Option<super::Health>,
    /// The findings of all nodes, the most urgent first.
    #[serde(default)]
    pub attention: Vec<super::Attention>,
    /// Whether the counts, the backup or the spam filter could not be read; those fields are then empty.
    #[serde(default)]
    pub incomplete: bool,
    /// The nodes of the cluster, by name.
    #[serde(default)]
    pub nodes: Vec<NodeItem>,
    /// Every group with its leader and replicas, the directory first.
    #[serde(default)]
    pub shards: Vec<ShardItem>,
    /// The background jobs of this node, by name.
    #[serde(default)]
    pub jobs: Vec<super::JobItem>,
}

/// Where a service listens.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ListenerItem {
    /// The service.
    pub name: String,
    /// The real address and port.
    pub address: String,
    /// `none`, `starttls` or `implicit`.
    pub tls: String,
}

/// An optional listener that the node runs without.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct UnavailableListener {
    /// The service.
    pub name: String,
    /// The address and port that could not be bound.
    pub address: String,
    /// Why not.
    pub error: String,
}

/// The warning for the log, the banner and `status`.
impl std::fmt::Display for UnavailableListener {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let UnavailableListener { name, address, error } = self;
        write!(
            out,
            "{name} is not listening on {address}: {error}; free the port and restart, or under [listeners] in the \
             --config file set {name} = \"ADDR:PORT\", or {name} = [] to turn it off"
        )
    }
}
