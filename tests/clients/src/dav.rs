//! A blocking CalDAV and CardDAV client, and a reader of multistatus responses. Paths are given and returned encoded.
//!
//! Every status is `Ok`: `dav.sync(path, "", None)?.multistatus()?` is an error unless it was 207.

use crate::http::Http;
pub use crate::http::Response;
use quick_xml::Reader;
use quick_xml::escape::resolve_xml_entity;
use quick_xml::events::Event;
use std::io;
use std::net::SocketAddr;

/// The prefixes that requests may use in the names of properties, to be put into a root element.
pub const NAMESPACES: &str = "xmlns:d=\"DAV:\" xmlns:cal=\"urn:ietf:params:xml:ns:caldav\" \
    xmlns:card=\"urn:ietf:params:xml:ns:carddav\" xmlns:cs=\"http://calendarserver.org/ns/\" \
    xmlns:ical=\"http://apple.com/ns/ical/\"";

/// A client of one server.
pub struct Dav {
    /// For [`Http::connect`].
    pub http: Http,
}

/// The condition of a PUT or DELETE.
#[derive(Clone, Copy, Debug)]
pub enum If<'a> {
    /// None.
    Always,
    /// `If-None-Match: *`.
    Absent,
    /// `If-Match` with this ETag, quotes included.
    Match(&'a str),
}

/// A response with 207 (RFC 4918 section 13).
#[derive(Clone, Debug, Default)]
pub struct Multistatus {
    /// In the server's order.
    pub entries: Vec<Entry>,
    /// Of a `sync-collection`; otherwise empty.
    pub token: String,
}

/// A `response` element.
#[derive(Clone, Debug, Default)]
pub struct Entry {
    /// As the server wrote it.
    pub href: String,
    /// Its own status. In a sync, 404 is a removed member, and 507 says that the list is cut, also without a limit.
    pub status: Option<u16>,
    /// Those with status 200.
    pub properties: Vec<Element>,
}

/// An XML element, known by its local name alone.
#[derive(Clone, Debug, Default)]
pub struct Element {
    /// Without prefix.
    pub name: String,
    /// The characters directly in it.
    pub text: String,
    /// The elements directly in it.
    pub children: Vec<Element>,
}

/// A user's default calendar on mailnode.
pub fn calendar(user: &str) -> String {
    format!("/dav/calendars/{user}/calendar/")
}

/// A user's default address book on mailnode.
pub fn address_book(user: &str) -> String {
    format!("/dav/addressbooks/{user}/contacts/")
}

impl Dav {
    /// Over any HTTP client.
    pub fn new(http: Http) -> Dav {
        Dav { http }
    }

    /// Of a user, with TLS.
    pub fn login(to: SocketAddr, user: &str, password: &str) -> Dav {
        Dav::new(Http::secure(to).login(user, password))
    }

    /// With any method.
    pub fn request(&mut self, method: &str, path: &str, headers: &[(&str, &str)], body: &[u8]) -> io::Result<Response> {
        self.http.request(method, path, headers, body)
    }

    /// With XML and a `Depth`.
    pub fn xml(&mut self, method: &str, path: &str, depth: u8, body: &str) -> io::Result<Response> {
        let depth = depth.to_string();
        let headers = [("Content-Type", "application/xml; charset=utf-8"), ("Depth", depth.as_str())];
        self.request(method, path, &headers, body.as_bytes())
    }

    /// GET.
    pub fn get(&mut self, path: &str) -> io::Result<Response> {
        self.request("GET", path, &[], b"")
    }

    /// Stores a vCard if the path ends in `.vcf`, and otherwise iCalendar.
    pub fn put(&mut self, path: &str, condition: If<'_>, body: impl AsRef<[u8]>) -> io::Result<Response> {
        let kind = if path.ends_with(".vcf") { "text/vcard; charset=utf-8" } else { "text/calendar; charset=utf-8" };
        let mut headers = vec![("Content-Type", kind)];
        headers.extend(condition.header());
        self.request("PUT", path, &headers, body.as_ref())
    }

    /// DELETE.
    pub fn delete(&mut self, path: &str, condition: If<'_>) -> io::Result<Response> {
        self.request("DELETE", path, condition.header().as_slice(), b"")
    }

