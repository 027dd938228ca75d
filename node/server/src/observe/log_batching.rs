//! Lets lines gather for a thread that writes them. Under load, waking that thread costs more than writing a line; a line that
//! comes alone is written at once.

use crate::limits::{GATHERING_FROM_LINES, GATHERING_PAUSE, GATHERING_WINDOW};
use std::time::Instant;

/// The rate of lines, as the writing thread sees it.
#[derive(Default)]
pub struct Gathering {
    window_ends: Option<Instant>,
    lines: usize,
    lines_before: usize,
}

impl Gathering {
    /// Counts a line.
    pub fn count(&mut self) {
        self.lines += 1;
    }

    /// To be called when all lines are written: blocks for a moment while there are many.
    pub fn pause(&mut self) {
        if self.is_dense(Instant::now()) {
            std::thread::park_timeout(GATHERING_PAUSE);
        }
    }

    fn is_dense(&mut self, now: Instant) -> bool {
        if self.window_ends.is_none_or(|end| now >= end) {
            let follows = self.window_ends.is_some_and(|end| now < end + GATHERING_WINDOW);
            let lines_before = if follows { self.lines } else { 0 };
            *self = Gathering { window_ends: Some(now + GATHERING_WINDOW), lines: 0, lines_before };
        }
        self.lines_before >= GATHERING_FROM_LINES
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_wait_only_while_there_are_many() {
        let (mut gathering, start) = (Gathering::default(), Instant::now());
        let many = GATHERING_FROM_LINES;
        let dense = [(0, 1), (1, many), (2, 1), (3, many), (9, many)].map(|(window, lines)| {
            (0..lines).for_each(|_| gathering.count());
            gathering.is_dense(start + GATHERING_WINDOW * window)
        });
        assert_eq!(dense, [false, true, false, true, false]);
    }
}
