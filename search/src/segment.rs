//! Searches one segment.

use crate::grams::GramFile;
use crate::phrase::{self, Terms};
use crate::schema::{Columns, Progress};
use crate::tokens::of_account;
use model::AccountId;
use std::collections::BTreeSet;
use tantivy::columnar::Column;
use tantivy::index::SegmentMeta;
use tantivy::schema::Term;
use tantivy::{DocId, SegmentReader};
use words::Condition;

/// An open segment. It stays readable when a merge deletes its files.
pub struct Segment {
    reader: SegmentReader,
    columns: Columns,
    grams: GramFile,
    emails: Column<u64>,
}

impl Segment {
    /// Maps its files.
    pub fn open(segment: &tantivy::Segment, columns: Columns) -> tantivy::Result<Segment> {
        let reader = SegmentReader::open(segment)?;
        Ok(Segment { grams: GramFile::open(&reader)?, emails: reader.fast_fields().u64("email")?, reader, columns })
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
        let documents = phrase::exactly(&self.reader, vec![(0, self.columns.key(account, None))])?;
        let Some(document) = self.alive(documents).next() else { return Ok(None) };
        let value = |name| self.reader.fast_fields().u64(name).map(|column| column.first(document));
        Ok(value("state")?.zip(value("covered")?).map(|(state, covered)| Progress { state, covered }))
    }

    /// Appends the Emails that have the words.
    pub fn words(&self, account: AccountId, condition: &Condition, emails: &mut Vec<u64>) -> tantivy::Result<()> {
        emails.extend(self.emails_of(self.with_words(account, condition)?));
        Ok(())
    }

    /// The numbered parts that have the words, each with its Email.
    pub fn parts(&self, account: AccountId, condition: &Condition) -> tantivy::Result<Vec<(u64, u64)>> {
        let parts = self.reader.fast_fields().u64("state")?;
        let documents = self.alive(self.with_words(account, condition)?);
        Ok(documents.filter_map(|document| self.emails.first(document).zip(parts.first(document))).collect())
    }

    /// Queries are built by hand: no text of a client is parsed by tantivy.
    fn with_words(&self, account: AccountId, condition: &Condition) -> tantivy::Result<Vec<DocId>> {
        let (phrase, mut documents) = (&condition.phrase, Vec::new());
        for field in condition.fields().filter(|_| !phrase.words.is_empty()) {
            let term = |word: &str| Term::from_field_text(self.columns.text(field), &of_account(account, word));
            let terms: Terms = phrase.words.iter().map(|word| (word.place, term(&word.word))).collect();
            let find = if phrase.is_open { phrase::with_prefix } else { phrase::exactly };
            documents.extend(find(&self.reader, terms)?);
        }
        Ok(documents)
    }

    /// Appends at least the Emails that have all of these grams.
    pub fn grams(&self, account: AccountId, grams: &[u32], emails: &mut Vec<u64>) -> tantivy::Result<()> {
        if let Some(lists) = self.grams.rarest(grams) {
            let mut documents = phrase::exactly(&self.reader, vec![(0, self.columns.all_of(account))])?;
            lists.into_iter().for_each(|list| list.intersect(&mut documents));
            emails.extend(self.emails_of(documents));
        }
        Ok(())
    }

    fn alive(&self, documents: Vec<DocId>) -> impl Iterator<Item = DocId> {
        documents.into_iter().filter(|document| !self.reader.is_deleted(*document))
    }

    fn emails_of(&self, documents: Vec<DocId>) -> impl Iterator<Item = u64> {
        self.alive(documents).filter_map(|document| self.emails.first(document))
    }
}
