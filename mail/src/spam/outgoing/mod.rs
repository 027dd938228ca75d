//! Holds the outgoing mail of an account that sends spam or collects bounces.
//!
//! ```text
//! submission: records the account → screening, in the queue: judges and counts → tally: sums of all nodes, in memory
//!     → hold: a row of the directory → the queue puts the account's messages on hold → release
//! ```

mod hold;
mod release;
mod screening;
mod submission;
mod tally;

pub use hold::{Cause, HeldAccount};
pub use release::HeldMail;
pub use tally::Tallies;

use model::queue::row::QueueRow;

/// In the queue, the text of a held message's first pending recipient. It is stored and compared, so it never changes.
pub(crate) const HELD_TEXT: &str = "held with its account's outgoing mail; see: mailnode spam held";

/// Whether the latest attempt at a message ended in a hold.
fn has_held_text(row: &QueueRow) -> bool {
    row.recipients.iter().any(|to| to.progress.is_pending() && to.last_text == HELD_TEXT)
}
