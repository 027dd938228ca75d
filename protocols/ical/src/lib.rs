//! iCalendar and the content lines that it shares with vCard: times, recurrence and scheduling messages.
//! Data stays as clients wrote it (RFC 5545): what an edit does not touch is written back byte for byte.
#![forbid(unsafe_code)]

pub mod attached;
pub mod content;
pub mod file;
pub mod free_busy;
pub mod itip;
pub mod limits;
pub mod links;
pub mod object;
pub mod recurrence;
#[cfg(test)]
mod samples;
pub mod time;
pub mod view;
pub mod zone;
