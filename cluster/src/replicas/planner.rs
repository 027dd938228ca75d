//! Plans where replicas are placed. Pure: nodes, rows and the observed state of the groups go in, steps come out. Each
//! step adds at most one replica to a group and removes at most one, so majorities always overlap.

use model::directory::row::{GroupRow, NodeRow, NodeState};
use model::{GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet};

/// Replicas of a shard, in a cluster with that many nodes.
pub const SHARD_REPLICAS: usize = 3;
/// The maximum of voters of the directory; the other nodes' replicas are learners.
pub const DIRECTORY_VOTERS: usize = 5;

/// The input of a plan.
#[derive(Clone, Copy)]
pub struct PlacementInput<'a> {
    /// Every node that has ever been a member.
    pub nodes: &'a BTreeMap<NodeId, NodeRow>,
    /// The desired placement.
    pub groups: &'a BTreeMap<GroupId, GroupRow>,
    /// Groups whose leader reports that they match their row.
    pub settled: &'a BTreeSet<GroupId>,
    /// Nodes that respond.
    pub reachable: &'a BTreeSet<NodeId>,
    /// Nodes that may still hold a replica, and are not lost.
    pub holding: &'a BTreeSet<NodeId>,
}

/// One change of the placement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Change a group's row.
    Place {
        /// The group.
        group: GroupId,
        /// The revision of the row that the step is based on.
        revision: u64,
        /// The node that gets a replica.
        add: Option<NodeId>,
        /// The node that loses its replica.
        remove: Option<NodeId>,
    },
    /// Remove a leaving node that holds nothing any more.
    Retire(NodeId),
}

/// The next steps, for at most `room` groups at a time. Empty when nothing has to change.
pub fn plan(input: PlacementInput<'_>, room: usize) -> Vec<Step> {
    let mut planner = Planner::new(input);
    let mut steps = Vec::new();
    for (group, row) in input.groups {
        if steps.len() < room && input.settled.contains(group) {
            let step = if group.is_directory() { planner.directory(row) } else { planner.shard(row) };
            steps.extend(step.map(|step| planner.step(*group, row, step)));
        }
    }
    // No replica is moved while others are missing; without room for more steps it is unknown whether some are.
    if steps.is_empty() && room > 0 {
        steps.extend(planner.even_out());
    }
    if steps.is_empty() {
        steps.extend(planner.retired().map(Step::Retire));
    }
    steps
}

/// The voters among the replicas of a group's row.
pub fn voters(group: GroupId, row: &GroupRow, nodes: &BTreeMap<NodeId, NodeRow>) -> BTreeSet<u64> {
    if !group.is_directory() {
        return row.replicas.iter().map(|place| place.replica).collect();
    }
    let staying = row.replicas.iter().filter(|place| nodes.get(&place.node).is_some_and(stays));
    let staying: Vec<u64> = staying.map(|place| place.replica).collect();
    let count = match staying.len() {
        // Two voters lose no acknowledged entry when one of them is lost.
        0..=2 => staying.len(),
        many => (many - 1 + many % 2).min(DIRECTORY_VOTERS),
    };
    let chosen: BTreeSet<u64> = staying.into_iter().take(count).collect();
    if chosen.is_empty() { row.replicas.iter().map(|place| place.replica).collect() } else { chosen }
}

fn stays(row: &NodeRow) -> bool {
    matches!(row.state, NodeState::Active | NodeState::Draining)
}

/// The nodes that a group adds and removes.
type Change = (Option<NodeId>, Option<NodeId>);

struct Planner<'a> {
    input: PlacementInput<'a>,
    /// Shard replicas of each node that stays, including the steps planned so far.
    loads: BTreeMap<NodeId, usize>,
}

impl<'a> Planner<'a> {
    fn new(input: PlacementInput<'a>) -> Self {
        let staying = input.nodes.iter().filter(|(_, row)| stays(row)).map(|(node, _)| (*node, 0));
        let mut loads: BTreeMap<NodeId, usize> = staying.collect();
        for (_, row) in input.groups.iter().filter(|(group, _)| !group.is_directory()) {
            for node in row.nodes() {
                loads.entry(node).and_modify(|load| *load += 1);
            }
        }
        Planner { input, loads }
    }

    fn step(&mut self, group: GroupId, row: &GroupRow, (add, remove): Change) -> Step {
        if !group.is_directory() {
            self.count(add, |load| *load += 1);
            self.count(remove, |load| *load = load.saturating_sub(1));
        }
        Step::Place { group, revision: row.revision, add, remove }
    }

