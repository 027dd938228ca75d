//! The way of a message: screening, recipients, Sieve, delivery, the queue, and bringing mail back.
#![forbid(unsafe_code)]
// The futures of requests nest deeper than the compiler lays out by default.
#![recursion_limit = "256"]

mod alarms;
pub mod dav;
pub mod delivery;
pub mod digest;
mod due;
mod expiry;
pub mod filtering;
pub mod imip;
pub mod inbound;
pub mod jobs;
pub mod limits;
pub mod outbox;
pub mod queue;
pub mod recipients;
pub mod reports;
pub mod salvage;
pub mod scripts;
pub mod snooze;
pub mod undelete;
