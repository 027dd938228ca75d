//! Triggers log compaction when a group's log exceeds its limit. It triggers once, until the log was checked; a log
//! that could not be shortened triggers again when it has grown by half a limit.

use crate::limits::{LOG_BYTES_AWAY_MAX, LOG_BYTES_MAX, LOG_ENTRIES_AWAY_MAX, LOG_ENTRIES_MAX};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use storage::LogSize;
use tokio::sync::Notify;

/// The limits of a group's log; those of [`crate::limits`] except for a simulation, which has no time for so many
/// entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogBounds {
    /// Beyond it the log is compacted.
    pub normal: LogSize,
    /// Up to this the log is kept for an offline replica; beyond it that replica needs a snapshot.
    pub away: LogSize,
}

impl Default for LogBounds {
    fn default() -> Self {
        LogBounds {
            normal: LogSize { entries: LOG_ENTRIES_MAX, bytes: LOG_BYTES_MAX },
            away: LogSize { entries: LOG_ENTRIES_AWAY_MAX, bytes: LOG_BYTES_AWAY_MAX },
        }
    }
}

/// Watches the size of one log.
pub struct CompactionTrigger {
    triggered: AtomicBool,
    notify: Arc<Notify>,
    bounds: LogBounds,
    entries_max: AtomicU64,
    bytes_max: AtomicU64,
}

impl CompactionTrigger {
    /// A trigger that notifies `notify`.
    pub fn new(notify: Arc<Notify>, bounds: LogBounds) -> Self {
        let LogSize { entries, bytes } = bounds.normal;
        let (entries_max, bytes_max) = (AtomicU64::new(entries), AtomicU64::new(bytes));
        CompactionTrigger { triggered: AtomicBool::new(false), notify, bounds, entries_max, bytes_max }
    }

    /// The limits of its log.
    pub fn bounds(&self) -> LogBounds {
        self.bounds
    }

    /// The log was opened or has grown to `size`.
    pub fn log_grown(&self, size: LogSize) {
        let over = size.entries > self.entries_max.load(Relaxed) || size.bytes > self.bytes_max.load(Relaxed);
        if over && !self.triggered.swap(true, Relaxed) {
            self.notify.notify_one();
        }
    }

    /// The log was compacted as far as possible for now, to `size`.
    pub fn log_compacted(&self, size: LogSize) {
        let LogSize { entries, bytes } = self.bounds.normal;
        self.entries_max.store(entries.max(size.entries + entries / 2), Relaxed);
        self.bytes_max.store(bytes.max(size.bytes + bytes / 2), Relaxed);
    }

    /// Whether it has triggered; from now on it may trigger again.
    pub fn take(&self) -> bool {
        self.triggered.swap(false, Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn it_rings_once_past_the_bound_and_again_after_it_was_heard() {
        let notify = Arc::new(Notify::new());
        let compaction_trigger = CompactionTrigger::new(notify.clone(), LogBounds::default());
        compaction_trigger.log_grown(LogSize { entries: LOG_ENTRIES_MAX, bytes: LOG_BYTES_MAX });
        assert!(!compaction_trigger.take());
        for over in
            [LogSize { entries: LOG_ENTRIES_MAX + 1, bytes: 0 }, LogSize { entries: 1, bytes: LOG_BYTES_MAX + 1 }]
        {
            compaction_trigger.log_grown(over);
            compaction_trigger.log_grown(over);
            notify.notified().await;
            assert!(compaction_trigger.take());
            assert!(!compaction_trigger.take());
        }
    }

    #[test]
    fn a_log_that_stays_long_rings_again_when_it_has_grown_and_at_its_bound_once_it_was_short() {
        let compaction_trigger = CompactionTrigger::new(Arc::new(Notify::new()), LogBounds::default());
        let long = LogSize { entries: 2 * LOG_ENTRIES_MAX, bytes: 0 };
        compaction_trigger.log_compacted(long);
        compaction_trigger.log_grown(long);
        assert!(!compaction_trigger.take());
        compaction_trigger.log_grown(LogSize { entries: long.entries + LOG_ENTRIES_MAX / 2 + 1, bytes: 0 });
        assert!(compaction_trigger.take());
        compaction_trigger.log_compacted(LogSize::default());
        compaction_trigger.log_grown(LogSize { entries: LOG_ENTRIES_MAX + 1, bytes: 0 });
        assert!(compaction_trigger.take());
    }
}
