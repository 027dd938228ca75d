//! Principals, homes and the properties of collections.

use super::*;
use crate::read::principal_terms;
use crate::testing::{BOB, CAT, event};
use crate::{Rights, Service};

const HOME: &str = "/dav/calendars/A1/";
const PRINCIPAL: &str = "/dav/principals/A1/";

#[test]
fn a_client_finds_the_default_collections_from_the_root() {
    let mut server = Server::new();
    let options = server.request(ANN, "OPTIONS", "/dav/", &[], "");
    assert!(header(&options, "dav").unwrap().contains("calendar-auto-schedule"));
    let root = propfind(&mut server, ANN, "/", "0", "<current-user-principal/>");
    assert_eq!(root.hrefs(), ["/"]);
    assert_eq!(root.links("/", "current-user-principal"), [PRINCIPAL]);

    let asked = "<C:calendar-home-set/><R:addressbook-home-set/><C:calendar-user-address-set/><C:schedule-inbox-URL/>";
    let principal = propfind(&mut server, ANN, "/dav/principals/Ann%40example.org", "1", asked);
    assert_eq!(principal.links("/", "calendar-home-set"), [HOME]);
    assert_eq!(principal.links("/", "addressbook-home-set"), ["/dav/addressbooks/A1/"]);
    assert_eq!(principal.links("/", "schedule-inbox-URL"), ["/dav/calendars/A1/inbox/"]);
    let addresses = principal.links("/", "calendar-user-address-set");
    assert_eq!(addresses, ["mailto:ann@example.org", "mailto:a.smith@example.org"]);

    assert_eq!(server.request(ANN, "MKCALENDAR", "/dav/calendars/A1/a/", &[], "").head.status, 201);
    let home = propfind(&mut server, ANN, HOME, "1", "<resourcetype/><I:calendar-color/>");
    assert_eq!(home.hrefs(), ["", "calendar/", "a/", "inbox/", "outbox/"].map(|child| format!("{HOME}{child}")));
    assert!(home.has("/calendar/", "resourcetype", "calendar") && !home.has("/inbox/", "resourcetype", "calendar"));
    assert_eq!(home.find("/calendar/", "calendar-color").unwrap().0, "HTTP/1.1 404 Not Found");
    let books = propfind(&mut server, ANN, "/dav/addressbooks/A1/", "1", "<R:supported-address-data/>");
    let versions = books.found(BOOK, "supported-address-data").elements().map(|it| it.attribute("version"));
    assert_eq!(Vec::from_iter(versions), [Some("3.0")]);
}

#[test]
fn propfind_has_allprop_propname_preferences_and_a_finite_depth() {
    let mut server = Server::new();
    let etag = put(&mut server, CALENDAR, "a.ics", &event("a", ""));
    let colour = xml("propertyupdate", "<set><prop><I:calendar-color>#FF0000FF</I:calendar-color></prop></set>");
    assert_eq!(server.request(ANN, "PROPPATCH", CALENDAR, &[], colour).head.status, 207);

    let all = Multistatus::of(&server.request(ANN, "PROPFIND", CALENDAR, &[("Depth", "infinity")], ""));
    assert_eq!(all.found(CALENDAR, "calendar-color").text(), "#FF0000FF");
    assert_eq!(all.found("a.ics", "getetag").text(), etag);
    assert!(all.find(CALENDAR, "sync-token").is_none() && all.find("a.ics", "displayname").is_none());
    let names = Multistatus::of(&server.request(ANN, "PROPFIND", CALENDAR, &[], xml("propfind", "<propname/>")));
    for (href, name) in [(CALENDAR, "sync-token"), (CALENDAR, "calendar-color"), ("a.ics", "getetag")] {
        assert!(names.found(href, name).children.is_empty());
    }

    let body = xml("propfind", "<prop><getetag/><unknown/></prop>");
    let headers = [("Depth", "1"), ("Brief", "t"), ("Prefer", "depth-noroot")];
    let brief = Multistatus::of(&server.request(ANN, "PROPFIND", CALENDAR, &headers, &body));
    assert_eq!(brief.names(), ["a.ics"]);
    assert!(brief.find("a.ics", "unknown").is_none());
    assert_refused(&server.request(ANN, "PROPFIND", HOME, &[("Depth", "infinity")], &body), 403, "finite-depth");
    for missing in ["/dav/calendars/A1/none/", "/dav/calendars/A1/calendar/none.ics"] {
        assert_eq!(server.request(ANN, "PROPFIND", missing, &[], &body).head.status, 404);
    }
    assert_refused(&server.request(BOB, "PROPFIND", CALENDAR, &[], &body), 403, "need-privileges");
}

