//! Bounds of undelete.

pub use mail_core::limits::undelete::*;

use std::time::Duration;

/// Messages in a page of an owner's listing: each costs the read of a header.
pub const LISTED_MAX: usize = 50;
/// Characters of a subject or author in a listing.
pub const LISTED_CHARACTERS_MAX: usize = 200;
/// How long one request reaps deleted folders before it asks its client to repeat it.
pub const SETTLE_TIME_MAX: Duration = Duration::from_secs(3);
/// Between checks of each replica for expired mail, a low disk and erasures: two rows each. Also the time that freed
/// space needs to be measured.
pub const EXPIRY_INTERVAL: Duration = Duration::from_secs(3);
/// After an early erasure, no database rewrites its files for so long: that takes space, and would cause the next.
pub const REWRITE_PAUSE: Duration = Duration::from_secs(24 * 3600);
/// Below this share of free bytes or inodes retained mail is erased early. New mail is refused below 5 %.
pub const LOW_DISK_PERCENT: u64 = 7;
/// Messages that one round on a low disk weighs: more than a node accepts meanwhile.
pub const LOW_DISK_MESSAGES_MAX: usize = 10_000;
/// How long a low disk erases nothing while it still accepts mail: time for the alert, and for an operator.
pub const LOW_DISK_GRACE: Duration = Duration::from_secs(3600);
/// The same for a disk that refuses mail, in `alert-delay`s: one until the alert is sent, one to act on it.
pub const FULL_DISK_ALERT_DELAYS: u32 = 2;
/// The least of that in a cluster, whose other nodes take the mail.
pub const FULL_DISK_GRACE: Duration = Duration::from_secs(600);
/// Deleted mail that takes a smaller share of the disk is not erased early: that would gain next to nothing.
pub const LOW_DISK_GAIN_PERCENT: u64 = 1;
/// Nor is it when the disk would stay below this share, and still refuse mail.
pub const LOW_DISK_USABLE_PERCENT: u64 = 5;
/// Deleted messages of one shard that are counted to decide that; their ids and hashes are in memory.
pub const LOW_DISK_COUNTED_MAX: usize = 100_000;
/// The pause after a count that found too little, and so has read them all.
pub const LOW_DISK_RECOUNT_WAIT: Duration = Duration::from_secs(60);
