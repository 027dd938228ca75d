//! Creates, updates and destroys an event, one of its occurrences, or those from one on. Returns the texts to store.
//!
//! Before it is stored, an edited event gets its UID, SEQUENCE and time stamps, its zones, and its text.

use super::change::Change;
use super::show::{find, subject};
use super::{Edited, Editor, Scope, invalid, participants, rules};
use crate::error::SetError;
use crate::limits::jscalendar::EVENT_UID_BYTES_MAX;
use protocols_ical::content::{Component, Invalid, Property, as_text};
use protocols_ical::itip;
use protocols_ical::object::{ComponentKind, Object, empty_calendar};
use protocols_ical::recurrence::edit::{self, Refusal, RuleText, Times};
use protocols_ical::recurrence::{self, Budget, Occurrence};
use protocols_ical::time::{Form, Time, format_utc};
use protocols_ical::zone::Zones;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// The iCalendar text of a new event.
pub fn create(event: &Map<String, Value>, editor: &Editor<'_>) -> Result<String, SetError> {
    if let Some(path) = event.keys().find(|name| name.contains('/')) {
        return Err(invalid(path, "is not a property that can be set"));
    }
    if event.get("start").is_none_or(Value::is_null) {
        return Err(invalid("start", "is required"));
    }
    let mut event = event.clone();
    let uid = match event.remove("uid") {
        None | Some(Value::Null) => editor.fresh_uid.to_owned(),
        Some(Value::String(uid)) if is_uid(&uid) => uid,
        Some(_) => return Err(invalid("uid", "must be a short text on one line")),
    };
    let mut calendar = empty_calendar();
    calendar.components.push(Component { properties: vec![Property::text("UID", &uid)], ..Component::new("VEVENT") });
    let (blank, zones) = (Object { calendar, uid, kind: ComponentKind::Event }, Zones::default());
    let change = Change::read(&blank, &zones, None, &event, &editor.viewer)?;
    first(update_all(&blank, &zones, None, &change, editor)?, &blank.uid, editor)
}

/// Whether it is read back as it is written.
fn is_uid(uid: &str) -> bool {
    let is_intact = !uid.contains(char::is_control) && Property::text("UID", uid).text_value().trim() == uid;
    (1..=EVENT_UID_BYTES_MAX).contains(&uid.len()) && is_intact
}

/// Applies a PatchObject. It ignores the properties that `show` leaves to the caller, such as `calendarIds`.
///
/// # Errors
/// `notFound` for an unknown occurrence, `invalidProperties`, `invalidPatch`, `tooLarge`, and `forbidden` for what an
/// invitee cannot change.
pub fn update(
    object: &Object,
    scope: Scope<'_>,
    patch: &Map<String, Value>,
    editor: &Editor<'_>,
) -> Result<Edited, SetError> {
    let zones = Zones::of(&object.calendar);
    let occurrence = locate(object, &zones, scope)?;
    let change = Change::read(object, &zones, occurrence.as_ref(), patch, &editor.viewer)?;
    let id = occurrence.as_ref().and_then(|occurrence| occurrence.recurrence_id.as_ref());
    if let (Scope::Following(_), Some(id)) = (scope, id)
        && let Some(head) = edit::head(object, &zones, id).map_err(refused("range"))?
    {
        check_may_cut(object, editor)?;
        let (head, split) = (as_private_as(object, head), Some(update_tail(object, &zones, id, &change, editor)?));
        return Ok(Edited { kept: Some(revised(object, head, editor)?), split });
    }
    let (before, after) = match (scope, id) {
        (Scope::This(_), Some(id)) => update_one(object, &zones, id, &change, editor)?,
        _ => (object.clone(), update_all(object, &zones, occurrence.as_ref(), &change, editor)?),
    };
    let kept = if before == after { unchanged(object) } else { revised(&before, after, editor)? };
    Ok(Edited { kept: Some(kept), split: None })
}

