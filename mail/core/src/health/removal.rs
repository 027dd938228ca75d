//! Finds removals of nodes that wait for disk space.

use super::fault_tolerance::groups;
use super::{ClusterOverview, Finding, Findings, Kind, Level};
use cluster::Cluster;
use mail_api::admin::{NodeItem, NodeStanding};
use model::NodeId;

/// Measuring reads a row of each account on every node, so it is done only while a node leaves and nothing moves.
pub async fn stuck_removals(cluster: &Cluster, overview: &ClusterOverview) -> Findings {
    let ClusterOverview { nodes, moves, .. } = overview;
    if !moves.is_empty() || nodes.iter().all(|node| node.standing != NodeStanding::Leaving) {
        return Findings::default();
    }
    let reachable = Vec::from_iter(nodes.iter().filter(|node| node.reachable).map(|node| NodeId(node.id)));
    let waiting = cluster.waiting_for_room(reachable).await;
    let finding = |node: &NodeItem| {
        let shards = groups(waiting.get(&NodeId(node.id))?.iter().map(|shard| shard.0));
        let text = format!("the removal of {} waits: no other node has room for {shards}", node.name);
        Some(Finding::new(Kind::Other, Level::Warning, &node.name, text).remedy("add disk space or a node"))
    };
    Findings { found: nodes.iter().filter_map(finding).collect(), unchecked: Vec::new() }
}
