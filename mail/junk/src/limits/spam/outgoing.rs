//! When an account's outgoing mail is held. docs/guide/spam-outgoing.md repeats the thresholds.

use std::time::Duration;

/// Counts are kept for periods of this length.
pub const PERIOD_MS: u64 = 10 * 60 * 1000;
/// The periods that are summed, the current one included: an hour.
pub const PERIODS: u64 = 6;
/// Pairs of account and period that a node counts, about 100 bytes each. Beyond it the oldest are dropped.
pub const TALLIES_MAX: usize = 50_000;
/// Rejected addresses that a node remembers, about 50 bytes each. Beyond it the oldest can count again.
pub const BOUNCED_ADDRESSES_MAX: usize = 20_000;
/// Added to the Junk threshold: newsletters that the model misjudges score just above that.
pub const MARGIN_TENTHS: i32 = 10;
/// Spam messages that cause a hold: more than a person forwards to a help desk.
pub const SPAM_MESSAGES_MIN: u32 = 5;
/// Fewer messages suffice when they have [`BULK_RECIPIENTS_MIN`] together. One misjudged newsletter never does.
pub const BULK_MESSAGES_MIN: u32 = 2;
/// See [`BULK_MESSAGES_MIN`].
pub const BULK_RECIPIENTS_MIN: u32 = 100;
/// The share of an account's messages that must be spam: far above the filter's error rate.
pub const SPAM_PERCENT_MIN: u32 = 20;
/// Rejected recipients that cause a hold: more than typos explain.
pub const BOUNCES_MIN: u32 = 20;
/// The share of recipients that must be rejected: more than in a mailing list with some outdated addresses.
pub const BOUNCE_PERCENT_MIN: u32 = 30;
/// How long a hold, or one step of a release, is proposed.
pub const PROPOSE_TIMEOUT: Duration = Duration::from_secs(10);
/// Queue rows that a release reads at a time, and changes concurrently.
pub const RELEASE_BATCH: usize = 128;
/// How long after its beginning a hold is announced to its owner: well within the time for which a shard drops repeats.
pub const NOTICE_WINDOW_MS: u64 = model::limits::OPERATION_MEMORY_MS / 2;
/// The same for the expiry of spam that was not forwarded, which runs in the background.
pub const EXPIRY_BATCH: usize = 32;
/// It is remembered this long beyond `junk-retention` that a recipient has got rescued or released spam: links end
/// much earlier.
pub const ARRIVAL_KEPT_MS: u64 = 365 * 24 * 3600 * 1000;
