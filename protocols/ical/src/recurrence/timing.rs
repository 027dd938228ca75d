//! When one component starts and ends, and whether that overlaps a time range by the tables of RFC 4791 section 9.9.

use super::wall::{self, DAY};
use crate::content::{Component, Property};
use crate::time::{Duration, Form, Range, Time};
use crate::zone::Zones;

const NO_TIME: Duration = Duration { days: 0, seconds: 0 };

/// The rows of the tables that have a DTSTART or DUE.
#[derive(Clone, Copy, PartialEq)]
enum Row {
    /// Events, journals, and tasks with only a DTSTART.
    Plain,
    TaskWithDuration,
    TaskWithDue,
    TaskWithOnlyDue,
}

pub struct Timing {
    /// DTSTART, or the DUE of a task without one.
    pub start: Time,
    /// Never negative, and at most 10,000 years in each part.
    pub length: Duration,
    row: Row,
}

impl Timing {
    pub fn of(component: &Component, zones: &Zones) -> Option<Timing> {
        if component.name == "VFREEBUSY" {
            return None;
        }
        let time = |name: &str| component.property(name).and_then(Time::of);
        let is_task = component.name == "VTODO";
        let (start, end) = match (time("DTSTART"), time(end_name(component))) {
            (Some(start), end) => (start, end),
            (None, Some(due)) if is_task => {
                return Some(Timing { start: due, length: NO_TIME, row: Row::TaskWithOnlyDue });
            }
            (None, end) => (time("RECURRENCE-ID")?, end),
        };
        let duration = || component.value("DURATION").and_then(Duration::parse).map(bounded);
        let default = Duration { days: i64::from(start.form == Form::Date && !is_task), seconds: 0 };
        let (length, row) = match end {
            _ if component.name == "VJOURNAL" => (default, Row::Plain),
            Some(due) if is_task => (between(&start, due, zones), Row::TaskWithDue),
            None if is_task => duration().map_or((default, Row::Plain), |length| (length, Row::TaskWithDuration)),
            // Clients write events that end when they start, which the table excludes, and show them as without an end.
            Some(end) => match between(&start, end, zones) {
                Duration { days: 0, seconds: 0 } => (default, Row::Plain),
                length => (length, Row::Plain),
            },
            None => (duration().unwrap_or(default), Row::Plain),
        };
        Some(Timing { start, length, row })
    }

    /// The property that `start` is written to.
    pub fn start_name(&self) -> &'static str {
        if self.row == Row::TaskWithOnlyDue { "DUE" } else { "DTSTART" }
    }

    pub fn span(&self, zones: &Zones) -> Range {
        span(zones, &self.start, self.length)
    }

    /// Whether an occurrence of this component at `span` is in `range`.
    pub fn overlaps(&self, span: Range, range: Range) -> bool {
        let is_not_over = range.start < span.end || range.start <= span.start;
        let has_begun = range.end > span.start;
        match self.row {
            Row::Plain => is_not_over && has_begun,
            Row::TaskWithDuration => range.start <= span.end && (has_begun || range.end >= span.end),
            Row::TaskWithDue => is_not_over && (has_begun || range.end >= span.end),
            Row::TaskWithOnlyDue => range.start < span.start && range.end >= span.start,
        }
    }
}

pub fn end_name(component: &Component) -> &'static str {
    if component.name == "VTODO" { "DUE" } else { "DTEND" }
}

pub fn span(zones: &Zones, start: &Time, length: Duration) -> Range {
    let instant = zones.resolve(start);
    Range { start: instant, end: wall::after(zones, start, instant, length).max(instant) }
}

/// The span of a component by itself, open where it has no time, and whether it overlaps `range`.
pub fn alone(component: &Component, zones: &Zones, range: Range) -> (Range, bool) {
    if let Some(timing) = Timing::of(component, zones) {
        let span = timing.span(zones);
        return (span, timing.overlaps(span, range));
    }
    let instant = |name: &str| component.property(name).and_then(Time::of).map(|time| zones.resolve(&time));
    match component.name.as_str() {
        "VTODO" => match (instant("CREATED"), instant("COMPLETED")) {
            (created, Some(completed)) => {
                let created = created.unwrap_or(completed);
                let span = Range { start: created.min(completed), end: created.max(completed) };
                (span, range.start <= span.end && range.end >= span.start)
            }
            (Some(created), None) => (Range { start: created, end: i64::MAX }, range.end > created),
            (None, None) => (Range::ALL, true),
        },
        "VFREEBUSY" => {
            let all = || component.all("FREEBUSY").flat_map(|property| periods(property, zones));
            let stated = instant("DTSTART").zip(instant("DTEND")).map(|(start, end)| Range { start, end });
            let overlaps = match stated {
                Some(stated) => range.start <= stated.end && range.end > stated.start,
                None => all().any(|period| range.start < period.end && range.end > period.start),
            };
            (all().chain(stated).reduce(hull).unwrap_or(Range::ALL), overlaps)
        }
        _ => (Range::ALL, false),
    }
}

pub fn hull(one: Range, other: Range) -> Range {
    Range { start: one.start.min(other.start), end: one.end.max(other.end) }
}

/// The readable periods of a FREEBUSY property.
pub fn periods(property: &Property, zones: &Zones) -> impl Iterator<Item = Range> {
    dates(property, zones).filter_map(move |(start, length)| Some(span(zones, &start, length?)))
}

/// The readable values of a list of times; a period comes with its length.
///
/// period = date-time "/" (date-time / dur-value)
pub fn dates(property: &Property, zones: &Zones) -> impl Iterator<Item = (Time, Option<Duration>)> {
    // The items that `Time::each` reads. What precedes a colon is the rest of an unquoted TZID.
    let list = property.value().rsplit(':').next().unwrap_or_default();
    let items = list.split(',').filter(|item| !item.trim().is_empty());
    Time::each(property).zip(items).filter_map(move |(start, item)| {
        let start = start?;
        let length = item.split_once('/').and_then(|(_, end)| match Time::parse(end, None) {
            Some(end) => Some(between(&start, end, zones)),
            None => Duration::parse(end).map(bounded),
        });
        Some((start, length))
    })
}

/// Exact, but in days between dates (RFC 5545 section 3.8.5.3). An end without a zone has that of the start.
fn between(start: &Time, mut end: Time, zones: &Zones) -> Duration {
    if start.form == Form::Date && end.form == Form::Date {
        return bounded(Duration { days: (wall::of(end.local) - wall::of(start.local)) / DAY, seconds: 0 });
    }
    if end.form == Form::Floating && start.form != Form::Date {
        end.form = start.form.clone();
    }
    bounded(Duration { days: 0, seconds: zones.resolve(&end).saturating_sub(zones.resolve(start)) })
}

fn bounded(length: Duration) -> Duration {
    let most = wall::MAX - wall::MIN;
    Duration { days: length.days.clamp(0, most / DAY), seconds: length.seconds.clamp(0, most) }
}
