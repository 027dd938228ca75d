//! Finds the folders of a Maildir in both layouts, and reports what else is in it.
//!
//! Also finds the Maildir in a home directory, and names the mail that lies beside it.
//!
//! Files that are not messages of a folder are those of servers and desktops, and mail in the wrong place.

use super::super::folder_list::{FOLDER_LIST, MARK, PERSONAL};
use super::super::names;
use super::super::report::Report;
use super::beneath::Beneath;
use super::message::decompress;
use model::mailbox::name::INBOX;
use node_server::limits::{MAILDIR_DEPTH_MAX, MAILDIR_SNIFFED_BYTES};
use rustix::fs::{AtFlags, FileType, statat};
use rustix::io::Errno;
use std::ffi::OsStr;
use std::io::{self, Read};
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// The directories of a folder that hold its messages.
pub const PARTS: [&str; 2] = ["cur", "new"];

/// A folder that was found.
#[derive(Debug, PartialEq)]
pub struct Found {
    /// From the directory that the operator named.
    pub path: PathBuf,
    /// Its name.
    pub levels: Vec<String>,
    /// Files in `cur` and `new`.
    pub messages: u64,
}

/// The folders of the Maildir at this path, each before those in it.
pub fn find(top: &Beneath, maildir: &Path, report: &mut Report) -> Vec<Found> {
    let mut search = Search { top, report, found: Vec::new() };
    search.visit(maildir, &[]);
    search.found.sort_by(|one, other| one.levels.cmp(&other.levels));
    search.found
}

/// Whether a directory has `cur` or `new`. Archivers leave out the one that is empty.
pub fn is_folder(top: &Beneath, path: &Path) -> bool {
    PARTS.iter().any(|part| top.directory(&path.join(part)).is_ok())
}

struct Search<'a> {
    top: &'a Beneath,
    report: &'a mut Report,
    found: Vec<Found>,
}

impl Search<'_> {
    /// A directory that may be a folder and have others in it.
    fn visit(&mut self, path: &Path, levels: &[String]) {
        if path.components().count() > MAILDIR_DEPTH_MAX {
            return self.report.problem(self.top.place(path), "folders are nested too deeply");
        }
        let read = self.top.directory(path).and_then(|directory| Ok((Beneath::names(&directory)?, directory)));
        let (mut names, directory) = match read {
            Ok(read) => read,
            Err(error) => return self.report.problem(self.top.place(path), error.to_string()),
        };
        let has_parts = names.iter().any(|name| PARTS.iter().any(|part| name == part));
        if has_parts {
            let levels = if levels.is_empty() { vec![INBOX.to_owned()] } else { levels.to_vec() };
            let messages = PARTS.map(|part| self.count(&path.join(part))).iter().sum();
            self.found.push(Found { path: path.to_owned(), levels, messages });
            names.retain(|name| !["cur", "new", "tmp", "courierimapkeywords"].iter().any(|own| name == own));
        }
        // A script of an export can look like a message.
        if names.iter().any(|name| name == FOLDER_LIST) && !is_folder(self.top, &path.join(PERSONAL)) {
            names.retain(|name| name != PERSONAL);
        }
        names.sort();
        for name in &names {
            let path = path.join(name);
            let place = self.top.place(&path);
            match statat(&directory, name, AtFlags::SYMLINK_NOFOLLOW).map(|stat| FileType::from_raw_mode(stat.st_mode))
            {
                Ok(FileType::Directory) => self.visit(&path, &[levels, &self.levels(&path, name)].concat()),
                Ok(FileType::Symlink) if leads_to_directory(&directory, name) => {
                    self.report.problem(place, "is a symbolic link; import its target directory separately");
                }
                Ok(_) => match misplaced_mail(self.top, &path) {
                    Some(advice) => self.report.problem(place, advice),
                    None if has_parts && !is_state(name) => self.report.leave_out(place, "a file outside cur and new"),
                    None => {}
                },
                Err(Errno::NOENT) => {}
                Err(error) => self.report.problem(place, error.to_string()),
            }
        }
    }

    /// What a directory adds to the name of a folder.
    fn levels(&self, path: &Path, name: &OsStr) -> Vec<String> {
        let Some(dotted) = name.as_bytes().strip_prefix(b".") else { return vec![decode_level(name.as_bytes())] };
        match dotted.strip_suffix(b".directory") {
            // KMail keeps the children of `Work` in `.Work.directory`.
            Some(parent) if !is_folder(self.top, path) => vec![decode_level(parent)],
            _ => dotted.split(|byte| *byte == b'.').map(decode_level).collect(),
        }
    }

    fn count(&self, path: &Path) -> u64 {
        let names = self.top.directory(path).and_then(|directory| Beneath::names(&directory));
        names.map_or(0, |names| names.len() as u64)
    }
}

/// Dots separate levels, so Dovecot's plugin `listescape` writes one within a name as `\2e`.
pub(super) fn decode_level(name: &[u8]) -> String {
    names::decode_level(name).replace("\\2e", ".")
}

