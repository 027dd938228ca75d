//! What a node reports about replicas with old or diverged data.

use model::{GroupId, NodeId, UnixMillis};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The history of one node's replicas.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryReport {
    /// The replicas that no quorum can count on.
    pub fenced: BTreeMap<GroupId, Fence>,
    /// The latest incident of each kind, however long ago.
    pub incidents: Vec<Incident>,
    /// Messages in `set-aside/salvage/` that have not returned yet.
    pub set_aside: u64,
}

/// Why a replica does not lead or vote.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fence {
    /// It has less than it acknowledged.
    OldData {
        /// The nodes that must respond before it can catch up; empty once it does.
        waits_for: BTreeSet<NodeId>,
    },
    /// It has committed other entries than its peers, and no majority is known to agree with it.
    Diverged,
}

/// Something that happened to replicas of this node at about the same time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Incident {
    /// What happened.
    pub kind: IncidentKind,
    /// When it was first noticed.
    pub at: UnixMillis,
    /// The groups of those replicas.
    pub groups: BTreeSet<GroupId>,
    /// Messages that only this node had, and that are back in their mailboxes or in the queue.
    pub returned: u64,
}

/// The kinds of incidents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum IncidentKind {
    /// The node ran on an old copy of its data.
    OldData,
    /// The majority continued without changes that this node had, and its replicas were replaced.
    Diverged,
}
