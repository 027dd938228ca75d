//! The replicated rules of mailnode: what one committed log entry does to the rows of its group.
//!
//! Everything here is a function of (state, entry): no clock, randomness, files, network or async (I3).
//! The proposer decides and stamps the time; `apply` only carries the decision out, over the [`txn::Txn`] trait.
#![forbid(unsafe_code)]

pub mod apply;
pub mod audit;
pub mod backup;
pub mod body;
pub mod codec;
pub mod command;
pub mod dedupe;
pub mod directory;
pub mod flags;
pub mod format;
pub mod held_body;
pub mod hex;
pub mod ids;
pub mod key;
mod kinds;
pub mod limits;
pub mod mailbox;
mod mailbox_ids;
pub mod memory;
mod outcome;
pub mod overlay;
pub mod queue;
pub mod reply;
pub mod resume;
pub mod salvage;
pub mod txn;
pub mod uidset;

pub use apply::apply;
pub use body::{BodyHash, BodyRef};
pub use command::{Command, Entry};
pub use flags::Flags;
pub use format::{FLOOR, FORMAT, Feature};
pub use ids::{AccountId, FolderId, GroupId, MessageId, ModSeq, NodeId, OperationId, Uid, UnixMillis};
pub use outcome::{Change, Outcome, Touch};
pub use reply::{Imported, Refusal, Reply};
pub use txn::{Read, ReadError, Txn};
pub use uidset::UidSet;
