//! The URLs of the service. Segments are compared decoded, so `ann%40example.org` and `ann@example.org` are one.

use crate::limits::dav::PATH_BYTES_MAX;
use model::AccountId;
use model::mailbox::journal::Kind;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use serde::{Deserialize, Serialize};

/// What an href encodes in a segment: the same as sabre/dav, which all clients are tested with.
const ENCODED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'@').remove(b':');

/// CalDAV or CardDAV.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Service {
    /// `/dav/calendars/`.
    Calendars,
    /// `/dav/addressbooks/`.
    AddressBooks,
}

/// How a path names an account.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum User {
    /// `A{hex}`, as in JMAP; it survives a rename.
    Id(AccountId),
    /// Any other segment, decoded and in the client's case.
    Address(String),
}

/// A collection in a home.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Segment {
    /// One of the user's own, by its decoded segment, which does not begin with `~`.
    Own(String),
    /// `~{owner}~{id}`.
    Shared {
        /// The account that has the collection.
        owner: AccountId,
        /// The collection's object id.
        id: String,
    },
    /// The scheduling inbox (RFC 6638 section 2.2); only among calendars.
    Inbox,
    /// The scheduling outbox (RFC 6638 section 2.1); only among calendars.
    Outbox,
    /// `~directory`, see [`super::directory`]; only among address books.
    Directory,
}

/// What a URL names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Path {
    /// `/dav/`, and `/`, where clients also ask for their principal.
    Root,
    /// `/dav/principals/`.
    Principals,
    /// `/dav/principals/{user}/`.
    Principal(User),
    /// `/dav/calendars/` or `/dav/addressbooks/`.
    Homes(Service),
    /// `…/{user}/`.
    Home(Service, User),
    /// `…/{user}/{collection}/`.
    Collection(Service, User, Segment),
    /// `…/{user}/{collection}/{name}`, with the decoded name.
    Resource(Service, User, Segment, String),
    /// `/dav/published/{owner}/{secret}.ics`, with the secret alone.
    Published(AccountId, String),
}

impl Service {
    /// The kind of its collections.
    pub fn collection_kind(self) -> Kind {
        match self {
            Service::Calendars => Kind::CALENDAR,
            Service::AddressBooks => Kind::ADDRESS_BOOK,
        }
    }

    /// The kind of its resources, outside the scheduling inbox.
    pub fn resource_kind(self) -> Kind {
        match self {
            Service::Calendars => Kind::EVENT,
            Service::AddressBooks => Kind::VCARD,
        }
    }

    /// The id of the collection that every account has.
    pub fn default_id(self) -> &'static str {
        match self {
            Service::Calendars => "calendar",
            Service::AddressBooks => "contacts",
        }
    }

    /// The `Content-Type` of its resources.
    pub fn content_type(self) -> &'static str {
        match self {
            Service::Calendars => "text/calendar; charset=utf-8",
            Service::AddressBooks => "text/vcard; charset=utf-8",
        }
    }

    fn segment(self) -> &'static str {
        match self {
            Service::Calendars => "calendars",
            Service::AddressBooks => "addressbooks",
        }
    }
}

impl User {
    fn parse(text: &str) -> User {
        parse_account(text).map_or_else(|| User::Address(text.to_owned()), User::Id)
    }

    fn encoded(&self) -> String {
        match self {
            User::Id(id) => account(*id),
            User::Address(address) => encode(address),
        }
    }
}

impl Segment {
    /// Reads a decoded segment. `None` if it begins with `~` and names no share.
    pub fn parse(service: Service, text: &str) -> Option<Segment> {
        Some(match (service, text, text.strip_prefix('~')) {
            (Service::Calendars, "inbox", _) => Segment::Inbox,
            (Service::Calendars, "outbox", _) => Segment::Outbox,
            (Service::AddressBooks, "~directory", _) => Segment::Directory,
            (_, _, None) => Segment::Own(text.to_owned()),
            (_, _, Some(share)) => {
                let (owner, id) = share.split_once('~')?;
                Segment::Shared { owner: parse_account(owner)?, id: id.to_owned() }
            }
        })
    }

    /// As it is written in an href.
    pub fn encoded(&self) -> String {
        match self {
            Segment::Own(name) => encode(name),
            Segment::Shared { owner, id } => format!("~{}~{}", account(*owner), encode(id)),
            Segment::Inbox => "inbox".to_owned(),
            Segment::Outbox => "outbox".to_owned(),
            Segment::Directory => "~directory".to_owned(),
        }
    }
}

