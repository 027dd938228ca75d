//! The backends through which clients reach their mail and calendars: IMAP, POP3, JMAP, CalDAV and CardDAV.
#![forbid(unsafe_code)]
// The futures of requests nest deeper than the compiler lays out by default.
#![recursion_limit = "256"]

pub mod dav_service;
pub mod imap;
pub mod jmap;
pub mod limits;
pub mod pop3;
pub mod served;
