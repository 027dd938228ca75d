//! What Sieve scripts cause besides the copies of a message: redirects, mail that they write, folders, and what they
//! remember. Mail is staged before the copies are stored and queued after them, under ids that follow from the message,
//! so that a retry sends nothing twice (I7, I8).

mod duplicates;
mod follow_up;
pub mod lineage;
pub mod redirects;
pub mod sending;

use super::commit::{Enqueuer, Shards};
use crate::scripts::{Arrival, Filters};
use model::GroupId;
use std::sync::Arc;

/// The effects of one message in the accounts of one shard.
#[derive(Clone, Copy)]
pub struct Effects<'a> {
    pub shards: &'a Shards,
    pub queue: &'a Enqueuer,
    pub filters: Option<&'a Arc<Filters>>,
    pub shard: GroupId,
    pub arrival: &'a Arrival,
}
