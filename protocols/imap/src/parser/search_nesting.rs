//! How search keys are put together. Chains are kept flat, so that what is left of the nesting is shallow: later passes
//! follow it by recursion.

use super::search::SearchKey;

/// What a word of a search program begins.
pub(super) enum Word {
    /// A complete key.
    Key(SearchKey),
    /// One that has keys as arguments.
    Open(Open),
}

/// A key that waits for the rest of its arguments.
pub(super) enum Open {
    /// `NOT`
    Not,
    /// `FUZZY` (RFC 6203)
    Fuzzy,
    /// `OR`, with its first key once that is read.
    Or(Option<Nested>),
    /// A list of keys, in parentheses but for the outermost; with those read so far.
    List(Option<Nested>),
}

/// A key and how deep it nests.
pub(super) struct Nested {
    pub key: SearchKey,
    pub depth: usize,
}

impl Nested {
    /// A key as a single word says it; some of these are a flag that is not set.
    pub fn new(key: SearchKey) -> Self {
        let depth = usize::from(matches!(key, SearchKey::Not(_)));
        Self { key, depth }
    }

    /// `NOT key`
    pub fn negated(self) -> Self {
        match self.key {
            SearchKey::Not(key) => Self { key: *key, depth: self.depth - 1 },
            key => Self { key: SearchKey::Not(Box::new(key)), depth: self.depth + 1 },
        }
    }

    /// `OR self other`
    pub fn or(self, other: Self) -> Self {
        let depth = 1 + self.depth_within(true).max(other.depth_within(true));
        let (first, second) = (self.members(true), other.members(true));
        Self { key: SearchKey::Or(joined(first, second)), depth }
    }

    /// `self other`
    pub fn and(self, other: Self) -> Self {
        let depth = 1 + self.depth_within(false).max(other.depth_within(false));
        let (first, second) = (self.members(false), other.members(false));
        Self { key: SearchKey::And(joined(first, second)), depth }
    }

    /// The depth this key adds to a list it becomes a part of.
    fn depth_within(&self, is_or: bool) -> usize {
        match (&self.key, is_or) {
            (SearchKey::Or(_), true) | (SearchKey::And(_), false) => self.depth - 1,
            _ => self.depth,
        }
    }

    fn members(self, is_or: bool) -> Vec<SearchKey> {
        match (self.key, is_or) {
            (SearchKey::Or(keys), true) | (SearchKey::And(keys), false) => keys,
            (key, _) => vec![key],
        }
    }
}

/// Adds the shorter list to the longer one: a chain that closes from its end would otherwise be moved for each key.
fn joined(mut first: Vec<SearchKey>, mut second: Vec<SearchKey>) -> Vec<SearchKey> {
    if second.len() > first.len() {
        second.append(&mut first);
        return second;
    }
    first.append(&mut second);
    first
}
