//! Mail as real senders write it, and what the user can do with what delivery has not applied.

use super::*;
use crate::schedule::{self, Applied, Choice, Missing, Standing, Wishes};
use protocols_ical::attached::Attached;
use protocols_ical::itip::Incoming;

const BOBS: &str = "bob@example.org";
const APPLE: &str = "noreply@email.apple.com";
const BY_TOKEN: &str = "ORGANIZER;EMAIL=ivy@icloud.com:mailto:2_token@imip.me.com\r\n";
const MOVED: (&str, &str) = ("DTSTART:20270104T10", "DTSTART:20270106T15");

fn to_bob(method: &str, day: u8, organizer: &str, more: &str) -> String {
    message(method, day, &meeting(organizer, &[BOBS], more))
}

fn inspect(server: &Server, user: AccountId, calendar: &str) -> (Standing, Option<Missing>) {
    let attached = Attached::read(calendar.as_bytes()).unwrap();
    let found = schedule::inspect(&server.store(user), &server.context(user, user), &attached, None).unwrap();
    (found.standing, found.step)
}

/// Returns the mail that it causes.
fn apply(server: &mut Server, user: AccountId, calendar: &str, wishes: &Wishes) -> Vec<Mail> {
    let (attached, mut plan) = (Attached::read(calendar.as_bytes()).unwrap(), Plan::default());
    let applied = schedule::apply(&server.store(user), &server.context(user, user), &attached, None, wishes, &mut plan);
    assert_eq!(applied.unwrap(), Applied::Done);
    let mails = std::mem::take(&mut plan.messages);
    assert!(plan.is_empty() || server.commit(user, plan) == Reply::Done);
    mails
}

fn accept(server: &mut Server, calendar: &str, inviter: Option<&str>) {
    let (invitation, mut plan) = (Incoming::parse(calendar.as_bytes()).unwrap(), Plan::default());
    let choice = Choice { address: BOBS, is_masked: false, status: "ACCEPTED", replaces: false, inviter };
    schedule::answer(&server.store(BOB), &server.context(BOB, BOB), &invitation, choice, &mut plan).unwrap();
    plan.messages.clear();
    assert_eq!(server.commit(BOB, plan), Reply::Done);
}

#[test]
fn the_sender_of_an_answered_invitation_may_move_and_cancel_it_and_nobody_else() {
    let group = "ORGANIZER:mailto:id@group.calendar.google.com\r\n";
    for (sender, organizer, cancelling) in [
        (APPLE, BY_TOKEN, "ORGANIZER:mailto:ivy@icloud.com\r\n"),
        (ZOE, group, group),
        ("no-reply@book.example", BY_ZOE, BY_ZOE),
    ] {
        let (mut server, invitation) = (Server::new(), to_bob("REQUEST", 1, organizer, ""));
        assert_eq!(server.arrive(BOB, sender, &invitation), Err(Reason::NotOrganizer));
        accept(&mut server, &invitation, Some(sender));

        let moved = to_bob("REQUEST", 2, organizer, "SEQUENCE:1\r\n").replace(MOVED.0, MOVED.1);
        assert_eq!(server.arrive(BOB, "eve@example.net", &moved), Err(Reason::NotOrganizer));
        let usurped = moved.replace(organizer, "ORGANIZER:mailto:eve@example.net\r\n");
        assert_eq!(server.arrive(BOB, sender, &usurped), Err(Reason::NotOrganizer));
        assert_eq!(server.arrive(BOB, sender, &moved), Ok(()));
        assert!(server.copy(BOB).contains(MOVED.1));

        server.answer(BOB, "ACCEPTED");
        assert_eq!(server.arrive(BOB, sender, &to_bob("CANCEL", 3, cancelling, "SEQUENCE:2\r\n")), Ok(()));
        assert!(server.copy(BOB).contains("STATUS:CANCELLED"));
    }
}

