//! The messages of one folder, in order and without their bytes. All else in `cur`, `new` and `tmp` is reported.
//!
//! For keywords, Dovecot has letters in file names, and their meanings in `dovecot-keywords`. Courier has the directory
//! `courierimapkeywords`, with a list and a file for each later change.

use super::super::folder_labels::FolderLabels;
use super::super::record::short;
use super::super::report::Report;
use super::super::source::Item;
use super::beneath::Beneath;
use super::file_name::{FileName, SEPARATORS};
use super::folders::{PARTS, is_hidden};
use super::side_files::{UidList, lines};
use mail_core::limits::MESSAGE_BYTES_MAX;
use rustix::fs::{AtFlags, FileType, statat};
use rustix::io::Errno;
use std::cmp::Reverse;
use std::collections::HashMap;
use std::ffi::OsString;
use std::io::{self, Read};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// The file of a message.
pub struct Listed {
    /// `cur` or `new`.
    pub part: &'static str,
    /// Its name there.
    pub name: OsString,
    bytes: u64,
    /// UTC seconds; `None` when it was renamed or removed while the folder was listed.
    modified: Option<i64>,
    /// When it got its name, UTC seconds.
    changed: i64,
}

impl Listed {
    /// Its path, given that of its folder.
    pub fn path(&self, folder: &Path) -> PathBuf {
        folder.join(self.part).join(&self.name)
    }

    fn parsed(&self) -> FileName<'_> {
        FileName::parse(self.name.as_bytes())
    }
}

/// The messages and their files: by UID, and without one by the time in the name.
pub fn list(top: &Beneath, folder: &Path, uids: &UidList, report: &mut Report) -> (Vec<Item>, Vec<Listed>) {
    let files = files(top, folder, uids, report);
    let (keywords, mut labels) = (Keywords::read(top, folder, report), FolderLabels::default());
    let (mut items, mut previous, mut redated) = (Vec::with_capacity(files.len()), None, 0);
    for (at, file) in files.iter().enumerate() {
        let name = file.parsed();
        // Of two messages with one name, only the first can have its UID.
        let known = uids.get(name.unique).filter(|_| previous.replace(name.unique) != Some(name.unique));
        let date = name.received(file.modified.unwrap_or_else(|| chrono::Utc::now().timestamp()));
        redated += u64::from(Some(date) != file.modified);
        let mut id = blake3::Hasher::new();
        id.update(name.unique).update(&file.bytes.to_le_bytes()).update(&date.to_le_bytes());
        // Files with one name are neighbours, and only their bytes tell them apart.
        let neighbours = [at.wrapping_sub(1), at + 1].map(|at| files.get(at));
        if neighbours.into_iter().flatten().any(|other| other.parsed().unique == name.unique)
            && let Ok(content) = hash(top, &file.path(folder))
        {
            id.update(content.as_bytes());
        }
        items.push(Item {
            at,
            bytes: file.bytes,
            size: name.size.or(known.and_then(|known| known.size)),
            date: Some(date),
            labels: name.labels(&keywords, &mut labels),
            uid: known.map(|known| known.uid),
            id: Some(short(id.finalize())),
            hash: None,
        });
    }
    labels.report(&top.place(folder), report);
    if redated > 0 {
        report.note(top.place(folder), format!("dates taken from file names, as the file times are later: {redated}"));
    }
    (items, files)
}

fn files(top: &Beneath, folder: &Path, uids: &UidList, report: &mut Report) -> Vec<Listed> {
    let mut files = Vec::new();
    // `new` first: a message that moves to `cur` meanwhile is seen twice rather than never.
    for part in PARTS.into_iter().rev() {
        let found = read_part(top, folder, part, report);
        files.extend(top.or_report(&folder.join(part), found, report));
    }
    for name in top.list(&folder.join("tmp"), report) {
        report.leave_out(top.place(&folder.join("tmp").join(name)), "an unfinished delivery");
    }
    files.sort_by_cached_key(|file| {
        let name = file.parsed();
        let uid = uids.get(name.unique).map_or(u32::MAX, |known| known.uid);
        (uid, name.delivered, name.unique.to_vec(), file.part, Reverse((file.changed, file.name.len())))
    });
    // A second rsync without --delete leaves a message under its old flags too.
    files.dedup_by(|older, newer| {
        let is_copy = older.parsed().unique == newer.parsed().unique
            && match hash(top, &older.path(folder)) {
                Ok(older) => hash(top, &newer.path(folder)).is_ok_and(|newer| older == newer),
                Err(error) => error.kind() == io::ErrorKind::NotFound,
            };
        if is_copy {
            report.leave_out(top.place(&older.path(folder)), format!("an older copy of {}", newer.name.display()));
        }
        is_copy
    });
    files
}

