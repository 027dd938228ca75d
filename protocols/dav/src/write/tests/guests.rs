//! Sharing, links, and what guests may change.

use super::{CALENDAR, CLUB, EVENT, WORK, assert_refused, setting};
use crate::collection::{self, Rights};
use crate::path::Service::{AddressBooks, Calendars};
use crate::sharing;
use crate::testing::{ANN, BOB, CAT, Server, TEAM, card, event, header, parse, shared_path};
use crate::xml::Name;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::sharing::Grantee;
use model::{AccountId, Reply};

fn alarm(minutes: u32) -> String {
    format!("BEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:-PT{minutes}M\r\nEND:VALARM\r\n")
}

fn share(instructions: &str) -> String {
    format!("<share xmlns='http://calendarserver.org/ns/' xmlns:D='DAV:'>{instructions}</share>")
}

fn names_for(server: &Server, guest: AccountId) -> Vec<String> {
    let shared = collection::list(&server.store(ANN), &server.context(guest, ANN), Calendars).unwrap();
    shared.into_iter().map(|collection| collection.name).collect()
}

#[test]
fn each_right_allows_its_changes_and_no_more() {
    use Rights::{FreeBusy, Read, Share, Write};
    let invite = share("<set><D:href>mailto:cat@example.org</D:href><read/></set>");
    for (rights, expected) in [
        (None, [409, 409, 404, 404]),
        (Some(FreeBusy), [403, 403, 403, 403]),
        (Some(Read), [403, 403, 403, 403]),
        (Some(Write), [201, 204, 204, 403]),
        (Some(Share), [201, 204, 204, 200]),
    ] {
        let mut server = Server::new();
        assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "")), 201);
        let url = server.share(ANN, Calendars, "calendar", BOB, rights);
        let statuses = [
            server.status(BOB, "PUT", &format!("{url}b.ics"), event("b", "")),
            server.status(BOB, "PUT", &format!("{url}a.ics"), event("a", "SUMMARY:Bob's\r\n")),
            server.status(BOB, "DELETE", &format!("{url}a.ics"), ""),
            server.status(BOB, "POST", &url, &invite),
        ];
        assert_eq!(statuses, expected, "{rights:?}");
        assert_eq!(names_for(&server, BOB).len(), usize::from(rights >= Some(Read)));
    }
}

#[test]
fn a_revoked_right_ends_the_plans_in_flight() {
    let mut server = Server::furnished();
    assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "")), 201);
    let url = server.share(ANN, Calendars, "calendar", BOB, Some(Rights::Share));
    let elsewhere = format!("{}a.ics", server.share(ANN, Calendars, "work", BOB, Some(Rights::Write)));
    let book = server.share(ANN, AddressBooks, "contacts", BOB, Some(Rights::Write));
    let plans = [
        server.planned(BOB, "PUT", &format!("{url}b.ics"), &[], &event("b", "")),
        server.planned(BOB, "PUT", &format!("{book}b.vcf"), &[], &card("b", "B")),
        server.planned(BOB, "DELETE", &format!("{url}a.ics"), &[], ""),
        server.planned(BOB, "COPY", &format!("{url}a.ics"), &[("Destination", elsewhere.as_str())], ""),
        server.planned(BOB, "PROPPATCH", &url, &[], &setting("propertyupdate", "<displayname>B</displayname>")),
        server.planned(BOB, "POST", &url, &[], &share("<set><D:href>mailto:cat@example.org</D:href></set>")),
    ];
    server.share(ANN, Calendars, "calendar", BOB, None);
    server.share(ANN, AddressBooks, "contacts", BOB, None);
    for plan in plans {
        assert!(server.is_stale(ANN, plan));
    }
}

