//! Commands across connections: waits while the server throttles, and logs in again when a connection ends.

use super::super::progress::print_line;
use super::super::source::Stop;
use super::backoff::{Backoff, CLOSED, REFUSED, THROTTLED, UNAVAILABLE};
use super::connection::Connection;
use super::{Credentials, ImapServer};
use std::fmt::Display;
use std::io;
use std::time::Duration;

/// See the module.
pub struct Session {
    server: ImapServer,
    connection: Option<Connection>,
    has_logged_in: bool,
}

impl Session {
    /// Logs in.
    pub fn open(server: ImapServer) -> Result<Session, Stop> {
        let mut session = Session { server, connection: None, has_logged_in: false };
        session.connection(&mut Backoff::default())?;
        Ok(session)
    }

    /// Runs commands that can be repeated. The inner error is a refusal, or a failure on every attempt.
    pub fn run<T>(&mut self, commands: impl Fn(&mut Connection) -> io::Result<T>) -> Result<io::Result<T>, Stop> {
        let mut backoff = Backoff::default();
        loop {
            match commands(self.connection(&mut backoff)?) {
                Err(error) if error.kind() != REFUSED && self.recover(&error, &mut backoff)? => {}
                result => return Ok(result),
            }
        }
    }

    /// The connection, which is made if there is none.
    pub fn connection(&mut self, backoff: &mut Backoff) -> Result<&mut Connection, Stop> {
        loop {
            match self.connection.take().map_or_else(|| Connection::open(&self.server), Ok) {
                Ok(connection) => {
                    self.has_logged_in = true;
                    return Ok(self.connection.insert(connection));
                }
                Err(error) => match backoff.after_connecting(&error).filter(|_| self.may_pass(&error)) {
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
        Ok(true)
    }

    /// Ends the import.
    pub fn stop(&self, reason: &dyn Display) -> Stop {
        Stop::Source(format!("{}:{}: {reason}", self.server.host, self.server.port))
    }

    /// A wrong host name fails at once. A refused password is never repeated, which could lock the account.
    fn may_pass(&self, error: &io::Error) -> bool {
        match error.kind() {
            THROTTLED | UNAVAILABLE | CLOSED => true,
            REFUSED => self.has_logged_in && matches!(self.server.credentials, Credentials::TokenFile(_)),
            _ => self.has_logged_in,
        }
    }

    #[expect(clippy::disallowed_methods, reason = "another machine must recover; this thread has nothing else to do")]
    fn pause(&self, error: &io::Error, wait: Duration) {
        print_line(&format!("{}: {error}; reconnecting in {}", self.server.user, humantime::format_duration(wait)));
        std::thread::sleep(wait);
    }
}
