//! What is counted for the reports on a day, by the domain that gets them. Bounded in bytes: what finds no space is not reported. Pure.

use super::schedule;
use crate::limits::reports::{REPORTED_BYTES_MAX, REPORTED_DOMAIN_BYTES_MAX, REPORTS_ANSWER_BYTES_MAX};
use protocols_auth::authentication::{Feedback, Published};
use protocols_auth::reports::dmarc::Row;
use protocols_auth::reports::tls::{Failure, Policy, Sessions};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The counts of a day, or of some domains of it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Day {
    /// Sessions with the hosts of a domain.
    pub sessions: Table<BTreeMap<Policy, Sessions>>,
    /// Messages of authors below a domain that has a DMARC record.
    pub messages: Table<Messages>,
}

/// Messages under one DMARC record.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Messages {
    /// The record; the last one that was seen.
    pub published: Published,
    /// Its addresses for reports.
    pub destinations: String,
    /// The messages.
    pub rows: BTreeMap<Row, u64>,
}

/// Counts by domain.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Table<T> {
    /// With the bytes that the counts of each domain take.
    pub domains: BTreeMap<String, (usize, T)>,
    bytes: usize,
}

impl<T> Default for Table<T> {
    fn default() -> Self {
        Table { domains: BTreeMap::new(), bytes: 0 }
    }
}

impl<T> Table<T> {
    /// The counts of a domain when there is space for so many bytes more.
    fn grow(&mut self, domain: &str, bytes: usize, new: impl FnOnce() -> T) -> Option<&mut T> {
        let known = self.domains.get(domain).map(|(known, _)| *known);
        let bytes = bytes + if known.is_none() { ROW_BYTES + domain.len() } else { 0 };
        if self.bytes + bytes > REPORTED_BYTES_MAX || known.unwrap_or_default() + bytes > REPORTED_DOMAIN_BYTES_MAX {
            return None;
        }
        self.bytes += bytes;
        let (sum, counts) = self.domains.entry(domain.to_owned()).or_insert_with(|| (0, new()));
        *sum += bytes;
        Some(counts)
    }
}

impl Table<BTreeMap<Policy, Sessions>> {
    fn under(&mut self, domain: &str, policy: &Policy, bytes: usize) -> Option<&mut Sessions> {
        let policies = self.grow(domain, bytes, BTreeMap::new)?;
        Some(policies.entry(policy.clone()).or_default())
    }
}

/// What an entry of a map takes beside its texts.
const ROW_BYTES: usize = 256;

impl Day {
    /// Counts sessions that went well, or failed alike.
    pub fn add_sessions(&mut self, domain: &str, policy: &Policy, failure: Option<&Failure>, count: u64) {
        let known = self.sessions.domains.get(domain).and_then(|(_, policies)| policies.get(policy));
        let is_new = known.is_none();
        let is_counted = failure.is_none_or(|one| known.is_some_and(|sessions| sessions.failures.contains_key(one)));
        let texts = policy.texts.iter().chain(&policy.hosts).map(|text| 24 + text.len()).sum::<usize>();
        let of_policy = if is_new { ROW_BYTES + policy.domain.len() + texts } else { 0 };
        let of_failure = failure.filter(|_| !is_counted).map_or(0, |one| ROW_BYTES + one.host.len() + one.reason.len());
        let sessions = &mut self.sessions;
        match failure {
            None => sessions.under(domain, policy, of_policy).into_iter().for_each(|kept| kept.successful += count),
            Some(failure) => {
                if let Some(kept) = sessions.under(domain, policy, of_policy + of_failure) {
                    *kept.failures.entry(failure.clone()).or_default() += count;
                } else if let Some(kept) = sessions.under(domain, policy, of_policy) {
                    kept.failures_without_details += count;
                }
            }
        }
    }

    /// Counts messages with the same results.
    pub fn add_messages(&mut self, published: &Published, destinations: &str, row: &Row, count: u64) {
        let known = self.messages.domains.get(&published.domain);
        let is_known = known.is_some_and(|(_, messages)| messages.rows.contains_key(row));
        let bytes = if is_known { 0 } else { ROW_BYTES + row.bytes() };
        let new =
            || Messages { published: published.clone(), destinations: destinations.to_owned(), rows: BTreeMap::new() };
        let Some(messages) = self.messages.grow(&published.domain, bytes, new) else { return };
        messages.published = published.clone();
        destinations.clone_into(&mut messages.destinations);
        *messages.rows.entry(row.clone()).or_default() += count;
    }

