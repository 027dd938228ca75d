//! Estimates how fast the bodies that a witness holds grow. Pure. Time is the number of samples.

use crate::health::disk::samples_in;
use crate::limits::{HELD_GROWTH_INTERVAL, HELD_GROWTH_WINDOW};
use std::collections::VecDeque;

const INTERVALS_PER_DAY: u64 = 24 * 60 * 60 / HELD_GROWTH_INTERVAL.as_secs();
const INTERVALS_KEPT: usize = samples_in(HELD_GROWTH_WINDOW) / samples_in(HELD_GROWTH_INTERVAL);

/// The recent sizes of the held bodies.
#[derive(Default)]
pub struct HeldGrowth {
    /// One for each [`HELD_GROWTH_INTERVAL`], newest first.
    sizes: VecDeque<u64>,
    samples: usize,
}

impl HeldGrowth {
    /// Adds a sample, and returns the bytes per day since the size was last at its lowest.
    pub fn observe(&mut self, held_bytes: u64) -> u64 {
        if self.samples == 0 {
            self.sizes.push_front(held_bytes);
            self.sizes.truncate(INTERVALS_KEPT + 1);
        }
        self.samples = (self.samples + 1) % samples_in(HELD_GROWTH_INTERVAL);
        let newest = self.sizes.front().copied().unwrap_or(0).min(held_bytes);
        let (lowest, intervals) = self.sizes.iter().copied().zip(0_u64..).min().unwrap_or_default();
        newest.saturating_sub(lowest).saturating_mul(INTERVALS_PER_DAY).checked_div(intervals).unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The estimate after one interval at each size.
    fn estimate(sizes: impl IntoIterator<Item = u64>) -> u64 {
        let mut growth = HeldGrowth::default();
        let samples = sizes.into_iter().flat_map(|size| std::iter::repeat_n(size, samples_in(HELD_GROWTH_INTERVAL)));
        samples.fold(0, |_, size| growth.observe(size))
    }

    #[test]
    fn growth_counts_from_its_beginning_and_ends_with_a_release() {
        assert_eq!(estimate([500]), 0);
        assert_eq!(estimate([0, 0, 0, 0, 10, 20]), 10 * INTERVALS_PER_DAY);
        assert_eq!(estimate([0, 10, 20, 0]), 0);
        assert_eq!(estimate([0].into_iter().chain([10; INTERVALS_KEPT + 1])), 0, "that growth is not recent");
    }
}
