//! Imports of events and cards.

use super::{CALENDAR, EVENT, MEETING};
use crate::import::Imported::{self, Created, Elsewhere, Kept, Refused, Unchanged};
use crate::import::{self, Batch, Ensured, Item, Wanted};
use crate::path::Service;
use crate::testing::{ANN, Server, card, event, header};
use crate::xml::{Element, Name};
use model::Reply;
use model::limits::RESOURCES_PER_ENTRY_MAX;
use protocols_ical::file;

fn item(name: Option<&str>, text: String) -> Item {
    Item { name: name.map(str::to_owned), bytes: text.into() }
}

fn ensure(server: &mut Server, wanted: &Wanted) -> Ensured {
    let (plan, ensured) = import::ensure_collection(&server.store(ANN), Service::Calendars, wanted).unwrap();
    assert_eq!(server.commit(ANN, plan), Reply::Done);
    ensured
}

fn wanted(name: &str, segment: &str) -> Wanted {
    Wanted { name: Some(name.into()), segment: Some(segment.into()), properties: Vec::new() }
}

/// Into the default collection. Returns the results of each entry.
fn run(server: &mut Server, service: Service, mut items: &[Item]) -> Vec<Vec<Imported>> {
    let mut entries = Vec::new();
    while !items.is_empty() {
        let collection = server.collection(ANN, service, service.default_id());
        let (plan, results) = import::plan(&server.store(ANN), &collection, items).unwrap();
        assert!(!results.is_empty());
        assert_eq!(server.commit(ANN, plan), Reply::Done);
        items = &items[results.len()..];
        entries.push(results);
    }
    entries
}

#[test]
fn an_import_sends_no_mail_and_doubles_nothing() {
    let mut server = Server::new();
    let items = [
        item(Some("a.ics"), event("a", MEETING)),
        item(None, event("a", MEETING)),
        item(None, event("a", "SUMMARY:Other\r\n")),
        item(Some("a.ics"), event("b", "")),
        item(Some(".."), event("c", "").replace("VERSION:2.0", "VERSION:2.0\r\nMETHOD:PUBLISH")),
    ];
    assert_eq!(run(&mut server, Service::Calendars, &items), [[Created, Unchanged, Kept, Created, Created]]);
    let index = server.index;
    assert_eq!(run(&mut server, Service::Calendars, &items), [[Unchanged, Unchanged, Kept, Unchanged, Unchanged]]);
    assert_eq!((server.index, server.sent.len()), (index, 0));
    assert!(header(&server.request(ANN, "GET", EVENT, &[], ""), "schedule-tag").is_some());
    assert_eq!(server.content_of(ANN, EVENT), event("a", MEETING));
}

#[test]
fn cards_without_a_uid_are_not_doubled_and_bad_items_stop_nothing() {
    let mut server = Server::new();
    let bare = |name| item(None, card("", name).replace("UID:\r\n", ""));
    let items = [item(None, "nonsense".into()), bare("A"), bare("A"), bare("B"), item(None, card("c", "C"))];
    let results = run(&mut server, Service::AddressBooks, &items).concat();
    assert!(matches!(results.as_slice(), [Refused(_), Created, Unchanged, Created, Created]), "{results:?}");
    assert!(!run(&mut server, Service::AddressBooks, &items).concat().contains(&Created));
    assert_eq!(server.contacts(ANN).len(), 3);
}

#[test]
fn an_entry_is_bounded_by_count_and_bytes() {
    let events = |count: usize, pad: usize| {
        let more = format!("X-PAD:{}\r\n", "x".repeat(pad));
        Vec::from_iter((0..count).map(|uid| item(None, event(&uid.to_string(), &more))))
    };
    for items in [events(RESOURCES_PER_ENTRY_MAX + 1, 0), events(40, 30_000)] {
        let entries = run(&mut Server::new(), Service::Calendars, &items);
        assert_eq!((entries.len(), entries.concat()), (2, vec![Created; items.len()]));
    }
}

#[test]
fn an_import_stops_at_the_quota() {
    let mut server = Server::new();
    server.quota = Some(event("a", "").len() as u64 + 10);
    let items = [item(None, event("a", "")), item(None, event("b", ""))];
    let calendar = server.collection(ANN, Service::Calendars, "calendar");
    let (plan, results) = import::plan(&server.store(ANN), &calendar, &items).unwrap();
    assert_eq!((server.commit(ANN, plan), results), (Reply::Done, vec![Created]));
    assert_eq!(import::plan(&server.store(ANN), &calendar, &items[1..]).unwrap_err().status(), 507);
}

#[test]
fn a_collection_is_found_by_name_or_id_and_else_created() {
    let mut server = Server::new();
    let mut ensure = |name: Option<&str>| ensure(&mut server, &Wanted::named(name)).id;
    assert_eq!([ensure(None), ensure(Some("Calendar"))], ["calendar"; 2]);
    let id = ensure(Some("Holidays"));
    assert_eq!([ensure(Some("Holidays")), ensure(Some(&id))], [id.as_str(); 2]);
    let path = CALENDAR.replace("/calendar/", &format!("/{id}/a.ics"));
    assert_eq!(server.status(ANN, "PUT", &path, event("a", "")), 201);
}

#[test]
fn collections_of_another_server_are_known_by_their_segments() {
    let mut server = Server::new();
    let mut id = |name, segment| ensure(&mut server, &wanted(name, segment)).id;
    let ids = [id("Work", "a"), id("Work", "b"), id("Work", "inbox"), id("Work", "~x")];
    assert_eq!(std::collections::BTreeSet::from_iter(&ids).len(), ids.len());
    assert_eq!([id("Renamed", "a"), id("Work", "b"), id("Work", "inbox"), id("Work", "~x")], ids);
    assert_eq!(id("Private", "calendar"), "calendar");
    ensure(&mut server, &wanted("Later", "calendar"));
    assert_eq!(server.collection(ANN, Service::Calendars, "calendar").name, "Private");
}

