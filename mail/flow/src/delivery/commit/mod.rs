//! The writes of delivery: entries for mailboxes, rows for the queue, folders and notices. It decides nothing about a
//! message; [`super::plan`] does.

mod bodies;
mod mailboxes;
mod new_folder;
mod owner_notice;
mod queue;
mod shards;

pub use bodies::{Content, edited, head, hold, leads, read_head, stage, with_fields, written};
pub use mailboxes::{Attempt, Committer, Results, gone, trace_filed};
pub use new_folder::create_folder;
pub use owner_notice::{announce_hold, header, notify_owner, vacation_failure};
pub use queue::{Enqueuer, Fate, Unconfirmed, settle, trace_queued};
pub use shards::{Shards, try_blocking, unavailable, unread};
