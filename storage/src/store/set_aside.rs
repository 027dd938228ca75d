//! Moves a stopped node's replicated data out of the way, without opening the database and without deleting anything.

use super::directory::{self, IDENTITY_FILE, Lock, OpenError};
use super::{Store, WITNESS_FILE};
use crate::bodies::{Bodies, SET_ASIDE};
use crate::disk::{Disk, RealDisk, ensure_directory};
use bytes::Bytes;
use std::io;
use std::path::Path;
use std::sync::Arc;

/// How the directories in [`SET_ASIDE`] begin; a number follows.
pub(super) const PREFIX: &str = "rebuild-";
/// The database first: without it the node does not start with its old identity.
const MOVED: [&str; 6] = ["rows", "TABLES", "bodies", "staging", "mail", "queue"];

/// A locked data directory whose database is not open.
pub struct ClosedStore {
    disk: Arc<dyn Disk>,
    _lock: Option<Lock>,
}

impl ClosedStore {
    /// Fails while a node runs there.
    pub fn lock(data: &Path) -> Result<Self, OpenError> {
        let lock = Lock::take(data)?;
        let disk = Arc::new(RealDisk::open(data).map_err(OpenError::Io)?);
        directory::check_version(&*disk)?;
        Ok(ClosedStore { disk, _lock: Some(lock) })
    }

    /// For the simulation: a disk that nothing else uses. Its rows are not files, so the caller sets them aside.
    pub fn on_disk(disk: Arc<dyn Disk>) -> Self {
        ClosedStore { disk, _lock: None }
    }

    /// The disk, for the small files of other parts of the node.
    pub fn disk(&self) -> Arc<dyn Disk> {
        self.disk.clone()
    }

    /// See [`Store::identity`].
    pub fn identity(&self) -> io::Result<Option<Bytes>> {
        directory::identity(&*self.disk)
    }

    /// Moves the data to a new directory, which it returns, and then replaces the identity. Repeatable after a crash.
    pub fn set_aside(&self, identity: &[u8]) -> io::Result<String> {
        let disk = &*self.disk;
        ensure_directory(disk, SET_ASIDE)?;
        let last = disk.list(SET_ASIDE)?.iter().filter_map(|name| name.strip_prefix(PREFIX)?.parse::<u32>().ok()).max();
        let target = format!("{SET_ASIDE}/{PREFIX}{}", last.unwrap_or(0).saturating_add(1));
        disk.mkdir(&target)?;
        disk.link(IDENTITY_FILE, &format!("{target}/{IDENTITY_FILE}"))?;
        if self.is_witness()? {
            disk.link(WITNESS_FILE, &format!("{target}/{WITNESS_FILE}"))?;
        }
        for name in MOVED {
            if disk.stat(name)?.is_some() {
                disk.rename(name, &format!("{target}/{name}"))?;
                disk.sync_all()?;
            }
        }
        directory::set_identity(disk, identity)?;
        Ok(target)
    }
}

impl Store {
    /// The bytes that a second copy of the bodies and rows would take. Blocks while it looks at every file.
    pub fn stored_bytes(&self) -> io::Result<u64> {
        let (disk, mut bytes) = (self.disk(), self.rows_figures().table_bytes);
        for directory in Bodies::directories() {
            for name in disk.list(&directory)? {
                bytes += disk.stat(&format!("{directory}/{name}"))?.map_or(0, |stat| stat.size);
            }
        }
        Ok(bytes)
    }
}
