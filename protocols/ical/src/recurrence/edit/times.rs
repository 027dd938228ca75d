//! Reads and writes the start and length of an event, and its lists of dates. Lines keep their other parameters.

use super::Refusal;
use crate::content::{Component, Property};
use crate::recurrence::Occurrence;
use crate::recurrence::timing::{self, Timing};
use crate::recurrence::wall::{self, DAY};
use crate::time::{Duration, Form, Time};
use crate::zone::Zones;

/// A value of RDATE or EXDATE; a period has a length.
pub(super) type Listed = (Time, Option<Duration>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Times {
    pub start: Time,
    /// Never negative.
    pub length: Duration,
}

impl Times {
    /// A date gets midnight and whole days, at least one.
    pub fn new(start: Time, length: Duration) -> Times {
        if start.form != Form::Date {
            return Times { start, length };
        }
        let days = (length.days + (length.seconds + DAY - 1) / DAY).max(1);
        Times { start: wall::time(wall::of(start.local), &Form::Date), length: Duration { days, seconds: 0 } }
    }

    pub fn of(component: &Component, zones: &Zones) -> Option<Times> {
        Timing::of(component, zones).map(|timing| Times::new(timing.start, timing.length))
    }

    /// In the zone of its component. A start in a gap keeps the wall-clock time that its rule gave it.
    pub fn of_occurrence(occurrence: &Occurrence<'_>, zones: &Zones) -> Option<Times> {
        let own = Timing::of(occurrence.component, zones)?;
        let at = |time: &Time| Time { local: time.local, form: own.start.form.clone() };
        let mut written = occurrence.recurrence_id.iter().chain([&own.start]).map(at);
        let start = written.find(|time| zones.resolve(time) == occurrence.start);
        let start = start.unwrap_or_else(|| wall::naming(zones, occurrence.start, &own.start.form));
        let is_own_length = timing::span(zones, &start, own.length).end == occurrence.end;
        let exact = Duration { days: 0, seconds: occurrence.end.saturating_sub(occurrence.start) };
        Some(Times::new(start, if is_own_length { own.length } else { exact }))
    }

    /// UTC seconds.
    pub fn end(&self, zones: &Zones) -> i64 {
        timing::span(zones, &self.start, self.length).end
    }

    /// Keeps the event's choice of DTEND or DURATION where it can, and an end that has a zone of its own.
    pub fn write(&self, event: &mut Component, zones: &Zones) {
        let old = Times::of(event, zones);
        if old.as_ref() == Some(self) {
            return;
        }
        let (is_date, old_end) = (self.start.form == Form::Date, event.property("DTEND").and_then(Time::of));
        set_time(event, "DTSTART", &self.start);
        if let Some(flag) = event.property_mut("X-MICROSOFT-CDO-ALLDAYEVENT") {
            flag.set_value(if is_date { "TRUE" } else { "FALSE" });
        }
        // DTEND must be later than DTSTART, and cannot express nominal days.
        let needs_duration = self.length == Duration::default() || (!is_date && self.length.days != 0);
        if needs_duration || (old_end.is_none() && event.property("DURATION").is_some()) {
            event.remove("DTEND");
            event.set(Property::new("DURATION", &self.length.text()));
            return;
        }
        let is_own = |form: &Form| is_anchored(form) && old.as_ref().is_some_and(|old| old.start.form != *form);
        let form = old_end.map(|end| end.form).filter(|form| is_own(form) && is_anchored(&self.start.form));
        event.remove("DURATION");
        set_time(event, "DTEND", &wall::naming(zones, self.end(zones), form.as_ref().unwrap_or(&self.start.form)));
    }
}

/// The same instant in another zone, with the same wall-clock time if that names it. A date or floating time on either
/// side keeps the wall-clock time.
pub fn in_form(time: &Time, form: &Form, zones: &Zones) -> Time {
    let (same, instant) = (wall::time(wall::of(time.local), form), zones.resolve(time));
    let is_same = !is_anchored(form) || !is_anchored(&time.form) || zones.resolve(&same) == instant;
    if is_same { same } else { wall::naming(zones, instant, form) }
}

pub(super) fn is_anchored(form: &Form) -> bool {
    matches!(form, Form::Utc | Form::Zoned(_))
}

pub(super) fn set_time(component: &mut Component, name: &str, time: &Time) {
    match component.property_mut(name) {
        Some(line) if Time::of(line).as_ref() == Some(time) => {}
        Some(line) => *line = with_value(line, time, None),
        None => component.set(time.property(name)),
    }
}

/// Replaces each value of RDATE or EXDATE by what `replace` returns. A line that changes becomes one for each value.
pub(super) fn replace_dates(
    master: &mut Component,
    name: &str,
    zones: &Zones,
    replace: &mut dyn FnMut(Listed) -> Result<Vec<Listed>, Refusal>,
) -> Result<(), Refusal> {
    for line in std::mem::take(&mut master.properties) {
        let old: Vec<Listed> = if line.is(name) { timing::dates(&line, zones).collect() } else { Vec::new() };
        let mut new = Vec::new();
        for value in &old {
            new.extend(replace(value.clone())?);
        }
        if new == old {
            master.properties.push(line);
            continue;
        }
        // Without the list, which each line would copy.
        let mut template = line;
        template.set_value("");
        master.properties.extend(new.iter().map(|(time, length)| with_value(&template, time, *length)));
    }
    Ok(())
}

fn with_value(line: &Property, time: &Time, length: Option<Duration>) -> Property {
    let (mut line, plain) = (line.clone(), time.property("DTSTART"));
    line.set_parameter("TZID", plain.parameter("TZID"));
    match length.filter(|_| time.form != Form::Date) {
        Some(length) => {
            line.set_parameter("VALUE", Some("PERIOD"));
            line.set_value(&format!("{}/{}", plain.value(), length.text()));
        }
        None => {
            line.set_parameter("VALUE", plain.parameter("VALUE"));
            line.set_value(plain.value());
        }
    }
    line
}
