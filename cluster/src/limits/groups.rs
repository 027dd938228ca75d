//! Bounds of a group's proposals, log and rebuilds.

use super::ELECTION_TIMEOUT_MAX;
use std::time::Duration;

/// The largest encoded entry. A delivery of an inline body to the most recipients a message may have
/// stays well below; larger bodies are staged beside the log, not in it.
pub const ENTRY_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Encoded bytes of proposals in flight on this node, over all groups. Beyond it proposers wait for a permit until
/// their deadline, so memory stays bounded when the disk is slow.
pub const PROPOSED_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Default timeout of a proposal: longer than an election, shorter than the timeout of an SMTP client.
pub const PROPOSE_TIMEOUT: Duration = Duration::from_secs(5);
/// Timeout of a read barrier.
pub const READ_TIMEOUT: Duration = Duration::from_secs(3);
/// Bytes of entries returned by one read of a log, for replication and for apply; one entry is always returned.
pub const READ_BYTES_MAX: usize = 1024 * 1024;
/// Entries applied in one batch: they share one write of rows, and their proposers wait for all of it.
pub const APPLY_ENTRIES_MAX: usize = 256;
/// Bytes of decoded entries cached per group, so that apply and replication do not read from disk what was just
/// written.
pub const LOG_CACHE_BYTES_MAX: usize = 256 * 1024;
/// Heartbeat intervals without an append after which that cache is emptied: ten seconds.
pub const LOG_CACHE_IDLE_TICKS: u32 = 50;
/// Entries of a group's log after which a snapshot is taken and the log before it purged.
pub const LOG_ENTRIES_MAX: u64 = 4_000;
/// Bytes of a group's log after which the same happens. The logs of 33 groups together stay below the write buffer
/// storage gives them (128 MiB): entries purged before it is full are never written a second time.
pub const LOG_BYTES_MAX: u64 = 3 * 1024 * 1024;
/// Entries that a group with one replica keeps behind a snapshot: a replica that is added soon after needs less of it.
pub const LOG_ENTRIES_KEPT: u64 = 500;
/// Entries of a group's log that are kept for an offline replica: beyond it that replica needs a snapshot.
pub const LOG_ENTRIES_AWAY_MAX: u64 = 50_000;
/// The same in bytes: 33 groups under load for about two minutes at most, half a gigabyte of disk.
pub const LOG_BYTES_AWAY_MAX: u64 = 16 * 1024 * 1024;
/// Changes queued for a watcher; one that falls further behind has to read everything again.
pub const CHANGES_QUEUED_MAX: usize = 1024;
/// Groups opened concurrently when a node starts: enough to keep two cores and a disk busy.
pub const STARTING_GROUPS_MAX: usize = 8;
/// Accounts whose shard is cached; beyond it the cache is emptied.
pub const SHARD_CACHE_ACCOUNTS_MAX: usize = 10_000;
/// Messages queued for one group's consensus task; proposers wait when it is full.
pub const GROUP_MESSAGES_QUEUED_MAX: u64 = 4_096;
/// First backoff before a failed replica is rebuilt; doubled with every consecutive failure. Not shorter than a
/// leader's lease, which the rebuilt replica does not remember.
pub const REBUILD_BACKOFF_MIN: Duration = ELECTION_TIMEOUT_MAX;
/// The longest such backoff.
pub const REBUILD_BACKOFF_MAX: Duration = Duration::from_secs(30);
/// Timeout of a group with one replica to elect itself and apply its log when the node starts.
pub const RECOVERY_TIMEOUT: Duration = Duration::from_secs(600);
