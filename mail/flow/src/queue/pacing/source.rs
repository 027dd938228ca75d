//! The deliveries of this node to all other hosts, while its source addresses have a limit. Those that wait are called one by one:
//! there may be one for each destination and shard.

use super::destinations::Waiter;
use super::pace::Pace;
use super::shares::Share;
use cluster::runtime::Instant;
use std::collections::VecDeque;

/// See the module.
#[derive(Default)]
pub(in crate::queue) struct Source {
    running: usize,
    pace: Pace,
    waiters: VecDeque<Waiter>,
    /// Whether a task calls the waiters from time to time.
    is_timed: bool,
}

impl Source {
    /// How many deliveries may begin now.
    pub(in crate::queue) fn free(&self, share: Option<Share>, now: Instant) -> usize {
        let Some(share) = share else { return usize::MAX };
        let by_rate = if share.interval.is_zero() { usize::MAX } else { usize::from(self.pace.wait(now).is_none()) };
        share.deliveries.saturating_sub(self.running).min(by_rate)
    }

    /// Keeps a waiter. True when a task must be started that calls [`Self::next`] until [`Self::next_look`] ends it.
    pub(in crate::queue) fn wait(&mut self, waiter: Waiter) -> bool {
        self.waiters.push_back(waiter);
        !std::mem::replace(&mut self.is_timed, true)
    }

    pub(in crate::queue) fn begin(&mut self, share: Option<Share>, now: Instant) {
        self.running += 1;
        if let Some(share) = share {
            self.pace.begin(share, now);
        }
    }

    pub(in crate::queue) fn end(&mut self) {
        self.running -= 1;
    }

    /// Takes out as many waiters as deliveries may begin.
    pub(in crate::queue) fn next(&mut self, share: Option<Share>, now: Instant) -> Vec<Waiter> {
        let count = self.free(share, now).min(self.waiters.len());
        self.waiters.drain(..count).collect()
    }

    /// When the task looks again, at `latest` at the latest; `None` ends it.
    pub(in crate::queue) fn next_look(&mut self, now: Instant, latest: Instant) -> Option<Instant> {
        self.is_timed = !self.waiters.is_empty();
        self.is_timed.then(|| self.pace.wait(now).map_or(latest, |next| next.min(latest)))
    }
}
