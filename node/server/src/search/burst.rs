//! Decides when indexing gives way to a burst of mail. A low priority is not enough: a thread that indexes evicts the processor's
//! caches and syncs files. Pure.

use crate::limits::{BURST_ENTRIES_PER_S, BURST_GAP_MAX, INDEX_DELAY_MAX};
use std::time::Duration;

/// One pause between two rounds of indexing.
#[derive(Default)]
pub struct Pause {
    length: Duration,
    /// The length at which the last burst counts as ended.
    burst_ends: Duration,
}

impl Pause {
    /// Whether it goes on after another `interval`, in which the node has applied so many `entries`.
    pub fn goes_on(&mut self, interval: Duration, entries: u64) -> bool {
        self.length += interval;
        if entries as f64 >= BURST_ENTRIES_PER_S * interval.as_secs_f64() {
            self.burst_ends = self.length + BURST_GAP_MAX;
        }
        self.length < self.burst_ends.min(INDEX_DELAY_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indexing_waits_for_a_burst_but_not_for_ever() {
        let seconds = |entries| {
            let mut pause = Pause::default();
            (1..1_000).find(|_| !pause.goes_on(Duration::from_secs(1), entries))
        };
        assert_eq!([seconds(10), seconds(10_000)], [Some(1), Some(INDEX_DELAY_MAX.as_secs())]);
    }

    #[test]
    fn a_short_gap_does_not_end_a_burst() {
        let mut pause = Pause::default();
        let goes_on = [10_000, 0, 10_000, 0, 0].map(|entries| pause.goes_on(BURST_GAP_MAX / 2, entries));
        assert_eq!(goes_on, [true, true, true, true, false]);
    }
}
