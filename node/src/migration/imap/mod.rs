//! Mail of an account on an IMAP server. Folders are only examined: nothing there changes, no message becomes `\Seen`. When the connection
//! ends, it is made again and goes on with the same message.

mod connection;
mod listing;
mod messages;
mod stream;
mod value;

use super::intake::too_large;
use super::report::Report;
use super::source::{Item, Offer, Source, SourceFolder, Stop, Take, Taken};
use crate::limits::{IMPORT_RECONNECT_WAIT, IMPORT_RECONNECTS_MAX};
use connection::Connection;
use listing::Mailbox;
use mail::limits::MESSAGE_BYTES_MAX;
use std::io;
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
    /// Password.
    pub password: String,
}

/// See the module.
pub struct ImapSource {
    server: ImapServer,
    connection: Connection,
    mailboxes: Vec<Mailbox>,
    /// UIDVALIDITY of the folder that was listed last, and UIDs in the order of its items.
    uidvalidity: u32,
    uidnext: u32,
    uids: Vec<u32>,
}

impl ImapSource {
    /// Logs in.
    ///
    /// # Errors
    /// Why that does not work.
    pub fn open(server: ImapServer) -> Result<ImapSource, Stop> {
        let connection = Connection::open(&server).map_err(|error| failed(&server, &error))?;
        Ok(ImapSource { server, connection, mailboxes: Vec::new(), uidvalidity: 0, uidnext: 0, uids: Vec::new() })
    }

    /// Connects again, a few times, and selects the same folder.
    fn reconnect(&mut self, folder: usize, reason: &io::Error) -> Result<(), Stop> {
        let Some(mailbox) = self.mailboxes.get(folder) else { return Ok(()) };
        let (mut wait, mut last) = (IMPORT_RECONNECT_WAIT, reason.to_string());
        for _ in 0..IMPORT_RECONNECTS_MAX {
            let selected = Connection::open(&self.server).and_then(|mut connection| {
                let uidvalidity = connection.examine(mailbox)?.uidvalidity;
                Ok((connection, uidvalidity))
            });
            match selected {
                Ok((connection, uidvalidity)) if uidvalidity == self.uidvalidity => {
                    self.connection = connection;
                    return Ok(());
                }
                Ok(_) => {
                    return Err(Stop::Source("the server's UIDs have changed; run the command again to resume".into()));
                }
                Err(error) => last = error.to_string(),
            }
            pause(wait);
            wait *= 2;
        }
        Err(failed(&self.server, &last))
    }

    /// Runs commands, and once more on a new connection if the old one has ended. `Other` is what the server refuses.
    fn retry<T>(&mut self, run: impl Fn(&mut Connection) -> io::Result<T>) -> io::Result<T> {
        match run(&mut self.connection) {
            Err(error) if error.kind() != io::ErrorKind::Other => {
                self.connection = Connection::open(&self.server)?;
                run(&mut self.connection)
            }
            result => result,
        }
    }
}

fn failed(server: &ImapServer, reason: &dyn std::fmt::Display) -> Stop {
    Stop::Source(format!("{}:{}: {reason}", server.host, server.port))
}

#[expect(
    clippy::disallowed_methods,
    reason = "another machine must come back; the command line has nothing else to do"
)]
fn pause(time: std::time::Duration) {
    std::thread::sleep(time);
}

impl Source for ImapSource {
    fn folders(&mut self, report: &mut Report) -> Result<Vec<SourceFolder>, Stop> {
        let listed = self.retry(Connection::mailboxes);
        let (mailboxes, problems) = listed.map_err(|error| failed(&self.server, &error))?;
        problems.into_iter().for_each(|problem| report.problem(problem.place, problem.reason));
        let folders = mailboxes.iter().map(|mailbox| mailbox.folder.clone()).collect();
        self.mailboxes = mailboxes;
        Ok(folders)
    }

    fn items(&mut self, folder: usize, report: &mut Report) -> Result<Vec<Item>, Stop> {
        let Some(mailbox) = self.mailboxes.get(folder).cloned() else { return Ok(Vec::new()) };
        let listed = self.retry(|connection| {
            let selected = connection.examine(&mailbox)?;
            let listed = if selected.messages == 0 { Vec::new() } else { connection.list_messages()? };
            Ok((selected, listed))
        });
        let (selected, listed) = match listed {
            Err(error) if error.kind() == io::ErrorKind::Other => {
                report.problem(mailbox.folder.levels.join("/"), error.to_string());
                return Ok(Vec::new());
            }
            listed => listed.map_err(|error| failed(&self.server, &error))?,
        };
        (self.uidvalidity, self.uidnext) = (selected.uidvalidity, selected.uidnext);
        let (uids, items) = listed.into_iter().enumerate().map(|(at, (uid, item))| (uid, Item { at, ..item })).unzip();
        self.uids = uids;
        Ok(items)
    }

    fn uids(&self) -> Option<(u32, u32)> {
        Some((self.uidvalidity, self.uidnext))
    }

    fn read(&mut self, folder: usize, items: &[Item], take: &mut Take<'_>) -> Result<(), Stop> {
        let name = self.mailboxes.get(folder).map(|mailbox| mailbox.folder.levels.join("/")).unwrap_or_default();
        let place = |uid: u32| format!("{name}, UID {uid}");
        let mut wanted = Vec::with_capacity(items.len());
        for item in items {
            let Some(uid) = self.uids.get(item.at) else { continue };
            if item.bytes > MESSAGE_BYTES_MAX {
                take(item, Offer { place: place(*uid), body: Err(too_large()) })?;
            } else {
                wanted.push((*uid, item));
            }
        }
        let (mut next, mut failures) = (0, 0);
        while next < wanted.len() {
            let (before, left) = (next, wanted.get(next..).unwrap_or_default());
            let Err(error) = self.connection.fetch(left, &mut next, &place, take)? else { return Ok(()) };
            failures = if next == before { failures + 1 } else { 0 };
            // A message at which the server fails each time must not stop the others.
            if failures == IMPORT_RECONNECTS_MAX
                && let Some((uid, item)) = wanted.get(next)
            {
                take(item, Offer { place: place(*uid), body: Err(error.to_string()) }).map(drop::<Taken>)?;
                (next, failures) = (next + 1, 0);
            }
            self.reconnect(folder, &error)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
