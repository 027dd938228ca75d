//! Commands across connections: waits while the server throttles or is down, and logs in again after a failure.

use super::super::progress::print_line;
use super::super::source::Stop;
use super::backoff::{Backoff, CLOSED, REFUSED, THROTTLED, UNAVAILABLE};
use super::connection::Connection;
use super::controls::Controls;
use super::stand_ins::OtherFolders;
use super::{Credentials, ImapServer};
use std::fmt::Display;
use std::io;
use std::time::Duration;

/// See the module.
pub struct Session {
    pub(super) server: ImapServer,
    pub(super) controls: Controls,
    pub(super) other_folders: OtherFolders,
    /// Whether one of the user's own folders that is not below the inbox is left out.
    pub(super) has_excluded_beside_inbox: bool,
    /// Whether the server lists shared or other users' folders.
    pub(super) has_foreign_folders: bool,
    /// The failures of controls since the last progress. Once its time is up, no further message waits for them.
    pub(super) outage: Backoff,
    connection: Option<Connection>,
    has_logged_in: bool,
}

impl Session {
    /// Logs in.
    pub fn open(server: ImapServer) -> Result<Session, Stop> {
        let mut session = Session {
            server,
            controls: Controls::default(),
            other_folders: OtherFolders::default(),
            has_excluded_beside_inbox: false,
            has_foreign_folders: false,
            outage: Backoff::default(),
            connection: None,
            has_logged_in: false,
        };
        session.connection(&mut Backoff::default())?;
        Ok(session)
    }

    /// Runs commands that can be repeated. The inner error is a refusal, or a failure on every attempt.
    pub fn run<T>(&mut self, commands: impl FnMut(&mut Connection) -> io::Result<T>) -> Result<io::Result<T>, Stop> {
        self.run_with(Backoff::default(), commands)
    }

    /// The same with the attempts that `backoff` has left.
    pub fn run_with<T>(
        &mut self,
        mut backoff: Backoff,
        mut commands: impl FnMut(&mut Connection) -> io::Result<T>,
    ) -> Result<io::Result<T>, Stop> {
        loop {
            match commands(self.connection(&mut backoff)?) {
                Err(error) if error.kind() != REFUSED && self.recover(&error, &mut backoff)? => {}
                result => return Ok(result),
            }
        }
    }

    /// The connection, which is made if there is none.
    pub fn connection(&mut self, backoff: &mut Backoff) -> Result<&mut Connection, Stop> {
        let connection = self.take_connection(backoff)?;
        Ok(self.connection.insert(connection))
    }

    fn take_connection(&mut self, backoff: &mut Backoff) -> Result<Connection, Stop> {
        if let Some(connection) = self.connection.take() {
            return Ok(connection);
        }
        loop {
            match Connection::open(&self.server) {
                Ok(connection) => {
                    self.has_logged_in = true;
                    let login = (self.server.user.clone(), self.server.credentials.clone());
                    *self.server.run.working_login.lock() = Some(login);
                    return Ok(connection);
                }
                Err(error) => match self.before_reconnecting(&error, backoff) {
                    Some(wait) => self.pause(&error, wait),
                    None => return Err(self.stop(&error)),
                },
            }
        }
    }

    /// Closes the connection after a failure, and waits. Whether to try again; endless throttling ends the import.
    pub fn recover(&mut self, error: &io::Error, backoff: &mut Backoff) -> Result<bool, Stop> {
        self.connection = None;
        match backoff.after_command(error) {
            Some(wait) => self.pause(error, wait),
            None if error.kind() == THROTTLED => return Err(self.stop(&format!("{error}; try again later"))),
            None => return Ok(false),
        }
        if error.kind() != THROTTLED && backoff.is_last_attempt() {
            self.wait_for_controls()?;
        }
        Ok(true)
    }

    /// Waits while the server accepts logins but fails on everything, so that no message is blamed for an outage.
    fn wait_for_controls(&mut self) -> Result<(), Stop> {
        loop {
            // It is dropped in any case: a response may be unread.
            let mut connection = self.take_connection(&mut Backoff::default())?;
            let Err(error) = self.controls.check(&mut connection) else {
                self.outage = Backoff::default();
                return Ok(());
            };
            drop(connection);
            let Some(wait) = self.outage.during_outage(&error) else { return Ok(()) };
            self.pause(&error, wait);
        }
    }

    /// Ends the import.
    pub fn stop(&self, reason: &dyn Display) -> Stop {
        Stop::Source(format!("{}:{}: {reason}", self.server.host, self.server.port))
    }

    /// A wrong host name fails at once. A refused password is never repeated, which could lock the account.
    fn before_reconnecting(&self, error: &io::Error, backoff: &mut Backoff) -> Option<Duration> {
        let working_login = &self.server.run.working_login;
        let has_token = matches!(self.server.credentials, Credentials::TokenFile(_));
        match error.kind() {
            REFUSED => backoff.after_connecting(error).filter(|_| self.has_logged_in && has_token),
            THROTTLED => backoff.after_connecting(error),
            CLOSED if !self.has_logged_in => backoff.after_connecting(error),
            _ if !self.has_logged_in && self.admits_another_user() => backoff.after_another_login(),
            _ if self.has_logged_in || working_login.lock().is_some() => {
                let wait = backoff.during_outage(error);
                if wait.is_none() {
                    *working_login.lock() = None;
                }
                wait
            }
            UNAVAILABLE => backoff.after_connecting(error),
            _ => None,
        }
    }

    /// For a master user, Dovecot fails on a disabled or missing user as in an outage: with UNAVAILABLE, or silently.
    fn admits_another_user(&self) -> bool {
        let Some((user, credentials)) = self.server.run.working_login.lock().clone() else { return false };
        Connection::open(&ImapServer { user, credentials, ..self.server.clone() }).is_ok()
    }

    #[expect(clippy::disallowed_methods, reason = "another machine must recover; this thread has nothing else to do")]
    fn pause(&self, error: &io::Error, wait: Duration) {
        let shown = humantime::format_duration(Duration::new(wait.as_secs(), wait.subsec_millis() * 1_000_000));
        print_line(&format!("{}: {error}; reconnecting in {shown}", self.server.user));
        std::thread::sleep(wait);
    }
}
