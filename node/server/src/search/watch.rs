//! Follows the shards that have a replica on this node, for as long as they have, and finds out which of them it indexes.

use super::Shared;
use super::duties::Absences;
use crate::limits::INDEXED_SHARDS_INTERVAL;
use cluster::{Cluster, DirectoryRows, Notice};
use mail_core::replication::following::follow;
use mail_core::runner::JobHandle;
use model::{Change, GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;
use tokio_util::sync::DropGuard;

/// Reports every account that changes. Never ends.
pub async fn run((cluster, shared): (Cluster, Arc<Shared>), job: JobHandle) -> ! {
    let mut followed = BTreeMap::<GroupId, DropGuard>::new();
    let mut absences = Absences::default();
    loop {
        if let Some(rows) = cluster.directory_rows().await {
            let shards = shards_to_index(&cluster, &rows, &mut absences);
            let new = shared.duties.lock().assign(shards);
            new.into_iter().for_each(|shard| shared.news.shard(shard));
        }
        let here: Vec<GroupId> = cluster.groups().filter(|group| !group.is_directory()).collect();
        followed.retain(|shard, _| here.contains(shard));
        for shard in here {
            followed.entry(shard).or_insert_with(|| {
                let cluster = cluster.clone();
                let shared = shared.clone();
                job.spawn(move |_| report(cluster.clone(), shard, shared.clone()))
            });
        }
        cluster::runtime::beat(INDEXED_SHARDS_INTERVAL).await;
    }
}

fn shards_to_index(cluster: &Cluster, rows: &DirectoryRows, absences: &mut Absences) -> BTreeSet<GroupId> {
    let (here, now) = (cluster.node(), Instant::now());
    let peers = cluster.peers().into_iter().filter(|peer| peer.connected || peer.connects_here);
    let reached: BTreeSet<NodeId> = peers.map(|peer| peer.node).chain([here]).collect();
    absences.observe(rows.members().map(|(node, _)| node).filter(|node| !reached.contains(node)), now);
    let is_indexed_here = |shard: &GroupId| {
        let indexers = rows.indexers(*shard);
        // Without a quorum it may be this node that is away, and searches do not use the index.
        let stands_in = || absences.acting(&indexers, now) == Some(here) && !cluster.has_lost_quorum(*shard);
        indexers.first().is_none_or(|indexer| *indexer == here) || stands_in()
    };
    cluster.shards().filter(is_indexed_here).collect()
}

async fn report(cluster: Cluster, shard: GroupId, shared: Arc<Shared>) {
    let hear = |notice| match notice {
        Notice::Changed(Change::Folder { account, .. } | Change::FolderList(account)) => {
            shared.news.account(account, shard);
        }
        Notice::Changed(_) => {}
        Notice::Lagged => shared.news.shard(shard),
    };
    match follow(&cluster, shard, hear).await {}
}
