//! The state of the cluster as kinds and parameters, so that a client can word it and offer the remedy.

use super::roster::{MoveItem, NodeItem, ShardItem};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Health, figures, and what needs attention.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Overview {
    /// The name of the node that answered.
    pub node: String,
    /// What the cluster can lose.
    pub health: Health,
    /// The most urgent first.
    pub attention: Vec<Attention>,
    /// Local domains.
    pub domains: u64,
    /// Accounts.
    pub accounts: u64,
    /// Aliases.
    pub aliases: u64,
    /// Queued messages, held ones included.
    pub queued: u64,
    /// Messages in quarantine.
    pub quarantined: u64,
}

/// What the cluster can lose right now.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Health {
    /// In one word.
    pub state: HealthState,
    /// How many more nodes can fail, whichever they are, without blocking writes.
    pub can_lose: u32,
    /// Members of the cluster.
    pub nodes: u32,
    /// The names of the nodes that do not answer.
    pub unreachable: Vec<String>,
    /// The names of the nodes whose loss would block writes.
    pub critical: Vec<String>,
    /// Groups without a leader, or without a majority that could commit; 0 is the directory.
    pub blocked_shards: Vec<u32>,
    /// The names of the nodes that defer new mail because of their disk or a milter.
    #[serde(default)]
    pub deferring: Vec<String>,
    /// In English, as the first line of `mailnode status`.
    pub text: String,
}

/// The first of these that applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum HealthState {
    /// Some group has lost its majority, and rejects writes.
    NoQuorum,
    /// A majority of some group runs, but too few of its replicas could commit now.
    Stalled,
    /// Some group is electing a leader.
    Electing,
    /// A node is unreachable, a link is broken, or a replica could not commit now; mail flows.
    Degraded,
    /// Everything runs, but no node can be lost, as with one or two nodes.
    NoRedundancy,
    /// Everything runs, and a node can be lost.
    Healthy,
}

/// Something that an operator should look at.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Attention {
    /// What it is about.
    pub kind: AttentionKind,
    /// How urgent it is.
    pub level: AttentionLevel,
    /// The node or domain concerned, as the kind says; empty for the whole cluster.
    pub subject: String,
    /// A figure, as the kind says.
    pub count: Option<u64>,
    /// In English: what is wrong, and the command that fixes it.
    pub detail: String,
}

/// Ordered by urgency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AttentionLevel {
    /// Mail is rejected or at risk now.
    Critical,
    /// It needs a fix soon.
    Warning,
    /// It may be intended.
    Notice,
}

