//! Requests that change nothing, against the server in memory. Bodies follow what the named clients send.

mod discovery;
mod files;
mod queries;
mod sync;

use crate::testing::{ANN, MemoryStore, Server, header, parse, text};
use crate::{Cursor, Element, Error, Mirror, Name, Response, Store, read};
use bytes::Bytes;
use model::{AccountId, BodyRef, Read, codec};

const CALENDAR: &str = "/dav/calendars/A1/calendar/";
const BOOK: &str = "/dav/addressbooks/A1/contacts/";
const ETAG: &str = "<prop><getetag/></prop>";
const EVENT_DATA: &str = "<prop><getetag/><C:calendar-data/></prop>";
const CARD_DATA: &str = "<prop><getetag/><R:address-data/></prop>";

fn xml(root: &str, content: &str) -> String {
    format!(
        "<{root} xmlns='DAV:' xmlns:C='urn:ietf:params:xml:ns:caldav' xmlns:R='urn:ietf:params:xml:ns:carddav' \
         xmlns:I='http://apple.com/ns/ical/' xmlns:S='http://calendarserver.org/ns/'>{content}</{root}>"
    )
}

/// Stores a resource of Ann's, and returns its ETag.
#[track_caller]
fn put(server: &mut Server, collection: &str, name: &str, body: &str) -> String {
    let response = server.request(ANN, "PUT", &format!("{collection}{name}"), &[], body);
    assert!(matches!(response.head.status, 201 | 204), "{}", text(&response));
    header(&response, "etag").unwrap_or_default().to_owned()
}

fn propfind(server: &mut Server, user: AccountId, path: &str, depth: &str, properties: &str) -> Multistatus {
    let body = xml("propfind", &format!("<prop>{properties}</prop>"));
    Multistatus::of(&server.request(user, "PROPFIND", path, &[("Depth", depth)], body))
}

fn report(server: &mut Server, user: AccountId, path: &str, body: &str) -> Multistatus {
    Multistatus::of(&server.request(user, "REPORT", path, &[("Depth", "1")], body))
}

/// A `calendar-query` for events.
fn event_query(properties: &str, filter: &str) -> String {
    let filter = format!(
        "<C:comp-filter name='VCALENDAR'><C:comp-filter name='VEVENT'>{filter}</C:comp-filter></C:comp-filter>"
    );
    xml("C:calendar-query", &format!("{properties}<C:filter>{filter}</C:filter>"))
}

/// A property that makes a resource too large to be kept in its row.
fn padding() -> String {
    format!("X-PADDING:{}\r\n", "x".repeat(40_000))
}

#[track_caller]
fn assert_refused(response: &Response, status: u16, condition: &str) {
    assert_eq!(response.head.status, status, "{}", text(response));
    assert!(text(response).contains(condition), "{}", text(response));
}

struct Multistatus(Element);

impl Multistatus {
    #[track_caller]
    fn of(response: &Response) -> Multistatus {
        assert_eq!(response.head.status, 207, "{}", text(response));
        Multistatus(Element::parse(&response.body).unwrap())
    }

    fn hrefs(&self) -> Vec<String> {
        self.0.all(Name::dav("response")).map(|response| child_text(response, "href").unwrap()).collect()
    }

    /// The last segments of the hrefs, sorted.
    fn names(&self) -> Vec<String> {
        let mut names = Vec::from_iter(self.hrefs().iter().map(|href| href.rsplit('/').next().unwrap().to_owned()));
        names.sort();
        names
    }

    #[track_caller]
    fn response(&self, href_end: &str) -> &Element {
        let found = self.0.all(Name::dav("response")).find(|it| child_text(it, "href").unwrap().ends_with(href_end));
        found.expect("a response with this href")
    }

    /// The response's own status line.
    fn status(&self, href_end: &str) -> Option<String> {
        child_text(self.response(href_end), "status")
    }

    /// A property by its local name, with its status line.
    fn find(&self, href_end: &str, local: &str) -> Option<(String, &Element)> {
        self.response(href_end).all(Name::dav("propstat")).find_map(|propstat| {
            let property = propstat.child(&Name::dav("prop"))?.elements().find(|it| it.name.local == local)?;
            Some((child_text(propstat, "status")?, property))
        })
    }

    #[track_caller]
    fn found(&self, href_end: &str, local: &str) -> &Element {
        let (status, property) = self.find(href_end, local).expect("the property");
        assert_eq!(status, "HTTP/1.1 200 OK", "{local}");
        property
    }

    /// Whether a property has an element of this local name, at any depth.
    #[track_caller]
    fn has(&self, href_end: &str, local: &str, inside: &str) -> bool {
        fn contains(element: &Element, local: &str) -> bool {
            element.elements().any(|child| child.name.local == local || contains(child, local))
        }
        contains(self.found(href_end, local), inside)
    }

    /// The hrefs inside a property.
    #[track_caller]
    fn links(&self, href_end: &str, local: &str) -> Vec<String> {
        self.found(href_end, local).all(Name::dav("href")).map(Element::text).collect()
    }

    fn token(&self) -> String {
        child_text(&self.0, "sync-token").unwrap()
    }
}

fn child_text(element: &Element, local: &'static str) -> Option<String> {
    element.child(&Name::dav(local)).map(Element::text)
}

/// Ann's account on a node that cannot read its files.
struct WithoutFiles<'a>(MemoryStore<'a>);

impl Store for WithoutFiles<'_> {
    fn account(&self) -> AccountId {
        self.0.account()
    }

    fn rows(&self) -> &dyn Read {
        self.0.rows()
    }

    fn content(&self, body: &BodyRef) -> Result<Bytes, Error> {
        body.inline.clone().ok_or(Error::Unavailable)
    }

    fn random(&self) -> [u8; 16] {
        self.0.random()
    }

    fn room(&self) -> Result<Option<u64>, Error> {
        self.0.room()
    }

    fn mirror(&self, book: &str, existing: Option<&[u8]>, vcard: &[u8]) -> Result<Mirror, Error> {
        self.0.mirror(book, existing, vcard)
    }

    fn convert(&self, vcard: &[u8], is_version_4: bool) -> Option<Vec<u8>> {
        self.0.convert(vcard, is_version_4)
    }
}

fn without_files(server: &Server, method: &str, path: &str, body: &str) -> Response {
    let served = in_parts(server, &WithoutFiles(server.store(ANN)), method, path, body);
    served.map_or_else(|error| error.response(), |(response, _)| response)
}

/// Serves Ann with cursors that have crossed the network, and counts the parts.
fn in_parts(
    server: &Server,
    store: &dyn Store,
    method: &str,
    path: &str,
    body: &str,
) -> Result<(Response, usize), Error> {
    let (request, context) = (parse(method, path, &[], body.as_bytes())?, server.context(ANN, ANN));
    let first = read(store, &context, &request, None)?;
    let (mut response, mut next, mut parts) = (Response { head: first.head.unwrap(), body: first.body }, first.next, 1);
    while let Some(cursor) = next {
        let cursor: Cursor = codec::decode(&codec::encode(&cursor)).unwrap();
        let part = read(store, &context, &request, Some(&cursor))?;
        assert!(part.head.is_none());
        response.body.extend(part.body);
        (next, parts) = (part.next, parts + 1);
    }
    Ok((response, parts))
}
