//! MKCALENDAR, MKCOL, PROPPATCH, and DELETE of collections.

use super::{BOOK, CALENDAR, CLUB, MEETING, WORK, assert_refused, setting};
use crate::collection;
use crate::limits::dav::{COLLECTIONS_MAX, DELETED_PER_STEP_MAX, STORED_PROPERTY_BYTES_MAX};
use crate::path::{Path, Segment, Service};
use crate::plan::Plan;
use crate::resource::Details;
use crate::testing::{ANN, Server, card, event, text};
use crate::xml::Name;
use model::Reply;
use model::mailbox::dav::{self, ResourceAction};
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction};
use protocols_ical::object::Object;
use serde_json::{Value, json};

#[test]
fn a_calendar_is_created_with_its_properties_or_not_at_all() {
    let mut server = Server::new();
    for (properties, condition) in [
        ("<displayname>W</displayname><getetag>x</getetag>", "cannot-modify-protected-property"),
        ("<C:calendar-timezone>nonsense</C:calendar-timezone>", "valid-calendar-data"),
        ("<resourcetype><collection/><S:subscribed/></resourcetype>", "valid-resourcetype"),
    ] {
        let response = server.request(ANN, "MKCALENDAR", WORK, &[], setting("C:mkcalendar", properties));
        assert_refused(&response, 403, condition);
        assert_refused(&response, 403, "<d:error xmlns");
        assert_refused(&server.request(ANN, "MKCOL", WORK, &[], setting("mkcol", properties)), 403, "mkcol-response");
    }
    assert_refused(&server.request(ANN, "MKCOL", WORK, &[], ""), 403, "valid-resourcetype");
    assert_refused(&server.request(ANN, "MKCALENDAR", CLUB, &[], ""), 403, "calendar-collection-location-ok");
    assert_eq!(server.anns(Service::Calendars).len(), 1);

    let properties = "<displayname>Work</displayname><I:calendar-color>blue</I:calendar-color>\
        <C:schedule-calendar-transp><C:transparent/></C:schedule-calendar-transp><C:calendar-timezone>\n\
        BEGIN:VCALENDAR\nBEGIN:VTIMEZONE\nTZID:Europe/Berlin\nEND:VTIMEZONE\nEND:VCALENDAR\n  </C:calendar-timezone>";
    let twin = server.planned(ANN, "MKCALENDAR", WORK, &[], "");
    assert_eq!(server.status(ANN, "MKCALENDAR", WORK, setting("C:mkcalendar", properties)), 201);
    assert!(server.is_stale(ANN, twin));
    let work = server.collection(ANN, Service::Calendars, "work");
    assert!(work.name == "Work" && work.is_transparent && work.timezone.is_some());
    assert_eq!(work.dead[&Name::apple("calendar-color").clark()].text(), "blue");
    for taken in [WORK, CALENDAR, "/dav/calendars/A1/inbox/"] {
        assert_eq!(server.status(ANN, "MKCALENDAR", taken, ""), 405);
    }
}

#[test]
fn collections_are_bounded() {
    let mut server = Server::new();
    for number in 1..COLLECTIONS_MAX {
        server.by_jmap(Kind::CALENDAR, number.to_string().as_bytes(), ObjectAction::Create("{}".into()));
    }
    assert_eq!(server.status(ANN, "MKCALENDAR", WORK, ""), 507);
}

#[test]
fn proppatch_changes_all_properties_or_none() {
    let mut server = Server::new();
    let mut patch = |properties: &str| {
        let response = server.request(ANN, "PROPPATCH", CALENDAR, &[], setting("propertyupdate", properties));
        assert_eq!(response.head.status, 207);
        (text(&response), server.collection(ANN, Service::Calendars, "calendar"))
    };
    let (answer, calendar) = patch("<displayname>Home</displayname><I:calendar-order/>");
    assert!(answer.contains("HTTP/1.1 200 OK") && calendar.name == "Home" && calendar.dead.len() == 1);
    let (answer, calendar) = patch("<displayname>Other</displayname><C:supported-calendar-component-set/>");
    assert!(answer.contains("403 Forbidden") && answer.contains("424 Failed") && calendar.name == "Home");
    let large = "x".repeat(STORED_PROPERTY_BYTES_MAX);
    let (answer, calendar) = patch(&format!("<I:large>{large}</I:large>"));
    assert!(answer.contains("507 Insufficient") && calendar.dead.len() == 1);
    let (_, calendar) = patch("</prop></set><remove><prop><I:calendar-order/></prop></remove><set><prop>");
    assert!(calendar.dead.is_empty());
}

