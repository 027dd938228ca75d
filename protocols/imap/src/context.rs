//! Searches whose results the client keeps up to date (RFC 5267 section 4.3): what it has been told of each, and which messages
//! have to be tested again. Plain data of the selected mailbox.

use super::fetch::FetchItem;
use super::order::Criterion;
use super::parser::command::Addressing;
use super::parser::search::SearchKey;
use super::types::{Uid, UidSet};

/// A search with UPDATE.
#[derive(Debug)]
pub struct Context {
    /// Of the command, by which the client knows it.
    pub tag: String,
    /// How the client names messages.
    pub addressing: Addressing,
    /// What it looks for, without sequence numbers: they meant messages at its time.
    pub key: SearchKey,
    /// What the client knows to match.
    pub found: Found,
    /// What is shown of new messages that match (RFC 5465 section 7).
    pub items: Vec<FetchItem>,
}

/// Messages that match.
#[derive(Debug, PartialEq, Eq)]
pub enum Found {
    /// In the order of the mailbox.
    Unsorted(UidSet),
    /// In the order of these criteria.
    Sorted(Vec<Criterion>, Vec<Uid>),
}

/// Places in a result, from 1 on, or 0 for results without order, each with the UIDs that come there or go.
pub type Places = Vec<(usize, Vec<Uid>)>;

impl Found {
    /// Ranges and UIDs held.
    pub fn size(&self) -> usize {
        match self {
            Found::Unsorted(found) => found.ranges().len(),
            Found::Sorted(_, order) => order.len(),
        }
    }

    /// Those of some messages that are among them.
    pub fn among(&self, uids: &UidSet) -> UidSet {
        match self {
            Found::Unsorted(found) => found.intersection(uids),
            Found::Sorted(_, order) => order.iter().copied().filter(|uid| uids.contains(*uid)).collect(),
        }
    }

    /// Takes messages out; says where they were, last ones first, so that no place moves before it is named.
    pub fn remove(&mut self, gone: &UidSet) -> Places {
        match self {
            Found::Unsorted(found) => {
                let removed: Vec<Uid> = found.intersection(gone).iter().collect();
                *found = found.without(removed.iter().copied());
                if removed.is_empty() { Places::new() } else { vec![(0, removed)] }
            }
            Found::Sorted(_, order) => {
                let mut places = runs(order, |uid| gone.contains(uid));
                order.retain(|uid| !gone.contains(*uid));
                places.reverse();
                places
            }
        }
    }

    /// Adds messages to a result without order.
    pub fn add(&mut self, new: &UidSet) -> Places {
        match self {
            Found::Unsorted(found) if !new.is_empty() => {
                *found = UidSet::from_ranges(found.ranges().iter().chain(new.ranges()).copied());
                vec![(0, new.iter().collect())]
            }
            _ => Places::new(),
        }
    }

    /// Adds messages to a sorted result. `sorted` has all in their order, but perhaps not those that are gone and that the client
    /// still knows.
    pub fn add_sorted(&mut self, new: &UidSet, sorted: &[Uid]) -> Places {
        let Found::Sorted(_, order) = self else { return Places::new() };
        let mut known = std::mem::take(order).into_iter().peekable();
        for uid in sorted {
            if !new.contains(*uid) {
                while let Some(before) = known.next_if(|before| before != uid) {
                    order.push(before);
                }
                known.next();
            }
            order.push(*uid);
        }
        order.extend(known);
        runs(order, |uid| new.contains(uid))
    }
}

/// Runs of messages that `is_meant`, with their places from 1 on.
fn runs(order: &[Uid], is_meant: impl Fn(Uid) -> bool) -> Places {
    let mut places = Places::new();
    for (place, uid) in (1..).zip(order).filter(|(_, uid)| is_meant(**uid)) {
        match places.last_mut() {
            Some((first, run)) if *first + run.len() == place => run.push(*uid),
            _ => places.push((place, vec![*uid])),
        }
    }
    places
}

/// The contexts of the selected mailbox.
#[derive(Debug, Default)]
pub struct Contexts {
    list: Vec<Context>,
    /// Messages that came or changed since the results were brought up to date.
    changed: UidSet,
    /// The first of those that came.
    new_from: Option<Uid>,
}

impl Contexts {
    /// All of them.
    pub fn list(&self) -> &[Context] {
        &self.list
    }

    /// Whether one has this tag.
    pub fn has(&self, tag: &str) -> bool {
        self.list.iter().any(|context| context.tag == tag)
    }

    /// All of them, to be brought up to date.
    pub fn list_mut(&mut self) -> &mut [Context] {
        &mut self.list
    }

    /// Another one.
    pub fn add(&mut self, context: Context) {
        self.list.push(context);
    }

    /// Forgets the one with this tag; says whether there was one.
    pub fn cancel(&mut self, tag: &str) -> bool {
        let before = self.list.len();
        self.list.retain(|context| context.tag != tag);
        self.list.len() < before
    }

    /// Forgets all; their tags.
    pub fn cancel_all(&mut self) -> Vec<String> {
        std::mem::take(self).list.into_iter().map(|context| context.tag).collect()
    }

    /// Whether results have to be brought up to date.
    pub fn is_due(&self) -> bool {
        !self.changed.is_empty() && !self.list.is_empty()
    }

    /// Messages have new flags.
    pub fn note_changed(&mut self, uids: impl IntoIterator<Item = Uid>) {
        if !self.list.is_empty() {
            let uids = uids.into_iter().map(|uid| (uid, uid));
            self.changed = UidSet::from_ranges(self.changed.ranges().iter().copied().chain(uids));
        }
    }

    /// Messages have come.
    pub fn note_new(&mut self, uids: impl IntoIterator<Item = Uid>) {
        let mut uids = uids.into_iter().peekable();
        self.new_from = self.new_from.or(uids.peek().copied());
        self.note_changed(uids);
    }

    /// The messages to be tested, and the first of the new ones. They count as tested then.
    pub fn take_changed(&mut self) -> (UidSet, Uid) {
        (std::mem::take(&mut self.changed), self.new_from.take().unwrap_or(Uid::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(uids: &[Uid]) -> UidSet {
        uids.iter().copied().collect()
    }

    #[test]
    fn places_are_valid_in_the_order_in_which_they_are_named() {
        let before = vec![9, 2, 7, 4, 5];
        let mut found = Found::Sorted(Vec::new(), before.clone());
        let removed = found.remove(&set(&[2, 7, 5, 100]));
        assert_eq!(removed, [(5, vec![5]), (2, vec![2, 7])]);
        let mut client = before;
        for (place, uids) in removed {
            assert_eq!(client.drain(place - 1..place - 1 + uids.len()).collect::<Vec<_>>(), uids);
        }
        // Message 4 is gone, and the client does not know yet.
        let added = found.add_sorted(&set(&[1, 3, 8]), &[1, 9, 3, 8]);
        for (place, uids) in added {
            client.splice(place - 1..place - 1, uids);
        }
        assert_eq!(found, Found::Sorted(Vec::new(), client));
        assert_eq!(found.among(&set(&[4, 7])), set(&[4]));
    }

    #[test]
    fn results_without_order_have_no_places() {
        let mut found = Found::Unsorted(set(&[1, 2, 5]));
        assert_eq!(found.remove(&set(&[2, 3])), [(0, vec![2])]);
        assert_eq!(found.remove(&set(&[2, 3])), []);
        assert_eq!(found.add(&set(&[3, 6])), [(0, vec![3, 6])]);
        assert_eq!(found, Found::Unsorted(set(&[1, 3, 5, 6])));
    }
}
