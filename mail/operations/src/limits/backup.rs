//! Bounds of backup and restore.

use std::time::Duration;

/// Between uploads of a group's log. With one failed upload and a change of leader, the backup still lags by less than
/// a minute. A shorter one would cost more requests, which S3 services bill.
pub const UPLOAD_INTERVAL: Duration = Duration::from_secs(15);
/// How long a stopping node, or `backup off`, waits for the last upload. Docker kills a container after ten seconds.
pub const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);
/// Between checks of the settings and of this node's leaderships.
pub const SUPERVISE_INTERVAL: Duration = Duration::from_millis(250);
/// Between checkpoints while nothing changes. They also show that the target is still there.
pub const IDLE_CHECKPOINT_MS: u64 = 5 * 60_000;
/// Between scheduled prunes, which read every catalog.
pub const PRUNE_INTERVAL: Duration = Duration::from_secs(24 * 3600);
/// Before the first of them, so that a node that restarts daily prunes too.
pub const FIRST_PRUNE_DELAY: Duration = Duration::from_secs(3600);
/// Before a failed snapshot is repeated: it reads all rows.
pub const SNAPSHOT_RETRY_MS: u64 = 3_600_000;
/// Between snapshots that try again to save damaged bodies, which may never be repaired.
pub const UNREADABLE_RETRY_MS: u64 = 24 * 3_600_000;
/// The default interval of snapshots. Each stores all rows again.
pub const SNAPSHOT_EVERY_S: u64 = 7 * 86_400;
/// The default retention.
pub const KEEP_S: u64 = 30 * 86_400;
/// Segments after which a snapshot is taken early: a restore needs two requests for each.
pub const SEGMENTS_PER_SNAPSHOT_MAX: usize = 5_000;
/// Log that a replica keeps for the backup, per group. Beyond it the log is purged and the backup gets a gap.
pub const RETAINED_LOG_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// The age from which `status` warns, and from which a full disk or an erasure ends the retention of the log.
pub const STALE_MS: u64 = 5 * 60_000;
/// Uploads of logs that a node runs at once. Each buffers a segment and a pack.
pub const LOG_UPLOADS_MAX: usize = 4;
/// Snapshots that a node uploads at once. Each keeps a processor busy.
pub const SNAPSHOT_UPLOADS_MAX: usize = 1;
/// Log records in one segment, in bytes.
pub const SEGMENT_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Rows in one object, in bytes.
pub const ROWS_BYTES_MAX: usize = 1024 * 1024;
/// Bodies in one catalog: about a megabyte.
pub const CATALOG_BODIES_MAX: usize = 16_384;
/// New bytes of bodies after which a catalog is written: an interrupted snapshot uploads at most these again.
pub const CATALOG_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// The largest object that is read, compressed or not.
pub const OBJECT_BYTES_MAX: usize = 32 * 1024 * 1024;
/// A stored pack below this size is small.
pub const SMALL_PACK_BYTES: u64 = 128 * 1024;
/// Small packs from which a snapshot merges them. With fewer, every snapshot would upload its own last pack again.
pub const SMALL_PACKS_MAX: usize = 16;
/// Packs that a reader keeps, for bodies that alternate between them.
pub const CACHED_PACKS_MAX: usize = 2;
/// Segments requested at once, to hide the latency of the target.
pub const PREFETCH_MAX: usize = 8;
/// Further reads of an object that does not authenticate, before it counts as damaged: a proxy may have cut it short.
pub const REREADS_MAX: u32 = 3;
/// A body is copied in pieces of this size.
pub const PIECE_BYTES: usize = 256 * 1024;
/// The shortest key file. It is not stretched, so it must be random.
pub const KEY_BYTES_MIN: usize = 32;
/// Allowance for the clocks of nodes and for proposals in flight, where a restore compares the times of two groups.
pub const CLOCK_SKEW_MS: u64 = 1_000;
/// Problems that a report names; the others are counted.
pub const PROBLEMS_NAMED_MAX: usize = 1_000;
/// How long a command waits for its result before it replies with its progress.
pub const POLL_WAIT: Duration = Duration::from_secs(1);
/// A command whose client has not polled for this long is cancelled.
pub const ABANDONED_AFTER: Duration = Duration::from_secs(30);
/// Commands that run on a node at once. Each has a thread.
pub const COMMANDS_MAX: usize = 8;
/// Backup jobs whose results a node remembers; far more than can run at a time.
pub const JOBS_KEPT_MAX: usize = 100;
