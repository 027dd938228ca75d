//! The organiser and the attendees of an object: their addresses, their answers, and who schedules for them.

use crate::content::{Component, Property};
use crate::limits::ical::CALENDAR_ADDRESS_BYTES_MAX;
use crate::object::{ComponentKind, Object};
use std::collections::BTreeSet;

pub(super) const NEEDS_ACTION: &str = "NEEDS-ACTION";
pub(super) const DECLINED: &str = "DECLINED";
const ANSWERS: [&str; 6] = ["ACCEPTED", DECLINED, "TENTATIVE", "DELEGATED", "COMPLETED", "IN-PROCESS"];

/// RFC 6638 section 7. They never travel in a message.
pub(super) const AGENT: &str = "SCHEDULE-AGENT";
pub(super) const FORCE_SEND: &str = "SCHEDULE-FORCE-SEND";
pub(super) const STATUS: &str = "SCHEDULE-STATUS";

/// Values of [`STATUS`] (RFC 6638 section 3.2.9).
pub(super) const SENT: &str = "1.1";
pub(super) const INVALID_USER: &str = "3.7";
const FORBIDDEN: &str = "3.8";

/// What a user is in a scheduling object resource (RFC 6638 section 3.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Organizer,
    Attendee,
}

/// The mail address of an ORGANIZER or ATTENDEE, in lower case. Apple's programs put it into the parameter EMAIL if
/// the value is another URI, and some programs leave out `mailto:`.
pub fn address(party: &Property) -> Option<String> {
    let value = party.value().trim();
    let address = match value.split_once(':') {
        Some((scheme, address)) if scheme.eq_ignore_ascii_case("mailto") => address,
        None if value.contains('@') => value,
        _ => party.parameter("EMAIL")?,
    };
    (address.contains('@') && address.len() <= CALENDAR_ADDRESS_BYTES_MAX).then(|| address.trim().to_lowercase())
}

/// The address of the first ORGANIZER.
pub fn organizer(object: &Object) -> Option<String> {
    organizer_line(object).and_then(address)
}

/// That address, and the one in its parameter EMAIL. iCloud invites under a token, and cancels under either.
pub fn organizer_names(object: &Object) -> Vec<String> {
    let email = organizer_line(object).and_then(|line| line.parameter("EMAIL")).map(|it| it.trim().to_lowercase());
    organizer(object).into_iter().chain(email).collect()
}

/// The addresses of the attendees of all instances.
pub fn attendees(object: &Object) -> BTreeSet<String> {
    object.instances().flat_map(|instance| instance.all("ATTENDEE")).filter_map(address).collect()
}

/// The role of the user with these addresses; `None` if the object is not scheduled for that user.
pub fn role(object: &Object, addresses: &[String]) -> Option<Role> {
    let organizer = organizer(object).filter(|_| is_schedulable(object))?;
    if addresses.contains(&organizer) {
        return Some(Role::Organizer);
    }
    let attendees = attendees(object);
    addresses.iter().any(|address| attendees.contains(address)).then_some(Role::Attendee)
}

/// The one of these addresses by which the user has their [`role`].
pub fn acting_as(object: &Object, addresses: &[String]) -> Option<String> {
    match role(object, addresses)? {
        Role::Organizer => organizer(object),
        Role::Attendee => attendees(object).into_iter().find(|address| addresses.contains(address)),
    }
}

/// Corrects the SCHEDULE-STATUS of those whose message was held back, since its sender may not send it.
pub fn mark_forbidden(object: &mut Object, recipients: &BTreeSet<String>) {
    for party in object.instances_mut().flat_map(parties_mut) {
        if party.parameter(STATUS) == Some(SENT) && address(party).is_some_and(|it| recipients.contains(&it)) {
            party.set_parameter(STATUS, Some(FORBIDDEN));
        }
    }
}

/// A user's addresses, with the sub-address (RFC 5233) by which `object` invites them if it names none of the others.
/// That may be another account's name, so it must never count as a proof of who has sent a message.
pub fn invited_as(object: &Object, addresses: &[String]) -> Vec<String> {
    let mut all = addresses.to_vec();
    if let Some(organizer) = organizer(object).filter(|_| role(object, addresses).is_none()) {
        let is_own = |address: &String| plain(address).is_some_and(|plain| addresses.contains(&plain));
        all.extend(attendees(object).into_iter().find(|address| *address != organizer && is_own(address)));
    }
    all
}

/// `None` unless it has a sub-address.
fn plain(address: &str) -> Option<String> {
    let (local, domain) = address.rsplit_once('@')?;
    Some(format!("{}@{domain}", local.split_once('+')?.0))
}

pub(super) fn is_schedulable(object: &Object) -> bool {
    matches!(object.kind, ComponentKind::Event | ComponentKind::Todo)
}

pub(super) fn organizer_line(object: &Object) -> Option<&Property> {
    object.instances().find_map(|instance| instance.property("ORGANIZER"))
}

/// Instances without an ORGANIZER do not count.
pub(super) fn has_one_organizer(object: &Object) -> bool {
    let all = object.instances().flat_map(|instance| instance.all("ORGANIZER"));
    all.map(address).collect::<BTreeSet<_>>().len() <= 1
}

pub(super) fn parties_mut(instance: &mut Component) -> impl Iterator<Item = &mut Property> {
    instance.properties.iter_mut().filter(|property| property.is("ORGANIZER") || property.is("ATTENDEE"))
}

/// PARTSTAT. An unknown value counts as NEEDS-ACTION (RFC 5545 section 3.2.12).
pub(super) fn answer(attendee: &Property) -> &'static str {
    let written = attendee.parameter("PARTSTAT").unwrap_or_default();
    ANSWERS.into_iter().find(|answer| answer.eq_ignore_ascii_case(written)).unwrap_or(NEEDS_ACTION)
}

pub(super) fn set_answer(attendee: &mut Property, partstat: &str) {
    if answer(attendee) != partstat {
        attendee.set_parameter("PARTSTAT", Some(partstat));
    }
}

/// Whether the server sends the messages to this party.
pub(super) fn is_served(party: &Property) -> bool {
    party.parameter(AGENT).is_none_or(|agent| agent.eq_ignore_ascii_case("SERVER"))
}

pub(super) fn is_forced(party: &Property, method: &str) -> bool {
    party.parameter(FORCE_SEND).is_some_and(|forced| forced.eq_ignore_ascii_case(method))
}
