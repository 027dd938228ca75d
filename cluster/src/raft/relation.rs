//! Compares the log of a replica in another data directory with that of the running group.

use crate::raft::context::ReplicaContext;
use crate::raft::history::{Inquiry, Lineage};
use crate::raft::network::rpc::PeerClient;
use model::NodeId;

/// What the lineages say about a log that is not the group's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The group has all its entries.
    Behind,
    /// It has other entries than the group.
    Forked {
        /// The first of them, if that is known.
        index: Option<u64>,
        /// Whether it has applied one.
        is_applied: bool,
    },
    /// It is longer, or the lineages do not overlap.
    Unknown,
}

impl Relation {
    fn between(log: &Lineage, applied: Option<u64>, group: &Lineage) -> Self {
        match log.fork(group) {
            Some(fork) => Relation::Forked {
                index: (fork.is_exact || fork.index == 0).then_some(fork.index),
                is_applied: Some(fork.index) <= applied,
            },
            None if log.last().is_none_or(|last| group.id_at(last.index) == Some(last)) => Relation::Behind,
            None => Relation::Unknown,
        }
    }
}

impl PeerClient {
    /// Relates `other` to the leader's log. `leader` is `None` for this node. Fails while it does not testify.
    pub async fn relate(&self, other: &ReplicaContext, leader: Option<NodeId>) -> Option<Relation> {
        let group = match leader {
            None => self.histories.get(other.group)?.standing().lineage.clone(),
            Some(node) => {
                let inquiry = Inquiry::from([(other.group, None)]);
                self.inquire(node, &inquiry).await.ok()?.remove(&other.group)??.lineage
            }
        };
        let standing = other.history.standing();
        Some(Relation::between(&standing.lineage, standing.applied_index(), &group))
    }
}
