//! Keeps a response that has begun going while its shard cannot be read. Its client could only be disconnected.

use super::answers::AnyAnswers;
use super::erased::{AnyWork, ResumableWork};
use super::is_delegate;
use crate::limits::{RESUME_ATTEMPTS_MAX, RESUME_PATIENCE, RESUME_WAIT};
use cluster::ReadError;
use cluster::runtime::{Instant, sleep, timeout_at};
use futures::future::BoxFuture;
use protocols_base::store::StoreError;

/// Where work is tried.
pub(super) trait Shard: Send + Sync + 'static {
    /// Tries every node once.
    fn attempt(&self, work: Box<dyn AnyWork>) -> AnyAnswers;

    /// Passes a read barrier.
    fn barrier(&self) -> BoxFuture<'_, Result<(), ReadError>>;
}

/// The time since the last progress.
struct Stall {
    deadline: Instant,
    attempts: u32,
}

/// The answers of `work`. From its first progress on, or at once with `has_begun`, what remains after a passing error
/// is tried again when the shard can be read.
pub(super) fn resuming(shard: Box<dyn Shard>, mut work: Box<dyn ResumableWork>, mut has_begun: bool) -> AnyAnswers {
    AnyAnswers::of(move |out| async move {
        let mut stall: Option<Stall> = None;
        loop {
            let mut answers = shard.attempt(work.copy());
            let error = loop {
                let answer = match answers.next().await {
                    Ok(Some(answer)) => answer,
                    Ok(None) => return Ok(()),
                    Err(error) => break error,
                };
                if work.is_progress(&answer) {
                    (has_begun, stall) = (true, None);
                }
                work.advance(&answer);
                out.send(answer).await;
            };
            if !has_begun || !is_passing(error) || !work.is_repeatable() || is_delegate() {
                return Err(error);
            }
            let stall = stall.get_or_insert_with(|| Stall { deadline: Instant::now() + RESUME_PATIENCE, attempts: 0 });
            stall.attempts += 1;
            if stall.attempts > RESUME_ATTEMPTS_MAX || !is_readable_by(&*shard, stall.deadline).await {
                return Err(error);
            }
        }
    })
}

/// Whether another replica, or a later attempt, may do better.
pub(super) fn is_passing(error: StoreError) -> bool {
    error.is_temporary()
}

async fn is_readable_by(shard: &dyn Shard, deadline: Instant) -> bool {
    while Instant::now() < deadline {
        let passed = timeout_at(deadline, shard.barrier()).await;
        match passed {
            Ok(Ok(())) => return true,
            Ok(Err(ReadError::Unavailable | ReadError::NotLeader { .. })) => sleep(RESUME_WAIT).await,
            Ok(Err(ReadError::Stopped | ReadError::Broken(_))) | Err(_) => return false,
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delegation::erased::Bound;
    use crate::delegation::{Answers, Out, Work};
    use futures::FutureExt;
    use serde::{Deserialize, Serialize};
    use std::time::Duration;

    /// Counts to 10. Each run ends after one number, and makes no progress at `lost`.
    #[derive(Clone, Serialize, Deserialize)]
    struct Count {
        next: u32,
        lost: Option<u32>,
    }

    impl Work for Count {
        const KIND: &'static str = "test.count";
        type Context = Outage;
        type Answer = Option<u32>;

        fn is_progress(answer: &Option<u32>) -> bool {
            answer.is_some()
        }

        fn advance(&mut self, answer: &Option<u32>) {
            self.next += u32::from(answer.is_some());
        }

        async fn run(self, outage: Outage, out: Out<Option<u32>>) -> Result<(), StoreError> {
            if self.next == 10 {
                return Ok(());
            }
            let is_readable = self.lost != Some(self.next) && (self.next < outage.from || outage.is_over());
            out.send(is_readable.then_some(self.next)).await;
            Err(StoreError::Unavailable)
        }
    }

    /// Numbers from `from` on cannot be read before `until`, and no barrier passes.
    #[derive(Clone, Copy)]
    struct Outage {
        from: u32,
        until: Instant,
    }

    impl Outage {
        fn is_over(&self) -> bool {
            Instant::now() >= self.until
        }
    }

    impl Shard for Outage {
        fn attempt(&self, work: Box<dyn AnyWork>) -> AnyAnswers {
            AnyAnswers::of(|out| work.run(out))
        }

        fn barrier(&self) -> BoxFuture<'_, Result<(), ReadError>> {
            std::future::ready(if self.is_over() { Ok(()) } else { Err(ReadError::Unavailable) }).boxed()
        }
    }

    /// How many numbers arrive, in order, and the error after them.
    async fn count(from: u32, outage: Duration, lost: Option<u32>, has_begun: bool) -> (u32, Option<StoreError>) {
        let outage = Outage { from, until: Instant::now() + outage };
        let work = Bound::boxed(Count { next: 0, lost }, &outage);
        let mut answers = Answers::<Count>::typed(resuming(Box::new(outage), work, has_begun));
        let mut received = 0;
        loop {
            match answers.next().await {
                Ok(Some(Some(number))) => {
                    assert_eq!(number, received);
                    received += 1;
                }
                Ok(Some(None)) => {}
                ended => return (received, ended.err()),
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_response_that_has_begun_outlasts_an_outage() {
        let outage = RESUME_PATIENCE / 2;
        assert_eq!(count(1, outage, None, false).await, (10, None));
        assert_eq!(count(0, outage, None, false).await, (0, Some(StoreError::Unavailable)));
        assert_eq!(count(0, outage, None, true).await, (10, None));
    }

    #[tokio::test(start_paused = true)]
    async fn a_response_ends_after_a_long_outage_and_at_what_a_readable_shard_lacks() {
        assert_eq!(count(1, RESUME_PATIENCE * 2, None, false).await, (1, Some(StoreError::Unavailable)));
        assert_eq!(count(0, Duration::ZERO, Some(7), false).await, (7, Some(StoreError::Unavailable)));
    }
}
