//! The properties that are shown on request.

use super::{editor, events, object, shown};
use crate::jscalendar::{find, show_extensions};
use protocols_ical::recurrence::Budget;
use protocols_ical::zone::Zones;
use serde_json::{Value, json};

fn extension(name: &str, instances: &[&str], key: Option<&str>) -> Value {
    let (object, mut budget) = (object(&events(instances)), Budget::default());
    let zones = Zones::of(&object.calendar);
    let occurrence = key.map(|key| find(&object, &zones, key, &mut budget).unwrap().unwrap());
    let all = show_extensions(&object, &zones, occurrence.as_ref(), &editor().viewer, &|it| it == name, &mut budget);
    assert_eq!(all.len(), 1);
    all[name].clone()
}

#[test]
fn the_call_is_the_first_link() {
    let event = "DTSTART:20270119T100000Z\nURL:https://a.example/\nCONFERENCE;LABEL=Room:https://b.example/call";
    let call = json!({ "url": "https://b.example/call", "title": "Room", "isCall": true });
    let page = json!({ "url": "https://a.example/", "title": null, "isCall": false });
    assert_eq!(extension("webLinks", &[event], None), json!([call, page]));
}

#[test]
fn the_own_status_is_that_of_the_occurrence_and_organisers_have_none() {
    let parties = "ORGANIZER:mailto:bob@example.org\nATTENDEE;PARTSTAT=ACCEPTED:mailto:bob@example.org";
    let master = format!("DTSTART:20270119T100000Z\nRRULE:FREQ=DAILY\n{parties}\nATTENDEE:mailto:Ann@example.org");
    let exception = format!(
        "RECURRENCE-ID:20270120T100000Z\nDTSTART:20270120T100000Z\n{parties}\nATTENDEE:mailto:ann@example.org\n\
         ATTENDEE;PARTSTAT=DECLINED:mailto:alias@example.org"
    );
    let status = |key| extension("ownStatus", &[&master, &exception], key);
    let statuses = [None, Some("20270120T100000Z"), Some("20270121T100000Z")].map(status);
    assert_eq!(statuses, ["needs-action", "declined", "needs-action"]);

    let organised = master.replace("ORGANIZER:mailto:bob", "ORGANIZER:mailto:ann");
    assert_eq!(extension("ownStatus", &[&organised], None), Value::Null);
    assert_eq!(extension("ownStatus", &[&master.replace("Ann@", "cy@")], None), Value::Null);
}

#[test]
fn the_first_occurrence_is_neither_a_deleted_nor_a_former_one() {
    let daily = "DTSTART;TZID=Europe/Berlin:20270119T100000\nDURATION:PT1H\nRRULE:FREQ=DAILY";
    let deleted = format!("{daily}\nEXDATE:20270119T090000Z\nRDATE:20270301T120000Z");
    let expected = json!({
        "start": "2027-01-20T10:00:00", "duration": "PT1H",
        "utcStart": "2027-01-20T09:00:00Z", "utcEnd": "2027-01-20T10:00:00Z",
    });
    assert_eq!(extension("firstOccurrence", &[&deleted], None), expected);

    let moved = "RECURRENCE-ID:20270119T090000Z\nDTSTART:20270119T150000Z";
    assert_eq!(extension("firstOccurrence", &[daily, moved], None)["utcStart"], "2027-01-19T15:00:00Z");
    assert_eq!(extension("firstOccurrence", &["DTSTART:20270119T100000Z"], None), Value::Null);
}

#[test]
fn a_time_in_est_with_summer_time_is_not_shown_in_ianas_est() {
    let observance = |name: &str, month: &str, from: &str, to: &str| {
        format!(
            "BEGIN:{name}\nDTSTART:2007{month}01T020000\nRRULE:FREQ=YEARLY;BYMONTH={month};BYDAY=1SU\n\
             TZOFFSETFROM:{from}\nTZOFFSETTO:{to}\nEND:{name}\n"
        )
    };
    let observances = observance("DAYLIGHT", "03", "-0500", "-0400") + &observance("STANDARD", "11", "-0400", "-0500");
    let zone = format!("BEGIN:VTIMEZONE\nTZID:EST\n{observances}END:VTIMEZONE\nBEGIN:VEVENT");
    let event = shown(&events(&["DTSTART;TZID=EST:20270715T100000"]).replace("BEGIN:VEVENT", &zone), None);
    assert_eq!([&event["start"], &event["timeZone"]], ["2027-07-15T14:00:00", "Etc/UTC"]);
}
