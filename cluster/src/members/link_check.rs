//! Finds broken links between running nodes, and detours around them.
//!
//! Raft copes with a dead node, but not with a broken link: both ends keep their quorums through a third node, and
//! neither can reach the leaders on the other. So each node probes its direct links, and each probe and its answer
//! list the links of their senders. When a probe fails, the node tries a neighbour that reaches the peer, and sends
//! everything that way (`transport/detour.rs`) until the link has been steady again.
//!
//! A probe fills a packet. A path that loses only large packets would pass heartbeats and no mail; its connections are
//! closed, and since QUIC pads its handshake they stay closed. From then on it is a broken link like any other.

use crate::health::links::{Link, Links, Probes, detours};
use crate::limits::{
    DIAL_BACKOFF_MIN, LARGE_PROBES_LOST_MAX, LINK_CHECK_INTERVAL, LINK_PROBE_BYTES, LINK_PROBE_BYTES_LARGE,
    LINK_PROBE_INTERVAL, LINK_PROBE_TIMEOUT,
};
use crate::node::context::NodeContext;
use crate::runtime::{Instant, beat, sleep};
use crate::transport::ServeError;
use crate::transport::{CallError, LinkFault, PeerStatus, Service};
use bytes::Bytes;
use faults::Fault;
use futures::future::join_all;
use model::{NodeId, codec};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A request of [`Service::Links`]. The answer is the peer's [`Links`].
#[derive(Serialize, Deserialize)]
struct Probe {
    links: Links,
    padding: Bytes,
}

/// Never returns.
pub async fn run(context: Arc<NodeContext>) {
    let context = &*context;
    let mut probed_at = Instant::now();
    loop {
        beat(LINK_CHECK_INTERVAL).await;
        let peers = probed_peers(context);
        context.links.retain(&peers);

        let is_suspect = |node: &NodeId| {
            context.peer_client.liveness.is_unresponsive(*node)
                || !context.links.probes(*node).is_steady()
                || !context.transport.detour(*node).is_empty()
        };
        if probed_at.elapsed() < LINK_PROBE_INTERVAL && !peers.iter().any(is_suspect) {
            continue;
        }
        probed_at = Instant::now();

        let probe = &probe(context, LINK_PROBE_BYTES);
        join_all(peers.iter().map(|node| check_link(context, *node, probe))).await;
        join_all(peers.iter().map(|node| choose_way(context, *node, probe))).await;
        context.links.record(context.node, own_links(context));
    }
}

/// The links of this node. Reads memory only.
pub fn own_links(context: &NodeContext) -> Links {
    let link = |peer: PeerStatus| {
        let probes = context.links.probes(peer.node);
        let is_silent = context.peer_client.liveness.is_unresponsive(peer.node);
        let fault = if probes.failures > 0 || (is_silent && peer.since.is_none()) {
            Some(peer.trouble.unwrap_or(LinkFault::NoAnswer(peer.address)))
        } else {
            // Until the detour ends, the node in the middle may not be lost (I20).
            (!peer.detour.is_empty()).then_some(LinkFault::Unsteady)
        };

        let link = Link {
            fault,
            is_steady: probes.is_steady() && !is_silent && peer.since.is_some(),
            detour: peer.detour,
            address: peer.remote,
            is_unresolved: peer.is_unresolved,
        };
        (peer.node, link)
    };
    context.transport.peers().into_iter().map(link).collect()
}

/// Handles a [`Probe`]. Reads memory only.
pub fn answer_links(context: &NodeContext, from: NodeId, request: &[u8]) -> Result<Bytes, ServeError> {
    let Probe { links, .. } = codec::decode(request)?;
    context.links.record(from, links);
    Ok(codec::encode(&own_links(context)).into())
}

/// The links of another node, by whichever way it is reached.
pub async fn request_links(context: &NodeContext, node: NodeId) -> Option<Links> {
    if !probed_peers(context).contains(&node) {
        return None;
    }

    let deadline = Instant::now() + LINK_PROBE_TIMEOUT;
    let request = codec::encode(&Probe { links: own_links(context), padding: Bytes::new() });
    codec::decode(&context.transport.call(node, Service::Links, request.into(), deadline).await.ok()?).ok()
}

fn probed_peers(context: &NodeContext) -> BTreeSet<NodeId> {
    context.transport.peers().into_iter().map(|peer| peer.node).collect()
}