#[test]
fn alarms_are_each_users_own() {
    let (mut server, owners) = (Server::new(), event("a", &alarm(5)).replace('\r', ""));
    assert_eq!(server.status(ANN, "PUT", EVENT, &owners), 201);
    let bobs = format!("{}a.ics", server.share(ANN, Calendars, "calendar", BOB, Some(Rights::Read)));
    let cats = format!("{}a.ics", server.share(ANN, Calendars, "calendar", CAT, Some(Rights::Write)));
    let before = server.etag_of(BOB, &bobs);
    let response = server.request(BOB, "PUT", &bobs, &[("If-Match", before.as_str())], event("a", &alarm(10)));
    assert_eq!((response.head.status, header(&response, "etag")), (204, None));
    assert_ne!(server.etag_of(BOB, &bobs), before);
    assert_eq!((server.content_of(ANN, EVENT), server.content_of(CAT, &cats)), (owners, event("a", "")));

    let lunch = |minutes| event("a", &format!("SUMMARY:Lunch\r\n{}", alarm(minutes)));
    assert_eq!(server.status(CAT, "PUT", &cats, lunch(15)), 204);
    let seen = [server.content_of(ANN, EVENT), server.content_of(BOB, &bobs), server.content_of(CAT, &cats)];
    assert_eq!(seen, [5, 10, 15].map(lunch));
    assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "")), 204);
    assert_eq!(server.content_of(BOB, &bobs), event("a", &alarm(10)));
    assert_eq!(server.status(BOB, "PUT", &bobs, event("a", &alarm(1).repeat(1000))), 507);
}

#[test]
fn a_guest_can_do_nothing_with_a_private_event() {
    let (mut server, private) = (Server::furnished(), event("a", "CLASS:PRIVATE\r\nSUMMARY:Doctor\r\n"));
    assert_eq!(server.status(ANN, "PUT", EVENT, &private), 201);
    let here = format!("{}a.ics", server.share(ANN, Calendars, "calendar", BOB, Some(Rights::Share)));
    let there = format!("{}a.ics", server.share(ANN, Calendars, "work", BOB, Some(Rights::Write)));
    assert!(!server.content_of(BOB, &here).contains("Doctor"));
    let hash = server.etag_of(ANN, EVENT);
    assert!(!server.etag_of(BOB, &here).contains(hash.trim_matches('"')), "it would confirm a guessed summary");
    assert_eq!(server.status(BOB, "PUT", &here, event("a", "")), 403);
    assert_eq!(server.status(BOB, "DELETE", &here, ""), 403);
    assert_eq!(["MOVE", "COPY"].map(|method| server.transfer(BOB, method, &here, &there).head.status), [403; 2]);
    assert_eq!(server.status(BOB, "PUT", &there, event("a", "")), 201);
    assert_eq!(["MOVE", "COPY"].map(|method| server.transfer(BOB, method, &there, &here).head.status), [403; 2]);
    assert_eq!(server.transfer(BOB, "MOVE", &here, "/dav/calendars/A2/calendar/a.ics").head.status, 403);
    assert_eq!(server.content_of(ANN, EVENT), private);
}

#[test]
fn a_guests_name_and_colour_are_its_own() {
    let mut server = Server::new();
    let url = server.share(ANN, Calendars, "calendar", BOB, Some(Rights::Read));
    let update = setting("propertyupdate", "<displayname>Ann's</displayname><I:calendar-color>red</I:calendar-color>");
    assert_eq!(server.status(BOB, "PROPPATCH", &url, update), 207);
    let bobs = collection::list(&server.store(ANN), &server.context(BOB, ANN), Calendars).unwrap().remove(0);
    assert!(bobs.name == "Ann's" && bobs.dead.contains_key(&Name::apple("calendar-color").clark()));
    let anns = server.collection(ANN, Calendars, "calendar");
    assert!(anns.name == "Calendar" && anns.dead.is_empty());
}

#[test]
fn a_guests_delete_removes_only_the_guest() {
    let mut server = Server::furnished();
    assert_eq!(server.status(ANN, "PUT", &format!("{WORK}a.ics"), event("a", "")), 201);
    let url = server.share(ANN, Calendars, "work", BOB, Some(Rights::Share));
    let team = share(&format!("<set><D:href>mailto:{TEAM}</D:href><read/></set>"));
    assert_eq!(server.status(ANN, "POST", WORK, team), 200);
    assert_eq!([(); 2].map(|()| server.status(BOB, "DELETE", &url, "")), [204, 404]);
    let work = server.collection(ANN, Calendars, "work");
    assert_eq!(sharing::grants(&server.store(ANN), &work).unwrap(), [(Grantee::Group(TEAM.into()), Rights::Read)]);
    assert_eq!((work.state.count, names_for(&server, BOB).len(), names_for(&server, CAT).len()), (1, 0, 1));
    server.share(ANN, Calendars, "work", BOB, Some(Rights::Read));
    assert_eq!(names_for(&server, BOB), ["work"]);
}

