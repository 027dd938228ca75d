//! Opens an aliases file or a list only if those who could choose its path may read it. The command runs as root, and
//! what it reads ends up in addresses. Postfix's local(8) likewise reads nested lists with the rights of the owner.

use rustix::fs::{CWD, Mode, OFlags, openat, readlinkat};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs::{File, Metadata};
use std::io;
use std::os::unix::ffi::OsStringExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// As in Linux: links may form a loop.
const LINKS_MAX: usize = 40;
/// A uid that owns nothing. It stands for those who may write to a file without owning it.
const ANYBODY: u32 = u32::MAX;

/// The users who have had a say in a path: owners of the files that include it, and of links on the way.
#[derive(Clone, Debug, Default)]
pub(super) struct Authors(BTreeSet<u32>);

impl Authors {
    /// Also gives the authors of the paths that the file names. Groups and ACLs grant nothing here.
    pub fn open(&self, path: &Path) -> io::Result<(File, Authors)> {
        let mut authors = self.clone();
        let (file, directories) = authors.walk(path)?;
        let opened = file.metadata()?;
        if !opened.is_file() {
            return Err(not_regular());
        }
        // A hard link does not tell who made it.
        if let Some(directory) = directories.last().filter(|_| opened.nlink() > 1) {
            authors.add_writers(directory);
        }
        let may = |uid: u32, entry: &Metadata, bit: u32| entry.uid() == uid || entry.mode() & bit != 0;
        let may_read = |uid: u32| may(uid, &opened, 0o004) && directories.iter().all(|it| may(uid, it, 0o001));
        if let Some(uid) = authors.0.iter().copied().find(|uid| !may_read(*uid)) {
            let who = if uid == ANYBODY { "other users".to_owned() } else { format!("uid {uid}") };
            let reason = format!("a list or link of {who} leads to it, but it is neither theirs nor readable by all");
            return Err(io::Error::new(io::ErrorKind::PermissionDenied, reason));
        }
        authors.add_writers(&opened);
        Ok((file, authors))
    }

    /// Whether the user has fewer rights than this process.
    fn add(&mut self, uid: u32) -> bool {
        let is_other = uid != 0 && uid != rustix::process::geteuid().as_raw();
        self.0.extend(is_other.then_some(uid));
        is_other
    }

    fn add_writers(&mut self, entry: &Metadata) {
        let writable = if self.add(entry.uid()) { 0o002 } else { 0o022 };
        self.0.extend((entry.mode() & writable != 0).then_some(ANYBODY));
    }

    /// The file and the directories on its way. It goes by descriptors, so nothing can be replaced once it was seen.
    fn walk(&mut self, path: &Path) -> io::Result<(File, Vec<Metadata>)> {
        let backwards = |path: &Path| Vec::from_iter(path.iter().rev().map(OsString::from));
        let look = OFlags::PATH | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let mut at = File::from(openat(CWD, "/", look, Mode::empty())?);
        let (mut names, mut directories, mut links) = (backwards(&std::path::absolute(path)?), Vec::new(), 0);
        // The name of the root directory is `/`, for which `openat` ignores `at`.
        while let Some(name) = names.pop() {
            let next = File::from(openat(&at, name.as_os_str(), look, Mode::empty())?);
            let entry = next.metadata()?;
            if entry.is_symlink() {
                links += 1;
                if links > LINKS_MAX {
                    return Err(io::Error::other(format!("too many links (limit: {LINKS_MAX})")));
                }
                self.add(entry.uid());
                let target = readlinkat(&next, "", Vec::<u8>::new())?.into_bytes();
                names.extend(backwards(&PathBuf::from(OsString::from_vec(target))));
            } else if entry.is_file() && names.is_empty() {
                // A FIFO in its place would block.
                let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
                directories.push(at.metadata()?);
                return Ok((File::from(openat(&at, name.as_os_str(), flags, Mode::empty())?), directories));
            } else {
                directories.push(entry);
                at = next;
            }
        }
        Err(not_regular())
    }
}

fn not_regular() -> io::Error {
    io::Error::other("not a regular file")
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::{self, Permissions};
    use std::os::unix::fs::{PermissionsExt, lchown, symlink};

    #[test]
    fn nobody_has_a_file_read_that_is_closed_to_them() {
        let top = tempfile::tempdir_in("/tmp").unwrap();
        let path = |name: &str| top.path().join(name);
        fs::create_dir(path("closed")).unwrap();
        for (name, mode) in [("public", 0o644), ("secret", 0o600), ("shared", 0o664), ("closed/public", 0o644)] {
            fs::write(path(name), "ann\n").unwrap();
            fs::set_permissions(path(name), Permissions::from_mode(mode)).unwrap();
        }
        for (name, mode) in [("", 0o755), ("closed", 0o700)] {
            fs::set_permissions(path(name), Permissions::from_mode(mode)).unwrap();
        }
        symlink("secret", path("link")).unwrap();
        symlink("loop", path("loop")).unwrap();
        let opened = |authors: &Authors| {
            ["public", "secret", "link", "closed/public", "loop", "closed"].map(|it| authors.open(&path(it)).is_ok())
        };
        let (own, only_public) = (Authors::default(), [true, false, false, false, false, false]);
        assert_eq!(opened(&own), [true, true, true, true, false, false]);
        assert_eq!(opened(&own.open(&path("shared")).unwrap().1), only_public);
        // Only root can give files away.
        if rustix::process::geteuid().is_root() {
            lchown(path("link"), Some(4242), None).unwrap();
            lchown(path("public"), Some(4242), None).unwrap();
            assert_eq!(opened(&own), [true, true, false, true, false, false]);
            assert_eq!(opened(&own.open(&path("public")).unwrap().1), only_public);
        }
    }
}
