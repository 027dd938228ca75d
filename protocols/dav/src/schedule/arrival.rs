//! What a scheduling message that arrives by mail changes in its recipient's account (RFC 6638 section 4).

use super::copies::{self, Found};
use super::operation;
use crate::collection::{self, Collection};
use crate::context::Person;
use crate::error::Error;
use crate::limits::dav::{INBOX_MESSAGE_BYTES_MAX, INBOX_MESSAGES_MAX};
use crate::plan::{Plan, new_id};
use crate::resource::Details;
use crate::store::Store;
use model::UnixMillis;
use model::mailbox::dav::{self, Stored};
use model::mailbox::journal::Kind;
use protocols_ical::itip::{self, Answer, History, Incoming, Method, Reason, members};
use protocols_ical::object::Object;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Arrival {
    pub recipient: Person,
    /// The addresses of the authenticated author, in lower case; empty if the mail is not authenticated.
    pub sender: Vec<String>,
    /// Whether the author is a local user or a known correspondent.
    pub is_known: bool,
    /// The local lists through which the mail has come, or for a reply those that its author is on. In lower case.
    pub lists: Vec<String>,
    pub now: UnixMillis,
}

#[derive(Debug)]
#[allow(clippy::large_enum_variant, reason = "there is one at a time")]
pub enum Received {
    /// The plan is empty for a repeated reply, whose `others` may not have been served the first time.
    Applied {
        plan: Plan,
        others: Option<StatusUpdate>,
    },
    Ignored(Reason),
}

/// A reply that the organiser has received, for the copies of other local attendees.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StatusUpdate {
    /// The addresses of the other attendees, local or not.
    pub attendees: Vec<String>,
    uid: String,
    organizer: Option<String>,
    answers: Vec<Answer>,
}

pub(super) enum Stop {
    Ignored(Reason),
    Failed(Error),
}

impl From<Reason> for Stop {
    fn from(reason: Reason) -> Stop {
        Stop::Ignored(reason)
    }
}

impl From<Error> for Stop {
    fn from(error: Error) -> Stop {
        if error.status() == 507 { Stop::Ignored(Reason::Full) } else { Stop::Failed(error) }
    }
}

/// Plans what the iTIP message `calendar` changes. Fails only if the account cannot be read.
pub fn receive(store: &dyn Store, arrival: &Arrival, calendar: &[u8]) -> Result<Received, Error> {
    match apply(store, arrival, calendar) {
        Ok((plan, None)) if plan.is_empty() => Ok(Received::Ignored(Reason::Unchanged)),
        Ok((plan, others)) => Ok(Received::Applied { plan, others }),
        Err(Stop::Ignored(reason)) => Ok(Received::Ignored(reason)),
        Err(Stop::Failed(error)) => Err(error),
    }
}

/// Plans the change of one other attendee's copy, which keeps its schedule tag. The plan may be empty.
pub fn pass_on(store: &dyn Store, recipient: &Person, update: &StatusUpdate, _now: UnixMillis) -> Result<Plan, Error> {
    let (calendars, mut plan) = (collection::writable(store)?, Plan::default());
    let is_copy = |object: &Object| itip::organizer(object) == update.organizer;
    let (Some(found), _) = copies::find(store, &calendars, &update.uid, is_copy)? else { return Ok(plan) };
    let mut history = History(Details::of(&found.stored).replies);
    let own = itip::invited_as(&found.object, &recipient.addresses);
    let Some(object) = itip::pass_on(&found.object, &update.answers, &own, &mut history) else { return Ok(plan) };
    match save_answers(store, &found, &object, history, &mut plan) {
        Ok(()) | Err(Stop::Ignored(_)) => Ok(plan),
        Err(Stop::Failed(error)) => Err(error),
    }
}

fn apply(store: &dyn Store, arrival: &Arrival, calendar: &[u8]) -> Result<(Plan, Option<StatusUpdate>), Stop> {
    let (mut message, own) = (Incoming::parse(calendar)?, arrival.recipient.addresses.as_slice());
    if arrival.sender.is_empty() {
        return Err(Reason::NotAuthenticated.into());
    }
    let (calendars, mut plan) = (collection::writable(store)?, Plan::default());
    let (found, is_taken) = copies::find(store, &calendars, &message.object.uid, |it| message.concerns(it, own))?;
    let is_own = itip::organizer(&message.object).is_some_and(|organizer| own.contains(&organizer));
    if let Some(found) = &found {
        message.align(&found.object);
    }
    if message.method != Method::Reply {
        join_through_list(arrival, &mut message.object, found.as_ref().map(|found| &found.object));
    }

    let mut others = None;
    match (message.method, found) {
        (Method::Reply, Some(found)) => others = answer(store, arrival, &message, &found, &mut plan)?,
        (Method::Reply, None) => return Err(Reason::UnknownEvent.into()),
        (_, Some(found)) => update(store, arrival, &message, &found, &mut plan)?,
        _ if is_own => return Err(Reason::OwnEvent.into()),
        _ if is_taken => return Err(Reason::NotOrganizer.into()),
        _ if !arrival.is_known => return Err(Reason::Stranger.into()),
        (Method::Cancel, None) if operation::was_deleted(store, &message.object)? => return Err(Reason::Deleted.into()),
        _ => create(store, arrival, &message, &calendars, &mut plan)?,
    }
    if !plan.is_empty() && message.object.calendar.size() <= INBOX_MESSAGE_BYTES_MAX {
        keep_in_inbox(store, &message.object, &mut plan).map_err(Stop::Failed)?;
    }
    Ok((plan, others))
}

