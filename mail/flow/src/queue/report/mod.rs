//! Delivery status notifications, and notices to the postmaster.

pub(super) mod archive;
pub(super) mod masked;
pub mod notice;
pub(super) mod rows;
pub(super) mod targets;
