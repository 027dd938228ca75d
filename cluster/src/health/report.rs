//! What each node reports about itself, and what the reports say about a replica: could it commit now (I20)? Pure.

use crate::health::disk::{DiskCondition, DiskReport};
use crate::health::history::HistoryReport;
use crate::health::links::Links;
use crate::health::status::{ClusterStatus, GroupStatus, Role};
use crate::runtime::clock::ClockTrust;
use faults::Fault;
use model::{GroupId, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::Duration;

/// What a node reports about itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeReport {
    /// Its view of the cluster.
    pub status: ClusterStatus,
    /// Its clock minus ours, in milliseconds; accurate to half the round trip.
    pub clock_offset_ms: i64,
    /// Message files that it could not create or delete, by group; groups without any are omitted.
    pub deferred_names: BTreeMap<GroupId, u64>,
    /// Its disk, clock and replicas.
    pub health: NodeHealth,
    /// Its links to its peers.
    pub links: Links,
    /// Only while it copies shards.
    pub copying: Option<CopyProgress>,
}

/// How far a node is with copying the shards that it is given.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopyProgress {
    /// The part of `total_bytes` that has arrived.
    pub copied_bytes: u64,
    /// The size of their messages, also in shards whose turn has not come.
    pub total_bytes: u64,
    /// At the rate so far; `None` at the beginning.
    pub seconds_left: Option<u64>,
}

/// What may be wrong with a node that responds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeHealth {
    /// Its disk.
    pub disk: DiskReport,
    /// Whether it trusts its clock.
    pub clock: ClockTrust,
    /// Its replicas with old or diverged data.
    pub history: HistoryReport,
    /// The index that each of its replicas had applied [`crate::limits::REPLICA_LAG_MAX`] ago.
    pub applied_earlier: BTreeMap<GroupId, u64>,
    /// The peers that it cannot connect to.
    pub unreachable: BTreeSet<NodeId>,
    /// The addresses of nodes that have joined this cluster and are not in its directory.
    pub unknown_peers: BTreeSet<IpAddr>,
    /// Its round trip to each peer that has answered.
    pub round_trips: BTreeMap<NodeId, Duration>,
    /// `None` from a full node.
    pub witness: Option<WitnessReport>,
}

/// What a witness holds for the full nodes, and how long its disk will last.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WitnessReport {
    /// The bodies that a full node has yet to confirm.
    pub held_bodies: u64,
    /// Their size.
    pub held_bytes: u64,
    /// What its disk can take until new mail is deferred.
    pub free_bytes: u64,
    /// The recent growth of `held_bytes`; 0 if there is none, or it is unknown.
    pub bytes_per_day: u64,
}

/// Why a group cannot rely on a replica to commit now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Obstacle {
    /// Its node did not respond.
    Unreachable,
    /// It has failed, or its node does not have it.
    Stopped,
    /// It has old or diverged data, and waits to be rebuilt.
    Fenced,
    /// Its node's disk is slow or worse, or that of a witness is nearly full.
    Disk(DiskCondition),
    /// It has not applied what another replica had applied seconds ago.
    Behind {
        /// The distance to the most advanced replica.
        entries: u64,
    },
    /// It has no connection with another voter that is running.
    CutOff {
        /// That voter's node.
        from: NodeId,
    },
}

type Reports = BTreeMap<NodeId, NodeReport>;

impl NodeReport {
    fn group(&self, group: GroupId) -> Option<&GroupStatus> {
        self.status.groups.iter().find(|status| status.group == group)
    }

    fn is_fenced(&self, group: GroupId) -> bool {
        self.health.history.fenced.contains_key(&group)
    }

    /// The index that every replica of the group should have applied by now.
    fn due(&self, status: &GroupStatus) -> Option<u64> {
        self.health.applied_earlier.get(&status.group).copied()
    }
}

/// Why the replica of `group` on `node` could not commit now; `None` if it could. `reports` is
/// [`crate::Cluster::overview`].
pub fn obstacle(reports: &Reports, group: GroupId, node: NodeId) -> Option<Obstacle> {
    let Some(report) = reports.get(&node) else { return Some(Obstacle::Unreachable) };
    if report.is_fenced(group) {
        return Some(Obstacle::Fenced);
    }
    let condition = report.health.disk.condition;
    if condition > DiskCondition::Full {
        return Some(Obstacle::Disk(condition));
    }
    let sound = reports.values().filter(|other| !other.is_fenced(group));
    let replicas = Vec::from_iter(sound.filter_map(|other| Some((other, other.group(group)?))));
    let newest = replicas.iter().map(|(_, at)| *at).max_by_key(|at| (at.term, at.role == Role::Leader, at.last_log));
    let Some((own, newest)) = report.group(group).zip(newest) else { return Some(Obstacle::Stopped) };
    // A replica that was replaced may still be the voter, while its successor is the one that runs.
    let is_replaced = newest.replicas.iter().any(|at| at.node == node && at.voter && at.replica != own.replica);
    if is_replaced || matches!(own.role, Role::Rebuilding { .. } | Role::Stopped) {
        return Some(Obstacle::Stopped);
    }
    if let Some(from) = cut_off(reports, newest, node) {
        return Some(Obstacle::CutOff { from });
    }
    if replicas.iter().any(|(other, at)| other.due(at) > own.applied) && !faults::planted(Fault::LagIgnored) {
        let most = replicas.iter().filter_map(|(_, at)| at.applied).max().unwrap_or(0);
        return Some(Obstacle::Behind { entries: most.saturating_sub(own.applied.unwrap_or(0)) });
    }
    // Last, because such a replica may still commit.
    // New mail is deferred as soon as a nearly full witness is needed.
    let holds_mail = report.health.witness.is_some() && !group.is_directory();
    let unfit = if holds_mail { DiskCondition::NearlyFull } else { DiskCondition::Slow };
    (condition >= unfit).then_some(Obstacle::Disk(condition))
}

