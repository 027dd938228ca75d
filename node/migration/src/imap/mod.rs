//! Mail of an account on an IMAP server. Folders are only examined: nothing there changes, no message becomes `\Seen`. When the connection
//! ends, it is made again and goes on with the same message.

mod backoff;
mod connection;
mod controls;
mod items;
mod listing;
mod login;
mod messages;
mod namespaces;
mod session;
mod stand_ins;
mod stream;
mod value;

use super::intake::too_large;
use super::record::{Hashes, short};
use super::report::Report;
use super::source::{Digest, Item, Source, SourceFolder, Stop, Take};
use backoff::Backoff;
use listing::Mailbox;
pub use login::{Credentials, read_token};
use mail_core::limits::MESSAGE_BYTES_MAX;
use messages::{Download, Interruption, Sizes};
use parking_lot::Mutex;
use session::Session;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;
pub use stream::{Certificate, Tls, Trust};

/// Where the mail is and how to log in.
#[derive(Clone)]
pub struct ImapServer {
    /// Its name or address.
    pub host: String,
    /// Its port.
    pub port: u16,
    /// How the connection is protected.
    pub trust: Trust,
    /// User name.
    pub user: String,
    /// What opens that user's mailbox.
    pub credentials: Credentials,
    /// What the accounts of one command share.
    pub run: ImapRun,
}

/// What the accounts of one command share.
#[derive(Clone, Default)]
pub struct ImapRun {
    /// The data directory, which keeps the hashes of downloaded messages.
    pub data: Option<PathBuf>,
    /// Folders that are left out with those below them, by their names on the server with `/` between levels.
    pub excluded: Vec<String>,
    /// Other users' and shared folders that are copied with those below them, named in the same way.
    pub included: Vec<String>,
    /// The last login that has succeeded since an outage was given up. Only with one is a new outage waited for.
    pub working_login: Arc<Mutex<Option<(String, Credentials)>>>,
}

/// See the module.
pub struct ImapSource {
    session: Session,
    mailboxes: Vec<Mailbox>,
    /// UIDVALIDITY and UIDNEXT of the folder that was listed last.
    uids: Option<(u32, u32)>,
    hashes: Hashes,
    sizes: Sizes,
    /// UIDs in that folder of items that are not mail.
    not_mail: BTreeSet<u32>,
}

impl ImapSource {
    /// Logs in.
    ///
    /// # Errors
    /// Why that does not work.
    pub fn open(server: ImapServer) -> Result<ImapSource, Stop> {
        let source = digest(&format!("{}\n{}\n{}", server.host.to_lowercase(), server.port, server.user));
        let hashes = Hashes::read(server.run.data.clone(), source);
        let session = Session::open(server)?;
        let sizes = Sizes::default();
        Ok(ImapSource { session, mailboxes: Vec::new(), uids: None, hashes, sizes, not_mail: BTreeSet::new() })
    }
}

/// An id from the text that identifies something.
fn digest(text: &str) -> Digest {
    short(blake3::hash(text.as_bytes()))
}

impl Source for ImapSource {
    fn folders(&mut self, report: &mut Report) -> Result<Vec<SourceFolder>, Stop> {
        self.mailboxes = self.session.mailboxes(report)?;
        Ok(self.mailboxes.iter().map(|mailbox| mailbox.folder.clone()).collect())
    }

    fn items(&mut self, folder: usize, report: &mut Report) -> Result<Vec<Item>, Stop> {
        let Some(mailbox) = self.mailboxes.get(folder) else { return Ok(Vec::new()) };
        let (selected, items) = self.session.messages(mailbox, report)?.unzip();
        self.uids = selected.map(|selected| (selected.uidvalidity, selected.uidnext));
        let mut items = items.unwrap_or_default();
        for item in &mut items {
            item.hash = item.id.and_then(|id| self.hashes.get(&id));
        }
        Ok(items)
    }

    fn is_in_use(&self) -> bool {
        true
    }

    fn may_prefix_inbox(&self) -> bool {
        !self.session.has_excluded_beside_inbox
    }

    fn has_foreign_folders(&self) -> bool {
        self.session.has_foreign_folders
    }

    fn report_left_out(&mut self, folder: usize, report: &mut Report) {
        let Some(mailbox) = self.mailboxes.get(folder) else { return };
        self.sizes.finish(&mailbox.folder.levels.join("/"), &mut self.hashes, report);
        for uid in std::mem::take(&mut self.not_mail) {
            report.leave_out(format!("{}, UID {uid}", mailbox.folder.levels.join("/")), stand_ins::NOT_MAIL);
        }
    }

    fn uids(&self) -> Option<(u32, u32)> {
        self.uids
    }

    fn read(&mut self, folder: usize, items: &[Item], take: &mut Take<'_>) -> Result<(), Stop> {
        let Some(mailbox) = self.mailboxes.get(folder).cloned() else { return Ok(()) };
        let Some((uidvalidity, _)) = self.uids else { return Ok(()) };
        let mut download = Download {
            folder: mailbox.folder.levels.join("/"),
            left: VecDeque::new(),
            take,
            hashes: &mut self.hashes,
            sizes: &mut self.sizes,
            starts_over: false,
            early: BTreeMap::new(),
            not_mail: self.session.other_folders.has(&mailbox.folder.levels).then_some(&mut self.not_mail),
        };
        for (uid, item) in items.iter().filter_map(|item| Some((item.uid?, item))) {
            download.left.push_back((uid, item));
            if item.bytes > MESSAGE_BYTES_MAX {
                download.give_up(download.left.len() - 1, too_large())?;
            }
        }
        let mut backoff = Backoff::default();
        while !download.left.is_empty() {
            let selected = self.session.run(|connection| connection.reselect(&mailbox, uidvalidity))?;
            selected.map_err(|error| self.session.stop(&format!("{}: {error}", download.folder)))?;
            let before = download.left.len();
            let result = download.run(self.session.connection(&mut backoff)?);
            if download.left.len() < before {
                (backoff, self.session.outage) = (Backoff::default(), Backoff::default());
            }
            let error = match result {
                Ok(()) => break,
                Err(Interruption::Stop(stop)) => return Err(stop),
                Err(Interruption::Connection(error)) => error,
            };
            // The operator may end the command while it waits.
            download.hashes.save();
            // A message at which the server fails each time must not stop the others.
            if !self.session.recover(&error, &mut backoff)? {
                download.give_up(0, error.to_string())?;
                backoff = Backoff::default();
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
