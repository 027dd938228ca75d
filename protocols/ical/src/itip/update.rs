//! What an organiser's REQUEST or CANCEL makes of an attendee's copy (RFC 6638 section 4.1). Messages may come twice
//! and in any order, so a cancelled instance stays in the copy with its version.

use super::history::{History, Key};
use super::message;
use super::party::{self, AGENT, DECLINED, NEEDS_ACTION, STATUS};
use super::reason::Reason;
use super::series::{Change, Instance, Series, set_version, start_of, version};
use crate::content::{Component, Property};
use crate::limits::ical::RESOURCE_BYTES_MAX;
use crate::object::{ComponentKind, Object, conceal, empty_calendar};
use crate::time::{Form, Time};
use std::collections::{BTreeMap, BTreeSet};

/// What an attendee sets in their copy, beside alarms and their answer.
const OWN_PROPERTIES: [&str; 5] = ["TRANSP", "COLOR", "CATEGORIES", "PERCENT-COMPLETE", "COMPLETED"];

#[derive(Clone, Debug)]
pub struct Update {
    pub object: Object,
    /// Whether more has changed than answers, so that the schedule tag changes (RFC 6638 section 3.2.10).
    pub is_significant: bool,
}

type Instances = BTreeMap<Key, Component>;

pub(super) fn request(
    stored: Option<&Object>,
    message: &Object,
    own: &[String],
    history: &History,
) -> Result<Update, Reason> {
    let Some(stored) = stored else { return first_request(message, own) };
    let old = Series::of(stored);
    let message = without_deleted(message, &old, history);
    let new = Series::beside(&message, Some(&old));
    // Not every sender raises the version for a CANCEL.
    let is_stale = |instance: &Instance<'_>| {
        let is_its_cancel = |same: &Instance<'_>| same.is_cancelled && same.version == instance.version;
        is_outdated(instance, &old, new.master().is_some())
            || (!instance.is_cancelled && old.instances.get(&instance.key).is_some_and(is_its_cancel))
    };
    if new.master().is_some_and(is_stale) {
        return Err(Reason::Outdated);
    }
    let (changes, mut instances) = (new.changes(&old), instances_of(&old));
    let of_master = old.master().map(|master| personal(master, own));
    if of_master.as_ref().is_some_and(|it| it.size().saturating_mul(new.instances.len()) > RESOURCE_BYTES_MAX) {
        return Err(Reason::Full);
    }
    let (mut reason, mut is_significant) = (Reason::Unchanged, false);
    for (key, instance) in &new.instances {
        let (same, mut change) = (old.instances.get(key), changes.get(key).copied().unwrap_or(Change::Moved));
        // Under one SEQUENCE, the rules differ only because the user's client has rewritten them.
        if change == Change::Extended && same.is_some_and(|it| !it.is_cancelled && it.version.0 == instance.version.0) {
            change = Change::Revised;
        }
        if is_stale(instance) {
            reason = Reason::Outdated;
        } else if same.is_none_or(|same| same.version != instance.version || instance.change(same) != Change::Nothing) {
            is_significant |= change != Change::Nothing || same.is_none_or(|same| same.version.0 != instance.version.0);
            let kept = same.map(|same| personal(same, own)).or_else(|| of_master.clone());
            instances.insert(*key, personalised(instance.component.clone(), kept, change, own));
        }
    }
    if new.master().is_some() {
        let is_in_place = changes.get(&None).is_some_and(|change| *change < Change::Extended);
        is_significant |= drop_exceptions(&mut instances, &old, &new, is_in_place, own)?;
    } else {
        let is_added = |key: Key| instances.contains_key(&key) && !old.instances.contains_key(&key);
        let excluded = BTreeSet::from_iter(old.excluded().iter().copied().filter(|instant| !is_added(Some(*instant))));
        if let Some(master) = instances.get_mut(&None) {
            message::set_excluded(master, &old, &excluded);
        }
    }
    finish(Some(&old), &message, instances, is_significant, reason)
}

/// Removes the exceptions that a whole series no longer has, and says whether there were any. Those that the user made
/// for an answer or an alarm are made anew if the series `is_in_place`.
fn drop_exceptions(
    instances: &mut Instances,
    old: &Series<'_>,
    new: &Series<'_>,
    is_in_place: bool,
    own: &[String],
) -> Result<bool, Reason> {
    let Some((sequence, stamp)) = new.master().map(|master| master.version) else { return Ok(false) };
    let of_master = old.master().map(|master| personal(master, own));
    let (mut room, mut has_dropped) = (new.room(), false);
    let absent = old.instances.values().filter(|it| !new.instances.contains_key(&it.key));
    // Outlook sends exceptions in messages of their own, so a newer one stays.
    for exception in absent.filter(|it| (it.version.1, it.version.0) < (stamp, sequence)) {
        instances.remove(&exception.key);
        has_dropped = true;
        let kept = personal(exception, own);
        let is_own = old.master().is_some_and(|master| exception.change(master) == Change::Nothing);
        if is_in_place && is_own && Some(&kept) != of_master.as_ref() {
            room = room.checked_sub(1).ok_or(Reason::TooManyExceptions)?;
            let derived = new.derive(exception.key).map(|it| personalised(it, Some(kept), Change::Nothing, own));
            instances.extend(derived.map(|derived| (exception.key, derived)));
        }
    }
    Ok(has_dropped)
}

