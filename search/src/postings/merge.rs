//! Merges the terms and lists of segments. The index is not sorted, so documents keep their order.

use super::output::Output;
use super::{Dictionary, list};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::collections::binary_heap::PeekMut;
use tantivy::{DocId, Segment, SegmentReader};

/// Writes the files of `target`, without the deleted documents.
pub fn merge(segments: &[SegmentReader], target: &Segment) -> tantivy::Result<()> {
    let dictionaries = segments.iter().map(Dictionary::open).collect::<tantivy::Result<Vec<_>>>()?;
    let mut sources: Vec<_> = dictionaries.iter().map(Dictionary::terms).collect();
    let mut next_of = |source: usize| {
        let (section, term, list) = sources[source].next()?;
        Some(Reverse(((section, term), source, list)))
    };
    let mut heads: BinaryHeap<_> = (0..segments.len()).filter_map(&mut next_of).collect();
    let (new_ids, mut output) = (new_ids(segments), Output::create(target)?);

    while let Some(&Reverse((term, source, list))) = heads.peek() {
        for (document, positions) in list::decode(list) {
            if let Some(document) = new_ids[source][document as usize] {
                output.add_document(document, positions)?;
            }
        }
        if let Some(mut head) = heads.peek_mut() {
            match next_of(source) {
                Some(next) => *head = next,
                None => _ = PeekMut::pop(head),
            }
        }
        if heads.peek().is_none_or(|Reverse((next, ..))| *next != term) {
            output.end_term(term.0, term.1)?;
        }
    }
    Ok(output.finish()?)
}

/// By segment and document; `None` for a deleted one.
fn new_ids(segments: &[SegmentReader]) -> Vec<Vec<Option<DocId>>> {
    let mut next = 0..;
    let of_segment = |segment: &SegmentReader| {
        let mut ids = vec![None; segment.max_doc() as usize];
        segment.doc_ids_alive().for_each(|document| ids[document as usize] = next.next());
        ids
    };
    segments.iter().map(of_segment).collect()
}
