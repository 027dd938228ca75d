//! Small files of the data directory that are safe to lose.

use std::io;
use std::path::PathBuf;

/// Replaces a file: readers see the old one or the new one. Blocks. Not synced: a power failure may bring the old one back.
///
/// # Errors
/// As the system says.
pub fn replace(path: PathBuf, bytes: &[u8]) -> io::Result<()> {
    let fresh = path.with_extension("new");
    std::fs::write(&fresh, bytes)?;
    std::fs::rename(fresh, path)
}
