//! The state of the links between all nodes, as far as this node knows it, and the detours around broken ones.
//! `members/link_check.rs` keeps it current.
//!
//! This decides how traffic flows and who should lead. No acknowledgement depends on it.

use crate::limits::{DETOUR_NODES_MAX, DETOUR_REMEMBERED_FOR, LINK_STEADY_AFTER};
use crate::runtime::Instant;
use crate::transport::LinkFault;
use model::NodeId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

/// What a node says about its link to each peer.
pub type Links = BTreeMap<NodeId, Link>;

/// The direct link from one node to a peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Link {
    /// Why it does not work now.
    pub fault: Option<LinkFault>,
    /// It has worked for [`LINK_STEADY_AFTER`], so others may rely on it.
    pub is_steady: bool,
    /// The nodes through which the peer is reached instead, the nearest first.
    pub detour: Vec<NodeId>,
    /// Where the peer answers.
    pub address: Option<SocketAddr>,
    /// The peer's listed name does not resolve, whether or not the link works.
    pub is_unresolved: bool,
}

/// How the probes of a direct link have gone.
#[derive(Clone, Copy, Default)]
pub struct Probes {
    /// Failures in a row.
    pub failures: u32,
    /// When the first of those failed.
    pub failing_since: Option<Instant>,
    /// When the last one failed, also if the link works again.
    pub failed_at: Option<Instant>,
    /// Detours that were tried in vain since one last worked.
    pub failed_detours: usize,
}

/// The probes of this node, and the reports of its peers.
#[derive(Default)]
pub struct LinkTable {
    probes: Mutex<BTreeMap<NodeId, Probes>>,
    reports: Mutex<BTreeMap<NodeId, Links>>,
    /// When each node last used a detour.
    detoured_at: Mutex<BTreeMap<NodeId, Instant>>,
}

impl Probes {
    pub fn is_steady(&self) -> bool {
        self.failures == 0 && self.failed_at.is_none_or(|at| at.elapsed() >= LINK_STEADY_AFTER)
    }
}

impl LinkTable {
    pub fn probes(&self, node: NodeId) -> Probes {
        self.probes.lock().get(&node).copied().unwrap_or_default()
    }

    pub fn set_probes(&self, node: NodeId, probes: Probes) {
        self.probes.lock().insert(node, probes);
    }

    /// Keeps what `node`, which may be this one, says about its links.
    pub fn record(&self, node: NodeId, links: Links) {
        if links.values().any(|link| !link.detour.is_empty()) {
            self.detoured_at.lock().insert(node, Instant::now());
        }
        self.reports.lock().insert(node, links);
    }

    /// The last reports of the peers that this node reaches directly.
    pub fn of_neighbours(&self) -> BTreeMap<NodeId, Links> {
        let mut reports = self.reports.lock().clone();
        let probes = self.probes.lock();
        reports.retain(|node, _| probes.get(node).is_some_and(|probes| probes.failures == 0));
        reports
    }

    /// Whether a node uses a detour, or did so recently that its link may be one that comes and goes.
    pub fn has_detoured(&self, node: NodeId) -> bool {
        self.detoured_at.lock().get(&node).is_some_and(|at| at.elapsed() < DETOUR_REMEMBERED_FOR)
    }

    /// Forgets all nodes except `peers`.
    pub fn retain(&self, peers: &BTreeSet<NodeId>) {
        self.probes.lock().retain(|node, _| peers.contains(node));
        self.reports.lock().retain(|node, _| peers.contains(node));
        self.detoured_at.lock().retain(|_, at| at.elapsed() < DETOUR_REMEMBERED_FOR);
    }
}

/// The detours from `here` to `target` that the `neighbours` offer: the shortest first, and of those the ones without
/// a witness, which may be small and distant.
pub fn detours(
    here: NodeId,
    target: NodeId,
    neighbours: &BTreeMap<NodeId, Links>,
    witnesses: &BTreeSet<NodeId>,
) -> Vec<Vec<NodeId>> {
    let through = |(neighbour, links): (&NodeId, &Links)| {
        let link = links.get(&target).filter(|link| link.is_steady || !link.detour.is_empty())?;
        let via = [&[*neighbour], &link.detour[..]].concat();
        (via.len() <= DETOUR_NODES_MAX && !via.contains(&here)).then_some(via)
    };

    let mut found = Vec::from_iter(neighbours.iter().filter_map(through));
    found.sort_by_key(|via| (via.len(), via.iter().any(|node| witnesses.contains(node))));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    const TARGET: NodeId = NodeId(9);

    fn steady() -> Link {
        Link { is_steady: true, ..Link::default() }
    }

    fn through(via: &[u64]) -> Link {
        Link { detour: via.iter().copied().map(NodeId).collect(), ..Link::default() }
    }

    /// From node 1, by the links of nodes 2, 3, … to the target. Node 2 is a witness.
    fn found(links: &[Link]) -> Vec<Vec<u64>> {
        let neighbours = (2..).map(NodeId).zip(links.iter().map(|link| Links::from([(TARGET, link.clone())])));
        let found = detours(NodeId(1), TARGET, &neighbours.collect(), &[NodeId(2)].into());
        found.iter().map(|via| via.iter().map(|node| node.0).collect()).collect()
    }

    #[test]
    fn short_detours_come_first_and_a_witness_last() {
        assert_eq!(found(&[steady(), through(&[7]), steady()]), [vec![4], vec![2], vec![3, 7]]);
    }

    #[test]
    fn no_detour_leads_back_runs_too_long_or_uses_a_link_that_has_just_returned() {
        assert!(found(&[through(&[1]), through(&[5, 6, 7]), Link::default()]).is_empty());
    }
}
