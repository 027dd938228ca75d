//! The queue's part in sending each recipient one copy of rescued or released spam. The claims are rows of the directory.

use super::result::{Obstacle, RecipientResult, Verdict};
use super::worker::{Job, Worker};
use crate::digest::copy_claim::{Standing, claim_copies, copy_of, record_arrivals};
use crate::limits::queue::QUEUE_TROUBLE_WAIT;
use cluster::runtime::sleep;
use futures::FutureExt as _;
use model::queue::row::{Progress, QueueRow};
use protocols_smtp::{EnhancedCode, Reply};
use std::borrow::Cow;

impl Worker {
    /// The results of the recipients that this attempt must not send to.
    pub(super) async fn claim_copies(&self, job: &Job) -> Vec<RecipientResult> {
        let (places, names): (Vec<u32>, Vec<_>) =
            (0_u32..).zip(&job.row.recipients).filter_map(|(place, to)| Some((place, copy_of(to)?))).unzip();
        if names.is_empty() {
            return Vec::new();
        }
        let claimed = claim_copies(&self.delivery.shards, (job.shard, job.message), names.clone()).boxed().await;
        let (standings, mut results) = (claimed.unwrap_or_default(), Vec::new());
        for (place, name) in places.into_iter().zip(names) {
            let obstacle = match standings.get(&name) {
                Some(Standing::Claimed(by)) if *by == job.message => continue,
                Some(Standing::Claimed(by)) => Obstacle::soon(3, 0, format!("waits for another copy, {by}")),
                Some(Standing::Arrived) => {
                    let reply = Reply::new(250, EnhancedCode::new(2, 0, 0), "the recipient has taken another copy");
                    Obstacle { verdict: Verdict::Discarded, reply, host: None }
                }
                Some(Standing::Open) | None => Obstacle::soon(3, 0, "cannot check for other copies now"),
            };
            results.push(obstacle.result(place));
        }
        results
    }

    /// Waits for the directory: if the queue heard of these results first, another copy would be sent.
    pub(super) async fn record_arrivals(&self, job: &Job, results: &[RecipientResult]) {
        let mut names = Vec::new();
        for result in results {
            if matches!(result.verdict, Verdict::Delivered | Verdict::Relayed { .. }) {
                names.extend(job.row.recipients.get(result.recipient as usize).and_then(copy_of));
            }
        }
        if names.is_empty() {
            return;
        }
        while let Err(reply) =
            record_arrivals(&self.delivery.shards, (job.shard, job.message), names.clone()).boxed().await
        {
            tracing::warn!(id = %job.message, %reply, "failed to record that a copy has arrived, will retry");
            sleep(QUEUE_TROUBLE_WAIT).await;
        }
    }
}

/// The row for sorting, in which the recipients with these results are not pending.
pub(super) fn without<'a>(row: &'a QueueRow, results: &[RecipientResult]) -> Cow<'a, QueueRow> {
    let mut row = Cow::Borrowed(row);
    for result in results {
        if let Some(to) = row.to_mut().recipients.get_mut(result.recipient as usize) {
            to.progress = Progress::Failed;
        }
    }
    row
}