    fn count(&mut self, node: Option<NodeId>, change: impl FnOnce(&mut usize)) {
        if let Some(load) = node.and_then(|node| self.loads.get_mut(&node)) {
            change(load);
        }
    }

    /// Every node that stays holds a replica of the directory.
    fn directory(&self, row: &GroupRow) -> Option<Change> {
        let newcomer = self.loads.keys().find(|node| row.replica_on(**node).is_none() && self.is_reachable(**node));
        match newcomer {
            Some(node) => Some((Some(*node), None)),
            // A leaving node needs the directory to see which replicas it may delete, and to transfer its leaderships:
            // it loses the directory last, when every shard has released it.
            None => row
                .nodes()
                .find(|node| self.leaves(*node) && !self.may_hold_shards(*node))
                .map(|node| (None, Some(node))),
        }
    }

    fn shard(&self, row: &GroupRow) -> Option<Change> {
        let leaving = row.nodes().find(|node| self.leaves(*node));
        let staying = row.nodes().filter(|node| !self.leaves(*node)).count();
        let wanted = SHARD_REPLICAS.min(self.loads.len());
        let newcomer = if staying < wanted { self.candidate(row) } else { None };
        match (newcomer, leaving) {
            // The last replica is removed only when another is added.
            (None, Some(_)) if staying == 0 => None,
            (None, None) if staying > wanted => Some((None, self.heaviest(row))),
            (None, None) => None,
            change => Some(change),
        }
    }

    /// Moves one replica from the fullest node to the emptiest, when that balances them.
    fn even_out(&mut self) -> Option<Step> {
        let input = self.input;
        for (group, row) in input.groups.iter().filter(|(group, _)| !group.is_directory()) {
            let (Some(to), Some(from)) = (self.candidate(row), self.heaviest(row)) else { continue };
            let load = |node: &NodeId| self.loads.get(node).copied().unwrap_or(0);
            if input.settled.contains(group) && load(&from) > load(&to) + 1 {
                return Some(self.step(*group, row, (Some(to), Some(from))));
            }
        }
        None
    }

    /// The emptiest node that can take a replica of this group.
    fn candidate(&self, row: &GroupRow) -> Option<NodeId> {
        let active = |node: &NodeId| self.input.nodes.get(node).is_some_and(|row| row.state == NodeState::Active);
        let able = |node: &NodeId| row.replica_on(*node).is_none() && active(node) && self.is_reachable(*node);
        let able = self.loads.iter().filter(|(node, _)| able(node));
        able.min_by_key(|(node, load)| (**load, **node)).map(|(node, _)| *node)
    }

    /// The fullest node that holds a replica of this group and stays.
    fn heaviest(&self, row: &GroupRow) -> Option<NodeId> {
        let holders = row.nodes().filter_map(|node| Some((*self.loads.get(&node)?, node)));
        holders.max().map(|(_, node)| node)
    }

    /// A leaving node that no group lists or holds any more.
    fn retired(&self) -> Option<NodeId> {
        let PlacementInput { groups, settled, nodes, holding, .. } = self.input;
        let all_settled = groups.keys().all(|group| settled.contains(group));
        let leaving = nodes.iter().filter(|(_, row)| row.state == NodeState::Leaving).map(|(node, _)| *node);
        let is_free =
            |node: &NodeId| !holding.contains(node) && groups.values().all(|row| row.replica_on(*node).is_none());
        leaving.filter(|_| all_settled).find(is_free)
    }

    fn leaves(&self, node: NodeId) -> bool {
        !self.loads.contains_key(&node)
    }

    fn is_reachable(&self, node: NodeId) -> bool {
        self.input.reachable.contains(&node)
    }

    /// Whether a shard lists the node, or may still count it although its row does not.
    fn may_hold_shards(&self, node: NodeId) -> bool {
        let PlacementInput { groups, settled, .. } = self.input;
        let mut shards = groups.iter().filter(|(group, _)| !group.is_directory());
        let is_listed = shards.clone().any(|(_, row)| row.replica_on(node).is_some());
        let may_count = !is_listed && shards.any(|(group, _)| !settled.contains(group));
        faults::mark_if("leaving node keeps the directory for a shard", || may_count);
        is_listed || may_count
    }
}
