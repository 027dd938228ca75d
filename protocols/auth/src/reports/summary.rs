//! What an operator wants to know of a report: who sent it, on which domain and time, and what passed and failed from where.

use crate::limits::reports::{NAME_BYTES_MAX, SOURCES_COUNTED_MAX, SOURCES_MAX};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;

/// What a report is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// Messages, and whether they came from where they said (RFC 9990).
    Dmarc,
    /// Sessions with the hosts of a domain, and their TLS (RFC 8460).
    Tls,
    /// Unknown: the mail looks like a report, but cannot be read.
    Unreadable(Unreadable),
}

/// Why a mail has no report to show.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "kebab-case")]
pub enum Unreadable {
    /// Nothing is attached.
    #[error("the message has no attachment")]
    Nothing,
    /// No attachment is a report, or it is too large.
    #[error("the attachment is damaged, too large or not a report")]
    Wrong,
}

/// The summary of a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// Its kind.
    pub kind: Kind,
    /// Who made it, in its own words.
    pub organization: String,
    /// Tells it from others of that organization.
    pub id: String,
    /// The domain that it is about.
    pub domain: String,
    /// The first second of its period, UTC.
    pub begin: u64,
    /// The last one.
    pub end: u64,
    /// Messages or sessions that passed.
    pub passed: u64,
    /// The others.
    pub failed: u64,
    /// By source address, those with the most failures first. Reports on TLS name failures only.
    pub sources: Vec<Source>,
}

/// What came from one address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Source {
    /// The address; empty for all those that are not listed one by one.
    pub address: String,
    /// Messages or sessions that passed.
    pub passed: u64,
    /// The others.
    pub failed: u64,
}

/// Counts by address while a report is read.
#[derive(Debug, Default)]
pub(super) struct Tally(HashMap<String, Source>);

impl Tally {
    pub(super) fn add(&mut self, address: &str, passed: u64, failed: u64) {
        let is_counted = self.0.len() < SOURCES_COUNTED_MAX || self.0.contains_key(address);
        let address = if is_counted && address.len() <= NAME_BYTES_MAX { address } else { "" };
        let source = self.0.entry(address.to_owned()).or_default();
        source.passed = source.passed.saturating_add(passed);
        source.failed = source.failed.saturating_add(failed);
    }

    pub(super) fn into_sources(self) -> Vec<Source> {
        let mut sources: Vec<Source> =
            self.0.into_iter().map(|(address, source)| Source { address, ..source }).collect();
        let order = |source: &Source| {
            let most = (std::cmp::Reverse(source.failed), std::cmp::Reverse(source.passed));
            (source.address.is_empty(), most, source.address.clone())
        };
        sources.sort_by_cached_key(order);
        let rest = sources.split_off(sources.len().min(SOURCES_MAX));
        if !rest.is_empty() {
            let sum = |count: fn(&Source) -> u64| rest.iter().map(count).fold(0, u64::saturating_add);
            let (passed, failed) = (sum(|source| source.passed), sum(|source| source.failed));
            sources.push(Source { address: String::new(), passed, failed });
        }
        sources
    }
}

/// A text of a report as it is kept.
pub(super) fn bounded(text: &str) -> String {
    let text = text.trim();
    text[..text.floor_char_boundary(NAME_BYTES_MAX)].to_owned()
}

/// A domain of a report as it is kept.
pub(super) fn domain_name(text: &str) -> String {
    bounded(text).trim_end_matches('.').to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_most_failures_come_first_and_the_rest_is_counted_together() {
        let mut tally = Tally::default();
        for number in 0..2 * SOURCES_COUNTED_MAX as u64 {
            tally.add(&format!("host {number}"), 1, number % 1_000);
        }
        assert_eq!(tally.0.len(), SOURCES_COUNTED_MAX + 1);
        let sources = tally.into_sources();
        assert_eq!((sources.len(), sources[0].failed), (SOURCES_MAX + 1, 999));
        let rest = &sources[SOURCES_MAX];
        assert!(rest.address.is_empty() && rest.passed == (2 * SOURCES_COUNTED_MAX - SOURCES_MAX) as u64);
    }
}
