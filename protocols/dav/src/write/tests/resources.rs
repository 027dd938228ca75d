//! The owner's PUT, DELETE, MOVE and COPY.

use super::{BOOK, CALENDAR, CARD, CLUB, EVENT, MEETING, WORK, assert_refused, setting};
use crate::path::Service;
use crate::testing::{ANN, BOB, Server, card, event, header};
use model::Reply;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectAction;
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use serde_json::json;

#[test]
fn the_clients_bytes_are_stored_and_an_unchanged_put_commits_nothing() {
    let large = format!("X-PAD:{}\r\n", "x".repeat(100_000));
    let apple = "BEGIN:VCARD\r\nVERSION:3.0\r\nN:;;;;\r\nORG:Acme;\r\nEMAIL;type=INTERNET;type=pref:a@b.c\r\nEND:VCARD";
    for (path, sent) in [(EVENT, event("a", "").replace('\r', "")), (EVENT, event("a", &large)), (CARD, apple.into())] {
        let mut server = Server::new();
        let created = server.request(ANN, "PUT", path, &[("If-None-Match", "*")], &sent);
        assert_eq!((created.head.status, server.content_of(ANN, path)), (201, sent.clone()));
        let (index, again) = (server.index, server.request(ANN, "PUT", path, &[], &sent));
        assert_eq!((again.head.status, server.index), (204, index));
        let etag = server.etag_of(ANN, path);
        assert_eq!([header(&created, "etag"), header(&again, "etag")], [Some(etag.as_str()); 2]);
    }
}

#[test]
fn of_two_puts_with_one_etag_one_fails() {
    let events = ["0", "1", "2"].map(|summary| event("a", &format!("SUMMARY:{summary}\r\n")));
    for (path, [old, first, second]) in [(EVENT, events), (CARD, ["0", "1", "2"].map(|name| card("a", name)))] {
        let mut server = Server::new();
        assert_eq!(server.status(ANN, "PUT", path, old), 201);
        let etag = server.etag_of(ANN, path);
        let headers = [("If-Match", etag.as_str())];
        let late = server.planned(ANN, "PUT", path, &headers, &second);
        let late_delete = server.planned(ANN, "DELETE", path, &headers, "");
        assert_eq!(server.request(ANN, "PUT", path, &headers, &first).head.status, 204);
        assert!(server.is_stale(ANN, late) && server.is_stale(ANN, late_delete));
        assert_eq!(server.request(ANN, "PUT", path, &headers, &second).head.status, 412);
        assert_eq!(server.request(ANN, "DELETE", path, &headers, "").head.status, 412);
        assert_eq!(server.content_of(ANN, path), first);
    }
}

#[test]
fn puts_of_different_resources_do_not_disturb_each_other() {
    let mut server = Server::new();
    let plan = |folder, name: &str, body: String| server.planned(ANN, "PUT", &format!("{folder}{name}"), &[], &body);
    let same_uid = plan(CALENDAR, "c", event("a", ""));
    let plans = ["a", "b"].map(|uid| [plan(CALENDAR, uid, event(uid, "")), plan(BOOK, uid, card(uid, uid))]);
    for plan in plans.into_iter().flatten() {
        assert_eq!(server.commit(ANN, plan), Reply::Done);
    }
    assert!(server.is_stale(ANN, same_uid));
}

#[test]
fn conditional_headers_compare_with_the_current_resource() {
    let mut server = Server::new();
    assert_eq!(server.request(ANN, "PUT", EVENT, &[("If-Match", "*")], event("a", "")).head.status, 412);
    assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "")), 201);
    let etag = server.etag_of(ANN, EVENT);
    for (name, value, status) in [
        ("If-Match", "*".to_owned(), 204),
        ("If-Match", format!("\"x\", {etag}"), 204),
        ("If-Match", format!("W/{etag}"), 412),
        ("If-None-Match", "*".to_owned(), 412),
        ("If-None-Match", format!("W/{etag}"), 412),
        ("If-None-Match", "\"x\"".to_owned(), 204),
        ("If-Schedule-Tag-Match", "\"x\"".to_owned(), 412),
    ] {
        let response = server.request(ANN, "PUT", EVENT, &[(name, value.as_str())], event("a", ""));
        assert_eq!(response.head.status, status, "{name}: {value}");
    }
}

