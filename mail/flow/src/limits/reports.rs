//! Bounds of the daily DMARC and TLS reports.

use std::time::Duration;

/// How long after the end of a day its first reports are sent: every node has its last counts then.
pub const REPORTS_DELAY: Duration = Duration::from_secs(15 * 60);
/// Domains get their reports in so many slices, one after the other: within four hours, as RFC 8460 section 4.1 suggests.
pub const REPORTS_SLICES: u64 = 48;
/// The time from one slice to the next.
pub const REPORTS_SLICE: Duration = Duration::from_secs(5 * 60);
/// How long after the end of a day reports wait for the counts of a node that does not answer, or for an unavailable queue.
pub const REPORTS_PATIENCE: Duration = Duration::from_secs(6 * 3600);
/// How often a node looks whether reports are due.
pub const REPORTS_LOOK_INTERVAL: Duration = Duration::from_secs(60);
/// Reports that are composed and delivered at a time.
pub const REPORTS_AT_ONCE_MAX: usize = 16;
/// How long the queue tries to deliver a report (RFC 8460 section 5.5).
pub const REPORT_LIFETIME: Duration = Duration::from_secs(24 * 3600);
/// Memory for the counts of a day, of sessions and of messages each: some 10,000 domains.
pub const REPORTED_BYTES_MAX: usize = 8 * 1024 * 1024;
/// The same for one domain, so that a flood with many names in one leaves space for others.
pub const REPORTED_DOMAIN_BYTES_MAX: usize = 256 * 1024;
/// Counts of one kind in an answer to another node; a frame has 4 MiB.
pub const REPORTS_ANSWER_BYTES_MAX: usize = 1536 * 1024;
