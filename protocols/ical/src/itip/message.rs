//! Outgoing iTIP messages: their parts, and what never leaves a user's calendar.

use super::history::{Key, Version};
use super::party::{self, AGENT, FORCE_SEND, STATUS};
use super::series::{Instance, Series, start_of};
use crate::content::{Component, Property};
use crate::limits::ical::{ATTENDEES_PER_INSTANCE_MAX, SCHEDULING_BYTES_MAX, SCHEDULING_MESSAGES_MAX};
use crate::object::{ComponentKind, Object, empty_calendar};
use crate::time::{Form, Time, format_utc, seconds, zone_name};
use crate::zone;
use std::collections::{BTreeMap, BTreeSet};

/// Beginnings of the names of properties in which clients keep the state of alarms, and where the user sets out from.
const PRIVATE_PREFIXES: [&str; 5] =
    ["X-MOZ-LASTACK", "X-MOZ-SNOOZE", "X-APPLE-TRAVEL", "X-APPLE-DEFAULT-ALARM", "ACKNOWLEDGED"];

/// The user whose calendar changes.
pub struct Author<'a> {
    /// In lower case.
    pub addresses: &'a [String],
    /// UTC seconds.
    pub now: i64,
    /// Whether mail can be sent to an address.
    pub is_deliverable: &'a dyn Fn(&str) -> bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    Request,
    Cancel,
    Reply,
}

#[derive(Clone, Debug)]
pub struct Message {
    pub method: Method,
    /// One of the author's addresses.
    pub from: String,
    /// Sorted, and never empty.
    pub to: Vec<String>,
    pub calendar: Component,
    /// Whether all recipients were invited before.
    pub is_update: bool,
    /// The series or occurrences that an update changes, as the recipients knew them and as they are. One side is
    /// absent for an occurrence that is added or cancelled. There is one more than a text lists, at most.
    pub changes: Vec<(Option<Component>, Option<Component>)>,
}

/// Why a change cannot be scheduled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("the occurrences have different organisers")]
    SeveralOrganizers,
    #[error("only the organiser can change the time or the organiser of an invitation")]
    AttendeeChange,
    #[error("an occurrence has more than {} attendees", ATTENDEES_PER_INSTANCE_MAX)]
    TooManyAttendees,
    #[error(
        "the change needs more than {} different invitations or {} MiB of them; change fewer occurrences at once",
        SCHEDULING_MESSAGES_MAX,
        SCHEDULING_BYTES_MAX >> 20
    )]
    TooManyMessages,
    #[error("one change can decline at most {0} occurrences of this series")]
    TooManyDeclines(usize),
}

impl Method {
    pub fn name(self) -> &'static str {
        match self {
            Method::Request => "REQUEST",
            Method::Cancel => "CANCEL",
            Method::Reply => "REPLY",
        }
    }
}

/// The VCALENDAR of a message, still without components.
pub fn calendar(method: Method) -> Component {
    let mut calendar = empty_calendar();
    calendar.set(Property::new("METHOD", method.name()));
    calendar
}

/// Gives `calendar` these instances and a VTIMEZONE for each TZID, from the first source that has one, or else from
/// current data.
pub(super) fn fill(mut calendar: Component, instances: Vec<Component>, sources: &[&Object]) -> Component {
    let mut used: BTreeMap<String, i64> = BTreeMap::new();
    for property in instances.iter().flat_map(|instance| &instance.properties) {
        if let (Some(tzid), Some(time)) = (zone_name(property), Time::of(property)) {
            let earliest = used.entry(tzid).or_insert(i64::MAX);
            *earliest = seconds(time.local).min(*earliest);
        }
    }
    let mut defined = BTreeMap::new();
    for source in sources.iter().rev().flat_map(|source| source.calendar.children("VTIMEZONE")) {
        defined.extend(zone::name_of(source).map(|tzid| (zone::key(&tzid), source)));
    }
    let (mut seen, mut zones) = (BTreeSet::new(), Vec::new());
    for (tzid, earliest) in used.into_iter().filter(|(tzid, _)| seen.insert(zone::key(tzid))) {
        let given: Option<&Component> = defined.get(&zone::key(&tzid)).copied();
        zones.extend(given.cloned().or_else(|| zone::definition(&tzid, earliest)));
    }
    calendar.components = zones;
    calendar.components.extend(instances);
    calendar
}

