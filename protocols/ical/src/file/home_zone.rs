//! Many feeds name their zone only once, in `X-WR-TIMEZONE`, and rely on Google's reading of it:
//!
//! ```text
//! X-WR-TIMEZONE:Europe/Berlin
//! DTSTART:20270301T190000      19:00 in Berlin, wherever the reader is
//! DTSTART:20270322T180000Z     19:00 in Berlin, and with a weekly rule also once summer time has begun
//! ```
//!
//! Stored events lack that line, so their times get the zone as a TZID. A single event in UTC needs none, and a series
//! stays in UTC if its rule or its exceptions show that it is meant so.

use crate::content::{Component, Property};
use crate::object::is_master;
use crate::time::{Form, Time, format_utc, seconds};
use crate::zone::{self, Zones};
use jiff::civil::{DateTime, date};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

const TIMES: [&str; 6] = ["DTSTART", "DTEND", "DUE", "RECURRENCE-ID", "EXDATE", "RDATE"];
const WEEKDAYS: [&str; 7] = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"];

/// The years from which a definition may be valid. Each takes a while to write, so there must be few.
const DEFINED_YEARS: RangeInclusive<i16> = 1970..=2100;

/// The zone of a file.
pub(super) struct HomeZone {
    /// IANA's.
    name: String,
    /// By their first year. An event's VTIMEZONE thus depends neither on the other events nor on today's date.
    definitions: BTreeMap<i16, Option<Component>>,
}

impl HomeZone {
    /// `None` for an unknown name.
    pub(super) fn named(name: &str) -> Option<HomeZone> {
        Some(HomeZone { name: zone::iana_name(name)?, definitions: BTreeMap::new() })
    }

    /// Moves the components of one UID into this zone if they belong there, and then returns a VTIMEZONE for them.
    pub(super) fn adopt(&mut self, instances: &mut [Component]) -> Option<Component> {
        let first = instances.iter().find(|instance| is_master(instance)).or(instances.first())?;
        let start = Time::of(first.property("DTSTART").or_else(|| first.property("DUE"))?)?;
        let belongs_here = match start.form {
            Form::Floating => true,
            Form::Utc => self.repeats_here(first, &start, instances),
            Form::Date | Form::Zoned(_) => false,
        };
        if !belongs_here {
            return None;
        }

        for property in instances.iter_mut().flat_map(|instance| &mut instance.properties) {
            if TIMES.contains(&property.name()) {
                self.move_times(property);
            } else if property.is("RRULE") {
                self.move_until(property);
            }
        }

        let year = start.local.year().clamp(*DEFINED_YEARS.start(), *DEFINED_YEARS.end());
        let define = || zone::definition(&self.name, seconds(date(year, 1, 1).at(0, 0, 0, 0)));
        self.definitions.entry(year).or_insert_with(define).clone()
    }

    /// Whether a series that starts in UTC is meant to keep its local time of day.
    fn repeats_here(&self, master: &Component, start: &Time, instances: &[Component]) -> bool {
        let (Some(rule), Some(local)) = (master.value("RRULE"), self.local(start)) else { return false };
        let rule = rule.to_ascii_uppercase();

        let counts_hours = ["HOUR", "MINUTE", "SECOND"].iter().any(|unit| rule.contains(unit));
        let days = part(&rule, "BYDAY").unwrap_or_default();
        let names_day = |time: DateTime| {
            let weekday = WEEKDAYS.get(usize::from(time.weekday().to_monday_zero_offset().unsigned_abs()));
            weekday.is_some_and(|weekday| days.contains(weekday))
        };
        let has_local_days =
            local.date() == start.local.date() || !rule.contains("BY") || (names_day(local) && !names_day(start.local));

        // A later occurrence at the same time in UTC, but at another one here.
        let named = instances.iter().flat_map(|instance| instance.all("EXDATE").chain(instance.all("RECURRENCE-ID")));
        let mut named = named.flat_map(Time::all).chain(until(&rule));
        let keeps_utc = named.any(|time| {
            time.local.time() == start.local.time() && self.local(&time).is_some_and(|it| it.time() != local.time())
        });

        !counts_hours && has_local_days && !keeps_utc
    }

    /// The wall clock at a time in UTC. `None` for other forms, and in the repeated hour, which a TZID cannot name.
    fn local(&self, time: &Time) -> Option<DateTime> {
        let (zones, form, instant) = (Zones::default(), Form::Zoned(self.name.clone()), seconds(time.local));
        let local = zones.local(instant, &form);
        (time.form == Form::Utc && zones.resolve(&Time { local, form }) == instant).then_some(local)
    }

    /// Leaves a list alone unless all its values can move.
    fn move_times(&self, property: &mut Property) {
        let times = Time::all(property);
        if times.is_empty() {
            return;
        }
        if times.iter().any(|time| time.form != Form::Floating) {
            let moved = times.iter().map(|time| Some(Time { local: self.local(time)?, form: Form::Floating }.text()));
            let moved: Option<Vec<String>> = moved.collect();
            let Some(moved) = moved.filter(|_| !property.value().contains('/')) else { return };
            property.set_value(&moved.join(","));
        }
        property.set_parameter("TZID", Some(&self.name));
    }

