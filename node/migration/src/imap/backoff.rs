//! Which failures of a server pass, and how long to wait for that. The kind of an error holds its class.

use cluster::runtime::Doubling;
use node_server::limits::outside::LONG_RETRY_TIMEOUT;
use node_server::limits::{
    IMPORT_RECONNECT_WAIT, IMPORT_RECONNECTS_MAX, IMPORT_RETRY_WAIT, IMPORT_THROTTLE_WAIT_MAX, IMPORT_THROTTLED_MAX,
};
use node_server::outside;
use std::io::{self, ErrorKind};
use std::time::Duration;

/// The server refuses a command, and would do so again.
pub const REFUSED: ErrorKind = ErrorKind::Other;
/// The server limits the rate of requests.
pub const THROTTLED: ErrorKind = ErrorKind::QuotaExceeded;
/// The server has a temporary failure.
pub const UNAVAILABLE: ErrorKind = ErrorKind::ResourceBusy;
/// The server has sent BYE, or has no session with the mailbox.
pub const CLOSED: ErrorKind = ErrorKind::ConnectionAborted;

/// The words of Microsoft 365, Gmail and others, in lower case. No response code means throttling.
const THROTTLING: [&str; 4] = ["is throttled", "[throttled]", "bandwidth limits", "rate limit"];
/// RFC 5530 section 3, and the words of Microsoft 365.
const TEMPORARY: [&str; 4] = ["[unavailable]", "[inuse]", "[limit]", "server unavailable"];
/// Microsoft 365 says this in passing, but also at each login to a mailbox that the user may not open.
const NOT_CONNECTED: &str = "but not connected";

/// A status response as an error of its class, without the tag.
pub fn classify(response: &[u8]) -> io::Error {
    let text = String::from_utf8_lossy(response);
    let text = text.trim_end().split_once(' ').map_or("", |(_, rest)| rest);
    let kind = match text.to_ascii_lowercase() {
        text if THROTTLING.iter().any(|words| text.contains(words)) => THROTTLED,
        text if TEMPORARY.iter().any(|words| text.contains(words)) => UNAVAILABLE,
        text if text.starts_with("bye") || text.contains(NOT_CONNECTED) => CLOSED,
        _ => REFUSED,
    };
    io::Error::new(kind, text)
}

/// The failures since the last progress.
#[derive(Default)]
pub struct Backoff {
    commands: u32,
    connections: u32,
    throttled: Duration,
    outage: Option<outside::Backoff>,
    has_seen_another_login: bool,
}

impl Backoff {
    /// For a command that is repeated only after throttling.
    pub fn without_retries() -> Backoff {
        Backoff { commands: IMPORT_RECONNECTS_MAX, ..Backoff::default() }
    }

    /// Whether the next failure of the command is final.
    pub fn is_last_attempt(&self) -> bool {
        self.commands + 1 == IMPORT_RECONNECTS_MAX
    }

    /// The pause before a failed command is repeated; `None` to give up.
    pub fn after_command(&mut self, error: &io::Error) -> Option<Duration> {
        (self.connections, self.outage) = (0, None);
        match error.kind() {
            THROTTLED => self.after_throttling(error),
            UNAVAILABLE => doubled(IMPORT_RECONNECT_WAIT, &mut self.commands),
            _ => doubled(IMPORT_RETRY_WAIT, &mut self.commands),
        }
    }

    /// The same after a failure to connect or log in that may be due to a wrong option or login.
    pub fn after_connecting(&mut self, error: &io::Error) -> Option<Duration> {
        match error.kind() {
            THROTTLED => self.after_throttling(error),
            _ => doubled(IMPORT_RECONNECT_WAIT, &mut self.connections),
        }
    }

    /// The same when another user has logged in after the failure. One more attempt covers an outage that just ended.
    pub fn after_another_login(&mut self) -> Option<Duration> {
        (!std::mem::replace(&mut self.has_seen_another_login, true)).then_some(IMPORT_RETRY_WAIT)
    }

    /// The same after a failure that only an outage explains.
    pub fn during_outage(&mut self, error: &io::Error) -> Option<Duration> {
        match error.kind() {
            THROTTLED => self.after_throttling(error),
            _ => self.outage.get_or_insert_with(|| outside::Backoff::new(LONG_RETRY_TIMEOUT)).pause(None),
        }
    }

    fn after_throttling(&mut self, error: &io::Error) -> Option<Duration> {
        let own = self.throttled.clamp(IMPORT_RECONNECT_WAIT, IMPORT_THROTTLE_WAIT_MAX);
        let wait = suggested(&error.to_string()).unwrap_or(own).max(IMPORT_RETRY_WAIT);
        self.throttled = self.throttled.saturating_add(wait);
        (self.throttled <= IMPORT_THROTTLED_MAX).then_some(wait)
    }
}

fn doubled(first: Duration, failures: &mut u32) -> Option<Duration> {
    *failures += 1;
    (*failures < IMPORT_RECONNECTS_MAX).then(|| Doubling::new(first, Duration::MAX).after(*failures - 1))
}

/// `Request is throttled. Suggested Backoff Time: 3000 milliseconds`
fn suggested(text: &str) -> Option<Duration> {
    text.split_once("Backoff Time:")?.1.split_whitespace().next()?.parse().ok().map(Duration::from_millis)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn waits_ms(response: &str) -> Vec<u128> {
        let (mut backoff, error) = (Backoff::default(), classify(response.as_bytes()));
        std::iter::from_fn(|| backoff.after_command(&error)).map(|wait| wait.as_millis()).collect()
    }

    #[test]
    fn waits_follow_the_server_and_come_to_an_end() {
        assert_eq!(waits_ms("M1 BAD Request is throttled. Suggested Backoff Time: 299961 milliseconds"), [299_961; 9]);
        let gmail = waits_ms("* BYE [OVERQUOTA] Account exceeded command or bandwidth limits.");
        assert_eq!((&gmail[..4], gmail.last()), (&[2_000, 2_000, 4_000, 8_000][..], Some(&300_000)));
        assert_eq!(waits_ms("M1 NO Server Unavailable. 15"), [2_000, 4_000, 8_000, 16_000]);
        assert_eq!(waits_ms("* BYE Connection closed. 14"), [100, 200, 400, 800]);
        assert_eq!(classify(b"M1 NO Mailbox doesn't exist: throttled").kind(), REFUSED);
    }

    #[test]
    fn an_outage_of_five_minutes_is_outlasted() {
        let (mut backoff, error) = (Backoff::default(), io::Error::from(ErrorKind::ConnectionRefused));
        let waited: Duration = std::iter::from_fn(|| backoff.during_outage(&error)).sum();
        assert!(waited > Duration::from_secs(5 * 60) && waited <= LONG_RETRY_TIMEOUT, "{waited:?}");
    }
}