fn read_part(top: &Beneath, folder: &Path, part: &'static str, report: &mut Report) -> io::Result<Vec<Listed>> {
    let (directory, mut files) = (top.directory(&folder.join(part))?, Vec::new());
    for name in Beneath::names(&directory)? {
        let file = Listed { part, name, bytes: 0, modified: None, changed: 0 };
        let place = || top.place(&file.path(folder));
        match statat(&directory, &file.name, AtFlags::SYMLINK_NOFOLLOW) {
            _ if is_hidden(&file.name) => report.leave_out(place(), "a hidden file"),
            Ok(stat) if FileType::from_raw_mode(stat.st_mode).is_dir() => {
                report.problem(place(), format!("a directory inside {part}; import it separately if it holds mail"));
            }
            Ok(stat) => {
                let bytes = u64::try_from(stat.st_size).unwrap_or_default();
                files.push(Listed { bytes, modified: Some(stat.st_mtime), changed: stat.st_ctime, ..file });
            }
            // Reading finds its new name, or reports it.
            Err(Errno::NOENT) => files.push(file),
            Err(error) => report.problem(place(), error.to_string()),
        }
    }
    Ok(files)
}

fn hash(top: &Beneath, path: &Path) -> io::Result<blake3::Hash> {
    Ok(blake3::Hasher::new().update_reader(top.file(path)?.take(MESSAGE_BYTES_MAX + 1))?.finalize())
}

/// See the module.
#[derive(Default)]
pub struct Keywords {
    by_letter: HashMap<char, String>,
    by_message: HashMap<Vec<u8>, Vec<Rc<str>>>,
}

impl Keywords {
    /// Of a folder. A conversion to Dovecot leaves Courier's files behind, so Dovecot's come first.
    pub fn read(top: &Beneath, folder: &Path, report: &mut Report) -> Keywords {
        let path = folder.join("dovecot-keywords");
        let by_letter = lines(top, &path, report).iter().filter_map(|line| letter(line)).collect();
        let mut keywords = Keywords { by_letter, by_message: HashMap::new() };
        if keywords.by_letter.is_empty() {
            keywords.read_courier(top, &folder.join("courierimapkeywords"), report);
        } else if keywords.by_letter.contains_key(&'z') {
            let text = "all 26 letters are in use; if Dovecot's index has more keywords, only an IMAP import gets them";
            report.note(top.place(&path), text);
        }
        keywords
    }

    /// The keyword of a letter in a file name.
    pub fn of_letter(&self, letter: char) -> Option<&str> {
        self.by_letter.get(&letter).map(String::as_str)
    }

    /// Courier's keywords by the unique part of a file name.
    pub fn of_message(&self, unique: &[u8]) -> impl Iterator<Item = &str> {
        self.by_message.get(unique).into_iter().flatten().map(|name| &**name)
    }

    fn read_courier(&mut self, top: &Beneath, directory: &Path, report: &mut Report) {
        let is_list = |name: &[u8]| SEPARATORS.iter().any(|colon| name.strip_suffix(b"list") == Some(colon.as_bytes()));
        let mut names = top.list(directory, report);
        names.sort_by_key(|name| (!is_list(name.as_bytes()), update(name.as_bytes()).0));
        for name in names {
            let path = directory.join(&name);
            let lines = lines(top, &path, report);
            if is_list(name.as_bytes()) {
                self.read_list(&lines, &top.place(&path), report);
            } else {
                self.by_message.insert(update(name.as_bytes()).1.to_vec(), keyword_names(&lines));
            }
        }
    }

    /// One keyword a line, an empty line, then `UNIQUE:0 2` for each message.
    fn read_list(&mut self, lines: &[Vec<u8>], place: &str, report: &mut Report) {
        let names = keyword_names(lines);
        let entry = |line: &[u8]| {
            let (unique, indexes) = std::str::from_utf8(line).ok()?.rsplit_once(':')?;
            let keywords = indexes.split_whitespace().map(|index| names.get(index.parse::<usize>().ok()?).cloned());
            Some((unique.as_bytes().to_vec(), keywords.collect::<Option<Vec<_>>>()?))
        };
        for (number, line) in (1..).zip(lines).skip(names.len()).filter(|(_, line)| !line.is_empty()) {
            match entry(line) {
                Some((unique, keywords)) => drop(self.by_message.insert(unique, keywords)),
                None => report.problem(place, format!("line {number} is damaged; its message loses its keywords")),
            }
        }
    }
}

/// `1 Work` gives the letter `b` its meaning.
fn letter(line: &[u8]) -> Option<(char, String)> {
    let line = String::from_utf8_lossy(line);
    let (number, name) = line.trim().split_once(char::is_whitespace)?;
    Some((('a'..='z').nth(number.parse().ok()?)?, name.trim().to_owned()))
}

fn keyword_names(lines: &[Vec<u8>]) -> Vec<Rc<str>> {
    lines.iter().take_while(|line| !line.is_empty()).map(|line| String::from_utf8_lossy(line).into()).collect()
}

/// The order and the message of a change: `.N.UNIQUE` by N, and last `UNIQUE`.
fn update(name: &[u8]) -> (u64, &[u8]) {
    let numbered = || {
        let mut parts = name.strip_prefix(b".")?.splitn(2, |byte| *byte == b'.');
        Some((std::str::from_utf8(parts.next()?).ok()?.parse().ok()?, parts.next()?))
    };
    numbered().unwrap_or((u64::MAX, name))
}