    /// The rule of a start with a zone ends in UTC (RFC 5545 section 3.3.10).
    fn move_until(&self, property: &mut Property) {
        let rule = property.value().to_ascii_uppercase();
        let Some(end) = until(&rule).filter(|end| end.form == Form::Floating) else { return };
        let instant = Zones::default().resolve(&Time { local: end.local, form: Form::Zoned(self.name.clone()) });
        property.set_value(&rule.replace(&end.text(), &format_utc(instant)));
    }
}

/// `rule` is in upper case.
fn part<'a>(rule: &'a str, name: &str) -> Option<&'a str> {
    rule.split(';').find_map(|part| part.trim().strip_prefix(name)?.strip_prefix('='))
}

fn until(rule: &str) -> Option<Time> {
    Time::parse(part(rule, "UNTIL")?, None)
}

#[cfg(test)]
mod tests {
    use crate::file::{read, read_generated};
    use crate::recurrence::{Budget, occurrences};
    use crate::samples::calendar;
    use crate::time::{Range, format_utc};
    use crate::zone::Zones;

    const BERLIN: &str = "X-WR-TIMEZONE:Europe/Berlin\n";

    /// `;;` separates the components of the UID.
    fn feed(header: &str, events: &str) -> String {
        let events = events.split(";;").map(|lines| format!("BEGIN:VEVENT\nUID:a\n{lines}\nEND:VEVENT\n"));
        calendar(&format!("{header}{}", String::from_iter(events)))
    }

    /// Month, day and time in UTC.
    fn starts(file: &str) -> String {
        let object = read_generated(file.as_bytes()).next().unwrap().unwrap();
        let found = occurrences(&object, &Zones::of(&object.calendar), Range::ALL, &mut Budget::default()).unwrap();
        Vec::from_iter(found.iter().map(|occurrence| format_utc(occurrence.start)[4..13].to_owned())).join(" ")
    }

    #[test]
    fn floating_times_and_series_in_utc_follow_the_zone_of_the_feed() {
        let weekly = "DTSTART:20270322T180000Z\nRRULE:FREQ=WEEKLY";
        for (event, expected) in [
            ("DTSTART:20270301T190000".to_owned(), "0301T1800"),
            ("DTSTART:20270322T190000\nRRULE:FREQ=WEEKLY;UNTIL=20270329T190000".to_owned(), "0322T1800 0329T1700"),
            (format!("{weekly};COUNT=2"), "0322T1800 0329T1700"),
            (format!("{weekly};COUNT=3\nEXDATE:20270329T170000Z"), "0322T1800 0405T1700"),
            (
                format!("{weekly};COUNT=2;;RECURRENCE-ID:20270329T170000Z\nDTSTART:20270330T100000Z"),
                "0322T1800 0330T1000",
            ),
            ("DTSTART:20270321T233000Z\nRRULE:FREQ=WEEKLY;BYDAY=MO;COUNT=2".to_owned(), "0321T2330 0328T2230"),
        ] {
            assert_eq!(starts(&feed(BERLIN, &event)), expected, "{event}");
        }
    }

    #[test]
    fn what_is_meant_as_written_stays() {
        for event in [
            "DTSTART:20270301T180000Z",
            "DTSTART;VALUE=DATE:20270301",
            "DTSTART;TZID=Asia/Tokyo:20270301T190000\nDTEND:20270301T200000",
            "DTSTART:20270322T180000Z\nRRULE:FREQ=WEEKLY\nEXDATE:20270329T180000Z",
            "DTSTART:20271025T170000Z\nRRULE:FREQ=WEEKLY;UNTIL=20271101T170000Z",
            "DTSTART:20270321T233000Z\nRRULE:FREQ=WEEKLY;BYDAY=SU",
            "DTSTART:20270322T180000Z\nRRULE:FREQ=DAILY;BYHOUR=18",
            "DTSTART:20271031T013000Z\nRRULE:FREQ=WEEKLY",
        ] {
            let file = feed(BERLIN, event);
            assert!(read_generated(file.as_bytes()).eq(read(file.as_bytes())), "{event}");
        }
        for header in ["X-WR-TIMEZONE:Nowhere\n", &format!("{BERLIN}METHOD:REQUEST\n")] {
            assert_eq!(starts(&feed(header, "DTSTART:20270301T190000")), "0301T1900", "{header}");
        }
    }

    #[test]
    fn a_moved_event_has_one_definition_of_the_zone() {
        for own in ["", "BEGIN:VTIMEZONE\nTZID:Europe/Berlin\nEND:VTIMEZONE\n"] {
            let file = feed(&format!("{BERLIN}{own}"), "DTSTART:20270301T190000\nDTEND:20270301T200000");
            let object = read_generated(file.as_bytes()).next().unwrap().unwrap();
            let end = object.master().unwrap().property("DTEND").unwrap();
            assert_eq!(end.written(), "DTEND;TZID=Europe/Berlin:20270301T200000\r\n");
            assert_eq!(object.calendar.children("VTIMEZONE").count(), 1);
        }
    }
}
