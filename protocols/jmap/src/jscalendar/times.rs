//! `start`, `duration`, `timeZone` and `showWithoutTime`, and how JSCalendar writes times (RFC 8984 section 1.4).

use super::invalid;
use crate::error::SetError;
use protocols_ical::recurrence::edit::{Times, in_form};
use protocols_ical::time::{DAY_SECONDS, Duration, Form, Time, seconds};
use protocols_ical::zone::{self, Zones};
use serde_json::{Map, Value};

pub const NAMES: [&str; 4] = ["start", "duration", "timeZone", "showWithoutTime"];

const UTC: &str = "Etc/UTC";

/// The last second that iCalendar can write.
const END_OF_9999: i64 = 253_402_300_799;

/// In a zone that has IANA's name. Clients cannot read a zone that only the event defines, so that becomes UTC.
pub fn shown(time: &Time, zones: &Zones) -> Time {
    let Form::Zoned(tzid) = &time.form else { return time.clone() };
    let form = match zones.iana_name(tzid) {
        Some(name) if name == *tzid => return time.clone(),
        Some(name) => Form::Zoned(name),
        None if zones.offset(tzid, time.local).is_some() => Form::Utc,
        None => Form::Floating,
    };
    in_form(time, &form, zones)
}

/// `time` is a result of [`shown`].
pub fn zone_name(time: &Time) -> Option<&str> {
    match &time.form {
        Form::Date | Form::Floating => None,
        Form::Utc => Some(UTC),
        Form::Zoned(name) => Some(name),
    }
}

pub fn local_text(time: &Time) -> String {
    let at = time.local;
    format!("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}", at.year(), at.month(), at.day(), at.hour(), at.minute(), at.second())
}

pub fn utc_text(instant: i64) -> String {
    format!("{}Z", local_text(&Time::utc(instant)))
}

/// A LocalDateTime without fractions of a second, as a floating time.
pub fn read_local(text: &str) -> Option<Time> {
    let time = Time::parse(&text.replace(['-', ':'], ""), None)?;
    (time.form == Form::Floating && local_text(&time) == text).then_some(time)
}

pub fn read_utc(text: &str) -> Option<i64> {
    read_local(text.strip_suffix('Z')?).map(|time| seconds(time.local))
}

/// The times that the patched properties `new` give an event that has `old`. A zone that the patch leaves alone keeps
/// its stored name and definition.
pub fn read(new: &Map<String, Value>, old: Option<&Times>, zones: &Zones) -> Result<Times, SetError> {
    let given = |name: &str| new.get(name).filter(|value| !value.is_null());
    let start = given("start").and_then(Value::as_str).and_then(read_local);
    let start = start.ok_or_else(|| invalid("start", "must be a local date and time, such as 2027-01-15T10:00:00"))?;
    let is_date = given("showWithoutTime").map_or(Some(false), Value::as_bool);
    let is_date = is_date.ok_or_else(|| invalid("showWithoutTime", "must be a boolean"))?;
    let old_shown = old.map(|old| shown(&old.start, zones));
    let kept = old_shown.as_ref().filter(|shown| zone_name(shown) == given("timeZone").and_then(Value::as_str));
    let form = match (given("timeZone"), kept) {
        (None, _) => Form::Floating,
        (Some(Value::String(_)), Some(kept)) => kept.form.clone(),
        (Some(name), _) => {
            name.as_str().and_then(read_zone).ok_or_else(|| invalid("timeZone", "is not in the IANA database"))?
        }
    };
    let start = Time { local: start.local, form: if is_date { Form::Date } else { form } };
    let start = match old.zip(old_shown) {
        Some((old, shown)) if shown == start => old.start.clone(),
        Some((old, shown)) if shown.form == start.form => in_form(&start, &old.start.form, zones),
        _ => start,
    };
    let length = given("duration").map_or(Some(Duration::default()), |text| Duration::parse(text.as_str()?));
    let is_writable = |length: &Duration| {
        let end = seconds(start.local) + length.days * DAY_SECONDS + length.seconds;
        length.days >= 0 && length.seconds >= 0 && end <= END_OF_9999
    };
    let length = length.filter(is_writable).ok_or_else(|| invalid("duration", "must be a duration, such as PT1H"))?;
    Ok(Times::new(start, length))
}

fn read_zone(name: &str) -> Option<Form> {
    let name = zone::iana_name(name)?;
    Some(if name == UTC || name == "UTC" { Form::Utc } else { Form::Zoned(name) })
}
