//! Searches one segment.

use crate::postings::{Dictionary, Pattern, Section, mark_documents};
use crate::schema::{Columns, Progress};
use model::AccountId;
use std::collections::BTreeSet;
use tantivy::columnar::Column;
use tantivy::index::SegmentMeta;
use tantivy::schema::IndexRecordOption;
use tantivy::{DocId, DocSet, SegmentReader, TERMINATED};
use words::{Condition, Substring, for_each_token};

/// An open segment. It stays readable when a merge deletes its files.
pub struct Segment {
    reader: SegmentReader,
    columns: Columns,
    dictionary: Dictionary,
    emails: Column<u64>,
}

impl Segment {
    /// Maps its files.
    pub fn open(segment: &tantivy::Segment, columns: Columns) -> tantivy::Result<Segment> {
        let reader = SegmentReader::open(segment)?;
        Ok(Segment {
            dictionary: Dictionary::open(&reader)?,
            emails: reader.fast_fields().u64("email")?,
            reader,
            columns,
        })
    }

    /// Whether it is that segment, with the same deletions.
    pub fn is(&self, meta: &SegmentMeta) -> bool {
        (self.reader.segment_id(), self.reader.delete_opstamp()) == (meta.id(), meta.delete_opstamp())
    }

    /// Whether it has documents of an account, deleted ones included.
    pub fn has(&self, account: AccountId) -> tantivy::Result<bool> {
        Ok(self.reader.inverted_index(self.columns.account)?.doc_freq(&self.columns.all_of(account))? > 0)
    }

    /// Adds the accounts that it [has](Self::has).
    pub fn accounts(&self, accounts: &mut BTreeSet<AccountId>) -> tantivy::Result<()> {
        let postings = self.reader.inverted_index(self.columns.account)?;
        let mut terms = postings.terms().stream()?;
        while let Some((term, _)) = terms.next() {
            accounts.extend(term.first_chunk().copied().map(|number| AccountId(u64::from_be_bytes(number))));
        }
        Ok(())
    }

    /// The progress of an account, if this segment records it.
    pub fn progress(&self, account: AccountId) -> tantivy::Result<Option<Progress>> {
        let keys = self.reader.inverted_index(self.columns.key)?;
        let Some(mut postings) = keys.read_postings(&self.columns.key(account, None), IndexRecordOption::Basic)? else {
            return Ok(None);
        };
        let documents = std::iter::successors(Some(postings.doc()), |_| Some(postings.advance()));
        let documents = documents.take_while(|document| *document != TERMINATED).collect();
        let Some(document) = self.alive(documents).next() else { return Ok(None) };
        let value = |name| self.reader.fast_fields().u64(name).map(|column| column.first(document));
        Ok(value("state")?.zip(value("covered")?).map(|(state, covered)| Progress { state, covered }))
    }

    /// Appends the Emails that have the words.
    pub fn words(&self, account: AccountId, condition: &Condition, emails: &mut Vec<u64>) {
        emails.extend(self.emails_of(self.with_words(account, condition)));
    }

    /// Appends the Emails that contain the string. It may begin and end within a token.
    pub fn string(&self, account: AccountId, string: &Substring, emails: &mut Vec<u64>) {
        let mut tokens = Vec::new();
        for_each_token(&string.bytes, |token| tokens.push(token));
        let pattern = |at: usize| (at as u32, Pattern::new(at > 0, tokens[at], at + 1 < tokens.len()));
        let patterns: Vec<_> = (0..tokens.len()).map(pattern).collect();

        let sections = string.scopes.iter().map(|scope| Section::strings(account, *scope));
        emails.extend(self.emails_of(self.with_sequence(sections, &patterns)));
    }

    /// Appends the Emails whose texts could not be read.
    pub fn unknown(&self, account: AccountId, emails: &mut Vec<u64>) {
        let patterns = [(0, Pattern::new(true, Section::UNKNOWN_TERM, true))];
        emails.extend(self.emails_of(self.with_sequence([Section::unknown(account)], &patterns)));
    }

    /// The numbered parts that have the words, each with its Email.
    pub fn parts(&self, account: AccountId, condition: &Condition) -> tantivy::Result<Vec<(u64, u64)>> {
        let parts = self.reader.fast_fields().u64("state")?;
        let documents = self.alive(self.with_words(account, condition));
        Ok(documents.filter_map(|document| self.emails.first(document).zip(parts.first(document))).collect())
    }

    fn with_words(&self, account: AccountId, condition: &Condition) -> Vec<DocId> {
        let words = &condition.phrase.words;
        let pattern = |at: usize| {
            let is_prefix = condition.phrase.is_open && at + 1 == words.len();
            (words[at].place as u32, Pattern::new(true, words[at].word.as_bytes(), !is_prefix))
        };
        let patterns: Vec<_> = (0..words.len()).map(pattern).collect();
        self.with_sequence(condition.fields().map(|field| Section::words(account, field)), &patterns)
    }

    fn with_sequence(&self, sections: impl IntoIterator<Item = Section>, patterns: &[(u32, Pattern)]) -> Vec<DocId> {
        let mut found = vec![false; self.reader.max_doc() as usize];
        for section in sections {
            mark_documents(&self.dictionary, section, patterns, &mut found);
        }
        (0..).zip(found).filter_map(|(document, is_found)| is_found.then_some(document)).collect()
    }

    fn alive(&self, documents: Vec<DocId>) -> impl Iterator<Item = DocId> {
        documents.into_iter().filter(|document| !self.reader.is_deleted(*document))
    }

    fn emails_of(&self, documents: Vec<DocId>) -> impl Iterator<Item = u64> {
        self.alive(documents).filter_map(|document| self.emails.first(document))
    }
}
