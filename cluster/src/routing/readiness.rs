//! What delegation asks the router: whether the local replica can serve reads, and where the leader is.

use crate::health::disk::DiskCondition;
use crate::routing::Router;
use model::{GroupId, NodeId};

impl Router {
    /// Whether the local replica votes, and is not known to lag, to be fenced or to lie on a dead disk. Only a hint:
    /// reads still pass their barrier.
    pub fn is_ready(&self, group: GroupId) -> bool {
        let Some(held) = self.groups.group(group) else { return false };
        held.replica().is_some_and(|replica| replica.members().voters.contains(&held.context().replica))
            && held.context().history.fence().is_none()
            && !self.leaders.is_lagging(group)
            && self.disk_responds()
    }

    /// Whether reads of this node's disk can be expected to return.
    pub fn disk_responds(&self) -> bool {
        !matches!(self.vitals.own_disk().condition, DiskCondition::Failing | DiskCondition::Hung)
    }

    /// A node with a replica has named the group's leader.
    pub fn learn_leader(&self, group: GroupId, leader: NodeId) {
        if leader != self.node {
            self.leaders.remember(group, leader);
        }
    }
}
