//! Dates of the IMAP grammar, as seconds and days since 1970-01-01 UTC.

use chrono::{DateTime, Datelike, NaiveDate, Timelike};

const MONTHS: [&str; 12] = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
const DAY_SECONDS: i64 = 86_400;

/// Days since 1970 of a date of the proleptic Gregorian calendar, if there is such a date.
pub fn days_from_civil(year: i64, month: u32, day: u32) -> Option<i64> {
    let date = NaiveDate::from_ymd_opt(i32::try_from(year).ok()?, month, day)?;
    Some(i64::from(date.to_epoch_days()))
}

/// The day of a moment, UTC.
pub fn day_of(seconds: i64) -> i64 {
    seconds.div_euclid(DAY_SECONDS)
}

/// Number of the month with this English three-letter name, from 1.
pub fn month_number(name: &[u8]) -> Option<u32> {
    let index = MONTHS.iter().position(|month| month.as_bytes().eq_ignore_ascii_case(name))?;
    u32::try_from(index + 1).ok()
}

/// Writes a moment as `"17-Jul-1996 02:44:25 +0000"`.
///
/// ```text
/// date-time = DQUOTE date-day-fixed "-" date-month "-" date-year SP time SP zone DQUOTE
/// date-day-fixed = (SP DIGIT) / 2DIGIT
/// ```
/// Two digits always, as Dovecot writes it.
pub fn write_date_time(out: &mut Vec<u8>, seconds: i64) {
    // Years outside four digits cannot be written in the grammar.
    let seconds = seconds.clamp(-62_135_596_800, 253_402_300_799);
    let moment = DateTime::from_timestamp_secs(seconds).unwrap_or_default().naive_utc();
    let (year, day) = (moment.year().unsigned_abs(), moment.day());
    let digit = |number: u32| b'0' + (number % 10) as u8;
    out.push(b'"');
    out.extend_from_slice(&[digit(day / 10), digit(day), b'-']);
    let name = MONTHS.get(moment.month0() as usize).copied().unwrap_or("Jan");
    out.extend_from_slice(name.as_bytes());
    out.push(b'-');
    out.extend([1000, 100, 10, 1].map(|place| digit(year / place)));
    out.push(b' ');
    for (unit, end) in [(moment.hour(), b':'), (moment.minute(), b':'), (moment.second(), b' ')] {
        out.extend_from_slice(&[digit(unit / 10), digit(unit), end]);
    }
    out.extend_from_slice(b"+0000\"");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_and_dates_agree() {
        assert_eq!(days_from_civil(0, 1, 1), Some(-719_528));
        assert_eq!(days_from_civil(9999, 12, 31), Some(2_932_896));
        assert_eq!(days_from_civil(1970, 1, 1), Some(0));
        assert_eq!(days_from_civil(2023, 2, 29), None);
        assert_eq!(days_from_civil(2000, 2, 29), Some(11_016));
    }

    #[test]
    fn date_time_has_fixed_width() {
        for (seconds, expected) in [
            (837_571_465, b"\"17-Jul-1996 02:44:25 +0000\""),
            (0, b"\"01-Jan-1970 00:00:00 +0000\""),
            (-1, b"\"31-Dec-1969 23:59:59 +0000\""),
            (i64::MIN, b"\"01-Jan-0001 00:00:00 +0000\""),
            (i64::MAX, b"\"31-Dec-9999 23:59:59 +0000\""),
        ] {
            let mut out = Vec::new();
            write_date_time(&mut out, seconds);
            assert_eq!(out, expected);
        }
    }
}
