//! The waits between the attempts of something that keeps failing.

use std::time::Duration;

/// Each wait is twice the one before, up to a bound.
#[derive(Clone, Copy, Debug)]
pub struct Doubling {
    next: Duration,
    longest: Duration,
}

impl Doubling {
    /// Before the first failure.
    pub const fn new(first: Duration, longest: Duration) -> Self {
        Doubling { next: first, longest }
    }

    /// The wait after skipping so many.
    pub fn after(self, waits: u32) -> Duration {
        self.next.saturating_mul(2_u32.saturating_pow(waits)).min(self.longest)
    }

    /// Takes the next wait.
    pub fn step(&mut self) -> Duration {
        let following = self.after(1);
        std::mem::replace(&mut self.next, following)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_double_up_to_their_bound() {
        let mut waits = Doubling::new(Duration::from_secs(3), Duration::from_secs(20));
        assert_eq!([0, 2, u32::MAX].map(|skipped| waits.after(skipped).as_secs()), [3, 12, 20]);
        assert_eq!([(); 5].map(|()| waits.step().as_secs()), [3, 6, 12, 20, 20]);
    }
}
