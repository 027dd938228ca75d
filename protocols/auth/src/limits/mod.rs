//! Every bound of this crate, each with the reason for its value (invariant I9). Constants only.

pub mod authentication;
pub mod dkim;
pub mod reports;
