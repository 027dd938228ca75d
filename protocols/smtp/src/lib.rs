//! SMTP, LMTP and the milter protocol.
//! No sockets, tasks, clocks, randomness or storage: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub mod limits;
pub mod milter;
pub mod smtp;
