//! The mail queue at work: which message is due, its destinations, their results, and the reports to the sender.
//!
//! ```text
//! shard (leader only: look, claim) → attempt → worker → local delivery, or outside → plan → note or report
//! ```
//! The replicated rules keep the state (`model::queue`); this folder acts, and forgets everything when it stops. Who owns it
//! brings it events and the way to other servers: actors and SMTP in `node/server/src/outbound/queue`, tasks and a counter in the simulation.

pub mod attempt;
mod callout;
pub mod claims;
mod copies;
mod handover;
mod held;
pub mod holders;
mod known;
pub mod look;
pub mod outside;
pub mod pacing;
pub mod parcel;
pub mod plan;
mod readers;
mod relay_header;
mod relaying;
pub mod report;
pub mod result;
mod scheduled;
pub mod shard;
pub mod sorting;
pub(crate) mod times;
pub mod worker;

pub use callout::Callout;
pub use claims::ClaimTerms;
pub use outside::{NextHop, Outside, Probed};
pub use readers::Readers;
pub use worker::Worker;
