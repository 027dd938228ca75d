//! Small files of the data directory beside the store. Commands read and write some of them as root.

use crate::text_file;
use rustix::fs::{Mode, OFlags};
use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::{Path, PathBuf};
use zeroize::Zeroizing;

/// Replaces a file: readers see the old one or the new one. Blocks. Not synced: a power failure may bring the old one back.
///
/// # Errors
/// As the system says.
pub fn replace(path: PathBuf, bytes: &[u8]) -> io::Result<()> {
    let fresh = path.with_extension("new");
    std::fs::write(&fresh, bytes)?;
    std::fs::rename(fresh, path)
}

/// Replaces a file durably, for the owner of the data directory alone, also when root writes it. Blocks.
///
/// # Errors
/// As the system says.
pub fn replace_durably(data: &Path, name: &str, bytes: &[u8]) -> io::Result<()> {
    let (mut file, owner) = (tempfile::NamedTempFile::new_in(data)?, data.metadata()?);
    file.write_all(bytes)?;
    if rustix::process::geteuid().is_root() {
        fchown(&file, Some(owner.uid()), Some(owner.gid()))?;
    }
    file.as_file().sync_all()?;
    file.persist(data.join(name))?;
    File::open(data)?.sync_all()
}

/// An empty file, created for the owner of the data directory if it is missing. Follows no link. Blocks.
///
/// # Errors
/// As the system says.
pub fn open_for_locking(data: &Path, name: &str) -> io::Result<File> {
    let (path, owner) = (data.join(name), data.metadata()?);
    let flags = OFlags::RDWR | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let file = match rustix::fs::open(&path, flags | OFlags::CREATE | OFlags::EXCL, Mode::RUSR | Mode::WUSR) {
        Err(rustix::io::Errno::EXIST) => return Ok(File::from(rustix::fs::open(&path, flags, Mode::empty())?)),
        created => File::from(created?),
    };
    if rustix::process::geteuid().is_root() {
        fchown(&file, Some(owner.uid()), Some(owner.gid()))?;
    }
    Ok(file)
}

/// `None` if the file is missing. Follows no link, since the node's user could have made one for root. Blocks.
///
/// # Errors
/// When it is unreadable, or has more than `bytes_max` bytes.
pub fn read(data: &Path, name: &str, bytes_max: u64) -> io::Result<Option<Zeroizing<Vec<u8>>>> {
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    match rustix::fs::open(data.join(name), flags, Mode::empty()) {
        Err(rustix::io::Errno::NOENT) => Ok(None),
        opened => text_file::bytes(File::from(opened?), bytes_max).map(Some),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_durable_file_is_private_and_no_link_is_followed() {
        let data = tempfile::tempdir().unwrap();
        let (data, other) = (data.path(), data.path().join("other"));
        assert!(read(data, "record", 9).unwrap().is_none());
        std::fs::write(&other, "other").unwrap();
        std::os::unix::fs::symlink(&other, data.join("record")).unwrap();
        assert!(read(data, "record", 9).is_err());
        replace_durably(data, "record", b"new").unwrap();
        assert_eq!(read(data, "record", 9).unwrap().unwrap().as_slice(), b"new");
        assert_eq!(data.join("record").metadata().unwrap().mode() & 0o777, 0o600);
        assert_eq!(std::fs::read(other).unwrap(), b"other");
    }
}
