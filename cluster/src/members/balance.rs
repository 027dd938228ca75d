//! Balancing leadership: the leader of a group that another node should lead transfers it, a few groups at a time.

use crate::health::fitness::Fitness;
use crate::limits::{
    BALANCE_INTERVAL, BALANCE_REST, BALANCE_STABLE_AFTER, CATCH_UP_LAG_MAX, CHANGE_TIMEOUT, STEP_DOWN_TIMEOUT,
    TRANSFERS_PER_ROUND,
};
use crate::members::leaders::preferred;
use crate::node::context::NodeContext;
use crate::raft::Replica;
use crate::replicas::DirectoryRows;
use crate::runtime::{Instant, beat};
use futures::future::join_all;
use model::directory::row::NodeState;
use model::{GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Never returns.
pub async fn run(context: Arc<NodeContext>) {
    // The nodes that were connected when this was last stable: a short outage of a node must not move all leaders.
    let mut stable = BTreeSet::new();
    let mut seen = (BTreeSet::new(), Instant::now());
    let mut transferred = BTreeMap::new();
    loop {
        beat(BALANCE_INTERVAL).await;
        let Some(rows) = context.directory.rows().await else { continue };
        if context.router.vitals.fitness(context.node) >= Fitness::Slow || context.store.is_witness() {
            // An election may need this node's vote, and a witness cannot wait for a round, so `sick_leader` decides.
            continue;
        }
        let connected = fittest(&context, &rows);
        if connected != seen.0 {
            seen = (connected.clone(), Instant::now());
        }
        if seen.1.elapsed() >= BALANCE_STABLE_AFTER {
            stable = connected.clone();
        }
        // A node that is drained transfers everything at once, to any connected node.
        if rows.state(context.node).is_some_and(|state| state != NodeState::Active) {
            transfer_leaderships(&context, &rows, &connected, usize::MAX, &mut BTreeMap::new()).await;
            // Some groups may have no voter among the fittest nodes.
            let working = working(&context, &rows);
            if working != connected {
                transfer_leaderships(&context, &rows, &working, usize::MAX, &mut BTreeMap::new()).await;
            }
        } else if stable == connected {
            transfer_leaderships(&context, &rows, &connected, TRANSFERS_PER_ROUND, &mut transferred).await;
        }
    }
}

fn connected(context: &NodeContext) -> BTreeSet<NodeId> {
    let peers = context.transport.peers().into_iter();
    peers.filter(|peer| peer.connected).map(|peer| peer.node).chain([context.node]).collect()
}

/// The connected full nodes whose disks work.
fn working(context: &NodeContext, rows: &DirectoryRows) -> BTreeSet<NodeId> {
    let works = |node: &NodeId| !rows.is_witness(*node) && context.router.vitals.fitness(*node) < Fitness::Slow;
    connected(context).into_iter().filter(works).collect()
}

/// The same, without those that are less fit to lead than an active one (I19). Of equally fit nodes, those that reach
/// all others directly are better than the ends of a broken link.
fn fittest(context: &NodeContext, rows: &DirectoryRows) -> BTreeSet<NodeId> {
    let fitness = |node: &NodeId| (context.router.vitals.fitness(*node), context.links.has_detoured(*node));
    let mut nodes = working(context, rows);
    let active = nodes.iter().filter(|node| rows.state(**node) == Some(NodeState::Active));
    let best = active.map(fitness).min().unwrap_or((Fitness::Fit, true));
    nodes.retain(|node| fitness(node) <= best);
    nodes
}

/// Transfers at most `room` groups. When a group that was transferred a moment ago is led here again, a node with
/// another view of the connections prefers it here: `transferred`, by group, prevents a ping-pong between the two.
async fn transfer_leaderships(
    context: &NodeContext,
    rows: &Arc<DirectoryRows>,
    connected: &BTreeSet<NodeId>,
    room: usize,
    transferred: &mut BTreeMap<GroupId, Instant>,
) {
    let preferred = preferred(&rows.nodes, &rows.groups, &rows.zones, &rows.witnesses, connected);
    transferred.retain(|_, at| at.elapsed() < BALANCE_REST);
    let mut moved = 0;
    for group in context.replicas.groups() {
        let id = group.context().group;
        let Some(node) = preferred.get(&id).filter(|node| **node != context.node) else { continue };
        let Some(replica) = group.replica().filter(|replica| replica.leadership().here) else { continue };
        // A transfer would abort the snapshot, which is worth it only if this node should not lead at all.
        let may_lead = connected.contains(&context.node) && rows.state(context.node) == Some(NodeState::Active);
        if may_lead && !id.is_directory() && has_learner(context, &replica) {
            continue;
        }
        faults::mark_if("leadership kept after a transfer", || transferred.contains_key(&id));
        let Some(target) = transfer_target(context, &replica, *node).filter(|_| !transferred.contains_key(&id)) else {
            continue;
        };
        match replica.transfer_leadership(target, Instant::now() + CHANGE_TIMEOUT).await {
            Ok(()) => {
                transferred.insert(id, Instant::now());
                tracing::debug!(group = %id, node = node.0, "leadership transferred");
            }
            Err(error) => tracing::info!(group = %id, node = node.0, %error, "leadership transfer failed, will retry"),
        }
        moved += 1;
        if moved >= room {
            return;
        }
    }
}

/// Also an unfit node counts: the copy itself may be what makes its disk slow.
fn has_learner(context: &NodeContext, replica: &Replica) -> bool {
    let (members, connected) = (replica.members(), connected(context));
    members.nodes.iter().any(|(id, node)| !members.voters.contains(id) && connected.contains(node))
}

/// Transfers all leaderships of this node before it stops, so that no group has to wait for an election.
pub async fn step_down_all(context: &NodeContext) {
    let mut connected = Vec::from_iter(connected(context));
    let rows = context.directory.last_rows().unwrap_or_default();
    connected.retain(|node| *node != context.node);
    connected.sort_by_key(|node| (context.router.vitals.rank(*node), !rows.zones.is_preferred(*node)));
    let led = context.replicas.groups().into_iter().filter_map(|group| {
        let replica = group.replica().filter(|replica| replica.leadership().here)?;
        // Without a quorum, a witness would only be in the way when the full nodes return.
        let goes_on = replica.is_quorum(|node, _| connected.contains(&node));
        let target = connected
            .iter()
            .filter(|node| goes_on || !rows.is_witness(**node))
            .find_map(|node| transfer_target(context, &replica, *node))?;
        Some((replica, target))
    });
    let deadline = Instant::now() + STEP_DOWN_TIMEOUT;
    join_all(led.map(|(replica, target)| async move {
        if let Err(error) = replica.transfer_leadership(target, deadline).await {
            tracing::debug!(group = %replica.context().group, %error, "leadership transfer before the shutdown failed");
        }
    }))
    .await;
}

/// The voter on a node, when it has caught up and no membership change is in progress.
fn transfer_target(context: &NodeContext, replica: &Replica, node: NodeId) -> Option<u64> {
    let members = replica.members();
    let (target, _) = members.nodes.iter().find(|(id, at)| **at == node && members.voters.contains(id))?;
    let matched = replica.matched()?.get(target).copied().flatten()?;
    let is_near = matched + CATCH_UP_LAG_MAX >= replica.last_log().unwrap_or(0);
    let keeps_up = Some(matched) >= context.router.vitals.earlier(replica.context().group).applied;
    (members.settled && is_near && keeps_up).then_some(*target)
}
