//! The event of an iCalendar object in a message (RFC 5545, RFC 5546), parsed by `calcard`. It reads foreign files, so
//! a panic costs one invitation. Its zone data is old, so `Zones` resolves the times.

use calcard::common::{IanaString, PartialDateTime};
use calcard::icalendar::{
    ICalendar, ICalendarComponent, ICalendarComponentType, ICalendarDay, ICalendarEntry,
    ICalendarParameterName as Parameter, ICalendarProperty as Property, ICalendarRecurrenceRule, ICalendarValue,
};
use calcard::{Entry, Parser};
use chrono::{Datelike, NaiveDateTime, TimeDelta};
use protocols_base::mime::unless_panicked;
use protocols_ical::ical::zone::Zones;
use protocols_ical::ical::{file, time::civil};
use serde_json::{Value, json};

/// What a reply repeats of the event (RFC 5546 section 3.2.3).
const REPEATED: [Property; 7] = [
    Property::Uid,
    Property::Sequence,
    Property::RecurrenceId,
    Property::Dtstart,
    Property::Dtend,
    Property::Summary,
    Property::Organizer,
];

const WEEKDAYS: [&str; 7] = ["SU", "MO", "TU", "WE", "TH", "FR", "SA"];

#[derive(Clone, Copy, PartialEq)]
enum Form {
    Day,
    Utc,
    /// Without a zone, or in an unknown one.
    Local,
}

struct Time {
    at: NaiveDateTime,
    form: Form,
    unknown_zone: Option<String>,
}

/// The first event as the Email property `invitation`; `None` if there is none with a start.
pub fn read(text: &str) -> Option<Value> {
    unless_panicked(|| {
        // Editors leave blanks after BEGIN and END lines, which calcard takes for a part of the name.
        let is_frame = |line: &str| line.starts_with("BEGIN:") || line.starts_with("END:");
        let lines = text.trim_start().lines().map(|line| if is_frame(line) { line.trim_end() } else { line });
        let text: String = lines.filter(|line| !line.is_empty()).flat_map(|line| [line, "\r\n"]).collect();
        match Parser::new(&text).entry() {
            Entry::ICalendar(calendar) => describe(&calendar, &file::zones(&text)),
            _ => None,
        }
    })?
}

fn describe(calendar: &ICalendar, zones: &Zones) -> Option<Value> {
    let events = || calendar.components.iter().filter(|it| it.component_type == ICalendarComponentType::VEvent);
    // The exceptions of a series may come before it.
    let event = events().find(|event| !event.is_recurrence_override()).or_else(|| events().next())?;
    let start = time(zones, event, &Property::Dtstart)?;
    let format = match start.form {
        Form::Day => "%Y-%m-%d",
        Form::Utc => "%Y-%m-%dT%H:%M:%SZ",
        Form::Local => "%Y-%m-%dT%H:%M:%S",
    };
    let repeats = match value(event, &Property::Rrule) {
        Some(ICalendarValue::RecurrenceRule(rule)) => recurrence(event, rule, &start),
        _ => Value::Null,
    };
    let method = text(calendar.components.first()?, &Property::Method).to_ascii_uppercase();
    Some(json!({
        "method": if method.is_empty() { "PUBLISH" } else { &method },
        "uid": text(event, &Property::Uid),
        "summary": text(event, &Property::Summary),
        "description": text(event, &Property::Description),
        "location": text(event, &Property::Location),
        "start": start.at.format(format).to_string(),
        "end": end(zones, event, &start).unwrap_or(start.at).format(format).to_string(),
        "unknownZone": start.unknown_zone,
        "repeats": repeats,
        "organizer": event.property(&Property::Organizer).and_then(person),
        "people": event.properties(&Property::Attendee).filter_map(person).collect::<Vec<_>>(),
        "replyZones": calendar.timezones().map(|zone| write_zone(calendar, zone)).collect::<String>(),
        "replyProperties": write(REPEATED.iter().filter_map(|name| event.property(name))),
    }))
}

