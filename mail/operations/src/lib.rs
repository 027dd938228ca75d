//! What operators use: administration, alerts, checks, backup and certificates. Like `mail`, on which it builds, it runs
//! on `cluster::runtime` alone, so that it can be simulated.
#![forbid(unsafe_code)]

pub mod acme;
pub mod admin;
pub mod alerts;
pub mod backup;
pub mod doctor;
pub mod limits;
mod listing;
