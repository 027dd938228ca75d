//! Real rules are cheap, and no rule takes more than its budget or ends early without an error.

use super::{at, event, range};
use crate::content::Invalid;
use crate::recurrence::{Budget, TooManyInstances, bounds, check, expand, instance, occurrences, overlapping};
use crate::time::{Range, Time};
use crate::zone::Zones;

fn count(lines: &str, within: &str, mut budget: Budget) -> Result<usize, TooManyInstances> {
    let object = event(lines);
    occurrences(&object, &Zones::of(&object.calendar), range(within), &mut budget).map(|all| all.len())
}

#[test]
fn old_endless_series_skip_to_the_range() {
    for (lines, within, expected) in [
        ("DTSTART;BERLIN:20100101T090000 RRULE:FREQ=DAILY", "20270104..20270111", 7),
        ("DTSTART;VALUE=DATE:16040105 RRULE:FREQ=YEARLY", "20270104..20270111", 1),
        ("DTSTART;VALUE=DATE:16040229 RRULE:FREQ=YEARLY", "2097..2104", 0),
        ("DTSTART;VALUE=DATE:16040229 RRULE:FREQ=YEARLY", "2097..2105", 1),
        ("DTSTART;BERLIN:19900101T090000 RRULE:FREQ=SECONDLY", "20270104..20270104T000010", 10),
        ("DTSTART:99991230T090000Z RRULE:FREQ=DAILY", "..", 2),
        ("DTSTART:99991201T090000Z RRULE:FREQ=WEEKLY DURATION:P9999999W", "..", 5),
    ] {
        assert_eq!(count(lines, within, Budget::new(1_000)), Ok(expected), "{lines}");
    }
}

#[test]
fn an_event_that_does_not_recur_costs_nothing() {
    assert_eq!(count("DTSTART;BERLIN:20270101T090000 DURATION:PT1H", "..", Budget::new(0)), Ok(1));
}

#[test]
fn an_enormous_series_is_an_error_but_its_first_occurrence_is_found() {
    let object = event("DTSTART;BERLIN:20100101T090000 RRULE:FREQ=SECONDLY");
    let zones = Zones::of(&object.calendar);
    assert_eq!(expand(&object, &zones, range("2027..2028"), &mut Budget::default()).err(), Some(TooManyInstances));
    assert_eq!(overlapping(&object, &zones, range("2027.."), &mut Budget::new(100)).unwrap().len(), 1);
}

#[test]
fn a_rule_that_never_matches_is_empty_or_an_error() {
    for rule in ["SECONDLY;BYMONTH=2;BYMONTHDAY=30", "HOURLY;INTERVAL=2;BYHOUR=10", "DAILY;BYHOUR=9;BYSETPOS=2"] {
        let lines = format!("DTSTART:20100101T090000Z RRULE:FREQ={rule}");
        assert_eq!(count(&lines, "2027..2028", Budget::new(10_000)), Ok(0), "{rule}");
        assert_eq!(count(&lines, "2027..", Budget::new(10_000)), Err(TooManyInstances), "{rule}");
    }
}

#[test]
fn a_period_of_millions_of_instances_is_not_listed() {
    let all = |count: usize| (0..count).map(|number| number.to_string()).collect::<Vec<_>>().join(",");
    let rule = format!("YEARLY;BYDAY=MO,TU,WE,TH,FR,SA,SU;BYHOUR={};BYMINUTE={1};BYSECOND={1}", all(24), all(60));
    let lines = |more: &str| format!("DTSTART:20260101T000000Z RRULE:FREQ={rule}{more}");
    let budget = || Budget::new(2_000);
    assert_eq!(count(&lines(""), "20270704..20270704T000010", budget()), Ok(10));
    assert_eq!(count(&lines(";COUNT=31536003"), "2027..", budget()), Ok(3));
    assert_eq!(count(&lines(";BYSETPOS=-1"), "20271231T235959..2028", budget()), Ok(1));
    assert_eq!(count(&lines(""), "2027..2028", budget()), Err(TooManyInstances));
}

#[test]
fn every_budget_gives_the_whole_result_or_an_error() {
    let lines = "DTSTART:20270101T090000Z RRULE:FREQ=WEEKLY;COUNT=5 RDATE:20270601T090000Z";
    let counts: Vec<_> = (0..200).map(|steps| count(lines, "..", Budget::new(steps))).collect();
    assert!(counts.iter().all(|count| matches!(count, Ok(6) | Err(TooManyInstances))));
    assert_eq!((counts[0], counts[199]), (Err(TooManyInstances), Ok(6)));
}

#[test]
fn an_expansion_pays_for_the_text_that_it_repeats() {
    let object = event(&format!("DTSTART:20270101T090000Z RRULE:FREQ=DAILY DESCRIPTION:{}", "a".repeat(100_000)));
    let expanded = |within| expand(&object, &Zones::of(&object.calendar), range(within), &mut Budget::default());
    assert_eq!(expanded("202701..202702").unwrap().components.len(), 31);
    assert_eq!(expanded("2027..2028").err(), Some(TooManyInstances));
}

#[test]
fn bounds_are_a_day_wider_than_the_series() {
    for (lines, expected) in [
        ("DURATION:PT1H", "20270109T09..20270111T10"),
        ("DURATION:PT1H RRULE:FREQ=WEEKLY;COUNT=3", "20270109T09..20270125T10"),
        ("DURATION:P2D RRULE:FREQ=DAILY;UNTIL=20270120T090000Z", "20270109T09..20270123T09"),
        ("RDATE:20270105T090000Z RDATE;VALUE=PERIOD:20270201T090000Z/P3D", "20270104T09..20270205T09"),
        (
            "RRULE:FREQ=DAILY;COUNT=2 | RECURRENCE-ID:20270111T090000Z DTSTART:20260505T090000Z",
            "20260504T09..20270112T09",
        ),
        ("RRULE:FREQ=YEARLY", "20270109T09.."),
        ("RRULE:FREQ=SECONDLY;COUNT=4000000000", "20270109T09.."),
        ("RRULE:FREQ=OFTEN", ".."),
    ] {
        assert_eq!(bounds(&event(&format!("DTSTART:20270110T090000Z {lines}"))), range(expected), "{lines}");
    }
    assert_eq!(bounds(&super::object_of("VTODO", "SUMMARY:a")), Range::ALL);
    assert_eq!(bounds(&event("DTSTART;VALUE=DATE:20270110")), Range { start: at("20270109"), end: at("20270112") });
}

#[test]
fn an_occurrence_that_is_too_costly_to_confirm_exists() {
    let object = event("DTSTART;BERLIN:20100101T090000 RRULE:FREQ=MINUTELY;COUNT=4000000000");
    let made = instance(&object, &Zones::default(), &Time::utc(at("20270104T09"))).unwrap();
    assert_eq!(made.value("RECURRENCE-ID"), Some("20270104T100000"));
}

#[test]
fn a_series_that_no_query_could_read_is_refused() {
    let with = |dates| event(&format!("DTSTART:20270101T090000Z EXDATE:{}", "20270102T090000Z,".repeat(dates)));
    assert_eq!(check(&with(40_000)), Ok(()));
    assert!(matches!(check(&with(50_000)), Err(Invalid::TooLarge(_))));
}