/// A broken link counts against one of its ends: never the leader, and of two followers the one with the higher id.
fn cut_off(reports: &Reports, group: &GroupStatus, node: NodeId) -> Option<NodeId> {
    let misses = |from, to| reports.get(&from).is_some_and(|report| report.health.unreachable.contains(&to));
    let is_cut = |one, other| misses(one, other) || misses(other, one);
    let voters = group.replicas.iter().filter(|at| at.voter && reports.contains_key(&at.node));
    let mut before = Vec::from_iter(voters.map(|at| at.node));
    before.sort_by_key(|voter| (Some(*voter) != group.leader, *voter));
    let mut connected: Vec<NodeId> = Vec::new();
    for voter in before.into_iter().take_while(|voter| *voter != node) {
        if !connected.iter().any(|other| is_cut(voter, *other)) {
            connected.push(voter);
        }
    }
    connected.into_iter().find(|other| is_cut(node, *other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::status::ReplicaStatus;

    const GROUP: GroupId = GroupId(1);

    /// Nodes 1 to 3, of which the first leads, by what each has applied now and had applied earlier.
    fn three(applied: [(u64, u64); 3]) -> Reports {
        let report = |((now, earlier), id): ((u64, u64), u64)| {
            let group = GroupStatus {
                group: GROUP,
                replica: id,
                role: if id == 1 { Role::Leader } else { Role::Follower },
                leader: Some(NodeId(1)),
                term: 1,
                last_log: Some(now),
                applied: Some(now),
                purged: None,
                snapshot: None,
                log_entries: 0,
                log_bytes: 0,
                replicas: (1..=3).map(|id| ReplicaStatus { replica: id, node: NodeId(id), voter: true }).collect(),
            };
            let node = NodeId(id);
            let status =
                ClusterStatus { node, node_name: String::new(), ca_fingerprint: String::new(), groups: vec![group] };
            let health = NodeHealth { applied_earlier: [(GROUP, earlier)].into(), ..NodeHealth::default() };
            (
                node,
                NodeReport {
                    status,
                    clock_offset_ms: 0,
                    deferred_names: BTreeMap::new(),
                    health,
                    links: Links::new(),
                    copying: None,
                },
            )
        };
        applied.into_iter().zip(1..).map(report).collect()
    }

    fn health(reports: &mut Reports, node: u64) -> &mut NodeHealth {
        &mut reports.get_mut(&NodeId(node)).unwrap().health
    }

    fn obstacles(reports: &Reports) -> [Option<Obstacle>; 3] {
        [1, 2, 3].map(|node| obstacle(reports, GROUP, NodeId(node)))
    }

    #[test]
    fn lag_is_measured_in_time() {
        assert_eq!(obstacles(&three([(9_000, 5_000), (8_000, 4_000), (5_000, 1_000)])), [None; 3]);
        assert_eq!(obstacles(&three([(9, 9), (9, 9), (8, 8)])), [None, None, Some(Obstacle::Behind { entries: 1 })]);
    }

    #[test]
    fn a_nearly_full_disk_commits_and_a_slow_one_is_no_reserve() {
        let mut reports = three([(9, 9); 3]);
        health(&mut reports, 1).disk.condition = DiskCondition::NearlyFull;
        health(&mut reports, 2).disk.condition = DiskCondition::Slow;
        reports.remove(&NodeId(3));
        assert_eq!(obstacles(&reports), [None, Some(Obstacle::Disk(DiskCondition::Slow)), Some(Obstacle::Unreachable)]);
    }

    #[test]
    fn a_witness_that_lags_or_is_nearly_full_is_no_reserve() {
        let mut reports = three([(9, 8), (9, 8), (7, 7)]);
        health(&mut reports, 3).witness = Some(WitnessReport::default());
        assert_eq!(obstacles(&reports), [None, None, Some(Obstacle::Behind { entries: 2 })]);
        reports.get_mut(&NodeId(3)).unwrap().status.groups[0].applied = Some(8);
        assert_eq!(obstacles(&reports), [None; 3]);
        health(&mut reports, 3).disk.condition = DiskCondition::NearlyFull;
        assert_eq!(obstacles(&reports), [None, None, Some(Obstacle::Disk(DiskCondition::NearlyFull))]);
    }

    #[test]
    fn a_new_replica_does_not_stand_in_for_the_voter_that_it_replaces() {
        let mut reports = three([(9, 9); 3]);
        reports.get_mut(&NodeId(3)).unwrap().status.groups[0].replica = 4;
        assert_eq!(obstacles(&reports), [None, None, Some(Obstacle::Stopped)]);
    }

    #[test]
    fn a_broken_link_costs_one_replica() {
        let mut reports = three([(9, 9); 3]);
        health(&mut reports, 2).unreachable.insert(NodeId(3));
        assert_eq!(obstacles(&reports), [None, None, Some(Obstacle::CutOff { from: NodeId(2) })]);
        health(&mut reports, 2).unreachable.insert(NodeId(1));
        assert_eq!(obstacles(&reports), [None, Some(Obstacle::CutOff { from: NodeId(1) }), None]);
    }
}
