//! Compares the calendar part of a mail with the user's calendars, and takes the step that is missing.
//!
//! Delivery changes a calendar only for a sender with a proof and a right. Everything else waits in the mail: an update
//! from a booking system, the answer from an attendee's other address, a ticket. The user decides about those, so no
//! step here asks who has sent it.

use super::arrival::{self, Stop};
use super::copies::{self, Found};
use super::proposal::Proposal;
use super::published;
use crate::collection::{self, Collection};
use crate::context::Context;
use crate::error::Error;
use crate::plan::Plan;
use crate::resource::Details;
use crate::store::Store;
use protocols_ical::attached::{Attached, PUBLISH};
use protocols_ical::itip::{self, History, Incoming, Method, Reason};
use protocols_ical::object::Object;
use protocols_ical::recurrence::{self, Budget};
use protocols_ical::time::Time;
use protocols_ical::zone::Zones;
use serde::Serialize;

/// What the calendars have, beside the mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Standing {
    Absent,
    Same,
    Differs,
    /// A later version or answer.
    Newer,
    /// The event is off, and the mail does not say so.
    Cancelled,
    /// Somebody else's event has the UID.
    Other,
    Unreadable,
}

/// What [`apply`] would do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Missing {
    Add,
    Update,
    Remove,
    Record,
    Reschedule,
}

#[derive(Debug)]
pub struct Inspection {
    pub standing: Standing,
    pub step: Option<Missing>,
    pub event: Option<Counterpart>,
    /// Whether the authenticated sender is one who may ask for the step.
    pub is_sender_trusted: bool,
}

/// The stored event that a mail is about.
#[derive(Debug)]
pub struct Counterpart {
    pub id: Vec<u8>,
    pub object: Object,
    /// If the mail is about one occurrence, which the event has.
    pub recurrence_id: Option<Time>,
}

/// How the user wants the step taken.
#[derive(Clone, Debug, Default)]
pub struct Wishes {
    /// The id of the calendar for new events.
    pub calendar: Option<String>,
    /// The attendee whose answer a reply is, in lower case.
    pub attendee: Option<String>,
    /// Refuses a proposed time.
    pub declines: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Applied {
    Done,
    /// Another plan must follow this one.
    Partly,
    /// There is no step, and the calendar does not have what the mail says.
    Mismatch,
}

/// A step with what it needs.
enum Step {
    Publish(Missing),
    Replace(Missing, Box<Object>),
    Record(Box<Incoming>),
    Reschedule(Box<Proposal>),
}

struct Comparison<'a> {
    standing: Standing,
    found: Option<Found<'a>>,
    step: Option<Step>,
    /// The addresses that may ask for the step.
    trusted: Vec<String>,
    /// The original start of the one occurrence that the mail is about.
    occurrence: Option<i64>,
}

/// `sender` is the mail's authenticated author.
pub fn inspect(
    store: &dyn Store,
    context: &Context,
    attached: &Attached,
    sender: Option<&str>,
) -> Result<Inspection, Error> {
    let calendars = collection::writable(store)?;
    let Comparison { standing, found, step, trusted, occurrence } =
        compare(store, context, &calendars, attached, sender)?;

    let step = step.map(|step| match step {
        Step::Publish(missing) | Step::Replace(missing, _) => missing,
        Step::Record(_) => Missing::Record,
        Step::Reschedule(_) => Missing::Reschedule,
    });
    let event = found.map(|Found { stored, object, .. }| {
        let recurrence_id = occurrence.and_then(|instant| itip::occurrence_at(&object, instant));
        Counterpart { id: stored.id, object, recurrence_id }
    });
    let is_sender_trusted = sender.is_some_and(|sender| trusted.iter().any(|address| address == sender));
    Ok(Inspection { standing, step, event, is_sender_trusted })
}

