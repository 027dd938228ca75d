//! Resolves a TZID: by the IANA database, by the calendar's VTIMEZONE, or by Windows' names, in this order. Programs
//! attach outdated definitions to IANA's names, and Outlook translates Windows' names. Only an abbreviation such as
//! `EST` yields to its definition.

mod database;
mod defined;
mod describe;

pub use database::{bundled_version, install};
pub use describe::definition;

use super::content::Component;
use super::time::{Form, Time, civil, seconds};
use defined::Defined;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The zones of one calendar, each definition parsed once.
#[derive(Clone, Debug, Default)]
pub struct Zones {
    /// By `key`.
    defined: BTreeMap<String, Arc<Defined>>,
    floating: Option<Zone>,
}

#[derive(Clone, Debug)]
enum Zone {
    Named(TimeZone),
    Defined(Arc<Defined>),
}

impl Zones {
    pub fn of(calendar: &Component) -> Zones {
        let mut defined = BTreeMap::new();
        for zone in calendar.children("VTIMEZONE") {
            if let Some(name) = name_of(zone).filter(|name| is_binding(zone, name))
                && let Some(rules) = Defined::read(zone, database::windows(&name))
            {
                defined.entry(key(&name)).or_insert_with(|| Arc::new(rules));
            }
        }
        Zones { defined, floating: None }
    }

    /// Dates and floating times are in the zone of this VCALENDAR (RFC 4791 section 5.2.2).
    pub fn with_floating(self, calendar_timezone: Option<&Component>) -> Zones {
        let zone = |calendar: &Component| Zones::of(calendar).find(&name_of(calendar.children("VTIMEZONE").next()?)?);
        Zones { floating: calendar_timezone.and_then(zone), ..self }
    }

    /// A time in an unknown zone floats, and a floating time is in UTC unless `with_floating` named a zone.
    pub fn resolve(&self, time: &Time) -> i64 {
        seconds(time.local) - i64::from(self.zone_of(&time.form).map_or(0, |zone| zone.offset_of_local(time.local)))
    }

    /// Seconds ahead of UTC; `None` if the zone is unknown. A time that occurs twice or never has the offset from
    /// before the change (RFC 5545 section 3.3.5).
    pub fn offset(&self, tzid: &str, local: DateTime) -> Option<i32> {
        self.find(tzid).map(|zone| zone.offset_of_local(local))
    }

    /// The wall clock of that form's zone, with the time of day also for a date.
    pub fn local(&self, instant: i64, form: &Form) -> DateTime {
        civil(instant.saturating_add(self.zone_of(form).map_or(0, |zone| zone.offset_at(instant)).into()))
    }

    /// As [`iana_name`], but `None` for an abbreviation that the calendar defines otherwise.
    pub fn iana_name(&self, tzid: &str) -> Option<String> {
        let is_redefined = is_abbreviation(tzid) && self.defined.contains_key(&key(tzid));
        iana_name(tzid).filter(|_| !is_redefined)
    }

    fn zone_of(&self, form: &Form) -> Option<Zone> {
        match form {
            Form::Utc => None,
            Form::Date | Form::Floating => self.floating.clone(),
            Form::Zoned(tzid) => self.find(tzid).or_else(|| self.floating.clone()),
        }
    }

    fn find(&self, tzid: &str) -> Option<Zone> {
        let named = database::iana(tzid);
        if named.is_some() && !is_abbreviation(tzid) {
            return named.map(Zone::Named);
        }
        let defined = self.defined.get(&key(tzid)).cloned().map(Zone::Defined);
        defined.or_else(|| named.or_else(|| database::windows(tzid)).map(Zone::Named))
    }
}

/// Whether the definition of this name counts.
fn is_binding(zone: &Component, name: &str) -> bool {
    database::iana(name).is_none() || (is_abbreviation(name) && zone.children("DAYLIGHT").next().is_some())
}

/// IANA's zones of these names have no summer time, but programs use them for zones that do.
fn is_abbreviation(tzid: &str) -> bool {
    ["EST", "MST", "HST"].iter().any(|abbreviation| tzid.trim().eq_ignore_ascii_case(abbreviation))
}

impl Zone {
    fn offset_of_local(&self, local: DateTime) -> i32 {
        match self {
            Zone::Named(zone) => database::offset_of_local(zone, local),
            Zone::Defined(zone) => zone.offset_of_local(local),
        }
    }

    fn offset_at(&self, instant: i64) -> i32 {
        match self {
            Zone::Named(zone) => database::offset_at(zone, instant),
            Zone::Defined(zone) => zone.offset_at(instant),
        }
    }
}

/// The TZID of a VTIMEZONE.
pub fn name_of(zone: &Component) -> Option<String> {
    Some(zone.property("TZID")?.text_value().trim().to_owned())
}

/// Equal for a TZID parameter and the name of its VTIMEZONE: programs differ in how they quote and escape the two.
pub fn key(tzid: &str) -> String {
    tzid.replace(['\\', '"', ',', ' '], "").to_lowercase()
}

/// IANA's name for a zone that has one of IANA's or Windows' names.
pub fn iana_name(tzid: &str) -> Option<String> {
    database::named(tzid)?.iana_name().map(str::to_owned)
}

/// Whether the name is IANA's or Windows'.
pub fn is_known(tzid: &str) -> bool {
    database::named(tzid).is_some()
}

#[cfg(test)]
mod tests;
