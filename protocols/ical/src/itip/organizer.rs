//! What an organiser's change sends (RFC 6638 section 3.2.1). Each attendee learns only of their own occurrences, and
//! of every change to those, so that a reply always has the stored SEQUENCE.

use super::history::{History, Key};
use super::message::{self, Author, Message, Method, Refusal};
use super::party::{self, INVALID_USER, NEEDS_ACTION, SENT, STATUS};
use super::series::{Change, Instance, Series, set_version};
use crate::content::{Component, Property};
use crate::limits::ical::{DESCRIBED_CHANGES_MAX, SCHEDULING_BYTES_MAX, SCHEDULING_MESSAGES_MAX};
use crate::object::{Object, conceal};
use std::collections::{BTreeMap, BTreeSet};

type Keys = BTreeSet<Key>;

/// The instances to which one attendee is invited.
#[derive(Default)]
struct Seats {
    old: Keys,
    new: Keys,
    is_forced: bool,
}

/// The recipients of each message, by the instances in it.
#[derive(Default)]
struct Mailing {
    /// Also by the instances that they had before, since the text says what has changed for them.
    requests: BTreeMap<(Keys, Keys), Vec<String>>,
    cancels: BTreeMap<Keys, Vec<String>>,
    /// SCHEDULE-STATUS of those for whom a REQUEST is due.
    statuses: BTreeMap<String, &'static str>,
}

/// `given` is `new` as the client wrote it.
pub(super) fn change(
    old: Option<&Series<'_>>,
    given: &Series<'_>,
    new: &mut Object,
    author: &Author<'_>,
    history: &mut History,
) -> Result<Vec<Message>, Refusal> {
    let is_alone = |series: &Series<'_>| series.instances.values().all(|instance| instance.invited.is_empty());
    if is_alone(given) && old.is_none_or(is_alone) {
        old.into_iter().for_each(|old| keep_sequence(old, given, new));
        return Ok(Vec::new());
    }
    let changes = revise(old, given, new, author, history.sent().0);
    let mailing = Mailing::of(old, Some(given), &changes, author);
    for attendee in new.instances_mut().flat_map(|instance| instance.all_mut("ATTENDEE")) {
        let status = party::address(attendee).map_or(Some(INVALID_USER), |it| mailing.statuses.get(&it).copied());
        if status.is_some() && party::is_served(attendee) {
            attendee.set_parameter(STATUS, status);
        }
    }
    mailing.messages(old, Some(&Series::beside(new, old)), author, history)
}

pub(super) fn removal(old: &Series<'_>, author: &Author<'_>, history: &mut History) -> Result<Vec<Message>, Refusal> {
    Mailing::of(Some(old), None, &BTreeMap::new(), author).messages(Some(old), None, author, history)
}

/// A client that mails the attendees itself also sets SEQUENCE. Outlook CalDav Synchronizer raises it at every save,
/// even one that it mails to nobody, after which all replies would be outdated.
fn keep_sequence(old: &Series<'_>, given: &Series<'_>, new: &mut Object) {
    let changes = given.changes(old);
    for component in new.instances_mut() {
        let key = given.key(component);
        let (Some(instance), Some(base)) = (given.instances.get(&key), old.covering(key)) else { continue };
        let others =
            |it: &Instance<'_>| Vec::from_iter(it.attendees.keys().filter(|it| **it != old.organizer).cloned());
        if changes.get(&key) == Some(&Change::Nothing) && !others(base).is_empty() && others(instance) == others(base) {
            set_version(component, (base.version.0, instance.version.1));
        }
    }
}

/// Sets SEQUENCE and resets answers, and returns the change of each instance. `cancelled` is the SEQUENCE with which
/// the event was cancelled before.
fn revise(
    old: Option<&Series<'_>>,
    given: &Series<'_>,
    new: &mut Object,
    author: &Author<'_>,
    cancelled: u32,
) -> BTreeMap<Key, Change> {
    let mut changes = old.map(|old| given.changes(old)).unwrap_or_default();
    // An exception that is gone revises the series, above its own SEQUENCE so that it can return.
    let gone = old.iter().flat_map(|old| old.instances.values()).filter(|it| !given.instances.contains_key(&it.key));
    let gone = gone.filter(|it| given.covering(it.key).is_none_or(|master| it.change(master) != Change::Nothing));
    let gone = gone.map(|instance| instance.version.0).max();
    if let Some(master) = changes.get_mut(&None).filter(|_| gone.is_some()) {
        *master = Change::Revised.max(*master);
    }
    // Privacy covers the whole series, so those who have only an exception must hear of it too.
    if given.object.is_private() && old.is_some_and(|old| !old.object.is_private()) {
        for change in changes.values_mut() {
            *change = Change::Text.max(*change);
        }
    }
    for component in new.instances_mut() {
        let key = given.key(component);
        let Some((own, stamp)) = given.instances.get(&key).map(|instance| instance.version) else { continue };
        let base = old.and_then(|old| old.covering(key).or(old.master())).map(|base| base.version.0);
        let change = changes.get(&key).copied().filter(|_| base.is_some());
        let base = base.max(gone.filter(|_| key.is_none())).unwrap_or_default();
        let sequence = match change {
            None => own.max(cancelled),
            // Some clients count every save. Attendees would not hear of it, and their replies would be outdated.
            Some(Change::Nothing) => base,
            Some(Change::Text) => own.max(base).max(cancelled),
            Some(_) => own.max(base.saturating_add(1)).max(cancelled),
        };
        set_version(component, (sequence, stamp));
        if change >= Some(Change::Extended) {
            for attendee in component.all_mut("ATTENDEE").filter(|attendee| party::is_served(attendee)) {
                if party::address(attendee).is_some_and(|address| !author.addresses.contains(&address)) {
                    party::set_answer(attendee, NEEDS_ACTION);
                    attendee.set_parameter("RSVP", Some("TRUE"));
                }
            }
        }
    }
    changes
}

