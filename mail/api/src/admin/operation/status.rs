//! The reply to `status`. Plain data; a field is only ever added with a default.

use super::backup::BackupStatus;
use super::roster::{NodeItem, ShardItem};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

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
    pub scrubbed_at: Option<String>,
    /// Whether it is scrubbing now.
    pub scrubbing: bool,
    /// Certificates that are missing, end soon or are for another name.
    pub certificate_warnings: Vec<String>,
    /// `None` when no backup is set.
    pub backup: Option<BackupStatus>,
    /// Whether the spam filter is on.
    pub spam_filter: bool,
    /// Fingerprint of the cluster's authority.
    pub cluster: String,
    /// Where it listens.
    pub listeners: Vec<ListenerItem>,
    /// Optional listeners whose addresses could not be bound; each also has a note.
    pub unavailable_listeners: Vec<UnavailableListener>,
    /// What the cluster can lose right now, in plain words.
    pub outlook: Vec<String>,
    /// The same as data.
    pub health: Option<crate::admin::Health>,
    /// The findings of all nodes, the most urgent first.
    pub attention: Vec<crate::admin::Attention>,
    /// Whether the counts, the backup or the spam filter could not be read; those fields are then empty.
    pub incomplete: bool,
    /// The nodes of the cluster, by name.
    pub nodes: Vec<NodeItem>,
    /// Every group with its leader and replicas, the directory first.
    pub shards: Vec<ShardItem>,
    /// Every zone, and whether it may fail; empty while no node has one.
    pub zones: Vec<crate::admin::ZoneItem>,
    /// The background jobs of this node, by name.
    pub jobs: Vec<crate::admin::JobItem>,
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
