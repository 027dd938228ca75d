//! The application layer: what sessions of every protocol ask for. Where addresses lead, who may log in, taking mail in,
//! reading it back, changing it.
//!
//! It runs on `cluster::runtime` alone, so that the simulation in `tests` drives the same code as the `mailnode` binary. It
//! must not know sockets, actors, tokio's clock, tasks or network, or the text of any protocol.
#![forbid(unsafe_code)]

/// The target of log events that only `mailnode trace` shows.
pub const TRACE: &str = "trace";

pub mod accounts;
pub mod body;
pub mod delivery;
pub mod directory;
pub mod dkim;
pub mod following;
pub mod ids;
pub mod leadership;
pub mod limits;
pub mod logins;
pub mod mailbox;
pub mod metrics;
pub mod object_news;
pub mod optional;
pub mod outbox;
pub mod passkeys;
pub mod passwords;
pub mod propose;
pub mod push;
pub mod queue;
pub mod quota;
pub mod reading;
pub mod rules;
pub mod scripts;
pub mod sending_rate;
pub mod snooze;
pub mod threads;