fn recurrence(event: &ICalendarComponent, rule: &ICalendarRecurrenceRule, start: &Time) -> Value {
    let is_plain =
        rule.bysetpos.is_empty() && rule.bymonthday.is_empty() && rule.byday.iter().all(|day| day.ordwk.is_none());
    // The rule counts days in the event's zone, but `start` may be in UTC.
    let written =
        time_value(event, &Property::Dtstart).and_then(PartialDateTime::to_date_time).map(|time| time.date_time);
    let shift = written.map_or(0, |written| (start.at.date() - written.date()).num_days());
    let weekday = |day: &ICalendarDay| {
        let at = WEEKDAYS.iter().position(|name| *name == day.weekday.as_str())?;
        WEEKDAYS.get((at as i64 + shift).rem_euclid(7) as usize)
    };
    let until = rule.until.as_ref().and_then(|until| {
        let parsed = until.to_date_time()?;
        let is_utc = start.form == Form::Utc && parsed.offset.is_some();
        Some(parsed.date_time.format(if is_utc { "%Y-%m-%dT%H:%M:%SZ" } else { "%Y-%m-%d" }).to_string())
    });
    json!({
        "frequency": rule.freq.as_str(),
        "interval": rule.interval.unwrap_or(1),
        "days": rule.byday.iter().filter(|_| is_plain).filter_map(weekday).collect::<Vec<_>>(),
        "count": rule.count,
        "until": until,
    })
}

fn time(zones: &Zones, event: &ICalendarComponent, name: &Property) -> Option<Time> {
    let written = time_value(event, name)?;
    let parsed = written.to_date_time()?;
    let local = parsed.date_time;
    let zone = parameter(event.property(name)?, &Parameter::Tzid);
    let stated = parsed.offset.map(|offset| offset.local_minus_utc());
    Some(match stated.or_else(|| zones.offset(zone.as_deref()?, civil(local.and_utc().timestamp()))) {
        _ if written.hour.is_none() => Time { at: local, form: Form::Day, unknown_zone: None },
        // Outlook writes whole days from midnight to midnight in the organiser's zone.
        _ if stated.is_none() && is_all_day(event) => Time { at: local, form: Form::Day, unknown_zone: None },
        Some(offset) => Time { at: local - TimeDelta::seconds(offset.into()), form: Form::Utc, unknown_zone: None },
        None => Time { at: local, form: Form::Local, unknown_zone: zone },
    })
}

fn is_all_day(event: &ICalendarComponent) -> bool {
    text(event, &Property::Other("X-MICROSOFT-CDO-ALLDAYEVENT".into())) == "TRUE"
}

/// Of whole days the last one, where DTEND is the day after it.
fn end(zones: &Zones, event: &ICalendarComponent, start: &Time) -> Option<NaiveDateTime> {
    let end = match (time(zones, event, &Property::Dtend), value(event, &Property::Duration)) {
        (Some(end), _) if end.form == start.form => end.at,
        (_, Some(ICalendarValue::Duration(duration))) => start.at.checked_add_signed(duration.to_time_delta()?)?,
        _ => return None,
    };
    let end = end.checked_sub_signed(TimeDelta::days((start.form == Form::Day).into()))?;
    (end >= start.at && end.year() <= 9999).then_some(end)
}

fn person(entry: &ICalendarEntry) -> Option<Value> {
    let status = parameter(entry, &Parameter::Partstat).unwrap_or_default();
    Some(
        json!({ "email": entry.calendar_address()?.trim(), "name": parameter(entry, &Parameter::Cn), "status": status }),
    )
}

fn value<'a>(component: &'a ICalendarComponent, name: &Property) -> Option<&'a ICalendarValue> {
    component.property(name)?.values.first()
}

fn time_value<'a>(component: &'a ICalendarComponent, name: &Property) -> Option<&'a PartialDateTime> {
    value(component, name)?.as_partial_date_time()
}

fn text(component: &ICalendarComponent, name: &Property) -> String {
    let values = component.property(name).into_iter().flat_map(|entry| &entry.values);
    values.filter_map(ICalendarValue::as_text).collect::<Vec<_>>().join(",").trim().to_owned()
}

/// A comma outside quotes splits a value, which is joined again here.
fn parameter(entry: &ICalendarEntry, name: &Parameter) -> Option<String> {
    let values: Vec<_> = entry.parameters(name).filter_map(|value| Some(value.as_text()?.trim())).collect();
    Some(values.join(", ")).filter(|text| !text.is_empty())
}

fn write_zone(calendar: &ICalendar, zone: &ICalendarComponent) -> String {
    let component = |component: &ICalendarComponent, inner: &str| {
        let name = component.component_type.as_str();
        format!("BEGIN:{name}\r\n{}{inner}END:{name}\r\n", write(component.entries.iter()))
    };
    let observances = zone.component_ids.iter().filter_map(|id| calendar.component_by_id(*id));
    let observances = observances
        .filter(|it| matches!(it.component_type, ICalendarComponentType::Standard | ICalendarComponentType::Daylight));
    component(zone, &observances.map(|observance| component(observance, "")).collect::<String>())
}

fn write<'a>(entries: impl Iterator<Item = &'a ICalendarEntry>) -> String {
    let line = |entry: &ICalendarEntry| {
        let mut line = String::new();
        entry.write_to(&mut line).ok().map(|()| line)
    };
    entries.filter_map(line).collect()
}
