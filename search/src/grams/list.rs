//! A posting list: the gaps between ascending documents in LEB128, or a bitmap of the segment if that is no longer.

use std::iter;
use tantivy::DocId;

/// The documents of a segment that have one gram.
#[derive(Clone, Copy)]
pub struct List<'a> {
    bytes: &'a [u8],
    is_bitmap: bool,
}

impl<'a> List<'a> {
    /// Reads what [`encode`] wrote for a segment of `max_doc` documents.
    pub fn new(bytes: &'a [u8], max_doc: DocId) -> List<'a> {
        List { bytes, is_bitmap: bytes.len() == bitmap_bytes(max_doc) }
    }

    /// Its length in bytes: a short list has few documents.
    pub fn size(self) -> usize {
        self.bytes.len()
    }

    /// Visits the documents in ascending order.
    pub fn for_each(self, mut visit: impl FnMut(DocId)) {
        if !self.is_bitmap {
            return decode_gaps(self.bytes).for_each(visit);
        }
        for (first, word) in (0..).step_by(64).zip(self.bytes.as_chunks().0) {
            let mut bits = u64::from_le_bytes(*word);
            while bits != 0 {
                visit(first + bits.trailing_zeros());
                bits &= bits - 1;
            }
        }
    }

    /// Keeps those of the ascending `documents` that are in the list.
    pub fn intersect(self, documents: &mut Vec<DocId>) {
        if self.is_bitmap {
            return documents.retain(|document| self.bytes[*document as usize / 8] >> (document % 8) & 1 == 1);
        }
        let mut listed = decode_gaps(self.bytes).peekable();
        documents.retain(|document| {
            while listed.next_if(|next| next < document).is_some() {}
            listed.peek() == Some(document)
        });
    }
}

/// Writes the list of the ascending `documents` over `bytes`.
pub fn encode(documents: &[DocId], max_doc: DocId, bytes: &mut Vec<u8>) {
    let bitmap = bitmap_bytes(max_doc);
    bytes.clear();
    encode_gaps(documents.iter().copied().take(bitmap), bytes);
    if bytes.len() >= bitmap {
        bytes.clear();
        bytes.resize(bitmap, 0);
        documents.iter().for_each(|document| bytes[*document as usize / 8] |= 1 << (document % 8));
    }
}

fn bitmap_bytes(max_doc: DocId) -> usize {
    max_doc.div_ceil(64) as usize * 8
}

/// Appends ascending numbers.
pub fn encode_gaps(numbers: impl Iterator<Item = u32>, bytes: &mut Vec<u8>) {
    let mut last = 0;
    numbers.for_each(|number| {
        let mut gap = number - last;
        while gap >= 0x80 {
            bytes.push(gap as u8 | 0x80);
            gap >>= 7;
        }
        bytes.push(gap as u8);
        last = number;
    });
}

/// Reads what [`encode_gaps`] wrote.
pub fn decode_gaps(bytes: &[u8]) -> impl Iterator<Item = u32> {
    let (mut bytes, mut number) = (bytes.iter(), 0);
    iter::from_fn(move || {
        let mut shift = 0;
        loop {
            let byte = bytes.next()?;
            number += u32::from(byte & 0x7f) << shift;
            if *byte < 0x80 {
                return Some(number);
            }
            shift += 7;
        }
    })
}
