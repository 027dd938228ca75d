//! One destination on this node: its deliveries under way, its share of the limits, its pace, and who waits for a turn.

use super::destinations::Waiter;
use super::pace::{Feedback, Pace};
use super::shares::Share;
use cluster::runtime::Instant;

/// See the module.
pub(in crate::queue) struct Slot {
    running: usize,
    share: Share,
    pace: Pace,
    waiters: Vec<Waiter>,
    /// Whether a task calls the waiters when the next delivery may begin.
    is_timed: bool,
}

impl Slot {
    pub(in crate::queue) fn new(share: Share) -> Slot {
        Slot { running: 0, share, pace: Pace::default(), waiters: Vec::new(), is_timed: false }
    }

    pub(in crate::queue) fn renew(&mut self, share: Share) {
        self.share = share;
    }

    /// Whether it has no turn left. One that has not answered lately gets one delivery at a time: hosts that hang take few places.
    pub(in crate::queue) fn is_busy(&self, answers: bool, now: Instant) -> bool {
        let deliveries = if answers { self.pace.deliveries(self.share, now) } else { 1 };
        self.running >= deliveries || self.pace.wait(now).is_some()
    }

    /// Keeps a waiter. The time at which a task must call [`Self::take_waiters`], when nobody else will.
    pub(in crate::queue) fn wait(&mut self, waiter: Waiter, now: Instant) -> Option<Instant> {
        self.waiters.push(waiter);
        let next = self.pace.wait(now).filter(|_| !self.is_timed);
        self.is_timed |= next.is_some();
        next
    }

    pub(in crate::queue) fn begin(&mut self, now: Instant) {
        self.running += 1;
        self.pace.begin(self.share, now);
    }

    /// A delivery ended. All that wait are called: they are few (a shard waits at most once per destination), and a turn that one of them
    /// no longer needs is not lost to the others.
    pub(in crate::queue) fn end(&mut self) -> Vec<Waiter> {
        self.running -= 1;
        std::mem::take(&mut self.waiters)
    }

    /// The next delivery may begin.
    pub(in crate::queue) fn take_waiters(&mut self) -> Vec<Waiter> {
        self.is_timed = false;
        std::mem::take(&mut self.waiters)
    }

    pub(in crate::queue) fn hear(&mut self, feedback: Feedback, now: Instant) {
        self.pace.hear(feedback, self.share, now);
    }

    /// Whether it may be forgotten.
    pub(in crate::queue) fn is_idle(&self, now: Instant) -> bool {
        self.running == 0 && self.waiters.is_empty() && self.pace.is_default(now)
    }
}
