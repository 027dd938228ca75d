//! Limits of the job runner.

use std::time::Duration;

/// How often a node looks which groups it leads: news of an election, for work that is not in a hurry. 33 reads of a
/// value in memory.
pub const LEADERSHIP_LOOK_INTERVAL: Duration = Duration::from_millis(250);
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
