//! Whether a spool directory takes mail. The mode of a directory in it says so, which belongs to the node.
//!
//! It exists while the spool is open too, so closing needs neither a free name nor free space. Users can look at it,
//! but cannot make, move or link one like it. The spool's own mode will not do: under systemd's `RestrictSUIDSGID=`,
//! changing it costs the setgid bit.

use super::envelope::random_name;
use super::place::sync_directory;
use crate::limits::spool::EVICTIONS_MAX;
use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt};
use std::path::Path;

pub(super) const NAME: &str = "state";
pub(super) const OPEN: u32 = 0o700;
pub(super) const CLOSED: u32 = 0o500;

/// `None` unless the node has made it.
pub(super) fn get(spool: &Path) -> Option<u32> {
    let (owner, found) = (fs::metadata(spool).ok()?.uid(), spool.join(NAME).symlink_metadata().ok()?);
    let mode = found.mode() & 0o777;
    (found.is_dir() && [0, owner].contains(&found.uid()) && [OPEN, CLOSED].contains(&mode)).then_some(mode)
}

pub(super) fn set(spool: &Path, mode: u32) -> io::Result<()> {
    let path = spool.join(NAME);
    match get(spool) {
        Some(found) if found == mode => Ok(()),
        // It fails on one that root has made.
        Some(_) if fs::set_permissions(&path, Permissions::from_mode(mode)).is_ok() => sync_directory(&path),
        _ => create(spool, mode),
    }
}

/// The owner of the spool can rename whatever a user has put under the name, also a directory with content.
fn create(spool: &Path, mode: u32) -> io::Result<()> {
    let path = spool.join(NAME);
    for _ in 0..EVICTIONS_MAX {
        match DirBuilder::new().mode(mode).create(&path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            created => return created.and_then(|()| sync_directory(spool)),
        }
        // Another thread of the node may have been faster.
        if get(spool) == Some(mode) {
            return Ok(());
        }
        match fs::rename(&path, spool.join(format!("evicted-{}", random_name()?))) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Err(io::Error::other(format!("a user keeps creating {} (limit: {EVICTIONS_MAX} times)", path.display())))
}
