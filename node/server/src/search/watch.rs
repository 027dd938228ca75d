//! Follows the shards that have a replica on this node, for as long as they have.

use super::Shared;
use crate::limits::INDEXED_SHARDS_INTERVAL;
use cluster::{Cluster, Notice};
use mail::replication::following::follow;
use mail::runner::JobHandle;
use model::{Change, GroupId};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use tokio_util::sync::DropGuard;

/// Reports every account that changes. Never ends.
pub async fn run((cluster, shared): (Cluster, Arc<Shared>), job: JobHandle) -> Infallible {
    let mut followed = BTreeMap::<GroupId, DropGuard>::new();
    loop {
        let here: Vec<GroupId> = cluster.groups().filter(|group| !group.is_directory()).collect();
        followed.retain(|shard, _| here.contains(shard));
        for shard in here {
            followed.entry(shard).or_insert_with(|| {
                let cluster = cluster.clone();
                let shared = shared.clone();
                job.spawn(move |_| report(cluster.clone(), shard, shared.clone()))
            });
        }
        tokio::time::sleep(INDEXED_SHARDS_INTERVAL).await;
    }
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
