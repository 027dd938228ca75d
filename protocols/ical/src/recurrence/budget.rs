//! The bound on the time and memory that recurrences take. Work is paid for before its result is kept.

use crate::content::Component;
use crate::limits::ical::RECURRENCE_STEPS_MAX;

/// Resolving a time in its zone takes about as long as testing this many days.
const STEPS_PER_TIME: usize = 10;
const BYTES_PER_STEP: usize = 16;

/// Steps that are left. Several calls may share one budget.
#[derive(Clone, Debug)]
pub struct Budget {
    steps: u64,
}

/// The budget is spent, or a rule is one that `check` refuses. There is never a partial result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the series has too many instances to expand")]
pub struct TooManyInstances;

impl Default for Budget {
    /// For one resource.
    fn default() -> Budget {
        Budget::new(RECURRENCE_STEPS_MAX)
    }
}

impl Budget {
    pub fn new(steps: u64) -> Budget {
        Budget { steps }
    }

    pub fn left(&self) -> u64 {
        self.steps
    }

    pub(super) fn spend(&mut self, steps: usize) -> Result<(), TooManyInstances> {
        self.steps = self.steps.checked_sub(steps as u64).ok_or(TooManyInstances)?;
        Ok(())
    }

    pub(super) fn spend_bytes(&mut self, bytes: usize) -> Result<(), TooManyInstances> {
        self.spend(bytes / BYTES_PER_STEP)
    }

    /// For searching its properties and parsing some, which is much cheaper than a copy.
    pub(super) fn spend_reading(&mut self, component: &Component) -> Result<(), TooManyInstances> {
        self.spend(1 + component.properties.len() / 8 + component.size() / 256)
    }

    /// For resolving a time, and keeping it.
    pub(super) fn spend_time(&mut self) -> Result<(), TooManyInstances> {
        self.spend(STEPS_PER_TIME)
    }
}
