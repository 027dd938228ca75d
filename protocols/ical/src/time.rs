//! Dates, times and durations as iCalendar writes them (RFC 5545 section 3.3). Instants are seconds since 1970 in UTC.

use super::content::Property;
use crate::limits::ical::TZID_BYTES_MAX;
use jiff::SignedDuration;
use jiff::civil::DateTime;

pub const DAY_SECONDS: i64 = 86_400;

const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// The first and last second that four digits of a year can express.
const WRITABLE: (i64, i64) = (-62_167_219_200, 253_402_300_799);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Form {
    Date,
    Floating,
    Utc,
    Zoned(String),
}

/// Compared as written. `Zones::resolve` gives the instant.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Time {
    /// Midnight for a date.
    pub local: DateTime,
    pub form: Form,
}

/// Both fields have the sign. Days are nominal: they follow the wall clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Duration {
    pub days: i64,
    pub seconds: i64,
}

/// Without its end. `i64::MIN` and `i64::MAX` are open.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Range {
    pub start: i64,
    pub end: i64,
}

impl Range {
    pub const ALL: Range = Range { start: i64::MIN, end: i64::MAX };
}

impl Time {
    /// The first value.
    pub fn of(property: &Property) -> Option<Time> {
        Time::each(property).next().flatten()
    }

    /// The readable values of a list, and of periods their starts.
    pub fn all(property: &Property) -> Vec<Time> {
        Time::each(property).flatten().collect()
    }

    /// `None` for each value that is unreadable.
    pub(super) fn each(property: &Property) -> impl Iterator<Item = Option<Time>> {
        let (tzid, list) = zone_and_list(property);
        let is_date = property.parameter("VALUE").is_some_and(|kind| kind.eq_ignore_ascii_case("DATE"));
        list.split(',').filter(|item| !item.trim().is_empty()).map(move |item| {
            let time = Time::parse(item.split_once('/').map_or(item, |(start, _)| start), tzid.as_deref())?;
            // Some programs write a date as its midnight.
            let is_day = is_date && time.local == time.local.start_of_day();
            Some(if is_day { Time { local: time.local, form: Form::Date } } else { time })
        })
    }

    /// date ["T" time ["Z"]]. The zone counts only for a time without `Z`.
    pub fn parse(text: &str, tzid: Option<&str>) -> Option<Time> {
        let text = text.trim();
        let unmarked = text.strip_suffix(['Z', 'z']);
        let (date, time) = unmarked.unwrap_or(text).split_at_checked(8)?;
        let (form, time) = match tzid.filter(|tzid| !tzid.is_empty()) {
            _ if time.is_empty() => (Form::Date, "T000000"),
            _ if unmarked.is_some() => (Form::Utc, time),
            Some(tzid) if tzid.len() > TZID_BYTES_MAX => return None,
            Some(tzid) => (Form::Zoned(tzid.to_owned()), time),
            None => (Form::Floating, time),
        };
        let time = time.strip_prefix(['T', 't']).filter(|time| time.len() == 6)?;
        if !date.bytes().chain(time.bytes()).all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        let two = |digits: &str, at: usize| digits.get(at..at + 2)?.parse::<i8>().ok();
        let (year, month, day) = (date.get(..4)?.parse().ok()?, two(date, 4)?, two(date, 6)?);
        let second = two(time, 4).map(|second| if second == 60 { 59 } else { second })?;
        Some(Time { local: DateTime::new(year, month, day, two(time, 0)?, two(time, 2)?, second, 0).ok()?, form })
    }

    pub fn utc(instant: i64) -> Time {
        Time { local: civil(instant), form: Form::Utc }
    }

    /// With the parameter `VALUE` or `TZID` that its form needs.
    pub fn property(&self, name: &str) -> Property {
        let property = Property::new(name, &self.text());
        match &self.form {
            Form::Date => property.with("VALUE", "DATE"),
            Form::Zoned(tzid) => property.with("TZID", tzid),
            Form::Floating | Form::Utc => property,
        }
    }

