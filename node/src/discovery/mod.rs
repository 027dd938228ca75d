//! Documents by which mail clients and other servers discover this cluster over HTTPS.

pub mod autoconfig;
pub mod mta_sts;
