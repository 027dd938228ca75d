//! Every bound of this crate, each with the reason for its value (invariant I9). Constants only.

pub mod calendars;
pub mod contacts;
pub mod jmap;
pub mod jscalendar;
pub mod parts;
