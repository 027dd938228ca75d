//! The state of the cluster as operators see it.

use model::{GroupId, NodeId};
use serde::{Deserialize, Serialize};

/// The cluster as this node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterStatus {
    /// This node's id.
    pub node: NodeId,
    /// This node's name.
    pub node_name: String,
    /// Fingerprint of the cluster's authority, lower-case hexadecimal.
    pub ca_fingerprint: String,
    /// Every group this node holds a replica of, by id.
    pub groups: Vec<GroupStatus>,
}

/// One group as this node's replica sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupStatus {
    /// The group's id.
    pub group: GroupId,
    /// The id of this node's replica.
    pub replica: u64,
    /// The replica's role.
    pub role: Role,
    /// The leader's node, when it is known.
    pub leader: Option<NodeId>,
    /// The term of the last vote.
    pub term: u64,
    /// Index of the last entry in the log.
    pub last_log: Option<u64>,
    /// Index of the last applied entry.
    pub applied: Option<u64>,
    /// Index up to which the log was purged.
    pub purged: Option<u64>,
    /// Index the last snapshot covers.
    pub snapshot: Option<u64>,
    /// Entries in the log.
    pub log_entries: u64,
    /// Bytes in the log.
    pub log_bytes: u64,
    /// The group's replicas, by id.
    pub replicas: Vec<ReplicaStatus>,
}

/// The role of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// It leads the group.
    Leader,
    /// It votes and replicates the leader's log.
    Follower,
    /// It replicates the log but does not vote.
    Learner,
    /// It has started an election.
    Candidate,
    /// It failed and is being rebuilt.
    Rebuilding {
        /// Why it failed.
        reason: String,
        /// Failures in a row.
        attempt: u32,
    },
    /// The node is starting or shutting down.
    Stopped,
}

/// One replica of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaStatus {
    /// Its id in the group.
    pub replica: u64,
    /// The node that holds it.
    pub node: NodeId,
    /// Whether it votes.
    pub voter: bool,
}

impl GroupStatus {
    /// Of a replica that does not run yet.
    pub(crate) fn starting(group: GroupId, replica: u64) -> GroupStatus {
        GroupStatus {
            group,
            replica,
            role: Role::Stopped,
            leader: None,
            term: 0,
            last_log: None,
            applied: None,
            purged: None,
            snapshot: None,
            log_entries: 0,
            log_bytes: 0,
            replicas: Vec::new(),
        }
    }
}

impl ClusterStatus {
    /// Whether every group has a leader.
    pub fn is_available(&self) -> bool {
        self.groups.iter().all(|group| group.leader.is_some() && !matches!(group.role, Role::Rebuilding { .. }))
    }
}
