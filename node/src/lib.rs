//! The node: actors, listeners, TLS, policy and the command line of the `mailnode` binary.
//! `boot` wires everything; nothing in other crates knows this one.
#![forbid(unsafe_code)]

pub mod admin;
mod autoconfig;
pub mod boot;
mod children;
pub mod cli;
pub mod config;
pub mod context;
pub mod dkim;
pub mod filters;
mod gathering;
pub mod http_client;
pub mod imap;
mod journal;
pub mod limits;
pub mod login;
pub mod mailboxes;
pub mod managesieve;
pub mod metrics;
pub mod migration;
pub mod net;
pub mod own_policy;
pub mod pop3;
pub mod printable;
pub mod privileges;
pub mod push;
pub mod queue;
pub mod reports;
pub mod runtime;
pub mod search;
pub mod smtp;
pub mod telemetry;
pub mod tls;
mod trace;
pub mod training;
pub mod webmail;
