//! What an attendee's changes send, and what their replies change.

use super::*;

/// Zoe's reply to Ann, as Exchange writes it: without organiser and times.
fn reply(day: u8, partstat: &str, more: &str) -> String {
    format!(
        "BEGIN:VCALENDAR\r\nMETHOD:REPLY\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:{UID}\r\n\
         DTSTAMP:202701{day:02}T000000Z\r\nATTENDEE;PARTSTAT={partstat}:MAILTO:Zoe@example.net\r\n\
         {more}END:VEVENT\r\nEND:VCALENDAR\r\n"
    )
}

#[test]
fn a_reply_reaches_the_organiser_and_local_attendees_and_keeps_their_tags() {
    let mut server = Server::new();
    server.invite("");
    let tags = [ANN, BOB, CAT].map(|user| server.tag(user));
    let accepted = reply(2, "ACCEPTED", "SUMMARY:Mine\r\nATTENDEE;PARTSTAT=DECLINED:mailto:bob@example.org\r\n");
    assert_eq!(server.arrive(ANN, ZOE, &accepted), Ok(()));
    for user in [ANN, BOB, CAT] {
        assert_eq!(answers(&server.copy(user), ZOE), ["ACCEPTED"]);
        assert_eq!(answers(&server.copy(user), "bob@example.org"), ["NEEDS-ACTION"]);
        assert!(!server.copy(user).contains("Mine"));
    }
    assert_eq!([ANN, BOB, CAT].map(|user| server.tag(user)), tags);
    assert!(server.copy(ANN).contains("SCHEDULE-STATUS=2.0") && !server.copy(BOB).contains("SCHEDULE-STATUS"));
    let again = server.plan(ANN, &[ZOE], false, &accepted);
    assert!(matches!(&again, Received::Applied { plan, others: Some(_) } if plan.is_empty()), "{again:?}");
}

#[test]
fn only_an_attendees_own_latest_reply_counts() {
    let mut server = Server::new();
    assert_eq!(server.arrive(ANN, ZOE, &reply(2, "ACCEPTED", "")), Err(Reason::UnknownEvent));
    server.put(ANN, &meeting(BY_ANN, &[ZOE], "SEQUENCE:1\r\n"));
    assert_eq!(server.arrive(ANN, ZOE, &reply(9, "ACCEPTED", "")), Err(Reason::Outdated));
    let (first, second) = (reply(2, "ACCEPTED", "SEQUENCE:1\r\n"), reply(3, "DECLINED", "SEQUENCE:1\r\n"));
    assert_eq!(server.arrive(ANN, "eve@example.net", &first), Err(Reason::NotAttendee));
    assert_eq!(server.arrive(ANN, "eve@example.net", &first.replace("Zoe", "eve")), Err(Reason::NotInvited));
    assert_eq!(server.arrive(ANN, ZOE, &first), Ok(()));
    assert_eq!(server.arrive(ANN, ZOE, &first), Err(Reason::Unchanged));
    assert_eq!(server.arrive(ANN, ZOE, &reply(4, "ACCEPTED", "SEQUENCE:1\r\n")), Ok(()));
    assert_eq!(server.arrive(ANN, ZOE, &second), Err(Reason::Outdated));
    assert_eq!(answers(&server.copy(ANN), ZOE), ["ACCEPTED"]);
}

#[test]
fn a_reply_changes_no_attendees_copy_directly() {
    let mut server = Server::new();
    server.invite("");
    assert_eq!(server.arrive(BOB, ZOE, &reply(2, "ACCEPTED", BY_ANN)), Err(Reason::UnknownEvent));
}

