//! A patch, checked and read against the event or occurrence that the client saw. It writes all but times and rules.

use super::alerts::{self, Alerts};
use super::fields::{self, FIELDS, Field, LOCATIONS};
use super::show::{PROPERTIES, show, subject};
use super::{Viewer, invalid, participants, rules, times};
use crate::error::SetError;
use crate::patch;
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use protocols_ical::object::Object;
use protocols_ical::recurrence::Occurrence;
use protocols_ical::recurrence::edit::Times;
use protocols_ical::zone::Zones;
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// The caller's to check.
const FOREIGN: [&str; 6] = ["@type", "id", "baseEventId", "calendarIds", "version", "mayEdit"];
const READ_ONLY: [&str; 5] = ["uid", "utcStart", "utcEnd", "recurrenceId", "isOrigin"];
/// What an invitee may change beside their answer.
const PERSONAL: [&str; 3] = [alerts::NAME, "freeBusyStatus", "color"];

#[derive(Default)]
pub struct Change {
    /// The times before, if the event had any, and after; `None` if they stay.
    pub times: Option<(Option<Times>, Times)>,
    /// `None` if they stay.
    pub rules: Option<Vec<rules::Given>>,
    fields: Vec<(&'static Field, String)>,
    locations: Option<Vec<(String, String)>>,
    alerts: Option<Alerts>,
    participants: Option<participants::Change>,
}

impl Change {
    pub fn read(
        object: &Object,
        zones: &Zones,
        occurrence: Option<&Occurrence<'_>>,
        patch: &Map<String, Value>,
        viewer: &Viewer<'_>,
    ) -> Result<Change, SetError> {
        let mut patch = patch.clone();
        patch.retain(|path, _| !FOREIGN.contains(&property_of(path)));
        let named: BTreeSet<&str> = patch.keys().map(|path| property_of(path)).collect();
        if let Some(unknown) = named.iter().find(|name| !PROPERTIES.contains(*name)) {
            return Err(invalid(unknown, "is not a property that can be set"));
        }
        let mut change = Change::default();
        let Some((event, old_times)) = subject(object, zones, occurrence) else { return Ok(change) };
        let old = show(object, zones, occurrence, viewer, &|_| true);
        let new = patched(&old, &patch)?;
        let differs = |name: &str| member(&old, name) != member(&new, name);
        let is_invitee = participants::is_invitee(object, viewer);
        // A value that the occurrence has already may still be new to its series.
        let counts = |name: &str| named.contains(name) && (!is_invitee || PERSONAL.contains(&name) || differs(name));
        if let Some(name) = READ_ONLY.into_iter().find(|name| named.contains(name) && differs(name)) {
            return Err(invalid(name, "cannot be changed"));
        }

        for field in FIELDS.iter().filter(|field| counts(field.name)) {
            change.fields.push((field, field.read(member(&new, field.name))?));
        }
        if counts(LOCATIONS) {
            change.locations = Some(fields::read_locations(member(&new, LOCATIONS), fields::locations(event).len())?);
        }
        if counts(alerts::NAME) {
            change.alerts = Some(alerts::read(member(&new, alerts::NAME))?);
        }
        if named.contains(participants::NAME) {
            let given = member(&new, participants::NAME);
            change.participants = Some(participants::Change::read(object, event, given, &patch, viewer)?);
        }
        if times::NAMES.into_iter().any(differs) {
            let new = times::read(&new, old_times.as_ref(), zones)?;
            change.times = (old_times.as_ref() != Some(&new)).then_some((old_times, new));
        }
        change.rules = rules::read(member(&old, rules::NAME), member(&new, rules::NAME))?;
        if is_invitee && !change.is_personal(viewer) {
            return Err(SetError::new(
                "forbidden",
                "an invitee can change only their answer, alerts, colour and busy status",
            ));
        }
        Ok(change)
    }

