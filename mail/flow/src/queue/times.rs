//! Brings forward the attempts and claims that a clock far ahead has written into the queue. A leader with a trusted
//! clock checks each shard in each new term, after the time went back, and periodically.

use crate::limits::jobs::{CLOCK_SLACK_MS, QUEUE_TIMES_BATCH, QUEUE_TIMES_PERIOD_MS};
use crate::limits::queue::LEASE_MS;
use cluster::runtime::blocking;
use futures::future::join_all;
use mail_core::accounts::Proposer;
use mail_core::live::Live;
use mail_core::retry::Retry;
use mail_core::runner::Outcome;
use mail_core::time::is_far_ahead;
use model::queue::row::{Lease, QueueRow};
use model::queue::view::{self, Due};
use model::queue::{HELD, QueueCommand};
use model::{Command, GroupId, MessageId, OperationId, Read, ReadError, UnixMillis};

/// `previous` is the trusted time of the last round, if that left the shard in order.
pub(crate) async fn round(
    proposer: &Proposer,
    shard: GroupId,
    retry: &Live<Retry>,
    previous: &mut Option<UnixMillis>,
) -> Outcome {
    let checked_at = previous.take();
    let Some(now) = proposer.clock.trusted_now() else { return Ok(()) };
    if checked_at.is_none_or(|at| now < at || now / QUEUE_TIMES_PERIOD_MS != at / QUEUE_TIMES_PERIOD_MS) {
        repair_shard(proposer, shard, retry.get()).await?;
    }
    *previous = Some(now);
    Ok(())
}

async fn repair_shard(proposer: &Proposer, shard: GroupId, retry: Retry) -> Outcome {
    let mut next = Some((proposer.clock.now() + CLOCK_SLACK_MS, OperationId([0; 16])));
    while let Some(after) = next {
        let rows = proposer.cluster.read(shard).await?;
        let now = proposer.clock.trusted_now().ok_or("the clock is not trusted")?;
        let (commands, last) = blocking(move || read_batch(&rows, after, now, retry)).await??;
        next = last;
        let mut proposals = Vec::new();
        for command in commands {
            proposals.push(proposer.cluster.propose(shard, proposer.operation(), Command::Queue(command)));
        }
        if !proposals.is_empty() {
            tracing::warn!(%shard, messages = proposals.len(), "rescheduling mail that a wrong clock has delayed");
        }
        join_all(proposals).await.into_iter().collect::<Result<Vec<_>, _>>()?;
    }
    Ok(())
}

/// The repairs for the next messages of the schedule, and the last of those. Blocks.
fn read_batch(
    rows: &dyn Read,
    after: Due,
    now: UnixMillis,
    retry: Retry,
) -> Result<(Vec<QueueCommand>, Option<Due>), ReadError> {
    let batch = view::due(rows, after, HELD - 1, QUEUE_TIMES_BATCH)?;
    let mut commands = Vec::new();
    for (_, message) in &batch {
        commands.extend(view::message(rows, *message)?.and_then(|row| repair(*message, &row, now, retry)));
    }
    Ok((commands, batch.last().copied()))
}

fn repair(message: MessageId, row: &QueueRow, now: UnixMillis, retry: Retry) -> Option<QueueCommand> {
    if let Some(Lease { holder, until }) = row.lease {
        // Its holder may still be sending (I7).
        let lease = Lease { holder, until: now + LEASE_MS };
        return is_far_ahead(until, lease.until).then(|| QueueCommand::Claim { messages: vec![message], lease });
    }
    let latest = match row.attempts.checked_sub(1) {
        Some(earlier) => retry.next_attempt(message, (retry.first_ms, earlier), now, UnixMillis::MAX),
        // Its sender has chosen the time.
        None if is_far_ahead(row.next_attempt_at, row.accepted_at) => return None,
        None if is_far_ahead(row.accepted_at, now) => now,
        None => return None,
    };
    is_far_ahead(row.next_attempt_at, latest).then_some(QueueCommand::Retry { message })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::queue::{RETRY_FIRST_MS, RETRY_LONGEST_MS};
    use model::{BodyHash, NodeId};

    const MESSAGE: MessageId = OperationId([0; 16]);
    const DAY: u64 = 86_400_000;

    fn row(accepted_at: UnixMillis, attempts: u32, next_attempt_at: UnixMillis) -> QueueRow {
        QueueRow {
            sender: String::new(),
            dsn: Default::default(),
            content: Default::default(),
            accepted_at,
            expires_at: accepted_at + 5 * DAY,
            next_attempt_at,
            attempts,
            delay_told: false,
            hash: BodyHash([0; 32]),
            size: 1,
            lease: None,
            recipients: Vec::new(),
        }
    }

    #[test]
    fn only_times_that_no_right_clock_has_written_are_changed() {
        for sound in [row(0, 0, 30 * DAY), row(0, 1, RETRY_FIRST_MS), row(0, 20, RETRY_LONGEST_MS), row(DAY, 1, 5)] {
            assert_eq!(repair(MESSAGE, &sound, 0, Retry::default()), None, "{sound:?}");
        }
        for late in [row(DAY, 0, DAY), row(DAY, 0, DAY + 10_000), row(0, 1, RETRY_LONGEST_MS), row(0, 20, DAY)] {
            assert_eq!(
                repair(MESSAGE, &late, 0, Retry::default()),
                Some(QueueCommand::Retry { message: MESSAGE }),
                "{late:?}"
            );
        }
    }

    #[test]
    fn a_long_claim_is_shortened_and_keeps_its_holder() {
        let lease = |until| Lease { holder: NodeId(3), until };
        let repaired =
            |until| repair(MESSAGE, &QueueRow { lease: Some(lease(until)), ..row(0, 0, 0) }, 0, Retry::default());
        assert_eq!(repaired(LEASE_MS), None);
        assert_eq!(repaired(DAY), Some(QueueCommand::Claim { messages: vec![MESSAGE], lease: lease(LEASE_MS) }));
    }
}
