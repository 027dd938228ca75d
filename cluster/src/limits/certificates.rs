//! Lifetimes of a node's certificate.

use super::DAY_SECONDS;
use std::time::Duration;

/// How long a node's certificate is valid.
pub const CERTIFICATE_LIFE: Duration = Duration::from_secs(365 * DAY_SECONDS);
/// A certificate that is valid for less is replaced: a node that is offline for weeks still starts with a valid one.
pub const CERTIFICATE_LIFE_LEFT_MIN: Duration = Duration::from_secs(30 * DAY_SECONDS);
/// A certificate that outlasts a new one by more than this was signed under a wrong clock, and is replaced.
pub const CERTIFICATE_LIFE_EXCESS_MAX: Duration = Duration::from_secs(7 * DAY_SECONDS);
/// Interval at which a running node checks whether its certificate is about to expire.
pub const CERTIFICATE_CHECK_INTERVAL: Duration = Duration::from_secs(60);
