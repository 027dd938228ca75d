//! SORT (RFC 5256 section 3, RFC 5957): keeps of each message what the criteria compare.

use crate::types::Uid;
use protocols_base::mime::OrderKeys;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::iter::repeat_n;

/// What a criterion compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SortKey {
    /// `ARRIVAL`
    Arrival,
    /// `CC`
    Cc,
    /// `DATE`
    Date,
    /// `DISPLAYFROM`
    DisplayFrom,
    /// `DISPLAYTO`
    DisplayTo,
    /// `FROM`
    From,
    /// `RELEVANCY` (RFC 6203 section 6): all messages found are as relevant.
    Relevancy,
    /// `SIZE`
    Size,
    /// `SUBJECT`
    Subject,
    /// `TO`
    To,
}

/// One criterion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Criterion {
    /// What is compared.
    pub key: SortKey,
    /// `REVERSE`
    pub reverse: bool,
}

/// Messages being sorted.
pub struct Sorter {
    criteria: Vec<Criterion>,
    uids: Vec<Uid>,
    /// For each message one value per criterion.
    values: Vec<Value>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Value {
    Number(i64),
    Text(Box<str>),
}

impl Sorter {
    pub(super) fn new(criteria: &[Criterion]) -> Sorter {
        Sorter { criteria: criteria.to_vec(), uids: Vec::new(), values: Vec::new() }
    }

    pub(super) fn add(&mut self, uid: Uid, mut keys: OrderKeys) {
        self.uids.push(uid);
        self.values.extend(self.criteria.iter().map(|criterion| value(criterion.key, &mut keys)));
    }

    pub(super) fn retain(&mut self, wanted: &[Uid]) {
        let is_wanted = |uid: &Uid| wanted.binary_search(uid).is_ok();
        let mut owners = self.uids.iter().flat_map(|uid| repeat_n(is_wanted(uid), self.criteria.len()));
        self.values.retain(|_| owners.next().unwrap_or_default());
        self.uids.retain(is_wanted);
    }

    pub(super) fn bytes(&self) -> usize {
        let text = |value: &Value| if let Value::Text(text) = value { text.len() } else { 0 };
        size_of_val(&*self.uids) + size_of_val(&*self.values) + self.values.iter().map(text).sum::<usize>()
    }

    /// Messages that the criteria do not tell apart stay in the order of the mailbox.
    pub(super) fn finish(&self) -> Vec<Uid> {
        let Sorter { criteria, uids, values } = self;
        let values_of = |place: usize| values.iter().skip(place * criteria.len());
        let compare = |one: &usize, two: &usize| {
            let pairs = criteria.iter().zip(values_of(*one).zip(values_of(*two)));
            let orders = pairs.map(|(criterion, (one, two))| {
                let order = one.cmp(two);
                if criterion.reverse { order.reverse() } else { order }
            });
            orders.into_iter().find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
        };
        let mut places: Vec<usize> = (0..uids.len()).collect();
        places.sort_by(compare);
        places.into_iter().filter_map(|place| uids.get(place).copied()).collect()
    }
}

/// Takes a value out of the keys; each key is compared by one criterion.
fn value(key: SortKey, keys: &mut OrderKeys) -> Value {
    let text = match key {
        SortKey::Arrival => return Value::Number(keys.arrival),
        SortKey::Date => return Value::Number(keys.sent),
        SortKey::Size => return Value::Number(i64::try_from(keys.size).unwrap_or(i64::MAX)),
        SortKey::Relevancy => return Value::Number(0),
        SortKey::Cc => &mut keys.cc,
        SortKey::DisplayFrom => &mut keys.display_from,
        SortKey::DisplayTo => &mut keys.display_to,
        SortKey::From => &mut keys.from,
        SortKey::Subject => &mut keys.subject,
        SortKey::To => &mut keys.to,
    };
    Value::Text(std::mem::take(text).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_criteria_and_the_mailbox_decide_between_equals() {
        let sorted = |criteria: &[(SortKey, bool)]| {
            let criteria: Vec<Criterion> =
                criteria.iter().map(|(key, reverse)| Criterion { key: *key, reverse: *reverse }).collect();
            let mut sorter = Sorter::new(&criteria);
            for (uid, subject, sent) in [(3, "B", 1), (5, "A", 2), (8, "", 9), (9, "B", 2), (12, "A", 2)] {
                sorter.add(uid, OrderKeys { subject: subject.into(), sent, ..OrderKeys::default() });
            }
            sorter.finish()
        };
        assert_eq!(sorted(&[(SortKey::Subject, false)]), [8, 5, 12, 3, 9]);
        assert_eq!(sorted(&[(SortKey::Subject, true)]), [3, 9, 5, 12, 8]);
        assert_eq!(sorted(&[(SortKey::Subject, false), (SortKey::Date, true)]), [8, 5, 12, 9, 3]);
        assert_eq!(sorted(&[(SortKey::Relevancy, false)]), [3, 5, 8, 9, 12]);
    }

    #[test]
    fn values_of_removed_messages_go_with_them() {
        let by = |key| Criterion { key, reverse: false };
        let mut sorter = Sorter::new(&[by(SortKey::Subject), by(SortKey::Size)]);
        let mut add = |uid, subject: &str, size| {
            sorter.add(uid, OrderKeys { subject: subject.into(), size, ..OrderKeys::default() });
        };
        add(1, "b", 2);
        add(2, "a", 9);
        add(4, "b", 1);
        sorter.retain(&[1, 4, 7]);
        assert_eq!(sorter.finish(), [4, 1]);
        sorter.add(7, OrderKeys { subject: "a".into(), ..OrderKeys::default() });
        assert_eq!(sorter.finish(), [7, 4, 1]);
    }
}
