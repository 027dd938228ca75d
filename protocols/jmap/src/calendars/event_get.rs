//! CalendarEvent/get. Each resource is parsed once, however many of its occurrences are named.

use super::event::{self, Event};
use super::{Access, Members};
use crate::arguments::read;
use crate::calendar_call::Subject;
use crate::error::MethodError;
use crate::jscalendar::{self, Viewer};
use crate::limits::calendars::SHOWN_EVENT_BYTES_MAX;
use crate::limits::jmap::OBJECTS_IN_GET_MAX;
use crate::standard::{self, Wanted};
use model::mailbox::dav;
use model::mailbox::journal::Kind;
use protocols_dav::Collection;
use protocols_dav::limits::dav::STEPS_PER_REQUEST_MAX;
use protocols_ical::object::Object;
use protocols_ical::recurrence::{self, Budget, Occurrence};
use protocols_ical::time::{Range, Time};
use protocols_ical::zone::Zones;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Beside those of JSCalendar.
const PROPERTIES: [&str; 5] = ["id", "baseEventId", "calendarIds", "version", "mayEdit"];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    ids: Option<Vec<String>>,
    properties: Option<Vec<String>>,
    time_zone: Option<String>,
}

/// An id, with the key of its occurrence.
type Named<'a> = (&'a str, Option<&'a str>);

pub fn get(access: &Access<'_>, arguments: Members) -> Result<Value, MethodError> {
    let Arguments { account_id, ids, properties, time_zone } = read(arguments)?;
    let defaults = [PROPERTIES.as_slice(), jscalendar::PROPERTIES].concat();
    let properties = properties.unwrap_or_else(|| defaults.iter().copied().map(str::to_owned).collect());
    let wanted = Wanted::new(Some(properties), &[defaults.as_slice(), jscalendar::EXTENSIONS].concat())?;
    let (floating, calendars) = (event::floating_zone(time_zone.as_deref())?, access.calendars()?);
    let names_all = ids.is_none();
    let ids = standard::ids(ids.map_or_else(|| all_ids(access, &calendars), Ok)?)?;
    let mut by_resource = BTreeMap::<&[u8], Vec<Named<'_>>>::new();
    for id in &ids {
        if let Some((resource, key)) = event::parse_id(id) {
            by_resource.entry(resource).or_default().push((id.as_str(), key));
        }
    }
    let (mut shown, mut bytes, mut budget) = (BTreeMap::new(), 0, Budget::new(STEPS_PER_REQUEST_MAX));
    for (resource, named) in by_resource {
        let Some(event) = Event::load(access, &calendars, resource)? else { continue };
        let zones = event.zones(&floating);
        let expanded = expand(&event.object, &zones, &named, &mut budget);
        for (id, key) in named {
            let occurrence = match key.map(|key| (key, expanded.get(key))) {
                None => None,
                Some((_, Some(occurrence))) => Some(occurrence.clone()),
                Some((key, None)) => match jscalendar::find(&event.object, &zones, key, &mut budget) {
                    Ok(None) => continue,
                    Ok(found) => found,
                    Err(error) => return Err(MethodError::new("cannotCalculateOccurrences", error.to_string())),
                },
            };
            let object = show(access, (id, &event), &zones, occurrence.as_ref(), &wanted, &mut budget);
            bytes += object.to_string().len();
            if bytes > SHOWN_EVENT_BYTES_MAX {
                let text = format!("a response is limited to {SHOWN_EVENT_BYTES_MAX} bytes of events");
                return Err(MethodError::new("requestTooLarge", text));
            }
            shown.insert(id, object);
        }
    }
    let not_found = ids.iter().filter(|id| !names_all && !shown.contains_key(id.as_str())).cloned().collect();
    let list = ids.iter().filter_map(|id| shown.remove(id.as_str())).collect();
    Ok(standard::got(&account_id, &access.state(Subject::Events)?, list, not_found))
}

/// The occurrences between the named ones, by key: finding each reads the whole series. It may lack any.
fn expand<'a>(
    object: &'a Object,
    zones: &Zones,
    named: &[Named<'_>],
    budget: &mut Budget,
) -> BTreeMap<String, Occurrence<'a>> {
    let starts =
        BTreeSet::from_iter(named.iter().filter_map(|(_, key)| Some(zones.resolve(&Time::parse((*key)?, None)?))));
    let Some((first, last)) = starts.first().zip(starts.last()).filter(|(first, last)| first != last) else {
        return BTreeMap::new();
    };
    let range = Range { start: *first, end: last + 1 };
    let found = with_share(budget, |own| recurrence::occurrences(object, zones, range, own)).unwrap_or_default();
    let keyed = |it: Occurrence<'a>| Some((jscalendar::occurrence_key(it.recurrence_id.as_ref()?, zones), it));
    found.into_iter().filter_map(keyed).collect()
}

/// Gives `work` no more of the request's budget than one resource may take.
fn with_share<T>(budget: &mut Budget, work: impl FnOnce(&mut Budget) -> T) -> T {
    let allowed = Budget::default().left().min(budget.left());
    let mut own = Budget::new(allowed);
    let result = work(&mut own);
    *budget = Budget::new(budget.left() - (allowed - own.left()));
    result
}

fn show(
    access: &Access<'_>,
    (id, event): (&str, &Event<'_>),
    zones: &Zones,
    occurrence: Option<&Occurrence<'_>>,
    wanted: &Wanted,
    budget: &mut Budget,
) -> Value {
    let (owner, is_own) = (&access.context.owner, |address: &str| event.own.iter().any(|own| own == address));
    let viewer = Viewer { is_own: &is_own, address: &owner.address, name: &owner.name };
    let is_wanted = |name: &str| wanted.has(name);
    let mut object = jscalendar::show(&event.object, zones, occurrence, &viewer, &is_wanted);
    let extend =
        |own: &mut Budget| jscalendar::show_extensions(&event.object, zones, occurrence, &viewer, &is_wanted, own);
    object.extend(with_share(budget, extend));
    let values = [
        json!(id),
        json!(occurrence.map(|_| event::id(&event.stored.id, None))),
        json!({ event.calendar.id.as_str(): true }),
        json!(event.version()),
        json!(event.may_edit()),
    ];
    let own = PROPERTIES.into_iter().zip(values).filter(|(name, _)| wanted.has(name));
    object.extend(own.map(|(name, value)| (name.to_owned(), value)));
    Value::Object(object)
}

/// Of all resources, or of more than a call may name.
fn all_ids(access: &Access<'_>, calendars: &[Collection]) -> Result<Vec<String>, MethodError> {
    let (rows, account, mut ids) = (access.store.rows(), access.store.account(), Vec::new());
    for calendar in calendars {
        if ids.len() <= OBJECTS_IN_GET_MAX {
            let members = dav::members(rows, account, Kind::EVENT, &calendar.id, None, OBJECTS_IN_GET_MAX + 1)?;
            ids.extend(members.iter().map(|member| event::id(&member.id, None)));
        }
    }
    Ok(ids)
}
