//! Requests that change something, with sharing and import, against the server in memory.

mod collections;
mod guests;
mod imports;
mod resources;

use crate::collection::{self, Collection};
use crate::path::Service;
use crate::plan::Plan;
use crate::response::Response;
use crate::testing::{ANN, Server, header, parse, text};
use crate::{Step, write};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::{AccountId, Reply};

const CALENDAR: &str = "/dav/calendars/A1/calendar/";
const WORK: &str = "/dav/calendars/A1/work/";
const BOOK: &str = "/dav/addressbooks/A1/contacts/";
const CLUB: &str = "/dav/addressbooks/A1/club/";
const EVENT: &str = "/dav/calendars/A1/calendar/a.ics";
const CARD: &str = "/dav/addressbooks/A1/contacts/a.vcf";
const MEETING: &str = "ORGANIZER:mailto:ann@example.org\r\nATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:dan@example.net\r\n";

/// A request's body with a `DAV:set` of these properties.
fn setting(root: &str, properties: &str) -> String {
    format!(
        "<{root} xmlns='DAV:' xmlns:C='urn:ietf:params:xml:ns:caldav' xmlns:R='urn:ietf:params:xml:ns:carddav' \
         xmlns:I='http://apple.com/ns/ical/' xmlns:S='http://calendarserver.org/ns/'>\
         <set><prop>{properties}</prop></set></{root}>"
    )
}

#[track_caller]
fn assert_refused(response: &Response, status: u16, condition: &str) {
    assert_eq!(response.head.status, status, "{}", text(response));
    assert!(text(response).contains(condition), "{}", text(response));
}

impl Server {
    /// Ann also has the calendar `work` and the book `club`.
    fn furnished() -> Server {
        let mut server = Server::new();
        assert_eq!(server.status(ANN, "MKCALENDAR", WORK, ""), 201);
        let book = setting("mkcol", "<resourcetype><collection/><R:addressbook/></resourcetype>");
        assert_eq!(server.status(ANN, "MKCOL", CLUB, book), 201);
        server
    }

    fn status(&mut self, user: AccountId, method: &str, path: &str, body: impl AsRef<[u8]>) -> u16 {
        self.request(user, method, path, &[], body).head.status
    }

    fn content_of(&mut self, user: AccountId, path: &str) -> String {
        let response = self.request(user, "GET", path, &[], "");
        assert_eq!(response.head.status, 200, "{path}");
        text(&response)
    }

    fn etag_of(&mut self, user: AccountId, path: &str) -> String {
        header(&self.request(user, "GET", path, &[], ""), "etag").unwrap().to_owned()
    }

    fn transfer(&mut self, user: AccountId, method: &str, from: &str, to: &str) -> Response {
        self.request(user, method, from, &[("Destination", to)], "")
    }

    fn anns(&self, service: Service) -> Vec<Collection> {
        collection::own(&self.store(ANN), service).unwrap()
    }

    /// The plan of a request's next step, as another node would have it before it commits.
    fn planned(&self, user: AccountId, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Plan {
        let request = parse(method, path, headers, body.as_bytes()).unwrap();
        let context = self.gather(user, &request).unwrap();
        let (Step::Done(plan, _) | Step::More(plan)) =
            write(&self.store(context.owner.account), &context, &request).unwrap();
        plan
    }

    /// Changes an object of Ann's as JMAP does.
    fn by_jmap(&mut self, kind: Kind, id: &[u8], action: ObjectAction) {
        let changes =
            ObjectChanges { kind, if_in_state: None, changes: vec![ObjectChange { id: id.to_vec(), action }] };
        let reply = self.apply(MailboxCommand::Objects { account: ANN, changes });
        assert!(matches!(&reply, Reply::Objects { results, .. } if *results == [ObjectResult::Done]), "{reply:?}");
    }
}
