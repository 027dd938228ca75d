//! Points in time as operators type them.

use chrono::{DateTime, Local, NaiveDate, NaiveDateTime, TimeZone};
use cluster::{Clock, SystemClock};
use mail_operations::limits::admin::TOKEN_VALID_SECONDS_MAX;
use model::UnixMillis;

const EXPECTED: &str = "expected an age (2h, 3d), a local time (2027-01-31, \"2027-01-31 14:30\") or RFC 3339";
const LOCAL_FORMATS: [&str; 2] = ["%Y-%m-%d %H:%M:%S%.f", "%Y-%m-%d %H:%M"];

/// Parses RFC 3339, a date with or without a time in the local zone, or an age such as `2h`. A local time that occurs
/// twice is the earlier one.
pub fn parse_time(text: &str) -> Result<UnixMillis, String> {
    parse(text.trim(), SystemClock.now(), &Local)
}

/// As [`parse_time`], for the start of a period: an age is an error.
pub fn parse_start(text: &str) -> Result<UnixMillis, String> {
    if DateTime::parse_from_rfc3339(text).is_err() && without_zone(text).is_none() {
        return Err("expected a date (2027-01-31), a local time (\"2027-01-31 14:30\") or RFC 3339".to_owned());
    }
    parse_time(text)
}

/// As [`parse_start`], for the end of a period: a date includes its whole day.
pub fn parse_end(text: &str) -> Result<UnixMillis, String> {
    match NaiveDate::parse_from_str(text, "%Y-%m-%d") {
        Ok(day) => parse_start(&format!("{day} 23:59:59")),
        Err(_) => parse_start(text),
    }
}

fn parse(text: &str, now: UnixMillis, zone: &impl TimeZone) -> Result<UnixMillis, String> {
    let millis = if let Ok(time) = DateTime::parse_from_rfc3339(text) {
        u64::try_from(time.timestamp_millis()).ok()
    } else if let Some(local) = without_zone(text) {
        let times = zone.from_local_datetime(&local).map(|time| time.timestamp_millis());
        let time = times.earliest().min(times.latest()).ok_or("this time does not exist in the local time zone")?;
        u64::try_from(time).ok()
    } else {
        let age = mail_core::units::duration(text).ok_or(EXPECTED)?;
        u64::try_from(age.as_millis()).ok().and_then(|age| now.checked_sub(age))
    };
    millis.ok_or_else(|| "the time is before 1970".to_owned())
}

fn without_zone(text: &str) -> Option<NaiveDateTime> {
    let text = text.replacen('T', " ", 1);
    let with_time = LOCAL_FORMATS.iter().find_map(|format| NaiveDateTime::parse_from_str(&text, format).ok());
    with_time.or_else(|| NaiveDate::parse_from_str(&text, "%Y-%m-%d").ok()?.and_hms_opt(0, 0, 0))
}

/// In the largest unit that divides it.
pub fn period(seconds: u64) -> String {
    let units = [(86_400, "d"), (3_600, "h"), (60, "min")];
    let (length, unit) = units.into_iter().find(|(length, _)| seconds.is_multiple_of(*length)).unwrap_or((1, "s"));
    format!("{} {unit}", seconds / length)
}

/// Warns if the value of `flag` is shorter than `least` seconds, and so probably has the wrong unit.
pub fn warn_if_short(flag: &str, seconds: Option<u64>, least: u64) {
    if let Some(warning) = seconds.and_then(|seconds| mail_core::units::plausible::short_time(flag, seconds, least)) {
        super::people::address::warn(&warning);
    }
}

/// A time with a unit, in seconds.
pub fn parse_validity(text: &str) -> Result<u64, String> {
    let expected =
        || format!("expected a duration from 1m to {}d, such as 30m, 1h or 2d", TOKEN_VALID_SECONDS_MAX / 86_400);
    mail_core::units::seconds(text)
        .filter(|seconds| (60..=TOKEN_VALID_SECONDS_MAX).contains(seconds))
        .ok_or_else(expected)
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::FixedOffset;

    /// 2027-01-15T08:00:00Z.
    const NOW: UnixMillis = 1_800_000_000_000;
    const HOUR: u64 = 3_600_000;

    #[test]
    fn times_dates_and_ages_are_parsed() {
        let parse = |text| parse(text, NOW, &FixedOffset::east_opt(3600).unwrap());
        for (text, expected) in [
            ("2027-01-15T08:00:00.250999Z", NOW + 250),
            ("2027-01-15T10:00:00+02:00", NOW),
            ("2027-01-15 09:00", NOW),
            ("2027-01-15T09:00:01.5", NOW + 1500),
            ("2027-01-15", NOW - 9 * HOUR),
            ("2h", NOW - 2 * HOUR),
            ("3d", NOW - 72 * HOUR),
        ] {
            assert_eq!(parse(text), Ok(expected), "{text}");
        }
        for text in ["", "5", "-2h", "yesterday", "2027-02-30", "2027-01-15 25:00", "1969-01-01", "100y"] {
            assert!(parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn tokens_are_good_for_a_time_with_a_unit() {
        let seconds = |text: &str| parse_validity(text).ok();
        assert_eq!(
            [seconds("90s"), seconds("30m"), seconds("1h"), seconds("1w")].map(Option::unwrap),
            [90, 1_800, 3_600, 604_800]
        );
        for text in ["", "h", "1", "1y", "59s", "31d", "-1h", "99999999999999999999d", "1ü"] {
            assert!(parse_validity(text).is_err(), "{text}");
        }
    }
}
