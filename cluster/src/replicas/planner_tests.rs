//! Tests of the planner: for any sequence of node changes it converges, balances the load and never removes too much at
//! once.

use super::planner::*;
use super::shares::Usage;
use super::voters::voters;
use model::directory::row::{GroupRow, NodeFacts, NodeRow, NodeState, ReplicaPlace};
use model::directory::zones::Zones;
use model::{GroupId, NodeId};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

const GIB: u64 = 1 << 30;

/// A cluster whose groups match their rows at once.
struct TestCluster {
    nodes: BTreeMap<NodeId, NodeRow>,
    groups: BTreeMap<GroupId, GroupRow>,
    unreachable: BTreeSet<NodeId>,
    next_replica: u64,
    zones: Zones,
    witnesses: BTreeSet<NodeId>,
    /// The size of each disk; without any, nothing is measured.
    disks: BTreeMap<NodeId, u64>,
    shard_bytes: BTreeMap<GroupId, u64>,
}

impl TestCluster {
    fn one() -> Self {
        let mut cluster = TestCluster {
            nodes: BTreeMap::new(),
            groups: BTreeMap::new(),
            unreachable: BTreeSet::new(),
            next_replica: 1,
            zones: Zones::default(),
            witnesses: BTreeSet::new(),
            disks: BTreeMap::new(),
            shard_bytes: BTreeMap::new(),
        };
        cluster.join();
        for group in std::iter::once(GroupId::DIRECTORY).chain(GroupId::shards()) {
            let place = ReplicaPlace { replica: cluster.draw(), node: NodeId(1) };
            cluster.groups.insert(group, GroupRow { revision: 1, replicas: vec![place] });
        }
        cluster
    }

    fn draw(&mut self) -> u64 {
        self.next_replica += 1;
        self.next_replica
    }

    fn join(&mut self) -> NodeId {
        let node = NodeId(self.nodes.len() as u64 + 1);
        self.nodes.insert(node, NodeRow { facts: NodeFacts::default(), state: NodeState::Active });
        node
    }

    fn set(&mut self, node: NodeId, state: NodeState) {
        self.nodes.get_mut(&node).unwrap().state = state;
    }

    fn with_state(&self, state: NodeState) -> Vec<NodeId> {
        self.nodes.iter().filter(|(_, row)| row.state == state).map(|(node, _)| *node).collect()
    }

    fn plan(&self, room: usize) -> Vec<Step> {
        self.plan_while(|_| true, room)
    }

    fn plan_while(&self, is_settled: impl Fn(GroupId) -> bool, room: usize) -> Vec<Step> {
        self.with_input(is_settled, |input| plan(input, room))
    }

