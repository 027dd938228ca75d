//! Gives an idle disk something to do, so that a hang shows before mail depends on it.

use crate::Done;
use crate::disk::Disk;
use crate::executor::Executor;
use crate::free_space::SpaceStatus;
use crate::io_watch::{Access, IoWatch};
use crate::limits::PROBE_BYTES;
use crate::log::SyncClock;
use std::io;
use std::sync::Arc;

/// Its content means nothing.
const PROBE_FILE: &str = "probe";

/// How a store probes its disk.
pub enum Prober {
    /// Writes, syncs and reads a file.
    File(Executor),
    /// Waits for a simulated sync.
    Simulated(Arc<WatchedClock>),
}

/// Counts simulated syncs as operations in flight.
pub struct WatchedClock {
    pub inner: Arc<dyn SyncClock>,
    pub watch: Arc<IoWatch>,
}

impl Prober {
    pub fn start(&self, disk: Arc<dyn Disk>, space: SpaceStatus, done: Done<()>) {
        match self {
            // On a full copy-on-write file system the sync could fail, which ends the process.
            Prober::File(_) if space.exhausted => done(Ok(())),
            Prober::File(executor) => executor.run(Box::new(move || done(probe(&*disk)))),
            Prober::Simulated(clock) => clock.sync(Box::new(move || done(Ok(())))),
        }
    }

    pub fn close(&self) {
        if let Prober::File(executor) = self {
            executor.close();
        }
    }
}

impl SyncClock for WatchedClock {
    fn sync(&self, then: Box<dyn FnOnce() + Send>) {
        let watch = self.watch.clone();
        let ticket = watch.submit(Access::Write);
        self.inner.sync(Box::new(move || {
            watch.complete(ticket);
            then();
        }));
    }
}

fn probe(disk: &dyn Disk) -> io::Result<()> {
    let file = match disk.open_write(PROBE_FILE) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => disk.create(PROBE_FILE)?,
        opened => opened?,
    };
    // Not zeros, which some file systems do not write.
    let mut page = [1; PROBE_BYTES];
    file.write_at(0, &page)?;
    disk.sync_file(PROBE_FILE)?;
    file.evict();
    file.read_at(0, &mut page).map(drop)
}
