//! A leader that knows that it cannot commit rejects a proposal before appending it. Otherwise the entry would commit
//! long after its sender was told to try again.

use crate::error::ProposeError;
use crate::health::disk::DiskCondition;
use crate::raft::Replica;
use crate::routing::Router;
use faults::Fault;
use model::BodyHash;

impl Router {
    /// Checks whether `leader` may append an entry that names `bodies`.
    pub(super) fn admit(&self, leader: &Replica, bodies: &[BodyHash]) -> Result<(), ProposeError> {
        self.can_commit(leader, !bodies.is_empty()).then_some(()).ok_or(ProposeError::Unavailable)
    }

    /// Whether the leader and a quorum keep up. A full disk may still take a small entry, such as one that frees
    /// space, but would fetch a body again and again.
    pub fn can_commit(&self, leader: &Replica, has_bodies: bool) -> bool {
        if leader.context().history.fence().is_some() {
            return false;
        }
        let own = self.vitals.own_disk();
        if leader.is_quorum(|node, _| node == self.node) {
            return !own.writes_hang;
        }
        let earlier = self.vitals.earlier(leader.context().group);
        // A slow node leads only when no faster quorum exists, and then every entry takes seconds.
        let is_slow = own.condition == DiskCondition::Slow && !own.is_recovering;
        // Entries of another term may have been truncated since.
        let is_same_term = earlier.term == leader.leadership().term;
        let due = if is_same_term && !is_slow { earlier.last_log } else { earlier.applied };
        let keeps_up = |node, durable: Option<u64>| {
            let disk = self.vitals.disk(node);
            let has_room = !has_bodies || disk.condition != DiskCondition::Full;
            durable >= due && has_room && !disk.writes_hang && !self.vitals.is_unresponsive(node)
        };
        (keeps_up(self.node, leader.context().log.durable_index()) && leader.is_quorum(keeps_up))
            || faults::planted(Fault::BlockedShardAppends)
    }

    /// Whether `replica` leads, and has a quorum that keeps up only with a witness that lacks space.
    pub fn needs_full_witness(&self, replica: &Replica) -> bool {
        let full = self.vitals.full_witnesses();
        if full.is_empty() || !replica.leads() {
            return false;
        }
        let due = self.vitals.earlier(replica.context().group).applied;
        let keeps_up = |node, durable: Option<u64>| durable >= due && !self.vitals.is_unresponsive(node);
        replica.is_quorum(|node, durable| full.contains(&node) || keeps_up(node, durable))
            && !replica.is_quorum(|node, durable| !full.contains(&node) && keeps_up(node, durable))
    }
}