fn first_request(message: &Object, own: &[String]) -> Result<Update, Reason> {
    let new = Series::of(message);
    if !new.instances.values().any(|instance| is_for(instance, own)) {
        return Err(Reason::NotInvited);
    }
    let first = |instance: &Instance<'_>| personalised(instance.component.clone(), None, Change::Nothing, own);
    let instances = new.instances.values().map(|instance| (instance.key, first(instance))).collect();
    finish(None, message, instances, true, Reason::Invalid)
}

pub(super) fn cancel(stored: Option<&Object>, message: &Object, own: &[String]) -> Result<Update, Reason> {
    let old = stored.map(Series::of);
    let new = old.as_ref().map_or_else(|| Series::of(message), |old| Series::about(message, old));
    let mut instances = old.as_ref().map(instances_of).unwrap_or_default();
    let (mut reason, mut room) = (Reason::NotInvited, old.as_ref().map_or(0, Series::room));
    let mut has_cut = false;
    for (key, instance) in &new.instances {
        // Without a STATUS, a CANCEL removes only the attendees that it names.
        if !(is_for(instance, own) || instance.attendees.is_empty() || (instance.is_cancelled && old.is_some())) {
            continue;
        }
        if old.as_ref().is_some_and(|old| is_outdated(instance, old, false)) {
            reason = Reason::Outdated;
            continue;
        }
        reason = Reason::Unchanged;
        let range = instance.component.property("RECURRENCE-ID").and_then(|id| id.parameter("RANGE"));
        let is_onwards = key.is_none() || range.is_some_and(|range| range.eq_ignore_ascii_case("THISANDFUTURE"));
        // The first in the order of keys covers all others.
        if let Some(old) = old.as_ref().filter(|_| is_onwards && !has_cut) {
            has_cut = true;
            cancel_onwards(&mut instances, old, instance);
        }
        if !instances.contains_key(key) {
            let series = old.as_ref().filter(|old| old.master().is_some());
            if series.is_some_and(|old| old.covering(*key).is_none()) {
                continue;
            }
            let derived = series.filter(|_| room > 0).and_then(|old| old.derive(*key));
            room = room.saturating_sub(1);
            instances.insert(*key, derived.unwrap_or_else(|| tombstone(message, instance, own)));
        }
        if let Some(component) = instances.get_mut(key) {
            component.set(Property::new("STATUS", "CANCELLED"));
            set_version(component, instance.version);
        }
    }
    finish(old.as_ref(), message, instances, true, reason)
}

/// Cancels the exceptions from `first` on that are not newer, and ends the series there.
fn cancel_onwards(instances: &mut Instances, old: &Series<'_>, first: &Instance<'_>) {
    let stamp = first.version.1;
    for (_, component) in instances.range_mut(first.key..).filter(|(_, component)| version(component).1 <= stamp) {
        let sequence = version(component).0;
        component.set(Property::new("STATUS", "CANCELLED"));
        set_version(component, (sequence, stamp));
    }
    let (Some(instant), Some(master)) = (first.key, instances.get_mut(&None)) else { return };
    let Some(rule) = master.property_mut("RRULE").filter(|_| old.derive(first.key).is_some()) else { return };
    let last = Some(old.time(instant)).filter(|time| matches!(time.form, Form::Date | Form::Floating));
    let value = rule.value().to_ascii_uppercase();
    let parts = value.split(';').filter(|part| !part.starts_with("UNTIL=") && !part.starts_with("COUNT="));
    let pattern = Vec::from_iter(parts.filter(|part| !part.is_empty())).join(";");
    rule.set_value(&format!("{pattern};UNTIL={}", last.unwrap_or_else(|| Time::utc(instant)).text()));
}

/// Stands for an instance whose CANCEL has overtaken its REQUEST.
fn tombstone(message: &Object, instance: &Instance<'_>, own: &[String]) -> Component {
    let mut component = personalised(instance.component.clone(), None, Change::Nothing, own);
    if start_of(&component).is_none() && matches!(message.kind, ComponentKind::Event) {
        let start = component.property("RECURRENCE-ID").and_then(Time::of).unwrap_or_else(|| Time::utc(0));
        component.set(start.property("DTSTART"));
    }
    component
}

/// Whether the copy has something newer. Each instance counts its own SEQUENCE, which starts again when an exception
/// is made anew, so DTSTAMP decides between instances, and for the exceptions of a whole series.
fn is_outdated(instance: &Instance<'_>, old: &Series<'_>, is_in_series: bool) -> bool {
    let is_later = |other: &Instance<'_>| instance.version.1 > other.version.1;
    match old.instances.get(&instance.key) {
        Some(same) if is_in_series && instance.key.is_some() && is_later(same) => false,
        Some(same) => instance.version < same.version,
        None if is_in_series => false,
        None => old.master().is_some_and(|master| {
            let is_off = master.is_cancelled || old.covering(instance.key).is_none();
            !is_later(master) && (is_off || instance.version < master.version)
        }),
    }
}

