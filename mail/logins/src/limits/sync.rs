//! Limits of synchronising login sources.

use std::time::Duration;

/// Between runs, unless the source has its own interval.
pub const DEFAULT_INTERVAL: Duration = Duration::from_secs(15 * 60);
/// How soon the leader notices a new or changed source, or that a run is due.
pub const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// After the first failed run. It doubles with each further one.
pub const RETRY_WAIT_MIN: Duration = Duration::from_secs(5);
/// Unknown recipients are deferred until a run succeeds, so this stays below a sender's first retry.
pub const RETRY_WAIT_MAX: Duration = Duration::from_secs(120);
/// For a whole listing. Clients limit each request, which does not stop a server that sends pages forever.
pub const LISTING_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// Listings of one run, while logins or other runs change the same accounts.
pub const LISTINGS_PER_RUN_MAX: usize = 3;
/// Plans for one listing or login that concurrent changes may invalidate before any of their entries is applied.
pub const REFUSED_PLANS_MAX: usize = 20;
/// Lets a concurrent run advance before the next plan.
pub const REPLAN_WAIT: Duration = Duration::from_millis(100);
/// This many users may vanish in one run, unless they are all. Likewise groups; as many may lose aliases or all groups.
pub const VANISHED_USERS_MAX: usize = 5;
/// More may vanish up to this share. Beyond it, a wrong filter or lost permissions are the likelier cause.
pub const VANISHED_PERCENT_MAX: usize = 10;
/// Updating a list reads all its members, so it counts as this many changes of an entry.
pub const REFERRER_WEIGHT: usize = 50;
/// Addresses or groups that a summary names, so that it fits in a line.
pub const EXAMPLES_MAX: usize = 3;
/// Changes, and warnings, in a report.
pub const REPORT_LINES_MAX: usize = 200;
/// Characters of one line. With the number of lines, a status fits in a setting.
pub const REPORT_LINE_CHARS_MAX: usize = 300;
