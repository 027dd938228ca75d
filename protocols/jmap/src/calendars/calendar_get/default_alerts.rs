//! A calendar's `defaultAlertsWithTime` and `defaultAlertsWithoutTime`. They are kept in the properties in which CalDAV
//! clients keep theirs: VALARMs without an event around them.

use crate::calendars::Access;
use crate::error::SetError;
use crate::jscalendar::{Viewer, alerts};
use protocols_dav::collection::{self, DEFAULT_ALARMS_WITH_TIME, DEFAULT_ALARMS_WITHOUT_TIME};
use protocols_dav::{Collection, Error, Name, Path, Service, User};
use protocols_ical::content::{Component, as_text};
use serde_json::Value;

pub const WITH_TIME: &str = "defaultAlertsWithTime";
pub const WITHOUT_TIME: &str = "defaultAlertsWithoutTime";

/// Of one of the two properties.
pub fn dav_name(property: &str) -> Name {
    if property == WITH_TIME { DEFAULT_ALARMS_WITH_TIME } else { DEFAULT_ALARMS_WITHOUT_TIME }
}

/// An own calendar without the property has that of the home, where macOS sets it.
pub fn show(access: &Access<'_>, calendar: &Collection, property: &str) -> Result<Value, Error> {
    let name = dav_name(property).clark();
    let mut stored = calendar.dead.get(&name).cloned();
    if stored.is_none() && !access.context.is_guest() {
        let home = Path::Home(Service::Calendars, User::Id(access.store.account()));
        stored = collection::dead_properties(access.store, &home)?.remove(&name);
    }
    let Some(stored) = stored else { return Ok(Value::Null) };

    let event = Component::parse(format!("BEGIN:VEVENT\n{}\nEND:VEVENT\n", stored.text().trim()).as_bytes());
    let shown = event.ok().map(|event| alerts::show(&event)).filter(|shown| !shown.is_empty());
    Ok(shown.map_or(Value::Null, Value::Object))
}

/// The text of the CalDAV property. For null it is empty, which overrides the home's.
pub fn text(access: &Access<'_>, property: &str, value: &Value) -> Result<String, SetError> {
    let is_absolute = |alert: &Value| alert.pointer("/trigger/@type").is_some_and(|kind| kind == "AbsoluteTrigger");
    let is_relative = !value.as_object().is_some_and(|all| all.values().any(is_absolute));
    let Some(read) = alerts::read(value).ok().filter(|_| is_relative) else {
        return Err(SetError::invalid_properties([property], "it must be alerts, each with an offset as its trigger"));
    };

    let user = &access.context.user;
    let mut event = Component::new("VEVENT");
    alerts::write(&mut event, &read, &Viewer { is_own: &|_| false, address: &user.address, name: &user.name });
    Ok(event.components.iter().map(|alarm| as_text(&alarm.write()).into_owned()).collect())
}
