//! What the admin socket says of nodes, shards, invitations and removals. Plain data; a field is only ever added with a
//! default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// An invitation for one node.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenItem {
    /// The token: secret until it is used.
    pub token: String,
    /// Where the new node finds this one, `host:port`.
    pub address: String,
    /// Seconds until it is refused.
    pub valid_seconds: u64,
}

impl TokenItem {
    /// The id in `MN1.authority.id.secret`.
    pub fn id(&self) -> &str {
        self.token.split('.').nth(2).unwrap_or_default()
    }

    /// What to run on the new machine.
    pub fn join_command(&self) -> String {
        format!("mailnode --join {} --token {}", self.address, self.token)
    }
}

/// Keeps the secret out of logs.
impl std::fmt::Debug for TokenItem {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "TokenItem({})", self.address)
    }
}

/// An invitation as the directory remembers it; the secret is not known there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InvitationItem {
    /// Its id, the third part of the token.
    pub id: String,
    /// When it expires, RFC 3339.
    pub expires: String,
    /// `open`, `expired` or `used`.
    pub state: String,
    /// The name of the node that used it.
    pub used_by: Option<String>,
}

/// An account that was removed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RemovedAccount {
    /// Its id.
    pub id: u64,
    /// Where its mail was.
    pub shard: u32,
    /// Aliases that led to it alone and were removed with it.
    pub aliases: Vec<String>,
    /// The lists, groups, catch-all addresses, forwardings and send-as grants that it has left.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Option<Vec<String>>)]
    pub left: Vec<crate::admin::Note>,
    /// What still names it or outlives it, such as routes, and lists without another member.
    #[schema(value_type = Vec<String>)]
    pub still_there: Vec<crate::admin::Note>,
    /// What was done first to cancel its meetings.
    #[serde(default)]
    pub steps: Vec<crate::admin::LeaveStep>,
    #[serde(flatten)]
    pub effects: crate::admin::Effects,
}

/// What the cluster does with a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NodeStanding {
    /// It serves, leads and is given replicas.
    #[default]
    Active,
    /// It keeps its replicas and leads nothing that another can lead.
    Draining,
    /// Its replicas go elsewhere; then it is removed.
    Leaving,
}

impl NodeStanding {
    /// The word for it.
    pub fn word(self) -> &'static str {
        match self {
            NodeStanding::Active => "active",
            NodeStanding::Draining => "draining",
            NodeStanding::Leaving => "leaving",
        }
    }
}

/// A node that belongs to the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct NodeItem {
    /// Its number; never used again.
    pub id: u64,
    /// Its name.
    pub name: String,
    /// The name it says in greetings.
    pub hostname: String,
    /// Without one, it is a zone of its own.
    #[serde(default)]
    pub zone: Option<String>,
    /// Whether it is a witness: it votes, but serves no client and holds only mail that a full node still lacks.
    #[serde(default)]
    pub witness: bool,
    /// Where the others reach it, `host:port` (UDP).
    pub address: String,
    /// Its release.
    pub version: String,
    /// The highest format of log entries that it speaks; 0 when not known.
    #[serde(default)]
    pub format: u32,
    /// What the cluster does with it.
    pub standing: NodeStanding,
    /// Whether it is the node that was asked.
    pub here: bool,
    /// Whether it answers.
    pub reachable: bool,
    /// Groups it leads, the directory included.
    pub leads: u64,
    /// Groups it holds a replica of.
    pub replicas: u64,
    /// Entries that its replicas have not received yet, over all groups.
    pub lag: Option<u64>,
    /// Its clock less the asked node's, milliseconds.
    pub clock_offset_ms: Option<i64>,
    /// The round trip between it and the asked node, in milliseconds, rounded up. Unknown for the asked node itself.
    #[serde(default)]
    pub round_trip_ms: Option<u64>,
    /// Unknown when it is unreachable.
    #[serde(default)]
    pub disk_state: Option<DiskState>,
    /// Free bytes on the disk of its data directory, when known.
    #[serde(default)]
    pub disk_free_bytes: Option<u64>,
    /// The peers that it does not reach directly. Empty when it is unreachable.
    #[serde(default)]
    pub broken_links: Vec<BrokenLink>,
    /// Only while it copies shards, as after it has joined. Unknown when it is unreachable.
    #[serde(default)]
    pub copying: Option<CopyProgress>,
}

