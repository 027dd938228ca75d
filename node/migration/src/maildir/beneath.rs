//! Files and directories beneath one directory. No symbolic link on the way is followed, and only regular files are read: the command runs
//! as root, and the owner of the mail could name the files of others.

use super::super::owner::Owner;
use super::super::report::Report;
use rustix::fs::{CWD, Dir, Mode, OFlags, openat};
use std::ffi::OsString;
use std::fs::File;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::ffi::OsStringExt;
use std::path::{Component, Path, PathBuf};

/// See the module.
pub struct Beneath {
    directory: OwnedFd,
    root: PathBuf,
    owner: Option<Owner>,
}

const DIRECTORY: OFlags = OFlags::RDONLY.union(OFlags::DIRECTORY).union(OFlags::CLOEXEC);

impl Beneath {
    /// Everything beneath this directory, which may itself be a link.
    pub fn open(root: &Path) -> io::Result<Beneath> {
        Ok(Beneath { directory: openat(CWD, root, DIRECTORY, Mode::empty())?, root: root.to_owned(), owner: None })
    }

    /// Only this user's files. That also excludes hard links to those of others.
    pub fn owned_by(self, owner: Owner) -> io::Result<Beneath> {
        let directory = OwnedFd::from(owner.admit(File::from(self.directory))?);
        Ok(Beneath { directory, root: self.root, owner: Some(owner) })
    }

    /// A path from there as the report shows it.
    pub fn place(&self, path: &Path) -> String {
        self.root.join(path).components().as_path().display().to_string()
    }

    /// The names in a directory that may be missing. Any other failure is reported.
    pub fn list(&self, path: &Path, report: &mut Report) -> Vec<OsString> {
        self.or_report(path, self.directory(path).and_then(|directory| Beneath::names(&directory)), report)
    }

    /// What was read from a path that may be missing. Any other failure is reported.
    pub fn or_report<T>(&self, path: &Path, read: io::Result<Vec<T>>, report: &mut Report) -> Vec<T> {
        read.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                report.problem(self.place(path), error.to_string());
            }
            Vec::new()
        })
    }

    /// A directory by its path from there; the empty path is the directory itself.
    pub fn directory(&self, path: &Path) -> io::Result<OwnedFd> {
        let mut at = self.directory.try_clone()?;
        for component in path.components() {
            let Component::Normal(name) = component else { return Err(io::ErrorKind::InvalidInput.into()) };
            at = openat(&at, name, DIRECTORY | OFlags::NOFOLLOW, Mode::empty()).map_err(explained)?;
        }
        Ok(at)
    }

    /// A regular file by its path from there.
    pub fn file(&self, path: &Path) -> io::Result<File> {
        let name = path.file_name().ok_or(io::ErrorKind::InvalidInput)?;
        let directory = self.directory(path.parent().unwrap_or(Path::new("")))?;
        // Without O_NONBLOCK a named pipe would be waited for.
        let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let file = File::from(openat(&directory, name, flags, Mode::empty()).map_err(explained)?);
        let file = if let Some(owner) = self.owner { owner.admit(file)? } else { file };
        if file.metadata()?.is_file() { Ok(file) } else { Err(io::Error::other("not a regular file")) }
    }

    /// The names in a directory, without `.` and `..`.
    pub fn names(directory: &impl AsFd) -> io::Result<Vec<OsString>> {
        let mut names = Vec::new();
        for entry in Dir::read_from(directory)? {
            let name = entry?.file_name().to_bytes().to_vec();
            if name != b"." && name != b".." {
                names.push(OsString::from_vec(name));
            }
        }
        Ok(names)
    }
}

fn explained(error: rustix::io::Errno) -> io::Error {
    match error {
        rustix::io::Errno::LOOP => io::Error::other("is a symbolic link"),
        rustix::io::Errno::NOTDIR => io::Error::other("is a symbolic link or not a directory"),
        error => error.into(),
    }
}
