//! Objects and ranges in a short notation, for the tests of recurrences and free/busy.

mod limits;
mod rules;
mod series;
mod tables;

use super::{Budget, occurrences};
use crate::content::Component;
use crate::object::{ComponentKind, Object};
use crate::time::{Range, format_utc, parse_utc};
use crate::zone::Zones;

/// Spaces separate lines, and ` | ` separates the instances.
pub fn object_of(name: &str, instances: &str) -> Object {
    let mut text = "BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:test\n".to_owned();
    for instance in instances.split(" | ") {
        let lines = instance.split_whitespace().collect::<Vec<_>>().join("\n");
        text.push_str(&format!("BEGIN:{name}\nUID:a\n{lines}\nEND:{name}\n"));
    }
    text.push_str("END:VCALENDAR\n");
    let text = text.replace(";NY:", ";TZID=America/New_York:").replace(";BERLIN:", ";TZID=Europe/Berlin:");
    let calendar = Component::parse(text.as_bytes()).unwrap();
    Object { calendar, uid: "a".to_owned(), kind: ComponentKind::of(name).unwrap() }
}

pub fn event(instances: &str) -> Object {
    object_of("VEVENT", instances)
}

/// A prefix of a UTC time, such as `2027`, `20270301` or `20270301T09`.
pub fn at(prefix: &str) -> i64 {
    parse_utc(&format!("{prefix}{}", &"00000101T000000Z"[prefix.len()..])).unwrap()
}

/// `start..end`; either may be missing.
pub fn range(text: &str) -> Range {
    let (start, end) = text.split_once("..").unwrap();
    let read = |prefix: &str, open: i64| if prefix.is_empty() { open } else { at(prefix) };
    Range { start: read(start, i64::MIN), end: read(end, i64::MAX) }
}

/// Each occurrence as month, day and time in UTC, with its minutes: `0301T0900+60`.
fn found(object: &Object, within: &str) -> String {
    let zones = Zones::of(&object.calendar);
    let all = occurrences(object, &zones, range(within), &mut Budget::default()).unwrap();
    let bounds = super::bounds(object);
    assert!(all.iter().all(|it| bounds.start < it.start && it.end < bounds.end));
    let texts = all.iter().map(|it| format!("{}+{}", &format_utc(it.start)[4..13], (it.end - it.start) / 60));
    texts.collect::<Vec<_>>().join(" ")
}
