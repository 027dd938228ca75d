//! The placement controller, which runs on the directory's leader: polls all nodes, plans, and writes the plan into the
//! directory. The directory rejects a plan that is based on old rows, so a deposed leader does no harm.

use crate::health::quorum::is_majority;
use crate::limits::{
    COPY_PROGRESS_INTERVAL, NODE_LOST_AFTER, PLACED_GROUPS_MAX, PLACEMENT_INTERVAL, PLACEMENT_INTERVAL_COMPLETE,
    PLACEMENT_INTERVAL_IDLE,
};
use crate::members::status_poll::{ObservedGroup, StatusResponse, poll_nodes};
use crate::members::usage::Measurements;
use crate::members::{copying, promotion};
use crate::node::context::NodeContext;
use crate::replicas::{DesiredGroup, DirectoryRows, PlacementInput, SHARD_REPLICAS, Step, Usage, plan};
use crate::runtime::Instant;
use model::directory::members::MemberCommand;
use model::directory::row::{GroupRow, NodeRow, NodeState};
use model::{GroupId, NodeId, Reply};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Since when members have missed every poll of this leader.
#[derive(Default)]
struct Silence(BTreeMap<NodeId, Instant>);

impl Silence {
    /// Records the members that missed a poll, and returns those that count as lost.
    fn record(&mut self, silent: impl Iterator<Item = NodeId>, now: Instant) -> BTreeSet<NodeId> {
        self.0 = silent.map(|node| (node, self.0.get(&node).copied().unwrap_or(now))).collect();
        self.0.iter().filter(|(_, since)| **since + NODE_LOST_AFTER <= now).map(|(node, _)| *node).collect()
    }
}

/// Never returns. Runs on every node, so it also finishes the promotion of this one, and follows its copying.
pub async fn run(context: Arc<NodeContext>) {
    let mut watch = context.directory.watch();
    let mut silence = Silence::default();
    let mut measurements = Measurements::default();
    let mut copying = None;
    loop {
        if promotion::is_pending(&context) {
            promotion::finish(&context).await;
        }
        let leads = context.leads(GroupId::DIRECTORY);
        if !leads {
            silence = Silence::default();
        }
        let wait = if leads { round(&context, &mut silence, &mut measurements).await } else { PLACEMENT_INTERVAL_IDLE };
        copying::update(&context, &mut copying).await;
        watch.changed(if copying.is_some() { wait.min(COPY_PROGRESS_INTERVAL) } else { wait }).await;
    }
}

/// Plans once; returns the time until the next round.
async fn round(context: &NodeContext, silence: &mut Silence, measurements: &mut Measurements) -> Duration {
    let Some(rows) = context.directory.rows().await else { return PLACEMENT_INTERVAL_IDLE };
    if rows.members().count() < 2 {
        return PLACEMENT_INTERVAL_IDLE;
    }
    let reports = poll_nodes(context).await;
    let silent = rows.members().map(|(node, _)| node).filter(|node| !reports.contains_key(node));
    let lost = silence.record(silent, Instant::now());
    let usage = measurements.refresh(context, &rows, reports.keys().copied().collect()).await;
    if usage.is_some() && have_zones_changed(context, &rows).await {
        return PLACEMENT_INTERVAL;
    }
    let (steps, is_settled) =
        decide(&rows, &lost, usage.as_ref(), reports.iter().map(|(node, (report, _))| (*node, report)));
    for step in &steps {
        carry_out(context, step).await;
    }
    if steps.is_empty() && is_settled { idle_interval(&rows, reports.len()) } else { PLACEMENT_INTERVAL }
}

/// Nothing is left to place once a few active nodes, which all respond, hold every shard.
fn idle_interval(rows: &DirectoryRows, responding: usize) -> Duration {
    let are_active = rows.members().all(|(_, row)| row.state == NodeState::Active);
    let is_complete = are_active && responding == rows.members().count() && responding <= SHARD_REPLICAS;
    if is_complete { PLACEMENT_INTERVAL_COMPLETE } else { PLACEMENT_INTERVAL_IDLE }
}

