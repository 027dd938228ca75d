//! Finds damage that no reader has met, and replaces damaged replicas (I15).
//!
//! Each node scrubs its own disk and decides only about its own replicas.
//!
//! ```text
//! pass (schedule, bodies)  →  compare (rows, by checksum)  →  replace (one shard, while the node runs)
//! rebuild (the whole database, across a restart)           →  replace
//! promote (a witness becomes a full node)                  →  rebuild
//! lost (whether any node has a sound copy of a body)
//! rpc (requests to other nodes), service (their handling)
//! ```

mod compare;
mod lost;
mod pass;
mod promote;
mod rebuild;
mod replace;
mod rpc;
mod service;

pub use crate::body_transfer::LostMessage;
pub use crate::node::scrub_state::{Finding, ScrubProgress};
pub use lost::{BodyHolder, BodySearch, SearchError};
pub use rebuild::{Rebuild, RebuildError, Remedy};
pub(crate) use replace::release_lost;
pub use rpc::DamageReport;
pub(crate) use service::handle;