#[test]
fn a_reply_for_one_occurrence_is_found_by_a_zone_of_any_name() {
    let mut server = Server::new();
    server.invite(WEEKLY);
    let zone = "BEGIN:VTIMEZONE\r\nTZID:Mitteleuropäische Zeit\r\nBEGIN:STANDARD\r\nDTSTART:16010101T000000\r\n\
        TZOFFSETFROM:+0100\r\nTZOFFSETTO:+0100\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\nBEGIN:VEVENT";
    let declined = reply(2, "DECLINED", "RECURRENCE-ID;TZID=Mitteleuropäische Zeit:20270111T110000\r\n");
    assert_eq!(server.arrive(ANN, ZOE, &declined.replace("BEGIN:VEVENT", zone)), Ok(()));
    assert_eq!(server.arrive(ANN, ZOE, &reply(3, "ACCEPTED", "")), Ok(()));
    assert!(server.copy(ANN).contains("RECURRENCE-ID:20270111T100000Z"));
    assert_eq!(answers(&server.copy(ANN), ZOE), ["ACCEPTED", "DECLINED"]);
    assert_eq!(answers(&server.copy(CAT), ZOE), ["ACCEPTED", "DECLINED"]);

    // An answer for the series also holds in the exception that Zoe's has made.
    let bobs = reply(3, "ACCEPTED", "").replace("Zoe@example.net", "bob@example.org");
    assert_eq!(server.arrive(ANN, "bob@example.org", &bobs), Ok(()));
    assert_eq!(answers(&server.copy(ANN), "bob@example.org"), ["ACCEPTED", "ACCEPTED"]);
}

#[test]
fn the_first_put_of_an_accepted_invitation_sends_one_reply() {
    let mut server = Server::new();
    let body = meeting(BY_ZOE, &["cat@example.org"], "ATTENDEE;PARTSTAT=ACCEPTED:mailto:a.smith@example.org\r\n");
    let mails = server.put(ANN, &body);
    assert!(mails.len() == 1 && mails[0].from == "a.smith@example.org" && mails[0].to == [ZOE], "{mails:?}");
    let sent = payload(&mails[0]);
    for line in ["METHOD:REPLY", "DTSTART:20270104T100000Z", "DTEND:20270104T110000Z", "SEQUENCE:0", BY_ZOE] {
        assert!(sent.contains(line), "{line} in {sent}");
    }
    assert!(!sent.contains("cat@") && server.copy(ANN).contains("ORGANIZER;SCHEDULE-STATUS=1.1"));
    assert!(server.put(ANN, &body).is_empty());
    let by_client = body.replace("ORGANIZER", "ORGANIZER;SCHEDULE-AGENT=CLIENT").replace("ACCEPTED", "TENTATIVE");
    assert!(server.put(ANN, &by_client).is_empty());
    assert!(server.delete(ANN).is_empty());
}

#[test]
fn two_answers_within_a_second_keep_their_order() {
    let mut server = Server::new();
    server.invite("");
    let (first, second) = (server.answer(BOB, "ACCEPTED"), server.answer(BOB, "DECLINED"));
    server.deliver(&second);
    assert_eq!(server.arrive(ANN, "bob@example.org", &payload(&first[0])), Err(Reason::Outdated));
}

#[test]
fn deleting_declines_only_what_was_agreed() {
    let mut server = Server::new();
    server.invite("");
    assert!(server.delete(CAT).is_empty());
    server.answer(BOB, "ACCEPTED");
    let accepted = server.copy(BOB);
    assert_eq!(server.send(BOB, "DELETE", &[("Schedule-Reply", "F")], "").head.status, 204);
    assert!(server.sent.is_empty());
    server.put(BOB, &accepted);
    let mails = server.delete(BOB);
    server.deliver(&mails);
    assert_eq!(answers(&server.copy(ANN), "bob@example.org"), ["DECLINED"]);
}

