//! DKIM, SPF, DMARC, ARC, MTA-STS, DANE and their reports.
//! No sockets, tasks, clocks, randomness or storage: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub mod authentication;
pub mod dkim;
pub mod limits;
pub mod mta_sts;
pub mod reports;
pub mod tlsa;
