//! Remembers the rows that a view has read from another node, and decides when to read ahead. Pure. The rows of a view
//! never change, so nothing is invalidated.

use crate::limits::{VIEW_CACHE_BYTES_MAX, VIEW_READ_AHEAD_AFTER, VIEW_READ_AHEAD_TRIES};
use bytes::Bytes;
use model::txn::prefix_end;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Most keys begin with their table and an account ([`model::key`]).
const ACCOUNT_PREFIX_BYTES: usize = 9;
/// What a row or a span takes in memory beside its bytes, roughly.
const OVERHEAD_BYTES: usize = 128;

/// All rows from some key up to `end`, ascending.
pub(super) struct Span {
    pub rows: Vec<(Bytes, Bytes)>,
    /// Exclusive.
    pub end: Bytes,
}

impl Span {
    /// The rows at `key` and above.
    pub fn rows_from(&self, key: &[u8]) -> &[(Bytes, Bytes)] {
        self.rows.get(self.rows.partition_point(|(row, _)| &row[..] < key)..).unwrap_or_default()
    }
}

/// The smallest key above `key`.
pub(super) fn successor(key: &[u8]) -> Bytes {
    [key, &[0][..]].concat().into()
}

#[derive(Default)]
pub(super) struct ViewCache {
    /// By their first keys. None contains another, so their ends ascend too.
    spans: BTreeMap<Bytes, Arc<Span>>,
    /// By the prefix of a table, and of an account in a table.
    misses: BTreeMap<Vec<u8>, u32>,
    /// By table: how often it may still be read ahead. Each hit earns one more time.
    credits: BTreeMap<u8, u32>,
    bytes: usize,
}

impl ViewCache {
    /// The span that covers `key`.
    pub fn find(&mut self, key: &[u8]) -> Option<Arc<Span>> {
        let (_, span) = self.spans.range(..=Bytes::copy_from_slice(key)).next_back()?;
        let span = (key < &span.end[..]).then(|| Arc::clone(span))?;
        if let Some(credit) = key.first().and_then(|table| self.credits.get_mut(table)) {
            *credit = (*credit + 1).min(VIEW_READ_AHEAD_TRIES);
        }
        Some(span)
    }

    /// Counts a miss. Returns up to which key to read, if the reader keeps missing nearby.
    pub fn miss(&mut self, key: &[u8]) -> Option<Bytes> {
        let credit = self.credits.entry(*key.first()?).or_insert(VIEW_READ_AHEAD_TRIES);
        for prefix in [key.get(..ACCOUNT_PREFIX_BYTES), key.get(..1)].into_iter().flatten() {
            let misses = self.misses.entry(prefix.to_vec()).or_default();
            *misses = misses.saturating_add(1);
            if *misses > VIEW_READ_AHEAD_AFTER && *credit > 0 {
                *credit -= 1;
                return Some(prefix_end(prefix).into());
            }
        }
        None
    }

    /// Keeps a span that begins at a key which [`Self::find`] has missed. A full cache is emptied first.
    pub fn insert(&mut self, start: &[u8], span: Span) -> Arc<Span> {
        let rows: usize = span.rows.iter().map(|(key, value)| key.len() + value.len() + OVERHEAD_BYTES).sum();
        let (start, span, bytes) = (Bytes::copy_from_slice(start), Arc::new(span), rows + OVERHEAD_BYTES);
        if self.bytes + bytes > VIEW_CACHE_BYTES_MAX {
            (self.spans, self.misses, self.bytes) = (BTreeMap::new(), BTreeMap::new(), 0);
        }
        let contained = self.spans.range(start.clone()..).take_while(|(_, other)| other.end <= span.end);
        for key in Vec::from_iter(contained.map(|(key, _)| key.clone())) {
            self.spans.remove(&key);
        }
        self.bytes += bytes;
        self.spans.insert(start, Arc::clone(&span));
        span
    }
}
