//! Slows down a host that makes many mistakes, such as one that guesses addresses. Pure.

use crate::limits::inbound::{TARPIT_AFTER_MISTAKES, TARPIT_DELAY};
use std::time::Duration;

/// The tarpit of one session.
#[derive(Default)]
pub struct Tarpit {
    /// Mistakes that have delayed a reply already.
    delayed: u32,
}

impl Tarpit {
    /// How long the next reply waits when the session has made `mistakes` so far. Each mistake costs the same with
    /// and without pipelining.
    pub fn delay(&mut self, mistakes: u32) -> Option<Duration> {
        let counted = mistakes.saturating_sub(TARPIT_AFTER_MISTAKES);
        let new = counted.saturating_sub(std::mem::replace(&mut self.delayed, counted));
        (new > 0).then(|| TARPIT_DELAY * new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_mistake_beyond_the_first_ones_delays_once() {
        let mut tarpit = Tarpit::default();
        let delays = [0, 1, 1, 6].map(|more| tarpit.delay(TARPIT_AFTER_MISTAKES + more));
        assert_eq!(delays, [None, Some(TARPIT_DELAY), None, Some(TARPIT_DELAY * 5)]);
    }
}
