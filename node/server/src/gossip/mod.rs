//! Messages between nodes that bypass the replicated log: best-effort broadcasts, and queries about one node's state.

pub mod abuse_sync;
pub mod broadcast;
pub mod mta_sts_sync;
pub mod peer_rpc;
