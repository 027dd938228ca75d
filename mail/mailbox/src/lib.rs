//! An account's mailboxes and contacts, as every protocol reads and changes them.
#![forbid(unsafe_code)]

pub mod contacts;
pub mod limits;
pub mod mailbox;
pub mod upkeep;