/// Who is invited in person stays so, whatever becomes of the list.
fn join_through_list(arrival: &Arrival, message: &mut Object, stored: Option<&Object>) {
    let Person { address, addresses, .. } = &arrival.recipient;
    let is_named = |object: &Object| {
        let mut own = itip::invited_as(object, addresses).into_iter();
        own.any(|own| itip::attendees(object).contains(&own) && members::list_of(object, &own).is_none())
    };
    if !arrival.lists.is_empty() && !is_named(message) && !stored.is_some_and(is_named) {
        members::join(message, address, &arrival.lists);
    }
}

/// Stores what the organiser's message makes of a copy, on the user's word.
pub(super) fn replace(store: &dyn Store, found: &Found<'_>, object: &Object, plan: &mut Plan) -> Result<(), Error> {
    let details = Details { schedule_tag: Some(store.random()), ..Details::of(&found.stored) };
    let (name, bytes) = (&found.stored.resource.name, copies::readable(object)?);
    plan.put_event(store, found.calendar, name, Some(&found.stored), object, bytes, &details)
}

fn create(
    store: &dyn Store,
    arrival: &Arrival,
    message: &Incoming,
    calendars: &[Collection],
    plan: &mut Plan,
) -> Result<(), Stop> {
    let own = arrival.recipient.addresses.as_slice();
    let mut object = message.update(None, &arrival.sender, own, &History::default())?.object;
    let calendar = copies::place(store, calendars, &mut object, own)?.ok_or(Reason::Full)?;
    copies::rely_on_absence(calendars, calendar, plan);
    let scheduled_as = itip::acting_as(&object, &itip::invited_as(&object, &arrival.recipient.addresses));
    let details = Details { schedule_tag: Some(store.random()), scheduled_as, ..Details::default() };
    save(store, calendar, None, &object, &details, plan)
}

fn update(
    store: &dyn Store,
    arrival: &Arrival,
    message: &Incoming,
    found: &Found<'_>,
    plan: &mut Plan,
) -> Result<(), Stop> {
    let mut details = Details::of(&found.stored);
    let history = History(details.replies.clone());
    let mut own = arrival.recipient.addresses.clone();
    own.extend(details.scheduled_as.clone().filter(|address| itip::organizer(&found.object).as_ref() != Some(address)));
    let update = message.update(Some(&found.object), &arrival.sender, &own, &history)?;
    if update.is_significant {
        details.schedule_tag = Some(store.random());
    }
    save(store, found.calendar, Some(&found.stored), &update.object, &details, plan)
}

fn answer(
    store: &dyn Store,
    arrival: &Arrival,
    message: &Incoming,
    found: &Found<'_>,
    plan: &mut Plan,
) -> Result<Option<StatusUpdate>, Stop> {
    let mut history = History(Details::of(&found.stored).replies);
    // The members of an invited list answer under their own addresses.
    let mut stored = found.object.clone();
    if let Some(member) = message.respondent().filter(|member| arrival.sender.contains(member)) {
        members::join(&mut stored, &member, &arrival.lists);
    }
    let (object, answers) = message.answer(&stored, &arrival.sender, &mut history)?;
    save_answers(store, found, &object, history, plan)?;

    let is_other =
        |address: &String| !arrival.sender.contains(address) && !arrival.recipient.addresses.contains(address);
    let attendees = Vec::from_iter(itip::attendees(&object).into_iter().filter(is_other));
    let update = StatusUpdate { attendees, organizer: itip::organizer(&object), uid: object.uid, answers };
    Ok(Some(update).filter(|update| !update.attendees.is_empty()))
}

/// A newer reply is recorded even if it says the same, so that one which it has overtaken is outdated.
pub(super) fn save_answers(
    store: &dyn Store,
    found: &Found<'_>,
    object: &Object,
    history: History,
    plan: &mut Plan,
) -> Result<(), Stop> {
    let mut details = Details::of(&found.stored);
    if *object == found.object && history.0 == details.replies {
        return Ok(());
    }
    if itip::attendees(object) != itip::attendees(&found.object) {
        // Or a client that has not seen the new attendee would remove them.
        details.schedule_tag = Some(store.random());
    }
    save(store, found.calendar, Some(&found.stored), object, &Details { replies: history.0, ..details }, plan)
}

fn save(
    store: &dyn Store,
    collection: &Collection,
    old: Option<&Stored>,
    object: &Object,
    details: &Details,
    plan: &mut Plan,
) -> Result<(), Stop> {
    let bytes = copies::readable(object).map_err(Reason::from)?;
    let name = old.map_or_else(|| new_name(store), |old| old.resource.name.clone());
    Ok(plan.put_event(store, collection, &name, old, object, bytes, details)?)
}

/// The oldest messages make room.
fn keep_in_inbox(store: &dyn Store, message: &Object, plan: &mut Plan) -> Result<(), Error> {
    let (rows, account, inbox) = (store.rows(), store.account(), collection::inbox(store)?);
    if inbox.state.count >= INBOX_MESSAGES_MAX as u64 {
        // Concurrent arrivals may have filled it beyond its limit.
        let mut members = dav::members(rows, account, Kind::ITIP, &inbox.id, None, 2 * INBOX_MESSAGES_MAX)?;
        members.sort_by_key(|member| member.changed);
        for member in members.iter().take((members.len() + 1).saturating_sub(INBOX_MESSAGES_MAX)) {
            if let Some(stored) = dav::resource(rows, account, Kind::ITIP, &member.id)? {
                plan.remove(&inbox, &stored);
            }
        }
    }
    plan.put_event(store, &inbox, &new_name(store), None, message, message.write().into(), &Details::default())
}

fn new_name(store: &dyn Store) -> String {
    format!("{}.ics", new_id(store))
}
