//! Edits of one occurrence, of the following ones, and of all.

use super::samples::{GOOGLE, OUTLOOK};
use super::{assert_has, destroyed, each, edited, editor, events, lost, object, shown, updated};
use crate::jscalendar::{Scope, destroy, short_id};
use protocols_ical::itip::{self, Author, History, Method};
use serde_json::json;

const FIRST: &str = "20270315T090000Z";
const THIRD: &str = "20270329T080000Z";

#[test]
fn all_also_reaches_exceptions_that_had_the_masters_value() {
    let patch = json!({
        "title": "Review", "locations/1/name": "Room 2", "duration": "PT2H",
        "participants/new": { "email": "dan@example.org", "roles": { "attendee": true } },
    });
    let text = updated(GOOGLE, Scope::All(THIRD), patch);
    assert_eq!(each(&text, "title"), json!(["Review", "Review", "Review", "Review"]));
    assert_eq!(each(&text, "duration"), json!(["PT2H", "PT2H", "PT2H", "PT2H"]));
    assert_has(&text, &["LOCATION:Garden", "LOCATION:Room 2"]);
    assert_eq!(text.matches("CN=Bob;X-NUM-GUESTS=0").count(), 2);
    assert!(object(&text).instances().all(|instance| instance.all("ATTENDEE").count() == 2));
}

#[test]
fn a_series_moves_with_its_exceptions_and_weekdays() {
    let text = updated(GOOGLE, Scope::All(THIRD), json!({ "start": "2027-03-30T11:00:00" }));
    let starts = json!(["2027-03-16T11:00:00", "2027-03-30T11:00:00", "2027-04-07T15:00:00", "2027-04-13T11:00:00"]);
    assert_eq!(each(&text, "start"), starts);
    assert_has(&text, &["RRULE:FREQ=WEEKLY;WKST=SU;COUNT=5;BYDAY=TU;X-NOTE=kept"]);
    let days = updated(GOOGLE, Scope::All(THIRD), json!({ "showWithoutTime": true, "duration": "P1D" }));
    assert_has(&days, &["EXDATE;VALUE=DATE:20270322", "RECURRENCE-ID;VALUE=DATE:20270405"]);
    assert_eq!(each(&days, "duration"), json!(["P1D", "P1D", "P1D", "P1D"]));
    let west = updated(GOOGLE, Scope::All(THIRD), json!({ "timeZone": "America/New_York" }));
    assert_eq!(each(&west, "start"), each(GOOGLE, "start"));
    assert_has(&west, &["TZID:America/New_York", "EXDATE;TZID=America/New_York:20270322T100000"]);
}

#[test]
fn a_monthly_series_loses_no_short_month() {
    let series = events(&["DTSTART;VALUE=DATE:20270115\nRRULE:FREQ=MONTHLY;COUNT=3"]);
    let text = updated(&series, Scope::All("20270315"), json!({ "start": "2027-03-30T00:00:00" }));
    assert_eq!(each(&text, "start"), json!(["2027-01-30T00:00:00", "2027-02-28T00:00:00", "2027-03-30T00:00:00"]));
}

#[test]
fn a_move_that_would_merge_occurrences_is_refused() {
    let twice_a_day = events(&["DTSTART:20270201T080000Z\nRRULE:FREQ=DAILY;BYHOUR=8,20"]);
    let error = edited(&twice_a_day, Scope::Whole, json!({ "showWithoutTime": true })).unwrap_err();
    assert_eq!(error.to_json()["properties"], json!(["start"]));
}

#[test]
fn following_divides_the_count_the_exceptions_and_the_dates() {
    let parts = edited(GOOGLE, Scope::Following(THIRD), json!({ "title": "Review" })).unwrap();
    let (head, tail) = (parts.kept.unwrap(), parts.split.unwrap());
    assert_has(&head, &["RRULE:FREQ=WEEKLY;WKST=SU;COUNT=2;BYDAY=MO;X-NOTE=kept", "SEQUENCE:1"]);
    assert_has(&tail, &["RRULE:FREQ=WEEKLY;WKST=SU;COUNT=3;BYDAY=MO;X-NOTE=kept", "TRIGGER:-P0DT0H10M0S"]);
    assert!(!head.contains("RECURRENCE-ID") && !tail.contains("EXDATE") && tail.contains("X-GOOGLE-CONFERENCE"));
    assert_eq!(object(&tail).uid, "fresh");
    assert_eq!(each(&tail, "title"), json!(["Review", "Review", "Review"]));
    assert!(!tail.contains("ACCEPTED") && head.contains("ACCEPTED"));
    assert_has(&tail, &[&format!("RELATED-TO;RELTYPE=SIBLING:{}", object(GOOGLE).uid)]);
}

#[test]
fn following_the_first_occurrence_is_all() {
    let patch = json!({ "title": "Review" });
    assert_eq!(updated(GOOGLE, Scope::Following(FIRST), patch.clone()), updated(GOOGLE, Scope::All(FIRST), patch));
    let later = destroyed(GOOGLE, Scope::This(FIRST)).unwrap();
    assert_eq!(destroyed(&later, Scope::Following(THIRD)), None);
}

