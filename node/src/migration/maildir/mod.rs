//! A Maildir as Dovecot, Courier and others keep it: folders as `.Name.Sub` (Maildir++) or as directories in each other (Dovecot's
//! `LAYOUT=fs`), with Dovecot's files beside. The owner of the mail may write there and is not trusted: symbolic links are not followed.

mod beneath;
mod file_name;
mod folders;
mod message;
mod side_files;

use super::report::Report;
use super::source::{Item, Offer, Source, SourceFolder, Stop, Take, Taken};
use beneath::Beneath;
use file_name::FileName;
use folders::{Found, find};
use rustix::fs::{AtFlags, FileType, statat};
use side_files::{Keywords, UidList};
use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// See the module.
pub struct MaildirSource {
    root: PathBuf,
    top: Beneath,
    folders: Vec<Found>,
    /// Messages of the folder that was listed last, in the order of its items.
    files: Vec<Listed>,
    /// UIDVALIDITY and UIDNEXT of that folder.
    uids: Option<(u32, u32)>,
    pop3_ids: Vec<(u32, String)>,
}

/// A message before it is read.
struct Listed {
    is_new: bool,
    name: OsString,
}

impl MaildirSource {
    /// A Maildir at this path.
    ///
    /// # Errors
    /// When it cannot be opened.
    pub fn open(root: &Path) -> Result<MaildirSource, Stop> {
        let top = Beneath::open(root).map_err(|error| Stop::Source(format!("{}: {error}", root.display())))?;
        Ok(MaildirSource {
            root: root.to_owned(),
            top,
            folders: Vec::new(),
            files: Vec::new(),
            uids: None,
            pop3_ids: Vec::new(),
        })
    }

    fn path(&self, folder: &Found, rest: &[&OsString]) -> String {
        let path = self.root.join(&folder.path);
        rest.iter().fold(path, |path, name| path.join(name)).display().to_string()
    }

    /// The messages in `cur` or `new` of a folder, with the numbers by which they are sorted.
    fn list(&self, folder: &Found, is_new: bool, uids: &UidList, keywords: &Keywords) -> io::Result<Vec<Sorted>> {
        let directory = self.top.directory(&folder.path.join(part(is_new)))?;
        let mut found = Vec::new();
        for name in Beneath::names(&directory)? {
            if name.as_bytes().starts_with(b".") {
                continue;
            }
            // One that is gone was moved or removed by its reader.
            let Ok(stat) = statat(&directory, &name, AtFlags::SYMLINK_NOFOLLOW) else { continue };
            if FileType::from_raw_mode(stat.st_mode) == FileType::Directory {
                continue;
            }
            let parsed = FileName::parse(name.as_bytes());
            let known = uids.get(parsed.unique);
            let item = Item {
                at: 0,
                bytes: u64::try_from(stat.st_size).unwrap_or_default(),
                size: parsed.size.or(known.and_then(|known| known.size)),
                date: Some(stat.st_mtime),
                labels: parsed.labels(keywords),
                uid: known.map(|known| known.uid),
            };
            let order = (known.map_or(u32::MAX, |known| known.uid), parsed.delivered, name.clone());
            found.push(Sorted { order, item, file: Listed { is_new, name } });
        }
        Ok(found)
    }
}

/// A message with its place among others: by UID; without one by the time in its name.
struct Sorted {
    order: (u32, u64, OsString),
    item: Item,
    file: Listed,
}

fn part(is_new: bool) -> &'static str {
    if is_new { "new" } else { "cur" }
}

impl Source for MaildirSource {
    fn folders(&mut self, report: &mut Report) -> Result<Vec<SourceFolder>, Stop> {
        self.folders = find(&self.top, &self.root, report);
        if self.folders.is_empty() {
            let root = self.root.display();
            let text = format!("{root} is not a Maildir: no cur and new directories in it or its subdirectories");
            return Err(Stop::Source(text));
        }
        let subscribed = side_files::subscriptions(&self.top);
        let folder = |found: &Found| SourceFolder {
            levels: found.levels.clone(),
            role: None,
            subscribed: subscribed.contains(&found.levels),
            messages: found.messages,
        };
        Ok(self.folders.iter().map(folder).collect())
    }

    fn items(&mut self, folder: usize, report: &mut Report) -> Result<Vec<Item>, Stop> {
        let Some(folder) = self.folders.get(folder) else { return Ok(Vec::new()) };
        let (uids, keywords) = (UidList::read(&self.top, &folder.path), Keywords::read(&self.top, &folder.path));
        let mut all = Vec::new();
        for is_new in [false, true] {
            match self.list(folder, is_new, &uids, &keywords) {
                Ok(found) => all.extend(found),
                // Programs that only read leave out what is empty.
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => report.problem(self.path(folder, &[&part(is_new).into()]), error.to_string()),
            }
        }
        all.sort_by(|one, other| one.order.cmp(&other.order));
        let (items, files) = all.into_iter().enumerate().map(|(at, it)| (Item { at, ..it.item }, it.file)).unzip();
        self.files = files;
        self.uids = uids.uidvalidity.map(|uidvalidity| (uidvalidity, uids.uidnext));
        self.pop3_ids = uids.pop3_ids;
        Ok(items)
    }

    fn pop3_ids(&self) -> &[(u32, String)] {
        &self.pop3_ids
    }

    fn uids(&self) -> Option<(u32, u32)> {
        self.uids
    }

    fn read(&mut self, folder: usize, items: &[Item], take: &mut Take<'_>) -> Result<(), Stop> {
        let Some(folder) = self.folders.get(folder) else { return Ok(()) };
        for item in items {
            let Some(file) = self.files.get(item.at) else { continue };
            let place = self.path(folder, &[&part(file.is_new).into(), &file.name]);
            let refuse = |place: String, reason: String, take: &mut Take<'_>| {
                take(item, Offer { place, body: Err(reason) }).map(drop)
            };
            let mut body = match message::open(&self.top, &folder.path, file) {
                Ok(body) => body,
                Err(error) => {
                    refuse(place, error.to_string(), take)?;
                    continue;
                }
            };
            if let Taken::Broken(error) = take(item, Offer { place: place.clone(), body: Ok(&mut body) })? {
                refuse(place, error.to_string(), take)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
