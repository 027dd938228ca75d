//! Answers which Emails have certain words or strings, from the latest commit.

use crate::Error;
use crate::schema::{Columns, Progress};
use crate::segment::Segment;
use model::AccountId;
use model::mailbox::email::EmailId;
use parking_lot::RwLock;
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use tantivy::directory::META_LOCK;
use tantivy::{Directory, Index, TantivyError};
use words::{Condition, Question};

/// Searches the index. Clones share it. Every method blocks.
#[derive(Clone)]
pub struct Reader {
    index: Arc<Index>,
    columns: Columns,
    segments: Arc<RwLock<Arc<[Arc<Segment>]>>>,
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
    pub(crate) fn open(index: Index, columns: Columns) -> Result<Reader, Error> {
        let reader = Reader { index: Arc::new(index), columns, segments: Arc::default() };
        reader.reload().map(|()| reader)
    }

    /// Shows the latest commit. tantivy's own reader would not keep the files of [`crate::postings`] open.
    pub(crate) fn reload(&self) -> Result<(), Error> {
        without_panic(|| {
            // A merge deletes no files while this is held.
            let _lock = self.index.directory().acquire_lock(&META_LOCK).map_err(TantivyError::from)?;
            let known = self.segments();
            let open = |segment: &tantivy::Segment| match known.iter().find(|known| known.is(segment.meta())) {
                Some(known) => Ok(Arc::clone(known)),
                None => Segment::open(segment, self.columns).map(Arc::new),
            };
            let segments = self.index.searchable_segments()?.iter().map(open).collect::<tantivy::Result<_>>()?;
            *self.segments.write() = segments;
            Ok(())
        })
    }

    fn segments(&self) -> Arc<[Arc<Segment>]> {
        Arc::clone(&self.segments.read())
    }

    /// How far an account is indexed; `None` when nothing of it is.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub fn progress(&self, account: AccountId) -> Result<Option<Progress>, Error> {
        without_panic(|| progress_in(&self.segments(), account))
    }

    /// The Emails that answer a question; `None` when nothing of the account is indexed.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub fn find(&self, account: AccountId, question: &Question) -> Result<Option<Found>, Error> {
        without_panic(|| {
            let segments = self.segments();
            let Some(progress) = progress_in(&segments, account)? else { return Ok(None) };
            let mut found = Found { progress, ..Found::default() };
            for segment in segments.iter() {
                if segment.has(account)? {
                    match question {
                        Question::Words(condition) => segment.words(account, condition, &mut found.emails),
                        Question::String(string) => segment.string(account, string, &mut found.emails),
                    }
                    segment.unknown(account, &mut found.unread);
                }
            }
            for emails in [&mut found.emails, &mut found.unread] {
                emails.sort_unstable();
                emails.dedup();
            }
            Ok(Some(found))
        })
    }

    /// The [numbered parts](crate::Writer::add_part) of these Emails that have the words, in any order.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub fn parts(
        &self,
        account: AccountId,
        condition: &Condition,
        emails: &[EmailId],
    ) -> Result<Vec<(EmailId, u32)>, Error> {
        let wanted: BTreeMap<u64, EmailId> = emails.iter().map(|email| (email.short(), *email)).collect();
        without_panic(|| {
            let mut found = Vec::new();
            for segment in self.segments().iter() {
                if segment.has(account)? {
                    let parts = segment.parts(account, condition)?.into_iter();
                    found.extend(parts.filter_map(|(email, part)| Some((*wanted.get(&email)?, part as u32))));
                }
            }
            Ok(found)
        })
    }

    /// The accounts that have anything in the index.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub fn accounts(&self) -> Result<BTreeSet<AccountId>, Error> {
        without_panic(|| {
            let mut accounts = BTreeSet::new();
            self.segments().iter().try_for_each(|segment| segment.accounts(&mut accounts))?;
            Ok(accounts)
        })
    }
}

/// The small, recent segments come last.
fn progress_in(segments: &[Arc<Segment>], account: AccountId) -> Result<Option<Progress>, Error> {
    Ok(segments.iter().rev().find_map(|segment| segment.progress(account).transpose()).transpose()?)
}

/// tantivy trusts its files: damaged ones may make it panic, which is an error as any other here.
pub fn without_panic<T>(work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| Err(Error::Damaged("the index reader panicked".to_owned())))
}