/// Adds the step to `plan`. Only a proposed time causes mail.
pub fn apply(
    store: &dyn Store,
    context: &Context,
    attached: &Attached,
    sender: Option<&str>,
    wishes: &Wishes,
    plan: &mut Plan,
) -> Result<Applied, Error> {
    let calendars = collection::writable(store)?;
    let Comparison { standing, found, step, .. } = compare(store, context, &calendars, attached, sender)?;

    match (step, found) {
        (Some(Step::Publish(_)), _) => return published::apply(store, &calendars, attached, wishes, plan),
        (Some(Step::Replace(_, object)), Some(found)) => arrival::replace(store, &found, &object, plan)?,
        (Some(Step::Record(reply)), Some(found)) => record(store, &found, &reply, wishes.attendee.as_deref(), plan)?,
        (Some(Step::Reschedule(proposal)), Some(found)) if wishes.declines => {
            proposal.decline(store, context, &found, plan)?;
        }
        (Some(Step::Reschedule(proposal)), Some(found)) => proposal.accept(store, context, &found, plan)?,
        _ if standing == Standing::Same || (standing == Standing::Newer && wishes.declines) => {}
        _ => return Ok(Applied::Mismatch),
    }
    Ok(Applied::Done)
}

impl<'a> Comparison<'a> {
    fn of(standing: Standing, found: Option<Found<'a>>) -> Comparison<'a> {
        Comparison { standing, found, step: None, trusted: Vec::new(), occurrence: None }
    }
}

fn compare<'a>(
    store: &dyn Store,
    context: &Context,
    calendars: &'a [Collection],
    attached: &Attached,
    sender: Option<&str>,
) -> Result<Comparison<'a>, Error> {
    let own = &context.owner.addresses;
    // Some booking systems write REQUEST without an organiser, or with the customer in that role.
    let is_uninvited = |object: &Object| itip::organizer(object).is_none_or(|organizer| own.contains(&organizer));
    if attached.method == PUBLISH || (attached.method == "REQUEST" && attached.objects.iter().all(is_uninvited)) {
        let (standing, missing, found) = published::compare(store, calendars, attached)?;
        return Ok(Comparison { step: missing.map(Step::Publish), ..Comparison::of(standing, found) });
    }
    if let Some(proposal) = Proposal::of(attached, sender) {
        return compare_proposal(store, own, calendars, proposal);
    }

    let Ok(mut message) = Incoming::of(attached) else { return Ok(Comparison::of(Standing::Unreadable, None)) };
    let (found, is_taken) = copies::find(store, calendars, &message.object.uid, |it| message.concerns(it, own))?;
    let Some(found) = found else {
        let is_users_own = is_uninvited(&message.object) != (message.method == Method::Reply);
        let standing = match (is_taken, is_users_own) {
            (false, _) => Standing::Absent,
            (true, true) => Standing::Newer,
            (true, false) => Standing::Other,
        };
        return Ok(Comparison { trusted: itip::organizer_names(&message.object), ..Comparison::of(standing, None) });
    };

    message.align(&found.object);
    let (details, occurrence) = (Details::of(&found.stored), itip::sole_occurrence(&message.object, &found.object));
    let (standing, step, trusted) = match message.method {
        Method::Reply => compare_reply(&found.object, message, History(details.replies)),
        _ => compare_update(
            &found.object,
            &message,
            &details.own_addresses(&found.object, own),
            History(details.replies),
        ),
    };
    Ok(Comparison { standing, found: Some(found), step, trusted, occurrence })
}

fn compare_update(
    stored: &Object,
    message: &Incoming,
    own: &[String],
    history: History,
) -> (Standing, Option<Step>, Vec<String>) {
    let is_cancel = message.method == Method::Cancel;
    let (standing, step) = match message.apply_to(Some(stored), own, &history) {
        Ok(update) if update.is_significant => {
            let missing = if is_cancel { Missing::Remove } else { Missing::Update };
            (Standing::Differs, Some(Step::Replace(missing, Box::new(update.object))))
        }
        // It cancels the event for others, such as a list, and the user is still invited.
        Err(Reason::NotInvited) => (Standing::Newer, None),
        Err(Reason::Invalid | Reason::Full | Reason::TooManyExceptions) => (Standing::Unreadable, None),
        _ if is_off(stored, &message.object) => (if is_cancel { Standing::Same } else { Standing::Cancelled }, None),
        // A client may have stored this very message under a later DTSTAMP.
        Err(Reason::Outdated) if is_cancel || !itip::has_content_of(stored, &message.object) => (Standing::Newer, None),
        _ => (Standing::Same, None),
    };
    // Cancelling again would only change a version.
    let is_repeated = is_cancel && stored.instances().all(itip::is_cancelled);
    let (standing, step) = if is_repeated { (Standing::Same, None) } else { (standing, step) };
    (standing, step, [itip::organizer_names(stored), history.inviters()].concat())
}

