//! The part of the Junk digest that expiry, eviction and scripts read: whether digests are on, what they have listed,
//! and what that holds back. `mail_flow::digest` writes and sends them.

pub mod announced;
pub mod ledger;
mod recognition;
pub mod switch;
#[cfg(test)]
mod tests;

pub use recognition::{DIGEST_FIELD, HELD_FIELD, is_own_list};
pub use switch::choose_digest;
