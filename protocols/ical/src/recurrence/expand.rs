//! Occurrences written as components: one for scheduling, all in a range (RFC 4791 section 9.6.5), or the exceptions
//! that matter to a range (section 9.6.6).

use super::budget::{Budget, TooManyInstances};
use super::series::{Instance, RECURRENCE_PROPERTIES, Series, Slot};
use super::timing::{self, Timing};
use super::wall;
use crate::content::{Component, Property};
use crate::object::Object;
use crate::time::{Form, Range, Time};
use crate::zone::Zones;
use std::collections::BTreeSet;
use std::ptr;

/// The exception for `recurrence_id`, or one made from the master, in the master's zone. `None` if the series lacks the
/// occurrence, or is one that `check` refuses.
pub fn instance(object: &Object, zones: &Zones, recurrence_id: &Time) -> Option<Component> {
    let mut budget = Budget::default();
    let series = Series::of(object, zones, &mut budget).ok()?;
    match series.find(recurrence_id, &mut budget).ok()?? {
        (exception, None) => Some(exception.component.clone()),
        (governor, Some(slot)) => Some(moved(without_rules(governor.component), governor, &slot, zones)),
    }
}

/// A VCALENDAR with a component for each occurrence, sorted by start. Zoned times are in UTC; dates and floating times
/// stay as they are.
pub fn expand(
    object: &Object,
    zones: &Zones,
    range: Range,
    budget: &mut Budget,
) -> Result<Component, TooManyInstances> {
    let series = Series::of(object, zones, budget)?;
    let mut found = Vec::new();
    for component in &series.alone {
        if let (span, true) = timing::alone(component, zones, range) {
            found.push((span.start, in_utc(without_rules(component), zones)));
        }
    }
    for instance in series.instances() {
        let slots = series.slots(instance, range, budget)?;
        if slots.is_empty() {
            continue;
        }
        let template = without_rules(instance.component);
        budget.spend_bytes(template.size().saturating_mul(slots.len()))?;
        for slot in slots {
            found.push((slot.span.start, in_utc(moved(template.clone(), instance, &slot, zones), zones)));
        }
    }
    found.sort_by_key(|(start, _)| *start);
    Ok(calendar_with(object, found.into_iter().map(|(_, component)| component).collect()))
}

/// The VCALENDAR without the exceptions that have no effect on `range`. All stay if the budget cannot decide.
pub fn limit(object: &Object, zones: &Zones, range: Range, budget: &mut Budget) -> Component {
    let idle = idle_exceptions(object, zones, range, budget).unwrap_or_default();
    let kept = object.calendar.components.iter().filter(|component| !idle.contains(&ptr::from_ref(*component)));
    calendar_with(object, kept.cloned().collect())
}

fn idle_exceptions(
    object: &Object,
    zones: &Zones,
    range: Range,
    budget: &mut Budget,
) -> Result<BTreeSet<*const Component>, TooManyInstances> {
    let series = Series::of(object, zones, budget)?;
    let mut idle = BTreeSet::new();
    for instance in series.instances() {
        if !series.impacts(instance, range, budget)? {
            idle.insert(ptr::from_ref(instance.component));
        }
    }
    Ok(idle)
}

fn calendar_with(object: &Object, components: Vec<Component>) -> Component {
    Component { name: object.calendar.name.clone(), properties: object.calendar.properties.clone(), components }
}

fn without_rules(component: &Component) -> Component {
    let mut component = component.clone();
    component.properties.retain(|property| !RECURRENCE_PROPERTIES.contains(&property.name()));
    component
}

/// `component`, a copy of `instance`, with the times of `slot`.
fn moved(mut component: Component, instance: &Instance<'_>, slot: &Slot, zones: &Zones) -> Component {
    let (start_name, end_name) = (instance.timing.start_name(), timing::end_name(&component));
    let end = component.property(end_name).and_then(Time::of);
    if start_name != end_name && component.name != "VJOURNAL" && (end.is_some() || slot.id.length.is_some()) {
        let form = end.map(|end| end.form).filter(|form| matches!(form, Form::Utc | Form::Zoned(_)));
        let form = form.unwrap_or_else(|| slot.start.form.clone());
        let end = wall::naming(zones, slot.span.end, &form);
        component.remove("DURATION");
        component.set(end.property(end_name));
    }
    component.set(slot.start.property(start_name));
    component.set(slot.id.time.property("RECURRENCE-ID"));
    component
}

fn in_utc(mut component: Component, zones: &Zones) -> Component {
    // In UTC, days would no longer follow the zone's clock changes.
    if component.property("DURATION").is_some()
        && let Some(timing) = Timing::of(&component, zones)
        && timing.length.days != 0
        && matches!(timing.start.form, Form::Zoned(_))
    {
        let span = timing.span(zones);
        component.set(Property::new("DURATION", &format!("PT{}S", span.end - span.start)));
    }
    for property in component.properties.iter_mut().filter(|property| property.parameter("TZID").is_some()) {
        if let Some(time) = Time::of(property).filter(|time| matches!(time.form, Form::Zoned(_))) {
            property.set_value(&Time::utc(zones.resolve(&time)).text());
        }
        property.set_parameter("TZID", None);
    }
    component.components = component.components.into_iter().map(|child| in_utc(child, zones)).collect();
    component
}