/// How far a node is with copying the shards that it is given.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CopyProgress {
    /// The part of `total_bytes` that has arrived; an estimate.
    pub copied_bytes: u64,
    /// The size of their messages, also in shards whose turn has not come.
    pub total_bytes: u64,
    /// At the rate so far. Unknown at the beginning.
    pub seconds_left: Option<u64>,
}

/// A peer that a node does not reach directly.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BrokenLink {
    /// The peer's name.
    pub peer: String,
    /// The kind of error.
    pub cause: LinkCause,
    /// In English: the error.
    pub error: String,
    /// The nodes through which it reaches the peer instead; none if it does not.
    pub via: Vec<String>,
}

/// Why a node does not reach a peer directly, the most telling cause first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LinkCause {
    /// The peer's name does not resolve.
    Unresolved,
    /// Another node answers at its address.
    WrongKey,
    /// The path loses large packets.
    LargePacketsLost,
    /// The peer is down, or UDP does not pass.
    NoAnswer,
    /// Only the error says what it is.
    #[serde(other)]
    Other,
}

/// Nodes that may fail together.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ZoneItem {
    /// Its name, or that of a node without a zone.
    pub name: String,
    /// The names of its nodes.
    pub nodes: Vec<String>,
    /// Whether every group could commit without them now.
    pub may_fail: bool,
    /// In English: why not.
    pub reason: Option<String>,
}

/// The state of a node's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DiskState {
    /// It responds and has space.
    Healthy,
    /// The node rejects new mail, but still replicates.
    NearlyFull,
    /// The node rejects all writes.
    Full,
    /// Reads or syncs take seconds.
    Slow,
    /// It returns I/O errors.
    Failing,
    /// A read or a sync does not return.
    Hung,
}

/// Why a running replica on a reachable node does not count for a quorum now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReplicaObstacle {
    /// It has to catch up first.
    Behind,
    /// It has less than it acknowledged, or another history than its peers.
    OldData,
    /// Its disk is full, slow, failing or hung.
    Disk,
    /// It has no connection with another replica.
    CutOff,
}

/// A group and its replicas.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ShardItem {
    /// Its number; 0 is the directory.
    pub shard: u32,
    /// The name of the node that leads it.
    pub leader: Option<String>,
    /// The term: it rises with every election.
    #[serde(default)]
    pub term: u64,
    /// Who holds it, by node.
    pub replicas: Vec<ReplicaItem>,
}

/// A replica of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReplicaItem {
    /// The node's name.
    pub node: String,
    /// Whether it votes; else it is still catching up, or only listens.
    pub voter: bool,
    /// Whether its node is a witness, so that it is no copy of the mail.
    #[serde(default)]
    pub witness: bool,
    /// Whether its node answers.
    pub reachable: bool,
    /// Whether it has stopped, because it cannot apply its log.
    #[serde(default)]
    pub stopped: bool,
    /// Why it could not commit now, although it is reachable and has not stopped.
    #[serde(default)]
    pub obstacle: Option<ReplicaObstacle>,
    /// Entries it has not received yet, when known.
    pub lag: Option<u64>,
}

/// A replica that goes from one node to another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MoveItem {
    /// The shard.
    pub shard: u32,
    /// The node that loses it; `None` when a replica is added.
    pub from: Option<String>,
    /// The node that gets it; `None` when a replica is taken away.
    pub to: Option<String>,
}

/// `directory`, or `shard 7`.
pub fn group_name(shard: u32) -> String {
    if shard == 0 { "directory".to_owned() } else { format!("shard {shard}") }
}
