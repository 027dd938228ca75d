//! A data directory during a restore. A marker keeps a node from starting on it, and allows the next restore to
//! discard what an interrupted one left.

use super::is_absent;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// The name of the marker.
pub const MARKER: &str = "RESTORING";

/// A data directory that this process fills.
pub struct Restoring {
    data: PathBuf,
    _locked_marker: File,
}

/// Whether a restore may fill the directory.
///
/// # Errors
/// When it cannot be read.
pub fn is_vacant(data: &Path) -> io::Result<bool> {
    match content(data) {
        Err(error) if is_absent(&error) => Ok(true),
        content => Ok(content?.is_empty() || data.join(MARKER).try_exists()?),
    }
}

fn content(data: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = fs::read_dir(data)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| !path.ends_with(MARKER) && !path.ends_with("lost+found"));
    Ok(paths)
}

impl Restoring {
    /// Takes a vacant directory.
    ///
    /// # Errors
    /// When it is not vacant, or another restore is using it.
    pub fn begin(data: &Path) -> io::Result<Restoring> {
        fs::create_dir_all(data)?;
        if !is_vacant(data)? {
            return Err(io::ErrorKind::DirectoryNotEmpty.into());
        }
        let marker = File::create(data.join(MARKER))?;
        marker.try_lock().map_err(|_| io::Error::other("another restore is running in this directory"))?;
        File::open(data)?.sync_all()?;
        let restoring = Restoring { data: data.to_owned(), _locked_marker: marker };
        restoring.clear()?;
        Ok(restoring)
    }

    /// Removes everything but the marker.
    ///
    /// # Errors
    /// As the file system reports.
    pub fn clear(&self) -> io::Result<()> {
        let remove = |path: PathBuf| if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
        content(&self.data)?.into_iter().try_for_each(remove)
    }

    /// Removes the marker.
    ///
    /// # Errors
    /// As the file system reports.
    pub fn finish(self) -> io::Result<()> {
        fs::remove_file(self.data.join(MARKER))?;
        File::open(&self.data)?.sync_all()
    }
}
