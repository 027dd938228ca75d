//! What mailboxes ask of the full-text index of this node, and the texts that it takes from messages.

use super::digests;
use super::source::MessageSource;
use cluster::Bodies;
use model::mailbox::changes::{self, Since};
use model::mailbox::email::EmailId;
use model::mailbox::lookup::{self, Email};
use model::{AccountId, ModSeq, Read, ReadError};
use protocols_base::mime::{Part, ReadAt, searched_texts, visit_files};
use protocols_base::store::Indexed;
use protocols_jmap::Documents;
use protocols_jmap::limits::jmap::INDEX_CHANGES_MAX;
use std::collections::BTreeSet;
use std::io;
use std::ops::ControlFlow;
use words::{Condition, Question, Texts};

/// The full-text index, which a node may have or not.
pub trait FullText: Send + Sync {
    /// The Emails of an account that answer a question; `None` when the index cannot help now. An account that it
    /// lacks is indexed in the background. Blocks.
    fn find(&self, account: AccountId, question: &Question) -> Option<Matches>;

    /// The parts of these Emails that have the words, if the index knows parts. Blocks.
    fn parts(&self, _account: AccountId, _condition: &Condition, _emails: &[EmailId]) -> Vec<(EmailId, u32)> {
        Vec::new()
    }

    /// The index whose bodies are the texts of attached documents, if those are searched.
    fn documents(&self) -> Option<&dyn FullText> {
        None
    }
}

/// What the index found.
pub struct Matches {
    /// Emails that were created up to this MODSEQ are indexed.
    pub covered: ModSeq,
    /// [`EmailId::short`] of those found, ascending.
    pub emails: Vec<u64>,
    /// The same of those whose texts could not be indexed.
    pub unread: Vec<u64>,
}

/// What the index knows about a question, in one state of the rows.
pub struct Answer {
    /// [`EmailId::short`] of the Emails found, ascending.
    found: Vec<u64>,
    /// The same of Emails that are not indexed, or not yet.
    unknown: BTreeSet<u64>,
    /// See [`Question::is_sufficient`].
    is_certain: bool,
}

impl Answer {
    /// [`EmailId::short`] of every Email for which the answer is not "no".
    pub fn possible(&self) -> impl Iterator<Item = u64> {
        self.found.iter().chain(&self.unknown).copied()
    }

    /// The answer for the Email with this [`EmailId::short`]; `None` if it has to be read.
    pub fn about(&self, email: u64) -> Option<bool> {
        let has = (!self.unknown.contains(&email)).then(|| self.found.binary_search(&email).is_ok());
        has.filter(|has| self.is_certain || !has)
    }

    /// The form that the protocols ask.
    pub fn into_indexed(self) -> Indexed {
        Box::new(move |email| self.about(email.short()))
    }
}

/// Feeds the texts of a message in which words are searched to `visit`, as [`searched_texts`] does. Blocks.
///
/// # Errors
/// When its bytes are not here and cannot be fetched now; `NotFound` when no node has them.
pub fn texts_of(bodies: &Bodies, email: &Email, visit: &mut dyn FnMut(Texts) -> ControlFlow<()>) -> io::Result<()> {
    let source = MessageSource::new(bodies, email.hash, email.size);
    searched_texts(&digests::make(&source)?, &mut &source, visit)
}

/// Takes a part's index in the message's structure, the part and its content. The parts of an encoded attached message
/// have no index.
type NumberedFileVisitor<'a> = dyn FnMut(Option<u32>, &Part, &mut dyn ReadAt) -> io::Result<ControlFlow<()>> + 'a;

/// Feeds the parts of a message that may be documents to `visit`, as [`visit_files`] does. Blocks.
///
/// # Errors
/// As [`texts_of`], and those of `visit`.
pub fn files_of(bodies: &Bodies, email: &Email, visit: &mut NumberedFileVisitor<'_>) -> io::Result<()> {
    let source = MessageSource::new(bodies, email.hash, email.size);
    let structure = digests::make(&source)?.structure;
    visit_files(&structure, &mut &source, &mut |part, content| {
        let index = structure.parts.iter().position(|known| std::ptr::eq(known, part));
        visit(index.map(|index| index as u32), part, content)
    })
}

/// What the index knows of an account in the state of these rows: Emails that came since the latest commit are read instead.
pub fn search(
    index: &dyn FullText,
    rows: &dyn Read,
    account: AccountId,
    question: &Question,
) -> Result<Option<Answer>, ReadError> {
    index.find(account, question).map_or(Ok(None), |found| answer(found, rows, account, question))
}

