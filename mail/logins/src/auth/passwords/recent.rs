//! A bounded cache of what a source has said about credentials. It holds keyed hashes, in memory only.

use crate::limits::sources::ACCEPTED_MAX;
use model::UnixMillis;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) struct Recent<K, V>(Mutex<BTreeMap<K, (V, UnixMillis)>>);

impl<K: Ord, V: Clone> Recent<K, V> {
    pub(super) fn new() -> Self {
        Recent(Mutex::default())
    }

    /// Evicts the older half when the cache is full.
    pub(super) fn insert(&self, key: K, value: V, now: UnixMillis) {
        let mut entries = self.0.lock();
        if entries.len() >= ACCEPTED_MAX {
            let mut times: Vec<_> = entries.values().map(|(_, at)| *at).collect();
            let median = *times.select_nth_unstable(ACCEPTED_MAX / 2).1;
            entries.retain(|_, (_, at)| *at > median);
        }
        entries.insert(key, (value, now));
    }

    /// An entry that is younger than `lifetime`. One from the future, after a clock step, does not count.
    pub(super) fn get(&self, key: &K, lifetime: Duration, now: UnixMillis) -> Option<V> {
        let (value, at) = self.0.lock().get(key)?.clone();
        (Duration::from_millis(now.checked_sub(at)?) < lifetime).then_some(value)
    }

    pub(super) fn remove_if(&self, key: &K, is_stale: impl FnOnce(&V) -> bool) {
        let mut entries = self.0.lock();
        if entries.get(key).is_some_and(|(value, _)| is_stale(value)) {
            entries.remove(key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_expire_and_a_full_cache_keeps_the_newest() {
        let (cache, last) = (Recent::new(), ACCEPTED_MAX as u64);
        (0..=last).for_each(|at| cache.insert(at, (), at));
        assert_eq!([0, last - 1].map(|key| cache.get(&key, Duration::MAX, last).is_some()), [false, true]);
        let is_valid = |now| cache.get(&last, Duration::from_secs(1), now).is_some();
        assert_eq!([last - 1, last + 999, last + 1000].map(is_valid), [false, true, false]);
    }
}
