//! Plans where replicas are placed. Pure: nodes, rows and the observed state of the groups go in, steps come out. Each
//! step adds at most one replica to a group and removes at most one, so majorities always overlap. A shard's spread
//! over zones comes first, full nodes before a witness second, and the load of the nodes third.

use super::shares::{Shares, Usage};
use crate::limits::{FORECAST_ROUNDS_MAX, PLACED_GROUPS_MAX};
use model::directory::row::{GroupRow, NodeRow, NodeState, ReplicaPlace};
use model::directory::zones::Zones;
use model::limits::FULL_NODES_BESIDE_WITNESS_MIN;
use model::{GroupId, NodeId};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Replicas of a shard, in a cluster with that many nodes.
pub const SHARD_REPLICAS: usize = 3;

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
    /// The zones of the nodes.
    pub zones: &'a Zones,
    /// The nodes that are witnesses.
    pub witnesses: &'a BTreeSet<NodeId>,
    /// With measurements, a node that has none is given no shard. Without, replicas are spread by their number.
    pub usage: Option<&'a BTreeMap<NodeId, Usage>>,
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
            let step = if group.is_directory() { planner.directory(row) } else { planner.shard(*group, row) };
            steps.extend(step.map(|step| planner.step(*group, row, step)));
        }
    }
    // No replica is moved for balance while others are missing or in the wrong zone; without room that is unknown.
    if steps.is_empty() && room > 0 {
        steps.extend(planner.even_out());
    }
    if steps.is_empty() {
        steps.extend(planner.retired().map(Step::Retire));
    }
    steps
}

/// The shards that `node` holds once [`plan`] has nothing left to do, if nodes and measurements stay as they are.
pub fn forecast(input: PlacementInput<'_>, node: NodeId) -> Vec<GroupId> {
    let mut groups = input.groups.clone();
    for _ in 0..FORECAST_ROUNDS_MAX {
        let steps = plan(PlacementInput { groups: &groups, ..input }, PLACED_GROUPS_MAX);
        if !steps.iter().any(|step| matches!(step, Step::Place { .. })) {
            break;
        }

        for step in steps {
            if let Step::Place { group, add, remove, .. } = step
                && let Some(row) = groups.get_mut(&group)
            {
                row.replicas.retain(|place| Some(place.node) != remove);
                row.replicas.extend(add.map(|node| ReplicaPlace { replica: 0, node }));
            }
        }
    }

    groups.retain(|group, row| !group.is_directory() && row.replica_on(node).is_some());
    groups.into_keys().collect()
}

/// For each leaving node, the shards that [`plan`] leaves on it because they fit on no node that could take them.
pub fn waiting_for_room(input: PlacementInput<'_>) -> BTreeMap<NodeId, Vec<GroupId>> {
    let planner = Planner::new(input);
    let mut waiting = BTreeMap::<NodeId, Vec<GroupId>>::new();
    for (group, row) in input.groups.iter().filter(|(group, _)| !group.is_directory()) {
        if !planner.additions(row).is_empty() && planner.shard(*group, row).is_none() {
            for node in row.nodes().filter(|node| planner.leaves(*node)) {
                waiting.entry(node).or_default().push(*group);
            }
        }
    }
    waiting
}

/// The nodes that a group adds and removes.
type Change = (Option<NodeId>, Option<NodeId>);

/// In how many zones some nodes are, whether a full one is in the preferred zone, and whether all are full. More is
/// better.
type Spread = (usize, bool, bool);

struct Planner<'a> {
    input: PlacementInput<'a>,
    staying: BTreeSet<NodeId>,
    /// Includes the steps planned so far.
    shares: Shares<'a>,
}

impl<'a> Planner<'a> {
    fn new(input: PlacementInput<'a>) -> Self {
        let staying = input.nodes.iter().filter(|(_, row)| row.stays()).map(|(node, _)| *node).collect();
        Planner { input, staying, shares: Shares::new(input.groups, input.usage, input.witnesses) }
    }

    fn step(&mut self, group: GroupId, row: &GroupRow, (add, remove): Change) -> Step {
        if let Some(node) = add.filter(|_| !group.is_directory()) {
            self.shares.add(node, group);
        }
        if let Some(node) = remove {
            self.shares.remove(node, group);
        }
        Step::Place { group, revision: row.revision, add, remove }
    }

