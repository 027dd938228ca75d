//! This server's extensions for the calendar part of a message in the user's mail: CalendarEvent/answer, /inspect and
//! /apply.

use super::event;
use crate::calendar_call::Answer;
use crate::error::MethodError;
use crate::jscalendar::occurrence_key;
use protocols_dav::schedule::{self, Answered, Applied, Choice, Counterpart, Inspection, Standing, Wishes};
use protocols_dav::{Context, Error, Plan, Store};
use protocols_ical::attached::Attached;
use protocols_ical::zone::Zones;
use serde_json::{Value, json};

/// The plan, and the response once it is committed. `inviter` is the invitation's authenticated sender.
pub fn answer(
    store: &dyn Store,
    context: &Context,
    Answer { invitation, address, is_masked, status, replaces, .. }: &Answer,
    inviter: Option<&str>,
) -> Result<(Plan, Result<Value, MethodError>), Error> {
    let mut plan = Plan::default();
    let choice = Choice { address: address.as_str(), is_masked: *is_masked, status, replaces: *replaces, inviter };
    let response = match schedule::answer(store, context, invitation, choice, &mut plan)? {
        Answered::Changed => {
            Err(MethodError::new("invitationChanged", "the invitation would change the stored event: set replace"))
        }
        Answered::Recorded { id, address } => Ok(json!({ "eventId": event::id(&id, None), "email": address })),
        Answered::Mismatch => {
            let text = "the calendar has another event or version under this UID: answer it there";
            Err(MethodError::new("invitationMismatch", text))
        }
    };
    Ok((plan, response))
}

/// `sender` is the message's authenticated author.
pub fn inspect(
    store: &dyn Store,
    context: &Context,
    attached: Option<&Attached>,
    sender: Option<&str>,
) -> Result<Value, MethodError> {
    let Inspection { standing, step, event, is_sender_trusted } = match attached {
        Some(attached) => schedule::inspect(store, context, attached, sender)?,
        None => Inspection { standing: Standing::Unreadable, step: None, event: None, is_sender_trusted: false },
    };
    let id = event.map(|Counterpart { id, object, recurrence_id }| {
        let key = recurrence_id.map(|time| occurrence_key(&time, &Zones::of(&object.calendar)));
        event::id(&id, key.as_deref())
    });
    Ok(json!({ "standing": standing, "step": step, "eventId": id, "isSenderTrusted": is_sender_trusted }))
}

/// The plan, and the response once it is committed; `None` if another plan must follow.
pub fn apply(
    store: &dyn Store,
    context: &Context,
    attached: &Attached,
    sender: Option<&str>,
    wishes: &Wishes,
) -> Result<(Plan, Option<Result<Value, MethodError>>), Error> {
    let mut plan = Plan::default();
    let response = match schedule::apply(store, context, attached, sender, wishes, &mut plan)? {
        Applied::Done => Some(Ok(json!({}))),
        Applied::Partly => None,
        Applied::Mismatch => {
            Some(Err(MethodError::new("invitationMismatch", "the calendar has another event or version, or none")))
        }
    };
    Ok((plan, response))
}