    pub fn text(&self) -> String {
        let at = self.local;
        let date = format!("{:04}{:02}{:02}", at.year(), at.month(), at.day());
        let mark = match self.form {
            Form::Date => return date,
            Form::Utc => "Z",
            Form::Floating | Form::Zoned(_) => "",
        };
        format!("{date}T{:02}{:02}{:02}{mark}", at.hour(), at.minute(), at.second())
    }
}

impl Duration {
    /// ["+" / "-"] "P" [n "W"] [n "D"] ["T" [n "H"] [n "M"] [n "S"]]. Android omits the T of `P3600S`.
    pub fn parse(text: &str) -> Option<Duration> {
        let text = text.trim().to_ascii_uppercase();
        let sign = if text.starts_with('-') { -1 } else { 1 };
        let mut rest = text.strip_prefix(['+', '-']).unwrap_or(&text).strip_prefix('P')?;
        let mut sum = None;
        let mut has_time = false;
        for (unit, days, seconds) in [('W', 7, 0), ('D', 1, 0), ('H', 0, 3600), ('M', 0, 60), ('S', 0, 1)] {
            if let Some(time) = rest.strip_prefix('T').filter(|_| days == 0 && !has_time) {
                (rest, has_time) = (time, true);
            }
            if let Some((number, after)) = rest.split_once(unit)
                && let Ok(number) = number.parse::<u32>()
                && (has_time || unit != 'M')
            {
                let sum: &mut Duration = sum.get_or_insert_default();
                sum.days += sign * days * i64::from(number);
                sum.seconds += sign * seconds * i64::from(number);
                rest = after;
            }
        }
        sum.filter(|_| rest.is_empty())
    }

    /// Valid in iCalendar and in JSCalendar. Hours are never written as days, which are nominal.
    pub fn text(self) -> String {
        let sign = if self.days < 0 || self.seconds < 0 { "-" } else { "" };
        let (days, all) = (self.days.unsigned_abs(), self.seconds.unsigned_abs());
        let (hours, minutes, seconds) = (all / 3600, all / 60 % 60, all % 60);
        let part =
            |is_due: bool, number: u64, unit: char| if is_due { format!("{number}{unit}") } else { String::new() };
        let time = [
            part(hours > 0, hours, 'H'),
            part(minutes > 0 || (hours > 0 && seconds > 0), minutes, 'M'),
            part(seconds > 0 || (all == 0 && days == 0), seconds, 'S'),
        ]
        .concat();
        format!("{sign}P{}{}{time}", part(days > 0, days, 'D'), if time.is_empty() { "" } else { "T" })
    }
}

/// Only a time with `Z`.
pub fn parse_utc(text: &str) -> Option<i64> {
    Time::parse(text, None).filter(|time| time.form == Form::Utc).map(|time| seconds(time.local))
}

pub fn format_utc(instant: i64) -> String {
    Time::utc(instant).text()
}

/// The instant at which a clock in UTC shows `local`.
pub fn seconds(local: DateTime) -> i64 {
    local.duration_since(EPOCH).as_secs()
}

/// The inverse of `seconds`, held within the years 0 to 9999.
pub fn civil(seconds: i64) -> DateTime {
    EPOCH.saturating_add(SignedDuration::from_secs(seconds.clamp(WRITABLE.0, WRITABLE.1)))
}

/// The whole `TZID` parameter, also where a program left its commas unquoted.
pub fn zone_name(property: &Property) -> Option<String> {
    zone_and_list(property).0
}

