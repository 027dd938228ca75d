//! Finds the folders of a Maildir in both layouts.

use super::super::names::decode_level;
use super::super::report::Report;
use super::beneath::Beneath;
use crate::limits::MAILDIR_DEPTH_MAX;
use model::mailbox::name::INBOX;
use rustix::fs::{AtFlags, FileType, statat};
use std::ffi::{OsStr, OsString};
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// A folder that was found.
#[derive(Debug, PartialEq)]
pub struct Found {
    /// From the root of the Maildir; empty for the inbox.
    pub path: PathBuf,
    /// Its name.
    pub levels: Vec<String>,
    /// Files in `cur` and `new`.
    pub messages: u64,
}

/// The folders below `top`, each before those in it. `root` is its path, for the report.
pub fn find(top: &Beneath, root: &Path, report: &mut Report) -> Vec<Found> {
    let mut search = Search { top, root, report, found: Vec::new() };
    search.look(Path::new(""), &[]);
    search.found.sort_by(|one, other| one.levels.cmp(&other.levels));
    search.found
}

struct Search<'a> {
    top: &'a Beneath,
    root: &'a Path,
    report: &'a mut Report,
    found: Vec<Found>,
}

impl Search<'_> {
    /// A directory that may be a folder and have others in it.
    fn look(&mut self, path: &Path, levels: &[String]) {
        let read = self.top.directory(path).and_then(|directory| Ok((Beneath::names(&directory)?, directory)));
        let (mut names, directory) = match read {
            Ok(read) => read,
            Err(error) => return self.report.problem(self.root.join(path).display().to_string(), error.to_string()),
        };
        if names.iter().any(|name| name == "cur" || name == "new") {
            let levels = if levels.is_empty() { vec![INBOX.to_owned()] } else { levels.to_vec() };
            let messages = ["cur", "new"].map(|part| self.count(&path.join(part))).iter().sum();
            self.found.push(Found { path: path.to_owned(), levels, messages });
        }
        if path.components().count() >= MAILDIR_DEPTH_MAX {
            return self.report.problem(self.root.join(path).display().to_string(), "folders are nested too deeply");
        }
        names.sort();
        for name in names.iter().filter(|name| !["cur", "new", "tmp"].iter().any(|part| name == part)) {
            self.look_below(&directory, path, name, levels);
        }
    }

    fn look_below(&mut self, directory: &OwnedFd, path: &Path, name: &OsString, levels: &[String]) {
        let Ok(stat) = statat(directory, name, AtFlags::SYMLINK_NOFOLLOW) else { return };
        let path = path.join(name);
        match FileType::from_raw_mode(stat.st_mode) {
            FileType::Directory => {}
            FileType::Symlink if leads_to_folder(directory, name) => {
                let reason = "is a symbolic link; import its target directory separately";
                return self.report.problem(self.root.join(path).display().to_string(), reason);
            }
            _ => return,
        }
        match name.as_bytes().strip_prefix(b".") {
            // Maildir++: the whole name in one directory, below the root only.
            Some(whole) if levels.is_empty() => {
                let levels: Vec<String> = whole.split(|byte| *byte == b'.').map(decode_level).collect();
                self.look(&path, &levels);
            }
            Some(_) => {}
            None => self.look(&path, &[levels, &[decode_level(name.as_bytes())]].concat()),
        }
    }

    fn count(&self, path: &Path) -> u64 {
        let names = self.top.directory(path).and_then(|directory| Beneath::names(&directory));
        names.map_or(0, |names| names.len() as u64)
    }
}

/// Whether a link leads to what would be a folder. Nothing in it is read.
fn leads_to_folder(directory: &OwnedFd, name: &OsStr) -> bool {
    statat(directory, Path::new(name).join("cur"), AtFlags::empty()).is_ok()
}