    /// Asks for properties such as `d:getetag`.
    pub fn propfind(&mut self, path: &str, depth: u8, names: &[&str]) -> io::Result<Response> {
        self.xml("PROPFIND", path, depth, &format!("<d:propfind {NAMESPACES}>{}</d:propfind>", prop(names)))
    }

    /// All changes since a token: it continues after each 507. A member that changes meanwhile is listed once.
    pub fn changes(&mut self, path: &str, token: &str) -> io::Result<Multistatus> {
        let mut all = Multistatus { entries: Vec::new(), token: token.to_owned() };
        loop {
            let part = self.sync(path, &all.token, None)?.multistatus()?;
            if !all.continue_with(part) {
                return Ok(all);
            }
        }
    }

    /// One report of the changes since a token, which is empty at first, with their ETags (RFC 6578).
    pub fn sync(&mut self, path: &str, token: &str, limit: Option<usize>) -> io::Result<Response> {
        let limit = limit.map(|limit| format!("<d:limit><d:nresults>{limit}</d:nresults></d:limit>"));
        let since = format!("<d:sync-token>{}</d:sync-token><d:sync-level>1</d:sync-level>", escape(token));
        let asked = [since, limit.unwrap_or_default(), prop(&["d:getetag"])].concat();
        self.xml("REPORT", path, 0, &format!("<d:sync-collection {NAMESPACES}>{asked}</d:sync-collection>"))
    }

    /// The ETags and data of these members of a calendar (RFC 4791 section 7.9).
    pub fn multiget(&mut self, path: &str, hrefs: &[impl AsRef<str>]) -> io::Result<Response> {
        let mut asked = prop(&["d:getetag", "cal:calendar-data"]);
        asked.extend(hrefs.iter().map(|href| format!("<d:href>{}</d:href>", escape(href.as_ref()))));
        self.xml("REPORT", path, 1, &format!("<cal:calendar-multiget {NAMESPACES}>{asked}</cal:calendar-multiget>"))
    }

    /// The ETags and data of the events between two times such as `20270102T030405Z` (RFC 4791 section 7.8).
    pub fn events(&mut self, path: &str, start: &str, end: &str) -> io::Result<Response> {
        let asked = format!(
            "{}<cal:filter><cal:comp-filter name=\"VCALENDAR\"><cal:comp-filter name=\"VEVENT\">\
             <cal:time-range start=\"{start}\" end=\"{end}\"/></cal:comp-filter></cal:comp-filter></cal:filter>",
            prop(&["d:getetag", "cal:calendar-data"])
        );
        self.xml("REPORT", path, 1, &format!("<cal:calendar-query {NAMESPACES}>{asked}</cal:calendar-query>"))
    }
}

impl<'a> If<'a> {
    fn header(self) -> Option<(&'a str, &'a str)> {
        match self {
            If::Always => None,
            If::Absent => Some(("If-None-Match", "*")),
            If::Match(etag) => Some(("If-Match", etag)),
        }
    }
}

impl Response {
    /// An error unless the status is 207 and the XML is complete.
    pub fn multistatus(self) -> io::Result<Multistatus> {
        let root = Element::parse(&self.expect(207)?.text())?;
        let token = root.child("sync-token").map(|token| token.text.clone()).unwrap_or_default();
        let responses = root.children.into_iter().filter(|child| child.name == "response");
        Ok(Multistatus { entries: responses.map(Entry::of).collect(), token })
    }
}

impl Multistatus {
    /// Adds the next report of a sync, and returns whether it was cut.
    fn continue_with(&mut self, mut part: Multistatus) -> bool {
        let count = part.entries.len();
        part.entries.retain(|entry| entry.status != Some(507));
        let is_cut = part.entries.len() < count;
        self.entries.retain(|old| part.entries.iter().all(|new| new.href != old.href));
        self.entries.extend(part.entries);
        self.token = part.token;
        is_cut
    }
}

impl Entry {
    fn of(response: Element) -> Entry {
        let href = response.child("href").map(|href| href.text.trim().to_owned()).unwrap_or_default();
        let status = response.status();
        let found = response.children.into_iter().filter(|propstat| propstat.status() == Some(200));
        let lists = found.flat_map(|propstat| propstat.children).filter(|child| child.name == "prop");
        Entry { href, status, properties: lists.flat_map(|list| list.children).collect() }
    }

    /// The last segment of the href.
    pub fn name(&self) -> &str {
        self.href.trim_end_matches('/').rsplit('/').next().unwrap_or_default()
    }

