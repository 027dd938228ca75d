//! Follows the shards that have a replica on this node, for as long as they have.

use super::Shared;
use crate::limits::INDEXED_SHARDS_INTERVAL;
use cluster::{Cluster, Notice};
use mail::replication::following::follow;
use model::{Change, GroupId};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use tokio_util::sync::{CancellationToken, DropGuard};

/// Reports every account that changes. Never ends.
pub async fn run(cluster: Cluster, shared: Arc<Shared>) -> Infallible {
    let mut followed = BTreeMap::<GroupId, DropGuard>::new();
    loop {
        let here: Vec<GroupId> = cluster.groups().filter(|group| !group.is_directory()).collect();
        followed.retain(|shard, _| here.contains(shard));
        for shard in here {
            followed.entry(shard).or_insert_with(|| {
                let stop = CancellationToken::new();
                tokio::spawn(stop.clone().run_until_cancelled_owned(report(cluster.clone(), shard, shared.clone())));
                stop.drop_guard()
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
