//! Resolves the TZID of a time: by the IANA database, by the calendar's VTIMEZONE, or by Windows' names, in this order.
//! `calcard` alone goes by the name, and takes "(UTC+01:00) Bern, Wien" for a zone without summer time.

use super::{time_value, value};
use calcard::common::timezone::Tz;
use calcard::icalendar::{
    ICalendar, ICalendarComponent, ICalendarFrequency, ICalendarProperty as Property, ICalendarRecurrenceRule,
    ICalendarValue,
};
use chrono::{Datelike, NaiveDate, NaiveDateTime, Offset, TimeDelta, TimeZone};

/// How far the local time is ahead of UTC; `None` if the zone is unknown.
pub fn offset(calendar: &ICalendar, name: &str, local: NaiveDateTime) -> Option<TimeDelta> {
    // Programs differ in how they quote and escape a name in its two places.
    let bare = |name: &str| name.replace(['\\', '"', ',', ' '], "").to_lowercase();
    let wanted = bare(name);
    let definition = calendar.timezones().find(|zone| bare(&super::text(zone, &Property::Tzid)) == wanted);
    if let Ok(zone) = name.parse() {
        return named_offset(Tz::Tz(zone), local);
    }
    definition.and_then(|zone| defined_offset(calendar, zone, local)).or_else(|| {
        // Without the offset in front, from which calcard would guess.
        let places = name.strip_prefix('(').and_then(|rest| rest.split_once(')')).map_or(name, |(_, places)| places);
        named_offset(places.parse().ok()?, local)
    })
}

/// A time that occurs twice or never has the offset from before the change (RFC 5545 section 3.3.5).
fn named_offset(zone: Tz, local: NaiveDateTime) -> Option<TimeDelta> {
    let at = |time| zone.offset_from_local_datetime(&time).earliest();
    let offset = at(local).or_else(|| at(local - TimeDelta::days(1)))?;
    Some(TimeDelta::seconds(offset.fix().local_minus_utc().into()))
}

/// The observance that began last is in force (RFC 5545 section 3.6.5).
fn defined_offset(calendar: &ICalendar, zone: &ICalendarComponent, local: NaiveDateTime) -> Option<TimeDelta> {
    let mut begun = Vec::new();
    for observance in zone.component_ids.iter().filter_map(|id| calendar.component_by_id(*id)) {
        let onsets = onsets(observance, local.year())?.into_iter().filter(|onset| *onset <= local);
        begun.extend(onsets.map(|onset| (onset, observance)));
    }
    let (_, observance) = begun.into_iter().max_by_key(|(onset, _)| *onset)?;
    let offset = time_value(observance, &Property::Tzoffsetto)?;
    let minutes = i64::from(offset.tz_hour?) * 60 + i64::from(offset.tz_minute.unwrap_or(0));
    Some(TimeDelta::minutes(if offset.tz_minus { -minutes } else { minutes }))
}

/// Its listed onsets and its last recurring ones up to `year`; `None` if its rule is not understood.
fn onsets(observance: &ICalendarComponent, year: i32) -> Option<Vec<NaiveDateTime>> {
    let first = time_value(observance, &Property::Dtstart)?.to_date_time()?.date_time;
    let dates = observance.properties(&Property::Rdate).flat_map(|entry| &entry.values);
    let dates = dates.filter_map(|date| Some(date.as_partial_date_time()?.to_date_time()?.date_time));
    let mut onsets: Vec<_> = dates.chain([first]).collect();
    if let Some(rule) = value(observance, &Property::Rrule) {
        let ICalendarValue::RecurrenceRule(rule) = rule else { return None };
        // UNTIL is in UTC, and an onset in local time.
        let until = rule.until.as_ref().and_then(|until| Some(until.to_date_time()?.date_time + TimeDelta::days(1)));
        let counted = rule.count.map(|count| (first.year() - 1).saturating_add_unsigned(count));
        let last = until.map(|until| until.year()).or(counted).map_or(year, |last| last.min(year));
        for year in [last - 1, last] {
            let onset = day_in(year, rule, first.date())?.and_time(first.time());
            onsets.extend((onset >= first && until.is_none_or(|until| onset <= until)).then_some(onset));
        }
    }
    Some(onsets)
}

/// By a rule such as `FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU`.
fn day_in(year: i32, rule: &ICalendarRecurrenceRule, first: NaiveDate) -> Option<NaiveDate> {
    if rule.freq != ICalendarFrequency::Yearly || !rule.byyearday.is_empty() {
        return None;
    }
    let month = rule.bymonth.first().map_or(first.month(), |month| month.month().into());
    let weekday = rule.byday.first();
    if weekday.is_none() && rule.bymonthday.is_empty() {
        return NaiveDate::from_ymd_opt(year, month, first.day());
    }
    let mut days = (1..=31_i8)
        .filter(|day| rule.bymonthday.is_empty() || rule.bymonthday.contains(day))
        .filter_map(|day| NaiveDate::from_ymd_opt(year, month, day.unsigned_abs().into()))
        .filter(|date| weekday.is_none_or(|day| date.weekday() == chrono::Weekday::from(day.weekday)));
    let position = weekday.and_then(|day| day.ordwk).map(i32::from).or(rule.bysetpos.first().copied()).unwrap_or(1);
    let skipped = (position.unsigned_abs() as usize).checked_sub(1)?;
    if position < 0 { days.nth_back(skipped) } else { days.nth(skipped) }
}
