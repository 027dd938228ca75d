//! A bounded table of counters that forgive with time. Pure: the time is an argument, milliseconds of any monotonic clock.

use super::Key;
use crate::limits::logins::{FORGOTTEN_AMONG, Rule};
use std::collections::HashMap;

/// Counters of one kind.
pub struct Counters {
    rule: Rule,
    entries_max: usize,
    slots: Vec<Slot>,
    places: HashMap<Key, usize>,
    /// Where the next entry to forget is looked for.
    hand: usize,
}

struct Slot {
    key: Key,
    /// Milliseconds until all is forgiven, counted from `at`.
    debt_ms: u64,
    at: u64,
    under_way: u32,
}

impl Slot {
    fn debt_at(&self, now: u64) -> u64 {
        self.debt_ms.saturating_sub(now.saturating_sub(self.at))
    }

    fn settle(&mut self, now: u64) {
        self.debt_ms = self.debt_at(now);
        self.at = now;
    }
}

impl Counters {
    /// At most `entries_max` counters under `rule`.
    pub fn new(rule: Rule, entries_max: usize) -> Counters {
        Counters { rule, entries_max, slots: Vec::new(), places: HashMap::new(), hand: 0 }
    }

    /// Goes on under another rule, with the same counts.
    pub fn set_rule(&mut self, rule: Rule, now: u64) {
        let old_ms = self.failure_ms();
        self.rule = rule;
        let new_ms = self.failure_ms();
        for slot in &mut self.slots {
            slot.settle(now);
            slot.debt_ms = slot.debt_ms.saturating_mul(new_ms) / old_ms;
        }
    }

    /// Failures that are not forgiven yet, rounded up.
    pub fn failures(&self, key: Key, now: u64) -> u32 {
        let debt = self.slot(key).map_or(0, |slot| slot.debt_at(now));
        u32::try_from(debt.div_ceil(self.failure_ms())).unwrap_or(u32::MAX)
    }

    /// Whether so many failures are not forgiven that no more may be tried.
    pub fn is_full(&self, key: Key, now: u64) -> bool {
        self.failures(key, now) >= self.rule.failures_max
    }

    /// Attempts under way.
    pub fn under_way(&self, key: Key) -> u32 {
        self.slot(key).map_or(0, |slot| slot.under_way)
    }

    /// An attempt begins.
    pub fn begin(&mut self, key: Key, now: u64) {
        if let Some(slot) = self.slot_or_new(key, now) {
            slot.under_way += 1;
        }
    }

    /// An attempt that had begun ends.
    pub fn end(&mut self, key: Key) {
        if let Some(slot) = self.places.get(&key).and_then(|place| self.slots.get_mut(*place)) {
            slot.under_way = slot.under_way.saturating_sub(1);
        }
    }

    /// Counts failures, here or on another node. What is over twice the bound is not counted, so that everything is
    /// forgiven in a known time.
    pub fn add(&mut self, key: Key, failures: u32, now: u64) {
        let failure_ms = self.failure_ms();
        let most = failure_ms.saturating_mul(u64::from(self.rule.failures_max) * 2);
        if let Some(slot) = self.slot_or_new(key, now) {
            slot.settle(now);
            slot.debt_ms = slot.debt_ms.saturating_add(failure_ms.saturating_mul(u64::from(failures))).min(most);
        }
    }

    /// Takes one failure back.
    pub fn forgive(&mut self, key: Key, now: u64) {
        let failure_ms = self.failure_ms();
        if let Some(slot) = self.places.get(&key).and_then(|place| self.slots.get_mut(*place)) {
            slot.settle(now);
            slot.debt_ms = slot.debt_ms.saturating_sub(failure_ms);
        }
    }

    /// Counters held.
    #[cfg(test)]
    fn held(&self) -> usize {
        self.slots.len()
    }

    fn failure_ms(&self) -> u64 {
        u64::try_from(self.rule.forgiven_every.as_millis()).unwrap_or(u64::MAX).max(1)
    }

    fn slot(&self, key: Key) -> Option<&Slot> {
        self.places.get(&key).and_then(|place| self.slots.get(*place))
    }