#[test]
fn invalid_data_gets_its_precondition_and_changes_nothing() {
    let mut server = Server::new();
    let tasks = "<C:supported-calendar-component-set><C:comp name='VTODO'/></C:supported-calendar-component-set>";
    assert_eq!(server.status(ANN, "MKCALENDAR", WORK, setting("C:mkcalendar", tasks)), 201);
    assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "")), 201);
    assert_eq!(server.status(ANN, "PUT", CARD, card("a", "A")), 201);
    let (index, huge) = (server.index, "x".repeat(RESOURCE_BYTES_MAX + 1));
    let (other_event, other_card, task) = (format!("{CALENDAR}b"), format!("{BOOK}b"), format!("{WORK}b"));
    let with_method = event("a", "").replace("VERSION:2.0", "VERSION:2.0\r\nMETHOD:PUBLISH");
    for (path, body, status, condition) in [
        (EVENT, "BEGIN:VCALENDAR\r\n".to_owned(), 403, "cal:valid-calendar-data"),
        (EVENT, event("a", "RRULE:FREQ=NEVER\r\n"), 403, "cal:valid-calendar-"),
        (EVENT, event("", ""), 403, "cal:valid-calendar-object-resource"),
        (EVENT, with_method, 403, "cal:valid-calendar-object-resource"),
        (EVENT, huge.clone(), 403, "cal:max-resource-size"),
        (EVENT, event("b", ""), 409, "cal:no-uid-conflict"),
        (other_event.as_str(), event("a", ""), 409, EVENT),
        (task.as_str(), event("b", ""), 403, "cal:supported-calendar-component"),
        (CARD, event("a", ""), 403, "card:valid-address-data"),
        (CARD, card("a", "A").replace("3.0", "2.1"), 403, "card:supported-address-data"),
        (CARD, huge, 403, "card:max-resource-size"),
        (CARD, card("b", "B"), 409, "card:no-uid-conflict"),
        (other_card.as_str(), card("a", "A"), 409, CARD),
        ("/dav/calendars/A1/none/a", event("a", ""), 409, ""),
        ("/dav/calendars/A1/inbox/a", event("a", ""), 403, "need-privileges"),
        ("/dav/calendars/A2/calendar/a", event("a", ""), 403, "need-privileges"),
    ] {
        assert_refused(&server.request(ANN, "PUT", path, &[], body), status, condition);
    }
    let json = [("Content-Type", "application/json")];
    assert_refused(&server.request(ANN, "PUT", EVENT, &json, event("a", "")), 403, "supported-calendar-data");
    assert_refused(&server.request(ANN, "PUT", CARD, &json, card("a", "A")), 403, "supported-address-data");
    assert_eq!(server.index, index);
}

#[test]
fn a_full_account_can_shrink_but_not_grow() {
    let mut server = Server::new();
    assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "SUMMARY:Lunch\r\n")), 201);
    server.quota = Some(10);
    assert_refused(&server.request(ANN, "PUT", CARD, &[], card("a", "A")), 507, "quota-not-exceeded");
    assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "SUMMARY:Long lunch\r\n")), 507);
    assert_eq!(server.status(ANN, "PUT", EVENT, event("a", "")), 204);
    assert_eq!(server.transfer(ANN, "MOVE", EVENT, &format!("{CALENDAR}b")).head.status, 201);
}