    /// Every node that stays holds a replica of the directory.
    fn directory(&self, row: &GroupRow) -> Option<Change> {
        let newcomer = self.staying.iter().find(|node| row.replica_on(**node).is_none() && self.is_reachable(**node));
        match newcomer {
            Some(node) => Some((Some(*node), None)),
            // A leaving node needs the directory to see which replicas it may delete, and to transfer its leaderships:
            // it loses the directory last, when every shard has released it.
            None => row
                .nodes()
                .find(|node| self.leaves(*node) && !self.may_hold_shards(*node) && !self.is_last_full(row, *node))
                .map(|node| (None, Some(node))),
        }
    }

    /// Whether only witnesses, which run no placement controller, would be left in a group without `node`.
    fn is_last_full(&self, row: &GroupRow, node: NodeId) -> bool {
        row.replicas.len() > 1 && row.nodes().all(|other| other == node || self.is_witness(other))
    }

    fn shard(&self, group: GroupId, row: &GroupRow) -> Option<Change> {
        let (staying, wanted) = (self.holders(row).count(), self.wanted());
        if staying < wanted {
            let rank = |&(to, _): &(NodeId, Option<NodeId>)| {
                (Reverse(self.spread(row, Some(to), None)), self.shares.load_with(to, group), to)
            };
            let additions = self.additions(row);
            let all = || additions.iter().copied();
            let roomy = all().filter(|(to, _)| self.shares.fits(group, *to)).min_by_key(rank);
            // A missing replica matters more than room to grow.
            let tight = || all().filter(|(to, _)| self.shares.barely_fits(group, *to)).min_by_key(rank);
            if let Some((to, leaving)) = roomy.or_else(tight) {
                return Some((Some(to), leaving));
            }
            // The last replica is removed only when another is added, and none for lack of space.
            if staying == 0 || !additions.is_empty() {
                return None;
            }
        }
        if staying < row.replicas.len() {
            return self.next_to_leave(row, None).map(|node| (None, Some(node)));
        }
        if staying > wanted {
            let rank = |from: &NodeId| (self.spread(row, None, Some(*from)), self.shares.load(*from), *from);
            let removable = self.holders(row).filter(|from| self.allows(row, (None, Some(*from))));
            return removable.max_by_key(rank).map(|from| (None, Some(from)));
        }
        let now = self.spread(row, None, None);
        self.best_move(group, row, |from, to| self.spread(row, Some(to), Some(from)) > now)
    }

    /// The number of replicas that each shard should have.
    fn wanted(&self) -> usize {
        let full = self.staying.iter().filter(|node| !self.is_witness(**node)).count();
        let has_witness = full >= FULL_NODES_BESIDE_WITNESS_MIN && full < self.staying.len();
        SHARD_REPLICAS.min(full + usize::from(has_witness))
    }

    /// The nodes that could fill a shard's missing place, each with the leaving node that it would replace.
    fn additions(&self, row: &GroupRow) -> Vec<(NodeId, Option<NodeId>)> {
        let addition = |to: NodeId| {
            let leaving = self.next_to_leave(row, Some(to));
            let is_free = row.replicas.len() < SHARD_REPLICAS && self.allows(row, (Some(to), None));
            (leaving.is_some() || is_free).then_some((to, leaving))
        };
        self.candidates(row).filter_map(addition).collect()
    }

    /// The leaving node that can lose its replica when `add` gets one. A witness goes first, while it can release.
    fn next_to_leave(&self, row: &GroupRow, add: Option<NodeId>) -> Option<NodeId> {
        let leaving = row.nodes().filter(|node| self.leaves(*node) && self.allows(row, (add, Some(*node))));
        leaving.min_by_key(|node| !self.is_witness(*node))
    }

