//! Puts together what an operator sees of nodes and groups: the directory says what shall be, each node that answers
//! says what is. Pure.

use super::distance;
use cluster::transport::LinkFault;
use cluster::{DiskCondition, GroupStatus, Link, NodeReport, Obstacle, Role};
use mail_api::admin::{
    BrokenLink, CopyProgress, DiskState, LinkCause, MoveItem, NodeItem, NodeStanding, ReplicaItem, ReplicaObstacle,
    ShardItem,
};
use model::directory::row::{GroupRow, NodeRow, NodeState};
use model::{GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet};

/// The pieces.
pub(super) struct ClusterView<'a> {
    /// The node that puts it together.
    pub here: NodeId,
    /// Every node that ever was.
    pub nodes: &'a BTreeMap<NodeId, NodeRow>,
    /// Those of them that are witnesses.
    pub witnesses: &'a BTreeSet<NodeId>,
    /// Where replicas shall be.
    pub groups: &'a BTreeMap<GroupId, GroupRow>,
    /// What the nodes that answer said.
    pub reports: &'a BTreeMap<NodeId, NodeReport>,
}

impl ClusterView<'_> {
    /// The nodes of the cluster, by name.
    pub fn nodes(&self) -> Vec<NodeItem> {
        let members = self.nodes.iter().filter(|(_, row)| row.is_member());
        let mut items: Vec<NodeItem> = members.map(|(node, row)| self.node(*node, row)).collect();
        items.sort_by(|left, right| left.name.cmp(&right.name));
        items
    }

    /// Every group, the directory first.
    pub fn shards(&self) -> Vec<ShardItem> {
        let told = self.reports.values().flat_map(|report| report.status.groups.iter().map(|group| group.group));
        let all: BTreeSet<GroupId> = self.groups.keys().copied().chain(told).collect();
        all.into_iter().map(|group| self.shard(group)).collect()
    }

    /// As [`Self::shards`], but a voter counts as stopped while its node has not created it, or has replaced it.
    pub fn running_shards(&self) -> Vec<ShardItem> {
        let mut shards = self.shards();
        for ShardItem { shard, replicas, .. } in &mut shards {
            for node in self.reports.keys() {
                if matches!(cluster::obstacle(self.reports, GroupId(*shard), *node), Some(Obstacle::Stopped)) {
                    let name = self.name(*node);
                    replicas.iter_mut().filter(|at| at.voter && at.node == name).for_each(|at| at.stopped = true);
                }
            }
        }
        shards
    }

    /// Where the members of a group differ from its placement. The directory has permanent learners.
    pub fn moves(&self) -> Vec<MoveItem> {
        let mut moves = Vec::new();
        for (group, row) in self.groups {
            let Some((_, GroupStatus { replicas, .. })) = self.newest(*group) else { continue };
            let has_arrived = |node| replicas.iter().any(|at| at.node == node && (at.voter || group.is_directory()));
            let mut coming = row.nodes().filter(|node| !has_arrived(*node)).map(|node| self.name(node));
            for going in replicas.iter().filter(|at| row.replica_on(at.node).is_none()) {
                moves.push(MoveItem { shard: group.0, from: Some(self.name(going.node)), to: coming.next() });
            }
            moves.extend(coming.map(|to| MoveItem { shard: group.0, from: None, to: Some(to) }));
        }
        moves
    }

    fn node(&self, node: NodeId, row: &NodeRow) -> NodeItem {
        let report = self.reports.get(&node);
        let groups = report.map_or(&[][..], |report| &report.status.groups);
        let lags = groups.iter().map(|group| self.lag(group.group, node));
        let disk = report.map(|report| &report.health.disk);
        let placed = || self.groups.values().filter(|row| row.replica_on(node).is_some()).count();
        NodeItem {
            id: node.0,
            name: row.facts.name.clone(),
            hostname: row.facts.hostname.clone(),
            zone: None,
            witness: self.witnesses.contains(&node),
            address: row.facts.address.clone(),
            version: row.facts.version.clone(),
            format: row.facts.format,
            standing: match row.state {
                NodeState::Active => NodeStanding::Active,
                NodeState::Draining => NodeStanding::Draining,
                NodeState::Leaving | NodeState::Removed => NodeStanding::Leaving,
            },
            here: node == self.here,
            reachable: report.is_some(),
            leads: groups.iter().filter(|group| group.role == Role::Leader).count() as u64,
            replicas: report.map_or_else(placed, |_| groups.len()) as u64,
            lag: report.map(|_| lags.flatten().sum()),
            clock_offset_ms: report.map(|report| report.clock_offset_ms),
            round_trip_ms: distance::round_trip(self.reports, self.here, node).map(distance::millis),
            disk_state: disk.map(|disk| match disk.condition {
                DiskCondition::Healthy => DiskState::Healthy,
                DiskCondition::NearlyFull => DiskState::NearlyFull,
                DiskCondition::Slow => DiskState::Slow,
                DiskCondition::Full => DiskState::Full,
                DiskCondition::Failing => DiskState::Failing,
                DiskCondition::Hung => DiskState::Hung,
            }),
            disk_free_bytes: disk.and_then(|disk| disk.space).map(|space| space.free),
            broken_links: report.iter().flat_map(|report| &report.links).filter_map(|link| self.broken(link)).collect(),
            copying: report.and_then(|report| report.copying).map(|progress| CopyProgress {
                copied_bytes: progress.copied_bytes,
                total_bytes: progress.total_bytes,
                seconds_left: progress.seconds_left,
            }),
        }
    }

    fn broken(&self, (peer, link): (&NodeId, &Link)) -> Option<BrokenLink> {
        let fault = link.fault.as_ref()?;
        let decisive = match fault {
            LinkFault::Unresolved { known: Some(known), .. } => known,
            other => other,
        };
        let cause = match decisive {
            LinkFault::Unresolved { .. } => LinkCause::Unresolved,
            LinkFault::NoAnswer(_) => LinkCause::NoAnswer,
            LinkFault::WrongKey(_) => LinkCause::WrongKey,
            LinkFault::LargePacketsLost => LinkCause::LargePacketsLost,
            LinkFault::Disowned | LinkFault::Unsteady | LinkFault::Other(_) => LinkCause::Other,
        };
        let via = link.detour.iter().map(|node| self.name(*node)).collect();
        Some(BrokenLink { peer: self.name(*peer), cause, error: fault.to_string(), via })
    }

    fn shard(&self, group: GroupId) -> ShardItem {
        let shall = self.groups.get(&group);
        let is = self.newest(group).map(|(_, status)| status);
        let replica = |node: NodeId, voter| ReplicaItem {
            node: self.name(node),
            voter,
            witness: self.witnesses.contains(&node),
            reachable: self.reports.contains_key(&node),
            stopped: self.has_stopped(group, node),
            obstacle: self.obstacle(group, node),
            lag: self.lag(group, node),
        };
        let mut replicas: Vec<ReplicaItem> = match is {
            Some(status) => status.replicas.iter().map(|at| replica(at.node, at.voter)).collect(),
            // Nobody who answers holds one: what shall be is all there is to tell.
            None => shall.into_iter().flat_map(GroupRow::nodes).map(|node| replica(node, true)).collect(),
        };
        replicas.sort_by(|left, right| left.node.cmp(&right.node));
        let leader = is.and_then(|status| status.leader).filter(|leader| self.reports.contains_key(leader));
        let term = is.map_or(0, |status| status.term);
        ShardItem { shard: group.0, leader: leader.map(|leader| self.name(leader)), term, replicas }
    }

    fn has_stopped(&self, group: GroupId, node: NodeId) -> bool {
        self.on(node, group).is_some_and(|status| failure_of(status).is_some())
    }

    fn obstacle(&self, group: GroupId, node: NodeId) -> Option<ReplicaObstacle> {
        match cluster::obstacle(self.reports, group, node)? {
            Obstacle::Unreachable => None,
            Obstacle::Stopped if self.has_stopped(group, node) => None,
            // Its node has not created or started it yet.
            Obstacle::Stopped | Obstacle::Behind { .. } => Some(ReplicaObstacle::Behind),
            Obstacle::Fenced => Some(ReplicaObstacle::OldData),
            Obstacle::Disk(_) => Some(ReplicaObstacle::Disk),
            Obstacle::CutOff { .. } => Some(ReplicaObstacle::CutOff),
        }
    }

    /// The report of a group by its leader, else by the node that knows the newest term.
    fn newest(&self, group: GroupId) -> Option<(NodeId, &GroupStatus)> {
        let all = self.reports.iter().filter_map(|(node, report)| {
            let status = report.status.groups.iter().find(|status| status.group == group)?;
            // It knows no voters, so the group would seem to need none.
            (status.role != Role::Stopped).then_some((*node, status))
        });
        all.max_by_key(|(_, status)| (status.term, status.role == Role::Leader, status.leader.is_some()))
    }

    /// Entries that a node's replica has not received yet.
    fn lag(&self, group: GroupId, node: NodeId) -> Option<u64> {
        let (_, leader) = self.newest(group).filter(|(_, status)| status.role == Role::Leader)?;
        let mine = self.on(node, group).filter(|mine| mine.role != Role::Stopped)?;
        Some(leader.last_log.unwrap_or(0).saturating_sub(mine.last_log.unwrap_or(0)))
    }

    /// What a node says of its replica.
    fn on(&self, node: NodeId, group: GroupId) -> Option<&GroupStatus> {
        self.reports.get(&node)?.status.groups.iter().find(|status| status.group == group)
    }

    pub fn name(&self, node: NodeId) -> String {
        self.nodes.get(&node).map_or_else(|| format!("node {}", node.0), |row| row.facts.name.clone())
    }
}

