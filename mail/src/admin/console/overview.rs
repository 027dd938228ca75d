//! Collects the overview and the map of the cluster from the nodes that answer. Needs no quorum.

use super::peers::{Peers, Question};
use super::{attention, directory_search, queue_search};
use crate::admin::fault_tolerance::{health, is_outdated, member_of};
use crate::admin::{Admin, ClusterOverview, cluster_overview};
use mail_api::admin::{AdminError, Attention, ClusterMap, ClusterNode, DiskSpace, NodeItem, Overview};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What only a node itself knows.
#[derive(Serialize, Deserialize)]
pub struct Machine {
    disk: Option<DiskSpace>,
    attention: Vec<Attention>,
}

impl Machine {
    pub async fn local(admin: &Admin) -> Machine {
        Machine { disk: disk_space(admin), attention: admin.services.local_node.attention().await }
    }
}

pub fn disk_space(admin: &Admin) -> Option<DiskSpace> {
    let status = admin.services.cluster.store().space();
    status.space.map(|space| DiskSpace { free_bytes: space.free, total_bytes: space.total, full: status.full })
}

pub async fn overview(admin: &Admin) -> Result<Overview, AdminError> {
    let ClusterOverview { nodes, shards, .. } = cluster_overview(admin).await?;
    let health = health(&nodes, &shards);
    let peers = Peers::except(admin, &health.unreachable)?;
    let counts = directory_search::read_stale(admin, |index, _| {
        Ok((index.domains.total(), index.accounts.count(None), index.aliases.count(None)))
    });
    let (machines, queue, counts) =
        futures::join!(machines(&peers, &nodes), queue_search::gather(&peers, None), counts);
    let (queue, (domains, accounts, aliases)) = (queue?, counts?);
    let mut attention = attention::of_cluster(&nodes, &shards);
    attention.extend(machines.into_values().flatten().flat_map(|machine| machine.attention));
    attention.extend(attention::of_services(admin).await?);
    attention.extend(attention::of_queue(&queue));
    attention.sort_by_key(|item| item.level);
    let (queued, quarantined) = (queue.total(), queue.counts().quarantined);
    Ok(Overview { node: own_name(&nodes), health, attention, domains, accounts, aliases, queued, quarantined })
}

pub async fn cluster_map(admin: &Admin) -> Result<ClusterMap, AdminError> {
    let ClusterOverview { nodes, shards, moves, .. } = cluster_overview(admin).await?;
    let (health, attention) = (health(&nodes, &shards), attention::of_cluster(&nodes, &shards));
    let machines = machines(&Peers::except(admin, &health.unreachable)?, &nodes).await;
    let node = |item: &NodeItem| ClusterNode {
        member_of: member_of(item, &shards) as u32,
        outdated: is_outdated(item, &nodes),
        disk: machines.get(&item.name).and_then(|machine| machine.as_ref()?.disk),
        item: item.clone(),
    };
    let nodes = nodes.iter().map(node).collect();
    let active_format = admin.services.cluster.active_format().await;
    Ok(ClusterMap { health, attention, nodes, shards, moves, active_format })
}

async fn machines(peers: &Peers<'_>, nodes: &[NodeItem]) -> BTreeMap<String, Option<Machine>> {
    let (own, mut all) = futures::join!(Machine::local(peers.admin), peers.ask_all(Question::Machine));
    all.insert(own_name(nodes), Some(own));
    all
}

fn own_name(nodes: &[NodeItem]) -> String {
    nodes.iter().find(|node| node.here).map(|node| node.name.clone()).unwrap_or_default()
}
