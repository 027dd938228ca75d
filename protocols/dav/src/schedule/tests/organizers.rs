//! What an organiser's changes send.

use super::*;
use crate::testing::header;
use protocols_base::mime::{decode_text, fields, unfold};
use protocols_ical::limits::ical::{ATTENDEES_PER_INSTANCE_MAX, SCHEDULING_MESSAGES_MAX};

#[test]
fn one_mail_invites_everyone_but_the_organiser_and_those_whom_the_client_serves() {
    let mut server = Server::new();
    server.undeliverable.insert("gone@example.org".into());
    let more = format!(
        "ATTENDEE:MAILTO:Bob@Example.org\r\nATTENDEE;SCHEDULE-AGENT=CLIENT:mailto:cat@example.org\r\n\
         X-MOZ-LASTACK:20261201T000000Z\r\n{ALARM}"
    );
    let body = meeting(BY_ANN, &["ann@example.org", "a.smith@example.org", ZOE, "gone@example.org"], &more);
    let response = server.send(ANN, "PUT", &[], &body);
    assert_eq!((response.head.status, header(&response, "etag")), (201, None));
    assert_eq!(header(&response, "schedule-tag"), Some(server.tag(ANN).as_str()));

    let [mail] = server.sent.as_slice() else { panic!("{:?}", server.sent) };
    assert_eq!(mail.from, "ann@example.org");
    assert_eq!(mail.to, ["bob@example.org", ZOE]);
    let sent = payload(mail);
    assert!(sent.contains("METHOD:REQUEST") && sent.contains("DTSTAMP:20270101T000000Z"), "{sent}");
    assert!(!sent.contains("VALARM") && !sent.contains("SCHEDULE-") && !sent.contains("X-MOZ"), "{sent}");
    let copy = server.copy(ANN);
    assert!(copy.contains("SCHEDULE-STATUS=1.1:mailto:zoe") && copy.contains("SCHEDULE-STATUS=3.7:mailto:gone"));
    assert!(copy.contains("VALARM") && copy.matches("SCHEDULE-STATUS").count() == 3, "{copy}");
}

#[test]
fn mail_has_the_form_that_outlook_and_gmail_read_and_text_stays_text() {
    let mut server = Server::new();
    let body = meeting(BY_ANN, &[ZOE], "RDATE;TZID=Europe/Berlin:20270201T100000\r\n")
        .replace("Planning", "Grüße\\nBcc: spy@example.net")
        .replace("DTSTART:20270104T100000Z", "DTSTART;TZID=Europe/Berlin:20270104T100000")
        .replace("DTEND:20270104T110000Z", "DURATION:PT90M");
    let mail = server.put(ANN, &body).remove(0);
    let names = Vec::from_iter(fields(&mail.message).map(|field| String::from_utf8_lossy(field.name).into_owned()));
    assert_eq!(names, ["From", "To", "Subject", "Date", "Message-ID", "MIME-Version", "Content-Type"]);
    let subject = fields(&mail.message).find(|field| field.is("Subject")).unwrap();
    assert_eq!(decode_text(&unfold(subject.value)).trim(), "Invitation: Grüße Bcc: spy@example.net");
    let text = String::from_utf8_lossy(&mail.message);
    assert!(text.is_ascii() && text.contains("multipart/alternative"), "{text}");
    assert!(text.contains("text/calendar; charset=utf-8; method=REQUEST"), "{text}");
    assert!(payload(&mail).contains("TZID:Europe/Berlin") && payload(&mail).contains("RRULE:FREQ=DAILY;COUNT=1"));

    let cancel = payload(&server.delete(ANN)[0]);
    for line in ["METHOD:CANCEL", "STATUS:CANCELLED", "SEQUENCE:1", "TZID:Europe/Berlin"] {
        assert!(cancel.contains(line), "{line} in {cancel}");
    }
    assert!(cancel.contains("DTSTART;TZID=Europe/Berlin:20270104T100000"), "{cancel}");
    assert!(cancel.contains("DTEND;TZID=Europe/Berlin:20270104T113000"), "{cancel}");
}

