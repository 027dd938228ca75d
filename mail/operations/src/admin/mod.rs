//! Administration of the cluster's data: domains, accounts, aliases, quotas, the queue, nodes and shards.
//!
//! [`Admin`] is the one entry point, as a [`mail_api::AdminService`]. It knows no transport, and passes commands about one
//! machine on to its [`LocalNode`]. The other exports serve those commands and the command line.

mod access;
mod addresses;
mod alert_pause;
mod arguments;
mod audit;
mod auth;
mod backup;
mod console;
pub mod effects;
mod errors;
pub mod hosting;
mod inventory;
mod local_node;
mod lost_mail;
mod membership;
mod paging;
pub mod people;
mod queue;
mod request;
mod rights;
mod routing;
mod salvage;
mod sending_limits;
mod service;
mod settings;
pub mod setup;
mod sieve;
mod spam;
pub mod survey;
mod undelete;

pub use arguments::domain;
pub use console::ConsoleState;
pub use errors::{from_dav, transient, unreadable};
pub use local_node::LocalNode;
pub use paging::fitting;
pub use people::account_import::{Checked, check_alone};
pub use people::calendars::dav_service;
pub use service::{Admin, Services};
pub use spam::{spam_findings, suggested as suggested_lists};
