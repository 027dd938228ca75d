//! Any node serves any group: proposals and reads are routed to the node that can handle them, over the transport when
//! that is another one.
//!
//! A group and a deadline go in, the same results come out as from a local replica. The router decides nothing about
//! what is replicated, and never responds in place of a leader.
//!
//! ```text
//! propose  leader here → its replica | elsewhere → Service::Propose, then wait until the replica here has applied it
//! read     replica here → the leader's ReadIndex, then wait | none here → rows pinned on another node (Service::View)
//! watch    replica here → its changes | none here → Service::Watch
//! ```

mod admission;
mod fetch_locks;
mod leader_cache;
mod message;
mod propose;
mod read;
mod read_index_batch;
mod read_view;
mod readiness;
mod remote_bodies;
mod remote_view;
mod remote_watch;
mod server;
#[cfg(test)]
mod tests;
mod view_cache;
mod witnesses;

pub use read_view::ReadView;

use crate::health::fitness::VitalsTable;
use crate::raft::PeerClient;
use crate::raft::group::Group;
use fetch_locks::FetchLocks;
use leader_cache::LeaderCache;
use model::{GroupId, NodeId};
use read_index_batch::ReadIndexBatches;
use remote_view::ViewLimit;
use std::sync::Arc;
use storage::Bodies;
use tokio_util::sync::CancellationToken;

/// The groups that this node holds a replica of.
pub trait Groups: Send + Sync + 'static {
    /// A group, when there is a local replica of it.
    fn group(&self, group: GroupId) -> Option<Arc<Group>>;
}

/// Routes requests from this node to every group.
pub struct Router {
    node: NodeId,
    groups: Arc<dyn Groups>,
    peer_client: Arc<PeerClient>,
    bodies: Arc<Bodies>,
    /// Which nodes are sick, and how far replicas should be.
    pub vitals: VitalsTable,
    leaders: LeaderCache,
    read_index_batches: ReadIndexBatches,
    views: ViewLimit,
    fetch_locks: FetchLocks,
    stopping: CancellationToken,
}

impl Router {
    /// The router of `node`, which holds `groups` and stores `bodies`, until `stopping`.
    pub fn new(
        node: NodeId,
        groups: Arc<dyn Groups>,
        peer_client: Arc<PeerClient>,
        bodies: Arc<Bodies>,
        stopping: CancellationToken,
    ) -> Arc<Self> {
        Arc::new(Router {
            node,
            groups,
            peer_client,
            bodies,
            vitals: VitalsTable::default(),
            leaders: LeaderCache::default(),
            read_index_batches: ReadIndexBatches::default(),
            views: ViewLimit::default(),
            fetch_locks: FetchLocks::default(),
            stopping,
        })
    }
}
