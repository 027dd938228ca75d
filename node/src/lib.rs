//! The node: actors, listeners, TLS, policy and the command line of the `mailnode` binary.
//! `boot` wires everything; nothing in other crates knows this one.
// The layout of the future of a JMAP request is nested deeper than the default allows.
#![recursion_limit = "256"]
#![forbid(unsafe_code)]

mod accounts_file;
mod acme;
mod actors;
pub mod admin;
mod alerts;
pub mod backup;
pub mod boot;
pub mod cli;
pub mod config;
pub mod context;
pub mod discovery;
pub mod dkim;
pub mod dns;
mod doctor;
mod gossip;
pub mod http_client;
pub mod limits;
pub mod metrics;
pub mod migration;
pub mod milter;
pub mod net;
pub mod observe;
pub mod outbound;
mod probes;
pub mod reports;
pub mod runtime;
pub mod search;
pub mod servers;
pub mod sources;
mod state_file;
pub mod table_file;
pub mod terminal;
pub mod text_file;
pub mod tls;
mod watchers;
