//! Read-only access to the files of the old host. The command runs as root, and users own their home directories.

use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::text_file::{self, Text};
use rustix::fs::{Mode, OFlags};
use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// Takes paths as the old host's configuration spells them.
pub struct Files {
    root: PathBuf,
}

impl Files {
    /// `root` is `/`, or a copy of the host.
    pub fn below(root: &Path) -> Files {
        Files { root: root.to_owned() }
    }

    /// Where the path is on this machine.
    pub fn locate(&self, path: &str) -> PathBuf {
        let path = Path::new(path);
        path.strip_prefix("/").map_or_else(|_| path.to_owned(), |below| self.root.join(below)).components().collect()
    }

    /// Also true if it cannot be told, so that reading reports the cause.
    pub fn may_exist(&self, path: &str) -> bool {
        let absent = [io::ErrorKind::NotFound, io::ErrorKind::NotADirectory];
        !self.locate(path).symlink_metadata().is_err_and(|error| absent.contains(&error.kind()))
    }

    /// Whether it is a file with content, or a directory with entries.
    ///
    /// # Errors
    /// When that cannot be told.
    pub fn has_content(&self, path: &str) -> io::Result<bool> {
        if !self.may_exist(path) {
            return Ok(false);
        }
        let path = self.locate(path);
        let metadata = path.metadata()?;
        Ok(if metadata.is_dir() { path.read_dir()?.next().is_some() } else { metadata.len() > 0 })
    }

    /// Whether a path in a home directory is a link to somebody else's files.
    pub fn leaves_home(&self, home: &str, path: &str) -> bool {
        let (home, path) = (self.locate(home), self.locate(path));
        let (Ok(real_home), Ok(real)) = (home.canonicalize(), path.canonicalize()) else { return false };
        let owner = |path: &Path| path.metadata().ok().map(|metadata| metadata.uid());
        path.starts_with(&home) && !real.starts_with(&real_home) && owner(&real) != owner(&real_home)
    }

    /// The text of a regular file.
    ///
    /// # Errors
    /// When it is unreadable, too large or not text.
    pub fn text(&self, path: &str) -> io::Result<String> {
        // Opening a FIFO would block.
        let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let file = File::from(rustix::fs::open(self.locate(path), flags, Mode::empty())?);
        if !file.metadata()?.is_file() {
            return Err(io::Error::other("not a regular file"));
        }
        Ok(Text::decode(&text_file::bytes(file, IMPORT_FILE_BYTES_MAX)?)?.as_str().to_owned())
    }
}
