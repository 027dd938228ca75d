//! Bounds of the job that takes mail from the sendmail spool.

use std::time::Duration;

/// How often the spool is checked for new files: a delay that nobody notices.
pub const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How often an empty spool is listed although the kernel reports no new file, as on a network file system.
pub const EMPTY_LISTING_INTERVAL: Duration = Duration::from_secs(2);
/// The wait after a message was deferred. It doubles, so that a filter that is down is not flooded.
pub const RETRY_FIRST: Duration = Duration::from_secs(1);
/// The longest such wait: mail leaves soon after a quorum is back.
pub const RETRY_LONGEST: Duration = Duration::from_secs(16);
/// How long content filters may defer a message before it is bounced; Postfix's `maximal_queue_lifetime`.
pub const DEFERRED_MS_MAX: u64 = 5 * 24 * 3_600_000;
/// The deferred time is written to the file's name in such steps; a restart loses less than one.
pub const DEFERRED_STEP_MS: u64 = 10 * 60_000;
/// The most that counts between two deferrals: enough for a round through many files with a filter that hangs.
pub const DEFERRED_GAP_MS_MAX: u64 = 6 * 3_600_000;
/// A file that seems older was dated by a wrong clock; a node doubts a stop of this length too.
pub const WAITED_MS_MAX: u64 = 90 * 24 * 3_600_000;
/// How often the spool is searched for held files: a finding takes three failures that span a minute.
pub const DOUBTFUL_LOOK_INTERVAL: Duration = Duration::from_secs(30);
/// Bytes that are read from a file at a time.
pub const PIECE_BYTES: u64 = 64 * 1024;
/// How long getent may take: it may ask a directory server.
pub const LOOKUP_TIMEOUT: Duration = Duration::from_secs(10);
