//! What the queue tells senders and the postmaster about mail that has failed, is late or has arrived.

pub(super) mod archive;
pub(super) mod masked;
pub mod notice;
pub(super) mod rows;
pub(super) mod targets;