impl Mailing {
    fn of(
        old: Option<&Series<'_>>,
        new: Option<&Series<'_>>,
        changes: &BTreeMap<Key, Change>,
        author: &Author<'_>,
    ) -> Mailing {
        let mut everyone: BTreeMap<&String, Seats> = BTreeMap::new();
        for instance in old.iter().flat_map(|old| old.instances.values()) {
            for address in &instance.invited {
                everyone.entry(address).or_default().old.insert(instance.key);
            }
        }
        for instance in new.iter().flat_map(|new| new.instances.values()) {
            for address in &instance.invited {
                let seats = everyone.entry(address).or_default();
                seats.new.insert(instance.key);
                seats.is_forced |= instance.attendees.get(address).is_some_and(|it| party::is_forced(it, "REQUEST"));
            }
        }
        let current = |series: Option<&Series<'_>>| series.map(|it| it.current(author.now)).unwrap_or_default();
        let (was_current, is_current) = (current(old), current(new));
        let is_changed = |key: &Key| changes.get(key).is_some_and(|change| *change != Change::Nothing);
        // Who is not in a new exception loses that occurrence of the series.
        let has_new_exception =
            changes.keys().any(|key| is_changed(key) && old.is_some_and(|old| !old.instances.contains_key(key)));

        let mut mailing = Mailing::default();
        for (address, Seats { old, new, is_forced }) in everyone {
            if author.addresses.contains(address) || (old.is_disjoint(&was_current) && new.is_disjoint(&is_current)) {
                continue;
            }
            let (lost, is_concerned): (Keys, bool) = match (old.contains(&None), new.contains(&None)) {
                (_, true) => (Keys::new(), has_new_exception || old.iter().any(is_changed)),
                (true, false) => (Keys::from([None]), true),
                (false, false) => (old.difference(&new).copied().collect(), false),
            };
            let is_deliverable = (author.is_deliverable)(address);
            if !lost.is_empty() && is_deliverable {
                mailing.cancels.entry(lost).or_default().push(address.clone());
            }
            if !new.is_empty() && (is_concerned || is_forced || old.is_empty() || new.iter().any(is_changed)) {
                mailing.statuses.insert(address.clone(), if is_deliverable { SENT } else { INVALID_USER });
                if is_deliverable {
                    mailing.requests.entry((new, old)).or_default().push(address.clone());
                }
            }
        }
        mailing
    }

    fn messages(
        self,
        old: Option<&Series<'_>>,
        new: Option<&Series<'_>>,
        author: &Author<'_>,
        history: &mut History,
    ) -> Result<Vec<Message>, Refusal> {
        if self.requests.len() + self.cancels.len() > SCHEDULING_MESSAGES_MAX {
            return Err(Refusal::TooManyMessages);
        }
        let (mut messages, mut room) = (Vec::new(), SCHEDULING_BYTES_MAX);
        let mut add = |method, series: &Series<'_>, instances, to: Vec<String>, changes: Option<Vec<_>>| {
            let instances = conceal(instances, &[series.object, new.map_or(series.object, |it| it.object)]);
            let calendar = message::fill(message::calendar(method), instances, &[series.object]);
            room = room.checked_sub(calendar.size()).ok_or(Refusal::TooManyMessages)?;
            let (is_update, changes) = (changes.is_some(), changes.unwrap_or_default());
            messages.push(Message { method, from: series.organizer.clone(), to, calendar, is_update, changes });
            Ok::<(), Refusal>(())
        };
        // A REQUEST is later than a CANCEL of the same change, since one attendee may get both.
        if let Some(old) = old.filter(|_| !self.cancels.is_empty()) {
            let stamp = history.next_stamp(author.now);
            for (keys, to) in &self.cancels {
                let instances = keys.iter().filter_map(|key| cancellation(old, new, *key, to, stamp, history));
                add(Method::Cancel, old, Vec::from_iter(instances), to.clone(), Some(Vec::new()))?;
            }
        }
        if let Some(new) = new.filter(|_| !self.requests.is_empty()) {
            let stamp = history.next_stamp(author.now);
            history.note_sent((0, stamp));
            for ((keys, known), to) in &self.requests {
                let changes = old.filter(|_| !known.is_empty()).map(|old| differences((old, known), (new, keys)));
                add(Method::Request, new, invitation(new, keys, stamp), to.clone(), changes)?;
            }
        }
        Ok(messages)
    }
}

