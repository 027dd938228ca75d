//! What an organiser's messages change in an attendee's calendar, in any order.

use super::*;
use crate::limits::dav::INBOX_MESSAGES_MAX;

/// Zoe invites Bob.
fn request(day: u8, more: &str) -> String {
    message("REQUEST", day, &meeting(BY_ZOE, &["bob@example.org"], more))
}

fn cancel(day: u8, more: &str) -> String {
    message("CANCEL", day, &meeting(BY_ZOE, &["bob@example.org"], &format!("STATUS:CANCELLED\r\n{more}")))
}

fn inbox(server: &Server) -> u64 {
    dav::collection(&server.rows, BOB, Kind::ITIP, "inbox").unwrap().count
}

#[test]
fn an_invitation_arrives_once_without_alarms_and_unanswered() {
    let mut server = Server::new();
    let invitation = request(1, ALARM).replace("NEEDS-ACTION", "ACCEPTED");
    assert_eq!(server.arrive(BOB, ZOE, &invitation), Ok(()));
    let copy = server.copy(BOB);
    assert!(!copy.contains("VALARM") && !copy.contains("METHOD") && !copy.contains("ACCEPTED"), "{copy}");
    assert_eq!(server.arrive(BOB, ZOE, &invitation), Err(Reason::Unchanged));
    server.answer(BOB, "TENTATIVE");
    assert_eq!(server.arrive(BOB, ZOE, &invitation), Err(Reason::Unchanged));
    assert_eq!(inbox(&server), 1);
}

#[test]
fn each_message_that_is_ignored_has_its_reason() {
    let (mut server, invitation) = (Server::new(), request(1, ""));
    let reason = |server: &Server, user: AccountId, sender: &[&str], is_known: bool, calendar: &str| match server
        .plan(user, sender, is_known, calendar)
    {
        Received::Ignored(reason) => Some(reason),
        Received::Applied { .. } => None,
    };
    assert_eq!(reason(&server, BOB, &[], true, &invitation), Some(Reason::NotAuthenticated));
    assert_eq!(reason(&server, BOB, &[ZOE], false, &invitation), Some(Reason::Stranger));
    assert_eq!(reason(&server, BOB, &[ZOE], false, &cancel(1, "")), Some(Reason::Stranger));
    assert_eq!(server.arrive(BOB, "eve@example.net", &invitation), Err(Reason::NotOrganizer));
    assert_eq!(server.arrive(CAT, ZOE, &invitation), Err(Reason::NotInvited));
    assert_eq!(server.arrive(BOB, ZOE, &invitation.replace("REQUEST", "COUNTER")), Err(Reason::UnsupportedMethod));
    assert_eq!(server.arrive(BOB, ZOE, "BEGIN:VCALENDAR"), Err(Reason::Invalid));
    let own = invitation.replace(ZOE, "bob@example.org");
    assert_eq!(server.arrive(BOB, "bob@example.org", &own), Err(Reason::OwnEvent));
    server.quota = Some(10);
    assert_eq!(server.arrive(BOB, ZOE, &invitation), Err(Reason::Full));
    server.quota = None;

    // The organiser of an event that the user has stored is no stranger.
    server.put(BOB, &meeting(BY_ZOE, &["bob@example.org"], ""));
    assert_eq!(reason(&server, BOB, &[ZOE], false, &request(2, "LOCATION:Roof\r\n")), None);
}

#[test]
fn nobody_takes_over_an_event_by_its_uid() {
    for stored in [event(UID, ""), meeting(BY_ZOE, &["bob@example.org"], "")] {
        let mut server = Server::new();
        server.put(BOB, &stored);
        for sent in [request(2, "SEQUENCE:9\r\n"), cancel(2, "SEQUENCE:9\r\n")] {
            let claimed = sent.replace("ORGANIZER", "ORGANIZER;SENT-BY=\"mailto:eve@example.net\"");
            for forged in [sent.replace(ZOE, "eve@example.net"), claimed] {
                assert_eq!(server.arrive(BOB, "eve@example.net", &forged), Err(Reason::NotOrganizer));
            }
        }
        assert_eq!(server.copy(BOB), stored);
    }
}

