//! Replication: every write of every group goes through Raft consensus (openraft), on one node as on many.
//!
//! Commands go in, replies come out once they are durable on a majority and applied; rows are read behind a
//! linearizable barrier. This crate knows consensus and storage; it does not know mail protocols, Maildir paths or
//! actors.
//!
//! ```text
//! handle (propose, read, watch, status)  →  routing  →  group (supervised)  →  raft/replica (openraft)  →  storage
//!                                           routing  →  transport (QUIC)  →  routing on another node
//! ```
//!
//! The modules form layers, and so do those of `raft` and `transport`: `tests/tests/layering/modules.rs` fails on a cycle.
#![forbid(unsafe_code)]

mod abandoned;
mod absence;
pub mod authority;
mod body_transfer;
pub mod clock;
mod compaction;
mod context;
mod delegation;
mod delegation_table;
mod disk_health;
pub mod error;
pub mod exclusion;
mod export;
mod files;
mod fitness;
mod group;
mod group_figures;
mod handle;
mod held_growth;
pub mod history;
mod identity;
mod indexers;
mod leaderless;
mod lifecycle;
pub mod limits;
mod links;
pub mod live;
mod load;
mod members;
pub mod metrics;
mod notices;
mod options;
mod peer_liveness;
mod questions;
mod quorum;
mod raft;
pub mod recover;
mod release;
mod replicas;
mod report;
pub mod restore;
mod routing;
mod rpc_handler;
pub mod runner;
pub mod runtime;
pub mod scrub;
mod scrub_state;
mod shard_cache;
mod sick;
pub mod status;
#[cfg(test)]
mod testing;
mod tls;
pub mod transport;
pub mod watch;

pub use abandoned::Abandoned;
pub use body_transfer::{BodyFallback, Push};
pub use clock::{Clock, SystemClock};
pub use delegation::{Delegated, DelegationError};
pub use delegation_table::WorkHandler;
pub use disk_health::{DiskCondition, DiskReport};
pub use error::{ProposeError, ReadError, StartError};
pub use export::Export;
pub use files::FileError;
pub use group_figures::GroupFigures;
pub use handle::{Cluster, DirectoryState};
pub use leaderless::Leaders;
pub use links::{Link, Links};
pub use members::{Join, TokenError, Waiting};
pub use metrics::ClusterMetrics;
pub use model::directory::zones::Zones;
pub use notices::NoticeHandler;
pub use options::{Progress, StartOptions};
pub use questions::QuestionHandler;
pub use quorum::LostQuorums;
pub use raft::LogBounds;
pub use raft::codec::decode_record;
pub use replicas::{DirectoryRows, Step};
pub use report::{CopyProgress, NodeHealth, NodeReport, Obstacle, WitnessReport, obstacle};
pub use routing::ReadView;
pub use sick::salvage::{SalvageError, Salvaged};
pub use status::{ClusterStatus, GroupStatus, ReplicaStatus, Role};
pub use storage::{Bodies, BodyHold, BodyReader, HEAD_BYTES, StagedBody};
pub use tls::provider as tls_provider;
pub use watch::{Notice, Subscription};
