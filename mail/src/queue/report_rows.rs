//! The queue rows of a report. They go into the entry with the results that it tells of, unless it is for a large list.

use super::plan::Notice;
use super::worker::{Job, Worker};
use crate::delivery::address_to;
use crate::limits::queue::NOTICE_BYTES_MAX;
use model::directory::view::Target;
use model::queue::{NewQueued, QueueCommand};
use model::{Command, OperationId, Reply as Applied, UnixMillis, codec};
use std::io;

impl Worker {
    /// Empty if they are too large to go with the results: they have then been queued under `operation`.
    pub(super) async fn report_rows(
        &self,
        job: &Job,
        operation: OperationId,
        report: NewQueued,
        targets: &[Target],
    ) -> io::Result<Vec<NewQueued>> {
        let rows = address_to(report, targets).map_err(io::Error::other)?;
        let rows = self.delivery.prepare_rows(rows).await.map_err(|reply| io::Error::other(reply.to_string()))?;
        if codec::encode(&rows).len() <= NOTICE_BYTES_MAX {
            return Ok(rows);
        }
        match self.keep(job.shard, operation, Command::Queue(QueueCommand::Enqueue(rows))).await {
            Ok(Applied::Done) => Ok(Vec::new()),
            Ok(other) => Err(io::Error::other(format!("rejected by the queue: {other:?}"))),
            Err(error) => Err(io::Error::other(error)),
        }
    }
}

/// The same when an attempt whose results were lost is repeated, so that its report is queued once (I8).
pub(super) fn operation_of(job: &Job, notice: &Notice, now: UnixMillis) -> OperationId {
    let places = Vec::from_iter(notice.results.iter().map(|result| result.recipient));
    let (name, mut random) = (codec::encode(&(job.message, job.row.attempts, notice.kind as u8, places)), [0; 10]);
    blake3::Hasher::new().update(&name).finalize_xof().fill(&mut random);
    OperationId::new(job.row.next_attempt_at.max(job.row.accepted_at).min(now), random)
}
