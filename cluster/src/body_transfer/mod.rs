//! Transfer of message bodies between nodes: pushed to the replicas that will need them while they arrive, or fetched
//! by hash; either way they are staged chunk by chunk.
//!
//! Bodies are sent beside the log, on the bulk lane, in frames that hold many small bodies or a part of a large one.
//! Damaged and missing bodies are repaired the same way.

mod active_fetches;
mod chunk;
mod fallback;
mod fetch;
mod lost;
mod push;
mod rate_limit;
mod repair;
mod serve;
mod staging;

pub use active_fetches::ActiveFetches;
pub use fallback::BodyFallback;
pub use fetch::{FetchError, IncomingBodies, fetch, fetch_named, missing};
pub use lost::LostMessage;
pub use push::{Push, Pushes, QuorumState};
pub use rate_limit::RateLimit;
pub use repair::{BodyRepair, connected_first};
pub use serve::{BodiesRequest, serve};
pub use staging::receive_push;
#[cfg(test)]
pub use staging::{StageFrame, StageResponse};
