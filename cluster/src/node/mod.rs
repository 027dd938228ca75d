//! A running node: what its parts share, its public handle, and what it offers to its peers beside consensus.

pub(crate) mod abandoned;
pub(crate) mod absence;
pub(crate) mod context;
pub(crate) mod delegation;
pub(crate) mod delegation_table;
pub(crate) mod export;
pub(crate) mod handle;
pub(crate) mod indexers;
pub(crate) mod notices;
pub(crate) mod questions;
pub(crate) mod release;
pub(crate) mod scrub_state;
pub(crate) mod shard_cache;
