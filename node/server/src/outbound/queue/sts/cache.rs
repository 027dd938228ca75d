//! The MTA-STS policies that a node knows, bounded in bytes. Time is an argument, UTC milliseconds.

use crate::limits::POLICIES_BYTES_MAX;
use model::UnixMillis;
use protocols_auth::mta_sts::{Policy, PolicyError};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::sync::Arc;

/// A policy as it was fetched: what nodes send each other and keep in a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fetched {
    /// The domain in lower-case A-labels.
    pub domain: String,
    /// That of the domain's record.
    pub id: String,
    /// What the policy host sent.
    pub text: String,
    /// When.
    pub at: UnixMillis,
}

impl Fetched {
    /// The memory it takes, with its place in the table and the parsed policy.
    fn bytes(&self) -> usize {
        256 + 2 * (self.domain.len() + self.id.len() + self.text.len())
    }
}

/// A policy that may still be applied.
#[derive(Clone, Debug)]
pub struct Known {
    /// That of the domain's record.
    pub id: String,
    /// When it was fetched.
    pub at: UnixMillis,
    /// What it says.
    pub policy: Arc<Policy>,
}

/// See the module.
#[derive(Default)]
pub struct Cache {
    policies: HashMap<String, (Fetched, Arc<Policy>)>,
    bytes: usize,
    changed: bool,
}

impl Cache {
    /// The policy of a domain, unless it is older than it may get (RFC 8461 section 3.2).
    pub fn get(&self, domain: &str, now: UnixMillis) -> Option<Known> {
        let (fetched, policy) = self.policies.get(domain)?;
        let known = Known { id: fetched.id.clone(), at: fetched.at, policy: policy.clone() };
        (now < expires_at(&known)).then_some(known)
    }

    /// Keeps a policy, if none of its domain was fetched later. The oldest ones go when there is no space.
    ///
    /// # Errors
    /// When the text is no policy.
    pub fn put(&mut self, fetched: Fetched) -> Result<(), PolicyError> {
        let policy = Arc::new(Policy::parse(fetched.text.as_bytes())?);
        if self.policies.get(&fetched.domain).is_some_and(|(known, _)| known.at > fetched.at) {
            return Ok(());
        }
        self.bytes += fetched.bytes();
        if let Some((before, _)) = self.policies.insert(fetched.domain.clone(), (fetched, policy)) {
            self.bytes -= before.bytes();
        }
        while self.bytes > POLICIES_BYTES_MAX {
            let oldest =
                self.policies.iter().min_by_key(|(_, (fetched, _))| fetched.at).map(|(domain, _)| domain.clone());
            let Some((oldest, _)) = oldest.and_then(|domain| self.policies.remove(&domain)) else { break };
            self.bytes -= oldest.bytes();
        }
        self.changed = true;
        Ok(())
    }

    /// All that may still be applied, if any was added since the last call.
    pub fn changes(&mut self, now: UnixMillis) -> Option<Vec<Fetched>> {
        if !std::mem::take(&mut self.changed) {
            return None;
        }
        let domains: Vec<String> = self.policies.keys().cloned().collect();
        let live = domains.iter().filter(|domain| self.get(domain, now).is_some());
        Some(live.filter_map(|domain| self.policies.get(domain)).map(|(fetched, _)| fetched.clone()).collect())
    }

    /// Domains whose policies are past half of their life.
    pub fn ageing(&self, now: UnixMillis) -> Vec<String> {
        let is_ageing = |domain: &&String| {
            self.get(domain, now).is_some_and(|known| now - known.at.min(now) > expires_at(&known) - now)
        };
        self.policies.keys().filter(is_ageing).cloned().collect()
    }
}

fn expires_at(known: &Known) -> UnixMillis {
    known.at.saturating_add(known.policy.max_age.saturating_mul(1_000))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fetched(domain: &str, at: UnixMillis, host: &str) -> Fetched {
        let text = format!("version: STSv1\nmode: enforce\nmx: {host}\nmax_age: 100\n");
        Fetched { domain: domain.into(), id: "1".into(), text, at }
    }

    #[test]
    fn a_policy_is_applied_until_its_age_and_the_latest_counts() {
        let mut cache = Cache::default();
        cache.put(fetched("a.example", 1_000, "new")).unwrap();
        cache.put(fetched("a.example", 999, "old")).unwrap();
        assert!(cache.get("a.example", 100_999).unwrap().policy.allows("new"));
        assert!(cache.get("a.example", 101_000).is_none() && cache.get("b.example", 1_000).is_none());
        assert_eq!(cache.ageing(50_000), [""; 0]);
        assert_eq!(cache.ageing(52_000), ["a.example"]);
        assert_eq!(cache.ageing(101_000), [""; 0]);
        assert_eq!(cache.changes(2_000), Some(vec![fetched("a.example", 1_000, "new")]));
        assert_eq!(cache.changes(2_000), None);
        assert!(cache.put(Fetched { text: "<html>".into(), ..fetched("c.example", 1, "") }).is_err());
    }

    #[test]
    fn the_memory_is_bounded() {
        let mut cache = Cache::default();
        let host = "x".repeat(60_000);
        for number in 0..200 {
            cache.put(fetched(&format!("{number}.example"), 1_000 + number, &host)).unwrap();
        }
        assert!(cache.bytes <= POLICIES_BYTES_MAX && cache.policies.len() > 50, "{}", cache.policies.len());
        assert!(cache.get("0.example", 2_000).is_none() && cache.get("199.example", 2_000).is_some());
    }
}
