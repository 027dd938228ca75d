//! Bounds of the mail queue.

use std::time::Duration;

/// The wait before the second attempt; doubled with every attempt.
pub const RETRY_FIRST_MS: u64 = 5 * 60 * 1000;
/// The same when only mailboxes here were out of reach: their shard has a new leader within seconds.
pub const RETRY_SOON_MS: u64 = 5 * 1000;
/// The longest wait between attempts.
pub const RETRY_LONGEST_MS: u64 = 4 * 3600 * 1000;
/// How long a message is tried (RFC 5321 section 4.5.4.1: at least 4 to 5 days).
pub const QUEUE_LIFETIME_MS: u64 = 5 * 24 * 3600 * 1000;
/// The sender gets a delay notice after this time (RFC 5321 section 4.5.4.1 leaves it open; four hours is the custom).
pub const DELAY_TOLD_AFTER_MS: u64 = 4 * 3600 * 1000;

/// How long storing results in a JMAP submission may delay their report; less than `CUT_REPORT_PATIENCE`.
pub const SUBMISSION_RESULT_TIMEOUT: Duration = Duration::from_secs(2);
/// What is read of a body at a time while it is sent.
pub const SEND_PIECE_BYTES: usize = 64 * 1024;
