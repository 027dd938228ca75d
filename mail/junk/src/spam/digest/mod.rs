//! The Junk digest: lists doubtful unread mail to its owner before it expires, and gets a listed message back. The job
//! `junk-digest` delivers what this module writes.

pub(crate) mod announced;
mod doubt;
pub mod held;
pub mod held_ledger;
mod inert;
mod ledger;
mod letter;
mod link;
mod recognition;
mod rescue;
mod step;
mod summary;
mod switch;
#[cfg(test)]
mod tests;

pub use ledger::{Receipt, Sending, unconfirmed_id};
pub use link::{named_account, named_email};
pub use recognition::is_own_list;
pub use rescue::PassesOn;
pub use rescue::way_back;
pub use switch::choose_digest;