#[test]
fn an_update_and_a_cancellation_wait_for_the_user_and_send_nothing() {
    let (mut server, invitation) = (Server::new(), to_bob("REQUEST", 1, BY_ZOE, ""));
    assert_eq!(inspect(&server, BOB, &invitation), (Standing::Absent, None));
    accept(&mut server, &invitation, None);
    assert_eq!(inspect(&server, BOB, &invitation), (Standing::Same, None));
    assert_eq!(inspect(&server, BOB, &invitation.replace(ZOE, "eve@example.net")), (Standing::Other, None));

    let moved = to_bob("REQUEST", 2, BY_ZOE, "SEQUENCE:1\r\n").replace(MOVED.0, MOVED.1);
    let cancel = to_bob("CANCEL", 3, BY_ZOE, "SEQUENCE:2\r\nSTATUS:CANCELLED\r\n");
    for (mail, step, of_first) in
        [(moved, Missing::Update, Standing::Newer), (cancel, Missing::Remove, Standing::Cancelled)]
    {
        assert_eq!(inspect(&server, BOB, &mail), (Standing::Differs, Some(step)));
        for _ in 0..2 {
            assert_eq!(apply(&mut server, BOB, &mail, &Wishes::default()), []);
        }
        assert_eq!(inspect(&server, BOB, &mail), (Standing::Same, None));
        assert_eq!(inspect(&server, BOB, &invitation), (of_first, None));
        assert_eq!(answers(&server.copy(BOB), BOBS), ["NEEDS-ACTION"]);
    }
}

#[test]
fn an_answer_from_another_address_is_recorded_for_an_attendee_or_adds_its_sender() {
    let max = "max@example.net";
    let reply = message("REPLY", 2, &meeting(BY_ANN, &[max], "")).replace("NEEDS-ACTION", "ACCEPTED");
    for (attendee, of_zoe, of_max) in [(Some(ZOE), "ACCEPTED", vec![]), (None, "NEEDS-ACTION", vec!["ACCEPTED"])] {
        let mut server = Server::new();
        server.invite("");
        assert_eq!(server.arrive(ANN, max, &reply), Err(Reason::NotInvited));
        assert_eq!(inspect(&server, ANN, &reply), (Standing::Differs, Some(Missing::Record)));

        let wishes = Wishes { attendee: attendee.map(str::to_owned), ..Wishes::default() };
        assert_eq!(apply(&mut server, ANN, &reply, &wishes), []);
        assert_eq!(answers(&server.copy(ANN), ZOE), [of_zoe]);
        assert_eq!(answers(&server.copy(ANN), max), of_max);
        assert_eq!(inspect(&server, ANN, &reply), (Standing::Same, None));
    }
}

#[test]
fn a_proposed_time_is_accepted_for_all_or_declined_once() {
    let counter = message("COUNTER", 2, &meeting(BY_ANN, &[ZOE], "")).replace(MOVED.0, MOVED.1);
    for declines in [false, true] {
        let mut server = Server::new();
        server.invite("");
        assert_eq!(inspect(&server, ANN, &counter), (Standing::Differs, Some(Missing::Reschedule)));

        let wishes = Wishes { declines, ..Wishes::default() };
        let mails = apply(&mut server, ANN, &counter, &wishes);
        let (method, recipients) = if declines { ("METHOD:DECLINECOUNTER", 1) } else { ("METHOD:REQUEST", 3) };
        assert!(mails.iter().all(|mail| payload(mail).contains(method)));
        assert_eq!(mails.iter().map(|mail| mail.to.len()).sum::<usize>(), recipients);
        assert_eq!(server.copy(ANN).contains(MOVED.1), !declines);
        assert_eq!(apply(&mut server, ANN, &counter, &wishes), []);
    }
}

#[test]
fn a_proposal_for_one_occurrence_moves_only_that() {
    let mut server = Server::new();
    server.invite(WEEKLY);
    let counter = message("COUNTER", 2, &meeting(BY_ANN, &[ZOE], "RECURRENCE-ID:20270111T100000Z\r\n"));
    apply(&mut server, ANN, &counter.replace(MOVED.0, "DTSTART:20270112T15"), &Wishes::default());
    let copy = server.copy(ANN);
    assert!(copy.contains(MOVED.0) && copy.contains("DTSTART:20270112T15"), "{copy}");
}

