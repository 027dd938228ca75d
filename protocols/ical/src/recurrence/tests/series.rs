//! Recurrence sets: dates, exceptions and clock changes, and the components that are made from them.
//! In 2027, Berlin's clocks change on 28 March and 31 October.

use super::{at, event, found, object_of, range};
use crate::content::Component;
use crate::object::Object;
use crate::recurrence::{Budget, check, expand, instance, limit, occurrences, overlapping};
use crate::time::Time;
use crate::zone::{Zones, definition};

const DAILY: &str = "DTSTART;BERLIN:20270104T100000 DTEND;BERLIN:20270104T110000 RRULE:FREQ=DAILY;COUNT=3";

/// The properties but UID, sorted, in the notation of `event`.
fn lines(component: &Component) -> String {
    let properties = component.properties.iter().filter(|property| property.name() != "UID");
    let mut lines: Vec<String> = properties.map(|property| property.written().trim().to_owned()).collect();
    lines.sort();
    lines.join(" ").replace(";TZID=Europe/Berlin:", ";BERLIN:")
}

fn expanded(object: &Object, within: &str) -> Vec<String> {
    let calendar = expand(object, &Zones::of(&object.calendar), range(within), &mut Budget::default()).unwrap();
    calendar.components.iter().map(lines).collect()
}

#[test]
fn an_exception_without_a_master_is_shown() {
    let object = event("RECURRENCE-ID:20270104T090000Z DTSTART:20270105T090000Z | RECURRENCE-ID:20270111T090000Z");
    assert_eq!(found(&object, ".."), "0105T0900+0 0111T0900+0");
}

#[test]
fn the_rules_of_an_exception_are_ignored() {
    let exception = "RECURRENCE-ID:20270105T090000Z DTSTART:20270105T120000Z EXDATE:20270105T120000Z";
    for rule in ["FREQ=DAILY", "FREQ=OFTEN"] {
        let object = event(&format!("{DAILY} | {exception} RRULE:{rule}"));
        assert_eq!(check(&object), Ok(()));
        assert_eq!(found(&object, ".."), "0104T0900+60 0105T1200+0 0106T0900+60");
    }
}

#[test]
fn exdate_and_recurrence_id_match_in_any_form() {
    for time in [
        ";BERLIN:20270105T100000",
        ":20270105T100000",
        ":20270105T090000Z",
        ";NY:20270105T040000",
        ";VALUE=DATE:20270105",
    ] {
        assert_eq!(found(&event(&format!("{DAILY} EXDATE{time}")), ".."), "0104T0900+60 0106T0900+60", "{time}");
        let moved = event(&format!("{DAILY} | RECURRENCE-ID{time} DTSTART:20270109T090000Z"));
        assert_eq!(found(&moved, ".."), "0104T0900+60 0106T0900+60 0109T0900+0", "{time}");
    }
    // The right digits in the wrong zone name no occurrence.
    assert_eq!(found(&event(&format!("{DAILY} EXDATE:20270105T100000Z")), "20270105..20270106"), "0105T0900+60");
}

#[test]
fn exdate_removes_the_first_occurrence_a_whole_day_or_an_exception() {
    let object = event(&format!(
        "{DAILY};BYHOUR=10,15 EXDATE;VALUE=DATE:20270104 RDATE:20270107T090000Z,20270108T090000Z \
         EXDATE:20270107T090000Z | RECURRENCE-ID:20270107T090000Z DTSTART:20270107T120000Z"
    ));
    assert_eq!(found(&object, ".."), "0105T0900+60 0108T0900+60");
}

#[test]
fn rdates_and_several_rules_add_each_occurrence_once() {
    let object = event(&format!(
        "{DAILY} RRULE;X-EVOLUTION-ENDDATE=20270108T090000Z:FREQ=DAILY;INTERVAL=2;COUNT=3 RDATE;NY:20270105T040000 \
         RDATE;VALUE=PERIOD:20270106T090000Z/PT2H,20261201T000000Z/20270102T000000Z RDATE;VALUE=DATE:20270110"
    ));
    assert_eq!(
        found(&object, "2027.."),
        "1201T0000+46080 0104T0900+60 0105T0900+60 0106T0900+120 0108T0900+60 0110T0900+60"
    );
}

