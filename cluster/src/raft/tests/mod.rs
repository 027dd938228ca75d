//! Tests of consensus with real stores, and over the transport where they need several nodes.

mod body_push;
mod bytes;
pub mod harness;
mod lease;
mod replication;
mod rest;
mod snapshot_install;
mod storage_suite;
