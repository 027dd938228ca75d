//! When a clock is doubted, and for how long.

use super::DAY_SECONDS;
use std::time::Duration;

/// Clocks that differ by no more agree, and a step of no more is no jump. Far above the error of a comparison
/// ([`super::STATUS_TIMEOUT`]), and far below any default retention.
pub const CLOCK_TOLERANCE_MS: i64 = 30_000;
/// An unconfirmed jump is doubted for this fraction of its size: a larger one erases more, and is less likely right.
pub const CLOCK_DOUBT_DIVISOR: u64 = 24;
/// The shortest doubt: time for NTP to undo a jump.
pub const CLOCK_DOUBT_MIN: Duration = Duration::from_secs(5 * 60);
/// The longest doubt: time for an operator to act on the alert.
pub const CLOCK_DOUBT_MAX: Duration = Duration::from_secs(DAY_SECONDS);
/// A stop of up to this length is ordinary maintenance, and raises no doubt.
pub const CLOCK_STOP_TRUSTED_MS: i64 = 6 * 3_600_000;
/// A longer stop of a mail server is less likely than a wrong clock, and counts as a jump.
pub const CLOCK_STOP_PLAUSIBLE_MS: i64 = 90 * 24 * 3_600_000;
/// The jumps and long stops that are left out of an age. Enough for a series of wrong starts; few, so that a machine
/// that is off every night postpones expiry by days only.
pub const CLOCK_LEAP_SPANS_MAX: usize = 8;
/// Those that ended so long before the newest are forgotten first. Longer than any default retention.
pub const CLOCK_LEAP_RECENT_MS: u64 = 90 * 24 * 3_600_000;
/// 2020-01-01. An earlier time comes from a clock that was never set, and is not worth continuing.
pub const CLOCK_SET_FROM_MS: u64 = 1_577_836_800_000;
/// Interval at which an untrusted clock is compared with those of the peers.
pub const CLOCK_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The same for a trusted clock. It only has to find drift: each node notices its own jumps at once.
pub const CLOCK_POLL_INTERVAL: Duration = Duration::from_secs(10);
/// Interval at which the time is saved for the next start; small beside [`CLOCK_STOP_TRUSTED_MS`].
pub const CLOCK_SAVE_INTERVAL_MS: u64 = 10 * 60_000;
