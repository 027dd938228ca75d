//! What a stopped node has of each group, for the operator who decides whether to recover it.

use model::{GroupId, NodeId, UnixMillis};
use serde::{Deserialize, Serialize};

/// The consequences of continuing with this node alone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// This node's id.
    pub node: NodeId,
    /// This node's name.
    pub name: String,
    /// A recovery was started and not finished; the rest is the report from its start.
    pub is_begun: bool,
    /// Nodes that are removed for ever.
    pub dropped: Vec<LostNode>,
    /// Every group, the directory first.
    pub groups: Vec<GroupReport>,
}

/// A node that is removed by the recovery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostNode {
    /// The node's id.
    pub node: NodeId,
    /// The node's name.
    pub name: String,
}

/// The state of one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupReport {
    /// The group's id.
    pub group: GroupId,
    /// The local copy; without one the group starts empty.
    pub here: Option<Copy>,
    /// Accounts that lose their mail because there is no copy, oldest first.
    pub accounts: Vec<String>,
}

/// The local copy of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Copy {
    /// The id of the replica.
    pub replica: u64,
    /// Whether the replica was a voter in its last known membership. One that was not may lag far behind.
    pub is_voter: bool,
    /// Whether the directory lists the replica; one that is not listed was about to be removed and may be old.
    pub is_listed: bool,
    /// Every acknowledgement needed this replica: nothing acknowledged is lost.
    pub has_everything: bool,
    /// Index of the last entry.
    pub last: u64,
    /// The term of the last entry.
    pub last_term: u64,
    /// Index of the last applied entry.
    pub applied: Option<u64>,
    /// Entries at the end that are not known to be committed. They are kept, and are committed from then on.
    pub not_known_committed: u64,
    /// When the newest entry that has a time was proposed.
    pub newest: Option<UnixMillis>,
    /// The last known membership, by replica.
    pub members: Vec<(u64, NodeId)>,
}

impl Report {
    /// Whether it is certain that nothing acknowledged is lost.
    pub fn nothing_is_lost(&self) -> bool {
        self.copies().count() == self.groups.len() && self.copies().all(|(_, copy)| copy.has_everything)
    }

    /// The groups with a local copy.
    pub fn copies(&self) -> impl Iterator<Item = (GroupId, &Copy)> {
        self.groups.iter().filter_map(|group| Some((group.group, group.here.as_ref()?)))
    }

    /// The groups without a local copy.
    pub fn lost(&self) -> impl Iterator<Item = &GroupReport> {
        self.groups.iter().filter(|group| group.here.is_none())
    }

    /// Entries that are committed by the recovery, although it is unknown whether they were before.
    pub fn not_known_committed(&self) -> u64 {
        self.copies().map(|(_, copy)| copy.not_known_committed).sum()
    }

    /// When the newest entry of any group that has a time was proposed.
    pub fn newest(&self) -> Option<UnixMillis> {
        self.copies().filter_map(|(_, copy)| copy.newest).max()
    }
}