#[test]
fn a_booking_is_added_once_with_all_its_events_and_follows_a_rebooking() {
    let back = "BEGIN:VEVENT\r\nUID:back\r\nDTSTART:20270108T100000Z\r\nEND:VEVENT\r\nEND:VCALENDAR";
    let (mut server, booking) = (Server::new(), event(UID, "").replace("END:VCALENDAR", back));
    assert_eq!(inspect(&server, BOB, &booking), (Standing::Absent, Some(Missing::Add)));
    for _ in 0..2 {
        assert_eq!(apply(&mut server, BOB, &booking, &Wishes::default()), []);
    }
    assert_eq!(dav::collection(&server.rows, BOB, Kind::EVENT, "calendar").unwrap().count, 2);

    server.edit(BOB, "END:VEVENT", "CLASS:PRIVATE\r\nEND:VEVENT");
    let rebooked = message("PUBLISH", 2, &booking.replace(MOVED.0, MOVED.1));
    assert_eq!(inspect(&server, BOB, &rebooked), (Standing::Differs, Some(Missing::Update)));
    apply(&mut server, BOB, &rebooked, &Wishes::default());
    assert_eq!([&booking, &rebooked].map(|mail| inspect(&server, BOB, mail).0), [Standing::Newer, Standing::Same]);
    assert!(server.copy(BOB).contains("CLASS:PRIVATE"));
}

#[test]
fn neither_a_booking_nor_a_forward_gives_a_stranger_any_power() {
    let (mut server, alarm) = (Server::new(), ALARM.replace("DISPLAY", "EMAIL"));
    apply(&mut server, ANN, &meeting(BY_ANN, &[ZOE], &alarm), &Wishes::default());
    assert!(!server.copy(ANN).contains("VALARM") && server.delete(ANN).is_empty());

    let (invitation, eve) = (to_bob("REQUEST", 1, BY_ZOE, ""), "eve@example.net");
    assert_eq!(server.arrive(BOB, ZOE, &invitation), Ok(()));
    accept(&mut server, &invitation, Some(eve));
    assert_eq!(server.arrive(BOB, eve, &to_bob("CANCEL", 2, BY_ZOE, "SEQUENCE:1\r\n")), Err(Reason::NotOrganizer));
}

#[test]
fn a_deleted_invitation_does_not_return_when_it_is_cancelled() {
    let mut server = Server::new();
    assert_eq!(server.arrive(BOB, ZOE, &to_bob("REQUEST", 1, BY_ZOE, "")), Ok(()));
    server.answer(BOB, "DECLINED");
    server.delete(BOB);
    assert_eq!(server.arrive(BOB, ZOE, &to_bob("CANCEL", 2, BY_ZOE, "SEQUENCE:1\r\n")), Err(Reason::Deleted));
}

#[test]
fn an_occurrence_that_is_named_by_its_midnight_is_found() {
    let mut server = Server::new();
    assert_eq!(server.arrive(BOB, ZOE, &to_bob("REQUEST", 1, BY_ZOE, WEEKLY)), Ok(()));
    let cancel = to_bob("CANCEL", 2, BY_ZOE, "SEQUENCE:1\r\nRECURRENCE-ID:20270111T000000Z\r\n");
    assert_eq!(server.arrive(BOB, ZOE, &cancel), Ok(()));
    assert!(server.copy(BOB).contains("RECURRENCE-ID:20270111T100000Z"));
}

#[test]
fn a_list_brings_an_invitation_to_its_members_and_their_answers_back() {
    let (mut server, team) = (Server::new(), "team@example.org");
    let through_list = |server: &mut Server, user: AccountId, mails: Vec<Mail>| {
        let (sender, lists) = (vec![mails[0].from.clone()], vec![team.to_owned()]);
        let arrival = Arrival { recipient: person(user), sender, is_known: true, lists, now: server.now };
        let plan = applied(receive(&server.store(user), &arrival, payload(&mails[0]).as_bytes()).unwrap());
        assert_eq!(server.commit(user, plan), Reply::Done);
    };
    let invitation = server.put(ANN, &meeting(BY_ANN, &[team], ""));
    through_list(&mut server, BOB, invitation);

    let reply = server.answer(BOB, "ACCEPTED");
    assert!(matches!(server.plan(ANN, &[BOBS], true, &payload(&reply[0])), Received::Ignored(Reason::NotInvited)));
    through_list(&mut server, ANN, reply);
    assert_eq!(answers(&server.copy(ANN), BOBS), ["ACCEPTED"]);

    let cancel = server.delete(ANN);
    through_list(&mut server, BOB, cancel);
    assert!(server.copy(BOB).contains("STATUS:CANCELLED"));
}