#[test]
fn a_calendar_keeps_its_properties_through_a_file() {
    let (mut server, mut work) = (Server::new(), wanted("Work", "w"));
    work.properties = vec![
        Element::new(Name::caldav("calendar-timezone")).with_text("nonsense"),
        Element::new(Name::caldav("calendar-description")).with_text("Meetings"),
        Element::new(Name::apple("calendar-color")).with_text("#FF0000"),
    ];
    assert_eq!(ensure(&mut server, &work).refused, ["calendar-timezone"]);
    let head = import::header(&server.collection(ANN, Service::Calendars, "w")).write();
    work.properties.remove(0);
    assert_eq!(Wanted::of_file(&file::read(&head).header), work);
}

#[test]
fn a_later_export_changes_nothing_and_a_meeting_stays_in_one_calendar() {
    let mut server = Server::new();
    let items = [item(None, event("a", MEETING)), item(None, event("b", ""))];
    run(&mut server, Service::Calendars, &items);
    let later = event("a", MEETING).replace("DTSTAMP:2026", "DTSTAMP:2027").replace("Test", "Other");
    assert_eq!(run(&mut server, Service::Calendars, &[item(None, later)]), [[Unchanged]]);
    ensure(&mut server, &wanted("Work", "w"));
    let work = server.collection(ANN, Service::Calendars, "w");
    assert_eq!(import::plan(&server.store(ANN), &work, &items).unwrap().1, [Elsewhere("Calendar".into()), Created]);
}

#[test]
fn a_file_comes_in_batches_that_name_what_is_skipped() {
    let mut text: String = (0..=RESOURCES_PER_ENTRY_MAX).map(|uid| event(&uid.to_string(), "SUMMARY:A\r\n")).collect();
    text += &event("bad", "SUMMARY:Broken\r\nDUE:soon\r\n");
    let mut contents = file::read(text.as_bytes());
    let [first, second, end] = [(); 3].map(|()| Batch::of_file(&mut contents));
    let (first, second) = (first.unwrap(), second.unwrap());
    assert!(first.items.len() == RESOURCES_PER_ENTRY_MAX && first.skipped.is_empty() && end.is_none());
    assert_eq!(second.labels, ["\"A\" (UID 250)"]);
    assert_eq!(second.skipped, [("\"Broken\"".to_owned(), "the value of DUE is unreadable".to_owned())]);
}

#[test]
fn a_name_from_the_source_merges_nothing_and_a_doubtful_one_is_refused() {
    let mut server = Server::new();
    assert!(ensure(&mut server, &wanted("Calendar", "priv")).is_new);
    let doubtful = Wanted::named(Some("Calendar"));
    assert!(import::ensure_collection(&server.store(ANN), Service::Calendars, &doubtful).is_err());
}

#[test]
fn the_newer_version_in_a_file_wins() {
    let [old, new] = ["SEQUENCE:1\r\nSUMMARY:Old\r\n", "SEQUENCE:5\r\nSUMMARY:New\r\n"].map(|more| event("a", more));
    for text in [format!("{old}{new}"), format!("{new}{old}")] {
        let batch = Batch::of_file(&mut file::read(text.as_bytes())).unwrap();
        assert_eq!(batch.labels, ["\"New\" (UID a)"]);
        assert_eq!(batch.skipped[0].0, "\"Old\"");
    }
}

#[test]
fn control_characters_are_repaired_by_put_and_import() {
    let mut server = Server::new();
    let both = |text: &str| [(EVENT, event("a", &format!("SUMMARY:{text}\r\n"))), (super::CARD, card("a", text))];
    for ((path, sent), (_, stored)) in both("a\u{b}b\u{1}").into_iter().zip(both("a b")) {
        let response = server.request(ANN, "PUT", path, &[], sent);
        assert!(response.head.status == 201 && header(&response, "etag").is_none());
        assert_eq!(server.content_of(ANN, path), stored);
    }
    assert_eq!(run(&mut server, Service::AddressBooks, &[item(None, card("b", "a\u{c}b"))]), [[Created]]);
}

#[test]
fn a_card_is_found_under_its_uid_with_or_without_the_urn() {
    let mut server = Server::new();
    assert_eq!(run(&mut server, Service::AddressBooks, &[item(None, card("x", "A"))]), [[Created]]);
    let items = ["urn:uuid:x", "urn:uuid:y"].map(|uid| item(None, card(uid, "A")));
    assert_eq!(run(&mut server, Service::AddressBooks, &items).concat(), [Kept, Created]);
    assert_eq!(run(&mut server, Service::AddressBooks, &[item(None, card("y", "A"))]), [[Kept]]);
}

#[test]
fn the_export_of_an_event_with_a_private_mark_is_present() {
    let mut server = Server::new();
    let marked = event("a", "").replace("VERSION:2.0\r\n", "VERSION:2.0\r\nX-CALENDARSERVER-ACCESS:PRIVATE\r\n");
    assert_eq!(server.status(ANN, "PUT", EVENT, marked), 201);
    let export = server.content_of(ANN, CALENDAR);
    assert!(export.contains("CLASS:PRIVATE"));
    let batch = Batch::of_file(&mut file::read(export.as_bytes())).unwrap();
    assert_eq!(run(&mut server, Service::Calendars, &batch.items), [[Unchanged]]);
}
