//! Whether an alarm triggers in a time range (RFC 4791 section 9.9), for any occurrence and any of its repetitions.

use super::Occurrence;
use super::budget::{Budget, TooManyInstances};
use super::series::{Series, Slot};
use super::timing::Timing;
use super::wall::{self, DAY};
use crate::content::{Component, Property};
use crate::object::Object;
use crate::time::{Duration, Range, Time};
use crate::zone::Zones;

/// `instance` is an item of `object.instances()`, not a copy, and `alarm` is one of its VALARMs.
pub fn alarm_overlaps(
    object: &Object,
    instance: &Component,
    alarm: &Component,
    zones: &Zones,
    range: Range,
    budget: &mut Budget,
) -> Result<bool, TooManyInstances> {
    let Some(trigger) = alarm.property("TRIGGER") else { return Ok(false) };
    let repeats = Repeats::of(alarm);
    let Some(offset) = Duration::parse(trigger.value()) else {
        return Ok(Time::of(trigger).is_some_and(|time| repeats.overlap(zones.resolve(&time), range)));
    };
    let is_from_end = is_from_end(trigger);
    let triggers = |start: &Time, span: Range| {
        let first = if is_from_end {
            let end = Time { local: zones.local(span.end, &start.form), form: start.form.clone() };
            wall::after(zones, &end, span.end, offset)
        } else {
            wall::after(zones, start, span.start, offset)
        };
        repeats.overlap(first, range)
    };

    budget.spend_reading(instance)?;
    let Some(timing) = Timing::of(instance, zones) else { return Ok(false) };
    let triggers_itself = triggers(&timing.start, timing.span(zones));
    // Spares reading the whole series for each of its exceptions.
    if !triggers_itself && instance.property("RECURRENCE-ID").is_some_and(|id| id.parameter("RANGE").is_none()) {
        return Ok(false);
    }
    let series = Series::of(object, zones, budget)?;
    let Some(instance) = series.instances().find(|it| std::ptr::eq(it.component, instance)) else {
        return Ok(triggers_itself);
    };
    // Nominal days may be longer or shorter than 24 hours.
    let slack = if offset.days == 0 { 1 } else { DAY };
    let near = Range {
        start: range.start.saturating_sub(seconds(offset)).saturating_sub(repeats.seconds()).saturating_sub(slack),
        end: range.end.saturating_sub(seconds(offset)).saturating_add(slack),
    };
    let is_enough = |slot: &Slot| triggers(&slot.start, slot.span);
    Ok(series.search(instance, near, &is_enough, budget)?.last().is_some_and(is_enough))
}

/// When a VALARM of an event's occurrence first triggers, in UTC seconds.
pub fn alarm_time(occurrence: &Occurrence<'_>, alarm: &Component, zones: &Zones) -> Option<i64> {
    let trigger = alarm.property("TRIGGER")?;
    let Some(offset) = Duration::parse(trigger.value()) else {
        return Time::of(trigger).map(|time| zones.resolve(&time));
    };

    let form = Time::of(occurrence.component.property("DTSTART")?)?.form;
    let instant = if is_from_end(trigger) { occurrence.end } else { occurrence.start };
    let local = Time { local: zones.local(instant, &form), form };
    Some(wall::after(zones, &local, instant, offset))
}

fn is_from_end(trigger: &Property) -> bool {
    trigger.parameter("RELATED").is_some_and(|related| related.eq_ignore_ascii_case("END"))
}

/// REPEAT and DURATION (RFC 5545 section 3.8.6.2).
struct Repeats {
    count: i64,
    /// At least 1.
    pause_seconds: i64,
}

impl Repeats {
    fn of(alarm: &Component) -> Repeats {
        let count = alarm.value("REPEAT").and_then(|text| text.trim().parse::<u32>().ok());
        match (count, alarm.value("DURATION").and_then(Duration::parse).map(seconds)) {
            (Some(count), Some(pause_seconds @ 1..)) => Repeats { count: i64::from(count), pause_seconds },
            _ => Repeats { count: 0, pause_seconds: 1 },
        }
    }

    /// From the first trigger to the last.
    fn seconds(&self) -> i64 {
        self.count.saturating_mul(self.pause_seconds)
    }

    fn overlap(&self, first: i64, range: Range) -> bool {
        let next = if first >= range.start {
            first
        } else {
            range.start.saturating_add(first.saturating_sub(range.start).rem_euclid(self.pause_seconds))
        };
        next < range.end && next <= first.saturating_add(self.seconds())
    }
}

fn seconds(duration: Duration) -> i64 {
    duration.days.saturating_mul(DAY).saturating_add(duration.seconds)
}
