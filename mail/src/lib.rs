//! The application layer: what sessions of every protocol ask for. Where addresses lead, who may log in, taking mail in,
//! reading it back, changing it.
//!
//! It runs on `cluster::runtime` alone, so that the simulation in `tests` drives the same code as the `mailnode` binary. It
//! must not know sockets, actors, tokio's clock, tasks or network, or the text of any protocol.
#![forbid(unsafe_code)]
// The futures of requests nest deeper than the compiler lays out by default.
#![recursion_limit = "256"]

/// The target of log events that only `mailnode trace` shows.
pub const TRACE: &str = "trace";

pub mod accounts;
pub mod auth;
mod automatic;
pub mod backup_settings;
pub mod body;
pub mod contacts;
pub mod dav;
pub mod dav_service;
pub mod delegation;
pub mod delivery;
pub mod directory;
pub mod dkim;
pub mod dns;
mod expiry;
pub mod health;
pub mod history;
pub mod hold_reason;
pub mod host_port;
pub mod ids;
pub mod imap;
pub mod imip;
pub mod inbound;
pub mod ip;
pub mod jmap;
pub mod jobs;
pub mod limits;
pub mod live;
pub mod mailbox;
pub mod masks;
pub mod metrics;
pub mod optional;
pub mod outbox;
pub mod peer_messages;
pub mod pop3;
pub mod queue;
pub mod quota;
pub mod recipients;
pub mod replication;
pub mod reports;
pub mod retry;
pub mod runner;
pub mod scripts;
pub mod sending_rate;
pub mod served;
pub mod settings;
pub mod sources;
pub mod spam;
pub mod submissions;
pub mod threads;
pub mod time;
pub mod trace;
pub mod undelete;
pub mod units;
