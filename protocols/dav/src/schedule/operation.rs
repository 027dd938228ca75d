//! The scheduling that goes with storing or deleting an event (RFC 6638 section 3.2), in the name of the calendar's
//! owner. The caller has checked If-Schedule-Tag-Match, and stores or removes the resource itself.

use super::{copies, imip, seconds};
use crate::collection::{self, Collection};
use crate::context::Context;
use crate::error::Error;
use crate::path::{Path, Service, User};
use crate::plan::Plan;
use crate::request::Headers;
use crate::resource::Details;
use crate::store::Store;
use crate::write::deleted;
use crate::xml::Name;
use model::mailbox::dav::Stored;
use protocols_ical::itip::{self, Author, History, Message, Refusal, Role};
use protocols_ical::object::Object;
use std::collections::BTreeSet;

/// Begins the name of a [`History`] entry for a guest of the calendar who has listed themselves as an attendee, and
/// has got no mail about the meeting since.
const UNMAILED: &str = "unmailed ";

#[derive(Clone, Debug)]
pub struct Scheduled {
    /// What to store, if the server has changed it. A PUT then returns no ETag (RFC 4791 section 5.3.4).
    pub object: Option<Object>,
    pub details: Details,
}

/// Adds to `plan` the mail for storing `new` in place of `old`.
pub fn put(
    store: &dyn Store,
    context: &Context,
    collection: &Collection,
    old: Option<(&Stored, &Object)>,
    new: &Object,
    headers: &Headers,
    plan: &mut Plan,
) -> Result<Scheduled, Error> {
    let mut details = old.map(|(stored, _)| Details::of(stored)).unwrap_or_default();
    let old = old.map(|(_, object)| object).filter(|old| old.uid == new.uid);
    let addresses = &context.owner.addresses;
    let mut own = match old {
        Some(old) => sending_addresses(store, &details, old, addresses)?,
        None => addresses.clone(),
    };
    let former = old.and_then(|old| former_address(&details, old, &own));
    // Who names a present address as organiser invites anew, from that address.
    let is_taken_over = former.is_some() && itip::role(new, addresses) == Some(Role::Organizer);
    own.extend(former.clone().filter(|_| !is_taken_over));
    let mut object = match old {
        Some(old) if headers.if_schedule_tag_match.is_some() => itip::merge(old, new, &own).ok_or_else(unseen)?,
        _ => new.clone(),
    };
    invite_as_owner(context, old, &mut object);
    let own = itip::invited_as(&object, &own);
    let (own, now) = (own.as_slice(), seconds(context.now));
    let is_scheduled = itip::role(&object, own).is_some();
    let mut history = History(std::mem::take(&mut details.replies));
    if is_scheduled && old.is_none_or(|old| itip::role(old, own).is_none()) && !itip::is_past(&object, now) {
        check_unique(store, context, collection, &object, plan)?;
    }
    if is_scheduled && let Some(version) = deleted::last_sent(store, &object.uid)? {
        history.note_sent(version);
    }
    let unmailed = unmailed_guest(context, old, &object, own, &history);
    let silent = [own, unmailed.as_slice()].concat();
    let is_deliverable = |address: &str| imip::is_deliverable(context, address);
    let author = Author { addresses: &silent, now, is_deliverable: &is_deliverable };
    let messages = match headers.schedules {
        true => itip::change(old, &mut object, &author, &mut history).map_err(refused)?,
        false => Vec::new(),
    };
    note_unmailed(&mut history, &object, &unmailed, &messages);
    let mut untold = send(store, context, headers, &messages, former.as_deref(), plan)?;
    if let Some(old) = old.filter(|old| is_taken_over && itip::organizer(old) == former && !itip::is_past(old, now)) {
        let invited = itip::attendees(&object);
        let is_dropped = |it: &String| !invited.contains(it) && !own.contains(it) && former.as_ref() != Some(it);
        untold.extend(itip::attendees(old).into_iter().filter(is_dropped));
    }
    itip::mark_forbidden(&mut object, &untold);
    plan.messages.extend(former.and_then(|former| imip::notice(store, context, &object, "changed", &former, &untold)));
    details.scheduled_as = itip::acting_as(&object, own);
    let object = (object != *new).then_some(object);
    object.as_ref().map(copies::readable).transpose()?;
    details.schedule_tag = is_scheduled.then(|| store.random());
    details.replies = history.0;
    Ok(Scheduled { object, details })
}