#[test]
fn an_attendee_may_rewrite_and_annotate_but_not_move_or_take_over() {
    let mut server = Server::new();
    server.invite("");
    for (from, to) in [("DTSTART:20270104T10", "DTSTART:20270104T09"), ("mailto:ann@", "mailto:bob@")] {
        let response = server.send(BOB, "PUT", &[], &server.copy(BOB).replace(from, to));
        assert_refused(&response, "allowed-attendee-scheduling-object-change");
    }
    assert!(server.edit(BOB, "DTSTART:20270104T100000Z", "DTSTART;TZID=Europe/Berlin:20270104T110000").is_empty());
    assert!(server.edit(BOB, "SEQUENCE:0", "SEQUENCE:4").is_empty());
    assert!(server.edit(BOB, "Planning", &format!("Boring\r\n{}LOCATION:Bed", attendee("eve@example.net"))).is_empty());
    let mails = server.answer(BOB, "ACCEPTED");
    let text = String::from_utf8_lossy(&mails[0].message);
    assert!(mails.len() == 1 && text.contains("SEQUENCE:0"), "{text}");
    assert!(!text.contains("Boring") && !text.contains("Bed") && !text.contains("eve@"), "{text}");
}

#[test]
fn a_client_may_apply_the_organisers_update_itself() {
    let mut server = Server::new();
    let body = meeting(BY_ZOE, &[], "SEQUENCE:0\r\nATTENDEE;PARTSTAT=ACCEPTED:mailto:bob@example.org\r\n");
    server.put(BOB, &body);
    let mails = server.put(BOB, &body.replace("20270104", "20270105").replace("SEQUENCE:0", "SEQUENCE:1"));
    assert!(payload(&mails[0]).contains("SEQUENCE:1"));
}

#[test]
fn a_user_is_invited_and_answers_by_a_sub_address() {
    let (mut server, tagged) = (Server::new(), "bob+club@example.org");
    let invitation = meeting(BY_ANN, &[tagged], "");
    let mails = server.put(ANN, &invitation);
    assert_eq!(server.arrive(BOB, "ann@example.org", &payload(&mails[0])), Ok(()));
    let mails = server.edit(BOB, "NEEDS-ACTION", "ACCEPTED");
    assert!(mails.len() == 1 && mails[0].from == tagged, "{mails:?}");
    // It may be another account's name.
    assert_eq!(server.arrive(ANN, "bob@example.org", &payload(&mails[0])), Err(Reason::NotAttendee));
    server.deliver(&mails);
    assert_eq!(answers(&server.copy(ANN), tagged), ["ACCEPTED"]);
    assert_eq!(server.delete(BOB).len(), 1);
}

/// RFC 6638 section 3.2.10, the third rule for an attendee's copy. Otherwise another device would undo the answer.
#[test]
fn an_attendees_own_answer_changes_their_tag() {
    let mut server = Server::new();
    server.invite("");
    let tag = server.tag(BOB);
    server.answer(BOB, "ACCEPTED");
    assert_ne!(server.tag(BOB), tag);
}

#[test]
fn too_many_declined_occurrences_are_refused_whole() {
    let mut server = Server::new();
    server.invite("RRULE:FREQ=DAILY\r\n");
    server.answer(BOB, "ACCEPTED");
    let days =
        Vec::from_iter((3..=4).flat_map(|month| (1..=30).map(move |day| format!("20270{month}{day:02}T100000Z"))));
    let excluded = server.copy(BOB).replace("END:VEVENT", &format!("EXDATE:{}\r\nEND:VEVENT", days.join(",")));
    assert_refused(&server.send(BOB, "PUT", &[], &excluded), "at most 50 occurrences");

    let one = |day: &String| {
        format!(
            "BEGIN:VEVENT\r\nUID:{UID}\r\nDTSTAMP:20270102T000000Z\r\nRECURRENCE-ID:{day}\r\n\
             ATTENDEE;PARTSTAT=DECLINED:mailto:{ZOE}\r\nEND:VEVENT\r\n"
        )
    };
    let declined = reply(2, "ACCEPTED", "").replace("END:VCALENDAR", &String::from_iter(days.iter().map(one)));
    assert_eq!(
        server.arrive(ANN, ZOE, &format!("{}\r\nEND:VCALENDAR\r\n", declined.trim_end())),
        Err(Reason::TooManyExceptions)
    );
}
