//! When reports on a day are sent: after its end, spread over hours by their domain, so that no receiver gets the reports of all senders at
//! once (RFC 8460 section 4.1). Pure: every node computes the same.

use crate::limits::reports::{REPORTS_DELAY, REPORTS_SLICE, REPORTS_SLICES};
use model::UnixMillis;
use protocols_auth::reports::{Kind, Period};
use sha2::{Digest, Sha256};

const DAY_MS: UnixMillis = 24 * 3600 * 1000;

/// The UTC day of a time, counted from 1970.
pub fn day(at: UnixMillis) -> u64 {
    at / DAY_MS
}

/// The seconds of a day.
pub fn period(day: u64) -> Period {
    let begin = day * DAY_MS / 1000;
    Period { begin, end: begin + DAY_MS / 1000 - 1 }
}

/// The part of the domains whose reports are sent together, to which a domain belongs.
pub fn slice(domain: &str) -> u64 {
    u64::from(fingerprint(&[domain])[0]) % REPORTS_SLICES
}

/// When the reports on a day are sent to the domains of a slice.
pub fn due(day: u64, slice: u64) -> UnixMillis {
    (day + 1) * DAY_MS + (REPORTS_DELAY + REPORTS_SLICE * slice as u32).as_millis() as UnixMillis
}

/// Octets that name a report, or a mail that carries it, on whatever node it is composed.
pub fn name(kind: Kind, day: u64, domain: &str, destination: &str) -> [u8; 10] {
    let kind = if kind == Kind::Tls { "tls" } else { "dmarc" };
    let hash = fingerprint(&[kind, &day.to_string(), domain, destination]);
    std::array::from_fn(|place| hash[place])
}

fn fingerprint(words: &[&str]) -> [u8; 32] {
    Sha256::digest(words.join("\n")).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_on_a_day_are_due_within_hours_of_its_end() {
        let (first, last) = (due(10, 0), due(10, REPORTS_SLICES - 1));
        assert_eq!((day(first), day(last), period(10).end + 1), (11, 11, 11 * 86_400));
        assert!(first > 11 * DAY_MS && last > first && last < 11 * DAY_MS + 5 * 3_600_000);
        let slices: std::collections::BTreeSet<u64> = (0..1_000).map(|n| slice(&format!("{n}.example"))).collect();
        assert_eq!(slices.len() as u64, REPORTS_SLICES);
        assert_ne!(name(Kind::Tls, 1, "x.example", ""), name(Kind::Dmarc, 1, "x.example", ""));
    }
}
