//! Read-only access to the files of the old host. The command runs as root, and users own their home directories.

use crate::Owner;
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::text_file::{self, Text};
use protocols_base::text::western_lines;
use rustix::fs::{Mode, OFlags};
use std::collections::BTreeSet;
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
        // As `postconf -c` names the directory of a copy.
        if path.starts_with(&self.root) {
            return path.components().collect();
        }
        path.strip_prefix("/").map_or_else(|_| path.to_owned(), |below| self.root.join(below)).components().collect()
    }

    /// Also true if it cannot be told, so that reading reports the cause.
    pub fn may_exist(&self, path: &str) -> bool {
        let absent = [io::ErrorKind::NotFound, io::ErrorKind::NotADirectory];
        !self.locate(path).symlink_metadata().is_err_and(|error| absent.contains(&error.kind()))
    }

    /// What a directory holds; nothing if it cannot be listed.
    pub fn names(&self, path: &str) -> BTreeSet<String> {
        let entries = self.locate(path).read_dir().into_iter().flatten().flatten();
        entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect()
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

    /// Where a store is on this machine, and whose files may be read there. `None` if it is somebody else's.
    ///
    /// What lies behind the first name that the user owns can change at any time, so it must be the user's. A store
    /// that the user cannot replace is read as its own owner's. `uid` is that of a system user.
    ///
    /// # Errors
    /// When it leads nowhere.
    pub fn own_path(&self, home: Option<&str>, uid: Option<u32>, path: &str) -> io::Result<Option<(PathBuf, Owner)>> {
        let of_home = home.and_then(|home| self.locate(home).metadata().ok()).map(|home| home.uid());
        let is_user = |owner: &u32| *owner != 0 && [uid, of_home].contains(&Some(*owner));
        let path = self.locate(path);
        let mut way = Vec::from_iter(path.ancestors().take_while(|it| *it != self.root && it.file_name().is_some()));
        let (mut owner, mut link_owners) = (None::<u32>, Vec::<u32>::new());
        while let Some(name) = way.pop() {
            let entry = name.symlink_metadata()?;
            // Everybody may write to some spool directories, and a hard link does not tell who made it.
            let is_shared = || name.parent().and_then(|it| it.metadata().ok()).is_none_or(|it| it.mode() & 0o002 != 0);
            if !is_user(&entry.uid()) && entry.is_file() && entry.nlink() > 1 && is_shared() {
                return Ok(None);
            }
            link_owners.extend(Some(entry.uid()).filter(|uid| entry.is_symlink() && *uid != 0));
            owner =
                Some(if entry.is_symlink() && !is_user(&entry.uid()) { name.metadata()?.uid() } else { entry.uid() });
            if owner.as_ref().is_some_and(is_user) {
                break;
            }
        }
        let real = path.canonicalize()?;
        let found = real.metadata()?.uid();
        let is_own = owner.is_none_or(|owner| owner == found) && link_owners.iter().all(|uid| *uid == found);
        Ok(is_own.then_some((real, Owner(found))))
    }

    /// The text of a file directly in a home directory. `None` if everybody may write to it, or if it is a link to
    /// somebody else's file. The opened file is judged, since its name may change.
    ///
    /// # Errors
    /// As [`Self::text`].
    pub fn own_text(&self, home: &str, path: &str) -> io::Result<Option<String>> {
        let file = self.open(path)?;
        let (opened, entry) = (file.metadata()?, self.locate(path).symlink_metadata()?);
        let is_plain = (entry.dev(), entry.ino()) == (opened.dev(), opened.ino()) && opened.nlink() == 1;
        let is_own = is_plain || opened.uid() == self.locate(home).metadata()?.uid();
        (is_own && opened.mode() & 0o002 == 0).then(|| content(file)).transpose()
    }

    /// The text of a regular file.
    ///
    /// # Errors
    /// When it is unreadable, too large or not text.
    pub fn text(&self, path: &str) -> io::Result<String> {
        content(self.open(path)?)
    }

    fn open(&self, path: &str) -> io::Result<File> {
        // Opening a FIFO would block.
        let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
        Ok(File::from(rustix::fs::open(self.locate(path), flags, Mode::empty())?))
    }
}

fn content(file: File) -> io::Result<String> {
    if !file.metadata()?.is_file() {
        return Err(io::Error::other("not a regular file"));
    }

    let bytes = text_file::file_bytes(file, IMPORT_FILE_BYTES_MAX)?;
    text_file::refuse_binary(&bytes)?;
    // Postfix and Dovecot read bytes, so one old comment says nothing of the addresses and passwords on other lines.
    Ok(Text::decode(western_lines(&bytes).as_bytes())?.as_str().to_owned())
}
