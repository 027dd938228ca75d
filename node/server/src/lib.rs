//! The running node: actors, listeners, TLS, DNS and the clients of other services. `boot` wires everything.
// The layout of the future of a JMAP request is nested deeper than the default allows.
#![recursion_limit = "256"]
#![forbid(unsafe_code)]

pub mod accounts_file;
mod acme;
mod actors;
pub mod admin;
mod alerts;
pub mod backup;
pub mod boot;
pub mod config;
pub mod context;
pub mod discovery;
pub mod dkim;
pub mod dns;
pub mod doctor;
mod gossip;
pub mod http_client;
pub mod limits;
pub mod metrics;
pub mod milter;
pub mod net;
pub mod observe;
pub mod outbound;
pub mod outside;
pub mod pickup;
pub mod privileges;
mod probes;
pub mod reports;
pub mod runtime;
pub mod search;
pub mod servers;
pub mod sources;
pub mod spool;
pub mod state_file;
pub mod table_file;
pub mod terminal;
pub mod text_file;
pub mod tls;
mod watchers;
