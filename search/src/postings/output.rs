//! Writes the [`list`]s and the [`dictionary`](super::dictionary) of a segment as streams.

use super::dictionary::Entry;
use super::list::{self, Positions, write_number};
use super::{BORDER, LISTS, Section, TERMS, filter};
use crate::limits::{BLOCK_TERMS_BYTES, LISTS_BUFFER_BYTES};
use std::io::{self, Write};
use tantivy::directory::{TerminatingWrite, WritePtr};
use tantivy::index::SegmentComponent;
use tantivy::{DocId, Segment};

/// Takes the documents of a term in ascending order, and then the term. Sections and their terms ascend too.
pub struct Output {
    lists_file: WritePtr,
    terms_file: WritePtr,
    /// The end of the lists, which is not written yet.
    lists: Vec<u8>,
    lists_written: u64,
    terms_written: u64,
    /// Where the list of the next term begins.
    list_offset: u64,
    last_document: DocId,
    block: Option<OpenBlock>,
    entries: Vec<Entry>,
}

struct OpenBlock {
    section: Section,
    lists_offset: u64,
    terms: Vec<u8>,
    lengths: Vec<u8>,
}

impl Output {
    /// Begins the files of a segment.
    pub fn create(segment: &Segment) -> tantivy::Result<Output> {
        let open = |extension: &str| segment.open_write(SegmentComponent::Custom(extension.into()));
        Ok(Output {
            lists_file: open(LISTS)?,
            terms_file: open(TERMS)?,
            lists: Vec::new(),
            lists_written: 0,
            terms_written: 0,
            list_offset: 0,
            last_document: 0,
            block: None,
            entries: Vec::new(),
        })
    }

    /// Adds a document to the list of the next term.
    pub fn add_document(&mut self, document: DocId, positions: Positions<'_>) -> io::Result<()> {
        list::encode(document - self.last_document, positions, &mut self.lists);
        self.last_document = document;
        if self.lists.len() >= LISTS_BUFFER_BYTES {
            self.lists_file.write_all(&self.lists)?;
            self.lists_written += self.lists.len() as u64;
            self.lists.clear();
        }
        Ok(())
    }

    /// Ends the list of this term. A term without documents is left out.
    pub fn end_term(&mut self, section: Section, term: &[u8]) -> io::Result<()> {
        let list_end = self.lists_written + self.lists.len() as u64;
        let lists_offset = std::mem::replace(&mut self.list_offset, list_end);
        self.last_document = 0;
        if lists_offset == list_end {
            return Ok(());
        }

        let is_over = |block: &mut OpenBlock| block.section != section || block.terms.len() >= BLOCK_TERMS_BYTES;
        if let Some(block) = self.block.take_if(is_over) {
            self.write_block(&block)?;
        }
        let new = || OpenBlock { section, lists_offset, terms: vec![BORDER], lengths: Vec::new() };
        let block = self.block.get_or_insert_with(new);
        block.terms.extend_from_slice(term);
        block.terms.push(BORDER);
        write_number(list_end - lists_offset, &mut block.lengths);
        Ok(())
    }

    /// Writes the rest and syncs the files.
    pub fn finish(mut self) -> io::Result<()> {
        if let Some(block) = self.block.take() {
            self.write_block(&block)?;
        }
        for entry in &self.entries {
            self.terms_file.write_all(entry.encode().as_flattened())?;
        }
        self.terms_file.write_all(&self.terms_written.to_le_bytes())?;
        self.lists_file.write_all(&self.lists)?;
        self.terms_file.terminate()?;
        self.lists_file.terminate()
    }

    fn write_block(&mut self, block: &OpenBlock) -> io::Result<()> {
        let OpenBlock { section, lists_offset, ref terms, ref lengths } = *block;
        self.entries.push(Entry { section, offset: self.terms_written, terms_bytes: terms.len() as u64, lists_offset });

        let mut filter = vec![0; section.filter_bytes(terms.len())];
        if !filter.is_empty() {
            filter::add(terms, &mut filter);
        }
        for bytes in [&filter, terms, lengths] {
            self.terms_file.write_all(bytes)?;
            self.terms_written += bytes.len() as u64;
        }
        Ok(())
    }
}
