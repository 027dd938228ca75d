//! Bounds of the background jobs.

pub use mail_core::limits::jobs::*;

use std::time::Duration;

/// How often a leader scans its shards for mailboxes of removed accounts: one lookup in the directory per account.
pub const ORPHAN_SCAN_INTERVAL: Duration = Duration::from_secs(3600);
/// Between checks whether a shard must be searched for missing sharing hints. A check reads no row.
pub const SHARING_HINTS_INTERVAL: Duration = Duration::from_secs(10);
/// The longest pause after a failed search for missing sharing hints: a rollback often ends a long outage.
pub const SHARING_HINTS_RETRY_WAIT: Duration = Duration::from_secs(30);
/// How often the leader of the directory looks for local domains without DKIM keys, which `domain add` makes itself.
pub const DKIM_LOOK_INTERVAL: Duration = Duration::from_secs(60);
/// How often it looks for keys to rotate, and for the records of their successors.
pub const DKIM_ROTATION_INTERVAL: Duration = Duration::from_secs(3600);
/// Between checks whether a shard's queue must be searched for such times. A check reads no row.
pub const QUEUE_TIMES_INTERVAL: Duration = Duration::from_secs(5);
/// Between searches without a cause: another node may have queued mail just before it learned the time.
pub const QUEUE_TIMES_PERIOD_MS: u64 = 5 * 60_000;
/// Queued messages that one step of that search reads, and reschedules at once.
pub const QUEUE_TIMES_BATCH: usize = 256;
/// How often set-aside mail is tried again while it has no account.
pub const SALVAGE_INTERVAL: Duration = Duration::from_secs(60);
/// The same after a temporary failure.
pub const SALVAGE_RETRY_WAIT: Duration = Duration::from_secs(2);
/// How far back a salvage looks for the item that its entry has retained: far longer than a proposal takes.
pub const SALVAGE_RETAINED_LOOKBACK_MS: u64 = 3600 * 1000;
