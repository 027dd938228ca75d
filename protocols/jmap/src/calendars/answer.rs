//! CalendarEvent/answer, an extension of this server: answers an invitation that is in the user's mail.

use super::event;
use crate::jmap::calendar_call::Answer;
use crate::jmap::error::MethodError;
use protocols_dav::dav::schedule::{self, Answered, Choice};
use protocols_dav::dav::{Context, Error, Plan, Store};
use serde_json::{Value, json};

/// The plan, and the response once it is committed.
pub fn answer(
    store: &dyn Store,
    context: &Context,
    Answer { invitation, address, is_masked, status, replaces }: &Answer,
) -> Result<(Plan, Result<Value, MethodError>), Error> {
    let mut plan = Plan::default();
    let choice = Choice { address: address.as_str(), is_masked: *is_masked, status, replaces: *replaces };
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