pub fn destroy(object: &Object, scope: Scope<'_>, editor: &Editor<'_>) -> Result<Edited, SetError> {
    let zones = Zones::of(&object.calendar);
    let rest = match (scope, locate(object, &zones, scope)?.and_then(|occurrence| occurrence.recurrence_id)) {
        (Scope::This(_), Some(id)) => edit::exclude(object, &zones, &id).map_err(refused("range"))?,
        (Scope::Following(_), Some(id)) => {
            let head = edit::head(object, &zones, &id).map_err(refused("range"))?;
            if head.is_some() {
                check_may_cut(object, editor)?;
            }
            head
        }
        _ => None,
    };
    let rest = rest.map(|rest| as_private_as(object, rest));
    Ok(Edited { kept: rest.map(|rest| revised(object, rest, editor)).transpose()?, split: None })
}

/// The organiser would not learn of a shorter series, and their messages would not find one with another UID.
fn check_may_cut(object: &Object, editor: &Editor<'_>) -> Result<(), SetError> {
    if participants::is_invitee(object, &editor.viewer) {
        return Err(SetError::new("forbidden", "an invitee can change or delete one occurrence or all of them"));
    }
    Ok(())
}

/// Any instance makes the whole series private, so a part that lacks that instance must not become public.
fn as_private_as(whole: &Object, mut part: Object) -> Object {
    if whole.is_private() && !part.is_private() {
        part.instances_mut().for_each(|instance| instance.set(Property::new("CLASS", "PRIVATE")));
    }
    part
}

fn locate<'a>(object: &'a Object, zones: &Zones, scope: Scope<'_>) -> Result<Option<Occurrence<'a>>, SetError> {
    let (Scope::This(key) | Scope::Following(key) | Scope::All(key)) = scope else { return Ok(None) };
    let found = find(object, zones, key, &mut Budget::default()).map_err(Refusal::from);
    found.and_then(|found| found.ok_or(Refusal::NoSuchOccurrence)).map(Some).map_err(refused("id"))
}

/// Names the property that asked for the edit.
fn refused(property: &'static str) -> impl Fn(Refusal) -> SetError {
    move |refusal| match refusal {
        Refusal::NoSuchOccurrence => SetError::new("notFound", refusal.to_string()),
        Refusal::TooManyInstances => SetError::new("tooLarge", refusal.to_string()),
        Refusal::Inexpressible => SetError::invalid_properties([property], refusal.to_string()),
    }
}

/// The object with an exception for the occurrence, before and after the change.
fn update_one(
    object: &Object,
    zones: &Zones,
    id: &Time,
    change: &Change,
    editor: &Editor<'_>,
) -> Result<(Object, Object), SetError> {
    if change.rules.is_some() {
        return Err(invalid(rules::NAME, "cannot be changed for one occurrence"));
    }
    let mut before = object.clone();
    let at = edit::detach(&mut before, zones, id).map_err(refused("range"))?;
    let mut after = before.clone();
    change.write(&mut after, at, None, &editor.viewer)?;
    if let (Some((_, times)), Some(event)) = (&change.times, after.calendar.components.get_mut(at)) {
        times.write(event, zones);
    }
    Ok((before, after))
}

/// The text of a new series of the occurrence `id` and those after it.
fn update_tail(
    object: &Object,
    zones: &Zones,
    id: &Time,
    change: &Change,
    editor: &Editor<'_>,
) -> Result<String, SetError> {
    let tail = as_private_as(object, edit::tail(object, zones, id).map_err(refused("range"))?);
    let found = recurrence::occurrence(&tail, zones, id, &mut Budget::default()).map_err(Refusal::from);
    let occurrence = found.and_then(|found| found.ok_or(Refusal::Inexpressible)).map_err(refused("range"))?;
    let mut tail = update_all(&tail, zones, Some(&occurrence), change, editor)?;
    // The attendees get a new invitation, which arrives unanswered.
    if participants::is_origin(object, &editor.viewer) {
        participants::reset_answers(&mut tail, &editor.viewer);
    }
    // Before the relations of earlier splits.
    let relation = Property::text("RELATED-TO", &object.uid).with("RELTYPE", "SIBLING");
    tail.instances_mut().for_each(|instance| instance.properties.insert(0, relation.clone()));
    first(tail, editor.fresh_uid, editor)
}

