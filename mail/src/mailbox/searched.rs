//! What mailboxes ask of the full-text index of this node, and the texts that it takes from messages.

use super::digests;
use super::source::MessageSource;
use cluster::Bodies;
use model::mailbox::changes::{self, Since};
use model::mailbox::email::EmailId;
use model::mailbox::lookup::{self, Email};
use model::{AccountId, ModSeq, Read, ReadError};
use protocols::Indexed;
use protocols::limits::jmap::INDEX_CHANGES_MAX;
use protocols::mime::searched_texts;
use std::collections::BTreeSet;
use std::io;
use words::{Question, Texts};

/// The full-text index, which a node may have or not.
pub trait FullText: Send + Sync {
    /// The Emails of an account that answer a question; `None` when the index cannot help now. Blocks.
    fn find(&self, account: AccountId, question: &Question) -> Option<Matches>;
}

/// What the index found.
pub struct Matches {
    /// Emails that were created up to this MODSEQ are indexed.
    pub covered: ModSeq,
    /// [`EmailId::short`] of those found, ascending.
    pub emails: Vec<u64>,
}

/// What the index knows about a question, in one state of the rows.
pub struct Answer {
    /// [`EmailId::short`] of the Emails found, ascending.
    found: Vec<u64>,
    /// Emails that are not indexed yet.
    later: BTreeSet<EmailId>,
    /// A message with all parts of a string need not have the string.
    is_certain: bool,
}

impl Answer {
    /// [`EmailId::short`] of every Email for which the answer is not "no".
    pub fn possible(&self) -> impl Iterator<Item = u64> {
        self.found.iter().copied().chain(self.later.iter().map(|email| email.short()))
    }

    /// The form that the protocols ask.
    pub fn into_indexed(self) -> Indexed {
        Box::new(move |email| {
            let has = (!self.later.contains(&email)).then(|| self.found.binary_search(&email.short()).is_ok());
            has.filter(|has| self.is_certain || !has)
        })
    }
}

/// The texts of a message in which words are searched. Blocks.
///
/// # Errors
/// When its bytes are not here and cannot be fetched now; `NotFound` when no node has them.
pub fn texts_of(bodies: &Bodies, email: &Email) -> io::Result<Texts> {
    let source = MessageSource::new(bodies, email.hash, email.size);
    searched_texts(&digests::make(&source)?, &mut &source)
}

/// What the index knows of an account in the state of these rows: Emails that came since the latest commit are read instead.
pub fn search(
    index: &dyn FullText,
    rows: &dyn Read,
    account: AccountId,
    question: &Question,
) -> Result<Option<Answer>, ReadError> {
    let Some(found) = index.find(account, question) else { return Ok(None) };
    let Some(state) = lookup::index(rows, account)?.map(|index| index.emails) else { return Ok(None) };
    // The index may have followed later changes than these rows show.
    let since = Since::state(found.covered.min(state));
    let Some(later) = changes::emails(rows, account, &since, INDEX_CHANGES_MAX)?.filter(|later| !later.has_more) else {
        return Ok(None);
    };
    let is_certain = matches!(question, Question::Words(_));
    Ok(Some(Answer { found: found.emails, later: later.created.into_iter().collect(), is_certain }))
}
