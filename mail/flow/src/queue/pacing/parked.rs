//! The due messages of one shard whose destination is busy, in one line per destination. Reads no rows.

use crate::limits::queue::{PARKED_MAX, PARKED_PER_DESTINATION_MAX};
use model::MessageId;
use parking_lot::Mutex;
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;

/// See the module. Clones share the lines: a look at the rows consults them from a blocking thread.
#[derive(Clone, Default)]
pub(in crate::queue) struct Parked(Arc<Mutex<Lines>>);

#[derive(Default)]
struct Lines {
    /// The longest waiting first; none is empty.
    by_destination: HashMap<String, VecDeque<MessageId>>,
    all: HashSet<MessageId>,
}

impl Parked {
    /// Puts a message at the end of its destination's line, unless it is parked already.
    pub(in crate::queue) fn push(&self, destination: String, message: MessageId) {
        let mut lines = self.0.lock();
        if lines.all.insert(message) {
            lines.by_destination.entry(destination).or_default().push_back(message);
        }
    }

    /// Takes the first message of a line.
    pub(in crate::queue) fn pop(&self, destination: &str) -> Option<MessageId> {
        let mut lines = self.0.lock();
        let line = lines.by_destination.get_mut(destination)?;
        let message = line.pop_front()?;
        if line.is_empty() {
            lines.by_destination.remove(destination);
        }
        lines.all.remove(&message);
        Some(message)
    }

    /// Releases the others to be routed again. Each line stays, because its destination is going to call it.
    pub(in crate::queue) fn keep_only_first(&self) {
        let Lines { by_destination, all } = &mut *self.0.lock();
        by_destination.values_mut().for_each(|line| line.truncate(1));
        *all = by_destination.values().flatten().copied().collect();
    }

    pub(in crate::queue) fn contains(&self, message: MessageId) -> bool {
        self.0.lock().all.contains(&message)
    }

    /// The first message of a line.
    pub(in crate::queue) fn first(&self, destination: &str) -> Option<MessageId> {
        self.0.lock().by_destination.get(destination)?.front().copied()
    }

    pub(in crate::queue) fn has_line(&self, destination: &str) -> bool {
        self.0.lock().by_destination.contains_key(destination)
    }

    /// Whether further messages for a destination stay in the rows. The first of a line always has room.
    pub(in crate::queue) fn is_crowded(&self, destination: &str) -> bool {
        let lines = self.0.lock();
        let waiting = lines.by_destination.get(destination).map_or(0, VecDeque::len);
        waiting >= PARKED_PER_DESTINATION_MAX || (waiting > 0 && lines.all.len() >= PARKED_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(number: usize) -> MessageId {
        MessageId::new(number as u64, [0; 10])
    }

    #[test]
    fn messages_leave_in_order_and_once() {
        let parked = Parked::default();
        [1, 2, 1].into_iter().for_each(|number| parked.push("a".into(), id(number)));
        assert_eq!([parked.pop("a"), parked.pop("a"), parked.pop("a")], [Some(id(1)), Some(id(2)), None]);
        assert!(!parked.has_line("a") && !parked.contains(id(1)));
    }

    #[test]
    fn new_routes_release_all_but_the_first_of_a_line() {
        let parked = Parked::default();
        (1..=3).for_each(|number| parked.push("a".into(), id(number)));
        parked.keep_only_first();
        assert!(parked.contains(id(1)) && !parked.contains(id(2)));
        assert_eq!([parked.pop("a"), parked.pop("a")], [Some(id(1)), None]);
    }

    #[test]
    fn a_new_destination_has_room_however_many_wait() {
        let parked = Parked::default();
        parked.push("few".into(), id(0));
        (1..=PARKED_PER_DESTINATION_MAX).for_each(|number| parked.push("many".into(), id(number)));
        assert!(parked.is_crowded("many") && !parked.is_crowded("few"));
        (0..PARKED_MAX).for_each(|number| parked.push(number.to_string(), id(number)));
        assert!(parked.is_crowded("few") && !parked.is_crowded("new"));
    }
}