fn update_all(
    object: &Object,
    zones: &Zones,
    occurrence: Option<&Occurrence<'_>>,
    change: &Change,
    editor: &Editor<'_>,
) -> Result<Object, SetError> {
    let focus = subject(object, zones, occurrence).and_then(|(event, _)| edit::position(object, event));
    let focus = focus.ok_or(Refusal::NoSuchOccurrence).map_err(refused("id"))?;
    let master = object.master().and_then(|master| edit::position(object, master));
    if change.rules.is_some() && master.is_none() {
        return Err(invalid(rules::NAME, "cannot be set for occurrences without their series"));
    }
    let has_dates = object.master().is_some_and(|master| master.property("RDATE").is_some());
    if change.rules.as_ref().is_some_and(Vec::is_empty) && !has_dates {
        return update_single(object, zones, occurrence, change, editor);
    }
    let mut new = match &change.times {
        Some((Some(from), to)) => retimed(object, zones, occurrence, focus, (from, to), change.rules.is_some())?,
        _ => object.clone(),
    };
    if let (Some((None, to)), Some(event)) = (&change.times, new.calendar.components.get_mut(focus)) {
        to.write(event, zones);
    }
    change.write(&mut new, focus, master.or(Some(focus)), &editor.viewer)?;
    if let (Some(given), Some(master)) = (&change.rules, edit::master_mut(&mut new)) {
        rules::write(master, given, zones)?;
        // An exception to an occurrence that the new rule lacks would remain as an occurrence of its own.
        let before = edit::matched(object, zones).map_err(refused(rules::NAME))?;
        let after = edit::matched(&new, zones).map_err(refused(rules::NAME))?;
        let mut is_lost = before.into_iter().zip(after).map(|(before, after)| before && !after);
        let mut rest = new.clone();
        rest.calendar.components.retain(|_| is_lost.next() != Some(true));
        return Ok(as_private_as(&new, rest));
    }
    Ok(new)
}

/// Ends the recurrence. What is left is the occurrence that the user has edited, or else the master.
fn update_single(
    object: &Object,
    zones: &Zones,
    occurrence: Option<&Occurrence<'_>>,
    change: &Change,
    editor: &Editor<'_>,
) -> Result<Object, SetError> {
    let (event, times) = subject(object, zones, occurrence).ok_or(Refusal::NoSuchOccurrence).map_err(refused("id"))?;
    let (mut event, mut single) = (event.clone(), object.clone());
    for name in ["RECURRENCE-ID", "RRULE", "RDATE", "EXRULE", "EXDATE"] {
        event.remove(name);
    }
    if let Some(times) = change.times.as_ref().map(|(_, to)| to).or(times.as_ref()) {
        times.write(&mut event, zones);
    }
    single.calendar.components.retain(|component| component.name != event.name);
    let at = single.calendar.components.len();
    single.calendar.components.push(event);
    let mut single = as_private_as(object, single);
    change.write(&mut single, at, None, &editor.viewer)?;
    Ok(single)
}

