//! Log compaction: when a group's log exceeds its limit, the group takes a snapshot and purges the entries that it
//! covers. Groups over their limits at the same time are compacted together, because they then share the sync of their
//! files.

use crate::raft::group::Group;
use crate::replicas::LocalReplicas;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use tokio::sync::Notify;

/// Never returns. The groups' logs notify `wake`.
pub async fn run(replicas: Arc<LocalReplicas>, wake: Arc<Notify>) {
    loop {
        wake.notified().await;
        let mut long = replicas.groups();
        long.retain(|group| group.context().compaction_trigger.take());
        futures::future::join_all(long.iter().map(|group| shorten(group))).await;
    }
}

async fn shorten(group: &Group) {
    let context = group.context();
    let Some(replica) = group.replica() else {
        return;
    };
    if replica.compact().await {
        context.counters.snapshots.fetch_add(1, Relaxed);
    } else {
        // The next entry triggers it again.
        tracing::warn!(group = %context.group, "log compaction failed, will retry");
    }
}
