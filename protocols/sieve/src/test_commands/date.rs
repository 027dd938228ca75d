//! `date` and `currentdate` (RFC 5260).

use super::fields::{Index, Scope, Selection};
use crate::compile::{Call, Entry, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, HeaderField, Run, Test};
use chrono::{DateTime, Datelike, FixedOffset, SecondsFormat, Timelike};
use protocols_base::mime::SentDate;

/// The Modified Julian Day of 1970-01-01.
const JULIAN_DAY_OF_1970: i64 = 40_587;

pub(super) const DATE: Entry<dyn Test> = Entry {
    name: "date",
    needs: Some(Extension::Date),
    compile: |call| {
        let index = Index::of(call, Some(Extension::Index))?;
        let (zone, keeps_zone) = (zone(call)?, call.flag("originalzone", None)?);
        if zone.is_some() && keeps_zone {
            return Err(ScriptError::new(call.at, "date cannot have both :zone and :originalzone"));
        }
        let comparison = Comparison::of(call)?;
        let names = vec![call.text("the name of a header field")?];
        let field = Selection { scope: Scope::Message, index, names };
        let (part, keys) = (part(call)?, comparison.keys(call)?);
        Ok(Box::new(Date { field: Some(field), zone, keeps_zone, comparison, part, keys }))
    },
};

pub(super) const CURRENT_DATE: Entry<dyn Test> = Entry {
    name: "currentdate",
    needs: Some(Extension::Date),
    compile: |call| {
        let (zone, comparison) = (zone(call)?, Comparison::of(call)?);
        let (part, keys) = (part(call)?, comparison.keys(call)?);
        Ok(Box::new(Date { field: None, zone, keeps_zone: false, comparison, part, keys }))
    },
};

#[derive(Debug)]
struct Date {
    /// `None`: now.
    field: Option<Selection>,
    /// Minutes east of UTC; `None` for the server's zone.
    zone: Option<Template>,
    keeps_zone: bool,
    comparison: Comparison,
    part: Template,
    keys: Vec<Template>,
}

/// Takes `:zone`.
fn zone(call: &mut Call<'_>) -> Result<Option<Template>, ScriptError> {
    let zone = call.tagged_text("zone", None)?;
    match zone.as_ref().and_then(Template::as_constant) {
        Some(text) if zone_minutes(text).is_none() => Err(ScriptError::new(call.at, wrong_zone(text))),
        _ => Ok(zone),
    }
}

fn wrong_zone(text: &str) -> String {
    format!("{} is not a valid time zone: use the form \"+0100\" or \"-0530\"", quoted(text))
}

/// `time-zone = ( "+" / "-" ) 4DIGIT`
fn zone_minutes(text: &str) -> Option<i16> {
    let is_west = text.starts_with('-');
    let digits = text.strip_prefix(['+', '-'])?;
    if digits.len() != 4 || !digits.bytes().all(|octet| octet.is_ascii_digit()) {
        return None;
    }
    let (hours, minutes) = (digits.get(..2)?.parse::<i16>().ok()?, digits.get(2..)?.parse::<i16>().ok()?);
    let east = hours * 60 + minutes;
    (hours < 24 && minutes < 60).then_some(if is_west { -east } else { east })
}

/// Takes the date part.
fn part(call: &mut Call<'_>) -> Result<Template, ScriptError> {
    let at = call.next_position();
    let part = call.text("a date part such as \"weekday\"")?;
    match part.as_constant() {
        Some(name) if part_of(&DateTime::default(), name).is_none() => Err(ScriptError::new(at, wrong_part(name))),
        _ => Ok(part),
    }
}

fn wrong_part(name: &str) -> String {
    format!("unknown date part {}", quoted(name))
}

