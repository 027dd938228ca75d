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
//! The modules form layers, and so do those of the larger folders: `tests/tests/layering/modules.rs` fails on a cycle.
#![forbid(unsafe_code)]

mod body_transfer;
pub mod error;
mod files;
mod health;
mod lifecycle;
pub mod limits;
mod members;
mod node;
mod raft;
mod repair;
mod replicas;
mod routing;
pub mod runtime;
#[cfg(test)]
mod testing;
pub mod transport;
pub mod watch;

pub use body_transfer::{BodyFallback, Push};
pub use error::{ProposeError, ReadError, StartError};
pub use files::FileError;
pub use health::disk::{DiskCondition, DiskReport};
pub use health::history;
pub use health::leaderless::Leaders;
pub use health::links::{Link, Links};
pub use health::metrics;
pub use health::metrics::ClusterMetrics;
pub use health::quorum::LostQuorums;
pub use health::report::{CopyProgress, NodeHealth, NodeReport, Obstacle, WitnessReport, obstacle};
pub use health::status;
pub use health::status::{ClusterStatus, GroupStatus, ReplicaStatus, Role};
pub use lifecycle::options::{Progress, StartOptions};
pub use members::{FindError, Join, TokenError, Waiting};
pub use model::directory::zones::Zones;
pub use node::abandoned::Abandoned;
pub use node::delegation::{Delegated, DelegationError};
pub use node::delegation_table::WorkHandler;
pub use node::export::Export;
pub use node::handle::{Cluster, DirectoryState};
pub use node::notices::NoticeHandler;
pub use node::questions::QuestionHandler;
pub use raft::LogBounds;
pub use raft::codec::decode_record;
pub use raft::group_figures::GroupFigures;
pub use repair::recover;
pub use repair::restore;
pub use repair::scrub;
pub use repair::sick::salvage::{SalvageError, Salvaged};
pub use replicas::exclusion;
pub use replicas::{DirectoryRows, Step};
pub use routing::ReadView;
pub use runtime::clock;
pub use runtime::clock::{Clock, SystemClock};
pub use runtime::live;
pub use runtime::runner;
pub use storage::{Bodies, BodyHold, BodyReader, HEAD_BYTES, StagedBody};
pub use transport::authority;
pub use transport::tls::provider as tls_provider;
pub use watch::{Notice, Subscription};
