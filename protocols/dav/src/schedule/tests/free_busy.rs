//! Requests for busy time.

use super::*;
use crate::collection::Rights;
use crate::path::Service;
use crate::schedule::{Availability, FreeBusyRequest, busy};
use crate::testing::text;

const REQUEST: &str = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nMETHOD:REQUEST\r\nBEGIN:VFREEBUSY\r\nUID:asked\r\n\
    DTSTAMP:20270101T000000\r\nDTSTART:20270104T000000Z\r\nDTEND:20270105T000000Z\r\n\
    ORGANIZER;CN=Ann:mailto:ann@example.org\r\nATTENDEE:MAILTO:Bob@example.org\r\nATTENDEE:mailto:zoe@example.net\r\n\
    ATTENDEE:mailto:cat@example.org\r\nEND:VFREEBUSY\r\nEND:VCALENDAR\r\n";

#[test]
fn colleagues_and_guests_learn_busy_time_and_nothing_else() {
    let mut server = Server::new();
    server.put(BOB, &event(UID, "SUMMARY:Dentist\r\n"));
    let request = FreeBusyRequest::parse(&server.context(ANN, ANN), REQUEST.as_bytes()).unwrap();
    assert_eq!(request.attendees, ["bob@example.org", ZOE, "cat@example.org"]);
    let ask = |server: &Server, is_colleague: bool| {
        busy(&server.store(BOB), &server.context(ANN, BOB), request.range, is_colleague).unwrap()
    };
    assert!(ask(&server, false).is_none() && ask(&server, true).is_some());
    server.share(BOB, Service::Calendars, "calendar", ANN, Some(Rights::FreeBusy));
    let known = Availability::Known(ask(&server, false).unwrap());

    let body = text(&request.response(vec![known, Availability::Unknown, Availability::Unavailable], server.now));
    for part in ["MAILTO:Bob@example.org", "20270104T100000Z/20270104T110000Z", "UID:asked", "2.0;", "3.7;", "5.1;"] {
        assert!(body.contains(part), "{part} in {body}");
    }
    assert!(!body.contains("Dentist"));
}

#[test]
fn the_outbox_takes_only_the_users_own_bounded_request() {
    let mut server = Server::new();
    let mut post = |body: &str| server.request(ANN, "POST", "/dav/calendars/ann@example.org/outbox/", &[], body);
    assert_eq!(post(REQUEST).head.status, 200);
    assert_refused(&post(&REQUEST.replace("mailto:ann@", "mailto:bob@")), "valid-organizer");
    for (from, to) in [("METHOD:REQUEST", "METHOD:REPLY"), ("DTEND:2027", "DTEND:2026"), ("DTEND:2027", "DTEND:2037")] {
        assert_eq!(post(&REQUEST.replace(from, to)).head.status, 400, "{to}");
    }
}