#[test]
fn a_new_rule_drops_the_exceptions_that_it_has_no_occurrence_for() {
    let shorter = updated(GOOGLE, Scope::All(THIRD), json!({ "recurrenceRules/0/count": 3 }));
    assert_eq!(each(&shorter, "start"), json!(["2027-03-15T10:00:00", "2027-03-29T10:00:00"]));
    assert!(shorter.contains("X-NOTE=kept"));
    let single = updated(GOOGLE, Scope::All(THIRD), json!({ "recurrenceRules": null }));
    assert_eq!(each(&single, "start"), json!(["2027-03-29T10:00:00"]));
    let error = edited(GOOGLE, Scope::This(THIRD), json!({ "recurrenceRules": null })).unwrap_err();
    assert_eq!(error.to_json()["properties"], json!(["recurrenceRules"]));
}

#[test]
fn exceptions_without_a_master_are_edited_and_deleted() {
    let text = events(&[
        "RECURRENCE-ID:20270201T100000Z\nDTSTART:20270201T100000Z\nSUMMARY:A",
        "RECURRENCE-ID:20270208T100000Z\nDTSTART:20270209T100000Z\nSUMMARY:A",
    ]);
    let (first, second) = ("20270201T100000Z", "20270208T100000Z");
    let all = updated(&text, Scope::All(second), json!({ "title": "B", "start": "2027-02-09T11:00:00" }));
    assert_eq!(each(&all, "title"), json!(["B", "B"]));
    assert_eq!(shown(&all, Some(first))["start"], "2027-02-01T11:00:00");
    let rest = destroyed(&text, Scope::This(first)).unwrap();
    assert_eq!(destroyed(&rest, Scope::This(second)), None);
    assert_eq!(edited(&rest, Scope::This(first), json!({})).unwrap_err().to_json()["type"], "notFound");
}

#[test]
fn an_exception_for_this_and_the_future_keeps_governing() {
    let text = events(&[
        "DTSTART:20270201T100000Z\nRRULE:FREQ=DAILY;COUNT=4\nSUMMARY:A",
        "RECURRENCE-ID;RANGE=THISANDFUTURE:20270202T100000Z\nDTSTART:20270202T120000Z\nSUMMARY:B",
    ]);
    let one = updated(&text, Scope::This("20270202T100000Z"), json!({ "title": "C" }));
    assert_eq!(each(&one, "title"), json!(["A", "C", "B", "B"]));
    assert_eq!(each(&destroyed(&text, Scope::This("20270202T100000Z")).unwrap(), "title"), json!(["A", "B", "B"]));
    let tail = edited(&text, Scope::Following("20270203T100000Z"), json!({})).unwrap().split.unwrap();
    assert_eq!(each(&tail, "start"), json!(["2027-02-03T12:00:00", "2027-02-04T12:00:00"]));
}

#[test]
fn an_invitee_answers_for_one_occurrence_and_changes_nothing_else() {
    let (key, id) = ("20270209T080000Z", short_id("alias@example.org"));
    let patch = json!({ (format!("participants/{id}/participationStatus")): "declined" });
    let text = updated(OUTLOOK, Scope::This(key), patch.clone());
    assert!(lost(OUTLOOK, &text).is_empty());
    assert_eq!(shown(&text, Some(key))["participants"][&id]["participationStatus"], "declined");
    assert_eq!(shown(&text, None)["participants"][&id]["participationStatus"], "needs-action");
    assert_eq!(text.matches("SEQUENCE:3").count(), 2);

    let addresses = ["alias@example.org".to_owned()];
    let author = Author { addresses: &addresses, now: 1_800_000_000, is_deliverable: &|_| true };
    let sent = itip::change(Some(&object(OUTLOOK)), &mut object(&text), &author, &mut History::default()).unwrap();
    assert_eq!(sent.iter().map(|message| message.method).collect::<Vec<_>>(), [Method::Reply]);

    let all = updated(&text, Scope::All(key), patch.clone());
    assert_eq!(shown(&all, None)["participants"][&id]["participationStatus"], "declined");
    for (scope, patch) in [(Scope::This(key), json!({ "title": "Mine" })), (Scope::Following(key), patch)] {
        assert_eq!(edited(OUTLOOK, scope, patch).unwrap_err().to_json()["type"], "forbidden");
    }
}

#[test]
fn an_invitee_cannot_end_a_series() {
    let error = destroy(&object(OUTLOOK), Scope::Following("20270209T080000Z"), &editor()).unwrap_err();
    assert_eq!(error.to_json()["type"], "forbidden");
}

#[test]
fn one_private_occurrence_makes_the_series_and_its_parts_private() {
    let text = events(&[
        "DTSTART:20270201T100000Z\nRRULE:FREQ=DAILY;COUNT=4",
        "RECURRENCE-ID:20270203T100000Z\nDTSTART:20270203T100000Z\nCLASS:PRIVATE",
    ]);
    assert_eq!(each(&text, "privacy"), json!(["private", "private", "private", "private"]));
    for key in ["20270202T100000Z", "20270204T100000Z"] {
        let parts = edited(&text, Scope::Following(key), json!({ "title": "B" })).unwrap();
        for part in [parts.kept, parts.split, destroyed(&text, Scope::Following(key))] {
            assert!(object(&part.unwrap()).is_private());
        }
    }
    assert!(!object(&updated(&text, Scope::Whole, json!({ "privacy": "public" }))).is_private());
}
