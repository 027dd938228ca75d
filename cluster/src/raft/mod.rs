//! The only folder that names openraft. It exports replicas that accept proposals and pass read barriers, and this
//! crate's own types for their state; no type of openraft.
//!
//! ```text
//! traits of openraft  log, state_machine, snapshot, network, runtime
//! one replica         replica, membership, read_index, compact
//! sending             rpc, pipeline, commit_delay, heartbeat_batch, snapshot_sender
//! receiving           service, append_receiver, snapshot_receiver
//! both                message
//! timing              heartbeat_ticker, timing, timers, pace, pulse, rest_call
//! old data            history, consult, fence, replace, relation
//! witness             confirmation, release_trigger, seen_terms
//! ```

mod append_receiver;
mod checksums;
pub mod codec;
mod commit_delay;
mod compact;
mod compaction_trigger;
mod completion;
mod config;
mod confirmation;
mod consult;
mod context;
mod fence;
mod heartbeat_batch;
mod heartbeat_receiver;
mod heartbeat_ticker;
mod history;
pub mod import;
mod intake;
mod lease_guard;
mod log;
mod log_cache;
mod membership;
mod message;
mod network;
mod pace;
mod pipeline;
mod pulse;
mod read_index;
pub mod recover;
mod relation;
mod release_trigger;
mod replace;
mod replica;
mod rest_call;
mod rpc;
mod runtime;
mod seen_terms;
mod service;
mod snapshot;
mod snapshot_receiver;
mod snapshot_sender;
mod state_machine;
#[cfg(test)]
mod tests;
mod timers;
mod timing;
mod types;

pub use checksums::Checksum;
pub use compaction_trigger::LogBounds;
#[cfg(test)]
pub use completion::completed;
pub use confirmation::Confirmation;
pub use context::{Origin, Replay, ReplicaContext, SharedContext};
#[cfg(test)]
pub use log::waiting_entries;
pub use membership::{ChangeError, Leadership, Members};
pub use message::ReplicaAddress;
pub use relation::Relation;
pub use replace::{apply_rest, replace};
pub use replica::Replica;
pub use rpc::PeerClient;
pub use service::{RaftService, Replicas};
pub use types::{Member, Proposal};
