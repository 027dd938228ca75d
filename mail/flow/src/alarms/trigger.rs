//! Which mailed alarm of an event is due, and when its next one is. Times are UTC seconds. Pure.

use crate::limits::alarms::{ALARM_HORIZON, ALARM_LAG_MAX, ALARM_LATENESS_MAX, ALARM_LEAD_MAX};
use protocols_ical::content::{Component, Property};
use protocols_ical::itip;
use protocols_ical::object::{ComponentKind, Object};
use protocols_ical::recurrence::{self, Budget, Occurrence};
use protocols_ical::time::Range;
use protocols_ical::zone::Zones;
use std::cmp::Reverse;

const ACTION: &[u8] = b"ACTION:EMAIL";

#[derive(Default)]
pub struct Triggers<'a> {
    /// The latest that has passed, unless it is too late for it. It supersedes those that were missed.
    pub due: Option<(i64, Occurrence<'a>)>,
    pub next: Option<i64>,
}

/// Whether iCalendar text may have such an alarm.
pub fn is_mentioned(text: &[u8]) -> bool {
    let begins = |line: &[u8]| line.get(..ACTION.len()).is_some_and(|start| start.eq_ignore_ascii_case(ACTION));
    text.split(|byte| *byte == b'\n').any(begins)
}

/// Holds the occurrences whose alarms may be due before the next scan.
pub fn near(now: i64) -> Range {
    let before = (ALARM_LATENESS_MAX + ALARM_LAG_MAX).as_secs() as i64;
    let after = (ALARM_HORIZON + ALARM_LEAD_MAX).as_secs() as i64;
    Range { start: now - before, end: now + after }
}

/// `own` are the owner's addresses. A series that is too dense to expand has no triggers, and REPEAT is ignored.
pub fn triggers<'a>(object: &'a Object, zones: &Zones, own: &[String], now: i64, budget: &mut Budget) -> Triggers<'a> {
    if object.kind != ComponentKind::Event {
        return Triggers::default();
    }
    let mut occurrences = recurrence::occurrences(object, zones, near(now), budget).unwrap_or_default();
    let mut times = Vec::new();
    for (index, occurrence) in occurrences.iter().enumerate() {
        // Each look at a line is paid for, since a dense series may have many attendees and alarms.
        let lines = occurrence.component.properties.len() + occurrence.component.components.len();
        let Some(left) = budget.left().checked_sub(lines as u64) else { return Triggers::default() };
        *budget = Budget::new(left);

        if takes_place(occurrence.component, own) {
            let alarms = occurrence.component.children("VALARM").filter(|alarm| is(alarm.value("ACTION"), "EMAIL"));
            times.extend(alarms.filter_map(|alarm| Some((recurrence::alarm_time(occurrence, alarm, zones)?, index))));
        }
    }

    let next = times.iter().map(|(at, _)| *at).filter(|at| *at > now).min();
    let recent = now - ALARM_LATENESS_MAX.as_secs() as i64..=now;
    // An alarm at a fixed time belongs to every occurrence. It means the first that is still to end.
    let rank =
        |&(at, index): &(i64, usize)| (at, occurrences.get(index).is_some_and(|it| it.end >= at), Reverse(index));
    let due = times.into_iter().filter(|(at, _)| recent.contains(at)).max_by_key(rank);
    Triggers { due: due.map(|(at, index)| (at, occurrences.swap_remove(index))), next }
}

/// Whether it is neither cancelled, nor declined or delegated by the owner.
fn takes_place(instance: &Component, own: &[String]) -> bool {
    let is_refusal = |line: &Property| {
        ["DECLINED", "DELEGATED"].iter().any(|answer| is(line.parameter("PARTSTAT"), answer))
            && itip::address(line).is_some_and(|address| own.contains(&address))
    };
    !is(instance.value("STATUS"), "CANCELLED") && !instance.all("ATTENDEE").any(is_refusal)
}

fn is(value: Option<&str>, word: &str) -> bool {
    value.is_some_and(|value| value.trim().eq_ignore_ascii_case(word))
}