#[test]
fn history_is_stored_as_it_is_and_sends_nothing() {
    let mut server = Server::new();
    let past = meeting(BY_ANN, &[ZOE], WEEKLY).replace("20270104", "20200104");
    assert!(header(&server.send(ANN, "PUT", &[], &past), "etag").is_some());
    assert!(server.edit(ANN, "Planning", "Review").is_empty());
    assert!(server.delete(ANN).is_empty());
    assert_eq!(server.put(ANN, &past.replace(";COUNT=5", "")).len(), 1);
}

#[test]
fn dismissing_an_alarm_and_rewriting_send_nothing_and_keep_the_sequence() {
    let mut server = Server::new();
    server.invite(&format!("{WEEKLY}{ALARM}"));
    assert!(server.edit(ANN, "TRIGGER", "ACKNOWLEDGED:20270101T000000Z\r\nTRIGGER").is_empty());
    assert!(server.edit(ANN, "SUMMARY", "SEQUENCE:7\r\nSTATUS:CONFIRMED\r\nLOCATION:\r\nSUMMARY").is_empty());
    assert!(server.edit(ANN, "DTEND:20270104T110000Z", "DURATION:PT1H").is_empty());
    assert!(server.edit(ANN, "FREQ=WEEKLY;COUNT=5", "COUNT=5;INTERVAL=1;WKST=SU;FREQ=WEEKLY").is_empty());
    assert!(server.edit(BOB, "END:VEVENT", &format!("{ALARM}END:VEVENT")).is_empty());
    let reply = server.answer(BOB, "ACCEPTED");
    server.deliver(&reply);
    assert_eq!(answers(&server.copy(ANN), "bob@example.org"), ["ACCEPTED"]);
}

#[test]
fn only_rescheduling_resets_answers() {
    let mut server = Server::new();
    server.invite(WEEKLY);
    let reply = server.answer(BOB, "ACCEPTED");
    server.deliver(&reply);
    for (from, to, sequence, answer) in [
        ("Planning", "Review", 0, "ACCEPTED"),
        ("COUNT=5", "COUNT=4", 1, "ACCEPTED"),
        ("COUNT=4", "COUNT=4\r\nEXDATE:20270111T100000Z", 2, "ACCEPTED"),
        ("DTEND:20270104T11", "DTEND:20270104T12", 3, "NEEDS-ACTION"),
    ] {
        let mails = server.edit(ANN, from, to);
        assert!(payload(&mails[0]).contains(&format!("SEQUENCE:{sequence}")), "{to}");
        server.deliver(&mails);
        for user in [ANN, BOB] {
            assert!(server.copy(user).contains(to), "{to}");
            assert_eq!(answers(&server.copy(user), "bob@example.org"), [answer], "{to}");
        }
    }
}

#[test]
fn a_guest_of_one_occurrence_gets_only_that_and_one_left_out_gets_an_exdate() {
    let mut server = Server::new();
    let series = meeting(BY_ANN, &["bob@example.org"], WEEKLY);
    let mails = server.put(ANN, &with_exception(&series, 14, &format!("{BY_ANN}{}", attendee("cat@example.org"))));
    assert_eq!(mails.len(), 2);
    server.deliver(&mails);
    let (bobs, cats) = (server.copy(BOB), server.copy(CAT));
    assert!(bobs.contains("EXDATE:20270111T100000Z") && !bobs.contains("cat@"), "{bobs}");
    assert!(cats.contains("RECURRENCE-ID") && !cats.contains("RRULE") && !cats.contains("bob@"), "{cats}");

    let mails = server.edit(ANN, "Planning", "Review");
    assert_eq!(Vec::from_iter(mails.iter().flat_map(|mail| mail.to.clone())), ["bob@example.org"]);
    let mails = server.put(ANN, &series);
    server.deliver(&mails);
    assert!(server.copy(CAT).contains("STATUS:CANCELLED") && !server.copy(BOB).contains("EXDATE"));
}

#[test]
fn a_removed_attendee_is_cancelled_and_can_be_invited_again() {
    let mut server = Server::new();
    server.invite("");
    let mails = server.put(ANN, &meeting(BY_ANN, &["cat@example.org", ZOE], ""));
    assert_eq!(mails[0].to, ["bob@example.org"]);
    assert!(payload(&mails[0]).contains("METHOD:CANCEL") && !payload(&mails[0]).contains("STATUS:"));
    server.deliver(&mails);
    assert!(server.copy(BOB).contains("STATUS:CANCELLED") && !server.copy(CAT).contains("CANCELLED"));
    server.invite("");
    assert!(!server.copy(BOB).contains("CANCELLED"));
}