/// Adds to `plan` the mail for deleting `old`.
pub fn delete(
    store: &dyn Store,
    context: &Context,
    collection: &Collection,
    (stored, object): (&Stored, &Object),
    headers: &Headers,
    plan: &mut Plan,
) -> Result<(), Error> {
    if !headers.schedules {
        return Ok(());
    }
    let mut own = sending_addresses(store, &Details::of(stored), object, &context.owner.addresses)?;
    let former = former_address(&Details::of(stored), object, &own);
    own.extend(former.clone());
    let (own, now) = (own.as_slice(), seconds(context.now));
    let is_deliverable = |address: &str| imip::is_deliverable(context, address);
    let mut history = History(Details::of(stored).replies);
    let silent = [own, unmailed_guest(context, Some(object), object, own, &history).as_slice()].concat();
    let author = Author { addresses: &silent, now, is_deliverable: &is_deliverable };
    let messages = itip::removal(object, headers.schedule_reply, &author, &mut history).map_err(refused)?;
    let is_invited = itip::role(object, own) == Some(Role::Attendee) && !itip::is_past(object, now);
    if messages.is_empty() && !is_invited {
        return Ok(());
    }
    // An import or a restore can make a second copy, with which the meeting goes on.
    let others = others(store, collection)?;
    let is_same = |other: &Object| itip::organizer(other) == itip::organizer(object);
    if copies::find(store, &others, &object.uid, is_same)?.0.is_some() {
        copies::rely_on_absence(&others, collection, plan);
        return Ok(());
    }
    deleted::note(store, &object.uid, history.sent(), plan)?;
    let untold = send(store, context, headers, &messages, former.as_deref(), plan)?;
    plan.messages.extend(former.and_then(|former| imip::notice(store, context, object, "deleted", &former, &untold)));
    Ok(())
}

/// Whether the account has lately deleted a meeting of this UID that was not over.
pub fn was_deleted(store: &dyn Store, object: &Object) -> Result<bool, Error> {
    Ok(deleted::last_sent(store, &object.uid)?.is_some())
}

/// The addresses of a guest who changes the owner's meeting and needs no mail about that. One who was invited has a
/// copy of their own, which only mail keeps right.
fn unmailed_guest(
    context: &Context,
    old: Option<&Object>,
    new: &Object,
    own: &[String],
    history: &History,
) -> Vec<String> {
    if !context.is_guest() || itip::role(new, own) != Some(Role::Organizer) {
        return Vec::new();
    }
    let listed = old.map(itip::attendees).unwrap_or_default();
    let is_unmailed =
        |address: &&String| !listed.contains(*address) || history.0.contains_key(&format!("{UNMAILED}{address}"));
    context.user.addresses.iter().filter(is_unmailed).cloned().collect()
}

fn note_unmailed(history: &mut History, object: &Object, unmailed: &[String], messages: &[Message]) {
    let listed = itip::attendees(object);
    for address in unmailed.iter().filter(|address| listed.contains(*address)) {
        history.0.insert(format!("{UNMAILED}{address}"), Default::default());
    }
    for address in messages.iter().flat_map(|message| &message.to) {
        history.0.remove(&format!("{UNMAILED}{address}"));
    }
}

/// The account's `addresses`, or only the mask or catch-all by which it attends `stored`, while it may send from that.
/// An answer from another address would reveal whose mask it is.
fn sending_addresses(
    store: &dyn Store,
    details: &Details,
    stored: &Object,
    addresses: &[String],
) -> Result<Vec<String>, Error> {
    let own = itip::invited_as(stored, addresses);
    if let Some(unlisted) = details.scheduled_as.as_ref().filter(|address| !own.contains(*address))
        && itip::role(stored, std::slice::from_ref(unlisted)) == Some(Role::Attendee)
        && itip::role(stored, &own) != Some(Role::Organizer)
        && store.may_send_as(unlisted)?
    {
        return Ok(vec![unlisted.clone()]);
    }
    Ok(own)
}