#[test]
fn apples_share_sets_and_removes_all_or_nothing() {
    let mut server = Server::new();
    let sharees =
        |server: &Server| sharing::sharees(&server.store(ANN), &server.collection(ANN, Calendars, "calendar")).unwrap();
    let bob = "<set><D:href>MAILTO:Bob@example.org</D:href><common-name>Bob</common-name><read-write/></set>";
    let request = parse("POST", CALENDAR, &[], share(bob).as_bytes()).unwrap();
    assert_eq!(sharing::named(&request), ["bob@example.org"]);
    for other in ["dan@example.net", "ann@example.org"] {
        let both = share(&format!("{bob}<set><D:href>mailto:{other}</D:href><read/></set>"));
        assert_refused(&server.request(ANN, "POST", CALENDAR, &[], both), 403, "");
        assert!(sharees(&server).is_empty());
    }
    assert_eq!(server.status(ANN, "POST", CALENDAR, share(bob)), 200);
    assert_eq!(sharees(&server), [("bob@example.org".to_owned(), Rights::Write)]);
    let row = object::objects(&server.rows, ANN, Kind::DAV_SHARING, None, 1).unwrap().remove(0).1;
    assert_eq!(sharing::readers(&row.value), [Grantee::Account(BOB)]);
    let removal = share("<remove><D:href>mailto:bob@example.org</D:href></remove>");
    assert_eq!(server.status(ANN, "POST", CALENDAR, removal), 200);
    assert!(sharees(&server).is_empty());
}

#[test]
fn a_link_ends_when_it_is_replaced_or_withdrawn() {
    let mut server = Server::furnished();
    let work = server.collection(ANN, Calendars, "work");
    let [first, second] = [(); 2].map(|()| {
        let (plan, secret) = sharing::publish(&server.store(ANN), &work).unwrap();
        assert_eq!(server.commit(ANN, plan), Reply::Done);
        secret
    });
    let found = |server: &Server, secret: &str| {
        sharing::published(&server.store(ANN), secret).unwrap().map(|calendar| (calendar.id, calendar.rights))
    };
    assert_eq!((found(&server, &first), found(&server, &second)), (None, Some((work.id.clone(), Rights::Read))));
    assert!(sharing::is_published(&server.store(ANN), &work).unwrap());
    assert!(!server.rows.rows().values().any(|row| String::from_utf8_lossy(row).contains(&second)));
    let plan = sharing::unpublish(&server.store(ANN), &work).unwrap();
    assert_eq!(server.commit(ANN, plan), Reply::Done);
    assert_eq!(found(&server, &second), None);
}

#[test]
fn no_later_collection_inherits_grants() {
    let mut server = Server::furnished();
    let url = server.share(ANN, Calendars, "work", BOB, Some(Rights::Write));
    assert_eq!(server.status(BOB, "PROPPATCH", &url, setting("propertyupdate", "<displayname>B</displayname>")), 207);
    assert_eq!(["DELETE", "MKCALENDAR"].map(|method| server.status(ANN, method, WORK, "")), [204, 201]);
    assert!(names_for(&server, BOB).is_empty());
    for kind in [Kind::DAV_SHARING, Kind::DAV_GUEST] {
        assert!(object::objects(&server.rows, ANN, kind, None, 1).unwrap().is_empty());
    }

    // JMAP destroys a book without its grants, and a restore creates it again.
    server.share(ANN, AddressBooks, "club", BOB, Some(Rights::Write));
    let id = server.collection(ANN, AddressBooks, "club").id;
    let row = object::object(&server.rows, ANN, Kind::ADDRESS_BOOK, id.as_bytes()).unwrap().unwrap();
    server.by_jmap(Kind::ADDRESS_BOOK, id.as_bytes(), ObjectAction::Destroy);
    server.by_jmap(Kind::ADDRESS_BOOK, id.as_bytes(), ObjectAction::Create(row.value));
    assert_eq!(server.status(ANN, "PUT", &format!("{CLUB}a"), card("a", "A")), 201);
    assert_eq!(server.status(BOB, "GET", &format!("{}a", shared_path(BOB, ANN, AddressBooks, &id)), ""), 404);
}

#[test]
fn hints_name_their_owners() {
    let mut server = Server::new();
    let hint = |id: AccountId| ObjectChange { id: id.0.to_be_bytes().into(), action: ObjectAction::Create("".into()) };
    let changes = Vec::from([CAT, ANN].map(hint));
    let changes = ObjectChanges { kind: Kind::DAV_SHARED_BY, if_in_state: None, changes };
    server.apply(MailboxCommand::Objects { account: BOB, changes });
    assert_eq!(sharing::hinted_owners(&server.rows, BOB).unwrap(), [ANN, CAT]);
}
