//! Attendees' answers in a stored event: from their replies (RFC 6638 section 4.2), and merged into what a client
//! stores without having seen them (section 3.2.10).

use super::history::{History, Key, Version};
use super::party::{self, STATUS};
use super::reason::Reason;
use super::series::{Change, Instance, Series};
use crate::content::{Component, Property};
use crate::object::Object;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One attendee's answer for one instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    key: Key,
    address: String,
    partstat: String,
    /// SCHEDULE-STATUS, which only the organiser's copy shows.
    status: Option<String>,
    version: Version,
}

/// PARTSTAT and SCHEDULE-STATUS by address.
type Statuses<'a> = BTreeMap<&'a str, (&'a str, Option<&'a str>)>;

/// The answers in a REPLY that its sender may give.
pub(super) fn of_reply(stored: &Object, reply: &Object, sender: &[String]) -> Result<Vec<Answer>, Reason> {
    let reply = Series::about(reply, &Series::of(stored));
    let mut answers = Vec::new();
    for instance in reply.instances.values() {
        let code = instance.component.value("REQUEST-STATUS").and_then(|status| status.split(';').next());
        let is_code = |code: &&str| (3..=8).contains(&code.len()) && code.chars().all(|c| matches!(c, '0'..='9' | '.'));
        for (address, attendee) in instance.attendees.iter().filter(|(address, _)| sender.contains(*address)) {
            answers.push(Answer {
                key: instance.key,
                address: address.clone(),
                partstat: party::answer(attendee).to_owned(),
                status: Some(code.filter(is_code).unwrap_or("2.0").to_owned()),
                version: instance.version,
            });
        }
    }
    if answers.is_empty() { Err(Reason::NotAttendee) } else { Ok(answers) }
}

/// The stored object with these answers, and those of them that count.
pub(super) fn record(
    stored: &Object,
    answers: Vec<Answer>,
    history: &mut History,
) -> Result<(Object, Vec<Answer>), Reason> {
    let series = Series::of(stored);
    let (mut counted, mut reason) = (Vec::new(), Reason::NotInvited);
    for mut answer in answers {
        let Some(instance) = series.covering(answer.key).filter(|it| it.attendees.contains_key(&answer.address)) else {
            continue;
        };
        let is_outdated = answer.version.0 < instance.version.0;
        // A SEQUENCE from the future must not outrank the attendee's later replies.
        answer.version.0 = instance.version.0;
        if is_outdated || history.reply(&answer.address, answer.key) > Some(answer.version) {
            reason = Reason::Outdated;
            continue;
        }
        history.note_reply(&answer.address, answer.key, answer.version);
        counted.push(answer);
    }
    if counted.is_empty() {
        return Err(reason);
    }
    let mut statuses: BTreeMap<Key, Statuses<'_>> = BTreeMap::new();
    for answer in &counted {
        let (address, status) = (answer.address.as_str(), (answer.partstat.as_str(), answer.status.as_deref()));
        statuses.entry(answer.key).or_default().insert(address, status);
        // An answer for the series holds in exceptions that only others have answered, or in which only text differs.
        let Some(master) = series.master().filter(|_| answer.key.is_none()) else { continue };
        for exception in series.instances.values().filter(|it| it.key.is_some() && is_at_its_time(it, master)) {
            if exception.answer(address) == master.answer(address) && history.reply(address, exception.key).is_none() {
                statuses.entry(exception.key).or_default().insert(address, status);
            }
        }
    }
    let object = with_statuses(&series, &statuses).ok_or(Reason::TooManyExceptions)?;
    history.trim();
    Ok((object, counted))
}

/// Another attendee's copy with the answers that the organiser has received. `own` are that attendee's addresses.
pub fn pass_on(stored: &Object, answers: &[Answer], own: &[String], history: &mut History) -> Option<Object> {
    let others = answers.iter().filter(|answer| !own.contains(&answer.address));
    let answers = others.map(|answer| Answer { status: None, ..answer.clone() }).collect();
    record(stored, answers, history).ok().map(|(object, _)| object)
}

/// `new` with the answers that `old` has from everyone but the user with the addresses `own`. `None` if that
/// takes more exceptions than one step may make.
pub fn merge(old: &Object, new: &Object, own: &[String]) -> Option<Object> {
    let old = Series::of(old);
    let new = Series::beside(new, Some(&old));
    let mut statuses = BTreeMap::new();
    for instance in new.instances.values() {
        statuses.extend(old.covering(instance.key).map(|base| (instance.key, statuses_of(base, instance, own))));
    }
    // Exceptions that only hold answers may be newer than the client's copy.
    if let (Some(before), Some(after)) = (old.master(), new.master())
        && new.changes(&old).get(&None).is_some_and(|change| *change < Change::Extended)
    {
        let unseen = old.instances.values().filter(|it| !new.instances.contains_key(&it.key));
        for exception in unseen.filter(|it| it.change(before) == Change::Nothing) {
            statuses.insert(exception.key, statuses_of(exception, after, own));
        }
    }
    with_statuses(&new, &statuses)
}

/// Those in `source` of the attendees of `target` for whom the server is responsible.
fn statuses_of<'a>(source: &'a Instance<'_>, target: &Instance<'_>, own: &[String]) -> Statuses<'a> {
    let is_kept = |attendee: &Property| party::is_served(attendee) && !party::is_forced(attendee, "REQUEST");
    let others = target.attendees.iter().filter(|(address, attendee)| !own.contains(*address) && is_kept(attendee));
    let lines = others.filter_map(|(address, _)| source.attendees.get_key_value(address));
    lines.map(|(address, line)| (address.as_str(), (party::answer(line), line.parameter(STATUS)))).collect()
}

fn is_at_its_time(exception: &Instance<'_>, master: &Instance<'_>) -> bool {
    (exception.start, exception.length) == (exception.key, master.length)
}

/// An occurrence gets an exception if an answer for it differs from that for the series. `None` if too many do.
fn with_statuses(series: &Series<'_>, statuses: &BTreeMap<Key, Statuses<'_>>) -> Option<Object> {
    let mut object = series.object.clone();
    for component in object.instances_mut() {
        if let Some(statuses) = statuses.get(&series.key(component)) {
            set_statuses(component, statuses);
        }
    }
    let updated = Series::beside(&object, Some(series));
    let mut exceptions = Vec::new();
    let is_needed = |key: Key, statuses: &Statuses<'_>| {
        let master = updated.covering(key).filter(|instance| instance.key != key);
        master.is_some_and(|master| statuses.iter().any(|(address, status)| master.answer(address) != Some(status.0)))
    };
    let needed = Vec::from_iter(statuses.iter().filter(|(key, statuses)| is_needed(**key, statuses)));
    if needed.len() > updated.room() {
        return None;
    }
    for (key, statuses) in needed {
        if let Some(mut exception) = updated.derive(*key) {
            set_statuses(&mut exception, statuses);
            exceptions.push(exception);
        }
    }
    drop(updated);
    object.calendar.components.extend(exceptions);
    Some(object)
}

fn set_statuses(instance: &mut Component, statuses: &Statuses<'_>) {
    for attendee in instance.all_mut("ATTENDEE") {
        if let Some((partstat, status)) = party::address(attendee).and_then(|it| statuses.get(it.as_str()).copied()) {
            party::set_answer(attendee, partstat);
            attendee.set_parameter(STATUS, status);
        }
    }
}
