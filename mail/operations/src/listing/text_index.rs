//! An ordered map from keys to texts, with substring search. Entries are kept in blocks, each with a Bloom filter of its
//! substrings of one to three bytes, so that a search skips most blocks without a match.

use crate::limits::console::{BLOCK_ENTRIES_MAX, FILTER_WORDS};
use std::ops::{Bound, RangeBounds};
use unicode_normalization::UnicodeNormalization;

/// Each entry also has a class from 0 to 7, by which it is counted and selected.
pub struct TextIndex<K> {
    /// In the order of their keys; none is empty.
    blocks: Vec<Block<K>>,
    counts: [u64; 8],
}

/// What a search looks for.
pub struct Pattern {
    text: String,
    bits: Vec<usize>,
    classes: u8,
}

struct Entry<K> {
    key: K,
    text: Box<str>,
    class: u8,
}

struct Block<K> {
    entries: Vec<Entry<K>>,
    filter: Box<[u64; FILTER_WORDS]>,
    classes: u8,
    /// Removed entries whose bits are still set.
    stale: usize,
}

impl Pattern {
    /// Entries that contain `text` and have one of `classes`; without any, the class does not matter.
    pub fn new(text: &str, classes: &[u8]) -> Pattern {
        let text = folded(text);
        let mut bits: Vec<_> = text.as_bytes().windows(text.len().clamp(1, 3)).flat_map(bits_of).collect();
        // In the order of the text, a common prefix would be probed in full for every block.
        bits.sort_unstable();
        let classes = classes.iter().map(|class| 1 << class).reduce(|all, bit| all | bit).unwrap_or(u8::MAX);
        Pattern { text, bits, classes }
    }

    /// Whether an entry with this text and class would be found.
    pub fn matches(&self, text: &str, class: u8) -> bool {
        self.matches_folded(&folded(text), class)
    }

    fn matches_folded(&self, text: &str, class: u8) -> bool {
        self.classes & (1 << class) != 0 && text.contains(&self.text)
    }
}

impl<K> Default for TextIndex<K> {
    fn default() -> Self {
        TextIndex { blocks: Vec::new(), counts: [0; 8] }
    }
}

impl<K: Ord> TextIndex<K> {
    /// Entries of a class.
    pub fn count(&self, class: u8) -> u64 {
        self.counts[usize::from(class)]
    }

    /// All entries.
    pub fn total(&self) -> u64 {
        self.counts.iter().sum()
    }

    /// Sets the text and class of a key, or removes it. Returns whether it was present.
    pub fn set(&mut self, key: K, value: Option<(String, u8)>) -> bool {
        let was_present = self.remove(&key);
        if let Some((text, class)) = value {
            self.insert(Entry { key, text: folded(&text).into(), class });
        }
        was_present
    }

    /// The matching keys in a range, ascending, with their classes.
    pub fn search<'a>(
        &'a self,
        range: (Bound<K>, Bound<K>),
        pattern: &'a Pattern,
    ) -> impl Iterator<Item = (&'a K, u8)> {
        let block_of = |bound: &Bound<K>| match bound {
            Bound::Included(key) | Bound::Excluded(key) => Some(self.block_of(key)),
            Bound::Unbounded => None,
        };
        let (first, end) = (block_of(&range.0).unwrap_or(0), block_of(&range.1).map_or(usize::MAX, |last| last + 1));
        let blocks = self.blocks.iter().take(end).skip(first).filter(|block| block.may_match(pattern));
        blocks
            .flat_map(|block| &block.entries)
            .filter(move |entry| pattern.matches_folded(&entry.text, entry.class) && range.contains(&entry.key))
            .map(|entry| (&entry.key, entry.class))
    }

    fn block_of(&self, key: &K) -> usize {
        self.blocks.partition_point(|block| block.entries[0].key <= *key).saturating_sub(1)
    }

    fn insert(&mut self, entry: Entry<K>) {
        self.counts[usize::from(entry.class)] += 1;
        let (at, blocks) = (self.block_of(&entry.key), self.blocks.len());
        let Some(block) = self.blocks.get_mut(at) else { return self.blocks.push(Block::new(vec![entry])) };
        let position = block.entries.partition_point(|other| other.key < entry.key);
        // Ascending keys leave full blocks behind.
        if position == BLOCK_ENTRIES_MAX && at + 1 == blocks {
            return self.blocks.push(Block::new(vec![entry]));
        }
        block.mark(&entry);
        block.entries.insert(position, entry);
        if block.entries.len() > BLOCK_ENTRIES_MAX {
            let upper = Block::new(block.entries.split_off(BLOCK_ENTRIES_MAX / 2));
            block.rebuild();
            self.blocks.insert(at + 1, upper);
        }
    }

    fn remove(&mut self, key: &K) -> bool {
        let at = self.block_of(key);
        let Some(block) = self.blocks.get_mut(at) else { return false };
        let Ok(position) = block.entries.binary_search_by(|entry| entry.key.cmp(key)) else { return false };
        self.counts[usize::from(block.entries.remove(position).class)] -= 1;
        block.classes = block.entries.iter().fold(0, |all, entry| all | 1 << entry.class);
        block.stale += 1;
        if block.stale > BLOCK_ENTRIES_MAX {
            block.rebuild();
        }
        let left = block.entries.len();
        if left == 0 {
            self.blocks.remove(at);
        } else if at > 0 && self.blocks[at - 1].entries.len() + left <= BLOCK_ENTRIES_MAX / 2 {
            let merged = self.blocks.remove(at).entries;
            self.blocks[at - 1].entries.extend(merged);
            self.blocks[at - 1].rebuild();
        }
        true
    }
}

