//! The simulation: whole nodes, three and more, in one thread, from one seed.
//!
//! The real rules, storage, agreement and openraft run on simulated time, network and disks. Faults and clients are drawn
//! from the seed; the same seed gives the same trace (I12), so whatever a seed finds can be looked at again.
//!
//! ```text
//! run → audits, scenarios → nemesis, sickness, client, sessions → checks → administration → world (hosts) → book, network
//!       executor: which task goes next, what time it is, what has happened (hash)
//! ```
#![forbid(unsafe_code)]
// The futures of a delivery are nested more deeply than the default allows.
#![recursion_limit = "256"]

mod administration;
mod audits;
mod book;
mod changes;
pub mod checks;
mod client;
mod damage;
pub mod executor;
mod imap_responses;
mod nemesis;
mod network;
pub mod random;
mod run;
mod scenarios;
pub mod sessions;
mod settings;
mod sickness;
mod turns;
mod upgrade;
mod world;

pub use run::{Outcome, run};
pub use settings::{Scenario, Settings};
pub use turns::take_turns;
