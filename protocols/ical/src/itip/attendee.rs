//! What an attendee's change sends (RFC 6638 section 3.2.2): their own answers, to the organiser, and nothing else.
//! Other edits stay in their copy until the organiser's next update.

use super::history::{History, Key};
use super::message::{self, Author, Message, Method, Refusal};
use super::party::{self, DECLINED, INVALID_USER, NEEDS_ACTION, SENT, STATUS};
use super::series::{Change, Instance, Series, set_version, version};
use crate::content::Component;
use crate::object::{Object, conceal};
use std::collections::{BTreeMap, BTreeSet};

/// `given` is `new` as the client wrote it.
pub(super) fn change(
    old: Option<&Series<'_>>,
    given: &Series<'_>,
    new: &mut Object,
    author: &Author<'_>,
    history: &mut History,
) -> Result<Vec<Message>, Refusal> {
    if old.is_some_and(|old| old.organizer != given.organizer) {
        return Err(Refusal::AttendeeChange);
    }
    let organizer = party::organizer_line(given.object);
    let is_by_client = organizer.is_some_and(|organizer| !party::is_served(organizer));
    let revised = match old.map(|old| check(old, given, history)).transpose() {
        Ok(revised) => revised.unwrap_or_default(),
        Err(_) if is_by_client => return Ok(Vec::new()),
        Err(refusal) => return Err(refusal),
    };
    // The copy keeps the organiser's version, with which later messages are compared.
    for component in new.instances_mut() {
        let key = given.key(component);
        let Some((sequence, stamp)) = given.instances.get(&key).map(|instance| instance.version) else { continue };
        let version = match old.and_then(|old| old.covering(key)) {
            Some(base) if revised.contains(&key) => (sequence, base.version.1),
            Some(base) => base.version,
            None => (sequence, stamp.min(author.now)),
        };
        set_version(component, version);
    }
    if is_by_client {
        return Ok(Vec::new());
    }
    let gone = old.filter(|_| !revised.contains(&None)).map(|old| gone(old, given)).transpose()?.unwrap_or_default();
    for instant in gone.iter().flatten().filter(|instant| given.excluded().contains(*instant)) {
        history.note_deleted(*instant, author.now);
    }

    let is_forced = organizer.is_some_and(|organizer| party::is_forced(organizer, "REPLY"));
    let stored = Series::beside(new, old);
    let mut replies = Vec::new();
    for address in author.addresses {
        let before =
            |key: Key| old.filter(|_| !revised.contains(&key))?.covering(key).and_then(|it| stance(it, address));
        let mut answers = answers(&stored, address, is_forced, &before);
        answers.extend(old.iter().flat_map(|old| withdrawals(old, &stored, &gone, address)));
        replies.extend(reply(&stored, address, answers, author, history));
    }
    if replies.is_empty() {
        return Ok(replies);
    }
    replies.retain(|reply| is_deliverable(reply, author));
    for organizer in new.instances_mut().flat_map(|instance| instance.all_mut("ORGANIZER")) {
        organizer.set_parameter(STATUS, Some(if replies.is_empty() { INVALID_USER } else { SENT }));
    }
    Ok(replies)
}

/// Declines what the user had agreed to. An unanswered invitation goes silently: it may be spam.
pub(super) fn removal(old: &Series<'_>, author: &Author<'_>, history: &mut History) -> Vec<Message> {
    let (current, mut replies) = (old.current(author.now), Vec::new());
    for address in author.addresses.iter().filter(|_| is_served(old)) {
        let own = old.instances.values().filter(|it| !it.is_cancelled && it.attendees.contains_key(address));
        if own.clone().any(|instance| current.contains(&instance.key) && is_agreed(instance.answer(address))) {
            let answers = own.filter_map(|instance| answer(old, instance, instance.key, address, DECLINED)).collect();
            replies.extend(reply(old, address, answers, author, history));
        }
    }
    replies.retain(|reply| is_deliverable(reply, author));
    replies
}

/// Refuses a change of time, and returns the instances in which the client has applied an update by the organiser
/// that the server had not, such as one from a mail that was not authenticated.
fn check(old: &Series<'_>, given: &Series<'_>, history: &mut History) -> Result<BTreeSet<Key>, Refusal> {
    let mut revised = BTreeSet::new();
    for (key, change) in given.changes(old) {
        let (Some(instance), Some(base)) = (given.instances.get(&key), old.covering(key)) else { continue };
        // Clients give a zone to a floating time, and a length to an event without one.
        let is_moved = instance.start != base.start_at(key) || (base.length > 0 && instance.length != base.length);
        if instance.version.0 > base.version.0 && (change >= Change::Extended || instance.content != base.content) {
            revised.insert(key);
        } else if is_moved && base.is_anchored && is_served(old) && !revised.contains(&None) {
            return Err(Refusal::AttendeeChange);
        } else if instance.text("SUMMARY").is_some_and(|title| Some(title) != base.text("SUMMARY")) {
            history.note_renamed();
        }
    }
    Ok(revised)
}

