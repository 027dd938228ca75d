//! The queue rows of a report. They go into the entry with the results that it tells of, unless it is for a large list.

use crate::delivery::plan::enqueue::{address_to, record_as};
use crate::delivery::plan::record;
use crate::limits::queue::NOTICE_BYTES_MAX;
use crate::queue::plan::Notice;
use crate::queue::worker::{Job, Worker};
use model::directory::view::Target;
use model::queue::row::{QueueRow, Record};
use model::queue::{NewQueued, QueueCommand};
use model::{Command, MessageId, OperationId, Reply as Applied, UnixMillis, codec};
use std::io;

impl Worker {
    /// Empty if they are too large to go with the results: they have then been queued under `operation`.
    pub(in crate::queue) async fn report_rows(
        &self,
        job: &Job,
        (operation, record): (OperationId, Record),
        report: NewQueued,
        targets: &[Target],
    ) -> io::Result<Vec<NewQueued>> {
        let rows = address_to(report, targets).map_err(io::Error::other)?;
        let mut rows =
            self.delivery.queue.prepare_rows(rows).await.map_err(|reply| io::Error::other(reply.to_string()))?;
        record_as(&mut rows, record);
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
pub(in crate::queue) fn operation_of(job: &Job, notice: &Notice, now: UnixMillis) -> OperationId {
    let places = Vec::from_iter(notice.results.iter().map(|result| result.recipient));
    let name = codec::encode(&(job.message, job.row.attempts, notice.kind as u8, places));
    record::hashed_id(job.row.next_attempt_at.max(job.row.accepted_at).min(now), &name)
}

/// The same for reports that tell the same of the same recipients, in whichever history (I7). `is_of_archive`: it goes
/// to the postmaster.
pub(in crate::queue) fn record_of(
    (message, row): (MessageId, &QueueRow),
    notice: &Notice,
    is_of_archive: bool,
    now: UnixMillis,
) -> Record {
    let mut told = Vec::from_iter(notice.results.iter().filter_map(|result| {
        let to = row.recipients.get(result.recipient as usize)?;
        Some((&to.address, &to.original, result.verdict.name(), result.status().to_string()))
    }));
    told.sort();
    record::of_report(record::of_row(message, row.recorded_as(), now), (notice.kind as u8, is_of_archive, told))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delivery::from_nobody;
    use crate::queue::plan::NoticeKind;
    use crate::queue::result::Obstacle;
    use model::queue::row::{Content, QueueRecipient};
    use model::{BodyHash, BodyRef};
    use std::collections::BTreeSet;

    #[test]
    fn reports_share_a_record_only_if_they_tell_the_same() {
        let body = BodyRef { hash: BodyHash([0; 32]), size: 0, inline: None };
        let mut row = from_nobody("a@example.org".into(), &body, Content::default(), 5, 9);
        row.recipients.push(QueueRecipient { address: "b@example.org".into(), ..row.recipients[0].clone() });
        let of = |message: u8, kind, places: &[u32], detail, now| {
            let results = places.iter().map(|place| Obstacle::refused(1, detail, "no").result(*place)).collect();
            record_of((MessageId::new(5, [message; 10]), &row), &Notice { kind, results }, false, now).id
        };
        let (failed, delayed) = (NoticeKind::Failed, NoticeKind::Delayed);
        assert_eq!(of(1, failed, &[0, 1], 1, 6), of(1, failed, &[1, 0], 1, 1_000_000));
        let all = [
            of(1, failed, &[0], 1, 6),
            of(1, failed, &[1], 1, 6),
            of(1, failed, &[0, 1], 1, 6),
            of(1, failed, &[0], 2, 6),
            of(1, delayed, &[0], 1, 6),
            of(2, failed, &[0], 1, 6),
        ];
        assert_eq!(BTreeSet::from(all).len(), all.len());
    }
}
