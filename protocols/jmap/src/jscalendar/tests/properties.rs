//! Showing, creating and patching the properties of one event.

use super::samples::{APPLE, GOOGLE, OUTLOOK, THUNDERBIRD};
use super::{assert_has, created, edited, events, lines, lost, object, shown, updated};
use crate::jscalendar::{Scope, matches_text, short_id};
use serde_json::json;

#[test]
fn stored_events_are_shown() {
    let flight = shown(APPLE, None);
    assert_eq!([&flight["duration"], &flight["utcEnd"]], [&json!("PT9H"), &json!("2027-01-15T18:00:00Z")]);
    assert_eq!(flight["locations"]["1"]["name"], "Terminal 1, Berlin");
    assert_eq!(flight["alerts"].as_object().unwrap().len(), 1);
    let holiday = shown(THUNDERBIRD, None);
    assert_eq!([&holiday["duration"], &holiday["showWithoutTime"]], [&json!("P2D"), &json!(true)]);
    let budget = shown(OUTLOOK, Some("20270209T080000Z"));
    assert_eq!([&budget["start"], &budget["timeZone"]], [&json!("2027-02-09T09:00:00"), &json!("Europe/Berlin")]);
    assert_eq!(budget["recurrenceRules"][0]["until"], "2027-02-16T09:00:00");
    assert_eq!(budget["isOrigin"], false);
    let own = &budget["participants"][short_id("alias@example.org")];
    assert_eq!([&own["isSelf"], &own["roles"]], [&json!(true), &json!({ "attendee": true, "optional": true })]);
    let series = object(GOOGLE);
    assert!(matches_text(series.master().unwrap(), "BOB room") && !matches_text(series.master().unwrap(), "garden"));
}

#[test]
fn writing_back_what_was_shown_changes_no_byte() {
    for text in [APPLE, GOOGLE, OUTLOOK, THUNDERBIRD] {
        assert_eq!(updated(text, Scope::Whole, shown(text, None)), text.replace('\n', "\r\n"));
    }
}

#[test]
fn an_edit_keeps_the_lines_that_it_does_not_name() {
    let renamed = updated(APPLE, Scope::Whole, json!({ "title": "Home" }));
    assert_eq!(lost(APPLE, &renamed), ["SUMMARY", "DTSTAMP"]);
    assert_has(&renamed, &["SUMMARY;LANGUAGE=en:Home", "TZID:Europe/Berlin", "TZID:America/New_York"]);
    let later = updated(APPLE, Scope::Whole, json!({ "start": "2027-01-15T11:00:00" }));
    assert_eq!(lost(APPLE, &later), ["DTEND", "DTSTAMP", "DTSTART", "SEQUENCE"]);
    assert_has(&later, &["DTSTART;TZID=Europe/Berlin;X-NOTE=gate:20270115T110000", "SEQUENCE:1"]);
    assert_has(&later, &["DTEND;TZID=America/New_York:20270115T140000"]);
    let described = updated(THUNDERBIRD, Scope::Whole, json!({ "description": "Go" }));
    assert_has(&described, &["DESCRIPTION:Go"]);
}

#[test]
fn alarms_keep_what_alerts_cannot_say() {
    let id = shown(APPLE, None)["alerts"].as_object().unwrap().keys().next().unwrap().clone();
    let sooner = updated(APPLE, Scope::Whole, json!({ (format!("alerts/{id}/trigger/offset")): "-PT1H" }));
    assert_eq!(lost(APPLE, &sooner), ["DTSTAMP", "TRIGGER"]);
    let renamed = updated(APPLE, Scope::Whole, json!({ "alerts": { "x": { "trigger": { "offset": "-PT2H" } } } }));
    assert!(lost(APPLE, &renamed).is_empty());
    let silent = updated(APPLE, Scope::Whole, json!({ "alerts": null }));
    assert!(silent.contains("ACTION:NONE") && !silent.contains("AUDIO"));
}

#[test]
fn days_become_times_and_times_days() {
    let timed = json!({
        "showWithoutTime": false, "start": "2027-03-28T01:30:00", "duration": "PT1H", "timeZone": "Europe/Berlin",
    });
    let timed = updated(THUNDERBIRD, Scope::Whole, timed);
    assert_has(&timed, &["DTSTART;TZID=Europe/Berlin:20270328T013000", "DTEND;TZID=Europe/Berlin:20270328T033000"]);
    let day = updated(&timed, Scope::Whole, json!({ "showWithoutTime": true }));
    assert_has(&day, &["DTSTART;VALUE=DATE:20270328", "DTEND;VALUE=DATE:20270329"]);
}