    /// As [`Self::add_messages`], for one with this feedback.
    pub fn add_message(&mut self, feedback: &Feedback, row: &Row) {
        self.add_messages(&feedback.published, &feedback.destinations, row, 1);
    }

    /// The domains of a slice, as many as fit into an answer to another node.
    pub fn slice(&self, slice: u64) -> Day {
        Day { sessions: part(&self.sessions, slice), messages: part(&self.messages, slice) }
    }

    /// Adds the counts of another node.
    pub fn merge(&mut self, other: Day) {
        for (domain, (_, policies)) in other.sessions.domains {
            for (policy, sessions) in policies {
                self.add_sessions(&domain, &policy, None, sessions.successful);
                for (failure, count) in &sessions.failures {
                    self.add_sessions(&domain, &policy, Some(failure), *count);
                }
                let mine = self.sessions.domains.get_mut(&domain).and_then(|(_, policies)| policies.get_mut(&policy));
                mine.into_iter().for_each(|mine| mine.failures_without_details += sessions.failures_without_details);
            }
        }
        for (_, messages) in other.messages.domains.into_values() {
            for (row, count) in &messages.rows {
                self.add_messages(&messages.published, &messages.destinations, row, *count);
            }
        }
    }
}

fn part<T: Clone>(table: &Table<T>, slice: u64) -> Table<T> {
    let mut part = Table::default();
    for (domain, (bytes, counts)) in table.domains.iter().filter(|(domain, _)| schedule::slice(domain) == slice) {
        if part.bytes + bytes <= REPORTS_ANSWER_BYTES_MAX {
            part.bytes += bytes;
            part.domains.insert(domain.clone(), (*bytes, counts.clone()));
        }
    }
    part
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::reports::REPORTS_SLICES;
    use protocols_auth::reports::tls::{Fault, PolicyKind};

    fn policy(domain: &str) -> Policy {
        Policy { kind: PolicyKind::None, domain: domain.into(), texts: Vec::new(), hosts: Vec::new() }
    }

    fn failure(number: usize) -> Failure {
        Failure { fault: Fault::ValidationFailure, reason: number.to_string(), host: "mx".into(), addresses: None }
    }

    #[test]
    fn counts_of_nodes_are_added_slice_by_slice() {
        let mut one = Day::default();
        for number in 0..200 {
            let domain = format!("{number}.example");
            one.add_sessions(&domain, &policy(&domain), None, 1);
            one.add_sessions(&domain, &policy(&domain), Some(&failure(1)), 2);
        }
        let mut sum = one.clone();
        (0..REPORTS_SLICES).for_each(|slice| sum.merge(one.slice(slice)));
        assert_eq!(sum.sessions.domains.len(), 200);
        for (_, policies) in sum.sessions.domains.values() {
            assert!(policies.values().all(|sessions| (sessions.successful, sessions.failed()) == (2, 4)));
        }
        assert_eq!(sum.sessions.bytes, one.sessions.bytes);
    }

    #[test]
    fn the_memory_is_bounded_and_no_domain_takes_all() {
        let mut day = Day::default();
        (0..100_000)
            .for_each(|number| day.add_sessions("evil.example", &policy("evil.example"), Some(&failure(number)), 1));
        let (bytes, policies) = &day.sessions.domains["evil.example"];
        let sessions = &policies[&policy("evil.example")];
        assert!(*bytes <= REPORTED_DOMAIN_BYTES_MAX && sessions.failures.len() > 100);
        assert_eq!(sessions.failed(), 100_000);
        for number in 0..100_000 {
            let domain = format!("{number}.example");
            day.add_sessions(&domain, &policy(&domain), None, 1);
        }
        assert!(day.sessions.bytes <= REPORTED_BYTES_MAX && day.sessions.domains.len() > 10_000);
    }
}