/// RFC 5260 section 4.2.
fn part_of(date: &DateTime<FixedOffset>, name: &str) -> Option<String> {
    let zone = |date: &DateTime<FixedOffset>| date.format("%z").to_string();
    Some(match name.to_ascii_lowercase().as_str() {
        "year" => format!("{:04}", date.year()),
        "month" => format!("{:02}", date.month()),
        "day" => format!("{:02}", date.day()),
        "date" => date.format("%Y-%m-%d").to_string(),
        "julian" => {
            let seconds = date.timestamp() + i64::from(date.offset().local_minus_utc());
            (seconds.div_euclid(86_400) + JULIAN_DAY_OF_1970).to_string()
        }
        "hour" => format!("{:02}", date.hour()),
        "minute" => format!("{:02}", date.minute()),
        "second" => format!("{:02}", date.second()),
        "time" => date.format("%H:%M:%S").to_string(),
        "iso8601" => date.to_rfc3339_opts(SecondsFormat::Secs, true),
        "std11" => date.format("%a, %d %b %Y %H:%M:%S %z").to_string(),
        "zone" => zone(date),
        "weekday" => date.weekday().num_days_from_sunday().to_string(),
        _ => return None,
    })
}

/// The date of a field: its whole value, or what is behind the last semicolon, as in Received.
fn sent_date(field: &HeaderField) -> Option<SentDate> {
    let value = field.raw();
    let behind = value.rsplit(|octet| *octet == b';').next().unwrap_or(value);
    SentDate::parse(behind)
}

impl Date {
    /// The moment in UTC seconds and its zone in minutes; `None` when the field has no date.
    fn moment(&self, run: &mut Run<'_>) -> Result<Option<(i64, i16)>, Halt> {
        let local = run.occasion.zone_minutes;
        let (seconds, original) = match &self.field {
            None => (run.occasion.now, local),
            // Of several fields the first counts.
            Some(selection) => match selection.fields(run)?.first().and_then(sent_date) {
                Some(date) => (date.utc_seconds, date.zone_minutes),
                None => return Ok(None),
            },
        };
        let zone = match &self.zone {
            Some(zone) => {
                let text = run.text(zone)?;
                zone_minutes(&text).ok_or_else(|| Halt::error(wrong_zone(&text)))?
            }
            None if self.keeps_zone => original,
            None => local,
        };
        Ok(Some((seconds, zone)))
    }
}

impl Test for Date {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let name = run.text(&self.part)?;
        let moment = self.moment(run)?.and_then(|(seconds, zone)| {
            let zone = FixedOffset::east_opt(i32::from(zone) * 60)?;
            Some(DateTime::from_timestamp(seconds, 0)?.with_timezone(&zone))
        });
        let Some(moment) = moment else { return run.compare::<&str>(&self.comparison, &[], &self.keys) };
        let value = part_of(&moment, &name).ok_or_else(|| Halt::error(wrong_part(&name)))?;
        run.compare(&self.comparison, &[value], &self.keys)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_have_all_their_parts() {
        let date = DateTime::parse_from_rfc3339("1997-04-01T09:06:31-08:00").unwrap();
        for (name, value) in [
            ("year", "1997"),
            ("month", "04"),
            ("day", "01"),
            ("date", "1997-04-01"),
            ("julian", "50539"),
            ("hour", "09"),
            ("minute", "06"),
            ("second", "31"),
            ("time", "09:06:31"),
            ("iso8601", "1997-04-01T09:06:31-08:00"),
            ("std11", "Tue, 01 Apr 1997 09:06:31 -0800"),
            ("ZONE", "-0800"),
            ("weekday", "2"),
        ] {
            assert_eq!(part_of(&date, name).as_deref(), Some(value), "{name}");
        }
        assert_eq!(part_of(&date, "week"), None);
        let utc = DateTime::parse_from_rfc3339("1997-04-01T17:06:31+00:00").unwrap();
        assert_eq!(part_of(&utc, "iso8601").as_deref(), Some("1997-04-01T17:06:31Z"));
        assert_eq!(part_of(&utc, "zone").as_deref(), Some("+0000"));
    }

    #[test]
    fn zones_are_offsets() {
        assert_eq!((zone_minutes("-0530"), zone_minutes("+0100")), (Some(-330), Some(60)));
        for wrong in ["", "0100", "+100", "+01:00", "UTC", "+2400", "+0160", "+é1"] {
            assert_eq!(zone_minutes(wrong), None, "{wrong}");
        }
    }
}
