//! The Junk digest: lists doubtful unread mail to its owner before it expires, and gets a listed message back. The job
//! `junk-digest` delivers what this module writes.

pub(crate) mod announced;
mod doubt;
pub(crate) mod held;
pub(crate) mod held_ledger;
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

pub(crate) use ledger::{Receipt, Sending, unconfirmed_id};
pub use link::{named_account, named_email};
pub(crate) use recognition::is_own_list;
pub use rescue::PassesOn;
pub(crate) use rescue::way_back;