    fn is_personal(&self, viewer: &Viewer<'_>) -> bool {
        self.times.is_none()
            && self.rules.is_none()
            && self.locations.is_none()
            && self.fields.iter().all(|(field, _)| PERSONAL.contains(&field.name))
            && self.participants.as_ref().is_none_or(|change| change.is_own_answer(viewer))
    }

    /// Writes to the component at `focus`. With `master`, it also writes to that one, and to each other instance where
    /// that had the master's value.
    pub fn write(
        &self,
        object: &mut Object,
        focus: usize,
        master: Option<usize>,
        viewer: &Viewer<'_>,
    ) -> Result<(), SetError> {
        if object.has_private_mark() && self.fields.iter().any(|(field, _)| field.name == "privacy") {
            object.lower_private_mark();
        }
        let Some(base) = object.calendar.components.get(master.unwrap_or(focus)).cloned() else { return Ok(()) };
        let values: Vec<String> = self.fields.iter().map(|(field, _)| field.of(&base)).collect();
        let (locations, alerts, parties) = (fields::locations(&base), alerts::of(&base), participants::of(&base));
        let mut bytes = 0;
        for (at, event) in object.calendar.components.iter_mut().enumerate() {
            let is_named = at == focus || Some(at) == master;
            if event.name != base.name || (!is_named && master.is_none()) {
                continue;
            }
            for ((field, value), old) in self.fields.iter().zip(&values) {
                // One private exception would keep the whole series private.
                if is_named || field.name == "privacy" || field.of(event) == *old {
                    field.write(event, value);
                }
            }
            if let Some(new) = self.locations.as_ref().filter(|_| is_named || fields::locations(event) == locations) {
                fields::write_locations(event, new);
            }
            if let Some(new) = self.alerts.as_ref().filter(|_| is_named || alerts::of(event) == alerts) {
                alerts::write(event, new, viewer);
            }
            if let Some(change) = &self.participants {
                change.write(event, (!is_named).then_some(&parties), viewer);
            }
            // Each exception gets its own copy of a text.
            bytes += event.size();
            if bytes > RESOURCE_BYTES_MAX {
                return Err(SetError::new("tooLarge", format!("the event exceeds {} MiB", RESOURCE_BYTES_MAX >> 20)));
            }
        }
        if let Some(change) = &self.participants {
            change.write_organizer(object);
        }
        Ok(())
    }
}

fn property_of(path: &str) -> &str {
    path.split_once('/').map_or(path, |(name, _)| name)
}

fn member<'a>(properties: &'a Map<String, Value>, name: &str) -> &'a Value {
    properties.get(name).unwrap_or(&Value::Null)
}

/// A path may also lead into a map that is shown as `null`, and into a rule by its index.
fn patched(old: &Map<String, Value>, patch: &Map<String, Value>) -> Result<Map<String, Value>, SetError> {
    let mut base = old.clone();
    let is_entered = |name: &str| patch.keys().any(|path| path != name && property_of(path) == name);
    for name in [LOCATIONS, alerts::NAME, participants::NAME, rules::NAME].into_iter().filter(|name| is_entered(name)) {
        let entries = match base.remove(name) {
            Some(Value::Object(entries)) => entries,
            Some(Value::Array(rules)) => rules.into_iter().enumerate().map(|(at, it)| (at.to_string(), it)).collect(),
            _ => Map::new(),
        };
        base.insert(name.to_owned(), Value::Object(entries));
    }
    let mut new = patch::apply(base, patch.clone())?;
    if is_entered(rules::NAME)
        && let Some(Value::Object(entries)) = new.remove(rules::NAME)
    {
        let mut entries = Vec::from_iter(entries);
        entries.sort_by_key(|(at, _)| at.parse::<usize>().ok());
        new.insert(rules::NAME.to_owned(), entries.into_iter().map(|(_, rule)| rule).collect());
    }
    Ok(new)
}
