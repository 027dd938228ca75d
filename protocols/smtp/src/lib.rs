//! SMTP and LMTP as server and client machines, the message fields that belong to transport, and the milter protocol.
//! No sockets, clocks, DNS, randomness or storage: a driver owns them and talks to the machines.
#![forbid(unsafe_code)]

pub mod authors;
pub mod body_start;
pub mod bounce;
pub mod client;
mod command;
mod data;
mod envelope;
pub mod header_peek;
pub mod limits;
mod line_ends;
pub mod milter;
pub mod received;
pub mod received_from;
mod reply;
pub mod server;
pub mod srs;
pub mod submission;
pub mod xtext;

pub use envelope::{Body, Envelope, Mail, Notify, OriginalRecipient, Recipient, Return, TlsInfo, Transport};
pub use reply::{EnhancedCode, Reply};
