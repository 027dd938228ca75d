//! What next hops said in probes, for a bounded time and number. Good answers have their own room, so that a flood of
//! unknown recipients does not evict them.

use crate::limits::callout::{
    CALLOUT_ANSWERS_MAX, CALLOUT_FAILURE_LIFETIME, CALLOUT_GOOD_LIFETIME, CALLOUT_GOOD_REFRESH,
    CALLOUT_REFUSAL_LIFETIME,
};
use crate::queue::outside::Probed;
use cluster::runtime::Instant;
use protocols_base::address::Address;
use std::collections::HashMap;
use std::hash::Hash;
use std::time::Duration;

/// A hop's destination and a recipient.
pub(super) type Key = (String, Address);

#[derive(Default)]
pub(super) struct Memory {
    good: Recent<Key, ()>,
    /// Refused or undecided.
    others: Recent<Key, Probed>,
    unreachable: Recent<String, ()>,
}

impl Memory {
    /// An answer that saves a probe.
    pub(super) fn current(&self, key: &Key) -> Option<Probed> {
        if self.good.get(key, CALLOUT_GOOD_REFRESH).is_some() {
            return Some(Probed::Accepted);
        }
        let refused = self.others.get(key, CALLOUT_REFUSAL_LIFETIME).filter(|said| matches!(said, Probed::Refused(_)));
        let other = refused.or_else(|| self.others.get(key, CALLOUT_FAILURE_LIFETIME)).cloned();
        other.or_else(|| self.unreachable.get(&key.0, CALLOUT_FAILURE_LIFETIME).map(|_| Probed::Unreachable))
    }

    /// Whether the hop's last decision, perhaps long ago, was to accept.
    pub(super) fn was_good(&self, key: &Key) -> bool {
        self.good.get(key, CALLOUT_GOOD_LIFETIME).is_some()
    }

    pub(super) fn insert(&mut self, key: Key, probed: Probed) {
        match probed {
            Probed::Accepted => {
                self.others.remove(&key);
                self.good.insert(key, ());
            }
            Probed::Refused(_) => {
                self.good.remove(&key);
                self.others.insert(key, probed);
            }
            Probed::Undecided => self.others.insert(key, probed),
            Probed::Unreachable => self.unreachable.insert(key.0, ()),
        }
    }

    /// A new login or rule may have fixed their cause.
    pub(super) fn forget_failures(&mut self) {
        (self.others, self.unreachable) = Default::default();
    }
}

/// At most [`CALLOUT_ANSWERS_MAX`] entries. When it is full, the older half goes.
struct Recent<K, V> {
    newer: HashMap<K, (Instant, V)>,
    older: HashMap<K, (Instant, V)>,
}

impl<K, V> Default for Recent<K, V> {
    fn default() -> Self {
        Recent { newer: HashMap::new(), older: HashMap::new() }
    }
}

impl<K: Eq + Hash, V> Recent<K, V> {
    fn get(&self, key: &K, age_max: Duration) -> Option<&V> {
        let (at, value) = self.newer.get(key).or_else(|| self.older.get(key))?;
        (at.elapsed() < age_max).then_some(value)
    }

    fn insert(&mut self, key: K, value: V) {
        if self.newer.len() >= CALLOUT_ANSWERS_MAX / 2 {
            self.older = std::mem::take(&mut self.newer);
        }
        self.newer.insert(key, (Instant::now(), value));
    }

    fn remove(&mut self, key: &K) {
        self.newer.remove(key);
        self.older.remove(key);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_flood_is_bounded_and_evicts_no_good_answer() {
        let key = |number: usize| ("hop".to_owned(), Address::parse(&format!("u{number}@example.net")).unwrap());
        let mut memory = Memory::default();
        memory.insert(key(0), Probed::Accepted);
        (1..=2 * CALLOUT_ANSWERS_MAX).for_each(|number| memory.insert(key(number), Probed::Undecided));
        assert!(memory.others.newer.len() + memory.others.older.len() <= CALLOUT_ANSWERS_MAX);
        assert_eq!((memory.current(&key(0)), memory.current(&key(1))), (Some(Probed::Accepted), None));
    }
}
