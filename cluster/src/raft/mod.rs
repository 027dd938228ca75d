//! The only folder that names openraft. It exports replicas that accept proposals and pass read barriers, and this
//! crate's own types for their state; no type of openraft.
//!
//! ```text
//! traits of openraft  log, state_machine, snapshot, network, runtime
//! one replica         replica, membership, read_index, compact
//! sending             rpc, pipeline, commit_delay, heartbeat_batch, snapshot_sender
//! receiving           service, append_receiver, snapshot_receiver
//! both                message, form
//! timing              heartbeat_ticker, timing, timers, pace, pulse, rest_call
//! old data            history, consult, fence, replace, relation
//! witness             confirmation, release_trigger, seen_terms
//! ```

mod checksums;
pub mod codec;
mod completion;
mod context;
mod form;
pub(crate) mod group;
pub(crate) mod group_figures;
mod history;
pub mod import;
mod log;
mod network;
pub mod recover;
mod relation;
mod replica;
mod runtime;
mod service;
mod snapshot;
mod state_machine;
#[cfg(test)]
mod tests;
mod types;

pub use checksums::Checksum;
#[cfg(test)]
pub use completion::completed;
pub use context::{Origin, Replay, ReplicaContext, SharedContext};
pub use log::compaction_trigger::LogBounds;
#[cfg(test)]
pub use log::waiting_entries;
pub use network::message::ReplicaAddress;
pub use network::rpc::PeerClient;
pub use relation::Relation;
pub use replica::Replica;
pub use replica::confirmation::Confirmation;
pub use replica::membership::{ChangeError, Leadership, Members};
pub use service::replace::{apply_rest, replace};
pub use service::{RaftService, Replicas};
pub use types::{Member, Proposal};
