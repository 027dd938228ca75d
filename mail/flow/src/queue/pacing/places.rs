//! The places for deliveries on this node, whatever their destination: how many are taken, by slow deliveries and by others, and who
//! waits for one.

use super::destinations::Waiter;
use crate::limits::queue::{DELIVERIES_KEPT_FOR_ANSWERING, DELIVERIES_MAX, SLOW_DELIVERIES_MAX};
use model::UnixMillis;
use std::collections::{BTreeMap, VecDeque};

/// See the module.
#[derive(Default)]
pub(in crate::queue) struct Places {
    /// Deliveries that are not slow.
    pub(in crate::queue) brisk: usize,
    pub(in crate::queue) slow: usize,
    /// Those whose destination answered lately, the longest waiting first.
    answering: VecDeque<Waiter>,
    /// The others, by the time at which their message was accepted, then in the order in which they came.
    strangers: BTreeMap<(UnixMillis, u64), Waiter>,
    /// Counts the strangers that came.
    arrivals: u64,
    /// Counts the calls that a stranger may have got.
    called: usize,
}

impl Places {
    /// Takes one, if there is one for such a destination.
    pub(in crate::queue) fn take(&mut self, answers: bool) -> bool {
        let is_free = self.free() > if answers { 0 } else { DELIVERIES_KEPT_FOR_ANSWERING };
        self.brisk += usize::from(is_free);
        is_free
    }

    fn free(&self) -> usize {
        DELIVERIES_MAX.saturating_sub(self.brisk)
    }

    pub(in crate::queue) fn wait(&mut self, answers: bool, accepted_at: UnixMillis, waiter: Waiter) {
        if answers {
            self.answering.push_back(waiter);
        } else {
            self.arrivals += 1;
            self.strangers.insert((accepted_at, self.arrivals), waiter);
        }
    }

    /// A delivery gives its place to others and goes on. False when there are too many of these.
    pub(in crate::queue) fn slow_down(&mut self) -> bool {
        let may = self.slow < SLOW_DELIVERIES_MAX;
        if may {
            self.slow += 1;
            self.brisk -= 1;
        }
        may
    }

    pub(in crate::queue) fn leave(&mut self, is_slow: bool) {
        if is_slow { self.slow -= 1 } else { self.brisk -= 1 }
    }

    /// Takes out as many of the waiting as there are places.
    pub(in crate::queue) fn next(&mut self) -> Vec<Waiter> {
        let strangers = self.free().saturating_sub(DELIVERIES_KEPT_FOR_ANSWERING);
        let mut next: Vec<Waiter> = (0..strangers).map_while(|_| self.pop(true)).collect();
        next.extend((next.len()..self.free()).map_while(|_| self.pop(false)));
        next
    }

    /// In turns one whose destination answers, the stranger with the oldest message, and the one with the newest: a new
    /// message to a host that lives does not wait behind a backlog for a thousand that are dead, not even while a new leader reads it.
    fn pop(&mut self, may_be_stranger: bool) -> Option<Waiter> {
        self.called = self.called.wrapping_add(usize::from(may_be_stranger));
        let stranger = match self.called % 3 {
            _ if !may_be_stranger => None,
            0 if !self.answering.is_empty() => None,
            1 => self.strangers.pop_last(),
            _ => self.strangers.pop_first(),
        };
        stranger.map(|(_, waiter)| waiter).or_else(|| self.answering.pop_front())
    }

    /// How many wait.
    #[cfg(test)]
    pub(in crate::queue) fn waiting(&self) -> usize {
        self.answering.len() + self.strangers.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::{Arc, Mutex};

    #[test]
    fn a_new_message_to_a_stranger_does_not_wait_for_the_backlog() {
        let (mut places, called) = (Places::default(), Arc::new(Mutex::new(Vec::new())));
        while places.take(false) {}
        let mut wait = |answers, number: u32| {
            let called = called.clone();
            places.wait(
                answers,
                number.into(),
                Box::new(move || {
                    called.lock().unwrap().push(number);
                    true
                }),
            );
        };
        (0..50).chain([99]).chain(50..99).for_each(|number| wait(false, number));
        wait(true, 1_000);
        for _ in 0..6 {
            places.leave(false);
            places.next().into_iter().for_each(|waiter| assert!(waiter()));
            assert!(places.take(false));
        }
        let called = called.lock().unwrap();
        assert!(called.len() == 7 && [0, 99, 1_000].iter().all(|number| called.contains(number)), "{called:?}");
    }
}
