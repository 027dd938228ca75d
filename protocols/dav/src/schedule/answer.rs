//! Answers an invitation that a user has opened in their mail. Anyone may have written it, so it can add an
//! event, but changes a stored one only if the user asks for that, and only as the same organiser's update could.

use super::{copies, imip, operation};
use crate::collection;
use crate::context::{Context, Person};
use crate::error::Error;
use crate::plan::{Plan, new_id};
use crate::request::Headers;
use crate::resource::Details;
use crate::store::Store;
use protocols_ical::content::{Component, Property};
use protocols_ical::itip::{self, History, Incoming, is_cancelled};
use protocols_ical::object::Object;
use protocols_ical::time::Time;
use protocols_ical::zone::Zones;
use std::collections::BTreeMap;

#[derive(Debug, PartialEq, Eq)]
pub enum Answered {
    /// The id of the event's resource, and the address that has answered.
    Recorded { id: Vec<u8>, address: String },
    /// The account has another event or version under the UID. Nothing is planned.
    Mismatch,
    /// The invitation would change the stored event, which the user has not allowed. Nothing is planned.
    Changed,
}

/// What the user has chosen.
#[derive(Clone, Copy)]
pub struct Choice<'a> {
    pub address: &'a str,
    pub is_masked: bool,
    /// A PARTSTAT.
    pub status: &'a str,
    /// Whether the invitation may update the stored event.
    pub replaces: bool,
    /// The invitation's authenticated sender, whose updates apply from now on.
    pub inviter: Option<&'a str>,
}

/// Adds to `plan` the PARTSTAT `status` and its REPLY, unless the event has that answer already. The owner may send
/// from `address`, which becomes an attendee if it is none. Unless it is a mask, an invited one takes its place.
pub fn answer(
    store: &dyn Store,
    context: &Context,
    invitation: &Incoming,
    Choice { address, is_masked, status, replaces, inviter }: Choice<'_>,
    plan: &mut Plan,
) -> Result<Answered, Error> {
    let calendars = collection::writable(store)?;
    let own = [context.owner.addresses.as_slice(), &[address.to_owned()]].concat();
    if itip::organizer(&invitation.object).is_none_or(|it| own.contains(&it) || !imip::is_deliverable(context, &it)) {
        return Err(refused("No answer can be sent to the organiser."));
    }

    let (found, is_taken) =
        copies::find(store, &calendars, &invitation.object.uid, |it| invitation.concerns(it, &own))?;
    let mut invitation = invitation.clone();
    if let Some(found) = &found {
        invitation.align(&found.object);
    }
    let message = &invitation.object;
    let mut replaced = None;
    let (calendar, mut object, address) = match &found {
        Some(found) => {
            // Another address would tell the organiser more than they know.
            let (invited, details) = (itip::attendees(&found.object), Details::of(&found.stored));
            let known = details.own_addresses(&found.object, &context.owner.addresses);
            let known = known.into_iter().find(|own| invited.contains(own)).filter(|_| !invited.contains(address));
            if is_masked && known.is_some() {
                return Ok(Answered::Mismatch);
            }
            let address = known.unwrap_or_else(|| address.to_owned());
            if !is_shown_by(&found.object, message) {
                let own = [own.as_slice(), std::slice::from_ref(&address)].concat();
                let update = invitation.apply_to(Some(&found.object), &own, &History(details.replies));
                match update.ok().filter(|update| is_shown_by(&update.object, message)) {
                    Some(update) if replaces => replaced = Some(update.object),
                    Some(_) => return Ok(Answered::Changed),
                    None => return Ok(Answered::Mismatch),
                }
            }
            (found.calendar, replaced.as_ref().unwrap_or(&found.object).clone(), address)
        }
        None if !is_taken => {
            let mut invitation = invitation.clone();
            join(&mut invitation.object, address);
            let added = invitation.apply_to(None, &own, &History::default());
            let mut object = added.map_err(|reason| refused(&format!("The event cannot be added: {reason}.")))?.object;
            let calendar = copies::place(store, &calendars, &mut object, &own)?;
            (calendar.ok_or_else(|| refused("No calendar takes this event."))?, object, address.to_owned())
        }
        None => return Ok(Answered::Mismatch),
    };
    join(&mut object, &address);
    // Who merely forwards a stored meeting gains no right to it.
    let is_source = found.is_none() || replaced.is_some();
    let inviter = inviter.filter(|it| is_source && itip::organizer_names(&object).iter().all(|name| name != it));
    let has_changed = record(&mut object, message, &address, status) || replaced.is_some();
    match &found {
        Some(found) if !has_changed => return Ok(Answered::Recorded { id: found.stored.id.clone(), address }),
        Some(_) => {}
        None => copies::rely_on_absence(&calendars, calendar, plan),
    }
    // With only this address, no other one of the user answers.
    let name = context.owner.name_as(&address).unwrap_or_default().to_owned();
    let owner = Person { name, addresses: vec![address.clone()], ..context.owner.clone() };
    let context = Context { owner, ..context.clone() };
    // The update is the organiser's change. Only the answer is the attendee's.
    let old = found.as_ref().map(|it| (&it.stored, replaced.as_ref().unwrap_or(&it.object)));
    let mut scheduled = operation::put(store, &context, calendar, old, &object, &Headers::default(), plan)?;
    if let Some(inviter) = inviter {
        let mut history = History(scheduled.details.replies);
        history.note_inviter(inviter);
        scheduled.details.replies = history.0;
    }
    let (object, stored) = (scheduled.object.unwrap_or(object), old.map(|(stored, _)| stored));
    let name = stored.map_or_else(|| format!("{}.ics", new_id(store)), |stored| stored.resource.name.clone());
    plan.put_event(store, calendar, &name, stored, &object, copies::readable(&object)?, &scheduled.details)?;
    let id = plan.transaction.resources.last().map(|change| change.id.clone()).ok_or(Error::Unavailable)?;
    Ok(Answered::Recorded { id, address })
}