#[test]
fn a_windows_zone_keeps_its_name() {
    let own = OUTLOOK.replace("carl@example.com", "ann@example.org");
    let moved = updated(&own, Scope::Whole, json!({ "start": "2027-02-02T10:00:00", "timeZone": "Europe/Berlin" }));
    assert_has(&moved, &["DTSTART;TZID=W. Europe Standard Time:20270202T100000"]);
    assert!(moved.contains("UNTIL=20270216T090000Z") && !moved.contains("Berlin"));
}

#[test]
fn a_new_event_has_its_zone_and_organiser_and_its_text_stays_text() {
    let text = "a;b,\\n\r\nATTENDEE:mailto:eve@example.com\nEND:VEVENT\"";
    let event = created(json!({
        "uid": "u1", "title": text, "description": text, "locations": { "a": { "name": text } },
        "start": "2027-02-01T10:00:00", "duration": "PT30M", "timeZone": "Asia/Tokyo", "calendarIds": { "c": true },
        "alerts": { "a": { "trigger": { "@type": "OffsetTrigger", "offset": "-PT5M" }, "action": "email" } },
        "participants": { "p": { "email": "Bob@example.org", "name": text, "roles": { "attendee": true } } },
        "recurrenceRules": [{ "frequency": "daily", "until": "2027-02-03T10:00:00" }],
    }))
    .unwrap();
    assert_has(&event, &["UID:u1", "TZID:Asia/Tokyo", "ORGANIZER;CN=Ann Lee:mailto:ann@example.org", "SEQUENCE:0"]);
    assert_has(&event, &["RRULE:FREQ=DAILY;UNTIL=20270203T010000Z", "DTSTAMP:20270115T080000Z"]);
    assert!(event.ends_with("END:VALARM\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"));
    assert!(!lines(&event).iter().any(|line| line.starts_with("ATTENDEE:mailto:eve")));
    let (read, plain) = (shown(&event, None), text.replace('\r', ""));
    let bob = &read["participants"][short_id("bob@example.org")];
    for value in [&read["title"], &read["description"], &read["locations"]["1"]["name"], &bob["name"]] {
        assert_eq!(value.as_str(), Some(plain.as_str()));
    }
}

#[test]
fn bad_input_names_its_property() {
    for (name, value) in [
        ("start", json!("2027-02-30T10:00:00")),
        ("start", json!(null)),
        ("duration", json!("-PT1H")),
        ("duration", json!("P9999999D")),
        ("timeZone", json!("Mars/Olympus")),
        ("showWithoutTime", json!("yes")),
        ("title", json!(1)),
        ("status", json!("maybe")),
        ("color", json!("red;x")),
        ("uid", json!("a\nb")),
        ("mood", json!("good")),
        ("locations", json!({ "a": { "name": "A" }, "b": { "name": "B" } })),
        ("alerts", json!({ "a": { "trigger": { "offset": "soon" } } })),
        ("participants", json!({ "a": { "email": "a@example.org\r\nX:y" } })),
        ("participants", json!({ "a": { "email": "boss@example.org", "roles": { "owner": true } } })),
        ("recurrenceRules", json!([{ "frequency": "daily;count=1" }])),
        ("recurrenceRules", json!([{ "frequency": "monthly", "byMonthDay": [32] }])),
        ("recurrenceRules", json!([{ "frequency": "daily", "count": 2, "until": "2028-01-01T00:00:00" }])),
    ] {
        let mut event = json!({ "start": "2027-02-01T10:00:00" });
        event[name] = value.clone();
        for error in [created(event).unwrap_err(), edited(APPLE, Scope::Whole, json!({ name: value })).unwrap_err()] {
            assert_eq!(error.to_json()["properties"], json!([name]), "{value}");
        }
    }
}

#[test]
fn apples_mark_of_privacy_is_shown_and_can_be_lifted() {
    let marked = events(&["DTSTART:20270201T100000Z"]).replace("2.0\n", "2.0\nX-CALENDARSERVER-ACCESS:PRIVATE\n");
    assert_eq!(shown(&marked, None)["privacy"], "private");
    assert!(!object(&updated(&marked, Scope::Whole, json!({ "privacy": "public" }))).is_private());
}