    /// By its local name.
    pub fn property(&self, name: &str) -> Option<&Element> {
        self.properties.iter().find(|property| property.name == name)
    }

    /// The text of a property, such as `getetag` or `calendar-data`.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.property(name).map(|property| property.text.as_str())
    }
}

impl Element {
    /// The root of a document.
    pub fn parse(document: &str) -> io::Result<Element> {
        let mut reader = Reader::from_str(document);
        reader.config_mut().expand_empty_elements = true;
        let (mut parents, mut open) = (Vec::new(), Element::default());
        loop {
            match reader.read_event().map_err(io::Error::other)? {
                Event::Start(tag) => {
                    let name = tag.local_name().into_inner().to_owned();
                    parents.push(std::mem::replace(&mut open, Element { name, ..Element::default() }));
                }
                Event::End(_) => {
                    let closed = std::mem::replace(&mut open, parents.pop().unwrap_or_default());
                    if parents.is_empty() {
                        return Ok(closed);
                    }
                    open.children.push(closed);
                }
                Event::Text(text) => open.text.push_str(&text.xml10_content()),
                Event::CData(text) => open.text.push_str(&text.xml10_content()),
                Event::GeneralRef(name) => match name.resolve_char_ref().map_err(io::Error::other)? {
                    Some(character) => open.text.push(character),
                    None => open.text.push_str(resolve_xml_entity(&name).ok_or(io::ErrorKind::InvalidData)?),
                },
                Event::Eof => return Err(io::ErrorKind::UnexpectedEof.into()),
                _ => {}
            }
        }
    }

    /// The first of this name directly in it.
    pub fn child(&self, name: &str) -> Option<&Element> {
        self.children.iter().find(|child| child.name == name)
    }

    /// The first of this name at any depth.
    pub fn find(&self, name: &str) -> Option<&Element> {
        self.children.iter().find_map(|child| if child.name == name { Some(child) } else { child.find(name) })
    }

    fn status(&self) -> Option<u16> {
        self.child("status")?.text.split_whitespace().nth(1)?.parse().ok()
    }
}

fn prop(names: &[&str]) -> String {
    let names: Vec<String> = names.iter().map(|name| format!("<{name}/>")).collect();
    format!("<d:prop>{}</d:prop>", names.concat())
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_multistatus_gives_found_properties_and_removed_members() {
        let document = "<?xml version='1.0'?>\n<d:multistatus xmlns:d='DAV:'><d:response><d:href>/c/a.ics</d:href>\
            <d:propstat><d:prop><d:getetag>&quot;1&#34;</d:getetag></d:prop><d:status>HTTP/1.1 200 OK</d:status>\
            </d:propstat><d:propstat><d:prop><d:owner/></d:prop><d:status>HTTP/1.1 404 Not Found</d:status>\
            </d:propstat></d:response><response xmlns='DAV:'><href>/c/b.ics</href>\
            <status>HTTP/1.1 404 Not Found</status></response><d:sync-token>t</d:sync-token></d:multistatus>";
        let read = |body: &str| Response { status: 207, headers: Vec::new(), body: body.into() }.multistatus();
        let Multistatus { entries, token } = read(document).unwrap();
        let found: Vec<_> = entries.iter().map(|entry| (entry.name(), entry.status, entry.text("getetag"))).collect();
        assert_eq!(found, [("a.ics", None, Some("\"1\"")), ("b.ics", Some(404), None)]);
        assert!(token == "t" && entries[0].property("owner").is_none());
        assert!(read(document.trim_end_matches("</d:multistatus>")).is_err());
    }

    #[test]
    fn a_cut_sync_continues_and_the_later_change_counts() {
        let entry = |href: &str, status| Entry { href: href.into(), status, properties: Vec::new() };
        let cut = vec![entry("/c/a", None), entry("/c/b", None), entry("/c/", Some(507))];
        let mut all = Multistatus::default();
        assert!(all.continue_with(Multistatus { entries: cut, token: "1".into() }));
        assert!(!all.continue_with(Multistatus { entries: vec![entry("/c/a", Some(404))], token: "2".into() }));
        let found = Vec::from_iter(all.entries.iter().map(|entry| (entry.name(), entry.status)));
        assert_eq!(found, [("b", None), ("a", Some(404))]);
        assert_eq!(all.token, "2");
    }
}
