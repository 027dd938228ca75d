//! Finds the documents of a segment that have a phrase, deleted ones included.

use std::io;
use tantivy::postings::{Postings, SegmentPostings, TermInfo};
use tantivy::query::{EnableScoring, PhraseQuery, Query, TermQuery};
use tantivy::schema::{IndexRecordOption, Term};
use tantivy::{DocId, DocSet, InvertedIndexReader, SegmentReader, TERMINATED};

/// Terms of one column, each with its position in a phrase; there is at least one.
pub type Terms = Vec<(usize, Term)>;

/// The documents with these terms as they are, ascending.
pub fn exactly(segment: &SegmentReader, terms: Terms) -> tantivy::Result<Vec<DocId>> {
    let query: Box<dyn Query> = match <[_; 1]>::try_from(terms) {
        Ok([(_, term)]) => Box::new(TermQuery::new(term, IndexRecordOption::Basic)),
        Err(terms) => Box::new(PhraseQuery::new_with_offset(terms)),
    };
    let (weight, mut found) = (query.weight(EnableScoring::disabled_from_schema(segment.schema()))?, Vec::new());
    weight.for_each_no_score(segment, &mut |documents| found.extend_from_slice(documents))?;
    Ok(found)
}

/// The documents with a phrase whose last word is a prefix, in any order. Every term with the prefix counts, one after the
/// other, in a byte of memory for each document. tantivy's `PhrasePrefixQuery` opens all at once, and so stops after 50.
pub fn with_prefix(segment: &SegmentReader, mut terms: Terms) -> tantivy::Result<Vec<DocId>> {
    let Some((position, prefix)) = terms.pop() else { return Ok(Vec::new()) };
    let (index, start) = (segment.inverted_index(prefix.field())?, prefix.serialized_value_bytes());
    // No UTF-8 text has the byte 0xff.
    let mut expansions = index.terms().range().ge(start).lt([start, &[0xff]].concat()).into_stream()?;
    if !expansions.advance() {
        return Ok(Vec::new());
    }
    let mut head = Vec::new();
    for (place, term) in &terms {
        let Some(info) = index.get_term_info(term)? else { return Ok(Vec::new()) };
        head.push(((position - place) as u32, info));
    }
    let mut hits = Hits::new(segment, terms)?;
    let mut postings = index.read_block_postings_from_terminfo(expansions.value(), IndexRecordOption::Basic)?;
    while hits.candidates > 0 {
        while !postings.docs().is_empty() {
            if head.is_empty() {
                postings.docs().iter().for_each(|document| hits.add(*document));
            } else if postings.docs().iter().any(|document| hits.is_candidate[*document as usize]) {
                hits.add_behind(&index, &head, expansions.value())?;
                break;
            }
            postings.advance();
        }
        if !expansions.advance() {
            break;
        }
        index.reset_block_postings_from_terminfo(expansions.value(), &mut postings)?;
    }
    Ok(hits.found)
}

/// The documents that were found, and those that may still be.
struct Hits {
    found: Vec<DocId>,
    /// By document: it has the words before the prefix and is not found yet.
    is_candidate: Vec<bool>,
    candidates: usize,
}

impl Hits {
    fn new(segment: &SegmentReader, head: Terms) -> tantivy::Result<Hits> {
        let mut is_candidate = vec![head.is_empty(); segment.max_doc() as usize];
        let mut candidates = is_candidate.len();
        if !head.is_empty() {
            let documents = exactly(segment, head)?;
            candidates = documents.len();
            documents.into_iter().for_each(|document| is_candidate[document as usize] = true);
        }
        Ok(Hits { found: Vec::new(), is_candidate, candidates })
    }

    fn add(&mut self, document: DocId) {
        if std::mem::take(&mut self.is_candidate[document as usize]) {
            self.found.push(document);
            self.candidates -= 1;
        }
    }

    /// Adds the candidates in which `last` follows each term of `head` at its distance. A `PhraseQuery` would look all of
    /// them up again, which decodes a block of the dictionary for each.
    fn add_behind(&mut self, index: &InvertedIndexReader, head: &[(u32, TermInfo)], last: &TermInfo) -> io::Result<()> {
        let open = |info| index.read_postings_from_terminfo(info, IndexRecordOption::WithFreqsAndPositions);
        let mut before = head.iter().map(|(_, info)| open(info)).collect::<io::Result<Vec<SegmentPostings>>>()?;
        let (mut last, mut ends, mut expected) = (open(last)?, Vec::new(), Vec::new());
        while last.doc() != TERMINATED {
            if self.is_candidate[last.doc() as usize] {
                last.positions(&mut ends);
                for (postings, (distance, _)) in before.iter_mut().zip(head) {
                    postings.seek(last.doc());
                    postings.positions_with_offset(*distance, &mut expected);
                    ends.retain(|end| expected.binary_search(end).is_ok());
                }
                if !ends.is_empty() {
                    self.add(last.doc());
                }
            }
            last.advance();
        }
        Ok(())
    }
}
