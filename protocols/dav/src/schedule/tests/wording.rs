//! What scheduling mail says to people.

use super::*;
use crate::context::profile;
use model::mailbox::MailboxCommand;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};

const WEEKDAYS: &str = "RRULE:FREQ=WEEKLY;BYDAY=MO,TU;UNTIL=20270301T100000Z\r\n";

fn words(mail: &Mail) -> String {
    let text = String::from_utf8_lossy(&mail.message);
    let (header, rest) = text.split_once("Content-Type: text/plain").unwrap().1.split_once("\r\n\r\n").unwrap();
    let mut body = rest.split_once("\r\n--").unwrap().0.as_bytes().to_vec();
    if header.contains("base64") {
        body.retain(|byte| !byte.is_ascii_whitespace());
        body = base64::engine::general_purpose::STANDARD.decode(body).unwrap();
    }
    String::from_utf8(body).unwrap().replace("\r\n", "\n")
}

fn store_for_ann(server: &mut Server, kind: Kind, id: &str, json: &'static str) {
    let change = ObjectChange { id: id.into(), action: ObjectAction::Create(json.into()) };
    let changes = ObjectChanges { kind, if_in_state: None, changes: vec![change] };
    server.apply(MailboxCommand::Objects { account: ANN, changes });
}

#[test]
fn a_first_invitation_gives_the_rhythm() {
    for (rule, said) in [
        ("FREQ=DAILY;INTERVAL=3;COUNT=5", "every 3 days, 5 times"),
        ("FREQ=WEEKLY;BYDAY=MO,TU;UNTIL=20270301T100000Z", "weekly (Monday, Tuesday), until Monday, 1 March 2027"),
        ("FREQ=MONTHLY;BYDAY=1MO", "monthly (first Monday)"),
        ("FREQ=YEARLY;BYMONTH=1;BYMONTHDAY=4", "yearly"),
        ("FREQ=MONTHLY;BYMONTHDAY=4,18", "by a special rule"),
    ] {
        let mails = Server::new().put(ANN, &meeting(BY_ANN, &[ZOE], &format!("RRULE:{rule}\r\n")));
        let when = "When: Monday, 4 January 2027, 10:00 - 11:00 (UTC)";
        assert_eq!(words(&mails[0]), format!("Invitation: Planning\n\n{when}\nRepeats: {said}\n"));
    }
}

#[test]
fn an_update_names_the_occurrence_and_what_has_changed() {
    let mut server = Server::new();
    let series = meeting(BY_ANN, &[ZOE], WEEKDAYS);
    server.put(ANN, &series);
    let changes = |mails: Vec<Mail>| words(&mails[0]).split("\n\n").nth(1).unwrap().to_owned();

    let moved = with_exception(&series, 14, &format!("{BY_ANN}{}", attendee(ZOE)));
    assert_eq!(
        changes(server.put(ANN, &moved)),
        "Changed: Monday, 11 January 2027\n  When\n    Before: Monday, 11 January 2027, 10:00 - 11:00 (UTC)\n    \
         Now: Monday, 11 January 2027, 14:00 - 15:00 (UTC)"
    );
    let mails = server.edit(ANN, "RRULE", "EXDATE:20270112T100000Z\r\nRRULE");
    assert_eq!(changes(mails), "Cancelled: Tuesday, 12 January 2027, 10:00 - 11:00 (UTC)");
    let mails = server.edit(ANN, "EXDATE:20270112T100000Z\r\n", "");
    assert_eq!(changes(mails), "Added: Tuesday, 12 January 2027, 10:00 - 11:00 (UTC)");
    assert_eq!(
        changes(server.edit(ANN, "Planning", "Review\r\nLOCATION:Room 2")),
        "Changed:\n  Title\n    Before: Planning\n    Now: Review\n  Location\n    Before: -\n    Now: Room 2"
    );
}

#[test]
fn only_a_newcomer_gets_an_invitation_and_learns_nothing_of_earlier_versions() {
    let mut server = Server::new();
    server.put(ANN, &meeting(BY_ANN, &[ZOE], "LOCATION:Secret\r\n"));
    let mails = server.put(ANN, &meeting(BY_ANN, &[ZOE, "bob@example.org"], ""));
    let [to_bob, to_zoe] = ["bob@example.org", ZOE].map(|to| words(mails.iter().find(|it| it.to == [to]).unwrap()));
    assert!(to_bob.starts_with("Invitation: ") && !to_bob.contains("Secret"), "{to_bob}");
    assert!(to_zoe.starts_with("Updated invitation: ") && to_zoe.contains("  Attendees\n"), "{to_zoe}");
}

#[test]
fn the_language_is_that_of_webmail_or_else_of_the_device() {
    for (page, accepted, said) in [
        ("{}", "sv, fr-CH;q=0.9, en;q=0.8", "Quand: lundi 4 janvier 2027"),
        ("{}", "sv", "When: Monday, 4 January 2027"),
        (r#"{"language":"de"}"#, "fr", "Wann: Montag, 4. Januar 2027"),
        (r#"{"language":"system","browserLanguage":"ja"}"#, "", "日時: 2027年1月4日 月曜日"),
    ] {
        let mut server = Server::new();
        store_for_ann(&mut server, Kind::SETTINGS, "page", page);
        server.send(ANN, "PUT", &[("Accept-Language", accepted)], &meeting(BY_ANN, &[ZOE], ""));
        assert!(words(&server.sent[0]).contains(said), "{}", words(&server.sent[0]));
    }
}

#[test]
fn the_sender_has_the_name_of_the_identity_and_never_the_address() {
    let mut server = Server::new();
    assert_eq!(profile::name(&server.rows, ANN, "ann@example.org", "Ann@example.org").unwrap(), None);

    store_for_ann(&mut server, Kind::IDENTITY, "own", r#"{"name":"Ann Smith"}"#);
    let mails = server.put(ANN, &meeting("ORGANIZER;CN=ann@example.org:mailto:ann@example.org\r\n", &[ZOE], ""));
    let from = unfolded(&mails[0].message).lines().next().unwrap().replace('"', "");
    assert_eq!(from, "From: Ann Smith <ann@example.org>");
    assert!(payload(&mails[0]).replace('"', "").contains("ORGANIZER;CN=Ann Smith:"), "{}", payload(&mails[0]));
}