fn zone_and_list(property: &Property) -> (Option<String>, &str) {
    let parts: Vec<&str> = property.parameters().filter(|(name, _)| *name == "TZID").map(|(_, part)| part).collect();
    let tzid = parts.join(",");
    match property.value().rsplit_once(':') {
        // Unquoted, `TZID=(UTC+01:00) Bern:20270115T100000` ends at its first colon.
        Some((tail, list)) if tzid.starts_with('(') => (Some(format!("{tzid}:{tail}")), list),
        _ => (Some(tzid).filter(|tzid| !tzid.is_empty()), property.value()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::content::Component;
    use jiff::civil::datetime;

    fn property(line: &str) -> Property {
        Component::parse(format!("BEGIN:X\n{line}\nEND:X").as_bytes()).unwrap().properties.remove(0)
    }

    #[test]
    fn each_form_is_written_as_it_was_read() {
        for (line, form) in [
            ("DTSTART;VALUE=DATE:20270115", Form::Date),
            ("DTSTART:20270115T100000", Form::Floating),
            ("DTSTART:00001231T000000Z", Form::Utc),
            ("DTSTART;TZID=\"(UTC+01:00) Bern, Wien\":20270115T100000", Form::Zoned("(UTC+01:00) Bern, Wien".into())),
        ] {
            let time = Time::of(&property(line)).unwrap();
            assert_eq!(time.form, form);
            assert_eq!(time.property("DTSTART").written(), format!("{line}\r\n"));
        }
    }

    #[test]
    fn times_of_careless_programs_are_read() {
        for (line, meant) in [
            ("DTSTART:20270115", "DTSTART;VALUE=DATE:20270115"),
            ("DTSTART;TZID=Europe/Berlin;VALUE=DATE:20270115T000000", "DTSTART;VALUE=DATE:20270115"),
            ("DTSTART;TZID=Europe/Berlin:20270115T100000Z ", "DTSTART:20270115T100000Z"),
            ("DTSTART:20161231T235960Z", "DTSTART:20161231T235959Z"),
            ("DTSTART;TZID=Bern, Wien:20270115T100000", "DTSTART;TZID=\"Bern, Wien\":20270115T100000"),
            ("DTSTART;TZID=(UTC+01:00) Bern:20270115T100000", "DTSTART;TZID=\"(UTC+01:00) Bern\":20270115T100000"),
        ] {
            assert_eq!(Time::of(&property(line)).unwrap().property("DTSTART"), property(meant), "{line}");
        }
    }

    #[test]
    fn what_is_no_time_is_refused() {
        for text in ["", "soon", "20270230", "20270115T240000", "20270115T1000", "+0270115", "2027011ü", "2027-01-15"]
        {
            assert_eq!(Time::parse(text, None), None, "{text}");
        }
        assert_eq!(Time::parse("20270115T100000", Some(&"x".repeat(TZID_BYTES_MAX + 1))), None);
        assert_eq!(parse_utc("20270115T100000"), None);
    }

    #[test]
    fn a_list_gives_its_times_and_the_starts_of_its_periods() {
        let times = Time::all(&property("RDATE;VALUE=PERIOD:20270115T100000Z/PT1H,20270116T100000Z/20270116T110000Z,"));
        assert_eq!(times.iter().map(Time::text).collect::<Vec<_>>(), ["20270115T100000Z", "20270116T100000Z"]);
    }

    #[test]
    fn instants_stay_within_what_can_be_written() {
        assert_eq!(parse_utc("20270115T080000Z"), Some(1_800_000_000));
        assert_eq!(format_utc(1_800_000_000), "20270115T080000Z");
        assert_eq!([format_utc(i64::MIN), format_utc(i64::MAX)], ["00000101T000000Z", "99991231T235959Z"]);
        assert_eq!(seconds(datetime(9999, 12, 31, 23, 59, 59, 0)), WRITABLE.1);
    }

    #[test]
    fn durations_keep_days_apart_from_seconds() {
        for (text, days, seconds) in
            [("P2W", 14, 0), ("-P1DT0H10M0S", -1, -600), ("+PT1H30M", 0, 5400), ("P3600S", 0, 3600), ("P0D", 0, 0)]
        {
            assert_eq!(Duration::parse(text), Some(Duration { days, seconds }), "{text}");
            assert_eq!(Duration::parse(&Duration { days, seconds }.text()), Some(Duration { days, seconds }), "{text}");
        }
        for text in ["", "P", "PT", "P1M", "P1Y", "PT1D", "1H", "PT1H1H", "P99999999999999999999D"] {
            assert_eq!(Duration::parse(text), None, "{text}");
        }
    }
}
