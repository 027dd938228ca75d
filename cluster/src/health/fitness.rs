//! Which nodes are fit to lead (I19), as far as this node knows; `members/health_check.rs` keeps it current.
//!
//! This decides who should lead and what is rejected early. No acknowledgement depends on it.

use crate::health::disk::{DiskCondition, DiskReport};
use crate::limits::VITALS_FRESH_FOR;
use crate::runtime::Instant;
use faults::Fault;
use model::{GroupId, NodeId};
use parking_lot::RwLock;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// How fit a node is to lead, best first. Leadership only moves to a fitter node, so it cannot go round in circles.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fitness {
    #[default]
    Fit,
    NearlyFull,
    WrongClock,
    /// It can lead, but runs no jobs. Not a sickness: [`Vitals::fitness`] never returns it.
    Witness,
    /// From here on, a node is never handed a leadership.
    Slow,
    Broken,
}

/// What a sick node and its peers exchange. A healthy cluster sends none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vitals {
    pub disk: DiskReport,
    /// Its clock disagrees with the majority.
    pub has_wrong_clock: bool,
    /// The groups whose replica there has failed or is fenced.
    pub stopped: BTreeSet<GroupId>,
    /// The groups that it leads and that have been unable to commit or apply for [`crate::limits::BLOCKED_AFTER`].
    pub blocked: BTreeSet<GroupId>,
    /// Its disk is nearly full or full, whatever else is wrong with it.
    pub lacks_space: bool,
    /// A shard that it leads commits only with a witness that lacks space.
    pub defers_mail: bool,
}

/// How far a replica was at some time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Position {
    pub term: u64,
    pub last_log: Option<u64>,
    pub applied: Option<u64>,
}

/// What this node observed at its last sample.
#[derive(Default)]
pub struct Observed {
    /// Without regard to free space.
    pub disk: DiskReport,
    /// The local replicas as of [`crate::limits::REPLICA_LAG_MAX`] ago.
    pub earlier: BTreeMap<GroupId, Position>,
    pub unresponsive: BTreeSet<NodeId>,
    /// Those in the directory, and this node if it is one.
    pub witnesses: BTreeSet<NodeId>,
    /// See [`crate::WitnessReport::bytes_per_day`].
    pub held_bytes_per_day: u64,
}

/// The recent vitals of nodes, this one included, and its own observations.
#[derive(Default)]
pub struct VitalsTable {
    nodes: RwLock<BTreeMap<NodeId, (Instant, Vitals)>>,
    observed: RwLock<Observed>,
}

impl Vitals {
    pub fn fitness(&self) -> Fitness {
        let fitness = match self.disk.condition {
            DiskCondition::Full | DiskCondition::Failing | DiskCondition::Hung => Fitness::Broken,
            DiskCondition::Slow => Fitness::Slow,
            _ if self.has_wrong_clock => Fitness::WrongClock,
            DiskCondition::NearlyFull => Fitness::NearlyFull,
            DiskCondition::Healthy => return Fitness::Fit,
        };
        if faults::planted(Fault::SickLeaderStays) { Fitness::Fit } else { fitness }
    }

    /// Whether its replica of `group` can save a vote before the election times out.
    pub fn votes_in_time(&self, group: GroupId) -> bool {
        !self.disk.is_suspect && !self.stopped.contains(&group)
    }
}

impl VitalsTable {
    pub fn record(&self, node: NodeId, vitals: Vitals) {
        self.nodes.write().insert(node, (Instant::now(), vitals));
    }

    /// Replaces the observations, and drops vitals that have expired.
    pub fn observe(&self, observed: Observed) {
        *self.observed.write() = observed;
        self.nodes.write().retain(|_, (at, _)| at.elapsed() < VITALS_FRESH_FOR);
    }

    pub fn of(&self, node: NodeId) -> Option<Vitals> {
        self.nodes.read().get(&node).map(|(_, vitals)| vitals.clone())
    }

    /// A node that has sent no vitals is fit.
    pub fn fitness(&self, node: NodeId) -> Fitness {
        self.nodes.read().get(&node).map_or(Fitness::Fit, |(_, vitals)| vitals.fitness())
    }

    /// As [`Self::fitness`], with regard to the node's role.
    pub fn rank(&self, node: NodeId) -> Fitness {
        self.fitness(node).max(if self.is_witness(node) { Fitness::Witness } else { Fitness::Fit })
    }

    pub fn is_witness(&self, node: NodeId) -> bool {
        self.observed.read().witnesses.contains(&node)
    }

    /// The witnesses that lack space.
    pub fn full_witnesses(&self) -> BTreeSet<NodeId> {
        let mut witnesses = self.observed.read().witnesses.clone();
        witnesses.retain(|node| self.nodes.read().get(node).is_some_and(|(_, vitals)| vitals.lacks_space));
        witnesses
    }

    /// Whether any node reports [`Vitals::defers_mail`].
    pub fn defers_mail(&self) -> bool {
        self.nodes.read().values().any(|(_, vitals)| vitals.defers_mail)
    }

    pub fn held_bytes_per_day(&self) -> u64 {
        self.observed.read().held_bytes_per_day
    }

    pub fn disk(&self, node: NodeId) -> DiskReport {
        self.nodes.read().get(&node).map(|(_, vitals)| vitals.disk).unwrap_or_default()
    }

    /// The nodes that report a group as blocked.
    pub fn blocked_on(&self, group: GroupId) -> Vec<NodeId> {
        let nodes = self.nodes.read();
        nodes.iter().filter(|(_, (_, vitals))| vitals.blocked.contains(&group)).map(|(node, _)| *node).collect()
    }

    pub fn own_disk(&self) -> DiskReport {
        self.observed.read().disk
    }

    pub fn is_unresponsive(&self, node: NodeId) -> bool {
        self.observed.read().unresponsive.contains(&node)
    }

    /// See [`Observed::earlier`].
    pub fn earlier(&self, group: GroupId) -> Position {
        self.observed.read().earlier.get(&group).copied().unwrap_or_default()
    }

    /// The applied index of each of them.
    pub fn applied_earlier(&self) -> BTreeMap<GroupId, u64> {
        self.observed.read().earlier.iter().filter_map(|(group, at)| Some((*group, at.applied?))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FULL: NodeId = NodeId(1);
    const WITNESS: NodeId = NodeId(3);

    fn table() -> VitalsTable {
        let table = VitalsTable::default();
        table.observe(Observed { witnesses: [WITNESS].into(), ..Observed::default() });
        table
    }

    #[test]
    fn a_witness_ranks_below_every_full_node_whose_disk_works() {
        let table = table();
        table.record(FULL, Vitals { has_wrong_clock: true, ..Vitals::default() });
        assert!(table.rank(FULL) < table.rank(WITNESS) && table.rank(WITNESS) < Fitness::Slow);
    }

    #[test]
    fn only_a_witness_that_lacks_space_counts_as_full() {
        let table = table();
        table.record(FULL, Vitals { lacks_space: true, ..Vitals::default() });
        assert!(table.full_witnesses().is_empty());
        table.record(WITNESS, Vitals { lacks_space: true, ..Vitals::default() });
        assert_eq!(table.full_witnesses(), BTreeSet::from([WITNESS]));
    }
}