/// Whether the series, or the one occurrence that `message` is about, does not take place.
fn is_off(stored: &Object, message: &Object) -> bool {
    let Some(instant) = itip::sole_occurrence(message, stored) else {
        return stored.master().map_or_else(|| stored.instances().all(itip::is_cancelled), itip::is_cancelled);
    };
    let (zones, id) = (Zones::of(&stored.calendar), itip::occurrence_at(stored, instant));
    let found = id.and_then(|id| recurrence::occurrence(stored, &zones, &id, &mut Budget::default()).ok()?);
    found.is_none_or(|found| itip::is_cancelled(found.component))
}

fn compare_reply(stored: &Object, reply: Incoming, mut history: History) -> (Standing, Option<Step>, Vec<String>) {
    let Some(named) = reply.respondent() else { return (Standing::Unreadable, None, Vec::new()) };
    let is_recorded = reply.is_recorded(stored, &history);
    let is_attendee = itip::attendees(stored).contains(&named);

    let standing = match reply.answer(stored, std::slice::from_ref(&named), &mut history) {
        Ok((object, _)) if itip::has_answers_of(stored, &object) => Standing::Same,
        Err(Reason::Outdated) => Standing::Newer,
        Err(Reason::NotInvited) if is_attendee => Standing::Newer,
        Err(Reason::NotInvited) if is_recorded => Standing::Same,
        Ok(_) | Err(Reason::NotInvited) => Standing::Differs,
        Err(_) => Standing::Unreadable,
    };
    let step = (standing == Standing::Differs).then(|| Step::Record(Box::new(reply)));
    (standing, step, vec![named])
}

fn compare_proposal<'a>(
    store: &dyn Store,
    own: &[String],
    calendars: &'a [Collection],
    proposal: Proposal,
) -> Result<Comparison<'a>, Error> {
    let is_own = |object: &Object| itip::organizer(object).is_some_and(|organizer| own.contains(&organizer));
    let (found, is_taken) = copies::find(store, calendars, proposal.uid(), is_own)?;
    let Some(found) = found else {
        return Ok(Comparison::of(if is_taken { Standing::Other } else { Standing::Absent }, None));
    };

    let (standing, is_possible) = proposal.compare(&found);
    let trusted = Vec::from_iter(proposal.proposer().filter(|it| itip::attendees(&found.object).contains(it)));
    let occurrence = proposal.occurrence(&found.object);
    let step = is_possible.then(|| Step::Reschedule(Box::new(proposal)));
    Ok(Comparison { standing, found: Some(found), step, trusted, occurrence })
}

/// RFC 5546 section 3.2.3 leaves it to the organiser whether somebody who was not invited may answer.
fn record(
    store: &dyn Store,
    found: &Found<'_>,
    reply: &Incoming,
    attendee: Option<&str>,
    plan: &mut Plan,
) -> Result<(), Error> {
    let mut history = History(Details::of(&found.stored).replies);
    let answered = reply.answer_for(&found.object, attendee, &mut history).map_err(Stop::Ignored);
    match answered.and_then(|object| arrival::save_answers(store, found, &object, history, plan)) {
        Ok(()) => Ok(()),
        Err(Stop::Ignored(reason)) => Err(Error::Status(403, format!("The answer cannot be recorded: {reason}."))),
        Err(Stop::Failed(error)) => Err(error),
    }
}