impl Path {
    /// Reads a path as it was sent, or an absolute URL. A final `/`, a query and a fragment make no difference.
    pub fn parse(raw: &str) -> Option<Path> {
        let segments = path_of(raw)?.split('/').filter(|segment| !segment.is_empty());
        let decoded = segments.map(decode).collect::<Option<Vec<String>>>()?;
        let segments: Vec<&str> = decoded.iter().map(String::as_str).collect();
        let (service, rest) = match segments.as_slice() {
            [] | ["dav"] => return Some(Path::Root),
            ["dav", "principals"] => return Some(Path::Principals),
            ["dav", "principals", user] => return Some(Path::Principal(User::parse(user))),
            ["dav", "published", owner, file] => {
                return Some(Path::Published(parse_account(owner)?, file.strip_suffix(".ics")?.to_owned()));
            }
            ["dav", "calendars", rest @ ..] => (Service::Calendars, rest),
            ["dav", "addressbooks", rest @ ..] => (Service::AddressBooks, rest),
            _ => return None,
        };
        Some(match rest {
            [] => Path::Homes(service),
            [user] => Path::Home(service, User::parse(user)),
            [user, segment] => Path::Collection(service, User::parse(user), Segment::parse(service, segment)?),
            [user, segment, name] => {
                Path::Resource(service, User::parse(user), Segment::parse(service, segment)?, (*name).to_owned())
            }
            _ => return None,
        })
    }

    /// The encoded absolute path. That of a collection ends with `/`.
    pub fn href(&self) -> String {
        match self {
            Path::Root => "/dav/".to_owned(),
            Path::Principals => "/dav/principals/".to_owned(),
            Path::Principal(user) => format!("/dav/principals/{}/", user.encoded()),
            Path::Homes(service) => format!("/dav/{}/", service.segment()),
            Path::Home(service, user) => format!("/dav/{}/{}/", service.segment(), user.encoded()),
            Path::Collection(service, user, segment) => {
                format!("/dav/{}/{}/{}/", service.segment(), user.encoded(), segment.encoded())
            }
            Path::Resource(service, user, segment, name) => {
                format!("/dav/{}/{}/{}/{}", service.segment(), user.encoded(), segment.encoded(), encode(name))
            }
            Path::Published(owner, secret) => format!("/dav/published/{}/{}.ics", account(*owner), encode(secret)),
        }
    }

    /// Whose principal or home it is in.
    pub fn user(&self) -> Option<&User> {
        match self {
            Path::Principal(user) | Path::Home(_, user) => Some(user),
            Path::Collection(_, user, _) | Path::Resource(_, user, ..) => Some(user),
            Path::Root | Path::Principals | Path::Homes(_) | Path::Published(..) => None,
        }
    }

    /// The account that has a shared or published collection.
    pub fn owner(&self) -> Option<AccountId> {
        match self {
            Path::Collection(_, _, Segment::Shared { owner, .. })
            | Path::Resource(_, _, Segment::Shared { owner, .. }, _)
            | Path::Published(owner, _) => Some(*owner),
            _ => None,
        }
    }
}

/// A name as a segment of an href.
pub fn encode(name: &str) -> String {
    utf8_percent_encode(name, ENCODED).to_string()
}

/// A segment of an href as a name. `None` for what is no name: dot segments, control characters and invalid UTF-8.
pub fn decode(segment: &str) -> Option<String> {
    let name = percent_decode_str(segment).decode_utf8().ok()?;
    (name != "." && name != ".." && !name.contains(char::is_control)).then(|| name.into_owned())
}

/// The absolute path in a request target or URL, still encoded.
pub(crate) fn path_of(raw: &str) -> Option<&str> {
    let url = raw.split(['?', '#']).next().filter(|url| url.len() <= PATH_BYTES_MAX)?;
    if url.starts_with('/') {
        return Some(url);
    }
    let (_, rest) = url.split_once("://")?;
    Some(rest.find('/').and_then(|slash| rest.get(slash..)).unwrap_or("/"))
}

fn account(account: AccountId) -> String {
    format!("A{:x}", account.0)
}

fn parse_account(text: &str) -> Option<AccountId> {
    let id = AccountId(u64::from_str_radix(text.strip_prefix('A')?, 16).ok()?);
    (account(id) == text).then_some(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_path_survives_its_href() {
        for href in [
            "/dav/",
            "/dav/principals/",
            "/dav/principals/ann@example.org/",
            "/dav/addressbooks/",
            "/dav/calendars/A1f/",
            "/dav/calendars/A1f/inbox/",
            "/dav/addressbooks/A1f/~A2~contacts/",
            "/dav/addressbooks/A1f/~directory/",
            "/dav/calendars/A1f/work/a%2Fb%20%C3%A4%25%3F.ics",
            "/dav/published/A2/secret.ics",
        ] {
            assert_eq!(Path::parse(href).unwrap().href(), href);
            assert_eq!(Path::parse(&format!("https://example.org:8443{href}?export")), Path::parse(href));
        }
    }

    #[test]
    fn other_paths_name_nothing() {
        for rest in ["A1/../x", "A1/c/%2e%2e", "A1/c/a%00", "A1/c/%ff", "A1/c/d/e", "A1/~x", "A1/~A01~c"] {
            assert_eq!(Path::parse(&format!("/dav/calendars/{rest}")), None, "{rest}");
        }
        assert_eq!((Path::parse("/jmap"), Path::parse("dav/"), Path::parse("")), (None, None, None));
    }
}
