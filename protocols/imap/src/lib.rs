//! The servers of IMAP, POP3 and ManageSieve.
//! No sockets, tasks, clocks, randomness or storage: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub mod imap;
pub mod limits;
pub mod managesieve;
pub mod pop3;
