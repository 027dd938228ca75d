//! Counts what waits in the queues of the shards led here, for the metrics: every few seconds, on a blocking thread,
//! and for a small part of the time however long the queues are. Each shard has one leader, so the sum over all nodes
//! counts nothing twice.

use crate::limits::{QUEUE_COUNT_INTERVAL, QUEUE_COUNT_TIME_PART};
use cluster::Cluster;
use mail_core::runner::JobHandle;
use mail_flow::queue::Worker;
use model::queue::view::{self, Backlog};
use model::{GroupId, ReadError, UnixMillis};
use std::sync::Arc;
use tokio::time::Instant;
use tokio_util::task::TaskTracker;

/// Never ends. `attempts` are the deliveries under way.
pub(super) async fn count((worker, attempts): (Arc<Worker>, TaskTracker), job: JobHandle) {
    loop {
        let (began, cluster, now) = (Instant::now(), worker.cluster.clone(), worker.clock.now());
        if let Ok(Backlog { messages, later, oldest }) = tokio::task::spawn_blocking(move || total(&cluster, now)).await
        {
            // What is being delivered is claimed, and so not due before its claim ends.
            let active = later.min(attempts.len() as u64);
            let queue = &worker.metrics.queue;
            queue.due.set(messages - later);
            queue.active.set(active);
            queue.deferred.set(later - active);
            queue.oldest.set(oldest.unwrap_or(0));
            job.report(Ok(()));
        }
        cluster::runtime::beat(QUEUE_COUNT_INTERVAL.max(began.elapsed() * QUEUE_COUNT_TIME_PART)).await;
    }
}

fn total(cluster: &Cluster, now: UnixMillis) -> Backlog {
    let mut total = Backlog::default();
    for shard in GroupId::shards().filter(|shard| cluster.leads(*shard)) {
        match of_shard(cluster, shard, now) {
            Ok(Backlog { messages, later, oldest }) => {
                total.messages += messages;
                total.later += later;
                total.oldest = total.oldest.into_iter().chain(oldest).min();
            }
            Err(error) => tracing::debug!(%shard, %error, "the queue of a shard cannot be counted"),
        }
    }
    total
}

fn of_shard(cluster: &Cluster, shard: GroupId, now: UnixMillis) -> Result<Backlog, ReadError> {
    let rows = cluster.read_stale(shard).map_err(|error| ReadError(error.to_string()))?;
    view::backlog(&rows, now)
}
