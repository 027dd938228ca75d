//! Data directories that must not run as their node again: a copy that the peers rejected, a removed node, and one
//! whose mail was salvaged.
//!
//! A marker in `cluster/` stops later starts. Everything here blocks, and erases nothing that may be a last copy (I19).

use crate::files::{FILE_BYTES_MAX, Files, path};
use crate::replicas::identity::Identity;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use storage::IDENTITY_FILE;
use storage::bodies::SET_ASIDE;
use storage::disk::{Disk, RealDisk, ensure_tree_removed, ensure_unlinked, read_small};

const REJECTED: &str = "rejected";
const REMOVED: &str = "removed";
const SALVAGED: &str = "salvaged";
/// The files of the database still hold the deleted rows, with DKIM, TLS and backup keys.
const SECRETS: [&str; 3] = ["cluster/ca.key", "cluster/node.key", "rows"];

/// The file that exists in a rejected copy.
pub fn rejection_marker(data: &Path) -> PathBuf {
    data.join(path(REJECTED))
}

/// Records that the peers kept another process of this node.
pub fn mark_rejected(data: &Path, reason: &str) -> io::Result<()> {
    mark(Arc::new(RealDisk::open(data)?), REJECTED, reason)
}

/// The file that exists in a data directory whose mail the cluster has begun to take over.
pub fn salvage_marker(data: &Path) -> PathBuf {
    data.join(path(SALVAGED))
}

/// Its queue must not be sent a second time.
pub(crate) fn mark_salvaged(disk: Arc<dyn Disk>) -> io::Result<()> {
    mark(disk, SALVAGED, "the cluster takes over the mail of this data directory")
}

/// A recovered copy is a cluster of its own.
pub(crate) fn clear_rejection(disk: &dyn Disk) -> io::Result<()> {
    ensure_unlinked(disk, &path(REJECTED))
}

/// Whether [`erase_secrets`] has begun to erase.
pub fn is_removed(data: &Path) -> bool {
    data.join(path(REMOVED)).exists()
}

/// Erases the keys and the database of a stopped node that was removed, and the paths in `more`. Repeatable.
///
/// Returns `false` and changes nothing unless the node has handed over every replica. One that was offline, or that a
/// recovery expelled, has not.
pub fn erase_secrets(data: &Path, more: &[&str]) -> io::Result<bool> {
    // Takes no lock: the process that ran the node still holds it, and the marker stops any other.
    let disk: Arc<dyn Disk> = Arc::new(RealDisk::open(data)?);
    if !is_removed(data) {
        if holds_replicas(&*disk)? {
            return Ok(false);
        }
        mark(disk.clone(), REMOVED, "this node was removed from its cluster")?;
    }
    SECRETS.iter().chain(more).try_for_each(|secret| ensure_tree_removed(&*disk, secret))?;
    disk.sync_all()?;
    Ok(true)
}

/// The replicas from before a rebuild count: the node may not have received new ones. So does salvaged mail.
fn holds_replicas(disk: &dyn Disk) -> io::Result<bool> {
    let identity = read_small(disk, IDENTITY_FILE, FILE_BYTES_MAX)?.unwrap_or_default();
    let has_rows = |name: &String| matches!(disk.stat(&format!("{SET_ASIDE}/{name}/rows")), Ok(Some(_)));
    Ok(identity != Identity::without_replicas(&identity).map_err(io::Error::other)?
        || disk.list(SET_ASIDE).unwrap_or_default().iter().any(has_rows)
        || disk.list(&format!("{SET_ASIDE}/salvage")).is_ok_and(|names| !names.is_empty()))
}

fn mark(disk: Arc<dyn Disk>, name: &str, reason: &str) -> io::Result<()> {
    Files::open(disk).and_then(|files| files.write(name, format!("{reason}\n").as_bytes())).map_err(io::Error::other)
}