/// Adds a VTIMEZONE from current data for each TZID that has none.
pub fn add_zones(object: &mut Object) {
    let key = |zone: &Component| zone::name_of(zone).map(|tzid| zone::key(&tzid));
    let defined: BTreeSet<_> = object.calendar.children("VTIMEZONE").map(key).collect();
    let mut zones = fill(empty_calendar(), object.instances().cloned().collect(), &[&*object]).components;
    zones.retain(|zone| zone.name == "VTIMEZONE" && !defined.contains(&key(zone)));
    zones.append(&mut object.calendar.components);
    object.calendar.components = zones;
}

pub(super) fn is_private(property: &Property) -> bool {
    PRIVATE_PREFIXES.iter().any(|prefix| property.name().starts_with(prefix))
}

/// Removes what concerns only one calendar: alarms and scheduling parameters.
pub(super) fn strip(instance: &mut Component) {
    instance.components.retain(|component| component.name != "VALARM");
    instance.properties.retain(|property| !is_private(property));
    for party in party::parties_mut(instance) {
        for parameter in [AGENT, FORCE_SEND, STATUS] {
            party.set_parameter(parameter, None);
        }
    }
}

/// Makes an instance ready to leave.
pub(super) fn seal(mut instance: Component, organizer: &str, (sequence, stamp): Version) -> Component {
    if instance.property("ORGANIZER").is_none() {
        instance.set(Property::new("ORGANIZER", &format!("mailto:{organizer}")));
    }
    strip(&mut instance);
    for party in party::parties_mut(&mut instance) {
        let value = party::address(party).map(|address| format!("mailto:{address}"));
        if let Some(value) = value.filter(|value| *value != party.value().to_lowercase()) {
            party.set_value(&value);
        }
    }
    instance.set(Property::new("SEQUENCE", &sequence.to_string()));
    instance.set(Property::new("DTSTAMP", &format_utc(stamp)));
    instance
}

/// What a REPLY or CANCEL says to name the occurrence `key` of `instance`. Outlook and Google need its start and end.
pub(super) fn brief(series: &Series<'_>, instance: &Instance<'_>, key: Key) -> Component {
    let (source, mut brief) = (instance.component, Component::new(&instance.component.name));
    for name in ["UID", "RECURRENCE-ID", "SUMMARY"] {
        brief.properties.extend(source.property(name).cloned());
    }
    if let Some(instant) = key.filter(|_| instance.key.is_none()) {
        brief.set(series.time(instant).property("RECURRENCE-ID"));
    }
    if let Some(start) = instance.start_at(key) {
        let form = start_of(source).map_or(Form::Utc, |start| start.form);
        let end = series.time_in(start.saturating_add(instance.length), form.clone());
        let is_task = matches!(series.object.kind, ComponentKind::Todo);
        if !is_task || source.property("DTSTART").is_some() {
            brief.set(series.time_in(start, form).property("DTSTART"));
        }
        if !is_task || source.property("DUE").is_some() {
            brief.set(end.property(if is_task { "DUE" } else { "DTEND" }));
        }
    }
    brief
}

/// Replaces the EXDATEs of the master of `series`.
pub(super) fn set_excluded(master: &mut Component, series: &Series<'_>, excluded: &BTreeSet<i64>) {
    if excluded != series.excluded() {
        master.remove("EXDATE");
        master.properties.extend(excluded.iter().map(|instant| series.time(*instant).property("EXDATE")));
    }
}