/// A series as an attendee of these instances has it.
type View<'a, 'b> = (&'a Series<'b>, &'a Keys);

/// See [`Message::changes`].
fn differences(old: View<'_, '_>, new: View<'_, '_>) -> Vec<(Option<Component>, Option<Component>)> {
    let mut keys = Keys::from_iter(old.0.instances.keys().chain(new.0.instances.keys()).copied());
    keys.extend(old.0.excluded().symmetric_difference(new.0.excluded()).copied().map(Some));
    // The exceptions of a series move with it.
    if seen(old, None).zip(seen(new, None)).is_some_and(|(before, after)| before.start != after.start) {
        keys = Keys::from([None]);
    }

    let differs = |key: &Key| match (seen(old, *key), seen(new, *key)) {
        (Some(before), Some(after)) if key.is_some() => {
            let times = |instance: &Instance<'_>| (instance.start_at(*key), instance.length);
            times(before) != times(after) || before.content != after.content || before.invited != after.invited
        }
        (before, after) => before.is_some() || after.is_some(),
    };
    let sides = |key: Key| {
        let (before, after) = (seen(old, key), seen(new, key));
        let (mut was, is) = (before.map(|it| outline(old.0, it, key)), after.map(|it| outline(new.0, it, key)));
        // Clients rewrite the same times in another zone.
        if let (Some(was), Some(is), Some((before, after))) = (&mut was, &is, before.zip(after))
            && (before.start_at(key), before.length) == (after.start_at(key), after.length)
        {
            ["DTSTART", "DTEND", "DUE"].iter().filter_map(|name| is.property(name)).for_each(|it| was.set(it.clone()));
        }
        (was, is)
    };
    keys.into_iter().filter(differs).take(DESCRIBED_CHANGES_MAX + 1).map(sides).collect()
}

fn seen<'a, 'b>((series, keys): View<'a, 'b>, key: Key) -> Option<&'a Instance<'b>> {
    series.covering(key).filter(|instance| keys.contains(&instance.key))
}

/// What a text says about the occurrence `key` of `instance`.
fn outline(series: &Series<'_>, instance: &Instance<'_>, key: Key) -> Component {
    let mut outline = message::brief(series, instance, key);
    let rules = ["RRULE", "RDATE"].into_iter().filter(|_| key.is_none());
    for name in ["LOCATION", "DESCRIPTION", "ATTENDEE"].into_iter().chain(rules) {
        outline.properties.extend(instance.component.all(name).cloned());
    }
    outline
}

/// These instances, with an EXDATE for each other one (RFC 6638 section 3.2.6).
fn invitation(series: &Series<'_>, keys: &Keys, stamp: i64) -> Vec<Component> {
    let mut instances = Vec::new();
    for instance in keys.iter().filter_map(|key| series.instances.get(key)) {
        let mut component = instance.component.clone();
        if instance.key.is_none() {
            let others = series.instances.keys().filter(|key| !keys.contains(*key)).flatten();
            message::set_excluded(&mut component, series, &others.chain(series.excluded()).copied().collect());
            // Outlook refuses RDATE without RRULE. This rule adds no occurrence.
            if component.property("RDATE").is_some() && component.property("RRULE").is_none() {
                component.set(Property::new("RRULE", "FREQ=DAILY;COUNT=1"));
            }
        }
        instances.push(message::seal(component, &series.organizer, (instance.version.0, stamp)));
    }
    instances
}

/// RFC 5546 section 3.2.5: it has a STATUS only if the instance does not take place without the recipients.
fn cancellation(
    old: &Series<'_>,
    new: Option<&Series<'_>>,
    key: Key,
    to: &[String],
    stamp: i64,
    history: &mut History,
) -> Option<Component> {
    let (instance, successor) = (old.instances.get(&key)?, new.and_then(|new| new.instances.get(&key)));
    let mut component = message::brief(old, instance, key);
    for name in ["CLASS", "ORGANIZER"] {
        component.properties.extend(instance.component.property(name).cloned());
    }
    component.properties.extend(to.iter().filter_map(|address| instance.attendees.get(address).copied().cloned()));
    if successor.is_none_or(|it| it.is_cancelled) || new.and_then(Series::master).is_some_and(|it| it.is_cancelled) {
        component.set(Property::new("STATUS", "CANCELLED"));
    }
    let sequence = instance.version.0.saturating_add(1).max(successor.map_or(0, |it| it.version.0));
    history.note_sent((sequence, stamp));
    Some(message::seal(component, &old.organizer, (sequence, stamp)))
}