    fn with_input<T>(&self, is_settled: impl Fn(GroupId) -> bool, decide: impl FnOnce(PlacementInput<'_>) -> T) -> T {
        let settled = self.groups.keys().copied().filter(|group| is_settled(*group)).collect();
        let members = self.nodes.iter().filter(|(_, row)| row.is_member()).map(|(node, _)| *node);
        let reachable = members.filter(|node| !self.unreachable.contains(node)).collect();
        let holding = self.groups.values().flat_map(GroupRow::nodes).collect();
        let (nodes, groups, zones) = (&self.nodes, &self.groups, &self.zones);
        let usage = BTreeMap::from_iter(self.disks.keys().map(|node| (*node, self.usage(*node))));
        let usage = (!usage.is_empty()).then_some(&usage);
        let (settled, reachable, holding) = (&settled, &reachable, &holding);
        decide(PlacementInput { nodes, groups, settled, reachable, holding, zones, witnesses: &self.witnesses, usage })
    }

    fn usage(&self, node: NodeId) -> Usage {
        let mut shards = self.shard_bytes.clone();
        shards.retain(|group, _| self.groups[group].replica_on(node).is_some());
        let total_bytes = self.disks[&node];
        let stored = shards.values().sum::<u64>() / if self.witnesses.contains(&node) { 50 } else { 1 };
        Usage { total_bytes, free_bytes: total_bytes.saturating_sub(stored), shards }
    }

    /// Nodes in the zones of these letters, which join one by one. A capital marks a witness.
    fn in_zones(layout: &str) -> Self {
        let mut cluster = TestCluster::one();
        cluster.zones.names = (1..).map(NodeId).zip(layout.to_lowercase().chars().map(String::from)).collect();
        let capitals = (1..).map(NodeId).zip(layout.chars()).filter(|(_, zone)| zone.is_ascii_uppercase());
        cluster.witnesses = capitals.map(|(node, _)| node).collect();
        for _ in 1..layout.len() {
            cluster.join();
            cluster.settle();
        }
        cluster
    }

    /// Disks of so many GiB, and the same bytes in every shard.
    fn measure(&mut self, disks: &[u64], shard_bytes: u64) {
        self.disks = (1..).map(NodeId).zip(disks.iter().map(|size| size * GIB)).collect();
        self.shard_bytes = GroupId::shards().map(|group| (group, shard_bytes)).collect();
    }

    /// The number of shards on each node.
    fn counts(&self) -> Vec<usize> {
        let holds = |node: &NodeId| GroupId::shards().filter(|group| self.replicas_of(*group).contains(node)).count();
        self.nodes.keys().map(holds).collect()
    }

    fn carry_out(&mut self, step: Step) {
        match step {
            Step::Retire(node) => {
                assert_eq!(self.nodes[&node].state, NodeState::Leaving);
                assert!(self.groups.values().all(|row| row.replica_on(node).is_none()), "retired while it is needed");
                self.set(node, NodeState::Removed);
            }
            Step::Place { group, revision, add, remove } => {
                let replica = self.draw();
                let row = self.groups.get_mut(&group).unwrap();
                assert_eq!(row.revision, revision);
                let before: BTreeSet<NodeId> = row.nodes().collect();
                if let Some(node) = remove {
                    assert!(before.contains(&node));
                    row.replicas.retain(|place| place.node != node);
                }
                if let Some(node) = add {
                    assert!(!before.contains(&node), "two replicas on one node");
                    row.replicas.push(ReplicaPlace { replica, node });
                }
                row.revision += 1;
                if !group.is_directory() && add.is_some_and(|node| self.witnesses.contains(&node)) {
                    let witnesses = row.nodes().filter(|node| self.witnesses.contains(node)).count();
                    assert_eq!((witnesses, row.replicas.len()), (1, SHARD_REPLICAS), "one witness, two full nodes");
                }
                let kept = row.nodes().filter(|node| before.contains(node)).count();
                assert!(row.nodes().count() > 0 && kept + 1 >= before.len(), "more than one at a time");
                if remove.is_some_and(|node| self.nodes[&node].state == NodeState::Active) {
                    assert!(self.zones.count(row.nodes()) >= self.zones.count(before.into_iter()), "fewer zones");
                }
            }
        }
    }

    /// Until no step is left.
    fn settle(&mut self) {
        for _ in 0..2_000 {
            let steps = self.plan(4);
            if steps.is_empty() {
                return;
            }
            let changed = steps.iter().filter_map(|step| match step {
                Step::Place { group, .. } => Some(*group),
                Step::Retire(_) => None,
            });
            let changed = changed.collect::<Vec<_>>();
            assert!(changed.len() <= 4 && changed.iter().collect::<BTreeSet<_>>().len() == changed.len());
            steps.into_iter().for_each(|step| self.carry_out(step));
        }
        panic!("it never ends");
    }

    fn replicas_of(&self, group: GroupId) -> Vec<NodeId> {
        self.groups[&group].nodes().collect()
    }

    fn check_even(&self) {
        let active = self.with_state(NodeState::Active);
        let staying = active.len() + self.with_state(NodeState::Draining).len();
        for group in GroupId::shards() {
            assert_eq!(self.replicas_of(group).len(), SHARD_REPLICAS.min(staying), "{group}");
        }
        let holds = |node: &NodeId| GroupId::shards().filter(|group| self.replicas_of(*group).contains(node)).count();
        let counts: Vec<usize> = active.iter().map(holds).collect();
        assert!(counts.iter().max().unwrap() - counts.iter().min().unwrap() <= 1, "{counts:?}");
        assert_eq!(self.replicas_of(GroupId::DIRECTORY).len(), staying);
    }

    fn voters(&self, group: GroupId) -> usize {
        voters(group, &self.groups[&group], &self.nodes, &self.zones, &self.witnesses).len()
    }
}

#[test]
fn nothing_is_moved_for_evenness_while_replicas_wait_for_room() {
    let mut cluster = TestCluster::one();
    cluster.join();
    assert_eq!(cluster.plan(0), []);
    assert!(matches!(cluster.plan(8)[..], [Step::Place { add: Some(NodeId(2)), remove: None, .. }, ..]));
}

#[test]
fn one_to_four_and_back_converges_and_leaves_nothing_behind() {
    let mut cluster = TestCluster::one();
    assert_eq!(cluster.plan(4), []);
    let mut directory_voters = vec![cluster.voters(GroupId::DIRECTORY)];
    for _ in 2..=4 {
        cluster.join();
        cluster.settle();
        cluster.check_even();
        directory_voters.push(cluster.voters(GroupId::DIRECTORY));
    }
    assert_eq!(directory_voters, [1, 2, 3, 3]);
    for left in [4, 2, 1] {
        cluster.set(NodeId(left), NodeState::Leaving);
        cluster.settle();
        cluster.check_even();
        assert_eq!(cluster.nodes[&NodeId(left)].state, NodeState::Removed);
    }
    assert!(cluster.groups.values().all(|row| row.nodes().eq([NodeId(3)])));
}

#[test]
fn the_directory_has_an_odd_number_of_voters_up_to_five() {
    let mut cluster = TestCluster::one();
    for nodes in 2..=8 {
        cluster.join();
        cluster.settle();
        let expected = [0, 1, 2, 3, 3, 5, 5, 5, 5][nodes];
        assert_eq!(cluster.voters(GroupId::DIRECTORY), expected, "{nodes} nodes");
        assert_eq!(cluster.voters(GroupId(1)), SHARD_REPLICAS.min(nodes));
    }
}

#[test]
fn a_dead_node_keeps_its_replicas_until_it_is_removed() {
    let mut cluster = TestCluster::one();
    (0..3).for_each(|_| _ = cluster.join());
    cluster.settle();
    cluster.unreachable.insert(NodeId(2));
    assert_eq!(cluster.plan(4), [], "it may come back any moment");
    cluster.set(NodeId(2), NodeState::Leaving);
    cluster.settle();
    cluster.check_even();
    assert_eq!(cluster.nodes[&NodeId(2)].state, NodeState::Removed);
}

#[test]
fn the_successor_of_a_dead_node_gets_each_shard_once_and_no_other_node_gets_any() {
    let mut cluster = TestCluster::in_zones("abc");
    cluster.unreachable.insert(NodeId(3));
    cluster.join();
    cluster.settle();
    assert_eq!(cluster.counts(), [32, 32, 32, 0], "nothing moves between the join and `node replace`");

    cluster.set(NodeId(3), NodeState::Leaving);
    cluster.settle();
    assert_eq!(cluster.counts(), [32, 32, 0, 32]);
}

#[test]
fn a_new_node_foresees_its_shards() {
    for (layout, leaving) in [("a", None), ("abc", None), ("abc", Some(3)), ("abcde", Some(2))] {
        let mut cluster = TestCluster::in_zones(layout);
        let new = cluster.join();
        leaving.into_iter().for_each(|node| cluster.set(NodeId(node), NodeState::Leaving));
        let foreseen = cluster.with_input(|_| true, |input| forecast(input, new));

        cluster.settle();
        let held = cluster.counts()[layout.len()];
        assert!(held > 16 && foreseen.len().abs_diff(held) <= 1, "{layout}: {foreseen:?}, {held}");
    }
}

#[test]
fn nothing_is_given_to_who_does_not_answer_and_nothing_is_planned_for_a_group_in_change() {
    let mut cluster = TestCluster::one();
    let two = cluster.join();
    cluster.unreachable.insert(two);
    assert_eq!(cluster.plan(4), []);
    cluster.unreachable.clear();
    let (settled, reachable) = (BTreeSet::from([GroupId(5)]), BTreeSet::from([NodeId(1), two]));
    let (nodes, groups, holding) = (&cluster.nodes, &cluster.groups, &BTreeSet::new());
    let (settled, reachable, zones) = (&settled, &reachable, &cluster.zones);
    let witnesses = &cluster.witnesses;
    let steps = plan(PlacementInput { nodes, groups, settled, reachable, holding, zones, witnesses, usage: None }, 4);
    assert_eq!(steps, [Step::Place { group: GroupId(5), revision: 1, add: Some(two), remove: None }]);
}

#[test]
fn a_leaving_node_gives_up_the_directory_last_and_is_retired_once_it_is_empty() {
    let mut cluster = TestCluster::one();
    let two = cluster.join();
    cluster.settle();
    cluster.set(two, NodeState::Leaving);
    let mut order = Vec::new();
    loop {
        let steps = cluster.plan(1);
        let Some(step) = steps.into_iter().next() else { break };
        if let Step::Place { group, remove: Some(_), .. } = &step {
            order.push(*group);
        }
        cluster.carry_out(step);
    }
    assert_eq!((order.len() as u32, order.last()), (model::limits::SHARDS + 1, Some(&GroupId::DIRECTORY)));
    assert_eq!(cluster.nodes[&two].state, NodeState::Removed);
}

#[test]
fn a_leaving_node_keeps_the_directory_while_a_shard_may_still_count_it() {
    let mut cluster = TestCluster::one();
    let two = cluster.join();
    cluster.settle();
    cluster.set(two, NodeState::Leaving);
    while cluster.groups.iter().any(|(group, row)| !group.is_directory() && row.replica_on(two).is_some()) {
        cluster.plan(4).into_iter().for_each(|step| cluster.carry_out(step));
    }
    assert_eq!(
        cluster.plan_while(|group| group != GroupId(1), 4),
        [],
        "it may lead shard 1 and has to hear of its leave"
    );
    let revision = cluster.groups[&GroupId::DIRECTORY].revision;
    let last = Step::Place { group: GroupId::DIRECTORY, revision, add: None, remove: Some(two) };
    assert_eq!(cluster.plan(4), [last]);
}

#[test]
fn every_shard_spreads_over_three_zones_and_then_evenly_within_each() {
    assert_eq!(TestCluster::in_zones("aabbc").counts(), [16, 16, 16, 16, 32]);
    let mut cluster = TestCluster::in_zones("aaabc");
    assert_eq!(cluster.counts()[3..], [32, 32]);
    assert_eq!(cluster.voters(GroupId::DIRECTORY), 3);
    cluster.zones.names.insert(NodeId(3), "b".to_owned());
    cluster.settle();
    assert_eq!(cluster.counts(), [16, 16, 16, 16, 32]);
    cluster.set(NodeId(1), NodeState::Leaving);
    cluster.settle();
    assert_eq!(cluster.counts(), [0, 32, 16, 16, 32]);
}

#[test]
fn the_preferred_zone_gets_a_replica_of_every_shard() {
    let mut cluster = TestCluster::in_zones("abcde");
    cluster.zones.preferred = Some("e".to_owned());
    cluster.settle();
    assert_eq!(cluster.counts()[4], 32);
}

#[test]
fn nodes_hold_bytes_in_proportion_to_their_disks_and_a_trifle_moves_nothing() {
    let mut cluster = TestCluster::in_zones("aabc");
    cluster.measure(&[1_000, 3_000, 1_000, 1_000], 10 * GIB);
    cluster.settle();
    assert_eq!(cluster.counts(), [8, 24, 32, 32]);
    cluster.shard_bytes.insert(GroupId(1), 12 * GIB);
    assert_eq!(cluster.plan(4), []);
    cluster.measure(&[1_000; 4], 0);
    cluster.shard_bytes.insert(GroupId(1), 100 * GIB);
    cluster.settle();
    let counts = cluster.counts();
    assert_eq!((counts[0].min(counts[1]), counts[0].max(counts[1])), (1, 31));
}

#[test]
fn no_disk_is_filled_and_no_replica_is_dropped_for_lack_of_space() {
    let mut cluster = TestCluster::in_zones("aab");
    let small = cluster.join();
    cluster.measure(&[1_000; 3], 10 * GIB);
    cluster.settle();
    assert_eq!(cluster.counts(), [32, 32, 32, 0], "it is not measured");
    cluster.disks.insert(small, 100 * GIB);
    cluster.settle();
    assert_eq!(cluster.counts()[3], 7);
    cluster.set(NodeId(3), NodeState::Leaving);
    cluster.settle();
    assert!(GroupId::shards().all(|group| cluster.replicas_of(group).len() == SHARD_REPLICAS));
    assert_eq!((cluster.counts()[3], cluster.nodes[&NodeId(3)].state), (9, NodeState::Leaving));
    let left = Vec::from_iter(GroupId::shards().filter(|group| cluster.replicas_of(*group).contains(&NodeId(3))));
    assert_eq!(cluster.with_input(|_| true, waiting_for_room), BTreeMap::from([(NodeId(3), left)]));
    cluster.disks.insert(small, 1_000 * GIB);
    assert!(cluster.with_input(|_| true, waiting_for_room).is_empty());
}

#[test]
fn a_witness_gets_a_shard_only_for_a_third_vote_or_another_zone() {
    assert_eq!(TestCluster::in_zones("abC").counts(), [32, 32, 32]);
    assert_eq!(TestCluster::in_zones("abCd").counts(), [32, 32, 0, 32]);
    assert_eq!(TestCluster::in_zones("aaAa").counts(), [32, 32, 0, 32]);
    assert_eq!(TestCluster::in_zones("abCD").counts(), [32, 32, 32, 0]);
    assert_eq!(TestCluster::in_zones("aabbC").counts(), [16, 16, 16, 16, 32]);
}

#[test]
fn a_witness_needs_room_for_rows_only() {
    let mut cluster = TestCluster::in_zones("aab");
    let witness = cluster.join();
    cluster.witnesses.insert(witness);
    cluster.measure(&[1_000, 1_000, 1_000, 20], 10 * GIB);
    cluster.settle();
    assert_eq!(cluster.counts()[2..], [32, 32]);
}

#[test]
fn a_witness_is_replaced_or_removed_only_while_both_full_nodes_respond() {
    for (layout, after) in [("abC", vec![32, 32, 0]), ("abCD", vec![32, 32, 0, 32])] {
        let mut cluster = TestCluster::in_zones(layout);
        cluster.unreachable.insert(NodeId(2));
        cluster.set(NodeId(3), NodeState::Leaving);
        assert_eq!(cluster.plan(4), []);
        cluster.unreachable.clear();
        cluster.settle();
        assert_eq!((cluster.counts(), cluster.nodes[&NodeId(3)].state), (after, NodeState::Removed));
    }
}

#[test]
fn a_dead_full_node_is_replaced_while_the_witness_keeps_its_vote() {
    let mut cluster = TestCluster::in_zones("abC");
    cluster.unreachable.insert(NodeId(2));
    let new = cluster.join();
    cluster.settle();
    assert_eq!(cluster.counts(), [32, 32, 32, 0]);
    cluster.set(NodeId(2), NodeState::Leaving);
    cluster.unreachable.insert(new);
    assert_eq!(cluster.plan(4), [], "no shard is left with one full node");
    cluster.unreachable.remove(&new);
    cluster.settle();
    assert_eq!(cluster.counts(), [32, 0, 32, 32]);
}

#[test]
fn the_directory_is_never_left_to_a_witness_alone() {
    let mut cluster = TestCluster::in_zones("abC");
    let new = [cluster.join(), cluster.join()];
    cluster.set(NodeId(1), NodeState::Leaving);
    cluster.set(NodeId(2), NodeState::Leaving);
    assert_eq!(cluster.voters(GroupId::DIRECTORY), 3, "the successors have no replica of it yet");
    for _ in 0..2 {
        let steps = cluster.plan_while(|group| !group.is_directory(), usize::MAX);
        steps.into_iter().for_each(|step| cluster.carry_out(step));
    }
    cluster.unreachable.extend(new);
    cluster.settle();
    assert_eq!(cluster.replicas_of(GroupId::DIRECTORY), [NodeId(2), NodeId(3)]);
    cluster.unreachable.clear();
    cluster.settle();
    assert_eq!(cluster.replicas_of(GroupId::DIRECTORY), [NodeId(3), new[0], new[1]]);
}

#[test]
fn a_pair_with_a_witness_shrinks_to_one_node_in_the_order_that_keeps_the_quorum() {
    for (is_dead, first) in [(false, 3), (true, 2)] {
        let mut cluster = TestCluster::in_zones("abC");
        cluster.unreachable.extend(is_dead.then_some(NodeId(2)));
        cluster.set(NodeId(3), NodeState::Leaving);
        cluster.set(NodeId(2), NodeState::Leaving);
        assert!(matches!(cluster.plan(1)[..], [Step::Place { remove: Some(node), .. }] if node == NodeId(first)));
        cluster.settle();
        assert_eq!(cluster.counts(), [32, 0, 0]);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]
    #[test]
    fn any_zones_and_sizes_converge_to_the_widest_spread(
        layout in "[a-d]{4,6}",
        disks in proptest::collection::vec(2_000..9_000u64, 6),
        sizes in proptest::collection::vec(0..20 * GIB, 32),
    ) {
        let mut cluster = TestCluster::in_zones(&layout);
        cluster.measure(&disks[..layout.len()], 0);
        cluster.shard_bytes = GroupId::shards().zip(sizes).collect();
        cluster.settle();
        let widest = cluster.zones.count(cluster.nodes.keys().copied()).min(SHARD_REPLICAS);
        for group in GroupId::shards() {
            prop_assert_eq!(cluster.zones.count(cluster.groups[&group].nodes()), widest);
        }
    }

    #[test]
    fn whatever_comes_and_goes_it_converges_evenly(moves in proptest::collection::vec((0..4u8, 0..8usize), 1..12)) {
        let mut cluster = TestCluster::one();
        for (kind, which) in moves {
            let staying: Vec<_> =
                cluster.nodes.iter().filter(|(_, row)| row.state == NodeState::Active).map(|(node, _)| *node).collect();
            match kind {
                0 | 1 => drop(cluster.join()),
                2 if staying.len() > 1 => cluster.set(staying[which % staying.len()], NodeState::Leaving),
                _ => {
                    // Some steps, and then another change.
                    for step in cluster.plan(which + 1) {
                        cluster.carry_out(step);
                    }
                }
            }
        }
        cluster.settle();
        cluster.check_even();
        prop_assert!(cluster.with_state(NodeState::Leaving).is_empty());
    }
}
