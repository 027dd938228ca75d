//! What every part of the application layer stands on: proposing and reading with retries, the directory, settings,
//! delegation, background jobs and health.
//!
//! Like all crates of `mail`, it runs on `cluster::runtime` alone, so that the simulation drives the code that ships.
#![forbid(unsafe_code)]

/// The target of log events that only `mailnode trace` shows.
pub const TRACE: &str = "trace";

pub mod accounts;
pub mod automatic;
pub mod backup_settings;
pub mod body;
pub mod brand;
pub mod delegation;
pub mod directory;
pub mod dkim;
pub mod dns;
pub mod health;
pub mod history;
pub mod hold_reason;
pub mod host_port;
pub mod ids;
pub mod ip;
pub mod limits;
pub mod masks;
pub mod metrics;
pub mod optional;
pub mod peer_messages;
pub mod quota;
pub mod replication;
pub mod retry;
pub mod runner;
pub mod settings;
pub mod threads;
pub mod time;
pub mod trace;
pub mod units;

pub use cluster::live;
