//! Why a received scheduling message changes no calendar.

use crate::content::Invalid;
use crate::limits::ical::DERIVED_INSTANCES_MAX;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Reason {
    #[error("the sender is a stranger")]
    Stranger,
    #[error("the sender is not authenticated")]
    NotAuthenticated,
    #[error("the sender is not the event's organiser, and has sent no invitation that the user answered")]
    NotOrganizer,
    #[error("the reply is for someone other than its sender")]
    NotAttendee,
    #[error("the address is not among the event's attendees")]
    NotInvited,
    #[error("the recipient is the event's organiser")]
    OwnEvent,
    #[error("the calendar has a newer version")]
    Outdated,
    #[error("the calendar has it already")]
    Unchanged,
    #[error("no calendar has the event")]
    UnknownEvent,
    #[error("it is no invitation, cancellation or reply")]
    UnsupportedMethod,
    #[error("its calendar data is invalid")]
    Invalid,
    #[error("it is too large, or the calendar is full")]
    Full,
    #[error("it needs more than {} new exceptions to the series, or too large ones", DERIVED_INSTANCES_MAX)]
    TooManyExceptions,
    #[error("the user has deleted the event")]
    Deleted,
}

impl From<Invalid> for Reason {
    fn from(invalid: Invalid) -> Reason {
        match invalid {
            Invalid::Syntax(_) | Invalid::Object(_) => Reason::Invalid,
            Invalid::TooLarge(_) => Reason::Full,
        }
    }
}