/// Nothing behind the link is read.
fn leads_to_directory(directory: &OwnedFd, name: &OsStr) -> bool {
    statat(directory, name, AtFlags::empty()).is_ok_and(|stat| FileType::from_raw_mode(stat.st_mode).is_dir())
}

/// Where servers keep the mail in a home directory, the likeliest first.
const USUAL: [&str; 7] = ["Maildir", ".maildir", "maildir", ".Maildir", "mail", "Mail", ".mail"];

/// The path of the Maildir from `top`: empty, unless that is a home directory.
pub fn locate(top: &Beneath, report: &mut Report) -> PathBuf {
    let exists = |path: PathBuf| top.directory(&path).is_ok();
    let has_inbox =
        |path: &Path| ["", "INBOX", "Inbox", "inbox", ".INBOX"].iter().any(|it| exists(path.join(it).join("cur")));
    let found = USUAL.iter().map(Path::new).find(|path| has_inbox(path) || is_folder(top, path));
    let Some(maildir) = found.filter(|_| !has_inbox(Path::new(""))) else { return PathBuf::new() };
    for name in top.list(Path::new(""), report).iter().map(Path::new).filter(|name| *name != maildir) {
        if holds_mail(top, name) {
            report.problem(top.place(name), format!("mail outside {}; import it separately", maildir.display()));
        }
    }
    maildir.to_owned()
}

/// Looks one level deep only: a home directory may hold millions of other files.
fn holds_mail(top: &Beneath, path: &Path) -> bool {
    // `.vacation.msg` only looks like a message.
    let is_mail_file = |path: &Path| !path.file_name().is_some_and(is_hidden) && misplaced_mail(top, path).is_some();
    let is_mail = |path: &Path| top.directory(&path.join("cur")).is_ok() || is_mail_file(path);
    let names = top.directory(path).and_then(|directory| Beneath::names(&directory)).unwrap_or_default();
    is_mail(path) || names.iter().any(|name| is_mail(&path.join(name)))
}

/// How the names of indexes and other state begin, after any dot.
const STATE: [&str; 10] = [
    FOLDER_LIST,
    MARK,
    "dovecot",
    "courier",
    "maildirfolder",
    "maildirsize",
    "subscriptions",
    "uidvalidity",
    "mbsyncstate",
    "isyncuidmap",
];

/// Whether a mail program keeps its state under this name.
fn is_state(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    STATE.iter().any(|state| name.trim_start_matches('.').starts_with(state))
}

/// Whether a file in `cur` or `new` is hidden, as `.DS_Store` and the partial copies of rsync are, or is from Windows.
pub fn is_hidden(name: &OsStr) -> bool {
    let bytes = name.as_encoded_bytes();
    bytes.starts_with(b".")
        || bytes.ends_with(b"Zone.Identifier")
        || ["Thumbs.db", "desktop.ini"].iter().any(|known| name.eq_ignore_ascii_case(known))
}

/// Whether a folder is Thunderbird's: it has no `new`, and keeps flags in the headers of `.eml` files.
pub fn is_thunderbirds(top: &Beneath, folder: &Path) -> io::Result<bool> {
    if top.directory(&folder.join("new")).is_ok() {
        return Ok(false);
    }
    let cur = folder.join("cur");
    let names = Beneath::names(&top.directory(&cur)?)?;
    let Some(name) = names.iter().find(|name| name.as_encoded_bytes().ends_with(b".eml")) else { return Ok(false) };
    let mut first = Vec::new();
    top.file(&cur.join(name))?.take(MAILDIR_SNIFFED_BYTES).read_to_end(&mut first)?;
    let has_flags = names.iter().any(|name| name.to_string_lossy().contains("2,"));
    Ok(!has_flags && first.split(|byte| *byte == b'\n').any(|line| line.starts_with(b"X-Mozilla-Status:")))
}

/// What to do with a file outside `cur` and `new`, if it holds mail.
fn misplaced_mail(top: &Beneath, path: &Path) -> Option<&'static str> {
    const MESSAGE: &str = "a message outside cur and new; move it into the cur directory of a folder";
    let mut first = Vec::new();
    let read =
        top.file(path).and_then(decompress).and_then(|it| it.take(MAILDIR_SNIFFED_BYTES).read_to_end(&mut first));
    if read.is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied) {
        return Some("may hold mail, but cannot be read: permission denied");
    }
    if first.starts_with(b"From ") {
        return Some("an mbox file; use `mailnode import mbox`");
    }
    let text = String::from_utf8_lossy(&first).to_ascii_lowercase();
    let mut header = text.lines().take_while(|line| line.contains(':') || line.starts_with([' ', '\t']));
    let fields = ["from:", "received:", "return-path:", "subject:", "message-id:"];
    header.any(|line| fields.iter().any(|field| line.starts_with(field))).then_some(MESSAGE)
}