/// The exceptions that the user has removed, and the occurrences that they have excluded.
fn gone(old: &Series<'_>, given: &Series<'_>) -> Result<BTreeSet<Key>, Refusal> {
    let excluded = given.excluded().difference(old.excluded()).filter(|_| old.master().is_some());
    let keys = excluded.copied().map(Some).chain(old.instances.keys().copied());
    let gone = BTreeSet::from_iter(keys.filter(|key| !given.instances.contains_key(key)));
    if gone.iter().filter(|key| !old.instances.contains_key(*key)).count() > old.room() {
        return Err(Refusal::TooManyDeclines(old.room()));
    }
    Ok(gone)
}

/// The answers that have changed. With that for the series go all others, or the organiser would extend it to them.
fn answers(
    new: &Series<'_>,
    address: &str,
    is_forced: bool,
    before: &dyn Fn(Key) -> Option<&'static str>,
) -> BTreeMap<Key, Component> {
    let (mut answers, mut is_all) = (BTreeMap::new(), is_forced);
    for instance in new.instances.values() {
        let (Some(partstat), before) = (stance(instance, address), before(instance.key)) else { continue };
        let is_due = if instance.is_cancelled {
            is_agreed(before)
        } else {
            is_all || partstat != before.unwrap_or(NEEDS_ACTION)
        };
        if is_due {
            is_all |= instance.key.is_none();
            answers.extend(answer(new, instance, instance.key, address, partstat));
        }
    }
    answers
}

/// Android deletes an occurrence by cancelling it.
fn stance(instance: &Instance<'_>, address: &str) -> Option<&'static str> {
    instance.answer(address).map(|answer| if instance.is_cancelled { DECLINED } else { answer })
}

/// The answers for instances that are gone: that of the series if it still has the occurrence, or else DECLINED.
fn withdrawals(old: &Series<'_>, new: &Series<'_>, gone: &BTreeSet<Key>, address: &str) -> BTreeMap<Key, Component> {
    let withdrawal = |key: &Key| {
        let instance = old.covering(*key).filter(|instance| !instance.is_cancelled)?;
        let before = instance.answer(address);
        let after = match new.covering(*key) {
            Some(master) => master.answer(address).filter(|after| Some(*after) != before)?,
            None => is_agreed(before).then_some(DECLINED)?,
        };
        answer(old, instance, *key, address, after)
    };
    gone.iter().filter_map(withdrawal).collect()
}

/// One component of a REPLY, with the SEQUENCE that it answers.
fn answer(
    series: &Series<'_>,
    instance: &Instance<'_>,
    key: Key,
    address: &str,
    partstat: &str,
) -> Option<(Key, Component)> {
    let mut attendee = (*instance.attendees.get(address)?).clone().with("PARTSTAT", partstat);
    attendee.set_parameter("RSVP", None);
    let mut component = message::brief(series, instance, key);
    component.properties.push(attendee);
    for name in ["PERCENT-COMPLETE", "COMPLETED"] {
        component.properties.extend(instance.component.property(name).cloned());
    }
    set_version(&mut component, instance.version);
    Some((key, component))
}

fn reply(
    series: &Series<'_>,
    address: &str,
    answers: BTreeMap<Key, Component>,
    author: &Author<'_>,
    history: &mut History,
) -> Option<Message> {
    if answers.is_empty() {
        return None;
    }
    let stamp = history.next_stamp(author.now);
    history.note_sent((0, stamp));
    let mut instances = Vec::new();
    for mut component in answers.into_values() {
        if history.is_renamed() {
            component.remove("SUMMARY");
        }
        let sequence = version(&component).0;
        instances.push(message::seal(component, &series.organizer, (sequence, stamp)));
    }
    let instances = conceal(instances, &[series.object]);
    let calendar = message::fill(message::calendar(Method::Reply), instances, &[series.object]);
    let to = vec![series.organizer.clone()];
    Some(Message {
        method: Method::Reply,
        from: address.to_owned(),
        to,
        calendar,
        is_update: false,
        changes: Vec::new(),
    })
}

fn is_served(series: &Series<'_>) -> bool {
    party::organizer_line(series.object).is_some_and(party::is_served)
}

fn is_agreed(answer: Option<&str>) -> bool {
    answer.is_some_and(|answer| answer != NEEDS_ACTION && answer != DECLINED)
}

fn is_deliverable(reply: &Message, author: &Author<'_>) -> bool {
    reply.to.iter().all(|address| (author.is_deliverable)(address))
}
