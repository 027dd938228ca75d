//! The bounds of this crate (I9), each with its reason, together with those of the crates below it.

pub mod expiry;
pub mod queue;
pub mod spam;

pub use mail_mailbox::limits::*;
