//! The bounds of this crate (I9), each with its reason, together with those of the crates below it.

pub mod acme;
pub mod admin;
pub mod alerts;
pub mod backup;
pub mod console;

pub use mail_access::limits::*;
