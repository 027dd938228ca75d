//! Runs work on a node that has a shard's replica, and streams its answers back. Work and answers are opaque here;
//! `mail_core::delegation` gives them types, and decides where to go on after a failure.
//!
//! ```text
//! caller    Opening (release, shard, kind, work), then a grant of bytes for what it has consumed
//! delegate  Refused | Alive, then Part* Last for each answer, with Alive in pauses, then End
//! ```

mod answering;
mod message;
mod receiving;
#[cfg(test)]
mod tests;

pub use receiving::{Delegated, DelegationError};

use crate::limits::{DELEGATION_OPEN_TIMEOUT, FRAME_BYTES_MAX};
use crate::node::context::NodeContext;
use crate::node::delegation_table::{Admitted, WorkHandler};
use crate::node::handle::Cluster;
use crate::runtime::Instant;
use crate::transport::ServeError;
use crate::transport::{CallError, Duplex, Service};
use bytes::Bytes;
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use message::{Frame, Opening};
use model::{AccountId, GroupId, NodeId};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

impl Cluster {
    /// Whether this node has a replica of `shard` that can be expected to serve reads at once. Reads memory only.
    pub fn is_ready_for(&self, shard: GroupId) -> bool {
        self.context().router.is_ready(shard)
    }

    /// The other nodes that may take work on `shard`: its leader as far as it is known, then the nearest. Leaves out
    /// witnesses, and those that do not respond or have another format.
    pub async fn delegates(&self, shard: GroupId) -> Vec<NodeId> {
        let context = self.context();
        let Some(rows) = context.directory.recent_rows().await else { return Vec::new() };
        let Some(group) = rows.groups.get(&shard) else { return Vec::new() };
        let liveness = &context.peer_client.liveness;
        let is_alike = |node: NodeId| rows.nodes.get(&node).is_some_and(|row| row.facts.format == context.facts.format);
        let mut nodes: Vec<NodeId> = group.replicas.iter().map(|place| place.node).collect();
        nodes.retain(|node| *node != context.node && is_alike(*node) && !liveness.is_unresponsive(*node));
        nodes.retain(|node| !rows.is_witness(*node));
        let leader = context.router.leader_of(shard);
        nodes.sort_by_cached_key(|node| (Some(*node) != leader, liveness.round_trip(*node).unwrap_or(Duration::MAX)));
        nodes
    }

    /// Sends work to `node`, where it counts against the share of `account`. Does not wait for it to be accepted.
    pub fn delegate<'a>(
        &'a self,
        node: NodeId,
        (shard, account): (GroupId, AccountId),
        kind: &'a str,
        work: Bytes,
    ) -> BoxFuture<'a, Result<Delegated, DelegationError>> {
        Box::pin(async move {
            let context = self.context();
            let head = Opening { shard, account, kind: kind.to_owned(), work }.encode();
            if head.len() > FRAME_BYTES_MAX {
                return Err(DelegationError::Refused(format!("work may have at most {FRAME_BYTES_MAX} bytes")));
            }
            let deadline = Instant::now() + context.peer_client.liveness.timeout(node, DELEGATION_OPEN_TIMEOUT);
            let duplex = context.transport.open(node, Service::Delegate, head, deadline).await;
            let duplex = duplex.map_err(|error| match error {
                CallError::Unknown(reason) => DelegationError::Lost(reason),
                CallError::Unreachable(reason) | CallError::Refused(reason) => DelegationError::Refused(reason),
            })?;
            context.counters.delegated.fetch_add(1, Relaxed);
            let (peer_client, router) = (context.peer_client.clone(), context.router.clone());
            let is_gone = move || peer_client.liveness.is_unresponsive(node);
            Ok(Delegated::start(duplex, is_gone, move |leader| router.learn_leader(shard, leader)))
        })
    }

    /// Runs work of this kind for other nodes, for as long as the caller keeps `handler`.
    pub fn serve_work(&self, kind: &'static str, handler: &Arc<WorkHandler>) {
        self.context().delegations.set_handler(kind, handler);
    }

    /// Counts work that runs here without a ready replica, because no other node took it.
    pub fn count_delegation_fallback(&self) {
        self.context().counters.delegation_fallbacks.fetch_add(1, Relaxed);
    }
}

/// Serves one stream of another node. `context` is `None` while this node starts or stops.
pub(crate) async fn serve(context: Option<Arc<NodeContext>>, from: NodeId, head: &[u8], mut duplex: Duplex) {
    let accepted = match &context {
        Some(context) => accept(context, head).map(|accepted| (context, accepted)),
        None => Err(ServeError::NotRunning),
    };
    let served = match accepted {
        Ok((context, (shard, answers, _admitted))) => {
            context.counters.delegations_served.fetch_add(1, Relaxed);
            let router = &context.router;
            // Work on a dead disk would be reported as alive for ever.
            let alive = || router.disk_responds().then(|| Frame::Alive { leader: router.leader_of(shard) });
            let answering = answering::send(duplex, answers, alive);
            context.stopping.run_until_cancelled(answering).await.unwrap_or(Ok(()))
        }
        Err(reason) => {
            let told = duplex.sender.send(Frame::Refused(reason.to_string()).encode()).await;
            told.and_then(|()| duplex.sender.finish())
        }
    };
    if let Err(error) = served {
        tracing::debug!(from = from.0, %error, "delegated work aborted");
    }
}

fn accept<'a>(
    context: &'a NodeContext,
    head: &[u8],
) -> Result<(GroupId, BoxStream<'static, Bytes>, Admitted<'a>), ServeError> {
    let Opening { shard, account, kind, work } = Opening::decode(head)?;
    if context.store.is_witness() || !context.router.is_ready(shard) || context.quorums.has_lost(shard) {
        return Err(ServeError::NotReady(shard));
    }
    let handler =
        context.delegations.handler(&kind).ok_or(ServeError::Declined("such work is not served on this node"))?;
    let admitted = context.delegations.admit(account)?;
    Ok((shard, handler(work).map_err(ServeError::Failed)?, admitted))
}