#[test]
fn an_exception_moves_into_and_out_of_a_range_whatever_its_sequence() {
    for sequence in [0, 2, 5] {
        let exception = format!("RECURRENCE-ID:20270105T090000Z DTSTART:20260301T090000Z SEQUENCE:{sequence}");
        let object = event(&format!("{DAILY} SEQUENCE:2 | {exception}"));
        assert_eq!(found(&object, "20270105..20270106"), "");
        assert_eq!(found(&object, "2026..2027"), "0301T0900+0");
        let zones = Zones::of(&object.calendar);
        let instances = |within| overlapping(&object, &zones, range(within), &mut Budget::default()).unwrap();
        assert_eq!(instances("2026..2027"), [&object.calendar.components[1]]);
        assert_eq!(instances("2027.."), [&object.calendar.components[0]]);
    }
}

#[test]
fn of_two_exceptions_for_one_occurrence_the_higher_sequence_counts() {
    let object = event(&format!(
        "RECURRENCE-ID:20270105T090000Z DTSTART:20270105T120000Z SEQUENCE:2 | {DAILY} \
         | RECURRENCE-ID;BERLIN:20270105T100000 DTSTART:20270105T110000Z SEQUENCE:1"
    ));
    assert_eq!(found(&object, "20270105..20270106"), "0105T1200+0");
}

#[test]
fn this_and_future_moves_the_later_occurrences_on_the_wall_clock() {
    let object = event(
        "DTSTART;BERLIN:20270301T100000 DURATION:PT1H RRULE:FREQ=WEEKLY;COUNT=8 EXDATE;BERLIN:20270405T100000 \
         | RECURRENCE-ID;RANGE=THISANDFUTURE:20270308T090000Z DTSTART:20270318T110000Z DURATION:PT30M \
         | RECURRENCE-ID;BERLIN:20270315T100000 DTSTART;BERLIN:20270315T080000 \
         | RECURRENCE-ID;RANGE=THISANDFUTURE:20270412T080000Z DTSTART;VALUE=DATE:20270501",
    );
    assert_eq!(
        found(&object, ".."),
        "0301T0900+60 0315T0700+0 0318T1100+30 0401T1000+30 0408T1000+30 0501T0000+1440 0508T0000+1440"
    );
    assert_eq!(found(&object, "20270408..20270409"), "0408T1000+30");
    assert_eq!(found(&object, "20270322..20270323"), "");
    assert_eq!(
        expanded(&object, "20270401..20270402"),
        ["DTSTART:20270401T100000Z DURATION:PT30M RECURRENCE-ID:20270322T090000Z"]
    );
}

#[test]
fn an_end_is_exact_and_a_duration_in_days_is_nominal() {
    let weekly = |end: &str| event(&format!("DTSTART;BERLIN:20270320T120000 {end} RRULE:FREQ=WEEKLY;COUNT=2"));
    assert_eq!(found(&weekly("DTEND;BERLIN:20270321T120000"), ".."), "0320T1100+1440 0327T1100+1440");
    assert_eq!(found(&weekly("DURATION:PT24H"), "20270328T1030.."), "0327T1100+1440");
    assert_eq!(found(&weekly("DURATION:P1D"), ".."), "0320T1100+1440 0327T1100+1380");
    assert_eq!(
        expanded(&weekly("DURATION:P1D"), "20270327.."),
        ["DTSTART:20270327T110000Z DURATION:PT82800S RECURRENCE-ID:20270327T110000Z"]
    );
}

#[test]
fn a_gap_takes_the_earlier_offset_and_a_fold_the_first_pass() {
    let gap = event("DTSTART;BERLIN:20270327T023000 RRULE:FREQ=DAILY;COUNT=3");
    assert_eq!(found(&gap, ".."), "0327T0130+0 0328T0130+0 0329T0030+0");
    assert_eq!(found(&gap, "20270328T0130..20270328T0131"), "0328T0130+0");
    let hourly = event("DTSTART;BERLIN:20270328T013000 RRULE:FREQ=HOURLY;COUNT=4");
    assert_eq!(found(&hourly, ".."), "0328T0030+0 0328T0130+0 0328T0230+0");
    let fold =
        event("DTSTART;BERLIN:20271030T023000 DTEND;BERLIN:20271030T033000 RRULE:FREQ=DAILY;UNTIL=20271031T010000Z");
    assert_eq!(found(&fold, ".."), "1030T0030+60 1031T0030+60");
    assert_eq!(
        expanded(&fold, "20271031.."),
        ["DTEND:20271031T013000Z DTSTART:20271031T003000Z RECURRENCE-ID:20271031T003000Z"]
    );
}

