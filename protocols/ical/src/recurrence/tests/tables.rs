//! The tables of RFC 4791 section 9.9. Each row is tested to the second, at both ends.

use super::{at, object_of};
use crate::recurrence::{Budget, alarm_overlaps, overlapping};
use crate::time::Range;
use crate::zone::Zones;

const NINE: i64 = 9 * 3600;
const TEN: i64 = 10 * 3600;
const DAY: i64 = 86_400;

/// In the lines, `9h` and `10h` are times on 4 January 2027.
fn written(lines: &str) -> String {
    lines.replace("9h", "20270104T090000Z").replace("10h", "20270104T100000Z")
}

/// The last start and the first end of a range that overlaps, in seconds from the midnight that begins 4 January.
fn assert_edges(overlaps: &dyn Fn(Range) -> bool, last_start: i64, first_end: i64, lines: &str) {
    let from = |seconds: i64| overlaps(Range { start: at("20270104") + seconds, end: i64::MAX });
    let until = |seconds: i64| overlaps(Range { start: i64::MIN, end: at("20270104") + seconds });
    let edges = [from(last_start), from(last_start + 1), until(first_end), until(first_end - 1)];
    assert_eq!(edges, [true, false, true, false], "{lines}");
}

fn overlaps(name: &str, lines: &str, range: Range) -> bool {
    let object = object_of(name, &written(lines));
    !overlapping(&object, &Zones::of(&object.calendar), range, &mut Budget::default()).unwrap().is_empty()
}

fn assert_rows(name: &str, rows: &[(&str, i64, i64)]) {
    for &(lines, last_start, first_end) in rows {
        assert_edges(&|range| overlaps(name, lines, range), last_start, first_end, lines);
        if name != "VFREEBUSY" && lines.starts_with('D') {
            let series = format!("{lines} RRULE:FREQ=DAILY;COUNT=3");
            assert_edges(&|range| overlaps(name, &series, range), last_start + 2 * DAY, first_end, &series);
        }
    }
}

#[test]
fn events_overlap_by_their_table() {
    let rows = [
        ("DTSTART:9h DTEND:10h", TEN - 1, NINE + 1),
        ("DTSTART:9h DURATION:PT1H", TEN - 1, NINE + 1),
        ("DTSTART:9h DURATION:PT0S", NINE, NINE + 1),
        ("DTSTART:9h DURATION:-PT1H", NINE, NINE + 1),
        ("DTSTART:9h", NINE, NINE + 1),
        ("DTSTART;VALUE=DATE:20270104", DAY - 1, 1),
        ("DTSTART:9h DTEND:9h", NINE, NINE + 1),
        ("DTSTART;VALUE=DATE:20270104 DTEND;VALUE=DATE:20270104", DAY - 1, 1),
    ];
    assert_rows("VEVENT", &rows);
}

#[test]
fn tasks_overlap_by_their_table() {
    let rows = [
        ("DTSTART:9h DURATION:PT1H", TEN, NINE + 1),
        ("DTSTART:9h DURATION:PT0S", NINE, NINE),
        ("DTSTART:9h DUE:10h", TEN - 1, NINE + 1),
        ("DTSTART:9h DUE:9h", NINE, NINE),
        ("DTSTART:9h COMPLETED:10h", NINE, NINE + 1),
        ("DTSTART;VALUE=DATE:20270104", 0, 1),
        ("DUE:10h CREATED:9h", TEN - 1, TEN),
        ("CREATED:9h COMPLETED:10h", TEN, NINE),
        ("CREATED:10h COMPLETED:9h", TEN, NINE),
        ("COMPLETED:10h", TEN, TEN),
    ];
    assert_rows("VTODO", &rows);
    let created = at("20270104T09");
    assert!(!overlaps("VTODO", "CREATED:9h", Range { start: 0, end: created }));
    assert!(overlaps("VTODO", "CREATED:9h", Range { start: created + DAY, end: created + 2 * DAY }));
    assert!(overlaps("VTODO", "SUMMARY:a", Range { start: 0, end: 1 }));
}

#[test]
fn journals_overlap_by_their_table() {
    assert_rows("VJOURNAL", &[("DTSTART:9h", NINE, NINE + 1), ("DTSTART;VALUE=DATE:20270104", DAY - 1, 1)]);
    assert!(!overlaps("VJOURNAL", "CREATED:9h", Range::ALL));
}

#[test]
fn free_busy_components_overlap_by_their_table() {
    let rows = [
        ("DTSTART:9h DTEND:10h FREEBUSY:10h/PT5H", TEN, NINE + 1),
        ("FREEBUSY;FBTYPE=FREE:9h/10h", TEN - 1, NINE + 1),
        ("DTSTART:10h FREEBUSY:9h/PT1M,10h/PT1M", TEN + 59, NINE + 1),
    ];
    assert_rows("VFREEBUSY", &rows);
    assert!(!overlaps("VFREEBUSY", "DTSTART:9h DURATION:PT1H", Range::ALL));
}

fn triggers(name: &str, lines: &str, alarm: &str, range: Range) -> bool {
    let object = object_of(name, &written(&format!("{lines} BEGIN:VALARM {alarm} END:VALARM")));
    let (instance, zones) = (object.instances().last().unwrap(), Zones::of(&object.calendar));
    alarm_overlaps(&object, instance, &instance.components[0], &zones, range, &mut Budget::default()).unwrap()
}

#[test]
fn alarms_overlap_by_their_triggers() {
    let series = "DTSTART:9h DTEND:10h RRULE:FREQ=DAILY;COUNT=3";
    let last_moved = format!("RECURRENCE-ID:20270106T090000Z DTSTART:10h | {series}");
    let exception = format!("{series} | RECURRENCE-ID:20270106T090000Z DTSTART:10h");
    for (name, lines, alarm, first, last) in [
        ("VEVENT", "DTSTART:9h DTEND:10h", "TRIGGER:-PT1M", NINE - 60, NINE - 60),
        ("VEVENT", "DTSTART:9h DTEND:10h", "TRIGGER;RELATED=END:PT1M", TEN + 60, TEN + 60),
        ("VEVENT", "DTSTART:9h", "TRIGGER:PT0S REPEAT:2 DURATION:PT30M", NINE, TEN),
        ("VTODO", "DUE:10h", "TRIGGER;RELATED=END:-PT1H", NINE, NINE),
        ("VTODO", "SUMMARY:a", "TRIGGER;VALUE=DATE-TIME:9h", NINE, NINE),
        ("VEVENT", series, "TRIGGER;VALUE=DATE-TIME:10h", TEN, TEN),
        ("VEVENT", series, "TRIGGER:-P7D", NINE - 7 * DAY, NINE - 5 * DAY),
        ("VEVENT", series, "TRIGGER;RELATED=END:PT0S REPEAT:9 DURATION:P1D", TEN, TEN + 11 * DAY),
        ("VEVENT", last_moved.as_str(), "TRIGGER:PT0S", NINE, NINE + DAY),
        ("VEVENT", exception.as_str(), "TRIGGER:PT0S", TEN, TEN),
    ] {
        assert_edges(&|range| triggers(name, lines, alarm, range), last, first + 1, alarm);
    }
    let between_repeats = Range { start: at("20270104T0901"), end: at("20270104T0930") };
    assert!(!triggers("VEVENT", series, "TRIGGER:PT0S REPEAT:2 DURATION:PT30M", between_repeats));
}
