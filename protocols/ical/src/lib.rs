//! iCalendar and the content lines that it shares with vCard: times, recurrence and scheduling messages.
#![forbid(unsafe_code)]

pub mod ical;
pub mod limits;
