//! The gram file of a segment: the lists by ascending gram, a table entry for each, and the offset of the table. Entries and
//! offset are little-endian `u64`; an entry has the gram above the offset at which its list ends. tantivy adds a checksum.

use super::list::{self, List};
use crate::limits::{GRAMS_COMPARED_MAX, GRAMS_SEARCHED_MAX};
use std::io::{self, Write};
use tantivy::directory::{OwnedBytes, TerminatingWrite, WritePtr};
use tantivy::index::SegmentComponent;
use tantivy::{DocId, Segment, SegmentReader};

/// The end of the file's name.
pub const EXTENSION: &str = "gram";
const OFFSET_BITS: u32 = 44;

type Entry = [u8; 8];

fn gram_of(entry: &Entry) -> u32 {
    (u64::from_le_bytes(*entry) >> OFFSET_BITS) as u32
}

fn end_of(entry: &Entry) -> usize {
    (u64::from_le_bytes(*entry) % (1 << OFFSET_BITS)) as usize
}

/// A mapped gram file.
pub struct GramFile {
    lists: OwnedBytes,
    table: OwnedBytes,
    max_doc: DocId,
}

impl GramFile {
    /// Opens that of a segment.
    pub fn open(segment: &SegmentReader) -> tantivy::Result<GramFile> {
        let bytes = segment.open_read(SegmentComponent::Custom(EXTENSION.into()))?.read_bytes()?;
        let (content, mut table_start) = bytes.rsplit(size_of::<u64>());
        let (lists, table) = content.split(table_start.read_u64() as usize);
        Ok(GramFile { lists, table, max_doc: segment.max_doc() })
    }

    /// The shortest lists of these grams, which are enough for a search. `None` if a gram is in no document.
    pub fn rarest(&self, grams: &[u32]) -> Option<Vec<List<'_>>> {
        let find = |gram| Some(self.list(self.entries().binary_search_by_key(gram, gram_of).ok()?));
        let mut lists = grams.iter().take(GRAMS_COMPARED_MAX).map(find).collect::<Option<Vec<_>>>()?;
        lists.sort_unstable_by_key(|list| list.size());
        lists.truncate(GRAMS_SEARCHED_MAX);
        Some(lists)
    }

    /// All grams in ascending order, with their lists.
    pub fn lists(&self) -> impl Iterator<Item = (u32, List<'_>)> {
        self.entries().iter().enumerate().map(|(at, entry)| (gram_of(entry), self.list(at)))
    }

    fn entries(&self) -> &[Entry] {
        self.table.as_chunks().0
    }

    fn list(&self, at: usize) -> List<'_> {
        let entries = self.entries();
        List::new(&self.lists[entries[..at].last().map_or(0, end_of)..end_of(&entries[at])], self.max_doc)
    }
}

/// Writes a gram file.
pub struct GramFileWriter {
    file: WritePtr,
    written: u64,
    table: Vec<Entry>,
    list: Vec<u8>,
    max_doc: DocId,
}

impl GramFileWriter {
    /// Begins that of a segment of `max_doc` documents.
    pub fn create(segment: &Segment, max_doc: DocId) -> tantivy::Result<GramFileWriter> {
        let file = segment.open_write(SegmentComponent::Custom(EXTENSION.into()))?;
        Ok(GramFileWriter { file, written: 0, table: Vec::new(), list: Vec::new(), max_doc })
    }

    /// Adds the ascending documents of the next greater gram.
    pub fn add(&mut self, gram: u32, documents: &[DocId]) -> io::Result<()> {
        if documents.is_empty() {
            return Ok(());
        }
        list::encode(documents, self.max_doc, &mut self.list);
        self.written += self.list.len() as u64;
        self.table.push((u64::from(gram) << OFFSET_BITS | self.written).to_le_bytes());
        self.file.write_all(&self.list)
    }

    /// Writes the table and syncs the file.
    pub fn finish(mut self) -> io::Result<()> {
        self.file.write_all(self.table.as_flattened())?;
        self.file.write_all(&self.written.to_le_bytes())?;
        self.file.terminate()
    }
}