/// The address by which `stored` was scheduled, if the account has lost it and no other takes its place.
fn former_address(details: &Details, stored: &Object, own: &[String]) -> Option<String> {
    let former = details.scheduled_as.as_ref().filter(|address| !own.contains(*address))?;
    let role = itip::role(stored, std::slice::from_ref(former))?;
    (role == Role::Organizer || itip::role(stored, own).is_none()).then(|| former.clone())
}

/// Adds the messages to `plan`, except those from a `former` address, whose recipients it returns.
fn send(
    store: &dyn Store,
    context: &Context,
    headers: &Headers,
    messages: &[Message],
    former: Option<&str>,
    plan: &mut Plan,
) -> Result<BTreeSet<String>, Error> {
    let mut untold = BTreeSet::new();
    for message in messages {
        if former == Some(message.from.as_str()) {
            untold.extend(message.to.iter().cloned());
        } else {
            plan.messages.push(imip::mail(store, context, headers, message)?);
        }
    }
    Ok(untold)
}

/// A guest's client names its own user as organiser. The replies must reach this calendar, so the owner invites.
fn invite_as_owner(context: &Context, old: Option<&Object>, new: &mut Object) {
    let owner = &context.owner;
    let Some(guest) = itip::organizer(new).filter(|it| context.is_guest() && context.user.addresses.contains(it))
    else {
        return;
    };
    let is_foreign = old.and_then(itip::organizer).is_some_and(|organizer| !owner.addresses.contains(&organizer));
    if is_foreign || itip::is_past(new, seconds(context.now)) {
        return;
    }
    let mut organizer = context.organizer();
    organizer.set_parameter("SENT-BY", Some(&format!("mailto:{guest}")));
    for instance in new.instances_mut() {
        instance.set(organizer.clone());
    }
}

/// RFC 6638 section 3.2.4.1.
fn check_unique(
    store: &dyn Store,
    context: &Context,
    collection: &Collection,
    object: &Object,
    plan: &mut Plan,
) -> Result<(), Error> {
    let others = others(store, collection)?;
    let is_scheduled = |other: &Object| itip::role(other, &itip::invited_as(other, &context.owner.addresses)).is_some();
    let (Some(found), _) = copies::find(store, &others, &object.uid, is_scheduled)? else {
        copies::rely_on_absence(&others, collection, plan);
        return Ok(());
    };
    let (user, segment) = (User::Id(store.account()), found.calendar.segment.clone());
    let path = Path::Resource(Service::Calendars, user, segment, found.stored.resource.name);
    Err(Error::Precondition {
        status: 403,
        name: Name::caldav("unique-scheduling-object-resource"),
        href: (!context.is_guest()).then(|| path.href()),
        text: "Another calendar has this meeting already.".to_owned(),
    })
}

fn others(store: &dyn Store, collection: &Collection) -> Result<Vec<Collection>, Error> {
    Ok(collection::writable(store)?.into_iter().filter(|other| other.id != collection.id).collect())
}

/// The client then loads the event again.
fn unseen() -> Error {
    Error::Status(412, "Too many occurrences have answers that this copy lacks.".to_owned())
}

fn refused(refusal: Refusal) -> Error {
    let name = match refusal {
        Refusal::SeveralOrganizers => "same-organizer-in-all-components",
        Refusal::AttendeeChange | Refusal::TooManyDeclines(_) => "allowed-attendee-scheduling-object-change",
        Refusal::TooManyAttendees => "max-attendees-per-instance",
        Refusal::TooManyMessages => "allowed-organizer-scheduling-object-change",
    };
    Error::precondition(403, Name::caldav(name), refusal.to_string())
}
