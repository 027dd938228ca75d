//! Counts what a run costs, so that every script ends.

use super::Halt;
use crate::limits::sieve::WORK_MAX;

/// What may still be spent: about nanoseconds.
#[derive(Debug)]
pub(crate) struct Work(u64);

impl Default for Work {
    fn default() -> Self {
        Work(WORK_MAX)
    }
}

impl Work {
    /// Spends some units; an error when nothing is left.
    pub(crate) fn spend(&mut self, units: usize) -> Result<(), Halt> {
        self.0 = self.0.saturating_sub(units as u64);
        if self.0 == 0 {
            Err(Halt::error(format!("the script exceeded its execution limit of {WORK_MAX} steps (about a second)")))
        } else {
            Ok(())
        }
    }
}