impl<K> Block<K> {
    fn new(entries: Vec<Entry<K>>) -> Block<K> {
        let mut block = Block { entries: Vec::new(), filter: Box::new([0; FILTER_WORDS]), classes: 0, stale: 0 };
        entries.iter().for_each(|entry| block.mark(entry));
        Block { entries, ..block }
    }

    fn rebuild(&mut self) {
        *self = Block::new(std::mem::take(&mut self.entries));
    }

    fn mark(&mut self, entry: &Entry<K>) {
        self.classes |= 1 << entry.class;
        let substrings = (1..=3).flat_map(|length| entry.text.as_bytes().windows(length));
        substrings.flat_map(bits_of).for_each(|bit| self.filter[bit / 64] |= 1 << (bit % 64));
    }

    fn may_match(&self, pattern: &Pattern) -> bool {
        let is_set = |bit: &usize| self.filter[bit / 64] & (1 << (bit % 64)) != 0;
        self.classes & pattern.classes != 0 && pattern.bits.iter().all(is_set)
    }
}

/// The two bits of a substring, by Fibonacci hashing.
fn bits_of(substring: &[u8]) -> [usize; 2] {
    let packed = substring.iter().fold(1, |packed: u64, byte| packed << 8 | u64::from(*byte));
    let hash = packed.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    [hash >> 48, hash >> 32].map(|part| part as usize % (FILTER_WORDS * 64))
}

fn folded(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    // By way of upper case, so that `ß` equals `ss` and both forms of sigma are one.
    text.nfc().flat_map(char::to_uppercase).flat_map(char::to_lowercase).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]

        #[test]
        fn a_search_finds_what_a_scan_finds(
            added in prop::collection::vec((0..400_u16, "[a-eä]{0,8}", 0..3_u8), 0..800),
            removed in prop::collection::vec(0..400_u16, 0..1200),
            searches in prop::collection::vec((0..400_u16, 0..400_u16, "[a-eä]{0,4}", 0..3_u8), 40),
        ) {
            let (mut index, mut plain) = (TextIndex::default(), BTreeMap::new());
            for (key, text, class) in added {
                let was_present = index.set(key, Some((text.to_uppercase(), class)));
                prop_assert_eq!(was_present, plain.insert(key, (text, class)).is_some());
            }
            for key in removed {
                prop_assert_eq!(index.set(key, None), plain.remove(&key).is_some());
            }
            prop_assert_eq!(index.total(), plain.len() as u64);
            for (after, last, text, class) in searches {
                let (range, pattern) = ((Bound::Excluded(after), Bound::Included(last)), Pattern::new(&text, &[class]));
                let scanned = plain.iter().filter(|(_, value)| value.0.contains(&text) && value.1 == class);
                let expected = scanned.map(|(key, _)| (key, class)).filter(|(key, _)| range.contains(*key));
                prop_assert_eq!(Vec::from_iter(index.search(range, &pattern)), Vec::from_iter(expected));
            }
        }
    }

    #[test]
    fn a_search_for_one_entry_reads_few_blocks() {
        let mut index = TextIndex::default();
        for key in 0..20_000_u32 {
            index.set(key, Some((format!("user{}@example.org", key * 7919 % 20_000), 0)));
        }
        let pattern = Pattern::new("user12345@", &[]);
        let read = index.blocks.iter().filter(|block| block.may_match(&pattern)).count();
        assert!((1..index.blocks.len() / 20).contains(&read), "{read}");
    }
}