#[test]
fn an_older_version_changes_nothing_whatever_the_client_has_stamped() {
    let mut server = Server::new();
    assert_eq!(server.arrive(BOB, ZOE, &request(5, "SEQUENCE:2\r\n")), Ok(()));
    for old in [request(9, "SEQUENCE:1\r\n"), request(4, "SEQUENCE:2\r\n"), cancel(9, "SEQUENCE:1\r\n")] {
        assert_eq!(server.arrive(BOB, ZOE, &old), Err(Reason::Outdated));
    }
    server.edit(BOB, "DTSTAMP:20261205", "DTSTAMP:20261231");
    assert_eq!(server.arrive(BOB, ZOE, &request(6, "SEQUENCE:2\r\nLOCATION:Roof\r\n")), Ok(()));
}

#[test]
fn what_is_the_users_own_survives_an_update() {
    let mut server = Server::new();
    assert_eq!(server.arrive(BOB, ZOE, &request(1, WEEKLY)), Ok(()));
    server.answer(BOB, "ACCEPTED");
    let own = format!("TRANSP:TRANSPARENT\r\nCLASS:PRIVATE\r\nEXDATE:20270118T100000Z\r\n{ALARM}END:VEVENT");
    assert_eq!(server.edit(BOB, "END:VEVENT", &own).len(), 1);
    let tentative = format!("{BY_ZOE}ATTENDEE;PARTSTAT=TENTATIVE:mailto:bob@example.org\r\nCLASS:PRIVATE\r\n");
    server.put(BOB, &with_exception(&server.copy(BOB), 10, &tentative));
    let tag = server.tag(BOB);

    // Outlook raises SEQUENCE for any change, and never says what attendees have answered.
    let update = request(2, &format!("{WEEKLY}SEQUENCE:1\r\nLOCATION:Roof\r\nTRANSP:OPAQUE\r\nCLASS:PUBLIC\r\n"));
    assert_eq!(server.arrive(BOB, ZOE, &update), Ok(()));
    let copy = server.copy(BOB);
    for line in ["TRANSP:TRANSPARENT", "CLASS:PRIVATE", "EXDATE:20270118T100000Z", ALARM] {
        assert!(copy.contains(line), "{line} in {copy}");
    }
    assert_eq!(answers(&copy, "bob@example.org"), ["ACCEPTED", "TENTATIVE"]);
    assert!(copy.matches("LOCATION:Roof").count() == 2 && server.tag(BOB) != tag, "{copy}");
    assert_eq!(server.arrive(BOB, ZOE, &update), Err(Reason::Unchanged));

    let moved = request(3, &format!("{WEEKLY}SEQUENCE:2\r\n")).replace("20270104", "20270105");
    assert_eq!(server.arrive(BOB, ZOE, &moved), Ok(()));
    assert_eq!(answers(&server.copy(BOB), "bob@example.org"), ["NEEDS-ACTION"]);
    assert!(server.copy(BOB).contains(ALARM) && !server.copy(BOB).contains("EXDATE"));
}

#[test]
fn a_cancel_that_overtakes_its_request_wins() {
    for cancel in [cancel(2, "SEQUENCE:1\r\n"), cancel(1, "")] {
        let mut server = Server::new();
        assert_eq!(server.arrive(BOB, ZOE, &cancel), Ok(()));
        assert_eq!(server.arrive(BOB, ZOE, &request(1, "")), Err(Reason::Outdated));
        assert_eq!(server.arrive(BOB, ZOE, &cancel), Err(Reason::Unchanged));
        assert!(server.copy(BOB).contains("STATUS:CANCELLED"));
    }
}

#[test]
fn messages_about_single_occurrences_commute_with_the_series() {
    let occurrence = |day: &str| format!("RECURRENCE-ID:202701{day}T100000Z\r\nSEQUENCE:1\r\n");
    let messages = [
        request(1, WEEKLY),
        request(2, &occurrence("11")).replace("20270104", "20270112"),
        cancel(3, &occurrence("18")).replace("20270104", "20270118"),
    ];
    for order in [[0, 1, 2], [2, 1, 0], [1, 0, 2], [2, 0, 1]] {
        let mut server = Server::new();
        for at in order {
            assert_eq!(server.arrive(BOB, ZOE, &messages[at]), Ok(()), "{order:?}");
        }
        let copy = Object::parse(server.copy(BOB).as_bytes()).unwrap();
        let found = Vec::from_iter(copy.instances().map(|it| (it.value("DTSTART").unwrap(), it.value("STATUS"))));
        let cancelled = ("20270118T100000Z", Some("CANCELLED"));
        assert_eq!(found, [("20270104T100000Z", None), ("20270112T100000Z", None), cancelled], "{order:?}");
    }
}

