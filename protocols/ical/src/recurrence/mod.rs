//! The occurrences of events, tasks and journals in a time range (RFC 5545 section 3.8.5, RFC 4791 section 9.9).
//! Rules run in wall-clock time, `Zones` resolves the results, and then UNTIL applies. A `Budget` bounds all work.

mod alarm;
mod budget;
pub mod edit;
mod expand;
mod rule;
mod series;
#[cfg(test)]
pub(crate) mod tests;
mod timing;
mod walk;
mod wall;

pub use alarm::{alarm_overlaps, alarm_time};
pub use budget::{Budget, TooManyInstances};
pub use expand::{expand, instance, limit};
pub use timing::periods;

use super::content::{Component, Invalid};
use super::object::Object;
use super::time::{Range, Time};
use super::zone::Zones;
use crate::limits::ical::RECURRENCE_STEPS_MAX;
use rule::Rule;
use series::Series;

#[derive(Clone, Debug)]
pub struct Occurrence<'a> {
    /// The master or the exception that gives the occurrence its properties.
    pub component: &'a Component,
    /// The original start; `None` if the object does not recur.
    pub recurrence_id: Option<Time>,
    /// UTC seconds, with `start <= end`. A task without DTSTART or DUE may have open ends.
    pub start: i64,
    pub end: i64,
}

/// The occurrences that overlap `range`, sorted by start.
pub fn occurrences<'a>(
    object: &'a Object,
    zones: &Zones,
    range: Range,
    budget: &mut Budget,
) -> Result<Vec<Occurrence<'a>>, TooManyInstances> {
    let series = Series::of(object, zones, budget)?;
    let mut found = Vec::new();
    for &component in &series.alone {
        if let (Range { start, end }, true) = timing::alone(component, zones, range) {
            found.push(Occurrence { component, recurrence_id: None, start, end });
        }
    }
    for instance in series.instances() {
        found.extend(series.slots(instance, range, budget)?.into_iter().map(|slot| Occurrence {
            component: instance.component,
            recurrence_id: Some(slot.id.time),
            start: slot.span.start,
            end: slot.span.end,
        }));
    }
    found.sort_by_key(|occurrence| occurrence.start);
    Ok(found)
}

/// The earliest occurrence. It need not be at DTSTART, which may be excluded or moved.
pub fn first<'a>(
    object: &'a Object,
    zones: &Zones,
    budget: &mut Budget,
) -> Result<Option<Occurrence<'a>>, TooManyInstances> {
    let series = Series::of(object, zones, budget)?;
    // A search finds any occurrence, which bounds the expansion.
    let mut end = i64::MAX;
    for instance in series.instances() {
        let found = series.search(instance, Range::ALL, &|_| true, budget)?;
        end = found.iter().map(|slot| slot.span.start.saturating_add(1)).fold(end, i64::min);
    }
    Ok(occurrences(object, zones, Range { start: i64::MIN, end }, budget)?.into_iter().next())
}

/// The occurrence with this original start; `None` if the object has none, or does not recur.
pub fn occurrence<'a>(
    object: &'a Object,
    zones: &Zones,
    recurrence_id: &Time,
    budget: &mut Budget,
) -> Result<Option<Occurrence<'a>>, TooManyInstances> {
    let series = Series::of(object, zones, budget)?;
    let Some((instance, slot)) = series.find(recurrence_id, budget)? else { return Ok(None) };
    let (id, Range { start, end }) = match slot {
        Some(slot) => (slot.id.time, slot.span),
        None => (instance.id.time.clone(), instance.timing.span(zones)),
    };
    Ok(Some(Occurrence { component: instance.component, recurrence_id: Some(id), start, end }))
}

/// The instances that have an occurrence in `range`. The search stops at the first of each, so `range` may be open.
pub fn overlapping<'a>(
    object: &'a Object,
    zones: &Zones,
    range: Range,
    budget: &mut Budget,
) -> Result<Vec<&'a Component>, TooManyInstances> {
    let mut series = Series::of(object, zones, budget)?;
    let mut found = std::mem::take(&mut series.alone);
    found.retain(|component| timing::alone(component, zones, range).1);
    for instance in series.instances() {
        if !series.search(instance, range, &|_| true, budget)?.is_empty() {
            found.push(instance.component);
        }
    }
    Ok(found)
}

/// Holds every occurrence, with a day of slack for the floating zone and for later zone data. An end that is unknown or
/// too costly to find is open. Alarms may lie outside.
pub fn bounds(object: &Object) -> Range {
    let (zones, mut budget) = (Zones::of(&object.calendar), Budget::default());
    let spans = object.instances().map(|component| timing::alone(component, &zones, Range::ALL).0);
    let hull = spans.reduce(timing::hull).unwrap_or(Range::ALL);
    let hull = Series::of(object, &zones, &mut budget).and_then(|series| series.widen(hull, &mut budget));
    let Range { start, end } = hull.unwrap_or(Range::ALL);
    Range { start: start.saturating_sub(wall::DAY), end: end.saturating_add(wall::DAY) }
}

/// Refuses rules that cannot be read, and so many dates and exceptions that reading them leaves too little of a budget.
/// The rules of exceptions are never used, so they may say anything.
pub fn check(object: &Object) -> Result<(), Invalid> {
    // No start makes a rule unreadable.
    let start = Time::utc(0);
    let mut masters = object.instances().filter(|component| component.property("RECURRENCE-ID").is_none());
    masters.try_for_each(|master| Rule::all(master, &start).map(drop))?;
    let (zones, mut budget) = (Zones::of(&object.calendar), Budget::new(RECURRENCE_STEPS_MAX / 2));
    let read = Series::of(object, &zones, &mut budget).map(drop);
    read.map_err(|_| Invalid::TooLarge("the series has too many dates and exceptions".to_owned()))
}