    /// Whether a change of a shard keeps the rules for witnesses.
    fn allows(&self, row: &GroupRow, (add, remove): Change) -> bool {
        let after = row.nodes().filter(|node| Some(*node) != remove).chain(add);
        let (witnesses, full): (Vec<NodeId>, Vec<NodeId>) = after.partition(|node| self.is_witness(*node));
        // The witness may have the second copy of what an unreachable full node lacks, and a new one would not get it.
        let are_reachable = !full.is_empty() && full.iter().all(|node| self.is_reachable(*node));
        if add.is_some_and(|node| self.is_witness(node)) {
            let staying = full.iter().filter(|node| !self.leaves(**node)).count();
            return witnesses.len() == 1 && staying >= FULL_NODES_BESIDE_WITNESS_MIN && are_reachable;
        }
        match remove {
            Some(node) if self.is_witness(node) => are_reachable,
            Some(node) if !witnesses.is_empty() && !self.leaves(node) => {
                are_reachable && self.is_reachable(node) && full.len() >= FULL_NODES_BESIDE_WITNESS_MIN
            }
            Some(node) if !witnesses.is_empty() && full.len() < FULL_NODES_BESIDE_WITNESS_MIN => {
                // Down to one node: the quorum needs the witness until the dead full node is out.
                are_reachable && !self.is_reachable(node) && witnesses.iter().all(|witness| self.leaves(*witness))
            }
            _ => true,
        }
    }

    /// Moves one replica from a fuller node to an emptier one, when that balances them and costs no zone. A shard with
    /// an unreachable replica stays: the emptier node is probably its successor, and the shard would be copied back.
    fn even_out(&mut self) -> Option<Step> {
        let input = self.input;
        for (group, row) in input.groups.iter().filter(|(group, _)| !group.is_directory()) {
            let now = self.spread(row, None, None);
            let is_good = |from: NodeId, to: NodeId| {
                !self.is_witness(from)
                    && !self.is_witness(to)
                    && self.spread(row, Some(to), Some(from)) >= now
                    && self.shares.is_worth_moving(*group, from, to)
            };
            let is_whole = input.settled.contains(group) && row.nodes().all(|node| self.is_reachable(node));
            let change = if is_whole { self.best_move(*group, row, is_good) } else { None };
            if let Some(change) = change {
                return Some(self.step(*group, row, change));
            }
        }
        None
    }

    /// Of the good moves that fit, the one with the best spread, from the fullest node to the emptiest.
    fn best_move(&self, group: GroupId, row: &GroupRow, is_good: impl Fn(NodeId, NodeId) -> bool) -> Option<Change> {
        let moves = self.candidates(row).flat_map(|to| self.holders(row).map(move |from| (from, to)));
        let moves = moves.filter(|&(from, to)| self.allows(row, (Some(to), Some(from))));
        let best =
            moves.filter(|&(from, to)| is_good(from, to) && self.shares.fits(group, to)).max_by_key(|&(from, to)| {
                let target = Reverse((self.shares.load_with(to, group), to));
                (self.spread(row, Some(to), Some(from)), self.shares.load(from), from, target)
            });
        best.map(|(from, to)| (Some(to), Some(from)))
    }

    /// The spread of a group's replicas that stay, after a change.
    fn spread(&self, row: &GroupRow, add: Option<NodeId>, remove: Option<NodeId>) -> Spread {
        let nodes = || self.holders(row).filter(move |node| Some(*node) != remove).chain(add);
        let zones = self.input.zones;
        let is_preferred = nodes().any(|node| zones.is_preferred(node) && !self.is_witness(node));
        (zones.count(nodes()), is_preferred, nodes().all(|node| !self.is_witness(node)))
    }

    /// The nodes that could take a replica of this group, if they have the space.
    fn candidates(&self, row: &GroupRow) -> impl Iterator<Item = NodeId> {
        let active = self.input.nodes.iter().filter(|(_, row)| row.state == NodeState::Active).map(|(node, _)| *node);
        active.filter(move |node| row.replica_on(*node).is_none() && self.is_reachable(*node))
    }

    /// The nodes that hold a replica of this group and stay.
    fn holders(&self, row: &GroupRow) -> impl Iterator<Item = NodeId> {
        row.nodes().filter(move |node| !self.leaves(*node))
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
        !self.staying.contains(&node)
    }

    fn is_witness(&self, node: NodeId) -> bool {
        self.input.witnesses.contains(&node)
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
