//! The Email property `invitation`, with time zones as Outlook and others write them.

use super::content::{sample, unpacked};
use protocols_jmap::invitation;
use serde_json::{Value, json};

/// An event in a calendar that defines the zone "(UTC+01:00) Bern, Wien".
fn event(lines: &str) -> Value {
    let message = sample("outlook-invitation");
    let head = &message[message.find("BEGIN:VCALENDAR").unwrap()..message.find("ORGANIZER").unwrap()];
    invitation::read(&format!("{head}{lines}\nEND:VEVENT\nEND:VCALENDAR")).unwrap_or_default()
}

#[test]
fn an_invitation_has_what_a_reader_and_a_reply_need() {
    let found = unpacked(sample("outlook-invitation")).1["invitation"].take();
    assert_eq!([&found["method"], &found["summary"]], ["REQUEST", "Budget, second round"]);
    assert_eq!(found["organizer"], json!({ "name": "Stone, Bob", "email": "bob@partner.example", "status": "" }));
    let [zones, properties] = ["replyZones", "replyProperties"].map(|name| found[name].as_str().unwrap());
    assert!(properties.starts_with("UID:040000008200E00074C5B7101A82E008\r\nSEQUENCE:2\r\n"), "{properties}");
    assert!(properties.contains("DTSTART;TZID=\"(UTC+01:00) Bern, Wien\":20270115T100000\r\n"), "{properties}");
    let reply = format!("BEGIN:VCALENDAR\r\n{zones}BEGIN:VEVENT\r\n{properties}END:VEVENT\r\nEND:VCALENDAR\r\n");
    assert_eq!(invitation::read(&reply).unwrap()["end"], "2027-01-15T10:00:00Z");
}

#[test]
fn times_are_converted_from_outlooks_zones() {
    let long = "\"(UTC+01:00) Amsterdam, Berlin, Bern, Rome, Stockholm, Vienna\"";
    for zone in ["\"(UTC+01:00) Bern, Wien\"", "W. Europe Standard Time", long, "Europe/Berlin"] {
        for (day, hour) in [("01-15", 9), ("03-27", 9), ("03-28", 8), ("10-30", 8), ("10-31", 9)] {
            let found = event(&format!("DTSTART;TZID={zone}:2027{}T100000", day.replace('-', "")));
            assert_eq!(found["start"], format!("2027-{day}T0{hour}:00:00Z"), "{zone}");
        }
    }
    assert_eq!(event("DTSTART;TZID=America/New_York:20070311T023000")["start"], "2007-03-11T07:30:00Z");
}

#[test]
fn zones_whose_law_changed_have_their_new_offsets() {
    for (zone, hour) in [("America/Vancouver", 17), ("Africa/Casablanca", 10), ("Morocco Standard Time", 10)] {
        let found = event(&format!("DTSTART;TZID={zone}:20270115T100000"));
        assert_eq!(found["start"], format!("2027-01-15T{hour}:00:00Z"), "{zone}");
    }
}

#[test]
fn an_unknown_zone_is_named_and_not_guessed() {
    for zone in ["Customized Time Zone", "(UTC+05:30) Somewhere"] {
        let found = event(&format!("DTSTART;TZID=\"{zone}\":20270715T100000"));
        assert_eq!([&found["start"], &found["unknownZone"]], ["2027-07-15T10:00:00", zone]);
    }
}

#[test]
fn events_end_by_day_time_or_duration() {
    let midnights = "DTSTART;TZID=Asia/Tokyo:20260105T000000\nDTEND;TZID=Asia/Tokyo:20260106T000000";
    for (lines, end) in [
        ("DTSTART;VALUE=DATE:20260105\nDTEND;VALUE=DATE:20260107", json!("2026-01-06")),
        ("DTSTART:20260105", json!("2026-01-05")),
        (&format!("{midnights}\nX-MICROSOFT-CDO-ALLDAYEVENT:TRUE"), json!("2026-01-05")),
        ("DTSTART:20260105T100000Z\nDURATION:PT1H30M", json!("2026-01-05T11:30:00Z")),
        ("DTSTART:20260105T100000\nDURATION:P999999W", json!("2026-01-05T10:00:00")),
        ("DTSTART:soon", Value::Null),
    ] {
        assert_eq!(event(lines)["end"], end, "{lines}");
    }
}

#[test]
fn a_series_has_its_days_and_its_end() {
    let repeats = |start: &str, rule: &str| event(&format!("DTSTART{start}\nRRULE:{rule}"))["repeats"].take();
    assert_eq!(
        repeats(":20270111T090000Z", "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR;COUNT=10"),
        json!({ "frequency": "WEEKLY", "interval": 1, "days": ["MO", "TU", "WE", "TH", "FR"], "count": 10, "until": null })
    );
    let early = repeats(";TZID=Asia/Tokyo:20270111T080000", "FREQ=WEEKLY;BYDAY=MO,SU;UNTIL=20270228T230000Z");
    assert_eq!([&early["days"], &early["until"]], [&json!(["SU", "SA"]), &json!("2027-02-28T23:00:00Z")]);
    let monthly = repeats(";VALUE=DATE:20270111", "FREQ=MONTHLY;BYDAY=2MO;UNTIL=20271231");
    assert_eq!([&monthly["days"], &monthly["until"]], [&json!([]), &json!("2027-12-31")]);
}

#[test]
fn exceptions_further_events_and_links_are_listed() {
    let found = event(
        "DTSTART:20270111T090000Z\nRRULE:FREQ=DAILY\nEXDATE:20270113T090000Z\nCONFERENCE:https://call.example/1\n\
         END:VEVENT\nBEGIN:VEVENT\nUID:back\nSUMMARY:Return\nDTSTART;VALUE=DATE:20270120",
    );
    assert_eq!(found["others"], json!([{ "summary": "Return", "start": "2027-01-20", "end": "2027-01-20" }]));
    assert_eq!(found["links"][0]["url"], "https://call.example/1");
    let exception = &found["exceptions"][0];
    assert_eq!([&exception["recurrenceId"], &exception["isCancelled"]], [&json!("2027-01-13T09:00:00Z"), &json!(true)]);
}
