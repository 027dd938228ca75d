//! Detects and repairs faults that Raft cannot: damaged or stale data, a wrong clock, and the permanent loss of a quorum.

pub mod recover;
pub mod restore;
pub mod scrub;
pub(crate) mod sick;
