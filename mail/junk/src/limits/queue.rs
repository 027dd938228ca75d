//! Bounds of the mail queue.

pub use mail_core::limits::queue::*;

/// Messages of Junk that are removed for one new message in a full mailbox, while its sender waits.
pub const JUNK_EVICTED_MAX: usize = 5_000;
