//! A step forward of the node's time. What was stamped before it looks older than it is, and must not expire for that.

use model::UnixMillis;

/// The default is no leap.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Leap {
    /// The time after the step.
    pub to: UnixMillis,
    /// Its size.
    pub by_ms: u64,
}

impl Leap {
    /// How much later than its stamp something may have happened.
    pub fn error_ms(self, stamp: UnixMillis) -> u64 {
        self.to.saturating_sub(stamp).min(self.by_ms)
    }

    /// Stamps below the result are certainly from before `time`.
    pub fn horizon(self, time: UnixMillis) -> UnixMillis {
        if time <= self.to { time.saturating_sub(self.by_ms) } else { time }
    }
}
