//! JMAP for calendars, a subset of draft-ietf-jmap-calendars. It reads through the views of CalDAV, and each change is
//! a request to CalDAV's planners, so both protocols have the same rights, limits and scheduling. It commits nothing.

mod availability;
mod calendar_get;
mod calendar_set;
mod error;
mod event;
mod event_get;
mod event_query;
mod event_set;
mod mailed;
mod set;
mod share;

pub use availability::GetAvailability;
pub use mailed::{answer, apply, inspect};
pub use set::{Change, Outcome, Set};

use crate::arguments;
use crate::calendar_call::{Reading, Subject};
use crate::calendar_states::CalendarStates;
use crate::error::MethodError;
use crate::standard::GetChanges;
use bytes::Bytes;
use model::ReadError;
use model::mailbox::sharing::Grantee;
use protocols_dav::{Collection, Context, Headers, Method, Path, Request, Service, Step, Store, User};
use protocols_ical::object::ComponentKind;
use serde_json::{Map, Value, json};

type Members = Map<String, Value>;

/// Names a grantee as `shareWith` does; `None` for an account that was removed.
pub type Identifier<'a> = dyn Fn(&Grantee) -> Result<Option<String>, ReadError> + 'a;

/// One account in one state, for one user.
#[derive(Clone, Copy)]
pub struct Access<'a> {
    pub store: &'a dyn Store,
    pub context: &'a Context,
    pub identifier: &'a Identifier<'a>,
}

impl Access<'_> {
    /// Those that the user may read. Without any, the account does not exist for a guest.
    pub fn calendars(&self) -> Result<Vec<Collection>, MethodError> {
        let mut calendars = protocols_dav::collection::list(self.store, self.context, Service::Calendars)?;
        calendars.retain(takes_events);
        if calendars.is_empty() && self.context.is_guest() {
            return Err(MethodError::no_account("accountNotFound"));
        }
        Ok(calendars)
    }

    /// The state of a type, as push names it.
    pub fn state(&self, subject: Subject) -> Result<String, MethodError> {
        let states = match self.context.is_guest() {
            true => CalendarStates::of_guest(&self.calendars()?),
            false => CalendarStates::of_owner(self.store.rows(), self.store.account())?,
        };
        let state = if subject == Subject::Calendars { states.calendars } else { states.events };
        Ok(state.to_string())
    }

    fn path_of(&self, calendar: &Collection) -> Path {
        Path::Collection(Service::Calendars, User::Id(self.context.user.account), calendar.segment.clone())
    }

    /// The next step of a CalDAV request.
    fn request(&self, method: Method, path: Path, headers: Headers, body: Bytes) -> Result<Step, protocols_dav::Error> {
        protocols_dav::write(self.store, self.context, &Request { method, path, headers, body })
    }
}

/// JMAP shows no calendar that holds only tasks or journal entries.
pub fn takes_events(calendar: &Collection) -> bool {
    calendar.components.iter().any(|name| name == ComponentKind::Event.name())
}

/// The response to a method that only reads.
pub fn read(access: &Access<'_>, reading: Reading, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    match reading {
        Reading::Get(Subject::Calendars) => calendar_get::get(access, arguments),
        Reading::Get(Subject::Events) => event_get::get(access, arguments),
        Reading::Changes(subject) => changes(access, subject, arguments),
        Reading::Query => event_query::query(access, arguments),
    }
}

/// Says only that nothing has changed: no journal has a guest's view, or the occurrences of a series.
fn changes(access: &Access<'_>, subject: Subject, given: Members) -> Result<Value, MethodError> {
    let GetChanges { account_id, since_state, .. } = arguments::read(given)?;
    if access.state(subject)? != since_state {
        return Err(MethodError::new("cannotCalculateChanges", "read the calendars or the range of events again"));
    }
    Ok(json!({
        "accountId": account_id, "oldState": since_state, "newState": since_state, "hasMoreChanges": false,
        "created": [], "updated": [], "destroyed": [],
    }))
}