/// Later releases may add kinds; a client shows the detail of those.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AttentionKind {
    /// `count` groups have no quorum.
    NoQuorum,
    /// The node `subject` is unreachable.
    NodeDown,
    /// `count` replicas have stopped on the node `subject`.
    ReplicaStopped,
    /// The node `subject` is drained.
    Draining,
    /// The node `subject` is leaving, and still has `count` replicas.
    Leaving,
    /// The clock of the node `subject` is off by `count` seconds.
    Clock,
    /// `count` nodes run an older release.
    Upgrade,
    /// The node `subject` has only `count` bytes free.
    Disk,
    /// A certificate of the node `subject`, or one that the cluster orders, is missing, wrong or about to expire.
    Certificate,
    /// No backup is set.
    NoBackup,
    /// The backup fails, is behind or is paused.
    Backup,
    /// Mail has been deferred for long.
    Queue,
    /// `count` messages wait because of the relay's settings.
    Relay,
    /// `count` messages are in quarantine.
    Quarantine,
    /// The node `subject` has found damaged data.
    Damage,
    /// DNS records of the domain `subject` are no longer right.
    Dns,
    /// `subject` is `HOST on LIST`.
    BlockList,
    /// The synchronisation of the login source `subject` fails or has stopped.
    LoginSource,
    /// The outgoing mail of the account `subject` is held.
    AccountHeld,
    /// In `count` groups too few replicas could commit now.
    Stalled,
    /// One more failure would stop writes in `count` groups of three or more voters.
    NoMargin,
    /// `count` replicas on the node `subject` are behind or cut off.
    Lag,
    /// New replicas of `count` shards do not vote yet.
    Learners,
    /// The disk of the node `subject` is slow, failing or hung.
    DiskFault,
    /// `count` replicas on the node `subject` have old or diverged data, and do not vote. Without `count`, it
    /// does not know a node that joined after its data was copied.
    OldData,
    /// Within the last day, the node `subject` ran on an old copy of its data.
    Rollback,
    /// Within the last day, diverged replicas on the node `subject` were replaced; `count` messages were returned.
    Divergence,
    /// `count` messages that only the node `subject` has are in no mailbox.
    SetAside,
    /// A milter does not answer the node `subject`, or fails on its messages.
    Milter,
    /// A relay does not answer the node `subject`, or refuses its mail.
    RelayDown,
    /// The MX hosts of a provider refuse the mail of the node `subject`.
    Blocked,
    /// The node `subject` runs without one of its listeners.
    Listener,
    /// A background job keeps failing or panicking on the node `subject`.
    Job,
    /// The archive address `subject` leads to no account.
    Archive,
    /// The domain `subject` lacks DNS records that mail needs.
    Records,
    /// The alias `subject` leads to nobody, names an empty group, or admits no sender.
    DeadAlias,
    /// No enabled account is an administrator.
    NoAdministrator,
    /// The creator of the API token `subject` has lost their rights.
    OrphanedToken,
    /// The node `subject` ignores a DNS list that does not work.
    DnsList,
    /// Within the last day, the low disk of the node `subject` had deleted mail erased early.
    ErasedEarly,
    /// A setting lets no mail in; `subject` is `route`, or `quota` and its scope.
    StoppedMail,
    /// Round trips from the node `subject` take up to `count` milliseconds, which is over the limit.
    Distance,
    /// The loss of any one of `count` zones would stop writes.
    Zone,
    /// In `count` shards of the witness `subject`, older mail has fewer than two live copies.
    OneFullCopy,
    /// The cluster has two nodes, and a witness would let either fail.
    TwoNodes,
    /// `count` links of the node `subject` are broken.
    Link,
    /// The node `subject` is a new cluster that nodes of another take for their peer, and defers all mail.
    Reinstalled,
    /// Only the detail says what it is.
    #[serde(other)]
    Other,
}

/// A background job of one node, since its process started.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct JobItem {
    /// Such as `junk-expiry`.
    pub name: String,
    /// It runs on every `node`, or on the leader of the `directory`, of each of the `shards`, or of all `groups`.
    pub scope: String,
    /// Whether it keeps failing or panicking, which is also a finding.
    pub failing: bool,
    /// Finished runs, including those that found nothing to do.
    pub runs: u64,
    /// The runs that failed or panicked.
    pub failures: u64,
    /// The runs that panicked.
    pub panics: u64,
    /// When a run last succeeded (RFC 3339).
    pub last_success_at: Option<String>,
    /// When a run last failed (RFC 3339).
    pub last_error_at: Option<String>,
    /// Why that run failed.
    pub last_error: Option<String>,
}

/// Nodes and shards as they are now.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ClusterMap {
    /// What the cluster can lose.
    pub health: Health,
    /// What needs attention about quorum, nodes and replicas.
    pub attention: Vec<Attention>,
    /// By name.
    pub nodes: Vec<ClusterNode>,
    /// The directory first.
    pub shards: Vec<ShardItem>,
    /// By name; empty while no node has a zone.
    #[serde(default)]
    pub zones: Vec<crate::admin::ZoneItem>,
    /// Replicas that are being added, moved or removed.
    pub moves: Vec<MoveItem>,
    /// The format in use. It rises once every node supports a higher one.
    pub active_format: u32,
}

/// A node in the [`ClusterMap`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ClusterNode {
    /// As in `mailnode node list`.
    #[serde(flatten)]
    pub item: NodeItem,
    /// Groups that count it as a member, even while it is unreachable. Falls to 0 as it leaves.
    pub member_of: u32,
    /// Whether another node runs a newer release.
    pub outdated: bool,
    /// Unknown when it is unreachable.
    pub disk: Option<DiskSpace>,
}

/// The file system of a data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DiskSpace {
    /// Available.
    pub free_bytes: u64,
    /// Its size.
    pub total_bytes: u64,
    /// Whether new mail is rejected for lack of space.
    pub full: bool,
}

impl Health {
    /// Whether every group would still commit without this node.
    pub fn may_lose(&self, node: &str) -> bool {
        self.blocked_shards.is_empty() && self.critical.iter().all(|name| name != node)
    }
}