fn probe(context: &NodeContext, padding_bytes: usize) -> Bytes {
    codec::encode(&Probe { links: own_links(context), padding: vec![0; padding_bytes].into() }).into()
}

/// Whether `node` answers through the nodes of `via`. Retries until the timeout, so that a peer's restart is no failure
/// of a link that the others find working.
async fn answers(context: &NodeContext, node: NodeId, via: &[NodeId], probe: &Bytes) -> bool {
    let deadline = Instant::now() + context.peer_client.liveness.timeout(node, LINK_PROBE_TIMEOUT);
    while Instant::now() < deadline {
        match context.transport.call_via(node, via, Service::Links, probe.clone(), deadline).await {
            Ok(answer) => {
                context.links.record(node, codec::decode(&answer).unwrap_or_default());
                return true;
            }
            // It is starting.
            Err(CallError::Refused(_)) => return true,
            Err(_) => sleep(DIAL_BACKOFF_MIN * 2).await,
        }
    }
    false
}

/// Probes the direct link to `node`. Unless the `small` probe gets through without a loss, a large one decides.
async fn check_link(context: &NodeContext, node: NodeId, small: &Bytes) {
    let status = || context.transport.peers().into_iter().find(|peer| peer.node == node);
    let lost_packets = || status().map(|peer| peer.lost_packets);
    let large = async || answers(context, node, &[], &probe(context, LINK_PROBE_BYTES_LARGE)).await;

    let before = context.links.probes(node);
    let lost_before = lost_packets();
    let works = match before.failures {
        0 => answers(context, node, &[], small).await && (lost_packets() == lost_before || large().await),
        _ => large().await,
    };
    if works {
        return context.links.set_probes(node, Probes { failed_at: before.failed_at, ..Probes::default() });
    }

    let now = Instant::now();
    let probes = Probes {
        failures: before.failures.saturating_add(1),
        failing_since: before.failing_since.or(Some(now)),
        failed_at: Some(now),
        ..before
    };

    // A connection that has outlived all these failures still carries acknowledgements.
    let connected_at = status().and_then(|peer| peer.since);
    if probes.failures >= LARGE_PROBES_LOST_MAX && connected_at.is_some() && connected_at < probes.failing_since {
        tracing::warn!(node = node.0, "{}; closing the connections to the node", LinkFault::LargePacketsLost);
        faults::mark("link loses large packets");
        context.transport.disconnect(node);
    }
    context.links.set_probes(node, probes);
}

/// Decides how `node` is reached from now on.
async fn choose_way(context: &NodeContext, node: NodeId, probe: &Bytes) {
    let probes = context.links.probes(node);
    let current = context.transport.detour(node);

    let via = if probes.is_steady() || faults::planted(Fault::NoDetours) {
        Vec::new()
    } else if !current.is_empty() && answers(context, node, &current, probe).await {
        return;
    } else if probes.failures > 0 {
        find_detour(context, node, probe).await.unwrap_or_default()
    } else {
        Vec::new()
    };

    if via == current {
        return;
    }
    match via.first() {
        Some(neighbour) => tracing::warn!(node = node.0, via = neighbour.0, "link is broken, using a detour"),
        None => tracing::info!(node = node.0, "detour ended"),
    }
    faults::mark_if("detour", || !via.is_empty());
    context.transport.set_detour(node, via);
}

/// Tries the best detour; if that has failed the last time, the next.
async fn find_detour(context: &NodeContext, node: NodeId, probe: &Bytes) -> Option<Vec<NodeId>> {
    let neighbours = context.links.of_neighbours();

    // Perhaps only its name fails here. The next dial also tries the address at which a neighbour reaches it.
    if let Some(address) = neighbours.values().find_map(|links| links.get(&node)?.address) {
        context.transport.try_address(node, address);
    }

    let rows = context.directory.last_rows().unwrap_or_default();
    let offered = detours(context.node, node, &neighbours, &rows.witnesses);
    let probes = context.links.probes(node);
    let turn = probes.failed_detours.checked_rem(offered.len())?;
    let via = offered.into_iter().nth(turn)?;

    let works = answers(context, node, &via, probe).await;
    context.links.set_probes(node, Probes { failed_detours: if works { 0 } else { turn + 1 }, ..probes });
    works.then_some(via)
}
