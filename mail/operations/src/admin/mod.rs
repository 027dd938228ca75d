//! Administration of the cluster's data: domains, accounts, aliases, quotas, the queue, nodes and shards.
//!
//! [`Admin`] is the one entry point, as a [`mail_api::AdminService`]. It knows no transport, and passes commands about one
//! machine on to its [`LocalNode`]. The other exports serve those commands and the command line.

mod account_import;
pub mod account_lines;
mod account_removal;
mod accounts;
mod alert_pause;
mod aliases;
mod api_tokens;
mod arguments;
mod audit;
mod auth;
mod backup;
mod calendars;
mod console;
mod credentials;
mod departures;
pub mod dkim;
mod domain_removal;
mod domains;
mod errors;
mod forwarding;
mod groups;
mod inventory;
mod jmap_objects;
mod leaver;
mod leaver_calendars;
mod leaver_mail;
mod local_node;
mod membership;
mod paging;
mod password_link;
mod queue;
mod quota;
mod redirects;
mod references;
mod rename;
mod request;
mod retention;
mod rights;
mod roles;
mod routing;
mod salvage;
mod send_as;
mod sending_limits;
mod service;
mod settings;
pub mod setup;
mod sieve;
mod spam;
pub mod survey;
mod tenant_ties;
mod tenants;
mod undelete;
mod vacation;
mod withheld;

pub use account_import::{Checked, check_alone};
pub use arguments::domain;
pub use calendars::dav_service;
pub use console::ConsoleState;
pub use errors::{from_dav, transient, unreadable};
pub use local_node::LocalNode;
pub use paging::fitting;
pub use service::{Admin, Services};
pub use spam::spam_findings;