/// Why a replica has stopped: the entry and the error, without what the Raft library puts before them.
pub fn failure_of(status: &GroupStatus) -> Option<&str> {
    match &status.role {
        Role::Rebuilding { reason, .. } => {
            Some(reason.rsplit_once("std::io::error::Error: ").map_or(reason, |at| at.1))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::{ClusterStatus, ReplicaStatus};
    use model::directory::row::{NodeFacts, ReplicaPlace};

    const GROUP: GroupId = GroupId(7);
    static NONE: BTreeSet<NodeId> = BTreeSet::new();

    fn rows() -> (BTreeMap<NodeId, NodeRow>, BTreeMap<GroupId, GroupRow>) {
        let row = |name: &str, state| NodeRow { facts: NodeFacts { name: name.into(), ..NodeFacts::default() }, state };
        let nodes = BTreeMap::from([
            (NodeId(1), row("c", NodeState::Active)),
            (NodeId(2), row("b", NodeState::Draining)),
            (NodeId(3), row("a", NodeState::Active)),
            (NodeId(4), row("gone", NodeState::Removed)),
        ]);
        let places = (1..=3).map(|node| ReplicaPlace { replica: 10 + node, node: NodeId(node) }).collect();
        (nodes, BTreeMap::from([(GROUP, GroupRow { revision: 1, replicas: places })]))
    }

    fn report(node: u64, role: Role, term: u64, leader: Option<u64>, last_log: u64) -> (NodeId, NodeReport) {
        let replicas =
            (1..=3).map(|node| ReplicaStatus { replica: 10 + node, node: NodeId(node), voter: node != 3 }).collect();
        let group = GroupStatus {
            group: GROUP,
            replica: 10 + node,
            role,
            leader: leader.map(NodeId),
            term,
            last_log: Some(last_log),
            applied: None,
            purged: None,
            snapshot: None,
            log_entries: 0,
            log_bytes: 0,
            replicas,
        };
        let status = ClusterStatus {
            node: NodeId(node),
            node_name: String::new(),
            ca_fingerprint: String::new(),
            groups: vec![group],
        };
        (
            NodeId(node),
            NodeReport {
                status,
                clock_offset_ms: 0,
                deferred_names: BTreeMap::new(),
                health: cluster::NodeHealth::default(),
                links: BTreeMap::new(),
                copying: None,
            },
        )
    }

    fn details(view: &ClusterView) -> Vec<String> {
        crate::health::nodes::judge(view, NodeId(2), 0).found.iter().map(crate::health::Finding::detail).collect()
    }

    fn picture(reports: &BTreeMap<NodeId, NodeReport>) -> (Vec<NodeItem>, Vec<ShardItem>) {
        let (nodes, groups) = rows();
        let picture = ClusterView { here: NodeId(1), nodes: &nodes, witnesses: &NONE, groups: &groups, reports };
        (picture.nodes(), picture.shards())
    }

    #[test]
    fn a_replica_moves_until_the_members_match_the_placement() {
        let (nodes, mut groups) = rows();
        groups.values_mut().for_each(|row| row.replicas.retain(|place| place.node != NodeId(2)));
        let reports = BTreeMap::from([report(1, Role::Leader, 5, Some(1), 9)]);
        let moves =
            ClusterView { here: NodeId(1), nodes: &nodes, witnesses: &NONE, groups: &groups, reports: &reports }
                .moves();
        assert_eq!(moves, [MoveItem { shard: 7, from: Some("b".into()), to: Some("a".into()) }]);
    }

    #[test]
    fn a_voter_that_its_node_has_replaced_is_not_running() {
        let (nodes, groups) = rows();
        let mut reports =
            BTreeMap::from([report(1, Role::Leader, 5, Some(1), 9), report(2, Role::Follower, 5, Some(1), 0)]);
        reports.get_mut(&NodeId(2)).unwrap().status.groups[0].replica = 99;
        let view = ClusterView { here: NodeId(1), nodes: &nodes, witnesses: &NONE, groups: &groups, reports: &reports };
        assert_eq!([view.shards(), view.running_shards()].map(|shards| shards[0].replicas[1].stopped), [false, true]);
    }

    #[test]
    fn a_witness_without_room_is_no_reserve() {
        let (nodes, groups) = rows();
        let mut reports =
            BTreeMap::from([report(1, Role::Leader, 5, Some(1), 9), report(2, Role::Follower, 5, Some(1), 9)]);
        let witness = Some(cluster::WitnessReport::default());
        let mut health = cluster::NodeHealth { witness, ..cluster::NodeHealth::default() };
        health.disk.condition = DiskCondition::NearlyFull;
        reports.get_mut(&NodeId(2)).unwrap().health = health;
        let witnesses = &BTreeSet::from([NodeId(2)]);
        let view = ClusterView { here: NodeId(1), nodes: &nodes, witnesses, groups: &groups, reports: &reports };
        assert_eq!(Vec::from_iter(view.nodes().iter().map(|node| node.witness)), [false, true, false]);
        let replica = view.shards()[0].replicas[1].clone();
        assert_eq!((replica.witness, replica.obstacle), (true, Some(ReplicaObstacle::Disk)));
    }

    #[test]
    fn the_leader_is_believed_and_the_rest_measured_by_it() {
        let reports = BTreeMap::from([
            report(1, Role::Leader, 5, Some(1), 100),
            report(2, Role::Follower, 5, Some(1), 97),
            // Was away: still believes in the leader of an older term.
            report(3, Role::Learner, 4, Some(2), 40),
        ]);
        let (nodes, shards) = picture(&reports);
        let names: Vec<_> = nodes.iter().map(|node| (node.name.as_str(), node.lag, node.leads)).collect();
        assert_eq!(names, [("a", Some(60), 0), ("b", Some(3), 0), ("c", Some(0), 1)]);
        assert_eq!((nodes[1].standing, nodes[2].here), (NodeStanding::Draining, true));
        assert_eq!(shards[0].leader.as_deref(), Some("c"));
        let replicas: Vec<_> = shards[0].replicas.iter().map(|at| (at.node.as_str(), at.voter, at.lag)).collect();
        assert_eq!(replicas, [("a", false, Some(60)), ("b", true, Some(3)), ("c", true, Some(0))]);
    }

    #[test]
    fn a_replica_that_stopped_on_another_node_is_named_with_the_command() {
        // As openraft reports it.
        let reason = "when Write Apply(LogId { index: 7 }): std::io::error::Error: entry 7: no space";
        let failed = || Role::Rebuilding { reason: reason.to_owned(), attempt: 3 };
        let reports = BTreeMap::from([report(1, failed(), 5, None, 97), report(2, failed(), 5, None, 97)]);
        let (nodes, groups) = rows();
        let picture =
            ClusterView { here: NodeId(1), nodes: &nodes, witnesses: &NONE, groups: &groups, reports: &reports };
        let line = "shard 7 has stopped on b and will be retried: entry 7: no space; on b: mailnode shard repair 7";
        assert_eq!(details(&picture), [line]);
        let stopped: Vec<_> = picture.shards()[0].replicas.iter().map(|at| (at.node.clone(), at.stopped)).collect();
        assert_eq!(stopped, [("a".to_owned(), false), ("b".to_owned(), true), ("c".to_owned(), true)]);
    }

    #[test]
    fn files_that_another_node_could_not_make_are_counted_with_the_command() {
        let mut reports =
            BTreeMap::from([report(1, Role::Leader, 5, Some(1), 9), report(2, Role::Follower, 5, None, 9)]);
        reports.values_mut().for_each(|report| report.deferred_names = BTreeMap::from([(GROUP, 4)]));
        let (nodes, groups) = rows();
        let picture =
            ClusterView { here: NodeId(1), nodes: &nodes, witnesses: &NONE, groups: &groups, reports: &reports };
        let line = "shard 7: 4 message files could not be created or removed on b; on b: mailnode shard repair 7";
        assert_eq!(details(&picture), [line]);
    }

    #[test]
    fn a_leader_that_does_not_answer_leads_no_more_and_silence_leaves_what_shall_be() {
        let (nodes, shards) = picture(&BTreeMap::from([report(2, Role::Follower, 5, Some(1), 97)]));
        assert_eq!((shards[0].leader.as_deref(), shards[0].replicas[0].lag), (None, None));
        assert_eq!(nodes.iter().map(|node| node.reachable).collect::<Vec<_>>(), [false, true, false]);
        assert_eq!(nodes.iter().map(|node| node.replicas).collect::<Vec<_>>(), [1, 1, 1]);
        let (_, shards) = picture(&BTreeMap::new());
        assert_eq!(shards[0].replicas.iter().filter(|at| at.voter && !at.reachable).count(), 3);
    }
}
