//! One section of a segment that is not written yet. Its texts are kept as the numbers of their terms, and inverted by a
//! counting sort.

use super::Section;
use super::list::{Positions, write_number};
use super::output::Output;
use hashbrown::{DefaultHashBuilder, HashTable};
use std::hash::BuildHasher;
use std::io;
use tantivy::DocId;

/// Bytes of a term that its slot holds. Most terms are no longer, and are compared without a further cache miss.
const HEAD_BYTES: usize = size_of::<u64>();

/// A term in the hash table.
#[derive(Clone, Copy)]
struct Slot {
    /// Its first bytes, big-endian and padded with zeros.
    head: u64,
    length: u32,
    number: u32,
}

/// The bytes of the terms, by their numbers.
#[derive(Default)]
struct Terms {
    bytes: Vec<u8>,
    starts: Vec<u32>,
}

impl Terms {
    fn of(&self, slot: &Slot) -> &[u8] {
        &self.bytes[self.starts[slot.number as usize] as usize..][..slot.length as usize]
    }
}

/// See the module.
#[derive(Default)]
pub struct Inverter {
    /// Seeded at random, so that a sender cannot choose collisions.
    hasher: DefaultHashBuilder,
    slots: HashTable<Slot>,
    terms: Terms,
    tokens: Vec<u32>,
    /// Each with the index of its first token.
    documents: Vec<(DocId, u32)>,
}

impl Inverter {
    /// Begins the next greater document.
    pub fn begin(&mut self, document: DocId) {
        self.documents.push((document, self.tokens.len() as u32));
    }

    /// Adds the term at the next position of the document.
    pub fn push(&mut self, term: &[u8]) {
        let Inverter { hasher, slots, terms, tokens, .. } = self;
        let (head, length) = (head_of(term), term.len() as u32);
        let hash_of = |head: u64, term: &[u8]| match term.len() {
            ..=HEAD_BYTES => hasher.hash_one(head),
            _ => hasher.hash_one(term),
        };
        let hash = hash_of(head, term);
        let is_term = |slot: &Slot| {
            slot.head == head && slot.length == length && (term.len() <= HEAD_BYTES || terms.of(slot) == term)
        };
        if let Some(slot) = slots.find(hash, is_term) {
            return tokens.push(slot.number);
        }

        let number = terms.starts.len() as u32;
        terms.starts.push(terms.bytes.len() as u32);
        terms.bytes.extend_from_slice(term);
        slots.insert_unique(hash, Slot { head, length, number }, |slot| hash_of(slot.head, terms.of(slot)));
        tokens.push(number);
    }

    /// Its memory, and half of what sorting takes: a section has about half of a segment's tokens at most.
    pub fn memory_bytes(&self) -> usize {
        let Inverter { slots, terms, tokens, documents, .. } = self;
        let numbers = terms.starts.capacity() + tokens.len() + tokens.len() / 2;
        let lists = terms.bytes.capacity() + numbers * size_of::<u32>() + size_of_val(documents.as_slice());
        size_of::<Inverter>() + slots.allocation_size() + lists
    }

    /// Writes its terms and their lists.
    pub fn write(self, section: Section, output: &mut Output) -> io::Result<()> {
        let Inverter { slots, terms, tokens, documents, .. } = self;
        let mut slots = Vec::from_iter(slots);
        slots.sort_unstable_by(|one, two| one.head.cmp(&two.head).then_with(|| terms.of(one).cmp(terms.of(two))));

        // By term: first the number of its tokens, then where their indexes start, and at last where they end.
        let mut cursors = vec![0_u32; slots.len()];
        tokens.iter().for_each(|term| cursors[*term as usize] += 1);
        let mut total = 0;
        for slot in &slots {
            total += std::mem::replace(&mut cursors[slot.number as usize], total);
        }
        let mut indexes = vec![0; tokens.len()];
        for (index, term) in (0_u32..).zip(tokens) {
            let cursor = &mut cursors[term as usize];
            indexes[*cursor as usize] = index;
            *cursor += 1;
        }

        let (mut start, mut positions) = (0, Vec::new());
        for slot in &slots {
            let end = cursors[slot.number as usize] as usize;
            write_list(&indexes[start..end], &documents, &mut positions, output)?;
            output.end_term(section, terms.of(slot))?;
            start = end;
        }
        Ok(())
    }
}

/// Writes the documents and positions of the tokens with these ascending indexes. `positions` is only a buffer.
fn write_list(
    mut indexes: &[u32],
    mut documents: &[(DocId, u32)],
    positions: &mut Vec<u8>,
    output: &mut Output,
) -> io::Result<()> {
    while let Some(first) = indexes.first() {
        let later = documents.partition_point(|(_, start)| start <= first);
        let (document, mut last) = documents[later - 1];
        documents = &documents[later..];
        let end = documents.first().map_or(u32::MAX, |(_, start)| *start);

        positions.clear();
        while let Some((index, rest)) = indexes.split_first().filter(|(index, _)| **index < end) {
            write_number((index - last).into(), positions);
            (last, indexes) = (*index, rest);
        }
        output.add_document(document, Positions(positions))?;
    }
    Ok(())
}

/// Without a loop, whose end a processor cannot predict: the bytes that are read may overlap.
fn head_of(term: &[u8]) -> u64 {
    if let Some(head) = term.first_chunk() {
        return u64::from_be_bytes(*head);
    }
    let at = |value: u32, end: usize| u64::from(value) << (8 * (HEAD_BYTES - end));
    if let Some((first, last)) = term.first_chunk().zip(term.last_chunk()) {
        return at(u32::from_be_bytes(*first), 4) | at(u32::from_be_bytes(*last), term.len());
    }
    let byte = |index: usize| term.get(index).map_or(0, |byte| at(u32::from(*byte), index + 1));
    byte(0) | byte(term.len() / 2) | byte(term.len().saturating_sub(1))
}
