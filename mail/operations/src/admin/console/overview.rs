//! The console's view of a survey: the overview and the map of the cluster. Needs no quorum.

use super::peers::Peers;
use super::{directory_search, queue_search};
use crate::admin::Admin;
use crate::admin::queue::QueueSummary;
use crate::admin::survey::{Depth, Survey};
use mail_api::admin::{AdminError, Attention, ClusterMap, ClusterNode, DiskSpace, NodeItem, Overview};
use mail_core::health::bounded;
use mail_core::health::fault_tolerance::{is_outdated, member_of};

pub fn disk_space(admin: &Admin) -> Option<DiskSpace> {
    let status = admin.services.cluster.store().space();
    status.space.map(|space| DiskSpace { free_bytes: space.free, total_bytes: space.total, full: status.full })
}

/// The counts of the queue, without a scan.
pub async fn indexed_queue(admin: &Admin) -> Result<QueueSummary, AdminError> {
    let queue = queue_search::gather(&Peers::all(admin).await?, None).await?;
    Ok(QueueSummary {
        count: queue.total(),
        quarantined: queue.counts().quarantined,
        waiting_for_relay: queue.waiting_for_relay(),
        ..QueueSummary::default()
    })
}

pub async fn overview(admin: &Admin) -> Result<Overview, AdminError> {
    let counts = directory_search::read_stale(admin, |index, _| {
        Ok((index.domains.total(), index.accounts.count(None), index.aliases.count(None)))
    });
    let (survey, counts) = futures::join!(admin.survey(Depth::Indexed), bounded(&admin.services.cluster, counts));
    let Survey { mut cluster, figures } = survey?;
    let (domains, accounts, aliases) = cluster.findings.checked(&[], counts).unwrap_or_default();
    Ok(Overview {
        node: cluster.own_name().to_owned(),
        health: cluster.health(),
        attention: cluster.findings.found.iter().map(Attention::from).collect(),
        domains,
        accounts,
        aliases,
        queued: figures.queued,
        quarantined: figures.quarantined,
    })
}

pub async fn cluster_map(admin: &Admin) -> Result<ClusterMap, AdminError> {
    let rows = admin.services.cluster.directory_rows().await;
    let cluster = admin.survey_nodes().await?;
    let node = |item: &NodeItem| ClusterNode {
        member_of: member_of(item, &cluster.shards) as u32,
        outdated: is_outdated(item, &cluster.nodes),
        disk: cluster.disks.get(&item.name).copied(),
        item: item.clone(),
    };
    Ok(ClusterMap {
        health: cluster.health(),
        attention: cluster.findings.found.iter().map(Attention::from).collect(),
        nodes: cluster.nodes.iter().map(node).collect(),
        shards: cluster.shards,
        zones: cluster.zones,
        moves: cluster.moves,
        active_format: rows.map_or(1, |rows| rows.active_format),
    })
}
