//! The work goes to the data: typed work runs here when this node has a ready replica of its shard, and otherwise on a
//! node that has one. Only its answers travel. See `docs/decisions/delegation.md`.
//!
//! Implement [`Work`], [`Call`] or [`Query`], add it to a [`Kinds`], and ask a [`Delegator`]. Imports neither
//! `mailbox` nor a backend.

mod answers;
mod delegator;
mod erased;
mod resume;
mod route;
mod work;

pub use answers::{Answers, Out};
pub use delegator::Delegator;
pub use work::{Call, Kinds, Query, Target, Work, is_delegate};
