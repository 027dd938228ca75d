//! Detects which groups have lost their quorum, as far as this node can see: a majority of their voters does not
//! respond to it, and no leader's heartbeats arrive. An election is no lost quorum: its voters respond.

use crate::health::quorum::{LostQuorums, is_majority};
use crate::limits::{HEARTBEAT_INTERVAL, PROBE_TIMEOUT, QUORUM_CHECK_INTERVAL};
use crate::node::context::NodeContext;
use crate::runtime::{Instant, next_tick, sleep_until};
use futures::future::join_all;
use model::NodeId;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Checks the quorums periodically; never returns.
pub async fn run(context: Arc<NodeContext>) {
    loop {
        let due = Instant::now() + QUORUM_CHECK_INTERVAL;
        let peers: BTreeSet<NodeId> = context.transport.peers().into_iter().map(|peer| peer.node).collect();
        let context = &context;
        let silent = peers.iter().filter(|node| !context.peer_client.liveness.is_fresh(**node));
        join_all(silent.map(|node| async move {
            let asked_at = Instant::now();
            if !context.peer_client.probe(*node, PROBE_TIMEOUT).await {
                context.peer_client.liveness.missed(*node, asked_at);
            }
        }))
        .await;
        let unresponsive = context.peer_client.liveness.unresponsive(&peers);
        context.quorums.publish(if unresponsive.is_empty() {
            LostQuorums::new()
        } else {
            lost(context, &unresponsive).await
        });
        let are_fresh = peers.iter().all(|node| context.peer_client.liveness.is_fresh(*node));
        sleep_until(if are_fresh { next_tick(HEARTBEAT_INTERVAL) } else { due }).await;
    }
}

async fn lost(context: &NodeContext, unresponsive: &BTreeSet<NodeId>) -> LostQuorums {
    let mut lost = LostQuorums::new();
    let held = context.replicas.groups();
    for group in &held {
        if let Some(away) = group.replica().and_then(|replica| replica.without_quorum(unresponsive)) {
            lost.insert(group.context().group, away);
        }
    }
    let rows = context.directory.recent_rows().await.unwrap_or_default();
    let elsewhere = rows.groups.keys().filter(|group| held.iter().all(|held| held.context().group != **group));
    for group in elsewhere {
        let Some(desired) = rows.desired(*group) else { continue };
        let voters: Vec<NodeId> =
            desired.voters.iter().filter_map(|voter| desired.places.get(voter).copied()).collect();
        let away: BTreeSet<NodeId> = voters.iter().copied().filter(|node| unresponsive.contains(node)).collect();
        if !is_majority(voters.len().saturating_sub(away.len()), voters.len()) {
            lost.insert(*group, away);
        }
    }
    lost
}
