//! What calendar programs send and need, after their source code or, for Apple's, public traces.

use super::*;
use crate::testing::header;

const DAVX5: (&str, &str) = ("User-Agent", "DAVx5/4.5.1-ose (dav4jvm; okhttp/4.12.0) Android/15");
const THUNDERBIRD: (&str, &str) = ("User-Agent", "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Thunderbird/140.0");

#[test]
fn outlook_saves_a_meeting_without_cancelling_it_and_replies_still_count() {
    let mut server = Server::new();
    server.invite("");
    for _ in 0..2 {
        assert!(server.put(ANN, &saved_by_outlook(&server.copy(ANN))).is_empty());
    }
    let reply = server.answer(BOB, "ACCEPTED");
    server.deliver(&reply);
    assert_eq!(answers(&server.copy(ANN), "bob@example.org"), ["ACCEPTED"]);
}

#[test]
fn outlook_mails_its_own_changes_and_whoever_it_drops_is_told() {
    let mut server = Server::new();
    server.invite("");
    let changed = saved_by_outlook(&meeting(BY_ANN, &["cat@example.org", ZOE], "")).replace("20270104", "20270105");
    let mails = server.put(ANN, &changed);
    assert!(mails.len() == 1 && mails[0].to == ["bob@example.org"] && payload(&mails[0]).contains("METHOD:CANCEL"));
}

#[test]
fn an_invitation_that_outlook_has_saved_still_takes_updates() {
    let mut server = Server::new();
    server.invite("");
    for _ in 0..2 {
        assert!(server.put(BOB, &saved_by_outlook(&server.copy(BOB))).is_empty());
    }
    let mails = server.edit(ANN, "DTEND:20270104T11", "DTEND:20270104T12");
    server.deliver(&mails);
    assert!(server.copy(BOB).contains("DTEND:20270104T12"));
}

#[test]
fn davx5_goes_on_after_a_refused_edit_and_loads_the_event_again() {
    let mut server = Server::new();
    server.invite("");
    let (copy, tag, changed) = (server.copy(BOB), server.tag(BOB), server.stored(BOB).unwrap().changed);
    let moved = copy.replace("20270104", "20270105");

    let refused = server.send(BOB, "PUT", &[THUNDERBIRD], &moved);
    assert_refused(&refused, "allowed-attendee-scheduling-object-change");
    assert_eq!(server.stored(BOB).unwrap().changed, changed);

    assert_eq!(server.send(BOB, "PUT", &[DAVX5, ("If-Schedule-Tag-Match", &tag)], &moved).head.status, 409);
    assert!(server.stored(BOB).unwrap().changed > changed);
    assert!(server.copy(BOB) == copy && server.sent.is_empty());
}

/// It syncs each calendar by itself, and repeats an upload that got a 403.
#[test]
fn davx5_moves_a_meeting_between_own_calendars_in_its_second_try() {
    let mut server = Server::new();
    server.invite("");
    let (work, body) = ("/dav/calendars/A1/work/", server.copy(ANN));
    server.request(ANN, "MKCALENDAR", work, &[], "");
    let upload = |server: &mut Server| {
        server.request(ANN, "PUT", &format!("{work}m.ics"), &[DAVX5, ("If-None-Match", "*")], &body).head.status
    };

    assert_eq!(upload(&mut server), 403);
    let tag = server.tag(ANN);
    assert_eq!(server.send(ANN, "DELETE", &[DAVX5, ("If-Schedule-Tag-Match", &tag)], "").head.status, 204);
    assert_eq!(upload(&mut server), 201);
    server.settle();
    assert_eq!([ANN, BOB, CAT].map(|user| server.live(user).len()), [1; 3]);
}

/// After a 412 it asks, and repeats the PUT without a condition.
#[test]
fn thunderbird_dismisses_an_alarm_on_an_old_copy_and_mails_nobody() {
    let mut server = Server::new();
    server.invite(ALARM);
    let seen = server.send(ANN, "GET", &[THUNDERBIRD], "");
    let reply = server.answer(BOB, "ACCEPTED");
    server.deliver(&reply);

    let dismissed =
        unfolded(&seen.body).replace("SUMMARY", "X-MOZ-GENERATION:1\r\nX-MOZ-LASTACK:20270101T000000Z\r\nSUMMARY");
    let condition = ("If-Match", header(&seen, "etag").unwrap());
    assert_eq!(server.send(ANN, "PUT", &[THUNDERBIRD, condition], &dismissed).head.status, 412);
    assert_eq!(server.send(ANN, "PUT", &[THUNDERBIRD], &dismissed).head.status, 204);
    assert!(server.sent.is_empty());
}

#[test]
fn apple_names_people_by_a_principal_and_moves_by_a_whole_url() {
    let mut server = Server::new();
    let team = server.team();
    let ann = "CN=Ann;EMAIL=ann@example.org:/dav/principals/A1/\r\n";
    let parties = format!("ORGANIZER;{ann}ATTENDEE;ROLE=CHAIR;PARTSTAT=ACCEPTED;{ann}");
    let mails =
        server.put(ANN, &meeting(&parties, &["cat@example.org"], "X-APPLE-TRAVEL-ADVISORY-BEHAVIOR:AUTOMATIC\r\n"));
    server.deliver(&mails);

    assert_eq!(
        server.carry(ANN, "MOVE", &own_path(ANN, "m.ics"), &format!("https://mail.example.org{team}m.ics")),
        201
    );
    assert!(server.sent.iter().all(|mail| mail.to == ["cat@example.org"]));
    server.settle();
    assert_eq!([ANN, BOB, CAT].map(|user| server.live(user).len()), [0, 1, 1]);
}
