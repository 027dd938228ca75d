//! Limits of learning and of Junk expiry.

use std::time::Duration;

const DAY: Duration = Duration::from_secs(24 * 3600);

/// Signals that wait on one node, of 48 bytes each. Further ones are dropped.
pub const BACKLOG_MAX: usize = 50_000;

/// As [`BACKLOG_MAX`] for one account, so that it leaves room for the others.
pub const BACKLOG_PER_ACCOUNT_MAX: usize = 10_000;

/// Uploads outside Junk are ignored beyond this backlog. Few of them are corrections, and a migration brings millions.
pub const BACKLOG_FOR_UPLOADS_MAX: usize = 1_000;

/// How long a node that stops goes on learning its backlog.
pub const BACKLOG_DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// Samples from traps that wait on one node.
pub const TRAPPED_MAX: usize = 200;

/// Messages that are read and stored together, before the next account has its turn.
pub const BATCH_MAX: usize = 50;

/// The pause after a batch. It bounds the entries that learning adds to the directory's log.
pub const BATCH_PAUSE: Duration = Duration::from_millis(100);

/// Attempts to store a batch: together they outlast an election or a restart.
pub const STORE_ATTEMPTS: usize = 12;

/// The pause between them.
pub const STORE_RETRY_WAIT: Duration = Duration::from_secs(5);

/// The start of a message that is searched for the fields which this cluster added.
pub const HEAD_BYTES_MAX: usize = 16 * 1024;

/// The newest messages of a folder that `spam learn` reads. Older mail says little about today's.
pub const IMPORTED_PER_FOLDER_MAX: usize = 2_000;

/// A message that is read and still there after this time counts as good: a weekend passes before spam is sorted out.
pub const KEPT_AFTER: Duration = DAY.saturating_mul(3);

/// Between searches of a shard for such messages.
pub const KEPT_INTERVAL: Duration = DAY;

/// The span of arrival times that one search covers at most, such as the first.
pub const KEPT_WINDOW_MAX: Duration = DAY.saturating_mul(7);

/// The newest messages of a folder that a search considers.
pub const KEPT_SCAN_MAX: usize = 500;

/// Samples from one search of a shard. Good mail is plentiful, and must not displace the corrections.
pub const KEPT_PER_SHARD_MAX: usize = 10;

/// Between checks whether a job is due. They read only the local directory.
pub const JOB_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The longest pause after a job has failed.
pub const JOB_RETRY_WAIT: Duration = Duration::from_secs(60);

/// Between searches for expired Junk, unless the retention is shorter.
pub const JUNK_EXPIRY_INTERVAL: Duration = Duration::from_secs(3600);

/// Batches that one search removes from one account, so that a busy one does not hold up the others.
pub const JUNK_EXPIRY_BATCHES_MAX: usize = 400;
