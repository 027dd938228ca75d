//! The lock between the threads that change files, and the work that needs a moment without such changes.
//!
//! A waiting writer of an ordinary lock holds up all later readers. One long entry and the next sync of files would
//! thus stop every group. This writer steps back after a while, and lets the other groups catch up.

use crate::limits::FILES_LOCK_WAIT_MS;
use parking_lot::{RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::Duration;

/// See the module.
#[derive(Default)]
pub struct FilesLock(RwLock<()>);

impl FilesLock {
    /// For a change of files.
    pub fn read(&self) -> RwLockReadGuard<'_, ()> {
        self.0.read()
    }

    /// Waits until no change is under way.
    pub fn write(&self) -> RwLockWriteGuard<'_, ()> {
        let wait = Duration::from_millis(FILES_LOCK_WAIT_MS);
        loop {
            if let Some(guard) = self.0.try_write_for(wait) {
                return guard;
            }
            std::thread::park_timeout(wait);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::thread;

    #[test]
    fn a_writer_that_waits_for_a_long_change_lets_other_changes_pass() {
        let lock = FilesLock::default();
        thread::scope(|scope| {
            let long_change = lock.read();
            let writer = scope.spawn(|| drop(lock.write()));
            while lock.0.try_read().is_some() {
                thread::yield_now();
            }

            let has_passed = lock.0.try_read_for(Duration::from_secs(30)).is_some();
            assert!(has_passed && !writer.is_finished());
            drop(long_change);
        });
    }
}