fn is_for(instance: &Instance<'_>, own: &[String]) -> bool {
    own.iter().any(|address| instance.attendees.contains_key(address))
}

fn instances_of(series: &Series<'_>) -> Instances {
    series.instances.values().map(|instance| (instance.key, instance.component.clone())).collect()
}

/// The message without the occurrences that the user has deleted, unless the organiser has moved them since.
fn without_deleted(message: &Object, old: &Series<'_>, history: &History) -> Object {
    let new = Series::beside(message, Some(old));
    let is_in_place = |instant: &i64| {
        let (key, length) = (Some(*instant), old.master().map(|master| master.length));
        let is_series_in_place = new.master().is_none_or(|new| old.master().is_some_and(|old| old.start == new.start));
        is_series_in_place && new.instances.get(&key).is_none_or(|it| it.start == key && Some(it.length) == length)
    };
    let deleted = old.excluded().iter().copied().filter(|instant| history.is_deleted(*instant));
    let (deleted, mut amended) = (BTreeSet::from_iter(deleted.filter(is_in_place)), message.clone());
    amended.calendar.components.retain(|component| new.key(component).is_none_or(|key| !deleted.contains(&key)));
    if let Some(master) = amended.instances_mut().find(|instance| new.key(instance).is_none()) {
        message::set_excluded(master, &new, &new.excluded().union(&deleted).copied().collect());
    }
    amended
}

/// What is the user's own in an instance of their copy.
fn personal(instance: &Instance<'_>, own: &[String]) -> Component {
    let source = instance.component;
    // If an update made the event public again, it would show it to the calendar's guests.
    let is_secret = |it: &Property| it.is("CLASS") && !it.value().trim().eq_ignore_ascii_case("PUBLIC");
    let is_kept = |it: &&Property| {
        message::is_private(it) || OWN_PROPERTIES.contains(&it.name()) || it.is("ORGANIZER") || is_secret(it)
    };
    let lines = own.iter().filter_map(|address| instance.attendees.get(address).copied());
    let properties = source.properties.iter().filter(is_kept).chain(lines).cloned().collect();
    Component { name: source.name.clone(), properties, components: source.children("VALARM").cloned().collect() }
}

/// The organiser's instance with what is the user's own. The organiser can reset an answer but not give one.
fn personalised(mut instance: Component, kept: Option<Component>, change: Change, own: &[String]) -> Component {
    let mut kept = kept.unwrap_or_else(|| Component::new(&instance.name));
    let lines = kept.all("ATTENDEE").filter_map(|line| Some((party::address(line)?, line.clone())));
    let (mut lines, mut is_reset) = (BTreeMap::from_iter(lines), false);
    for attendee in instance.all_mut("ATTENDEE") {
        let Some(address) = party::address(attendee).filter(|address| own.contains(address)) else { continue };
        let told = party::answer(attendee);
        let is_asked = change == Change::Moved || (change == Change::Extended && told == NEEDS_ACTION);
        let answer = match lines.remove(&address) {
            _ if is_asked => NEEDS_ACTION,
            Some(line) => party::answer(&line),
            // The user has declined by deleting the event.
            None if told == DECLINED => DECLINED,
            None => NEEDS_ACTION,
        };
        is_reset |= is_asked;
        party::set_answer(attendee, answer);
    }
    // A user who was invited through a list has added their own line.
    for mut line in lines.into_values() {
        if change == Change::Moved {
            party::set_answer(&mut line, NEEDS_ACTION);
        }
        instance.properties.push(line);
    }
    if let (Some(organizer), Some(before)) = (instance.property_mut("ORGANIZER"), kept.property("ORGANIZER")) {
        organizer.set_parameter(AGENT, before.parameter(AGENT));
        organizer.set_parameter(STATUS, before.parameter(STATUS));
    }
    // Clients make an event transparent when it is declined.
    kept.properties.retain(|it| !(it.is("ORGANIZER") || it.is("ATTENDEE") || (is_reset && it.is("TRANSP"))));
    let names = BTreeSet::from_iter(kept.properties.iter().map(Property::name));
    instance.properties.retain(|property| !names.contains(property.name()));
    instance.properties.extend(kept.properties.iter().cloned());
    instance.components.append(&mut kept.components);
    instance
}

/// Fails with `reason` if the copy would stay as it is.
fn finish(
    old: Option<&Series<'_>>,
    message: &Object,
    instances: Instances,
    is_significant: bool,
    reason: Reason,
) -> Result<Update, Reason> {
    if instances == old.map(instances_of).unwrap_or_default() {
        return Err(reason);
    }
    let stored = old.map(|old| old.object);
    let head = stored.map_or_else(empty_calendar, |stored| stored.calendar.clone());
    let sources = Vec::from_iter([message].into_iter().chain(stored));
    let calendar = message::fill(head, conceal(instances.into_values().collect(), &sources), &sources);
    Ok(Update { object: Object::new(calendar)?, is_significant })
}