#[test]
fn an_all_day_series_follows_the_calendars_zone_and_stays_in_dates() {
    let object = event(
        "DTSTART;VALUE=DATE:20270326 DTEND;VALUE=DATE:20270327 RRULE:FREQ=DAILY;BYHOUR=5,6;UNTIL=20270329T000000Z \
         EXDATE;BERLIN:20270327T000000",
    );
    assert_eq!(found(&object, ".."), "0326T0000+1440 0328T0000+1440 0329T0000+1440");
    let mut timezone = Component::new("VCALENDAR");
    timezone.components.extend(definition("Europe/Berlin", at("2027")));
    let zones = Zones::of(&object.calendar).with_floating(Some(&timezone));
    let within = range("20270327..20270328");
    let all = occurrences(&object, &zones, within, &mut Budget::default()).unwrap();
    assert_eq!(all.iter().map(|it| (it.start, it.end)).collect::<Vec<_>>(), [(at("20270327T23"), at("20270328T22"))]);
    assert_eq!(
        lines(&expand(&object, &zones, within, &mut Budget::default()).unwrap().components[0]),
        "DTEND;VALUE=DATE:20270329 DTSTART;VALUE=DATE:20270328 RECURRENCE-ID;VALUE=DATE:20270328"
    );
}

#[test]
fn an_expansion_has_no_rules_and_no_zones() {
    let mut object = event(&format!("{DAILY} EXDATE:20270105T090000Z RDATE;VALUE=PERIOD:20270101T090000Z/PT5M"));
    object.calendar.components.extend(definition("Europe/Berlin", at("2027")));
    assert_eq!(
        expanded(&object, "..20270106"),
        [
            "DTEND:20270101T090500Z DTSTART:20270101T090000Z RECURRENCE-ID:20270101T090000Z",
            "DTEND:20270104T100000Z DTSTART:20270104T090000Z RECURRENCE-ID:20270104T090000Z",
        ]
    );
    assert_eq!(expanded(&event("DTSTART;BERLIN:20270104T100000"), ".."), ["DTSTART:20270104T090000Z"]);
    let task = object_of("VTODO", "DUE:20270104T100000 RRULE:FREQ=WEEKLY");
    assert_eq!(expanded(&task, "20270111..20270112"), ["DUE:20270111T100000 RECURRENCE-ID:20270111T100000"]);
}

#[test]
fn an_instance_is_the_exception_or_is_made_from_the_master() {
    let exception = "DTSTART:20270105T120000Z RECURRENCE-ID:20270105T090000Z";
    let object = event(&format!("{DAILY} EXDATE:20270104T090000Z | {exception}"));
    let named = |id| instance(&object, &Zones::of(&object.calendar), &Time::utc(at(id))).as_ref().map(lines);
    assert_eq!(named("20270105T09").unwrap(), exception);
    assert_eq!(
        named("20270106T09").unwrap(),
        "DTEND;BERLIN:20270106T110000 DTSTART;BERLIN:20270106T100000 RECURRENCE-ID;BERLIN:20270106T100000"
    );
    assert_eq!(["20270104T09", "20270106T10", "20270107T09"].map(named), [None, None, None]);
}

#[test]
fn a_limited_set_keeps_exceptions_by_their_old_and_new_times() {
    let object = event(&format!(
        "{DAILY} | RECURRENCE-ID:20270104T090000Z DTSTART:20270201T090000Z \
         | RECURRENCE-ID;RANGE=THISANDFUTURE:20270105T090000Z DTSTART:20261205T090000Z"
    ));
    for (within, kept) in [
        ("20270104T0930..20270104T10", &[0_usize, 1][..]),
        ("20270106..20270107", &[0, 2][..]),
        ("20261206..20261207", &[0, 2][..]),
        ("20270201..20270202", &[0, 1, 2][..]),
        ("20270102..20270103", &[0][..]),
    ] {
        let expected: Vec<Component> = kept.iter().map(|index| object.calendar.components[*index].clone()).collect();
        let limited = limit(&object, &Zones::of(&object.calendar), range(within), &mut Budget::default());
        assert_eq!(limited.components, expected, "{within}");
    }
}

#[test]
fn an_all_day_series_keeps_the_last_day_that_outlook_writes_in_utc() {
    for until in ["20270104T230000Z", "20270104T110000Z", "20270105T100000Z", "20270105T225959Z", "20270105T235959Z"] {
        let object = event(&format!("DTSTART;VALUE=DATE:20270104 RRULE:FREQ=DAILY;UNTIL={until}"));
        assert_eq!(found(&object, ".."), "0104T0000+1440 0105T0000+1440", "{until}");
    }
}
