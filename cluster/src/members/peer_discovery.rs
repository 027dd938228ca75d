//! Discovering members through members. The directory of a node that was offline may lack its current leader, whose
//! connections the node must reject: the members that it does know confirm the others, and their addresses.

use crate::limits::STATUS_TIMEOUT;
use crate::members::peers;
use crate::node::context::NodeContext;
use crate::replicas::DirectoryRows;
use crate::runtime::Instant;
use crate::transport::ServeError;
use crate::transport::{Peer, Service};
use bytes::Bytes;
use futures::future::join_all;
use model::{GroupId, NodeId, codec};
use std::collections::BTreeMap;

type Peers = BTreeMap<NodeId, Peer>;

/// The members that this node knows, for another member.
pub async fn known_members(context: &NodeContext) -> Result<Bytes, ServeError> {
    let rows = context.directory.rows().await.ok_or(ServeError::NoDirectory)?;
    Ok(codec::encode(&peers::of(&rows)).into())
}

/// `peers` and the members that they know besides. Skipped while the directory's leader sends heartbeats: its log has
/// them all, unless a peer has another history.
pub async fn discover_peers(context: &NodeContext, rows: Option<&DirectoryRows>, peers: Peers) -> Peers {
    if rows.is_some() && !context.replicas.leader_is_silent(GroupId::DIRECTORY) && !context.peer_client.has_conflict() {
        return peers;
    }
    let others = peers.keys().filter(|node| **node != context.node);
    let asked =
        join_all(others.map(|node| {
            context.transport.call(*node, Service::Members, Bytes::new(), Instant::now() + STATUS_TIMEOUT)
        }));
    let known: Vec<_> =
        asked.await.into_iter().filter_map(|answer| codec::decode::<Peers>(&answer.ok()?).ok()).flatten().collect();
    try_moved_peers(context, &peers, &known).await;
    // Rows of nodes are never deleted: a node with a row is what the row says, or is no member any more.
    let is_new = |node: &NodeId| *node != context.node && rows.is_none_or(|rows| !rows.nodes.contains_key(node));
    let mut all: Peers = known.into_iter().filter(|(node, _)| is_new(node)).collect();
    let is_unknown = |node: &NodeId| !peers.contains_key(node);
    faults::mark_if("member discovered through another", || rows.is_some() && all.keys().any(is_unknown));
    all.extend(peers);
    all
}

/// Tries the new addresses of nodes that have moved: this may be why no leader of the directory is reachable.
async fn try_moved_peers(context: &NodeContext, peers: &Peers, known: &[(NodeId, Peer)]) {
    for (node, now) in known {
        let has_moved = peers.get(node).is_some_and(|before| before.key == now.key && before.address != now.address);
        if has_moved {
            context.transport.try_named_address(*node, &now.address).await;
        }
    }
}
