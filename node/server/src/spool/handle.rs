//! The node's changes to a file that it has read. Each is durable when it returns.

use super::name::{Name, Progress};
use super::place::sync_directory;
use parking_lot::Mutex;
use std::path::PathBuf;
use std::sync::Arc;
use std::{fs, io};

/// A file in the spool. Clones follow its renames.
#[derive(Clone, Debug)]
pub struct Handle {
    directory: PathBuf,
    found: Name,
    current: Arc<Mutex<(String, Progress)>>,
}

impl Handle {
    pub(super) fn new(directory: PathBuf, found: Name, name: String, progress: Progress) -> Handle {
        Handle { directory, found, current: Arc::new(Mutex::new((name, progress))) }
    }

    /// Its name now. Does not block.
    pub fn name(&self) -> String {
        self.current.lock().0.clone()
    }

    /// What was recorded last. Does not block.
    pub fn progress(&self) -> Progress {
        self.current.lock().1
    }

    /// Writes `progress` into the name.
    ///
    /// # Errors
    /// As the system says; `NotFound` if its owner has withdrawn it.
    pub fn record(&self, progress: Progress) -> io::Result<()> {
        self.rename(self.found.with(progress), progress)
    }

    /// Leaves it to the administrator, under a name that is neither picked up nor deleted.
    ///
    /// # Errors
    /// As the system says.
    pub fn hold_as_doubtful(&self) -> io::Result<()> {
        self.rename(self.found.doubtful(), self.progress())
    }

    /// A file that is gone is no error.
    ///
    /// # Errors
    /// As the system says.
    pub fn remove(&self) -> io::Result<()> {
        match fs::remove_file(self.directory.join(self.name())) {
            // Its owner has removed or replaced it meanwhile.
            Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::IsADirectory) => Ok(()),
            removed => removed.and_then(|()| sync_directory(&self.directory)),
        }
    }

    fn rename(&self, name: String, progress: Progress) -> io::Result<()> {
        fs::rename(self.directory.join(self.name()), self.directory.join(&name))?;
        *self.current.lock() = (name, progress);
        sync_directory(&self.directory)
    }
}
