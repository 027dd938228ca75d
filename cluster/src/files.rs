//! The small files of `<data>/cluster/`: keys, certificates and the peer list. Each write replaces a whole file
//! durably; the disk creates files that only their owner can read.

use std::io;
use std::sync::Arc;
use storage::disk::{Disk, ensure_directory, ensure_unlinked, read_small};

const DIRECTORY: &str = "cluster";
/// Far above the size of any of these files.
pub const FILE_BYTES_MAX: usize = 64 * 1024;

/// Why a file of the data directory cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    /// It cannot be read or written.
    #[error("{path}: {error}")]
    Io {
        /// The file, relative to the data directory.
        path: String,
        /// The error of the disk.
        error: io::Error,
    },
    /// It cannot be decoded.
    #[error("{path} is damaged: {reason}")]
    Damaged {
        /// The file, relative to the data directory.
        path: String,
        /// What is wrong with its content.
        reason: String,
    },
}

/// The cluster directory of one data directory.
#[derive(Clone)]
pub struct Files {
    disk: Arc<dyn Disk>,
}

impl Files {
    /// Creates the directory when it does not exist.
    pub fn open(disk: Arc<dyn Disk>) -> Result<Self, FileError> {
        let made = ensure_directory(&*disk, DIRECTORY).and_then(|()| disk.sync_directory(""));
        made.map_err(|error| FileError::Io { path: DIRECTORY.into(), error })?;
        Ok(Files { disk })
    }

    /// A whole file; `None` when it does not exist.
    pub fn read(&self, name: &str) -> Result<Option<Vec<u8>>, FileError> {
        read_small(&*self.disk, &path(name), FILE_BYTES_MAX).map_err(|error| failed(name, error))
    }

    /// Replaces a file: after a crash it has either the old or the new bytes.
    pub fn write(&self, name: &str, bytes: &[u8]) -> Result<(), FileError> {
        self.replace(&path(name), bytes).map_err(|error| failed(name, error))
    }

    fn replace(&self, path: &str, bytes: &[u8]) -> io::Result<()> {
        let temporary = format!("{path}.new");
        ensure_unlinked(&*self.disk, &temporary)?;
        self.disk.create(&temporary)?.write_at(0, bytes)?;
        self.disk.sync_file(&temporary)?;
        self.disk.rename(&temporary, path)?;
        self.disk.sync_directory(DIRECTORY)
    }
}

/// A file's path relative to the data directory.
pub fn path(name: &str) -> String {
    format!("{DIRECTORY}/{name}")
}

fn failed(name: &str, error: io::Error) -> FileError {
    FileError::Io { path: path(name), error }
}
