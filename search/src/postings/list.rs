//! The posting list of a term, in LEB128. For each document it has the gap from the one before, doubled, and then either a
//! single position, or, if 1 was added, the length of several positions and their gaps.

use std::iter;
use tantivy::DocId;

/// The encoded positions of a term in one document.
#[derive(Clone, Copy)]
pub struct Positions<'a>(pub &'a [u8]);

impl Positions<'_> {
    /// In ascending order. There are at most as many as bytes.
    pub fn decode(self) -> impl Iterator<Item = u32> {
        let (mut bytes, mut position) = (self.0, 0);
        iter::from_fn(move || {
            position += read_number(&mut bytes)? as u32;
            Some(position)
        })
    }
}

/// The documents of a list, ascending.
pub fn decode(mut list: &[u8]) -> impl Iterator<Item = (DocId, Positions<'_>)> {
    let mut document = 0;
    iter::from_fn(move || {
        let head = read_number(&mut list)?;
        document += (head >> 1) as DocId;
        let length = if head & 1 == 1 { read_number(&mut list)? as usize } else { first_number_bytes(list) };
        Some((document, Positions(list.split_off(..length)?)))
    })
}

/// Appends a document to a list.
pub fn encode(gap: DocId, positions: Positions<'_>, list: &mut Vec<u8>) {
    let has_several = first_number_bytes(positions.0) < positions.0.len();
    write_number(u64::from(gap) << 1 | u64::from(has_several), list);
    if has_several {
        write_number(positions.0.len() as u64, list);
    }
    list.extend_from_slice(positions.0);
}

/// Appends a number.
pub fn write_number(mut number: u64, bytes: &mut Vec<u8>) {
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
}

/// Takes a number from the front.
#[inline]
pub fn read_number(bytes: &mut &[u8]) -> Option<u64> {
    let (mut number, mut shift) = (0, 0);
    loop {
        let byte = *bytes.split_off_first()?;
        number |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
        shift += 7;
    }
}

fn first_number_bytes(bytes: &[u8]) -> usize {
    1 + bytes.iter().take_while(|byte| **byte >= 0x80).count()
}
