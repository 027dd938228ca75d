//! Bounds of the job runner, and of the jobs for removed accounts, DKIM keys, queue times and salvage.

use std::time::Duration;

/// The pause after a job's first failure or panic: about one election. It doubles with each further one.
pub const BACKOFF_FIRST: Duration = Duration::from_secs(1);
/// The longest pause before a job that panicked is restarted.
pub const RESTART_WAIT_MAX: Duration = Duration::from_secs(60);
/// Failures in a row, or recent panics, that are no finding yet.
pub const FAILURES_TOLERATED: u32 = 2;
/// How long those failures must go on as well: some jobs run every second.
pub const FAILING_AFTER: Duration = Duration::from_secs(60);
/// How long a panic is recent: ten restarts at the longest pause.
pub const PANIC_MEMORY: Duration = Duration::from_secs(600);
/// What is kept of a job's error, which may quote another host.
pub const ERROR_CHARS_MAX: usize = 300;
/// Writes that replace the same DKIM keys within one such period share an operation id. Ids are remembered for a week.
pub const DKIM_WRITE_ID_PERIOD_MS: u64 = 24 * 3600 * 1000;
/// How often a domain can be removed and added again in that period before its first keys are written unconditionally.
pub const DKIM_WRITE_IDS_MAX: u8 = 8;
/// A stored time that is further ahead than this was written by a wrong clock: two trusted clocks differ by less.
pub const CLOCK_SLACK_MS: u64 = 2 * cluster::limits::CLOCK_TOLERANCE_MS.unsigned_abs();