/// What the index of documents knows. However far it is behind, what it has found counts: a search cannot read
/// documents itself.
pub fn search_documents(index: &dyn FullText, rows: &dyn Read, account: AccountId, question: &Question) -> Documents {
    let nothing = || Matches { covered: 0, emails: Vec::new(), unread: Vec::new() };
    let found = index.find(account, question).unwrap_or_else(nothing);
    let emails = found.emails.clone();
    let has = move |email: EmailId| emails.binary_search(&email.short()).is_ok();
    match answer(found, rows, account, question) {
        Ok(Some(Answer { unknown, .. })) => {
            let lacks = move |email: EmailId| unknown.contains(&email.short());
            Documents { has: Box::new(has), lacks: Some(Box::new(lacks)) }
        }
        Ok(None) | Err(_) => Documents { has: Box::new(has), lacks: None },
    }
}

/// `None` if too many Emails are not indexed.
fn answer(
    found: Matches,
    rows: &dyn Read,
    account: AccountId,
    question: &Question,
) -> Result<Option<Answer>, ReadError> {
    let Some(states) = lookup::index(rows, account)? else { return Ok(None) };
    let later = if states.threads <= found.covered {
        // No Email was created since. However many flags have changed, they need not be read.
        Vec::new()
    } else {
        match changes::emails(rows, account, &Since::state(found.covered), INDEX_CHANGES_MAX)? {
            Some(later) if !later.has_more => later.created,
            _ => return Ok(None),
        }
    };
    let is_certain = question.is_sufficient();
    let unknown = later.into_iter().map(EmailId::short).chain(found.unread).collect();
    Ok(Some(Answer { found: found.emails, unknown, is_certain }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::Sample;
    use model::Flags;
    use model::mailbox::{MailboxCommand, Rules, StoreMode, view};

    /// An index that has followed the account up to this MODSEQ, and finds nothing.
    struct Covered(ModSeq);

    impl FullText for Covered {
        fn find(&self, _: AccountId, _: &Question) -> Option<Matches> {
            Some(Matches { covered: self.0, emails: Vec::new(), unread: Vec::new() })
        }
    }

    fn covering(sample: &Sample) -> Covered {
        Covered(lookup::index(sample.rows(), sample.account).unwrap().unwrap().emails)
    }

    /// How many Emails a search has to read.
    fn unindexed(sample: &Sample, index: &Covered) -> Option<usize> {
        let question = Question::String(words::Substring::new(&[words::Scope::Body], b"word").unwrap());
        search(index, sample.rows(), sample.account, &question).unwrap().map(|answer| answer.possible().count())
    }

    /// An index that has found this Email, and is far from done.
    struct Begun(EmailId);

    impl FullText for Begun {
        fn find(&self, _: AccountId, _: &Question) -> Option<Matches> {
            Some(Matches { covered: 0, emails: vec![self.0.short()], unread: Vec::new() })
        }
    }

    #[test]
    fn documents_that_are_indexed_are_found_while_others_are_not() {
        let mut sample = Sample::by(Rules::Format9);
        sample.append("INBOX", &["old"]);
        let mut ids = Vec::new();
        lookup::emails(sample.rows(), sample.account, &mut |email| ids.push(email.id)).unwrap();
        let question = Question::Words(Condition { field: None, phrase: words::Phrase::new("word", false) });
        let ask = |sample: &Sample, index: &dyn FullText| {
            let documents = search_documents(index, sample.rows(), sample.account, &question);
            ((documents.has)(ids[0]), documents.lacks.map(|lacks| lacks(ids[0])))
        };
        assert_eq!(ask(&sample, &covering(&sample)), (false, Some(false)));
        assert_eq!(ask(&sample, &Covered(0)), (false, Some(true)));
        (0..=INDEX_CHANGES_MAX).for_each(|number| sample.append("INBOX", &[&number.to_string()]));
        assert_eq!(ask(&sample, &Begun(ids[0])), (true, None));
    }

    #[test]
    fn new_emails_are_read_and_changes_of_flags_do_not_put_the_index_aside() {
        let mut sample = Sample::by(Rules::Format9);
        (0..=INDEX_CHANGES_MAX).for_each(|number| sample.append("INBOX", &[&number.to_string()]));
        let index = covering(&sample);
        sample.append("INBOX", &["new"]);
        assert_eq!(unindexed(&sample, &index), Some(1));

        let (index, account) = (covering(&sample), sample.account);
        let folder = view::folder_id(sample.rows(), account, "INBOX").unwrap().unwrap();
        let (uids, mode, flags) = ((1..=INDEX_CHANGES_MAX as u32 + 1).collect(), StoreMode::Add, Flags::SEEN);
        let (keywords, unchanged_since) = (Vec::new(), None);
        sample.apply(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since });
        assert!(covering(&sample).0 > index.0);
        assert_eq!(unindexed(&sample, &index), Some(0));
    }
}
