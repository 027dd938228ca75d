//! When to try again and when to give up: a pure table of waits. No clock, no state.

use crate::limits::queue::{DELAY_TOLD_AFTER_MS, QUEUE_LIFETIME_MS, RETRY_FIRST_MS, RETRY_LONGEST_MS, RETRY_SOON_MS};
use cluster::runtime::Doubling;
use model::{MessageId, UnixMillis};
use std::sync::Arc;
use std::time::Duration;

/// The waits of the queue, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retry {
    /// Before the second attempt; doubled with every attempt in a row.
    pub first_ms: u64,
    /// The same when only mailboxes here were out of reach.
    pub soon_ms: u64,
    /// Never more than this.
    pub longest_ms: u64,
    /// From acceptance until the message is given up (RFC 5321 section 4.5.4.1: 4 to 5 days).
    pub lifetime_ms: u64,
    /// From acceptance until the sender is told of the delay, once.
    pub delay_told_after_ms: u64,
}

/// Applies a changed lifetime to messages that are queued already.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expiry {
    /// The lifetime in force.
    pub lifetime_ms: u64,
    /// The cluster's earlier lifetimes.
    pub former_ms: Arc<[u64]>,
    /// How long spam that was not forwarded is held; `None` is forever.
    pub withheld_ms: Option<u64>,
}

impl Expiry {
    /// When a message is given up. Its row does not say why it expires when it does, so only a time that an earlier
    /// lifetime explains is moved: scheduled mail must not expire before it is due.
    pub fn of(&self, accepted_at: UnixMillis, expires_at: UnixMillis) -> UnixMillis {
        let is_outdated = self.former_ms.contains(&expires_at.saturating_sub(accepted_at));
        if is_outdated { accepted_at.saturating_add(self.lifetime_ms) } else { expires_at }
    }
}

impl Default for Retry {
    fn default() -> Self {
        Retry {
            first_ms: RETRY_FIRST_MS,
            soon_ms: RETRY_SOON_MS,
            longest_ms: RETRY_LONGEST_MS,
            lifetime_ms: QUEUE_LIFETIME_MS,
            delay_told_after_ms: DELAY_TOLD_AFTER_MS,
        }
    }
}

impl Retry {
    /// The next attempt of a message that failed at `now` after `attempts` earlier ones, which waits `first_ms` after the first;
    /// at the latest when it expires, so that the last attempt is also the one that gives up.
    pub fn next_attempt(
        &self,
        message: MessageId,
        (first_ms, attempts): (u64, u32),
        now: UnixMillis,
        expires_at: UnixMillis,
    ) -> UnixMillis {
        let waits = Doubling::new(Duration::from_millis(first_ms), Duration::from_millis(self.longest_ms));
        let wait = waits.after(attempts).as_millis() as u64;
        // Up to a tenth more, fixed by the id: messages that failed together do not come back together.
        let spread = wait / 10 * u64::from(message.0[15]) / 255;
        (now + wait + spread).min(expires_at.max(now + 1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: u64 = 60_000;

    fn minutes(attempts: u32) -> u64 {
        let message = MessageId::new(0, [0; 10]);
        Retry::default().next_attempt(message, (RETRY_FIRST_MS, attempts), 1_000, u64::MAX).saturating_sub(1_000)
            / MINUTE
    }

    #[test]
    fn waits_double_up_to_four_hours() {
        let waits: Vec<_> = (0..8).map(minutes).collect();
        assert_eq!(waits, [5, 10, 20, 40, 80, 160, 240, 240]);
        assert_eq!(minutes(4_000_000), 240);
    }

    #[test]
    fn a_new_lifetime_moves_only_what_an_earlier_one_has_set() {
        let expiry = Expiry { lifetime_ms: 50, former_ms: [10, 100].into(), withheld_ms: None };
        assert_eq!([1_010, 1_100, 1_500].map(|stored| expiry.of(1_000, stored)), [1_050, 1_050, 1_500]);
    }

    #[test]
    fn the_last_attempt_is_at_expiry() {
        let message = MessageId::new(0, [0xff; 10]);
        let retry = Retry::default();
        assert_eq!(retry.next_attempt(message, (RETRY_FIRST_MS, 0), 1_000, 2_000), 2_000);
        assert_eq!(retry.next_attempt(message, (RETRY_FIRST_MS, 0), 3_000, 2_000), 3_001);
        assert!(retry.next_attempt(message, (RETRY_FIRST_MS, 0), 0, u64::MAX) > 5 * MINUTE);
    }
}
