//! CalDAV requests for the default calendar of an account, each on a new connection to one node.

use super::outcome::{Outcome, of_broken, of_http};
use super::{Access, PASSWORD};
use crate::limits::CLIENT_SILENCE;
use clients::dav::{self, Dav, If, Multistatus, NAMESPACES, Response};
use clients::http::{Http, tls};
use std::io;
use std::os::unix::net::UnixStream;

/// An account on one node.
pub struct Calendar<'a> {
    /// The way to the nodes.
    pub access: &'a Access,
    /// Which node.
    pub node: usize,
    /// The address, which logs in.
    pub user: &'a str,
}

/// The response to `sync-collection` (RFC 6578).
pub struct Changes {
    /// The text of each changed event.
    pub events: Vec<String>,
    /// Continues after these changes.
    pub token: String,
    /// False if the limit or a concurrent change has cut the report.
    pub is_complete: bool,
}

impl Calendar<'_> {
    /// The ETag and the text of an event, if it exists.
    pub fn get(&self, name: &str) -> Outcome<Option<(String, String)>> {
        self.send(name, |dav, path| dav.get(path)).harmless().and_then(|found| match (found.status, found.etag()) {
            (200, Some(etag)) => Outcome::Ok(Some((etag.to_owned(), found.text()))),
            (404, _) => Outcome::Ok(None),
            (status, _) => Outcome::Fail(format!("HTTP {status}")),
        })
    }

    /// Replaces the version with this ETag, or creates the event.
    pub fn put(&self, name: &str, etag: Option<&str>, text: &str) -> Outcome<()> {
        let sent = self.send(name, |dav, path| dav.put(path, etag.map_or(If::Absent, If::Match), text));
        sent.and_then(|response| of_http(response.status))
    }

    /// The changes since a token, which is empty at first. `None` if the token is no longer valid.
    pub fn sync(&self, token: &str, limit: Option<usize>) -> Outcome<Option<Changes>> {
        let limit = limit.map(|count| format!("<d:limit><d:nresults>{count}</d:nresults></d:limit>"));
        let body = format!(
            "<d:sync-collection {NAMESPACES}><d:sync-token>{token}</d:sync-token><d:sync-level>1</d:sync-level>{}\
             <d:prop><cal:calendar-data/></d:prop></d:sync-collection>",
            limit.unwrap_or_default()
        );
        self.send("", |dav, path| dav.xml("REPORT", path, 0, &body)).harmless().and_then(|response| {
            if response.status == 403 && response.text().contains("valid-sync-token") {
                return Outcome::Ok(None);
            }
            match response.multistatus().map(changes) {
                Ok(Some(changes)) => Outcome::Ok(Some(changes)),
                Ok(None) => Outcome::Fail("an event is unavailable".to_owned()),
                Err(error) => Outcome::Fail(error.to_string()),
            }
        })
    }

    /// Every event, by as many reports as that takes. One that changes meanwhile may come twice.
    pub fn read_all(&self) -> Outcome<Option<Changes>> {
        let (mut events, mut token) = (Vec::new(), String::new());
        loop {
            let changes = match self.sync(&token, None) {
                Outcome::Ok(Some(changes)) => changes,
                other => return other,
            };
            events.extend(changes.events);
            token = changes.token;
            if changes.is_complete {
                return Outcome::Ok(Some(Changes { events, token, is_complete: true }));
            }
        }
    }

    fn send(&self, name: &str, request: impl FnOnce(&mut Dav, &str) -> io::Result<Response>) -> Outcome<Response> {
        let door = self.access.doors.door(self.node, "https");
        let dial = move || {
            let stream = UnixStream::connect(&door)?;
            stream.set_read_timeout(Some(CLIENT_SILENCE))?;
            stream.set_write_timeout(Some(CLIENT_SILENCE))?;
            tls(stream)
        };
        let mut client = Dav::new(Http::over("localhost", dial).login(self.user, PASSWORD));
        if client.http.connect().is_err() {
            return Outcome::Fail("no connection".to_owned());
        }
        match request(&mut client, &format!("{}{name}", dav::calendar(self.user))) {
            Ok(response) => Outcome::Ok(response),
            Err(error) => of_broken(&error),
        }
    }
}

/// `None` if a changed event comes without its text.
fn changes(Multistatus { entries, token }: Multistatus) -> Option<Changes> {
    let changed = entries.iter().filter(|entry| entry.status.is_none());
    let events = changed.map(|entry| entry.text("calendar-data").map(str::to_owned)).collect::<Option<_>>()?;
    Some(Changes { events, token, is_complete: entries.iter().all(|entry| entry.status != Some(507)) })
}
