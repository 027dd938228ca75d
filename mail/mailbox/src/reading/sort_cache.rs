//! What SORT and THREAD lately found in large mailboxes, with the keys that they compared, within a bound of memory. The keys of a message
//! never change, so a later command reads only those of new messages.

use crate::limits::{ORDERS_BYTES_MAX, ORDERS_KEPT_MAX, ORDERS_MESSAGES_MIN};
use model::{AccountId, FolderId, Uid};
use parking_lot::Mutex;
use protocols_imap::order::{Collector, Order, OrderPlan, Ordered};
use std::collections::VecDeque;
use std::sync::Arc;

/// See the module. Clones share them.
#[derive(Clone, Default)]
pub struct Orders {
    /// The one used last is the last one.
    kept: Arc<Mutex<VecDeque<Kept>>>,
}

/// A mailbox and how its messages are ordered.
type Place = (AccountId, FolderId, Order);

struct Kept {
    place: Place,
    bytes: usize,
    known: Known,
}

/// Messages whose keys were read.
pub struct Known {
    /// Ascending, with those that turned out to be gone.
    pub uids: Vec<Uid>,
    /// Their keys.
    pub collector: Collector,
    /// The result, unless messages were added or removed since.
    ordered: Option<Ordered>,
}

impl Orders {
    /// Takes out what is known of the first messages of a plan and of no others. Another command of the same moment begins anew.
    pub fn take(&self, account: AccountId, folder: FolderId, plan: &OrderPlan) -> Known {
        let place = (account, folder, plan.order.clone());
        let mut kept = self.kept.lock();
        let at = kept.iter().rposition(|each| each.place == place && each.known.serves(&plan.uids));
        let found = at.and_then(|at| kept.remove(at));
        drop(kept);
        let mut known = found.map_or_else(|| Known::new(&plan.order), |found| found.known);
        known.retain(&plan.uids);
        known
    }

    /// Keeps what a command has read of a large mailbox, and lets go what was used longest ago.
    pub fn keep(&self, account: AccountId, folder: FolderId, order: Order, known: Known) {
        let bytes = known.bytes();
        if known.uids.len() < ORDERS_MESSAGES_MIN || bytes > ORDERS_BYTES_MAX {
            return;
        }
        let mut kept = self.kept.lock();
        kept.push_back(Kept { place: (account, folder, order), bytes, known });
        while kept.len() > ORDERS_KEPT_MAX || kept.iter().map(|each| each.bytes).sum::<usize>() > ORDERS_BYTES_MAX {
            kept.pop_front();
        }
    }
}

impl Known {
    fn new(order: &Order) -> Known {
        Known { uids: Vec::new(), collector: Collector::new(order), ordered: None }
    }

    /// Whether the messages are those that `wanted` begins with, but for some that may have been expunged since. A search for few of them
    /// begins anew and leaves these to the next command.
    fn serves(&self, wanted: &[Uid]) -> bool {
        let Some(last) = self.uids.last() else { return false };
        let common = wanted.get(..wanted.partition_point(|uid| uid <= last)).unwrap_or_default();
        let mut known = self.uids.iter();
        common.len() > self.uids.len() / 2 && common.iter().all(|uid| known.any(|other| other == uid))
    }

    fn retain(&mut self, wanted: &[Uid]) {
        if !wanted.starts_with(&self.uids) {
            self.uids.retain(|uid| wanted.binary_search(uid).is_ok());
            self.collector.retain(&self.uids);
            self.ordered = None;
        }
    }

    /// All messages in order, when the keys of those in `wanted` have been added.
    pub fn ordered(&mut self, wanted: &[Uid]) -> Ordered {
        if self.uids.len() < wanted.len() {
            self.uids = wanted.to_vec();
            self.ordered = None;
        }
        self.ordered.get_or_insert_with(|| self.collector.finish()).clone()
    }

    fn bytes(&self) -> usize {
        let ordered = match &self.ordered {
            Some(Ordered::Sorted(uids)) => size_of_val(&**uids),
            Some(Ordered::Threads(parts)) => size_of_val(&**parts),
            None => 0,
        };
        size_of_val(&*self.uids) + self.collector.bytes() + ordered
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_base::mime::OrderKeys;
    use protocols_imap::order::{Criterion, SortKey};
    use std::ops::RangeInclusive;

    const PLACE: (AccountId, FolderId) = (AccountId(1), FolderId(2));

    fn plan(uids: impl IntoIterator<Item = Uid>) -> OrderPlan {
        let order = Order::Sort(vec![Criterion { key: SortKey::Date, reverse: true }]);
        OrderPlan { folder: PLACE.1, uids: uids.into_iter().collect(), order }
    }

    /// A command as [`mail_access::imap::sort_thread`] does it: how many keys it read, and the first ones of the result.
    fn command(orders: &Orders, plan: &OrderPlan) -> (usize, Vec<Uid>) {
        let mut known = orders.take(PLACE.0, PLACE.1, plan);
        let new = &plan.uids[known.uids.len()..];
        for uid in new {
            known.collector.add(*uid, OrderKeys { sent: i64::from(*uid), ..OrderKeys::default() });
        }
        let Ordered::Sorted(sorted) = known.ordered(&plan.uids) else { panic!("a sorted list is sorted") };
        assert_eq!(sorted.len(), plan.uids.len());
        orders.keep(PLACE.0, PLACE.1, plan.order.clone(), known);
        (new.len(), sorted[..2].to_vec())
    }

    #[test]
    fn only_keys_of_new_messages_are_read_again() {
        let (orders, all): (_, RangeInclusive<Uid>) = (Orders::default(), 1..=5_000);
        assert_eq!(command(&orders, &plan(all.clone())), (5_000, vec![5_000, 4_999]));
        assert_eq!(command(&orders, &plan(all.clone())), (0, vec![5_000, 4_999]));
        assert_eq!(command(&orders, &plan(1..=5_003)), (3, vec![5_003, 5_002]));
        let without_some = all.filter(|uid| uid % 10 > 0).chain([5_002, 5_009]);
        assert_eq!(command(&orders, &plan(without_some.clone())), (1, vec![5_009, 5_002]));
        assert_eq!(command(&orders, &plan([7, 8, 9])), (3, vec![9, 8]), "a search for few messages");
        assert_eq!(command(&orders, &plan(without_some)), (0, vec![5_009, 5_002]));
        assert_eq!(command(&orders, &plan(1..=5_003)).0, 5_003, "messages in between were not known");
    }

    #[test]
    fn what_was_used_longest_ago_goes_first() {
        let orders = Orders::default();
        let (plan, place) = (plan(1..=1_000), |number: usize| FolderId(number as u64));
        for number in 0..=ORDERS_KEPT_MAX {
            let mut known = Known::new(&plan.order);
            known.ordered(&plan.uids);
            orders.keep(PLACE.0, place(number), plan.order.clone(), known);
        }
        let known = |number| orders.take(PLACE.0, place(number), &plan).uids.len();
        assert_eq!((known(0), known(1)), (0, 1_000));
    }
}