/// A node that was just measured has registered its zone, perhaps after `rows` were read.
async fn have_zones_changed(context: &NodeContext, rows: &DirectoryRows) -> bool {
    context.directory.rows().await.is_none_or(|now| now.zones != rows.zones)
}

/// The next steps, and whether nothing is pending: every group matches its row except for unreachable nodes, and every
/// node holds the directory.
fn decide<'a>(
    rows: &DirectoryRows,
    lost: &BTreeSet<NodeId>,
    usage: Option<&BTreeMap<NodeId, Usage>>,
    reports: impl Iterator<Item = (NodeId, &'a StatusResponse)>,
) -> (Vec<Step>, bool) {
    // A node that only missed a poll may have the last sound copy of a body (I15).
    let mut holding: BTreeSet<NodeId> = rows.nodes.keys().copied().filter(|node| !lost.contains(node)).collect();
    let (mut reachable, mut observations) = (BTreeSet::new(), BTreeMap::<GroupId, &ObservedGroup>::new());
    for (node, report) in reports {
        reachable.insert(node);
        if report.status.groups.is_empty() {
            holding.remove(&node);
        }
        for (group, observed) in &report.led {
            if observations.get(group).is_none_or(|other| other.term < observed.term) {
                observations.insert(*group, observed);
            }
        }
    }
    let is_settled = |group: &GroupId| {
        let (observed, desired) = (observations.get(group), rows.desired(*group));
        observed.zip(desired).is_some_and(|(observed, desired)| is_at_rest(rows, observed, desired, &reachable))
    };
    let settled: BTreeSet<GroupId> = rows.groups.keys().copied().filter(is_settled).collect();
    // A group that waits for an unreachable node must not block the others.
    let is_changing = |(group, row): &(&GroupId, &GroupRow)| {
        !settled.contains(group) && row.nodes().all(|node| reachable.contains(&node))
    };
    let room = PLACED_GROUPS_MAX.saturating_sub(rows.groups.iter().filter(is_changing).count());
    let (nodes, groups, zones) = (&rows.nodes, &rows.groups, &rows.zones);
    let input = PlacementInput {
        nodes,
        groups,
        settled: &settled,
        reachable: &reachable,
        holding: &holding,
        zones,
        witnesses: &rows.witnesses,
        usage,
    };
    // A new node has to be planned for as soon as it is reachable.
    let directory = rows.groups.get(&GroupId::DIRECTORY);
    let is_new = |node: &NodeId| directory.is_some_and(|row| row.replica_on(*node).is_none());
    let is_awaited = |(node, row): (&NodeId, &NodeRow)| row.state == NodeState::Active && is_new(node);
    (plan(input, room), settled.len() == rows.groups.len() && !rows.nodes.iter().any(is_awaited))
}

/// Whether nothing is left to do in a group except for unreachable nodes. For the sake of zones, a learner of the
/// directory may take the vote of a node that stays. While that learner or a majority of the next voters is away,
/// others must still be able to join.
fn is_at_rest(
    rows: &DirectoryRows,
    observed: &ObservedGroup,
    mut desired: DesiredGroup,
    reachable: &BTreeSet<NodeId>,
) -> bool {
    let is_away = |id: &u64| desired.places.get(id).is_some_and(|node| !reachable.contains(node));
    let has_majority = is_majority(desired.voters.iter().filter(|id| !is_away(id)).count(), desired.voters.len());
    if !has_majority || desired.voters.difference(&observed.voters).any(is_away) {
        let stays = |node: &NodeId| matches!(rows.state(*node), Some(NodeState::Active | NodeState::Draining));
        let staying = observed.voters.iter().copied().filter(|id| desired.places.get(id).is_some_and(stays));
        desired.voters.extend(staying);
    }
    observed.matches_reachable(&desired, reachable)
}