    fn slot_or_new(&mut self, key: Key, now: u64) -> Option<&mut Slot> {
        let place = match self.places.get(&key) {
            Some(place) => *place,
            None => {
                let fresh = Slot { key, debt_ms: 0, at: now, under_way: 0 };
                let place = if self.slots.len() < self.entries_max { self.slots.len() } else { self.forgettable(now)? };
                match self.slots.get_mut(place) {
                    Some(slot) => {
                        self.places.remove(&slot.key);
                        *slot = fresh;
                    }
                    None => self.slots.push(fresh),
                }
                self.places.insert(key, place);
                place
            }
        };
        self.slots.get_mut(place)
    }

    /// Of the next few entries the one with the fewest failures and nothing under way. A flood of new keys forgets its
    /// own before those that have failed often.
    fn forgettable(&mut self, now: u64) -> Option<usize> {
        let places = (0..FORGOTTEN_AMONG.min(self.slots.len())).map(|step| (self.hand + step) % self.slots.len());
        let idle = places.filter(|place| self.slots.get(*place).is_some_and(|slot| slot.under_way == 0));
        let chosen = idle.min_by_key(|place| self.slots.get(*place).map_or(0, |slot| slot.debt_at(now)));
        self.hand = (self.hand + FORGOTTEN_AMONG) % self.slots.len().max(1);
        chosen
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::time::Duration;

    const RULE: Rule = Rule { failures_max: 3, forgiven_every: Duration::from_millis(10) };

    fn key(number: u8) -> Key {
        Key::from_bytes([number; 16])
    }

    #[test]
    fn failures_fill_a_counter_and_time_empties_it() {
        let mut counters = Counters::new(RULE, 10);
        counters.add(key(1), 2, 100);
        assert!(!counters.is_full(key(1), 100));
        counters.add(key(1), 1, 105);
        assert_eq!(counters.failures(key(1), 105), 3);
        assert!(counters.is_full(key(1), 109) && !counters.is_full(key(1), 110));
        assert_eq!((counters.failures(key(1), 129), counters.failures(key(1), 130)), (1, 0));
        assert_eq!(counters.failures(key(2), 105), 0, "another key is not concerned");
        counters.add(key(1), 1_000_000, 200);
        assert!(counters.is_full(key(1), 200 + 39) && !counters.is_full(key(1), 200 + 40), "twice the bound at most");
    }

    #[test]
    fn what_is_forgiven_early_is_not_counted_any_more() {
        let mut counters = Counters::new(RULE, 10);
        counters.add(key(1), 2, 100);
        counters.forgive(key(1), 100);
        assert_eq!(counters.failures(key(1), 100), 1);
        counters.forgive(key(1), 105);
        counters.forgive(key(2), 105);
        assert_eq!((counters.failures(key(1), 105), counters.held()), (0, 1));
    }

    #[test]
    fn what_is_under_way_is_counted_apart() {
        let mut counters = Counters::new(RULE, 10);
        counters.begin(key(1), 0);
        counters.begin(key(1), 0);
        counters.end(key(1));
        counters.end(key(2));
        assert_eq!((counters.under_way(key(1)), counters.failures(key(1), 0)), (1, 0));
    }

    #[test]
    fn a_flood_of_new_keys_does_not_flush_the_full_counters() {
        let mut counters = Counters::new(RULE, FORGOTTEN_AMONG);
        counters.add(key(0), 3, 0);
        counters.begin(key(1), 0);
        (2..=255).for_each(|number| counters.add(key(number), 1, 0));
        assert_eq!(counters.held(), FORGOTTEN_AMONG);
        assert!(counters.is_full(key(0), 0));
        assert_eq!(counters.under_way(key(1)), 1);
        assert_eq!(counters.failures(key(255), 0), 1, "the newest is counted");
    }

    proptest! {
        #[test]
        fn the_table_is_bounded_and_its_index_right(steps in prop::collection::vec((0u8..40, 0u8..3, 0u64..50), 0..200)) {
            let mut counters = Counters::new(RULE, 20);
            let mut now = 0;
            for (number, action, passed) in steps {
                now += passed;
                match action {
                    0 => counters.add(key(number), 1, now),
                    1 => counters.begin(key(number), now),
                    _ => counters.end(key(number)),
                }
                prop_assert!(counters.held() <= 20 && counters.places.len() == counters.held());
                for (key, place) in &counters.places {
                    prop_assert_eq!(counters.slots[*place].key, *key);
                }
            }
        }
    }
}
