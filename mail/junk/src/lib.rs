//! The built-in spam filter at work on a cluster, and the expiry of mail in Junk and other folders.
#![forbid(unsafe_code)]
// The futures of requests nest deeper than the compiler lays out by default.
#![recursion_limit = "256"]

pub mod expiry;
pub mod limits;
pub mod spam;
