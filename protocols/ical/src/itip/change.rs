//! The scheduling operation that a stored change means (RFC 6638 section 3.2.3).

use super::history::History;
use super::message::{Author, Message, Refusal};
use super::party::{self, AGENT, FORCE_SEND, Role};
use super::series::Series;
use super::{attendee, organizer};
use crate::object::Object;
use std::collections::BTreeSet;

/// Whether all its occurrences are over. Clients upload their history, so such an object sends nothing.
pub fn is_past(object: &Object, now: i64) -> bool {
    Series::of(object).current(now).is_empty()
}

/// The messages for storing `new` in place of `old`. `new` gets the server's SEQUENCE, PARTSTAT and SCHEDULE-STATUS.
pub fn change(
    old: Option<&Object>,
    new: &mut Object,
    author: &Author<'_>,
    history: &mut History,
) -> Result<Vec<Message>, Refusal> {
    let handed_over = old.and_then(|old| quirk_handed_to_client(old, new, author));
    let old = handed_over.as_ref().or(old);
    let (old, role) = (old.and_then(|old| scheduled(old, author)), party::role(new, author.addresses));
    let is_over = |series: &Series<'_>| series.current(author.now).is_empty();
    if role.is_none() && old.is_none() {
        return Ok(Vec::new());
    }
    if let (Some((Role::Organizer, old)), Some(Role::Organizer)) = (&old, role) {
        keep_organizer(old.object, new);
    }
    let given = new.clone();
    for party in new.instances_mut().flat_map(party::parties_mut) {
        party.set_parameter(FORCE_SEND, None);
    }
    let given = Series::beside(&given, old.as_ref().map(|(_, old)| old));
    if is_over(&given) && old.as_ref().is_none_or(|(_, old)| is_over(old)) {
        return Ok(Vec::new());
    }
    if role.is_some() && given.is_crowded() {
        return Err(Refusal::TooManyAttendees);
    }
    if !party::has_one_organizer(given.object) {
        return Err(Refusal::SeveralOrganizers);
    }
    let messages = match (&old, role) {
        (Some((Role::Attendee, old)), _) => attendee::change(Some(old), &given, new, author, history),
        (_, Some(Role::Attendee)) => attendee::change(None, &given, new, author, history),
        (old, Some(Role::Organizer)) => organizer::change(old.as_ref().map(|it| &it.1), &given, new, author, history),
        (Some((Role::Organizer, old)), None) => organizer::removal(old, author, history),
        (None, None) => Ok(Vec::new()),
    };
    history.trim();
    messages
}

/// The messages for deleting `old`. An attendee declines only with `is_replying`.
pub fn removal(
    old: &Object,
    is_replying: bool,
    author: &Author<'_>,
    history: &mut History,
) -> Result<Vec<Message>, Refusal> {
    match scheduled(old, author) {
        Some((Role::Organizer, old)) => organizer::removal(&old, author, history),
        Some((Role::Attendee, old)) if is_replying => Ok(attendee::removal(&old, author, history)),
        _ => Ok(Vec::new()),
    }
}

/// `old` as if the client had always served the attendees whom it serves in `new`. RFC 6638 section 3.2.1.2 would
/// cancel the meeting for them, but Outlook CalDav Synchronizer sets SCHEDULE-AGENT=CLIENT whenever it saves.
fn quirk_handed_to_client(old: &Object, new: &Object, author: &Author<'_>) -> Option<Object> {
    let lines = || new.instances().flat_map(|instance| instance.all("ATTENDEE"));
    let mut handed = BTreeSet::from_iter(lines().filter(|line| !party::is_served(line)).filter_map(party::address));
    for address in lines().filter(|line| party::is_served(line)).filter_map(party::address) {
        handed.remove(&address);
    }
    if handed.is_empty() || party::role(old, author.addresses) != Some(Role::Organizer) {
        return None;
    }

    let mut old = old.clone();
    for line in old.instances_mut().flat_map(|instance| instance.all_mut("ATTENDEE")) {
        if party::address(line).is_some_and(|address| handed.contains(&address)) {
            line.set_parameter(AGENT, Some("CLIENT"));
        }
    }
    Some(old)
}

/// An import may have stored what a PUT refuses. Nothing was sent for that, and it can be mended or deleted.
fn scheduled<'a>(stored: &'a Object, author: &Author<'_>) -> Option<(Role, Series<'a>)> {
    let (role, series) = (party::role(stored, author.addresses)?, Series::of(stored));
    (!series.is_crowded() && party::has_one_organizer(stored)).then_some((role, series))
}

/// Attendees take updates only from the address that invited them, and clients write whichever alias they prefer.
fn keep_organizer(old: &Object, new: &mut Object) {
    let (Some(kept), Some(given)) = (party::organizer(old), party::organizer(new)) else { return };
    for line in new.instances_mut().flat_map(|instance| instance.all_mut("ORGANIZER")) {
        if kept != given && party::address(line).is_some_and(|address| address == given) {
            line.set_value(&format!("mailto:{kept}"));
        }
    }
}