async fn carry_out(context: &NodeContext, step: &Step) {
    let command = match step {
        Step::Place { group, revision, add, remove } => {
            MemberCommand::Place { group: *group, revision: *revision, add: *add, remove: *remove }
        }
        Step::Retire(node) => MemberCommand::SetState { node: *node, state: NodeState::Removed },
    };
    match context.change_members(command).await {
        Ok(Reply::Done) => tracing::debug!(?step, "placement step committed"),
        other => tracing::info!(?step, ?other, "placement step rejected (stale plan), will retry"),
    }
}

/// See [`crate::Cluster::rebalance`].
pub async fn rebalance(context: &NodeContext, dry_run: bool) -> Vec<Step> {
    let Some(rows) = context.directory.rows().await else { return Vec::new() };
    let reports = poll_nodes(context).await;
    let mut measurements = Measurements::default();
    let usage = measurements.refresh(context, &rows, reports.keys().copied().collect()).await;
    let Some(rows) = context.directory.rows().await else { return Vec::new() };
    let (steps, _) =
        decide(&rows, &BTreeSet::new(), usage.as_ref(), reports.iter().map(|(node, (report, _))| (*node, report)));
    if !dry_run {
        for step in &steps {
            carry_out(context, step).await;
        }
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::row::NodeFacts;

    #[test]
    fn a_new_voter_that_is_away_holds_up_only_the_removal_of_the_voter_that_it_replaces() {
        let row = NodeRow { facts: NodeFacts::default(), state: NodeState::Active };
        let nodes = (1..=4).map(|node| (NodeId(node), row.clone())).collect();
        let mut rows = DirectoryRows { nodes, ..DirectoryRows::default() };
        let places = BTreeMap::from_iter((1..=4).map(|id| (id, NodeId(id))));
        let observed = ObservedGroup { places: places.clone(), voters: [1, 2, 3].into(), settled: true, term: 1 };
        let desired = DesiredGroup { places, voters: [1, 3, 4].into() };
        let rests = |rows: &DirectoryRows, reachable: u64| {
            is_at_rest(rows, &observed, desired.clone(), &(1..=reachable).map(NodeId).collect())
        };
        assert_eq!((rests(&rows, 3), rests(&rows, 4)), (true, false));
        rows.nodes.insert(NodeId(2), NodeRow { state: NodeState::Leaving, ..row });
        assert!(!rests(&rows, 3));
    }

    #[test]
    fn only_a_few_active_nodes_that_all_respond_are_polled_rarely() {
        let interval = |nodes: u64, state: NodeState, responding: usize| {
            let row = NodeRow { facts: NodeFacts::default(), state };
            let nodes = (1..=nodes).map(|node| (NodeId(node), row.clone())).collect();
            idle_interval(&DirectoryRows { nodes, ..DirectoryRows::default() }, responding)
        };
        assert_eq!(interval(3, NodeState::Active, 3), PLACEMENT_INTERVAL_COMPLETE);
        assert_eq!(interval(3, NodeState::Active, 2), PLACEMENT_INTERVAL_IDLE);
        assert_eq!(interval(3, NodeState::Leaving, 3), PLACEMENT_INTERVAL_IDLE);
        assert_eq!(interval(4, NodeState::Active, 4), PLACEMENT_INTERVAL_IDLE);
    }

    #[test]
    fn a_silent_leaving_node_is_retired_only_once_it_is_lost() {
        let (node, mut rows) = (NodeId(3), DirectoryRows::default());
        rows.nodes.insert(node, NodeRow { facts: NodeFacts::default(), state: NodeState::Leaving });
        let (mut silence, start) = (Silence::default(), Instant::now());
        let steps = |lost| decide(&rows, &lost, None, [].into_iter()).0;
        assert_eq!(steps(silence.record([node].into_iter(), start)), []);
        silence.record([].into_iter(), start);
        assert_eq!(steps(silence.record([node].into_iter(), start + NODE_LOST_AFTER)), [], "it responded in between");
        assert_eq!(steps(silence.record([node].into_iter(), start + 2 * NODE_LOST_AFTER)), [Step::Retire(node)]);
    }
}
