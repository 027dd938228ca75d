//! Durable bytes on one machine: the raft log, the rows the rules made of it, message bodies and their Maildir projection.
//!
//! Opaque log records and committed entries go in; durability, rows and files come out. This crate does not know the
//! consensus library, the network or any mail protocol, and runs on threads: completions are callbacks.
#![forbid(unsafe_code)]

pub mod bodies;
pub mod disk;
mod executor;
mod free_space;
mod groups;
mod histogram;
mod io_watch;
pub mod key;
pub mod limits;
pub mod log;
pub mod rows;
pub mod salvage;
pub mod sim;
pub mod snapshot;
pub mod state;
pub mod store;
pub mod truncated;

pub use bodies::{Bodies, BodyHold, BodyReader, HEAD_BYTES, Lender, StagedBody};
pub use free_space::{SpaceStatus, SpaceWatch};
pub use histogram::{BUCKETS, Histogram, HistogramView};
pub use io_watch::{Access, IoGuard, IoWatch};
pub use log::{Bounds, GroupLog, LogRecord, LogSize, Metrics, SyncClock};
pub use rows::RowsFigures;
pub use snapshot::{Install, Snapshot};
pub use state::{ApplyItem, DeferredNames, GroupState, Held, ReadView, Release};
pub use store::{
    BodyName, ClosedStore, Erasures, ForeignSearch, IDENTITY_FILE, OpenError, Options, Progress, RewriteStatus,
    ScrubStep, Store, WITNESS_FILE,
};

/// Reads the entry in a log record; `None` when it holds none (a membership, say). Asked only after a crash.
pub type Decode = std::sync::Arc<dyn Fn(&[u8]) -> std::io::Result<Option<model::Entry>> + Send + Sync>;

/// A completion: called once, from a thread of this crate, and must not block.
pub type Done<T> = Box<dyn FnOnce(std::io::Result<T>) + Send>;

#[cfg(test)]
mod testing;
