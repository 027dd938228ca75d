//! The keywords of a folder. Dovecot has letters in file names, and their meanings in `dovecot-keywords`. Courier has
//! the directory `courierimapkeywords`, with a list and a file for each later change.

use super::super::report::Report;
use super::beneath::Beneath;
use super::file_name::SEPARATORS;
use super::side_files::lines;
use std::collections::HashMap;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::rc::Rc;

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
