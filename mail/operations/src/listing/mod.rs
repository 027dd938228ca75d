//! In-memory indexes for listing and searching the directory and the queue. Each is built from a local replica when it
//! is first needed, follows that replica's log, and is dropped when idle. They yield keys; items come from the rows.

pub mod directory;
pub mod queue;
mod text_index;

pub use mail_core::replication::index::Follower;
pub use text_index::{Pattern, TextIndex};