#[test]
fn undoing_a_deletion_brings_the_meeting_back_for_everyone() {
    let mut server = Server::new();
    server.invite("");
    let mails = server.delete(ANN);
    server.deliver(&mails);
    assert!(server.copy(BOB).contains("STATUS:CANCELLED"));
    server.invite("");
    assert!(!server.copy(BOB).contains("CANCELLED"));
}

#[test]
fn a_cancelled_status_is_a_cancel_and_force_send_repeats_a_request() {
    let mut server = Server::new();
    server.invite("");
    let mails = server.edit(ANN, ":mailto:zoe", ";SCHEDULE-FORCE-SEND=REQUEST:mailto:zoe");
    assert!(mails.len() == 1 && mails[0].to == [ZOE]);
    assert!(!server.copy(ANN).contains("FORCE") && !payload(&mails[0]).contains("FORCE"));
    let mails = server.edit(ANN, "SUMMARY", "STATUS:CANCELLED\r\nSUMMARY");
    assert!(mails.len() == 1 && mails[0].to.len() == 3 && payload(&mails[0]).contains("METHOD:CANCEL"));
    assert!(server.delete(ANN).is_empty());
}

#[test]
fn a_put_with_the_schedule_tag_keeps_replies_that_it_has_not_seen() {
    let mut server = Server::new();
    server.invite(WEEKLY);
    let (seen, tag) = (server.copy(ANN), server.tag(ANN));
    let accepted = server.answer(BOB, "ACCEPTED");
    server.deliver(&accepted);
    let declined = server.edit(BOB, "COUNT=5", "COUNT=5\r\nEXDATE:20270111T100000Z");
    server.deliver(&declined);

    let (headers, body) = ([("If-Schedule-Tag-Match", tag.as_str())], seen.replace("Planning", "Review"));
    assert_eq!(server.send(ANN, "PUT", &headers, &body).head.status, 204);
    assert_eq!(answers(&server.copy(ANN), "bob@example.org"), ["ACCEPTED", "DECLINED"]);
    assert!(!server.copy(ANN).contains("Planning"));
    assert_eq!(server.send(ANN, "PUT", &headers, &body).head.status, 412);
}

#[test]
fn a_guest_invites_in_the_name_of_the_calendars_owner() {
    let mut server = Server::new();
    let shared = server.share(ANN, Service::Calendars, "calendar", BOB, Some(Rights::Write));
    let body = meeting("ORGANIZER:mailto:bob@example.org\r\n", &["cat@example.org"], "");
    assert_eq!(server.request(BOB, "PUT", &format!("{shared}m.ics"), &[], body).head.status, 201);
    let mails = std::mem::take(&mut server.sent);
    assert_eq!(mails[0].from, "ann@example.org");
    assert!(payload(&mails[0]).contains("SENT-BY=\"mailto:bob@example.org\":mailto:ann@example.org"));
    server.deliver(&mails);
    let reply = server.answer(CAT, "ACCEPTED");
    server.deliver(&reply);
    assert_eq!(answers(&server.copy(ANN), "cat@example.org"), ["ACCEPTED"]);
}

#[test]
fn the_organiser_keeps_the_alias_that_has_invited() {
    let mut server = Server::new();
    server.invite("");
    let mails = server.put(ANN, &server.copy(ANN).replace("ann@", "a.smith@").replace("Planning", "Review"));
    server.deliver(&mails);
    assert!(server.copy(BOB).contains("Review"));
}

