//! Holds the outgoing mail of an account that sends spam or collects bounces.
//!
//! ```text
//! submission records the account → screening, in the queue: judges and counts → tally: sums of all nodes, in memory
//!     → hold: a row of the directory → the queue puts the account's messages on hold → release
//! ```

mod hold;
mod notice;
mod refusals;
mod release;
mod screening;
mod tally;

pub use hold::{Cause, HeldAccount};
pub use refusals::{is_about_recipient, names_ip_address};
pub use release::HeldMail;
pub use tally::Tallies;

use crate::spam::FilterNode;
use crate::spam::Samples;
use std::sync::Arc;

/// See the module. Clones share the counts.
#[derive(Clone)]
pub struct Holds {
    pub(super) node: Arc<FilterNode>,
    pub(super) samples: Samples,
    pub(super) counts: Tallies,
}
