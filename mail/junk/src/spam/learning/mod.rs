//! Where samples come from: users' actions, trap addresses, existing mail, and files that an operator names.

mod backlog;
pub mod existing_mail;
mod folders;
pub mod kept_mail;
mod message;
mod purpose;
mod selection;
mod sent;
mod stored;
mod traps;
mod worker;

pub(super) use backlog::Backlog;
pub use purpose::Folders;
pub use selection::Candidate;
pub use stored::newest;

use crate::spam::FilterNode;
use crate::spam::Samples;
use cluster::ProposeError;
use cluster::runtime::JoinError;
use mail_core::delegation::Kinds;
use std::ops::AddAssign;
use std::sync::Arc;

/// Turns mail into samples. Clones share its backlog.
#[derive(Clone)]
pub struct Learner {
    pub(super) node: Arc<FilterNode>,
    pub(super) samples: Samples,
    pub(super) backlog: Backlog,
}

pub(super) fn add_kinds(kinds: &mut Kinds, learner: &Learner) {
    kinds.query::<folders::Select>();
    kinds.query::<worker::Reversals>();
    kinds.call::<stored::ReadStored>(learner);
    kinds.call::<sent::ReadRecipients>(learner);
}

/// What became of the messages that an operator named. Each is counted once, in the fields up to `unreadable`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Newly learned as spam.
    pub spam: u64,
    /// Newly learned as good mail.
    pub ham: u64,
    /// Already a sample, or a duplicate.
    pub known: u64,
    /// The account's own mail and drafts, and this server's notices.
    pub own: u64,
    /// Unread and filed by the filter itself, flagged `\Deleted`, or with a keyword that contradicts its folder.
    pub unconfirmed: u64,
    /// Beyond the limit for one account.
    pub older: u64,
    /// Its body could not be read.
    pub unreadable: u64,
    /// The folders that have good mail, new or known.
    pub folders: u64,
    /// Recipients of sent mail that were not known.
    pub correspondents: u64,
}

impl AddAssign for Counts {
    fn add_assign(&mut self, other: Counts) {
        self.spam += other.spam;
        self.ham += other.ham;
        self.known += other.known;
        self.own += other.own;
        self.unconfirmed += other.unconfirmed;
        self.older += other.older;
        self.unreadable += other.unreadable;
        self.folders += other.folders;
        self.correspondents += other.correspondents;
    }
}

/// Why learning failed. Repeating it does no harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LearnError {
    /// The setting `spam-filter` is off.
    #[error("the spam filter is off; switch it on with `mailnode settings set spam-filter true`")]
    Off,
    /// The bytes have no header.
    #[error("not a mail message: it has no From, Subject or Message-ID field")]
    NotAMessage,
    /// Messages could not be read, or samples not stored.
    #[error("the cluster cannot read the mail or store samples now; see `mailnode status` and try again")]
    Unavailable,
}

impl From<ProposeError> for LearnError {
    fn from(error: ProposeError) -> Self {
        tracing::warn!(%error, "failed to store spam samples");
        LearnError::Unavailable
    }
}

impl From<JoinError> for LearnError {
    fn from(error: JoinError) -> Self {
        tracing::warn!(%error, "failed to read messages for the spam filter");
        LearnError::Unavailable
    }
}
