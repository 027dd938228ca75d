//! SEARCH: the compiled program, the part decided from the snapshot alone, and the pure test of one message.
//! Opens no file and knows no clock: both are arguments.

mod compile;
mod packed;
mod test;

use std::fmt;
use std::sync::{Arc, OnceLock};

pub use compile::compile;
pub use test::{Sifted, decide, decide_email, matches, sift};

use super::parser::search::{DateKind, DateOrder};
use super::types::UidSet;
use super::types::{Flags, FolderId, MessageState, ModSeq};
use model::mailbox::email::{EmailId, Location};
use protocols_base::mime::{AddressField, Needle, TextScope};
use protocols_base::store::Indexed;
use serde::{Deserialize, Serialize};
use words::Question;

/// What a driver has to look up before it can test a candidate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchNeeds {
    /// Internal date, size, EMAILID, save date: the message's own record.
    pub record: bool,
    /// `MessageFacts::thread_id`.
    pub thread: bool,
    /// `MessageFacts::envelope` and `sent_date`.
    pub envelope: bool,
    /// `MessageFacts::structure`.
    pub structure: bool,
    /// The bytes of the message may be read.
    pub body: bool,
}

/// A batch of candidates: the snapshot alone could not decide about them.
#[derive(Clone, Debug)]
pub struct SearchPlan {
    /// Where they are.
    pub folder: FolderId,
    /// The program; shared between batches.
    pub program: Arc<SearchProgram>,
    /// Sorted by UID, at most `SEARCH_BATCH_MESSAGES`.
    pub candidates: Vec<MessageState>,
}

/// A compiled search program.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SearchProgram {
    /// What its keys cost.
    pub needs: SearchNeeds,
    /// The client asked for MODSEQ, so the response tells the greatest (RFC 7162 section 3.1.5).
    pub asks_modseq: bool,
    /// How many keys it has.
    pub keys: usize,
    /// What the full-text index of the store, if it has one, may answer about messages.
    pub questions: Vec<Question>,
    /// Its answers. Another node asks its own index.
    #[serde(skip)]
    pub answers: Answers,
    pub(super) key: Key,
    /// What BODY and TEXT look for, together in one pass.
    pub(super) texts: Vec<(TextScope, Needle)>,
}

impl SearchProgram {
    /// The same without questions to the full-text index.
    pub fn without_index(self) -> Self {
        Self { questions: Vec::new(), ..self }
    }
}

/// What the full-text index answers to each of [`SearchProgram::questions`]: the store asks it before the first batch of
/// candidates and keeps the answers for all. They are about all messages of the account's state then.
#[derive(Clone, Default)]
pub struct Answers(Arc<OnceLock<Answered>>);

struct Answered {
    answers: Vec<Option<Indexed>>,
    shortlist: Option<Vec<Listed>>,
}

/// The answer to one question for the message in one place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Listed {
    /// Where the message is.
    pub place: Location,
    /// Which of [`SearchProgram::questions`].
    pub question: usize,
    /// `None` if the message has to be read.
    pub answer: Option<bool>,
}

impl Answers {
    /// Whether [`Self::set`] was called.
    pub fn are_there(&self) -> bool {
        self.0.get().is_some()
    }

    /// Keeps the answers, in the order of the questions; none where the index cannot help. `shortlist` is ascending, and has
    /// every answer that is not "no".
    pub fn set(&self, answers: Vec<Option<Indexed>>, shortlist: Option<Vec<Listed>>) {
        // A second search of the same program has the same answers.
        let _ = self.0.set(Answered { answers, shortlist });
    }

    /// Whether there is any help.
    pub fn any(&self) -> bool {
        self.0.get().is_some_and(|answered| answered.answers.iter().any(Option::is_some))
    }

    fn about(&self, question: usize, email: EmailId) -> Option<bool> {
        self.to(question)?(email)
    }

    fn to(&self, question: usize) -> Option<&Indexed> {
        self.0.get()?.answers.get(question)?.as_ref()
    }

    fn shortlist(&self) -> Option<&[Listed]> {
        self.0.get()?.shortlist.as_deref()
    }
}

impl fmt::Debug for Answers {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Answers({})", self.0.get().map_or(0, |answered| answered.answers.len()))
    }
}

/// A key whose names and numbers are resolved against one snapshot.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Key {
    Constant(bool),
    /// The cheaper ones first.
    And(Vec<Key>),
    /// The cheaper ones first.
    Or(Vec<Key>),
    Not(Box<Key>),
    Uids(UidSet),
    Flag(Flags),
    ModSeq(ModSeq),
    Larger(u64),
    Smaller(u64),
    Date(DateKind, DateOrder, i64),
    Younger(u32),
    Older(u32),
    EmailId(String),
    ThreadId(String),
    Address(AddressField, Needle),
    Subject(Needle),
    MessageId(Needle),
    InReplyTo(Needle),
    Header(String, Needle),
    /// BODY or TEXT: which of [`SearchProgram::texts`].
    Text(usize),
    /// Words of a FUZZY search.
    Words(words::Condition),
    /// A key about which the full-text index may know: which of [`SearchProgram::questions`].
    Asked(usize, Box<Key>),
}
