//! Warnings for values that are valid but probably a slip: `500` for `500M`, or `1m` for a month. 0 is always meant.

/// A limit on mail below this rejects an ordinary attachment.
const BYTES_MIN: u64 = 1 << 20;
/// For periods that are usually days or months. Nobody types more than 59 months.
pub const PERIOD_SECONDS_MIN: u64 = 3_600;
/// For how long mail or backups are kept: less would not outlast a night.
pub const KEPT_MAIL_SECONDS_MIN: u64 = 86_400;
/// For times of which half an hour makes sense; covers a year typed as `12m`.
pub const DELAY_SECONDS_MIN: u64 = 15 * 60;

/// The warning for a limit on mail, called `what`, that is implausibly small.
pub fn small_size(what: &str, bytes: u64) -> Option<String> {
    let advice = "sizes take a unit, as in 500M or 5G";
    (1..BYTES_MIN).contains(&bytes).then(|| format!("{what} is only {bytes} bytes, too little for mail; {advice}"))
}

/// The warning for a time, called `what`, that is shorter than `least` seconds.
pub fn short_time(what: &str, seconds: u64, least: u64) -> Option<String> {
    let units = [(3_600, "hour"), (60, "minute")];
    let (length, unit) = units.into_iter().find(|(length, _)| seconds.is_multiple_of(*length)).unwrap_or((1, "second"));
    let (count, plural) = (seconds / length, if seconds == length { "" } else { "s" });
    let advice = if length == 60 { "; m stands for minutes, and a month is 30d" } else { "" };
    (1..least).contains(&seconds).then(|| format!("{what} is only {count} {unit}{plural}{advice}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_small_values_other_than_zero_get_a_warning() {
        let sizes = [0, 500, BYTES_MIN].map(|bytes| small_size("it", bytes).is_some());
        assert_eq!(sizes, [false, true, false]);
        let time = |seconds| short_time("it", seconds, KEPT_MAIL_SECONDS_MIN).unwrap_or_default();
        let minute = "it is only 1 minute; m stands for minutes, and a month is 30d";
        assert_eq!(
            [0, 60, 90, 7_200, 86_400].map(time),
            ["", minute, "it is only 90 seconds", "it is only 2 hours", ""]
        );
    }
}
