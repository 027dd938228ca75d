//! When an event's reminder is due, and what it says.

use super::letter;
use super::trigger::{is_mentioned, triggers};
use model::MessageId;
use protocols_ical::content::Component;
use protocols_ical::object::Object;
use protocols_ical::recurrence::Budget;
use protocols_ical::time::{Time, format_utc, parse_utc};
use protocols_ical::zone::Zones;

const DAILY: &str = "DTSTART;TZID=Europe/Berlin:20270326T100000\nDURATION:PT1H\nRRULE:FREQ=DAILY\n";

fn alarm(trigger: &str) -> String {
    format!("BEGIN:VALARM\nACTION:EMAIL\nTRIGGER{trigger}\nATTENDEE:mailto:eve@example.net\nEND:VALARM\n")
}

fn object(instances: &[String]) -> Object {
    let events = String::from_iter(instances.iter().map(|lines| format!("BEGIN:VEVENT\nUID:a\n{lines}END:VEVENT\n")));
    Object::parse(format!("BEGIN:VCALENDAR\nVERSION:2.0\n{events}END:VCALENDAR\n").as_bytes()).unwrap()
}

fn in_tokyo() -> Zones {
    let home = b"BEGIN:VCALENDAR\nBEGIN:VTIMEZONE\nTZID:Asia/Tokyo\nEND:VTIMEZONE\nEND:VCALENDAR\n";
    Zones::default().with_floating(Some(&Component::parse(home).unwrap()))
}

/// The start of the occurrence whose reminder is due, and the next trigger; empty if there is none.
fn at(now: &str, instances: &[String]) -> [String; 2] {
    let (object, own) = (object(instances), ["ann@example.org".to_owned()]);
    let found = triggers(&object, &in_tokyo(), &own, parse_utc(now).unwrap(), &mut Budget::default());
    [found.due.map(|(_, occurrence)| occurrence.start), found.next].map(|time| time.map(format_utc).unwrap_or_default())
}

#[test]
fn a_reminder_is_due_from_its_time_for_an_hour() {
    let series = [format!("{DAILY}{}", alarm(":-PT15M"))];
    assert_eq!(at("20270327T084459Z", &series), ["", "20270327T084500Z"]);
    // Summer time begins in between.
    assert_eq!(at("20270327T084500Z", &series), ["20270327T090000Z", "20270328T074500Z"]);
    assert_eq!(at("20270327T094500Z", &series)[0], "20270327T090000Z");
    assert_eq!(at("20270327T094501Z", &series)[0], "");
}

#[test]
fn every_kind_of_trigger_has_its_time() {
    let single = "DTSTART;TZID=Europe/Berlin:20270328T100000\nDURATION:PT1H\n";
    for (event, trigger, expected) in [
        (single, ":-P1D", "20270327T090000Z"),
        (single, ":-P4W", "20270228T090000Z"),
        (single, ";RELATED=END:PT5M", "20270328T090500Z"),
        (single, ";VALUE=DATE-TIME:20270310T120000Z", "20270310T120000Z"),
        ("DTSTART;VALUE=DATE:20270328\n", ":-PT15H", "20270327T000000Z"),
    ] {
        let (event, before) = ([format!("{event}{}", alarm(trigger))], parse_utc(expected).unwrap() - 86_400);
        assert_eq!(at(&format_utc(before), &event), ["", expected], "{trigger}");
        assert_ne!(at(expected, &event)[0], "", "{trigger}");
    }
    let fixed = [format!("{DAILY}{}", alarm(";VALUE=DATE-TIME:20270330T120000Z"))];
    assert_eq!(at("20270330T120000Z", &fixed), ["20270331T080000Z", ""]);
}

#[test]
fn cancelled_declined_and_deleted_occurrences_have_none() {
    let master = format!("{DAILY}EXDATE:20270327T090000Z\n{}", alarm(":PT0S"));
    let exception =
        |lines: &str| format!("RECURRENCE-ID:20270326T090000Z\nDTSTART:20270326T120000Z\n{lines}\n{}", alarm(":PT0S"));
    for (lines, next) in [
        ("ATTENDEE;PARTSTAT=DECLINED:mailto:bob@example.org", "20270326T120000Z"),
        ("ATTENDEE;PARTSTAT=DECLINED:mailto:Ann@example.org", "20270328T080000Z"),
        ("STATUS:CANCELLED", "20270328T080000Z"),
    ] {
        assert_eq!(at("20270326T090000Z", &[master.clone(), exception(lines)]), ["", next], "{lines}");
    }
}

#[test]
fn other_alarms_and_endless_work_give_none() {
    let shown = format!("{DAILY}{}", alarm(":PT0S").replace("EMAIL", "DISPLAY"));
    assert!(!is_mentioned(shown.as_bytes()) && is_mentioned(b"BEGIN:VALARM\r\nAction:email\r\n"));
    let dense = format!("{}{}", DAILY.replace("DAILY", "SECONDLY"), alarm(":PT0S"));
    for event in [shown, dense] {
        assert_eq!(at("20270326T090000Z", &[event]), ["", ""]);
    }
}

#[test]
fn the_letter_names_the_occurrence_and_only_the_owner() {
    let lines = "SUMMARY:Tea\\nBcc: x@example.net\nLOCATION:Room 1\nCONFERENCE:https://a.example/call\n";
    let (object, zones) = (object(&[format!("{DAILY}{lines}{}", alarm(":PT0S"))]), in_tokyo());
    let now = parse_utc("20270329T080000Z").unwrap();
    let (_, occurrence) = triggers(&object, &zones, &[], now, &mut Budget::default()).due.unwrap();

    let start = |home| letter::start(&occurrence, &zones, home);
    assert_eq!(Some(start(None)), Time::parse("20270329T100000", Some("Europe/Berlin")));
    assert_eq!(Some(start(Some("Asia/Tokyo".into()))), Time::parse("20270329T170000", Some("Asia/Tokyo")));

    let id = MessageId::new(1_000, [1; 10]);
    let text = letter::write("ann@example.org", id, occurrence.component, "Reminder", "Monday");
    assert!(text.contains("\r\nTo: <ann@example.org>\r\nSubject: Reminder: Tea Bcc: x@example.net\r\n"), "{text}");
    assert!(text.ends_with("\r\nMonday\r\nRoom 1\r\nhttps://a.example/call\r\n") && !text.contains("eve@"), "{text}");
}