#[test]
fn a_book_keeps_what_jmap_stores() {
    let mut server = Server::new();
    let book = json!({ "name": "Mine", "description": null, "sortOrder": 7, "isSubscribed": false });
    server.by_jmap(Kind::ADDRESS_BOOK, b"contacts", ObjectAction::Create(book.to_string().into()));
    let update = setting("propertyupdate", "<R:addressbook-description>All</R:addressbook-description>");
    assert_eq!(server.status(ANN, "PROPPATCH", BOOK, update), 207);
    let row = object::object(&server.rows, ANN, Kind::ADDRESS_BOOK, b"contacts").unwrap().unwrap();
    let expected = json!({ "name": "Mine", "description": "All", "sortOrder": 7, "isSubscribed": false, "dav": {} });
    assert_eq!(serde_json::from_slice::<Value>(&row.value).unwrap(), expected);
}

#[test]
fn a_home_keeps_the_me_card() {
    let (mut server, home) = (Server::new(), "/dav/addressbooks/ann@example.org/");
    let update = setting("propertyupdate", "<S:me-card><href>/me.vcf</href></S:me-card>");
    assert_eq!(server.status(ANN, "PROPPATCH", home, update), 207);
    let dead = collection::dead_properties(&server.store(ANN), &Path::parse(home).unwrap()).unwrap();
    assert_eq!(dead[&Name::calendarserver("me-card").clark()].child(&Name::dav("href")).unwrap().text(), "/me.vcf");
}

#[test]
fn a_collection_is_deleted_in_steps_and_without_mail() {
    let mut server = Server::furnished();
    assert_eq!(server.status(ANN, "PUT", &format!("{WORK}meeting"), event("meeting", MEETING)), 201);
    for uid in (0..=DELETED_PER_STEP_MAX).map(|number| number.to_string()) {
        assert_eq!(server.status(ANN, "PUT", &format!("{WORK}{uid}"), event(&uid, "")), 201);
        assert_eq!(server.status(ANN, "PUT", &format!("{CLUB}{uid}"), card(&uid, "A")), 201);
    }
    assert_eq!(server.planned(ANN, "DELETE", WORK, &[], "").transaction.resources.len(), DELETED_PER_STEP_MAX);
    let late = server.planned(ANN, "PUT", &format!("{WORK}late"), &[], &event("late", ""));
    assert_eq!([WORK, CLUB, WORK].map(|path| server.status(ANN, "DELETE", path, "")), [204, 204, 404]);
    assert!(server.is_stale(ANN, late) && server.contacts(ANN).is_empty());
    assert_eq!((dav::used_bytes(&server.rows, ANN).unwrap(), server.sent.len()), (0, 1));
    assert_refused(&server.request(ANN, "DELETE", CALENDAR, &[], ""), 403, "default-calendar-needed");
    for path in [BOOK, "/dav/calendars/A1/inbox/", "/dav/calendars/A1/outbox/", "/dav/calendars/A1/"] {
        assert_eq!(server.status(ANN, "DELETE", path, ""), 403);
    }
}

#[test]
fn a_collection_that_gains_a_member_is_not_destroyed() {
    let mut server = Server::furnished();
    let plans = [WORK, CLUB].map(|path| server.planned(ANN, "DELETE", path, &[], ""));
    assert_eq!(server.status(ANN, "PUT", &format!("{WORK}a"), event("a", "")), 201);
    server.by_jmap(Kind::CONTACT_CARD, b"card", ObjectAction::Create("{}".into()));
    for plan in plans {
        assert!(server.is_stale(ANN, plan));
    }
}

#[test]
fn nothing_is_hidden_for_want_of_a_collection_or_a_path() {
    let mut server = Server::furnished();
    server.by_jmap(Kind::CALENDAR, b"twin", ObjectAction::Create(r#"{"dav":{"path":"work"}}"#.into()));
    let mut orphan = server.planned(ANN, "PUT", &format!("{WORK}a"), &[], &event("a", ""));
    let ResourceAction::Put(resource) = &mut orphan.transaction.resources[0].action else { panic!("no put") };
    resource.collection = "gone".into();
    assert_eq!(server.commit(ANN, orphan), Reply::Done);
    let segments = Vec::from_iter(server.anns(Service::Calendars).into_iter().map(|it| it.segment));
    assert_eq!(segments, ["calendar", "work", "twin", "gone"].map(|segment| Segment::Own(segment.into())));
    assert_eq!(server.collection(ANN, Service::Calendars, "gone").name, "Restored");
    assert_eq!(server.status(ANN, "DELETE", "/dav/calendars/A1/gone/", ""), 204);
    assert_eq!(server.anns(Service::Calendars).len(), 3);
}

#[test]
fn an_inbox_item_is_deleted_without_mail() {
    let (mut server, mut plan, message) = (Server::new(), Plan::default(), event("a", MEETING));
    let (store, object) = (server.store(ANN), Object::parse(message.as_bytes()).unwrap());
    let inbox = collection::inbox(&store).unwrap();
    plan.put_event(&store, &inbox, "a.ics", None, &object, message.into(), &Details::default()).unwrap();
    assert_eq!(server.commit(ANN, plan), Reply::Done);
    assert_eq!([(); 2].map(|()| server.status(ANN, "DELETE", "/dav/calendars/A1/inbox/a.ics", "")), [204, 404]);
    assert!(server.sent.is_empty());
}
