//! What needs attention. What is cheap to check is checked now; the rest comes from the open alerts.

use super::queue_search::Part;
use crate::admin::fault_tolerance::{margin, quorum_loss, warnings};
use crate::admin::{Admin, differing_settings, sync_problems};
use crate::backup::Backup;
use cluster::runtime::blocking_with;
use mail_api::admin::AttentionLevel::{Critical, Notice, Warning};
use mail_api::admin::{AdminError, Attention, AttentionKind as Kind, NodeItem, ShardItem};

/// The most urgent first.
pub fn of_cluster(nodes: &[NodeItem], shards: &[ShardItem]) -> Vec<Attention> {
    let mut items = warnings(nodes, shards);
    let lost = shards.iter().filter(|shard| margin(shard).is_none()).count();
    if lost > 0 {
        items.push(Kind::NoQuorum.at(Critical, "", quorum_loss(shards).join("; ")).counting(lost as u64));
    }
    for NodeItem { name, .. } in nodes {
        let has_stopped = |shard: &&ShardItem| shard.replicas.iter().any(|at| at.stopped && at.node == *name);
        let stopped = Vec::from_iter(shards.iter().filter(has_stopped));
        if let Some(ShardItem { shard, .. }) = stopped.first() {
            let detail = format!("replicas have stopped and will be retried; on {name}: mailnode shard repair {shard}");
            items.push(Kind::ReplicaStopped.at(Warning, name, detail).counting(stopped.len() as u64));
        }
    }
    items.sort_by_key(|item| item.level);
    items
}

pub async fn of_services(admin: &Admin) -> Result<Vec<Attention>, AdminError> {
    let services = &admin.services;
    let mut items = services.local_node.open_alerts();
    items.extend(services.acme.warnings().await?.into_iter().map(|text| Kind::Certificate.at(Warning, "", text)));
    items.extend(match blocking_with(&services.backup, Backup::status).await {
        Ok(Some(status)) => status.problem.map(|problem| Kind::Backup.at(Warning, "", problem)),
        Ok(None) => Some(Kind::NoBackup.at(Notice, "", "no backup is set; see: mailnode backup set --help")),
        Err(error) => Some(Kind::Backup.at(Warning, "", error.to_string())),
    });
    for (source, problem) in sync_problems(admin)? {
        items.extend(problem.map(|text| Kind::LoginSource.at(Warning, &source, text)));
    }
    for held in services.spam.held_accounts().map_err(crate::admin::unreadable)? {
        items.push(Kind::AccountHeld.at(Warning, &held.address, held.detail()));
    }
    items.extend(differing_settings(admin).await?.into_iter().map(|text| Kind::Other.at(Notice, "", text)));
    Ok(items)
}

pub fn of_queue(queue: &Part) -> impl Iterator<Item = Attention> {
    let relay = "mail is deferred; fix the relay settings, then run: mailnode queue retry --all";
    let quarantine = "mail is in quarantine until it is released or removed; see: mailnode queue list --held";
    let items = [
        Kind::Relay.at(Warning, "", relay).counting(queue.waiting_for_relay()),
        Kind::Quarantine.at(Notice, "", quarantine).counting(queue.counts().quarantined),
    ];
    items.into_iter().filter(|item| item.count > Some(0))
}
