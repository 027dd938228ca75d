//! Edits of an event's recurrence set: one occurrence, a cut into two series, and a move of the whole. Each keeps the
//! lines that it need not change, and refuses where an occurrence would vanish or double. `zones` has no floating zone.

mod pattern;
mod rule_text;
mod shift;
mod split;
mod times;

pub use rule_text::RuleText;
pub use shift::shift;
pub use split::{head, tail};
pub use times::{Times, in_form};

use super::budget::{Budget, TooManyInstances};
use super::series::{MASTER, Series, Start};
use super::{expand, overlapping, wall};
use crate::content::Component;
use crate::object::{Object, is_master};
use crate::time::{Range, Time};
use crate::zone::Zones;

/// After a refusal, the object may be half edited.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("the series has no such occurrence")]
    NoSuchOccurrence,
    #[error("the series has too many instances to expand")]
    TooManyInstances,
    #[error("the rule of the series cannot express this change; change the rule, or single occurrences")]
    Inexpressible,
}

impl From<TooManyInstances> for Refusal {
    fn from(_: TooManyInstances) -> Refusal {
        Refusal::TooManyInstances
    }
}

/// Gives the occurrence an exception that describes only it, and returns that one's index in the calendar.
pub fn detach(object: &mut Object, zones: &Zones, id: &Time) -> Result<usize, Refusal> {
    let mut budget = Budget::default();
    let series = Series::of(object, zones, &mut budget)?;
    let (instance, slot) = series.find(id, &mut budget)?.ok_or(Refusal::NoSuchOccurrence)?;
    let (at, key) = (position(object, instance.component).filter(|_| slot.is_none()), instance.id.key);
    let Some(at) = at else {
        let exception = expand::instance(object, zones, id).ok_or(Refusal::NoSuchOccurrence)?;
        object.calendar.components.push(exception);
        return Ok(object.calendar.components.len() - 1);
    };
    if series.governors.contains(&key) {
        let heir = heir(object, &series, key + 1, &mut budget)?;
        object.calendar.components.extend(heir);
        if let Some(line) = object.calendar.components.get_mut(at).and_then(|it| it.property_mut("RECURRENCE-ID")) {
            line.set_parameter("RANGE", None);
        }
    }
    Ok(at)
}

/// The object without this occurrence; `None` if it was the last.
pub fn exclude(object: &Object, zones: &Zones, id: &Time) -> Result<Option<Object>, Refusal> {
    let mut budget = Budget::default();
    let series = Series::of(object, zones, &mut budget)?;
    let id = series.identify(id.clone(), None, &mut budget)?;
    let mut rest = object.clone();
    retain_exceptions(&mut rest, &series, &mut budget, &|key| key != id.key)?;
    if series.governors.contains(&id.key) {
        rest.calendar.components.extend(heir(object, &series, id.key + 1, &mut budget)?);
    }
    if let (Some(master), Some(first)) = (master_mut(&mut rest), series.first()) {
        master.properties.push(in_form(&id.time, &first.form, zones).property("EXDATE"));
    }
    Ok(unless_empty(rest, zones))
}

/// For each component of the calendar, whether it is an exception to an occurrence that the master has.
pub fn matched(object: &Object, zones: &Zones) -> Result<Vec<bool>, Refusal> {
    let (mut bare, mut budget) = (object.clone(), Budget::default());
    bare.calendar.components.retain(is_master);
    let series = Series::of(&bare, zones, &mut budget)?;
    let mut matched = Vec::new();
    for component in &object.calendar.components {
        matched.push(match id_of(component) {
            Some(id) => series.find(&id, &mut budget)?.is_some(),
            None => false,
        });
    }
    Ok(matched)
}

/// The index in the calendar of an item of `object.instances()`, not of a copy.
pub fn position(object: &Object, instance: &Component) -> Option<usize> {
    object.calendar.components.iter().position(|component| std::ptr::eq(component, instance))
}

pub fn master_mut(object: &mut Object) -> Option<&mut Component> {
    object.instances_mut().find(|instance| is_master(instance))
}

/// An exception with RANGE=THISANDFUTURE that takes over, from `key` on, what an earlier one of that kind governs.
fn heir(object: &Object, series: &Series<'_, '_>, key: i64, budget: &mut Budget) -> Result<Option<Component>, Refusal> {
    if series.governor(key).is_none_or(|governor| governor.id.key == MASTER) {
        return Ok(None);
    }
    let mut end = series.governors.range(key..).next().copied().unwrap_or(i64::MAX);
    let mut earliest: Option<Start> = None;
    // Dates and rules are visited one after the other, so the first find need not be the earliest.
    loop {
        let mut found = None;
        series.starts((key, end), (wall::MIN, wall::MAX), budget, &mut |id| {
            found = Some(id);
            true
        })?;
        let Some(id) = found else { break };
        end = id.key;
        earliest = Some(id);
    }
    let Some(id) = earliest else { return Ok(None) };
    let mut heir = expand::instance(object, series.zones, &id.time).ok_or(Refusal::TooManyInstances)?;
    heir.set(id.time.property("RECURRENCE-ID").with("RANGE", "THISANDFUTURE"));
    Ok(Some(heir))
}

/// `keep` gets each exception's key in `series`.
fn retain_exceptions(
    object: &mut Object,
    series: &Series<'_, '_>,
    budget: &mut Budget,
    keep: &dyn Fn(i64) -> bool,
) -> Result<(), Refusal> {
    for component in std::mem::take(&mut object.calendar.components) {
        let id = id_of(&component).map(|id| series.identify(id, None, budget)).transpose()?;
        if id.is_none_or(|id| keep(id.key)) {
            object.calendar.components.push(component);
        }
    }
    Ok(())
}

fn id_of(component: &Component) -> Option<Time> {
    component.property("RECURRENCE-ID").and_then(Time::of)
}

/// An object that is too costly to search is kept.
fn unless_empty(object: Object, zones: &Zones) -> Option<Object> {
    let is_empty = overlapping(&object, zones, Range::ALL, &mut Budget::default()).is_ok_and(|found| found.is_empty());
    (!is_empty).then_some(object)
}
