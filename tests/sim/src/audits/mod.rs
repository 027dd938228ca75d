//! Checks that run clients of their own, and therefore lie above `client` and `sessions`.

pub mod backup;
pub mod dav;
pub mod delegation;
pub mod handover;
pub mod same_mail;
pub mod send_as;
pub mod sequential;
pub mod spam_hold;
pub mod undelete;
