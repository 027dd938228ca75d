//! An item of the setting `uribl`: `ZONE[:CODES][=POINTS]`.

use super::parse::{hostname, points};
use std::collections::BTreeSet;
use std::str::FromStr;

const EXPECTED_CODES: &str = "expected codes such as 2, 2-99, bit8 or bit2+bit8";

/// A DNS list of domains.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UriList {
    /// Its zone.
    pub zone: String,
    /// The last octets of the answers that count; `None` stands for all.
    pub codes: Option<BTreeSet<u8>>,
    /// `None` stands for the default.
    pub points: Option<u32>,
}

impl UriList {
    /// Whether one of the last octets of the list's answers counts.
    pub fn counts(&self, answers: &BTreeSet<u8>) -> bool {
        answers.iter().any(|answer| self.codes.as_ref().is_none_or(|codes| codes.contains(answer)))
    }
}

impl FromStr for UriList {
    type Err = String;

    fn from_str(text: &str) -> Result<UriList, String> {
        let (list, counted) = text.split_once('=').map_or((text, None), |(list, counted)| (list, Some(counted)));
        let (zone, chosen) = list.split_once(':').map_or((list, None), |(zone, chosen)| (zone, Some(chosen)));
        let codes = chosen.map(|chosen| codes(chosen).ok_or(EXPECTED_CODES)).transpose()?;
        Ok(UriList { zone: hostname(zone)?, codes, points: counted.map(points).transpose()? })
    }
}

/// Spamhaus answers with one number for each reason, URIBL and SURBL with a sum of bits.
fn codes(text: &str) -> Option<BTreeSet<u8>> {
    let mut all = BTreeSet::new();
    for term in text.split('+') {
        if let Some(bit) = term.strip_prefix("bit") {
            let bit = bit.parse::<u8>().ok().filter(|bit| bit.is_power_of_two())?;
            all.extend((0..=u8::MAX).filter(|code| code & bit != 0));
        } else {
            let (first, last) = term.split_once('-').unwrap_or((term, term));
            let range = first.parse::<u8>().ok()?..=last.parse::<u8>().ok()?;
            if range.is_empty() {
                return None;
            }
            all.extend(range);
        }
    }
    Some(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_are_numbers_ranges_and_bits() {
        let counted = |text: &str| {
            let list: UriList = text.parse().unwrap();
            Vec::from_iter([2, 4, 6, 8, 102].into_iter().filter(|code| list.counts(&BTreeSet::from([*code]))))
        };
        assert_eq!(counted("list.example=3"), [2, 4, 6, 8, 102]);
        assert_eq!(counted("list.example:bit2+8=3"), [2, 6, 8, 102]);
        assert_eq!(counted("list.example:4-99"), [4, 6, 8]);
        for codes in ["", "bit3", "9-2", "256", "2+", "127.0.0.2"] {
            assert_eq!(format!("list.example:{codes}").parse::<UriList>(), Err(EXPECTED_CODES.to_owned()));
        }
    }
}
