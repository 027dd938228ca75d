//! When a failed call is repeated, and when it is given up.

use crate::limits::outside::{RETRY_PAUSE_MAX, RETRY_PAUSE_MIN};
use cluster::runtime::Doubling;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The failures of one call. Needs no runtime.
#[derive(Clone, Debug)]
pub struct Backoff {
    timeout: Duration,
    failures: u32,
    first_failure: Option<Instant>,
    paused: Duration,
}

impl Backoff {
    /// Retries for `timeout`, counted from the first failure, so that an attempt that timed out is repeated too.
    pub fn new(timeout: Duration) -> Backoff {
        Backoff { timeout, failures: 0, first_failure: None, paused: Duration::ZERO }
    }

    /// Records a failure, and returns the pause before the next attempt: never less than the service has `asked` for.
    /// `None` when the time is up, or would be before the service wants to be asked again.
    pub fn pause(&mut self, asked: Option<Duration>) -> Option<Duration> {
        let spent = self.first_failure.get_or_insert_with(Instant::now).elapsed().max(self.paused);
        let (left, asked) = (self.timeout.saturating_sub(spent), asked.unwrap_or_default());
        if left.is_zero() || asked > left {
            return None;
        }
        let step = Doubling::new(RETRY_PAUSE_MIN, RETRY_PAUSE_MAX).after(self.failures);
        // Between half a step and a whole one, so that calls that failed together do not return together.
        let [random] = mail_core::ids::random::<1>();
        let pause = (step / 2 + step / 2 * u32::from(random) / u32::from(u8::MAX)).min(left).max(asked);
        self.failures = self.failures.saturating_add(1);
        self.paused = self.paused.saturating_add(pause);
        Some(pause)
    }

    /// Forgets the failures, after progress.
    pub fn reset(&mut self) {
        *self = Backoff::new(self.timeout);
    }
}

/// How an attempt has failed.
#[derive(Debug)]
pub enum Failed<E> {
    /// Another attempt may succeed; with the pause that the service asks for.
    Temporary(E, Option<Duration>),
    /// Another attempt would fail too.
    Permanent(E),
}

/// Repeats an idempotent call as [`Backoff`] says. Each attempt must have a timeout of its own.
///
/// # Errors
/// That of the last attempt.
pub async fn retry<T, E, F>(timeout: Duration, mut attempt: impl FnMut() -> F) -> Result<T, E>
where
    F: Future<Output = Result<T, Failed<E>>>,
{
    let mut backoff = Backoff::new(timeout);
    loop {
        let pause = match attempt().await {
            Ok(value) => return Ok(value),
            Err(Failed::Permanent(error)) => return Err(error),
            Err(Failed::Temporary(error, asked)) => backoff.pause(asked).ok_or(error)?,
        };
        sleep(pause).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::outside::{BRIEF_RETRY_TIMEOUT, LONG_RETRY_TIMEOUT, SILENCE_TIMEOUT};

    #[tokio::test(start_paused = true)]
    async fn pauses_grow_and_fill_the_timeout() {
        let mut backoff = Backoff::new(LONG_RETRY_TIMEOUT);
        let pauses: Vec<Duration> = std::iter::from_fn(|| backoff.pause(None)).collect();
        assert_eq!(pauses.iter().sum::<Duration>(), LONG_RETRY_TIMEOUT);
        assert!(pauses[0] <= RETRY_PAUSE_MIN && pauses[10] >= RETRY_PAUSE_MAX / 2);
        assert!(pauses.iter().all(|pause| *pause <= RETRY_PAUSE_MAX));
        backoff.reset();
        assert!(backoff.pause(None).unwrap() <= RETRY_PAUSE_MIN);
    }

    #[test]
    fn the_service_is_not_asked_earlier_than_it_wants() {
        let asked = Some(Duration::from_secs(90));
        assert_eq!(Backoff::new(LONG_RETRY_TIMEOUT).pause(asked), asked);
        assert_eq!(Backoff::new(BRIEF_RETRY_TIMEOUT).pause(asked), None);
    }

    #[tokio::test(start_paused = true)]
    async fn five_minutes_of_silence_are_outlasted_and_a_refusal_is_not_repeated() {
        let back_at = Instant::now() + Duration::from_secs(5 * 60);
        let attempt = || async move {
            if Instant::now() >= back_at {
                return Ok(());
            }
            sleep(SILENCE_TIMEOUT).await;
            Err(Failed::Temporary("silent", None))
        };
        assert_eq!(retry(BRIEF_RETRY_TIMEOUT, attempt).await, Err("silent"));
        assert_eq!(retry(LONG_RETRY_TIMEOUT, attempt).await, Ok(()));
        let mut attempts = 0;
        let refused = || {
            attempts += 1;
            std::future::ready(Err::<(), _>(Failed::Permanent(attempts)))
        };
        assert_eq!(retry(LONG_RETRY_TIMEOUT, refused).await, Err(1));
    }
}
