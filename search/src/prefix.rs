//! Finds a phrase whose last word is a prefix. Every term with the prefix counts, one after the other, so that memory does not
//! depend on their number. tantivy's `PhrasePrefixQuery` opens all of them at once, and therefore stops after 50.

use tantivy::query::{EnableScoring, PhraseQuery, Query, TermQuery};
use tantivy::schema::{IndexRecordOption, Term};
use tantivy::{DocId, Searcher, SegmentReader};

/// Terms of one column, each with its position in a phrase.
pub type Terms = Vec<(usize, Term)>;

/// The query for these terms as they are; there is at least one.
pub fn exactly(terms: Terms) -> Box<dyn Query> {
    match <[_; 1]>::try_from(terms) {
        Ok([(_, term)]) => Box::new(TermQuery::new(term, IndexRecordOption::Basic)),
        Err(terms) => Box::new(PhraseQuery::new_with_offset(terms)),
    }
}

/// Appends the short ids of the Emails that have the phrase, in any order. Needs a byte for each document of a segment.
pub fn find(searcher: &Searcher, terms: &[(usize, Term)], emails: &mut Vec<u64>) -> tantivy::Result<()> {
    for segment in searcher.segment_readers() {
        let found = in_segment(segment, terms)?;
        if !found.is_empty() {
            let ids = segment.fast_fields().u64("email")?;
            let alive = found.into_iter().filter(|document| !segment.is_deleted(*document));
            emails.extend(alive.filter_map(|document| ids.first(document)));
        }
    }
    Ok(())
}

fn in_segment(segment: &SegmentReader, terms: &[(usize, Term)]) -> tantivy::Result<Vec<DocId>> {
    let Some(((position, prefix), head)) = terms.split_last() else { return Ok(Vec::new()) };
    let (index, start) = (segment.inverted_index(prefix.field())?, prefix.serialized_value_bytes());
    // No UTF-8 text has the byte 0xff.
    let mut expansions = index.terms().range().ge(start).lt([start, &[0xff]].concat()).into_stream()?;
    if !expansions.advance() {
        return Ok(Vec::new());
    }
    let mut hits = SegmentHits::new(segment, head)?;
    while hits.candidates > 0 {
        let mut postings = index.read_block_postings_from_terminfo(expansions.value(), IndexRecordOption::Basic)?;
        while !postings.docs().is_empty() {
            if head.is_empty() {
                hits.add(postings.docs());
            } else if postings.docs().iter().any(|document| hits.is_candidate[*document as usize]) {
                let last = Term::from_field_text(prefix.field(), &String::from_utf8_lossy(expansions.key()));
                let phrase = head.iter().cloned().chain([(*position, last)]).collect();
                visit(segment, phrase, &mut |documents| hits.add(documents))?;
                break;
            }
            postings.advance();
        }
        if !expansions.advance() {
            break;
        }
    }
    Ok(hits.found)
}

/// The documents of one segment that were found, and those that may still be.
struct SegmentHits {
    found: Vec<DocId>,
    /// By document: it has the words before the prefix and is not found yet.
    is_candidate: Vec<bool>,
    candidates: usize,
}

impl SegmentHits {
    fn new(segment: &SegmentReader, head: &[(usize, Term)]) -> tantivy::Result<SegmentHits> {
        let mut is_candidate = vec![head.is_empty(); segment.max_doc() as usize];
        let mut candidates = if head.is_empty() { is_candidate.len() } else { 0 };
        if !head.is_empty() {
            visit(segment, head.to_vec(), &mut |documents| {
                candidates += documents.len();
                documents.iter().for_each(|document| is_candidate[*document as usize] = true);
            })?;
        }
        Ok(SegmentHits { found: Vec::new(), is_candidate, candidates })
    }

    fn add(&mut self, documents: &[DocId]) {
        for document in documents {
            if std::mem::take(&mut self.is_candidate[*document as usize]) {
                self.found.push(*document);
                self.candidates -= 1;
            }
        }
    }
}

fn visit(segment: &SegmentReader, terms: Terms, documents: &mut dyn FnMut(&[DocId])) -> tantivy::Result<()> {
    let weight = exactly(terms).weight(EnableScoring::disabled_from_schema(segment.schema()))?;
    weight.for_each_no_score(segment, documents)
}