#[test]
fn a_cancel_ends_a_series_and_one_for_someone_else_changes_nothing() {
    let mut server = Server::new();
    assert_eq!(server.arrive(BOB, ZOE, &request(1, WEEKLY)), Ok(()));
    let cats = message("CANCEL", 2, &meeting(BY_ZOE, &["cat@example.org"], "SEQUENCE:1\r\n"));
    assert_eq!(server.arrive(BOB, ZOE, &cats), Err(Reason::NotInvited));
    let onwards = cancel(2, "SEQUENCE:1\r\nRECURRENCE-ID;RANGE=THISANDFUTURE:20270118T100000Z\r\n");
    assert_eq!(server.arrive(BOB, ZOE, &onwards), Ok(()));
    assert!(server.copy(BOB).contains("RRULE:FREQ=WEEKLY;UNTIL=20270118T100000Z"));
}

#[test]
fn concurrent_arrivals_make_one_event() {
    let mut server = Server::new();
    let [first, second] = [1, 2].map(|day| applied(server.plan(BOB, &[ZOE], true, &request(day, ""))));
    assert_eq!(server.commit(BOB, first), Reply::Done);
    assert!(server.is_stale(BOB, second));

    // Meanwhile a client stores it in another calendar.
    let (mut server, work) = (Server::new(), "/dav/calendars/bob@example.org/work/");
    assert_eq!(server.request(BOB, "MKCALENDAR", work, &[], "").head.status, 201);
    let plan = applied(server.plan(BOB, &[ZOE], true, &request(2, "")));
    let body = meeting(BY_ZOE, &["bob@example.org"], "");
    assert_eq!(server.request(BOB, "PUT", &format!("{work}m.ics"), &[], body).head.status, 201);
    assert!(server.is_stale(BOB, plan));
    assert_eq!(server.arrive(BOB, ZOE, &request(2, "")), Ok(()));
    assert!(server.stored(BOB).is_none());
}

#[test]
fn the_inbox_keeps_the_newest_small_messages() {
    let mut server = Server::new();
    assert_eq!(server.arrive(BOB, ZOE, &request(1, &format!("DESCRIPTION:{}\r\n", "x".repeat(40_000)))), Ok(()));
    assert_eq!(inbox(&server), 0);
    for sequence in 1..=INBOX_MESSAGES_MAX + 1 {
        assert_eq!(server.arrive(BOB, ZOE, &request(1, &format!("SEQUENCE:{sequence}\r\n"))), Ok(()));
    }
    let members = dav::members(&server.rows, BOB, Kind::ITIP, "inbox", None, 1_000).unwrap();
    assert_eq!(members.len(), INBOX_MESSAGES_MAX);
    let oldest = members.iter().min_by_key(|member| member.changed).unwrap();
    let oldest = dav::resource(&server.rows, BOB, Kind::ITIP, &oldest.id).unwrap().unwrap();
    assert!(unfolded(&server.store(BOB).content(&oldest.resource.body).unwrap()).contains("SEQUENCE:2\r\n"));
}

#[test]
fn a_related_invitation_of_the_same_organiser_is_filed_like_the_stored_meeting() {
    let mut server = Server::new();
    let own = "/dav/calendars/bob@example.org/own/";
    assert_eq!(server.request(BOB, "MKCALENDAR", own, &[], "").head.status, 201);
    let first = meeting(BY_ZOE, &["bob@example.org"], &format!("CLASS:PRIVATE\r\nTRANSP:TRANSPARENT\r\n{ALARM}"));
    let first = first.replace("UID:meeting", "UID:first");
    assert_eq!(server.request(BOB, "PUT", &format!("{own}a.ics"), &[], first).head.status, 201);
    let related = request(2, "RELATED-TO:first\r\n");
    assert_eq!(server.arrive(BOB, ZOE, &related.replace("UID:meeting", "UID:second")), Ok(()));
    let filed = unfolded(&server.request(BOB, "GET", own, &[], "").body);
    for line in ["CLASS:PRIVATE", "TRANSP:TRANSPARENT", "TRIGGER:-PT5M"] {
        assert_eq!(filed.matches(line).count(), 2, "{line} in {filed}");
    }
    assert_eq!(server.arrive(BOB, "eve@example.net", &related.replace(ZOE, "eve@example.net")), Ok(()));
    assert!(!server.copy(BOB).contains("VALARM"));
}
