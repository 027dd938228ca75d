//! Mail of an account on an IMAP server. Folders are only examined: nothing there changes, no message becomes `\Seen`. When the connection
//! ends, it is made again and goes on with the same message.

mod backoff;
mod connection;
mod listing;
mod login;
mod messages;
mod session;
mod stream;
mod value;

use super::intake::too_large;
use super::report::Report;
use super::source::{Item, Source, SourceFolder, Stop, Take};
use backoff::Backoff;
use listing::Mailbox;
pub use login::{Credentials, read_token};
use mail::limits::MESSAGE_BYTES_MAX;
use messages::{Download, Interruption};
use session::Session;
use std::collections::VecDeque;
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
}

/// See the module.
pub struct ImapSource {
    session: Session,
    mailboxes: Vec<Mailbox>,
    /// UIDVALIDITY and UIDNEXT of the folder that was listed last.
    uids: Option<(u32, u32)>,
}

impl ImapSource {
    /// Logs in.
    ///
    /// # Errors
    /// Why that does not work.
    pub fn open(server: ImapServer) -> Result<ImapSource, Stop> {
        Ok(ImapSource { session: Session::open(server)?, mailboxes: Vec::new(), uids: None })
    }

    /// Selects the folder that was listed last, if the connection is new. The inner error is why that is impossible.
    fn reselect(&mut self, mailbox: &Mailbox) -> Result<Result<(), String>, Stop> {
        let uidvalidity = self.session.run(|connection| match connection.selected {
            Some(uidvalidity) => Ok(uidvalidity),
            None => Ok(connection.examine(mailbox)?.uidvalidity),
        })?;
        Ok(match uidvalidity {
            Ok(now) if self.uids.is_some_and(|(listed, _)| listed == now) => Ok(()),
            Ok(_) => Err("the server's UIDs have changed; run the command again to resume".to_owned()),
            Err(error) => Err(error.to_string()),
        })
    }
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
        Ok(items.unwrap_or_default())
    }

    fn uids(&self) -> Option<(u32, u32)> {
        self.uids
    }

    fn read(&mut self, folder: usize, items: &[Item], take: &mut Take<'_>) -> Result<(), Stop> {
        let Some(mailbox) = self.mailboxes.get(folder).cloned() else { return Ok(()) };
        let mut download = Download { folder: mailbox.folder.levels.join("/"), left: VecDeque::new(), take };
        for (uid, item) in items.iter().filter_map(|item| Some((item.uid?, item))) {
            download.left.push_back((uid, item));
            if item.bytes > MESSAGE_BYTES_MAX {
                download.give_up(download.left.len() - 1, too_large())?;
            }
        }
        let mut backoff = Backoff::default();
        while !download.left.is_empty() {
            self.reselect(&mailbox)?.map_err(|reason| self.session.stop(&format!("{}: {reason}", download.folder)))?;
            let before = download.left.len();
            let error = match download.run(self.session.connection(&mut backoff)?) {
                Ok(()) => break,
                Err(Interruption::Stop(stop)) => return Err(stop),
                Err(Interruption::Connection(error)) => error,
            };
            if download.left.len() < before {
                backoff = Backoff::default();
            }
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
