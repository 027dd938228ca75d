//! Formats times for operators and users.

use crate::limits::jobs::CLOCK_SLACK_MS;
use chrono::{DateTime, SecondsFormat};
use model::UnixMillis;

/// Whether `time` is further ahead of `now` than the difference between two trusted clocks explains.
pub fn is_far_ahead(time: UnixMillis, now: UnixMillis) -> bool {
    time.saturating_sub(now) > CLOCK_SLACK_MS
}

/// RFC 3339 in UTC.
pub fn rfc3339(at: UnixMillis) -> String {
    format(at, SecondsFormat::Secs)
}

/// As [`rfc3339`], for a time that may be given back exactly.
pub fn rfc3339_millis(at: UnixMillis) -> String {
    format(at, SecondsFormat::Millis)
}

fn format(at: UnixMillis, precision: SecondsFormat) -> String {
    let at = i64::try_from(at).ok().and_then(DateTime::from_timestamp_millis);
    at.map(|at| at.to_rfc3339_opts(precision, true)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_in_utc() {
        assert_eq!(rfc3339(0), "1970-01-01T00:00:00Z");
        assert_eq!(rfc3339(u64::MAX), "");
    }
}
