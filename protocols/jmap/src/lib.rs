//! JMAP (RFC 8620) for mail (RFC 8621): a request in, changes out and their outcomes in, a response out.
//!
//! ```text
//! bytes → request → exchange ─ method by method ─→ response
//!                      ↑ reads: store.rs      ↓ changes: replicated commands, carried out by the driver
//! ```
//! Methods read an account through [`Store`], one consistent state at a time. They know no network, task or clock.
//! The formats that JMAP reads for clients are here too: vCard, iCalendar, TNEF and S/MIME.
#![forbid(unsafe_code)]

pub(crate) mod arguments;
mod batch;
pub mod blob;
mod blob_methods;
pub mod calendar_call;
pub mod calendar_states;
pub mod calendars;
mod capability;
pub mod compose;
pub mod contacts;
mod derived;
mod email;
pub(crate) mod error;
mod exchange;
mod filter;
pub mod guest;
mod identity;
pub mod ids;
pub mod invitation;
pub mod jscalendar;
pub mod limits;
mod mailbox;
pub mod masked_email;
mod object;
mod own_address;
pub(crate) mod patch;
mod properties;
pub mod push;
pub mod push_subscription;
mod quota;
mod reference;
pub mod reminder;
mod request;
pub mod session;
mod sieve_script;
pub mod snooze;
pub(crate) mod standard;
mod store;
mod submission;
mod thread;
pub mod unpack;
mod vacation;
pub mod vcard;
pub mod websocket;

pub use batch::{Batch, Effect, Needs, Progress};
pub use capability::Capability;
pub use email::create::NewEmail;
pub use email::index::EmailIndex;
pub use email::set::show_outcome;
pub use error::{MethodError, RequestError, SetError};
pub use exchange::{Done, Exchange, Outcome, SeenChange, Share, Want, Work};
pub use own_address::{AddressKind, OwnAddress};
pub use request::Request;
pub use sieve_script::failure::{SieveFailure, failures, text_id};
pub use store::{Documents, Owner, Store};
pub use submission::{Outgoing, Prepared, Refused, delivery_status, scheduled};