#[test]
fn what_cannot_be_scheduled_is_refused() {
    let mut server = Server::new();
    let crowd: String = (0..=ATTENDEES_PER_INSTANCE_MAX).map(|n| attendee(&format!("{n}@example.net"))).collect();
    assert_refused(&server.send(ANN, "PUT", &[], &meeting(BY_ANN, &[], &crowd)), "max-attendees-per-instance");

    let series = meeting(BY_ANN, &[ZOE], "RRULE:FREQ=YEARLY\r\n");
    assert_refused(&server.send(ANN, "PUT", &[], &with_exception(&series, 10, BY_ZOE)), "same-organizer");
    let mut visits = series.clone();
    for year in (2028..).take(SCHEDULING_MESSAGES_MAX) {
        let more = format!("{BY_ANN}{}", attendee(&format!("{year}@example.net")));
        visits = with_exception(&visits, 10, &more).replace("20270111", &format!("{year}0104"));
    }
    assert_refused(&server.send(ANN, "PUT", &[], &visits), "allowed-organizer-scheduling-object-change");
    assert!(server.sent.is_empty() && server.stored(ANN).is_none());

    server.put(ANN, &series);
    assert_eq!(server.request(ANN, "MKCALENDAR", "/dav/calendars/ann@example.org/work/", &[], "").head.status, 201);
    let second = server.request(ANN, "PUT", "/dav/calendars/ann@example.org/work/m.ics", &[], &series);
    assert_refused(&second, "unique-scheduling-object-resource");
}

#[test]
fn every_message_and_copy_of_a_private_series_is_private() {
    let bob = attendee("bob@example.org");
    let public = with_exception(&meeting(BY_ANN, &[ZOE], WEEKLY), 12, &format!("{BY_ANN}{bob}"));
    let by_class = public.replace(WEEKLY, &format!("{WEEKLY}CLASS:PRIVATE\r\n"));
    let by_mark = public.replace("VERSION:2.0\r\n", "VERSION:2.0\r\nX-CALENDARSERVER-ACCESS:PRIVATE\r\n");
    let is_private = |text: &str| text.matches("CLASS:PRIVATE").count() == text.matches("BEGIN:VEVENT").count();
    for (private, was_public) in [(&by_class, false), (&by_mark, false), (&by_class, true), (&by_mark, true)] {
        let mut server = Server::new();
        if was_public {
            let mails = server.put(ANN, &public);
            server.deliver(&mails);
        }
        let mut mails = server.put(ANN, private);
        server.deliver(&mails);
        assert!(is_private(&server.copy(BOB)), "{}", server.copy(BOB));
        mails.extend(server.answer(BOB, "ACCEPTED"));
        mails.extend(server.delete(ANN));
        assert!(mails.len() >= 4 && mails.iter().all(|mail| is_private(&payload(mail))));
    }
    let mut server = Server::new();
    let marked = meeting(BY_ZOE, &["bob@example.org"], "")
        .replace("VERSION:2.0\r\n", "VERSION:2.0\r\nX-CALENDARSERVER-ACCESS:PRIVATE\r\n");
    assert_eq!(server.arrive(BOB, ZOE, &message("REQUEST", 1, &marked)), Ok(()));
    assert!(is_private(&server.copy(BOB)));
}

#[test]
fn who_has_lost_the_address_of_a_meeting_learns_who_was_not_told() {
    let alias = "a.smith@example.org";
    let organised = meeting(&format!("ORGANIZER:mailto:{alias}\r\n"), &[ZOE], "");
    for (body, from, to) in
        [(organised, "Planning", "Planning 2"), (meeting(BY_ZOE, &[alias], ""), "NEEDS-ACTION", "ACCEPTED")]
    {
        let mut server = Server::new();
        server.put(ANN, &body);
        let mut context = server.context(ANN, ANN);
        context.owner.addresses.truncate(1);
        context.user.addresses.truncate(1);
        for (method, body) in [("PUT", server.copy(ANN).replace(from, to)), ("DELETE", String::new())] {
            let path = "/dav/calendars/ann@example.org/calendar/m.ics";
            let request = crate::testing::parse(method, path, &[], body.as_bytes()).unwrap();
            let step = crate::write(&server.store(ANN), &context, &request).unwrap();
            let crate::write::Step::Done(plan, _) = step else { panic!("one step") };
            assert_eq!(server.commit(ANN, plan), Reply::Done);
            let mails = std::mem::take(&mut server.sent);
            let [mail] = mails.as_slice() else { panic!("{mails:?}") };
            assert_eq!(mail.from, "ann@example.org");
            assert_eq!(mail.to, ["ann@example.org"]);
            let text = unfolded(&mail.message);
            assert!(["Planning", alias, ZOE].iter().all(|it| text.contains(*it)) && !text.contains("VCALENDAR"));
            assert!(method == "DELETE" || server.copy(ANN).contains("SCHEDULE-STATUS=3.8"));
        }
    }
}
