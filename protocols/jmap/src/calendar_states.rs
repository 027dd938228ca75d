//! The states of the types Calendar and CalendarEvent, for responses and for push.

use super::guest::fingerprint;
use model::mailbox::dav;
use model::mailbox::journal::{self, Kind};
use model::{AccountId, Read, ReadError};
use protocols_dav::Collection;
use serde::{Deserialize, Serialize};
use std::fmt;

/// In the order of their names.
pub(super) const TYPES: [&str; 2] = ["Calendar", "CalendarEvent"];

/// The default is that of an account whose calendars were never changed, or are no longer shared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CalendarStates {
    /// Of Calendar.
    pub calendars: u64,
    /// Of CalendarEvent.
    pub events: u64,
}

impl CalendarStates {
    /// # Errors
    /// When rows cannot be read.
    pub fn of_owner(rows: &dyn Read, account: AccountId) -> Result<CalendarStates, ReadError> {
        let state = |kind: Kind| journal::kind(rows, account, kind).map(|row| row.state);
        let (events, mut calendars) = (state(Kind::EVENT)?, state(Kind::CALENDAR)?.max(state(Kind::DAV_SHARING)?));
        if events == 0 && calendars == 0 {
            return Ok(CalendarStates::default());
        }
        // A restored event can bring back a calendar that has no object.
        for (_, members) in dav::collections(rows, account, Kind::EVENT)? {
            if members.restored_name.is_some() {
                calendars = calendars.max(members.state);
            }
        }
        let history = dav::history(rows, account)?;
        Ok(CalendarStates { calendars: calendars.wrapping_add(history), events: events.wrapping_add(history) })
    }

    /// Of the calendars that a guest may read, so that the others cause no push. Short, because event ids have them.
    pub fn of_guest(readable: &[Collection]) -> CalendarStates {
        let (mut calendars, mut events) = (String::new(), String::new());
        for Collection { id, rights, granted, name, description, dead, state, history, .. } in readable {
            calendars += &format!("{id} {rights:?} {granted:?} {name:?} {description:?} {dead:?}\n");
            events += &format!("{id} {rights:?} {history} {}\n", state.state);
        }
        CalendarStates { calendars: fingerprint(&calendars) >> 24, events: fingerprint(&events) >> 24 }
    }

    /// With the names of their types.
    pub fn by_type(self) -> [(&'static str, u64); 2] {
        [(TYPES[0], self.calendars), (TYPES[1], self.events)]
    }

    /// Reads what `Display` writes, and never the state of shared mail.
    pub fn parse(text: &str) -> Option<CalendarStates> {
        let (calendars, events) = text.split_once('-')?;
        let number = |text: &str| u64::from_str_radix(text, 16).ok();
        Some(CalendarStates { calendars: number(calendars)?, events: number(events)? })
    }
}

impl fmt::Display for CalendarStates {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:x}-{:x}", self.calendars, self.events)
    }
}
