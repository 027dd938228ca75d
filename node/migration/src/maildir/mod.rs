//! A Maildir as Dovecot, Courier and others keep it: folders as `.Name.Sub` (Maildir++) or as directories in each other (Dovecot's
//! `LAYOUT=fs`), with Dovecot's files beside. The owner of the mail may write there and is not trusted: symbolic links are not followed.

mod beneath;
mod file_name;
mod folders;
mod listing;
mod lz4;
mod message;
mod side_files;
mod uidl_format;

pub use uidl_format::UidlFormat;

use super::folder_list::{self, FOLDER_LIST};
use super::owner::Owner;
use super::report::Report;
use super::source::{Item, Offer, Source, SourceFolder, Stop, Take, Taken};
use beneath::Beneath;
use folders::{Found, find};
use listing::Listed;
use model::mailbox::name::INBOX;
use side_files::UidList;
use std::path::Path;

/// See the module.
pub struct MaildirSource {
    top: Beneath,
    folders: Vec<Found>,
    /// Messages of the folder that was listed last, in the order of its items.
    files: Vec<Listed>,
    /// UIDVALIDITY and UIDNEXT of that folder.
    uids: Option<(u32, u32)>,
    pop3_ids: Vec<(u32, String)>,
    uidl_format: Option<UidlFormat>,
    has_folder_list: bool,
}

impl MaildirSource {
    /// The Maildir at this path, or in this home directory.
    ///
    /// # Errors
    /// When it cannot be opened.
    pub fn open(root: &Path) -> Result<MaildirSource, Stop> {
        MaildirSource::of(root, Beneath::open(root))
    }

    /// As [`Self::open`], for a path that a user can change. Reads only that user's files.
    ///
    /// # Errors
    /// Also when the directory is somebody else's.
    pub fn open_owned(root: &Path, owner: Owner) -> Result<MaildirSource, Stop> {
        MaildirSource::of(root, Beneath::open(root).and_then(|top| top.owned_by(owner)))
    }

    /// Computes the POP3 ids that Dovecot has not saved.
    pub(super) fn with_uidl_format(self, uidl_format: Option<UidlFormat>) -> MaildirSource {
        MaildirSource { uidl_format, ..self }
    }

    fn of(root: &Path, top: std::io::Result<Beneath>) -> Result<MaildirSource, Stop> {
        let top = top.map_err(|error| Stop::Source(format!("{}: {error}", root.display())))?;
        Ok(MaildirSource {
            top,
            folders: Vec::new(),
            files: Vec::new(),
            uids: None,
            pop3_ids: Vec::new(),
            uidl_format: None,
            has_folder_list: false,
        })
    }
}

impl Source for MaildirSource {
    fn is_in_use(&self) -> bool {
        true
    }

    fn folders(&mut self, report: &mut Report) -> Result<Vec<SourceFolder>, Stop> {
        let maildir = folders::locate(&self.top, report);
        self.folders = find(&self.top, &maildir, report);
        let root = self.top.place(&maildir);
        if self.folders.is_empty() {
            let text = format!("{root} is not a Maildir: no cur and new directories in it or its subdirectories");
            return Err(Stop::Source(text));
        }
        let homes = self.folders.iter().filter(|folder| folder.path.ends_with("Maildir")).count();
        if homes > 1 && !folders::is_folder(&self.top, &maildir) {
            return Err(Stop::Source(format!("{root} holds the Maildirs of {homes} users; name one of them")));
        }
        // What cannot be read is reported when the folder is listed.
        if let Some(found) =
            self.folders.iter().find(|it| folders::is_thunderbirds(&self.top, &it.path).unwrap_or(false))
        {
            let place = self.top.place(&found.path);
            return Err(Stop::Source(format!("{place} is a Thunderbird folder; use `mailnode import mbox`")));
        }
        let subscribed = side_files::subscriptions(&self.top, &maildir, &self.folders, report);
        let list = folder_list::read_if_present(self.top.file(&maildir.join(FOLDER_LIST)));
        let list = list.map_err(|error| Stop::Source(format!("{root}: {error}")))?;
        self.has_folder_list = !list.is_empty();
        let listed =
            |found: &Found| Some(folder_list::levels(list.get(found.path.strip_prefix(&maildir).ok()?.to_str()?)?));
        let folder = |found: &Found| SourceFolder {
            levels: listed(found).unwrap_or_else(|| found.levels.clone()),
            role: None,
            subscribed: subscribed.contains(&found.levels),
            messages: found.messages,
            ..SourceFolder::default()
        };
        Ok(self.folders.iter().map(folder).collect())
    }

    fn items(&mut self, folder: usize, report: &mut Report) -> Result<Vec<Item>, Stop> {
        let Some(folder) = self.folders.get(folder) else { return Ok(Vec::new()) };
        let uids = UidList::read(&self.top, &folder.path, report);
        let (items, files) = listing::list(&self.top, &folder.path, &uids, report);
        self.files = files;
        self.uids = uids.uidvalidity.map(|uidvalidity| (uidvalidity, uids.uidnext));
        self.pop3_ids = if folder.levels == [INBOX] { uids.pop3_ids(self.uidl_format.as_ref()) } else { Vec::new() };
        Ok(items)
    }

    fn has_exact_names(&self) -> bool {
        self.has_folder_list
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
            let place = self.top.place(&file.path(&folder.path));
            let refuse = |place: String, reason: String, take: &mut Take<'_>| {
                take(item, Offer { place, body: Err(reason) }).map(drop)
            };
            let mut body = match message::open(&self.top, &folder.path, file.part, &file.name) {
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
