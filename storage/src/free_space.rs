//! Watches free space on a thread of its own. Below a first bound new mail is refused; below a second nothing new is logged, and
//! the ballast is removed. After a full disk the rows are opened again.

use crate::disk::{Disk, Space};
use crate::limits;
use crate::rows::Rows;
use parking_lot::{Condvar, Mutex};
use std::io;
use std::sync::Arc;
use std::time::Duration;

const BALLAST: &str = "ballast";

/// How full the disk is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SpaceStatus {
    /// What was measured; `None` before the first measure or when it failed.
    pub space: Option<Space>,
    /// Whether new mail must be refused.
    pub full: bool,
    /// Whether every change must be refused: what was accepted needs the rest of the space.
    pub exhausted: bool,
}

impl SpaceStatus {
    /// The bytes that may be written until new mail is refused; 0 without a measurement.
    pub fn room(&self) -> u64 {
        let space = self.space.filter(|_| !self.full);
        space.map_or(0, |space| space.free.saturating_sub(space.total / 100 * limits::FREE_PERCENT_MIN))
    }
}

/// Measures when told to.
#[derive(Clone)]
pub struct SpaceWatch {
    disk: Arc<dyn Disk>,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    status: Mutex<SpaceStatus>,
    stopping: Mutex<bool>,
    wake: Condvar,
}

impl SpaceWatch {
    /// Nothing measured yet.
    pub(crate) fn new(disk: Arc<dyn Disk>) -> Self {
        SpaceWatch { disk, shared: Arc::default() }
    }

    /// As last measured.
    pub fn status(&self) -> SpaceStatus {
        *self.shared.status.lock()
    }

    /// Watches on the calling thread until [`Self::stop`]. Never writes rows: they may be waiting for it.
    pub(crate) fn run(&self, rows: &dyn Rows) {
        loop {
            self.look(rows);
            let mut stopping = self.shared.stopping.lock();
            if !*stopping {
                self.shared.wake.wait_for(&mut stopping, Duration::from_millis(limits::SPACE_EVERY_MS));
            }
            if *stopping {
                return;
            }
        }
    }

    /// Ends the watch.
    pub fn stop(&self) {
        *self.shared.stopping.lock() = true;
        self.shared.wake.notify_all();
    }

    /// Measures, after doing what the last measure asks for.
    pub(crate) fn look(&self, rows: &dyn Rows) {
        let revived = self.make_room().and_then(|()| rows.revive(self.disk.space()?.free));
        if let Err(error) = revived {
            tracing::warn!(%error, "the disk is still full");
        }
        match self.disk.space() {
            Ok(space) => self.note(space, rows.is_full()),
            Err(error) => tracing::warn!(%error, "failed to measure free disk space"),
        }
    }

    /// Logs when the answer changes. `rows_full`: the rows take nothing now.
    fn note(&self, space: Space, rows_full: bool) {
        let exhausted = rows_full || is_exhausted(space);
        let status = SpaceStatus { space: Some(space), full: exhausted || is_full(space), exhausted };
        let before = std::mem::replace(&mut *self.shared.status.lock(), status);
        let Space { total, free, files, files_free } = space;
        if exhausted && !before.exhausted {
            tracing::error!(free, total, "disk full: rejecting all writes, reads still work");
        } else if status.full && !before.full {
            tracing::error!(free, total, files_free, files, "disk nearly full: rejecting new mail");
        } else if before.full && !status.full {
            tracing::info!(free, files_free, "disk space available again, accepting mail");
        }
    }

    /// Removes the ballast from a disk that is exhausted, and makes it where there is room.
    fn tend_ballast(&self, space: Space) -> io::Result<()> {
        let roomy = !is_full(space) && space.free >= 4 * limits::BALLAST_BYTES;
        let is_there = self.disk.stat(BALLAST)?.is_some();
        if is_there && is_exhausted(space) {
            tracing::warn!("ballast file removed to make room for mail already accepted");
            return self.disk.unlink(BALLAST);
        }
        if is_there || !roomy {
            return Ok(());
        }
        let file = self.disk.create(BALLAST)?;
        let zeros = vec![0; 1024 * 1024];
        (0..limits::BALLAST_BYTES).step_by(zeros.len()).try_for_each(|offset| file.write_at(offset, &zeros))
    }

    /// Keeps the ballast as free space asks for it. Before the rows are opened this makes room for that.
    pub(crate) fn make_room(&self) -> io::Result<()> {
        self.tend_ballast(self.disk.space()?)
    }
}

/// Short of bytes or of files.
fn is_full(space: Space) -> bool {
    let short = |free: u64, total: u64| free < total / 100 * limits::FREE_PERCENT_MIN;
    short(space.free, space.total) || short(space.files_free, space.files)
}

/// Too short of bytes to log anything new.
fn is_exhausted(space: Space) -> bool {
    space.free < (space.total / 100 * limits::EXHAUSTED_PERCENT).min(limits::EXHAUSTED_BYTES)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_begins_under_five_percent() {
        let space = |free, files_free| Space { total: 1000, free, files: 1000, files_free };
        assert!(!is_full(space(50, 50)));
        assert!(is_full(space(49, 1000)) && is_full(space(1000, 49)));
        assert!(!is_full(Space { files: 0, files_free: 0, ..space(50, 0) }), "a filesystem that counts no files");
    }

    #[test]
    fn the_ballast_goes_when_the_disk_is_exhausted_and_comes_back_when_there_is_room() {
        let data = tempfile::tempdir().unwrap();
        let watch = SpaceWatch::new(Arc::new(crate::disk::RealDisk::open(data.path()).unwrap()));
        let total = 100 * limits::BALLAST_BYTES;
        let tend = |free| {
            watch.tend_ballast(Space { total, free, files: 0, files_free: 0 }).unwrap();
            std::fs::metadata(data.path().join(BALLAST)).ok().map(|file| file.len())
        };
        let (low, between) = (limits::EXHAUSTED_BYTES - 1, limits::EXHAUSTED_BYTES + limits::BALLAST_BYTES);
        assert_eq!(tend(between), None, "there is no room to make it");
        assert_eq!(tend(total / 2), Some(limits::BALLAST_BYTES));
        assert_eq!(tend(between), Some(limits::BALLAST_BYTES), "it stays while mail alone is refused");
        assert_eq!(tend(low), None);
        assert_eq!(tend(low), None);
        assert_eq!(tend(total / 2), Some(limits::BALLAST_BYTES));
    }
}
