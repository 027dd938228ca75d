//! The results of recent queries, so that a client that pages through its cards has them read and sorted once (I13).

use crate::limits::contacts::CACHED_QUERIES_MAX;
use model::AccountId;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

/// See the module. Clones share the results, of which the least recently used is first.
#[derive(Clone, Default)]
pub struct QueryCache(Arc<Mutex<VecDeque<(Key, Ids)>>>);

pub(super) type Ids = Arc<[String]>;

#[derive(PartialEq)]
pub(super) struct Key {
    pub account: AccountId,
    pub state: u64,
    /// The hash of filter and sort.
    pub query: [u8; 32],
}

impl QueryCache {
    pub(super) fn get(&self, key: &Key) -> Option<Ids> {
        let results = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        results.iter().find(|(other, _)| other == key).map(|(_, ids)| ids.clone())
    }

    /// Replaces the result of the same query in any state.
    pub(super) fn insert(&self, key: Key, ids: Ids) {
        let mut results = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        results.retain(|(other, _)| (other.account, other.query) != (key.account, key.query));
        if results.len() == CACHED_QUERIES_MAX {
            results.pop_front();
        }
        results.push_back((key, ids));
    }
}
