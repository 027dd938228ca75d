//! Reads the terms of a segment. They are in blocks of plain bytes, so that a substring search finds those with a string.
//!
//! A block has a [`filter`], its terms between [`BORDER`]s, and the length of each term's list in LEB128. Behind the blocks
//! come an [`Entry`] for each and the offset of the first entry, all in little-endian `u64`. tantivy adds a checksum.

use super::list::read_number;
use super::{BORDER, LISTS, Pattern, Section, TERMS, filter};
use memchr::{memchr, memchr_iter};
use tantivy::SegmentReader;
use tantivy::directory::OwnedBytes;
use tantivy::index::SegmentComponent;

type EncodedEntry = [[u8; 8]; 5];

/// Where a block is.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub section: Section,
    pub offset: u64,
    pub terms_bytes: u64,
    /// Of its first list, in the other file.
    pub lists_offset: u64,
}

impl Entry {
    pub fn encode(self) -> EncodedEntry {
        let Entry { section, offset, terms_bytes, lists_offset } = self;
        [section.column, section.account, offset, terms_bytes, lists_offset].map(u64::to_le_bytes)
    }

    fn decode(encoded: &EncodedEntry) -> Entry {
        let number = |at: usize| u64::from_le_bytes(encoded[at]);
        let section = Section { column: number(0), account: number(1) };
        Entry { section, offset: number(2), terms_bytes: number(3), lists_offset: number(4) }
    }
}

/// The mapped files of a segment.
pub struct Dictionary {
    blocks: OwnedBytes,
    entries: OwnedBytes,
    lists: OwnedBytes,
}

impl Dictionary {
    /// Opens that of a segment.
    pub fn open(segment: &SegmentReader) -> tantivy::Result<Dictionary> {
        let open = |extension: &str| segment.open_read(SegmentComponent::Custom(extension.into()));
        let (content, mut entries_offset) = open(TERMS)?.read_bytes()?.rsplit(size_of::<u64>());
        let (blocks, entries) = content.split(entries_offset.read_u64() as usize);
        Ok(Dictionary { blocks, entries, lists: open(LISTS)?.read_bytes()? })
    }

    /// Visits the lists of the terms that match.
    pub(super) fn for_each_list<'a>(&'a self, section: Section, pattern: &Pattern, visit: &mut dyn FnMut(&'a [u8])) {
        for entry in self.possible_blocks(section, pattern) {
            let mut block = self.block(entry);
            if !filter::may_contain(block.filter, pattern.finder.needle()) {
                continue;
            }
            while let Some(hit) = pattern.finder.find(block.terms) {
                let terms_before = memchr_iter(BORDER, &block.terms[1..=hit]).count();
                let Some((_, list)) = block.nth(terms_before) else { break };
                visit(list);
            }
        }
    }

    /// All terms in order, with their lists.
    pub(super) fn terms(&self) -> impl Iterator<Item = (Section, &[u8], &[u8])> {
        self.entries().iter().flat_map(|entry| {
            let section = Entry::decode(entry).section;
            self.block(entry).map(move |(term, list)| (section, term, list))
        })
    }

    fn entries(&self) -> &[EncodedEntry] {
        self.entries.as_chunks().0.as_chunks().0
    }

    fn possible_blocks(&self, section: Section, pattern: &Pattern) -> &[EncodedEntry] {
        let entries = self.entries();
        let entries = &entries[entries.partition_point(|entry| Entry::decode(entry).section < section)..];
        let entries = &entries[..entries.partition_point(|entry| Entry::decode(entry).section == section)];
        let Some((start, is_whole)) = pattern.start() else { return entries };

        let first_term = |entry: &EncodedEntry| self.block(entry).next().unwrap_or_default().0;
        let later = entries.partition_point(|entry| first_term(entry) <= start);
        let further = entries[later..].iter().take_while(|entry| !is_whole && first_term(entry).starts_with(start));
        &entries[later.saturating_sub(1)..later + further.count()]
    }

    fn block(&self, entry: &EncodedEntry) -> Block<'_> {
        let Entry { section, offset, terms_bytes, lists_offset } = Entry::decode(entry);
        let (filter, rest) = self.blocks[offset as usize..].split_at(section.filter_bytes(terms_bytes as usize));
        let (terms, lengths) = rest.split_at(terms_bytes as usize);
        Block { filter, terms, lengths, lists: &self.lists[lists_offset as usize..] }
    }
}

/// The remaining terms of a block, each with its list.
struct Block<'a> {
    filter: &'a [u8],
    /// Begins with a border.
    terms: &'a [u8],
    lengths: &'a [u8],
    lists: &'a [u8],
}

impl<'a> Iterator for Block<'a> {
    type Item = (&'a [u8], &'a [u8]);

    fn next(&mut self) -> Option<Self::Item> {
        let rest = &self.terms[1..];
        let term;
        (term, self.terms) = rest.split_at(memchr(BORDER, rest)?);
        let length = read_number(&mut self.lengths)? as usize;
        Some((term, self.lists.split_off(..length)?))
    }
}
