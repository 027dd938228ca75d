//! Answers which Emails have certain words, from the latest commit.

use crate::Error;
use crate::hits::Hits;
use crate::limits::{GRAMS_COMPARED_MAX, GRAMS_SEARCHED_MAX};
use crate::prefix::{self, Terms};
use crate::schema::{Columns, Progress};
use crate::tokens::of_account;
use model::AccountId;
use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tantivy::query::{BooleanQuery, Query, TermQuery};
use tantivy::schema::{IndexRecordOption, Term};
use tantivy::{IndexReader, Searcher};
use words::{Condition, Grams, Question};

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
    /// The same of Emails whose texts could not be indexed: they have to be read.
    pub unread: Vec<u64>,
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
            let emails = match question {
                Question::Words(condition) => self.words(&searcher, account, condition)?,
                Question::Grams(grams) if grams.is_empty() => return Ok(None),
                Question::Grams(grams) => self.grams(&searcher, account, grams)?,
            };
            Ok(Some(Found { progress, emails, unread: self.unread(&searcher, account)? }))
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

    /// Queries are built by hand: no text of a client is parsed by tantivy.
    fn words(&self, searcher: &Searcher, account: AccountId, condition: &Condition) -> Result<Vec<u64>, Error> {
        let phrase = &condition.phrase;
        if phrase.words.is_empty() {
            return Ok(Vec::new());
        }
        let in_fields = condition.fields().map(|field| {
            let term = |word: &str| Term::from_field_text(self.columns.text(field), &of_account(account, word));
            phrase.words.iter().map(|word| (word.place, term(&word.word))).collect::<Terms>()
        });
        if !phrase.is_open {
            let anywhere = BooleanQuery::union(in_fields.map(prefix::exactly).collect());
            return Ok(searcher.search(&anywhere, &Hits("email"))?);
        }
        let mut emails = Vec::new();
        for terms in in_fields {
            prefix::find(searcher, &terms, &mut emails)?;
        }
        emails.sort_unstable();
        emails.dedup();
        Ok(emails)
    }

    /// Of many sequences the rarest are enough.
    fn grams(&self, searcher: &Searcher, account: AccountId, grams: &Grams) -> Result<Vec<u64>, Error> {
        let mut found = Vec::new();
        for term in grams.characters().take(GRAMS_COMPARED_MAX).map(|gram| self.gram(gram)) {
            found.push((searcher.doc_freq(&term)?, term));
        }
        found.sort_unstable();
        self.with_all(searcher, account, found.into_iter().take(GRAMS_SEARCHED_MAX).map(|(_, term)| term))
    }

    fn unread(&self, searcher: &Searcher, account: AccountId) -> Result<Vec<u64>, Error> {
        let term = self.gram(words::anything());
        if searcher.doc_freq(&term)? == 0 { Ok(Vec::new()) } else { self.with_all(searcher, account, [term]) }
    }

    /// The Emails of an account that have all of these terms.
    fn with_all(
        &self,
        searcher: &Searcher,
        account: AccountId,
        terms: impl IntoIterator<Item = Term>,
    ) -> Result<Vec<u64>, Error> {
        let all = terms.into_iter().chain([self.columns.all_of(account)]).map(is).collect();
        Ok(searcher.search(&BooleanQuery::intersection(all), &Hits("email"))?)
    }

    fn gram(&self, character: char) -> Term {
        Term::from_field_text(self.columns.grams, character.encode_utf8(&mut [0; 4]))
    }
}

fn is(term: Term) -> Box<dyn Query> {
    Box::new(TermQuery::new(term, IndexRecordOption::Basic))
}

/// tantivy trusts its files: damaged ones may make it panic, which is an error as any other here.
pub fn without_panic<T>(work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| Err(Error::Damaged("the index reader panicked".to_owned())))
}