/// Whether `stored` has the series of `message`, or else each of its occurrences: at the same time, not cancelled
/// and not older.
fn is_shown_by(stored: &Object, message: &Object) -> bool {
    let (stored_zones, zones) = (Zones::of(&stored.calendar), Zones::of(&message.calendar));
    let known = BTreeMap::from_iter(stored.instances().map(|it| (instant(it, "RECURRENCE-ID", &stored_zones), it)));
    let sequence = |it: &Component| it.value("SEQUENCE").and_then(|text| text.trim().parse::<u32>().ok()).unwrap_or(0);
    let is_known = |shown: &Component| {
        known.get(&instant(shown, "RECURRENCE-ID", &zones)).copied().is_some_and(|known| {
            instant(known, "DTSTART", &stored_zones) == instant(shown, "DTSTART", &zones)
                && sequence(known) >= sequence(shown)
                && !is_cancelled(known)
        })
    };
    match message.master() {
        Some(master) => is_known(master),
        None => message.instances().all(is_known),
    }
}

/// Adds the line of a user who was invited through a list.
fn join(object: &mut Object, address: &str) {
    if !itip::attendees(object).contains(address) {
        let line = Property::new("ATTENDEE", &format!("mailto:{address}"));
        object.instances_mut().for_each(|instance| instance.properties.push(line.clone()));
    }
}

/// Answers the whole series if `message` has it, or else its occurrences. Returns whether an answer has changed.
fn record(object: &mut Object, message: &Object, address: &str, status: &str) -> bool {
    let (zones, message_zones) = (Zones::of(&object.calendar), Zones::of(&message.calendar));
    let named = Vec::from_iter(message.instances().map(|it| instant(it, "RECURRENCE-ID", &message_zones)));
    let mut has_changed = false;
    for instance in object.instances_mut() {
        let is_named = named.contains(&None) || named.contains(&instant(instance, "RECURRENCE-ID", &zones));
        if !is_named || is_cancelled(instance) {
            continue;
        }
        for line in instance.all_mut("ATTENDEE").filter(|line| itip::address(line).as_deref() == Some(address)) {
            has_changed |= !line.parameter("PARTSTAT").is_some_and(|old| old.eq_ignore_ascii_case(status));
            line.set_parameter("PARTSTAT", Some(status));
        }
    }
    // A client that mails its own answers has kept the server from sending any.
    for organizer in object.instances_mut().flat_map(|instance| instance.all_mut("ORGANIZER")) {
        organizer.set_parameter("SCHEDULE-AGENT", None);
    }
    has_changed
}

fn instant(instance: &Component, name: &str, zones: &Zones) -> Option<i64> {
    Some(zones.resolve(&Time::of(instance.property(name)?)?))
}

fn refused(text: &str) -> Error {
    Error::Status(403, text.to_owned())
}
