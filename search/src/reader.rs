//! Answers which Emails have certain words, from the latest commit.

use crate::Error;
use crate::hits::Hits;
use crate::limits::{GRAMS_COMPARED_MAX, GRAMS_SEARCHED_MAX};
use crate::schema::{Columns, Progress};
use model::AccountId;
use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tantivy::query::{BooleanQuery, PhrasePrefixQuery, PhraseQuery, Query, TermQuery};
use tantivy::schema::{IndexRecordOption, Term};
use tantivy::{IndexReader, Searcher};
use words::{Condition, Field, Grams, Phrase, Question};

/// Searches the index. Clones share it. Every method blocks.
#[derive(Clone)]
pub struct Reader {
    reader: IndexReader,
    columns: Columns,
}

/// The Emails of an account that are as a search asks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// How far the account is indexed: of later Emails nothing is known.
    pub progress: Progress,
    /// Their [`model::mailbox::email::EmailId::short`], ascending.
    pub emails: Vec<u64>,
}

impl Found {
    /// How many there are.
    pub fn len(&self) -> usize {
        self.emails.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.emails.is_empty()
    }
}

impl Reader {
    pub(crate) fn new(reader: IndexReader, columns: Columns) -> Reader {
        Reader { reader, columns }
    }

    pub(crate) fn reload(&self) -> Result<(), Error> {
        Ok(self.reader.reload()?)
    }

    /// How far an account is indexed; `None` when nothing of it is.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub fn progress(&self, account: AccountId) -> Result<Option<Progress>, Error> {
        without_panic(|| self.progress_in(&self.reader.searcher(), account))
    }

    /// The Emails that answer a question; `None` when nothing of the account is indexed, or the string is too short.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub fn find(&self, account: AccountId, question: &Question) -> Result<Option<Found>, Error> {
        without_panic(|| {
            let searcher = self.reader.searcher();
            let Some(progress) = self.progress_in(&searcher, account)? else { return Ok(None) };
            let asked = match question {
                Question::Words(condition) if condition.phrase.words.is_empty() => {
                    return Ok(Some(Found { progress, emails: Vec::new() }));
                }
                Question::Words(condition) => self.words(condition),
                Question::Grams(grams) if grams.is_empty() => return Ok(None),
                Question::Grams(grams) => self.grams(&searcher, grams)?,
            };
            let query = BooleanQuery::intersection(vec![is(self.columns.all_of(account)), asked]);
            Ok(Some(Found { progress, emails: searcher.search(&query, &Hits("email"))? }))
        })
    }

    /// The accounts that have anything in the index.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub fn accounts(&self) -> Result<BTreeSet<AccountId>, Error> {
        without_panic(|| {
            let mut accounts = BTreeSet::new();
            for segment in self.reader.searcher().segment_readers() {
                let postings = segment.inverted_index(self.columns.account)?;
                let mut terms = postings.terms().stream()?;
                while let Some((term, _)) = terms.next() {
                    accounts.extend(term.first_chunk().copied().map(|number| AccountId(u64::from_be_bytes(number))));
                }
            }
            Ok(accounts)
        })
    }

    /// Reads the document that records the progress.
    fn progress_in(&self, searcher: &Searcher, account: AccountId) -> Result<Option<Progress>, Error> {
        let of_account = TermQuery::new(self.columns.key(account, None), IndexRecordOption::Basic);
        let one = |name| Ok::<_, Error>(searcher.search(&of_account, &Hits(name))?.last().copied());
        let (state, covered) = (one("state")?, one("covered")?);
        Ok(state.zip(covered).map(|(state, covered)| Progress { state, covered }))
    }

    fn words(&self, condition: &Condition) -> Box<dyn Query> {
        let anywhere = condition.fields().map(|field| self.phrase(field, &condition.phrase));
        Box::new(BooleanQuery::union(anywhere.collect()))
    }

    /// Of many sequences the rarest are enough.
    fn grams(&self, searcher: &Searcher, grams: &Grams) -> Result<Box<dyn Query>, Error> {
        let term = |character: char| Term::from_field_text(self.columns.grams, character.encode_utf8(&mut [0; 4]));
        let mut found = Vec::new();
        for term in grams.characters().take(GRAMS_COMPARED_MAX).map(term) {
            found.push((searcher.doc_freq(&term)?, term));
        }
        found.sort_unstable();
        let rarest = found.into_iter().take(GRAMS_SEARCHED_MAX).map(|(_, term)| is(term)).collect();
        let all: Box<dyn Query> = Box::new(BooleanQuery::intersection(rarest));
        Ok(Box::new(BooleanQuery::union(vec![all, is(term(words::anything()))])))
    }

    /// Built by hand: no text of a client is parsed by tantivy.
    fn phrase(&self, field: Field, phrase: &Phrase) -> Box<dyn Query> {
        let column = self.columns.text(field);
        let words = phrase.words.iter().map(|word| (word.place, Term::from_field_text(column, &word.word)));
        let mut words: Vec<(usize, Term)> = words.collect();
        match words.pop() {
            // With one word it is a range of the dictionary. With several it would need memory for as many words as it may find.
            Some((_, word)) if phrase.is_open => Box::new(PhrasePrefixQuery::new(vec![word])),
            Some((_, word)) if words.is_empty() => is(word),
            last => Box::new(PhraseQuery::new_with_offset(words.into_iter().chain(last).collect())),
        }
    }
}

fn is(term: Term) -> Box<dyn Query> {
    Box::new(TermQuery::new(term, IndexRecordOption::Basic))
}

/// tantivy trusts its files: damaged ones may make it panic, which is an error as any other here.
pub fn without_panic<T>(work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| Err(Error::Damaged("reading it panicked".to_owned())))
}
