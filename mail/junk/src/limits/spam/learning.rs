//! Limits of learning.

use std::time::Duration;

const DAY: Duration = Duration::from_secs(24 * 3600);
/// Signals that wait on one node, of 48 bytes each. Further ones are dropped.
pub const BACKLOG_MAX: usize = 50_000;
/// As [`BACKLOG_MAX`] for one account, so that it leaves room for the others.
pub const BACKLOG_PER_ACCOUNT_MAX: usize = 10_000;
/// Uploads outside Junk are ignored beyond this backlog. Few of them are corrections, and a migration brings millions.
/// Sent is then read as after an import.
pub const BACKLOG_FOR_UPLOADS_MAX: usize = 1_000;
/// So many uploads into an account's ordinary folders count as an import, as by imapsync. A user moves fewer.
pub const MIGRATION_UPLOADS_MIN: usize = 100;
/// The pause that ends a series of uploads.
pub const MIGRATION_PAUSE: Duration = Duration::from_secs(60);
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
/// The messages that `spam learn` reads from an account's Junk, and as many from its other folders together. Older mail
/// says little about today's.
pub const IMPORTED_PER_LABEL_MAX: usize = 2_000;
/// Inbox has a turn for so many other folders: new mail resembles it most, however many folders there are.
pub const FOLDERS_PER_INBOX_TURN: usize = 3;
/// Sent messages that are read for correspondents: years of mail for most people.
pub const SENT_MESSAGES_MAX: usize = 10_000;
/// Their size in all. A body is verified whole before its header is read, and `spam learn` waits for that.
pub const SENT_BYTES_MAX: u64 = 2 * 1024 * 1024 * 1024;
/// Recipients that count in one sent message, so that a circular does not displace an account's correspondents.
pub const SENT_RECIPIENTS_MAX: usize = 100;
/// Existing mail is learned unasked until the cluster has so many good samples. The other half is for spam.
pub const UNASKED_HAM_MAX: u64 = model::limits::SPAM_SAMPLES_MAX / 2;
/// One account's share of them at most, which leaves room for accounts that are imported later.
pub const UNASKED_SHARE_MAX: u64 = 1_000;
/// Its share at least, while there is room: fewer would not reach its folders.
pub const UNASKED_SHARE_MIN: u64 = 20;
/// Accounts that are learned unasked before the progress is stored, which empties the directory's caches.
pub const UNASKED_ACCOUNTS_PER_ROUND: usize = 20;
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
