//! Polls every node for its report and judges them. Needs no quorum, and waits for no node's disk.

use super::cluster_view::ClusterView;
use super::{Findings, Kind, Level, fault_tolerance, links, nodes, witness, zones};
use cluster::Cluster;
use futures::future::BoxFuture;
use mail_api::admin::{AdminError, DiskSpace, Health, MoveItem, NodeItem, ShardItem, ZoneItem};
use model::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// Nodes and groups as they are now, from every node that answers.
pub struct ClusterOverview {
    /// The nodes of the cluster, by name.
    pub nodes: Vec<NodeItem>,
    /// Every group, the directory first.
    pub shards: Vec<ShardItem>,
    /// By name; empty while no node has a zone.
    pub zones: Vec<ZoneItem>,
    /// Replicas that are being added, moved or removed.
    pub moves: Vec<MoveItem>,
    /// By the node's name, where known.
    pub disks: BTreeMap<String, DiskSpace>,
    /// The most urgent first.
    pub findings: Findings,
    /// See [`Cluster::is_witness_full`].
    pub is_witness_full: bool,
}

impl ClusterOverview {
    /// Asks every node.
    ///
    /// # Errors
    /// When this node has never read the directory.
    pub fn poll(cluster: &Cluster) -> BoxFuture<'_, Result<ClusterOverview, AdminError>> {
        Box::pin(async move {
            let (rows, reports) = futures::join!(cluster.directory_rows(), cluster.overview());
            let rows = rows.ok_or_else(|| AdminError::unavailable("the directory cannot be read"))?;
            let view = ClusterView {
                here: cluster.node(),
                nodes: &rows.nodes,
                witnesses: &rows.witnesses,
                groups: &rows.groups,
                reports: &reports,
            };
            let nodes = view.nodes();
            let in_zone =
                |node: NodeItem| NodeItem { zone: rows.zones.name(NodeId(node.id)).map(str::to_owned), ..node };
            let nodes = Vec::from_iter(nodes.into_iter().map(in_zone));
            let shards = view.shards();
            let mut findings = Findings { found: fault_tolerance::findings(&nodes, &shards), unchecked: Vec::new() };
            let zones = zones::judge(&nodes, &shards);
            // Where no node may be lost, no more has to be said.
            if !findings.found.iter().any(|found| matches!(found.kind, Kind::NoQuorum | Kind::Stalled | Kind::NoMargin))
            {
                findings.found.extend(zones::finding(&zones));
            }
            findings.found.extend(zones::unknown_leader_zone(&nodes, rows.zones.preferred.as_deref()));
            findings.found.extend(witness::hint(&nodes));
            findings.found.extend(links::reinstalled(&view.name(cluster.node()), &cluster.former_peers()));
            // Lagging or slow replicas often still commit; it is certain only once a leader refuses.
            if cluster.groups().any(|group| cluster.is_blocked(group)) {
                let stalls = findings.found.iter_mut().filter(|finding| finding.kind == Kind::Stalled);
                stalls.for_each(|stall| stall.level = Level::Critical);
            }
            let is_witness_full = cluster.is_witness_full();
            let mut disks = BTreeMap::new();
            for node in &nodes {
                let id = NodeId(node.id);
                let health = reports.get(&id).map(|report| &report.health);
                if node.witness {
                    let report = health.and_then(|health| health.witness);
                    let defers = is_witness_full && health.is_some_and(|health| nodes::lacks_space(&health.disk));
                    findings.found.extend(witness::one_full_copy(node, report, &view.running_shards(), defers));
                }
                findings.merge(nodes::judge(&view, id, cluster.clock().now()));
                if let Some(health) = health
                    && let Some(space) = health.disk.space
                {
                    let full = nodes::lacks_space(&health.disk);
                    disks.insert(
                        node.name.clone(),
                        DiskSpace { free_bytes: space.free, total_bytes: space.total, full },
                    );
                }
            }
            Ok(ClusterOverview { nodes, shards, zones, moves: view.moves(), disks, findings, is_witness_full })
        })
    }

    /// What the cluster can lose.
    pub fn health(&self) -> Health {
        let deferring = self.findings.found.iter().filter(|finding| finding.defers_mail());
        let mut deferring = BTreeSet::from_iter(deferring.map(|finding| finding.subject.clone()));
        // A witness takes no mail itself. Its full disk makes the others defer, but only while they need it.
        deferring.retain(|name| !self.nodes.iter().any(|node| node.witness && node.name == *name));
        if self.is_witness_full {
            let serving = self.nodes.iter().filter(|node| node.reachable && !node.witness);
            deferring.extend(serving.map(|node| node.name.clone()));
        }
        Health { deferring: Vec::from_iter(deferring), ..fault_tolerance::health(&self.nodes, &self.shards) }
    }

    /// The name of the node that polled.
    pub fn own_name(&self) -> &str {
        self.nodes.iter().find(|node| node.here).map_or("", |node| &node.name)
    }
}
