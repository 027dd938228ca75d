//! Bounds of alerts and of `doctor`.

pub use mail_core::limits::alerts::*;

use std::time::Duration;

/// Observations within one `alert-delay`, so that a short interruption of a problem is noticed.
pub const OBSERVATIONS_PER_DELAY: u32 = 10;
/// Delays between two rounds of DNS queries: records are cached for about as long, and block lists limit queries.
pub const DELAYS_PER_DNS_ROUND: u32 = 3;
/// How often the tasks look for work and for a changed delay. A look reads at most one row.
pub const TICK: Duration = Duration::from_secs(1);
/// Open alerts of one kind: one cause may affect a thousand domains.
pub const OPEN_PER_KIND_MAX: usize = 10;
/// Undelivered notifications; the oldest are dropped. With the open alerts they must fit one setting.
pub const OUTBOX_MAX: usize = 64;
/// The description of a problem. See [`OUTBOX_MAX`].
pub const DETAIL_BYTES_MAX: usize = 700;
/// How long a notification is retried: less than the time for which shards remember operation ids.
pub const NOTIFICATION_LIFETIME_MS: u64 = 3 * 24 * 3600 * 1000;
/// How long after midnight the daily summary is sent: by then every node's clock has left the day.
pub const SUMMARY_DELAY_MS: u64 = 5 * 60 * 1000;
/// The longest pause between attempts to notify.
pub const RETRY_MAX: Duration = Duration::from_secs(300);
/// One request to the webhook; `alert test` waits for it.
pub const WEBHOOK_TIMEOUT: Duration = Duration::from_secs(15);
/// Attempts to update the row, which a few tasks share.
pub const SWAP_ATTEMPTS: usize = 8;
/// The age at which deferred mail is reported, unless its senders are notified earlier.
pub const QUEUE_AGE: Duration = Duration::from_secs(4 * 3600);
/// Queued messages that one observation reads.
pub const QUEUE_SCANNED_MAX: u64 = 10_000;
/// Domains whose records one observation checks, at about 25 queries each.
pub const DOMAINS_PER_OBSERVATION: usize = 5;
/// Domains whose records `doctor` checks, all at once.
pub const DOCTOR_DOMAINS_MAX: usize = 8;
/// A lookup of `doctor`. With the step that follows it, it must end before the command line gives up.
pub const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);
/// The connection and greeting of the probe for outgoing mail. See [`LOOKUP_TIMEOUT`].
pub const PROBE_TIMEOUT: Duration = Duration::from_secs(10);