/// The series after the instance at `focus`, or its `occurrence`, has gone from one time to another. Exceptions with
/// the master's length get the new one. Components keep their order.
fn retimed(
    object: &Object,
    zones: &Zones,
    occurrence: Option<&Occurrence<'_>>,
    focus: usize,
    (from, to): (&Times, &Times),
    has_new_rules: bool,
) -> Result<Object, SetError> {
    let id = occurrence.and_then(|occurrence| occurrence.recurrence_id.as_ref());
    let shift = |object: &Object| edit::shift(object, zones, id, &from.start, &to.start);
    let moved = match (from.start != to.start).then(|| shift(object)) {
        None => Ok(object.clone()),
        Some(Err(_)) if has_new_rules => {
            let mut bare = object.clone();
            if let Some(master) = edit::master_mut(&mut bare) {
                RuleText::replace_all(master, Vec::new());
            }
            shift(&bare)
        }
        Some(moved) => moved,
    };
    let mut moved = moved.map_err(refused("start"))?;
    let is_date = |times: &Times| times.start.form == Form::Date;
    let usual = object.master().and_then(|master| Times::of(master, zones)).map_or(from.length, |it| it.length);
    let resizes = from.length != to.length || is_date(from) != is_date(to);
    for (at, (old, event)) in object.calendar.components.iter().zip(&mut moved.calendar.components).enumerate() {
        let (Some(old), Some(new)) = (Times::of(old, zones), Times::of(event, zones)) else { continue };
        if at == focus && old.start == from.start {
            to.write(event, zones);
        } else if resizes && is_date(&new) == is_date(to) && (at == focus || old.length == usual) {
            Times::new(new.start, to.length).write(event, zones);
        }
    }
    Ok(moved)
}

/// A change of these raises SEQUENCE (RFC 5546 section 2.1.4).
const SIGNIFICANT: [&str; 7] = ["DTSTART", "DTEND", "DURATION", "RRULE", "RDATE", "EXDATE", "STATUS"];

/// Stamps the instances that differ from `old`. The copy of another organiser's event keeps that one's SEQUENCE and
/// DTSTAMP, with which their later messages are compared.
fn revised(old: &Object, mut new: Object, editor: &Editor<'_>) -> Result<String, SetError> {
    let id = |instance: &Component| instance.value("RECURRENCE-ID").map(str::to_owned);
    let mut before: BTreeMap<Option<String>, Vec<&Component>> = BTreeMap::new();
    for instance in old.instances() {
        before.entry(id(instance)).or_default().push(instance);
    }
    let (is_origin, now) = (participants::is_origin(old, &editor.viewer), format_utc(editor.now));
    for instance in new.instances_mut() {
        let before = before.get(&id(instance)).map(Vec::as_slice).unwrap_or_default();
        if before.contains(&&*instance) {
            continue;
        }
        let is_alike = |old: &&Component| SIGNIFICANT.iter().all(|name| old.all(name).eq(instance.all(name)));
        if is_origin && !before.iter().any(is_alike) {
            let sequence = instance.value("SEQUENCE").and_then(|text| text.trim().parse::<u32>().ok());
            instance.set(Property::new("SEQUENCE", &sequence.unwrap_or(0).saturating_add(1).to_string()));
        }
        if is_origin {
            instance.set(Property::new("DTSTAMP", &now));
        }
        instance.set(Property::new("LAST-MODIFIED", &now));
    }
    text(new)
}

/// As the first version of an event with this UID.
pub fn first(mut object: Object, uid: &str, editor: &Editor<'_>) -> Result<String, SetError> {
    let now = format_utc(editor.now);
    for instance in object.instances_mut() {
        instance.set(Property::text("UID", uid));
        instance.set(Property::new("SEQUENCE", "0"));
        for name in ["DTSTAMP", "CREATED", "LAST-MODIFIED"] {
            instance.set(Property::new(name, &now));
        }
    }
    text(object)
}

pub fn unchanged(object: &Object) -> String {
    as_text(&object.write()).into_owned()
}

/// Checked as a PUT checks it.
fn text(mut object: Object) -> Result<String, SetError> {
    itip::add_zones(&mut object);
    let text = unchanged(&object);
    match Object::parse(text.as_bytes()).and_then(|read| recurrence::check(&read)) {
        Ok(()) => Ok(text),
        Err(Invalid::TooLarge(reason)) => Err(SetError::new("tooLarge", reason)),
        Err(Invalid::Syntax(reason) | Invalid::Object(reason)) => Err(SetError::new("invalidProperties", reason)),
    }
}
