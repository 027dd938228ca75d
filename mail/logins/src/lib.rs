//! Who may log in: credentials, login sources, and the limits on guessing passwords and on sending.
#![forbid(unsafe_code)]

pub mod auth;
pub mod limits;
pub mod sending_rate;
pub mod sources;
