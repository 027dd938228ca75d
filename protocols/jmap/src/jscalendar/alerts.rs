//! `alerts` (RFC 8984 section 4.5.2) and VALARM. An alarm that JSCalendar cannot show, such as Apple's ACTION:NONE, is
//! never touched.

use super::{Viewer, invalid, short_id, times};
use crate::error::SetError;
use crate::limits::jscalendar::ALERTS_MAX;
use protocols_ical::content::{Component, Property};
use protocols_ical::time::{Duration, Time, format_utc, seconds};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

pub const NAME: &str = "alerts";

/// By id.
pub type Alerts = BTreeMap<String, Alert>;

#[derive(Clone, Copy, PartialEq)]
pub struct Alert {
    trigger: Trigger,
    is_email: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Trigger {
    Offset { offset: Duration, is_from_end: bool },
    Absolute(i64),
}

impl Alert {
    fn of(alarm: &Component) -> Option<Alert> {
        let line = alarm.property("TRIGGER").filter(|_| alarm.name == "VALARM")?;
        let is_email = match alarm.value("ACTION").unwrap_or("DISPLAY").trim().to_ascii_uppercase().as_str() {
            "DISPLAY" | "AUDIO" => false,
            "EMAIL" => true,
            _ => return None,
        };
        let is_from_end = line.parameter("RELATED").is_some_and(|related| related.eq_ignore_ascii_case("END"));
        let trigger = match Duration::parse(line.value()) {
            Some(offset) => Trigger::Offset { offset, is_from_end },
            None => Trigger::Absolute(seconds(Time::of(line)?.local)),
        };
        Some(Alert { trigger, is_email })
    }

    fn read(alert: &Value) -> Option<Alert> {
        let word = |value: &Value, name: &str, no: &str, yes: &str| match value.get(name).unwrap_or(&Value::Null) {
            Value::Null => Some(false),
            word => word.as_str().filter(|word| *word == no || *word == yes).map(|word| word == yes),
        };
        let trigger = alert.get("trigger")?;
        let trigger = match trigger.get("@type").map_or(Some("OffsetTrigger"), Value::as_str)? {
            "OffsetTrigger" => Trigger::Offset {
                offset: Duration::parse(trigger.get("offset")?.as_str()?)?,
                is_from_end: word(trigger, "relativeTo", "start", "end")?,
            },
            "AbsoluteTrigger" => Trigger::Absolute(times::read_utc(trigger.get("when")?.as_str()?)?),
            _ => return None,
        };
        Some(Alert { trigger, is_email: word(alert, "action", "display", "email")? })
    }

    fn show(self) -> Value {
        let trigger = match self.trigger {
            Trigger::Offset { offset, is_from_end } => {
                let relative_to = if is_from_end { "end" } else { "start" };
                json!({ "@type": "OffsetTrigger", "offset": offset.text(), "relativeTo": relative_to })
            }
            Trigger::Absolute(instant) => json!({ "@type": "AbsoluteTrigger", "when": times::utc_text(instant) }),
        };
        let action = if self.is_email { "email" } else { "display" };
        json!({ "@type": "Alert", "trigger": trigger, "action": action })
    }

    /// RFC 5545 section 3.6.6 lists what each action needs.
    fn write(self, alarm: &mut Component, title: &str, viewer: &Viewer<'_>) {
        let old = Alert::of(alarm);
        if old.is_none_or(|old| old.is_email != self.is_email) {
            alarm.set(Property::new("ACTION", if self.is_email { "EMAIL" } else { "DISPLAY" }));
            alarm.remove("ATTENDEE");
            alarm.remove("SUMMARY");
            if alarm.property("DESCRIPTION").is_none() {
                alarm.set(Property::text("DESCRIPTION", title));
            }
            if self.is_email {
                alarm.set(Property::text("SUMMARY", title));
                alarm.set(Property::new("ATTENDEE", &format!("mailto:{}", viewer.address)));
            }
        }
        if old.is_none_or(|old| old.trigger != self.trigger) {
            let (value, kind, related) = match self.trigger {
                Trigger::Offset { offset, is_from_end } => (offset.text(), None, is_from_end.then_some("END")),
                Trigger::Absolute(instant) => (format_utc(instant), Some("DATE-TIME"), None),
            };
            let mut line = alarm.property("TRIGGER").cloned().unwrap_or_else(|| Property::new("TRIGGER", ""));
            line.set_value(&value);
            line.set_parameter("VALUE", kind);
            line.set_parameter("RELATED", related);
            alarm.set(line);
        }
    }
}

/// For each subcomponent, its alert and that one's id. Ids follow the content, so a repeated request cannot hit
/// another alarm.
fn listed(event: &Component) -> Vec<Option<(String, Alert)>> {
    let mut seen: BTreeMap<String, usize> = BTreeMap::new();
    let entry = |alarm: &Component| {
        let alert = Alert::of(alarm)?;
        let content = alert.show().to_string();
        let number = seen.entry(content.clone()).or_default();
        *number += 1;
        Some((short_id(&format!("{content}{number}")), alert))
    };
    event.components.iter().map(entry).collect()
}

pub fn of(event: &Component) -> Alerts {
    listed(event).into_iter().flatten().collect()
}

pub fn show(event: &Component) -> Map<String, Value> {
    of(event).into_iter().map(|(id, alert)| (id, alert.show())).collect()
}

pub fn read(alerts: &Value) -> Result<Alerts, SetError> {
    let read = match alerts {
        Value::Null => Some(Alerts::new()),
        Value::Object(alerts) if alerts.len() > ALERTS_MAX => return Err(invalid(NAME, "has too many entries")),
        Value::Object(alerts) => alerts.iter().map(|(id, alert)| Some((id.clone(), Alert::read(alert)?))).collect(),
        _ => None,
    };
    read.ok_or_else(|| invalid(NAME, "must be alerts, each with a valid trigger and action"))
}

/// An alarm stays if an alert has its id, or else its content.
pub fn write(event: &mut Component, alerts: &Alerts, viewer: &Viewer<'_>) {
    let title = event.property("SUMMARY").map(Property::text_value).filter(|title| !title.is_empty());
    let title = title.as_deref().unwrap_or("Reminder");
    let (stored, mut left) = (listed(event), alerts.clone());
    let by_id: Vec<Option<Alert>> = stored.iter().map(|entry| left.remove(&entry.as_ref()?.0)).collect();
    let mut left: Vec<Alert> = left.into_values().collect();
    for ((mut alarm, stored), by_id) in std::mem::take(&mut event.components).into_iter().zip(stored).zip(by_id) {
        if let Some((_, old)) = stored {
            let by_content = || left.iter().position(|alert| *alert == old).map(|at| left.remove(at));
            let Some(alert) = by_id.or_else(by_content) else { continue };
            alert.write(&mut alarm, title, viewer);
        }
        event.components.push(alarm);
    }
    for alert in left {
        let mut alarm = Component::new("VALARM");
        alert.write(&mut alarm, title, viewer);
        event.components.push(alarm);
    }
}
