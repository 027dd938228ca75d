//! The data directory's own files: who holds it, which format it has, which node it belongs to.

use crate::bodies::Bodies;
use crate::disk::{Disk, ensure_directory, ensure_unlinked, read_small, replace_durably};
use bytes::Bytes;
use rustix::fs::{FlockOperation, flock};
use std::fs::File;
use std::io;
use std::path::Path;

/// The format this release writes.
const VERSION: &str = "mailnode data 1\n";
/// More than any identity or version file holds, in bytes.
const SMALL_FILE_BYTES_MAX: usize = 64 * 1024;
/// The file of the node's identity: a data directory without it belongs to no cluster yet.
pub const IDENTITY_FILE: &str = "identity";

/// Why a store does not open.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// Another process holds the directory.
    #[error("{0} is in use by another mailnode process")]
    Locked(String),
    /// The directory was written by a release with another format.
    #[error("the data directory has format {found:?}; this release supports {VERSION:?}")]
    Version {
        /// What the file says.
        found: String,
    },
    /// There is no space to open the database. Nothing was changed.
    #[error("the disk is full: {0}. Free some space and start again")]
    Full(#[source] io::Error),
    /// The database does not open: damage or a missing file. Nothing was changed.
    #[error("cannot open the database: {0}")]
    Rows(#[source] io::Error),
    /// Anything else.
    #[error(transparent)]
    Io(io::Error),
}

/// The directory's lock, held until dropped or the process ends.
pub struct Lock {
    _file: File,
}

impl Lock {
    /// Takes the lock at once or fails.
    pub fn take(data: &Path) -> Result<Lock, OpenError> {
        let path = data.join("lock");
        let file = File::options().create(true).truncate(false).write(true).open(&path).map_err(OpenError::Io)?;
        match flock(&file, FlockOperation::NonBlockingLockExclusive) {
            Ok(()) => Ok(Lock { _file: file }),
            Err(rustix::io::Errno::WOULDBLOCK) => Err(OpenError::Locked(data.display().to_string())),
            Err(error) => Err(OpenError::Io(error.into())),
        }
    }
}

/// Refuses a format of another release; writes the file on first use.
pub fn check_version(disk: &dyn Disk) -> Result<(), OpenError> {
    match read_small(disk, "VERSION", SMALL_FILE_BYTES_MAX).map_err(OpenError::Io)? {
        None => replace_durably(disk, "VERSION", VERSION.as_bytes()).map_err(OpenError::Io),
        Some(found) if found == VERSION.as_bytes() => Ok(()),
        Some(found) => Err(OpenError::Version { found: String::from_utf8_lossy(&found).into_owned() }),
    }
}

/// Makes the directories that files of later syncs lie in; durable, so that syncing such a file's own directory is enough.
pub fn make_all(disk: &dyn Disk) -> io::Result<()> {
    for directory in ["mail", "queue"].map(String::from).into_iter().chain(Bodies::directories()) {
        ensure_directory(disk, &directory)?;
    }
    disk.sync_all()
}

/// Bodies and the names of messages are hard links of each other, and names have up to 255 bytes: a file system without
/// either cannot hold mail, and says so now.
pub fn check_file_system(disk: &dyn Disk) -> io::Result<()> {
    let (probe, name) = ("staging/probe".to_owned(), format!("staging/{}", "p".repeat(255)));
    let clear = || [&probe, &name].into_iter().try_for_each(|path| ensure_unlinked(disk, path));
    let linked = clear().and_then(|()| disk.create(&probe)).and_then(|_| disk.link(&probe, &name));
    let cleared = clear();
    linked.and(cleared).map_err(|error| match error.kind() {
        io::ErrorKind::PermissionDenied | io::ErrorKind::Unsupported | io::ErrorKind::InvalidFilename => {
            let what = "the data directory's file system must support hard links and 255-byte file names";
            io::Error::new(error.kind(), format!("{what}: {error}"))
        }
        _ => error,
    })
}

/// The identity last set.
pub fn identity(disk: &dyn Disk) -> io::Result<Option<Bytes>> {
    Ok(read_small(disk, IDENTITY_FILE, SMALL_FILE_BYTES_MAX)?.map(Bytes::from))
}

/// Sets the identity durably.
pub fn set_identity(disk: &dyn Disk, identity: &[u8]) -> io::Result<()> {
    if identity.len() > SMALL_FILE_BYTES_MAX {
        return Err(io::Error::new(io::ErrorKind::InvalidInput, "the node's identity is too long"));
    }
    replace_durably(disk, IDENTITY_FILE, identity)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::{Errno, Failure, FlawedDisk, RealDisk};
    use std::sync::Arc;

    #[test]
    fn a_file_system_that_cannot_hold_mail_is_refused_by_name() {
        let directory = tempfile::tempdir().unwrap();
        let disk = FlawedDisk::new(Arc::new(RealDisk::open(directory.path()).unwrap()));
        ensure_directory(&disk, "staging").unwrap();
        check_file_system(&disk).unwrap();
        disk.limit_names(Some(143));
        let error = check_file_system(&disk).unwrap_err().to_string();
        assert!(error.contains("255-byte"), "{error}");
        disk.limit_names(None);
        let under = format!("staging/{}", "p".repeat(255));
        disk.fail(Failure { errno: Errno::PERM, first: 0, count: u64::MAX, under, changes_only: true });
        assert!(check_file_system(&disk).is_err());
        disk.heal();
        check_file_system(&disk).unwrap();
        assert_eq!(disk.list("staging").unwrap(), Vec::<String>::new());
    }
}