#[test]
fn a_shared_calendar_is_in_the_guests_home_and_its_ctag() {
    let mut server = Server::new();
    let ctag = |server: &mut Server, user, path: &str| {
        propfind(server, user, path, "0", "<S:getctag/>").found(path, "getctag").text()
    };
    let home = "/dav/calendars/A2/";
    let alone = ctag(&mut server, BOB, home);
    let shared = server.share(ANN, Service::Calendars, "calendar", BOB, Some(Rights::Read));
    server.share(ANN, Service::Calendars, "calendar", CAT, Some(Rights::Write));
    let before = (ctag(&mut server, BOB, home), ctag(&mut server, ANN, CALENDAR));
    assert!(before.0 != alone && before.0 == ctag(&mut server, BOB, home));
    put(&mut server, CALENDAR, "a.ics", &event("a", ""));
    assert!(before.0 != ctag(&mut server, BOB, home) && before.1 != ctag(&mut server, ANN, CALENDAR));

    let asked = "<resourcetype/><owner/><current-user-privilege-set/><S:invite/><quota-used-bytes/>";
    for guest in [propfind(&mut server, BOB, home, "1", asked), propfind(&mut server, BOB, &shared, "0", asked)] {
        assert!(guest.has(&shared, "resourcetype", "shared"));
        assert_eq!(guest.links(&shared, "owner"), [PRINCIPAL]);
        // Thunderbird would show the calendar as writable.
        assert!(!guest.has(&shared, "current-user-privilege-set", "write-properties"));
        assert!(!String::from_utf8_lossy(&guest.found(&shared, "invite").document()).contains("cat@"));
        assert_eq!(guest.find(&shared, "quota-used-bytes").unwrap().0, "HTTP/1.1 404 Not Found");
    }
    let owner = propfind(&mut server, ANN, CALENDAR, "0", asked);
    assert!(owner.has(CALENDAR, "resourcetype", "shared-owner"));
    assert!(owner.has(CALENDAR, "current-user-privilege-set", "write"));
    assert_eq!(owner.found(CALENDAR, "invite").elements().count(), 2);
}

#[test]
fn principals_are_searched_matched_and_expanded() {
    let mut server = Server::new();
    let search = "<property-search><prop><displayname/></prop><match>BO</match></property-search>";
    // Python's caldav, with its properties beside `prop`.
    let python = xml("principal-property-search", &format!("{search}<prop/><displayname/><C:schedule-inbox-URL/>"));
    assert_eq!(principal_terms(&parse("REPORT", "/dav/", &[], python.as_bytes()).unwrap()), ["bo"]);
    let found = report(&mut server, ANN, "/dav/", &python);
    assert_eq!(found.hrefs(), ["/dav/principals/A2/"]);
    assert_eq!(found.found("/", "displayname").text(), "Bob");
    assert_eq!(found.find("/", "schedule-inbox-URL").unwrap().0, "HTTP/1.1 404 Not Found");

    let own = report(&mut server, ANN, "/dav/principals/", &xml("principal-match", "<self/>"));
    assert_eq!(own.hrefs(), [PRINCIPAL]);
    let set = server.request(ANN, "REPORT", "/dav/principals/", &[], xml("principal-search-property-set", ""));
    assert!(set.head.status == 200 && text(&set).contains("displayname"));

    let expand = xml("expand-property", "<property name='owner'><property name='displayname'/></property>");
    let expanded = report(&mut server, ANN, CALENDAR, &expand);
    let nested = Multistatus(expanded.found(CALENDAR, "owner").clone());
    assert_eq!(nested.found(PRINCIPAL, "displayname").text(), "Ann");
    assert_refused(&server.request(ANN, "REPORT", BOOK, &[], event_query(ETAG, "")), 403, "supported-report");
}
