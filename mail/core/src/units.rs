//! Durations, sizes and counts as people write them, the same in commands, flags, files and settings. Callers check the range,
//! and say what they expect.

pub mod plausible;

pub use protocols_base::amount::{count, quota_text, size_text};

use std::time::Duration;

const TIME_UNITS: [(&str, u64); 4] = [("d", 86_400), ("h", 3_600), ("m", 60), ("s", 1)];

/// `90s`, `6m` (minutes), `4w`, `1h 30m`, or `0`.
pub fn duration(text: &str) -> Option<Duration> {
    if text == "0" {
        return Some(Duration::ZERO);
    }
    humantime::parse_duration(text.strip_prefix('+').unwrap_or(text)).ok()
}

/// A [`duration`] of whole seconds.
pub fn seconds(text: &str) -> Option<u64> {
    duration(text).filter(|duration| duration.subsec_nanos() == 0).map(|duration| duration.as_secs())
}

/// In the largest of `d`, `h`, `m` and `s` that divides it.
pub fn duration_text(seconds: u64) -> String {
    let unit = TIME_UNITS.iter().find(|(_, factor)| seconds > 0 && seconds.is_multiple_of(*factor));
    unit.map_or_else(|| "0".to_owned(), |(unit, factor)| format!("{}{unit}", seconds / factor))
}

/// Rewrites a duration as one number with one of those units, which nodes of every release can read.
pub fn portable_duration(text: String) -> String {
    let has_unit = |(unit, _): &(&str, u64)| text.strip_suffix(unit).is_some_and(|count| count.parse::<u64>().is_ok());
    seconds(&text).filter(|_| !TIME_UNITS.iter().any(has_unit)).map_or(text, duration_text)
}

/// `500`, `25M`, `5 GiB`, `2tb`: all units are powers of 1,024.
pub fn bytes(text: &str) -> Option<u64> {
    let text = text.to_ascii_uppercase().replace(' ', "");
    let (number, unit) = text.split_at(text.trim_end_matches(|letter: char| !letter.is_ascii_digit()).len());
    let unit = unit.trim_end_matches("IB").trim_end_matches('B');
    let power = ["", "K", "M", "G", "T"].iter().position(|known| *known == unit)?;
    number.parse::<u64>().ok()?.checked_mul(1 << (10 * power))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_have_units() {
        let good = ["0", "0s", "+90s", "6m", "1h 30m", "2days", "4w"];
        assert_eq!(good.map(seconds), [0, 0, 90, 360, 5_400, 172_800, 2_419_200].map(Some));
        for bad in ["", "h", "1", "-1h", "500ms", "99999999999999999999d", "1ü"] {
            assert_eq!(seconds(bad), None, "{bad}");
        }
    }

    #[test]
    fn a_duration_is_written_in_one_unit() {
        assert_eq!([0, 90, 172_800].map(duration_text), ["0", "90s", "2d"]);
    }

    #[test]
    fn only_spellings_that_older_nodes_reject_are_rewritten() {
        let texts = ["48h", "4w", "1h 30m", "2days", "never", "0"].map(|text| portable_duration(text.into()));
        assert_eq!(texts, ["48h", "28d", "90m", "2d", "never", "0"]);
    }

    #[test]
    fn sizes_have_units() {
        let sizes = ["0", "10", "1k", "500 M", "5GiB", "2TB"].map(bytes);
        assert_eq!(sizes, [0, 10, 1 << 10, 500 << 20, 5 << 30, 2 << 40].map(Some));
        for bad in ["", "G", "5X", "1.5G", "-1", "99999999T", "1ü"] {
            assert_eq!(bytes(bad), None, "{bad}");
        }
    }
}