#[test]
fn a_meeting_sends_mail_when_it_is_put_or_deleted_but_not_when_it_moves() {
    let (mut server, moved) = (Server::furnished(), format!("{WORK}a.ics"));
    let response = server.request(ANN, "PUT", EVENT, &[], event("a", MEETING));
    assert_eq!((response.head.status, server.sent.len()), (201, 1));
    assert!(header(&response, "schedule-tag").is_some());
    // The server has added SCHEDULE-STATUS.
    assert_eq!(header(&response, "etag"), None);
    assert_refused(&server.transfer(ANN, "COPY", EVENT, &moved), 403, "unique-scheduling-object-resource");
    let response = server.transfer(ANN, "MOVE", EVENT, &moved);
    assert_eq!((response.head.status, server.sent.len()), (201, 1));
    let tag = [("If-Schedule-Tag-Match", header(&response, "schedule-tag").unwrap())];
    assert_eq!(server.request(ANN, "DELETE", &moved, &tag, "").head.status, 204);
    assert_eq!(server.sent.len(), 2);
}

#[test]
fn move_and_copy_keep_the_bytes_and_obey_uids() {
    let (mut server, there) = (Server::furnished(), format!("{WORK}b.ics"));
    let sent = event("a", &format!("X-PAD:{}\r\n", "x".repeat(100_000)));
    assert_eq!(server.status(ANN, "PUT", EVENT, &sent), 201);
    assert_refused(&server.transfer(ANN, "COPY", EVENT, &format!("{CALENDAR}b")), 409, "no-uid-conflict");
    assert_eq!(server.transfer(ANN, "MOVE", EVENT, EVENT).head.status, 403);
    assert_eq!(server.transfer(ANN, "MOVE", EVENT, CARD).head.status, 403);
    assert_eq!(server.transfer(ANN, "MOVE", WORK, "/dav/calendars/A1/other/").head.status, 403);
    assert_eq!(server.transfer(BOB, "MOVE", EVENT, &there).head.status, 403);
    assert_eq!(server.transfer(ANN, "COPY", EVENT, &there).head.status, 201);
    let careful = [("Destination", there.as_str()), ("Overwrite", "F")];
    assert_eq!(server.request(ANN, "MOVE", EVENT, &careful, "").head.status, 412);
    assert_eq!(server.transfer(ANN, "MOVE", EVENT, &there).head.status, 204);
    assert_eq!((server.status(ANN, "GET", EVENT, ""), server.content_of(ANN, &there)), (404, sent));
    assert_eq!(server.collection(ANN, Service::Calendars, "work").state.count, 1);
}

#[test]
fn a_cards_jscontact_follows_it() {
    let (mut server, there) = (Server::furnished(), format!("{CLUB}a.vcf"));
    let club = server.collection(ANN, Service::AddressBooks, "club").id;
    assert_eq!(server.status(ANN, "PUT", CARD, card("a", "A")), 201);
    assert_eq!(server.transfer(ANN, "MOVE", CARD, &there).head.status, 201);
    assert_eq!(server.contacts(ANN)[0].1, json!({ "addressBookIds": { club: true }, "name": { "full": "A" } }));
    assert_eq!(server.transfer(ANN, "COPY", &there, CARD).head.status, 201);
    assert_eq!(server.contacts(ANN).len(), 2);
    assert_eq!(server.status(ANN, "DELETE", &there, ""), 204);
    assert_eq!(server.contacts(ANN).len(), 1);
    assert_eq!(server.contacts(ANN)[0].1["addressBookIds"], json!({ "contacts": true }));
}

#[test]
fn an_edit_by_jmap_is_never_overwritten_unseen() {
    let mut server = Server::furnished();
    assert_eq!(server.status(ANN, "PUT", CARD, card("a", "A")), 201);
    let (edit, there) = (card("a", "B"), format!("{CLUB}a.vcf"));
    let headers = [("Destination", there.as_str())];
    let plans = ["PUT", "DELETE", "MOVE"].map(|method| server.planned(ANN, method, CARD, &headers, &edit));
    let (id, _) = server.contacts(ANN).remove(0);
    server.by_jmap(Kind::CONTACT_CARD, &id, ObjectAction::Update { value: "{}".into(), unchanged_since: None });
    for plan in plans {
        assert!(server.is_stale(ANN, plan));
    }
    // Nothing catches the mirror up here.
    assert_eq!(server.status(ANN, "PUT", CARD, edit), 503);
}
