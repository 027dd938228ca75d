//! The properties of an event or of one occurrence, and the keys that name occurrences.

use super::fields::{self, FIELDS, LOCATIONS};
use super::{Viewer, alerts, participants, rules, times};
use protocols_ical::content::{Component, Property};
use protocols_ical::itip;
use protocols_ical::object::Object;
use protocols_ical::recurrence::edit::Times;
use protocols_ical::recurrence::{self, Budget, Occurrence, TooManyInstances};
use protocols_ical::time::{Form, Time, format_utc};
use protocols_ical::zone::Zones;
use serde_json::{Map, Value, json};

pub const PROPERTIES: &[&str] = &[
    "uid",
    "title",
    "description",
    "start",
    "duration",
    "timeZone",
    "showWithoutTime",
    "utcStart",
    "utcEnd",
    "locations",
    "status",
    "privacy",
    "freeBusyStatus",
    "color",
    "recurrenceId",
    "recurrenceRules",
    "alerts",
    "participants",
    "isOrigin",
];

/// The `wanted` ones of [`PROPERTIES`], of the series or single event, or of one occurrence. An object that has only
/// exceptions is shown as the first of them.
pub fn show(
    object: &Object,
    zones: &Zones,
    occurrence: Option<&Occurrence<'_>>,
    viewer: &Viewer<'_>,
    wanted: &dyn Fn(&str) -> bool,
) -> Map<String, Value> {
    let Some((event, own)) = subject(object, zones, occurrence) else { return Map::new() };
    let start = own.as_ref().map(|own| times::shown(&own.start, zones));
    let id = occurrence.and_then(|occurrence| occurrence.recurrence_id.as_ref());
    let span = match occurrence {
        Some(occurrence) => own.as_ref().map(|_| (occurrence.start, occurrence.end)),
        None => own.as_ref().map(|own| (zones.resolve(&own.start), own.end(zones))),
    };
    let or_null = |map: Map<String, Value>| if map.is_empty() { Value::Null } else { Value::Object(map) };
    let value = |name: &str| match name {
        "uid" => json!(object.uid),
        "start" => json!(start.as_ref().map(times::local_text)),
        "duration" => json!(own.as_ref().map(|own| own.length).unwrap_or_default().text()),
        "timeZone" => json!(start.as_ref().and_then(times::zone_name)),
        "showWithoutTime" => json!(start.as_ref().is_some_and(|start| start.form == Form::Date)),
        "utcStart" => json!(span.map(|span| times::utc_text(span.0))),
        "utcEnd" => json!(span.map(|span| times::utc_text(span.1))),
        "recurrenceId" => json!(id.map(|id| times::local_text(&times::shown(id, zones)))),
        "isOrigin" => json!(participants::is_origin(object, viewer)),
        LOCATIONS => or_null(fields::show_locations(event)),
        rules::NAME => object.master().map_or(Value::Null, |master| rules::show(master, zones)),
        alerts::NAME => or_null(alerts::show(event)),
        participants::NAME => or_null(participants::show(event, viewer)),
        _ => match FIELDS.iter().find(|field| field.name == name).map(|field| field.of(event)) {
            Some(text) if name == "color" && text.is_empty() => Value::Null,
            Some(text) if name == "privacy" && text == "public" && object.is_private() => json!("private"),
            text => json!(text),
        },
    };
    PROPERTIES.iter().copied().filter(|name| wanted(name)).map(|name| (name.to_owned(), value(name))).collect()
}

/// The instance that is shown, and the times with which it is.
pub fn subject<'a>(
    object: &'a Object,
    zones: &Zones,
    occurrence: Option<&Occurrence<'a>>,
) -> Option<(&'a Component, Option<Times>)> {
    if let Some(occurrence) = occurrence {
        return Some((occurrence.component, Times::of_occurrence(occurrence, zones)));
    }
    let event = object.master().or_else(|| object.instances().next())?;
    Some((event, Times::of(event, zones)))
}

/// Short, of letters and digits, and independent of the zone in which the reader takes dates and floating times.
pub fn occurrence_key(recurrence_id: &Time, zones: &Zones) -> String {
    match &recurrence_id.form {
        Form::Zoned(tzid) if zones.offset(tzid, recurrence_id.local).is_some() => {
            format_utc(zones.resolve(recurrence_id))
        }
        _ => recurrence_id.text(),
    }
}

/// The occurrence that has exactly this key.
pub fn find<'a>(
    object: &'a Object,
    zones: &Zones,
    key: &str,
    budget: &mut Budget,
) -> Result<Option<Occurrence<'a>>, TooManyInstances> {
    let Some(id) = Time::parse(key, None) else { return Ok(None) };
    let has_key = |id: &Time| occurrence_key(id, zones) == key;
    // A time in an unknown zone has the key of a floating one, which a series would read in its own zone.
    let stored = || {
        let lines = object.instances().flat_map(|instance| instance.all("RECURRENCE-ID").chain(instance.all("RDATE")));
        lines.flat_map(Time::all).find(has_key)
    };
    let id = (id.form == Form::Floating).then(stored).flatten().unwrap_or(id);
    let found = recurrence::occurrence(object, zones, &id, budget)?;
    Ok(found.filter(|found| found.recurrence_id.as_ref().is_some_and(has_key)))
}

/// Whether each word of `text` is in the title, description, locations or participants, whatever its case.
pub fn matches_text(component: &Component, text: &str) -> bool {
    let searched = |line: &Property| match line.name() {
        "SUMMARY" | "DESCRIPTION" | "LOCATION" => Some(line.text_value()),
        "ORGANIZER" | "ATTENDEE" => {
            Some(format!("{} {}", line.parameter("CN").unwrap_or_default(), itip::address(line).unwrap_or_default()))
        }
        _ => None,
    };
    let all = component.properties.iter().filter_map(searched).collect::<Vec<_>>().join(" ").to_lowercase();
    text.to_lowercase().split_whitespace().all(|word| all.contains(word))
}
