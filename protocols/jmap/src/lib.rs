//! JMAP and vCard.
//! No sockets, tasks, clocks, randomness or storage: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub mod jmap;
pub mod limits;
pub mod vcard;
