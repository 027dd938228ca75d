//! What the mail stores of all protocols have in common: their errors, and the answers of the full-text index.

use model::directory::quota::Quota;
use model::mailbox::email::EmailId;
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// Different texts of limits that are kept for the life of the process; several times as many as the code has.
const LIMIT_TEXTS_MAX: usize = 256;

/// Whether an Email is as asked; `None` when only its text can say.
pub type Indexed = Box<dyn Fn(EmailId) -> Option<bool> + Send + Sync>;

/// A limit with its value, as a refusal names it to an IMAP, POP3 or ManageSieve client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("Limit exceeded: at most {max} {what}")]
pub struct Limit {
    max: u64,
    what: &'static str,
}

impl Limit {
    /// `what` follows the number, in ASCII without quotes: "keywords in a mailbox".
    pub fn new(max: impl TryInto<u64>, what: &'static str) -> Self {
        Self { max: max.try_into().unwrap_or(u64::MAX), what }
    }
}

impl serde::Serialize for Limit {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serde::Serialize::serialize(&(self.max, self.what), serializer)
    }
}

/// For refusals of other nodes. Each text is kept once, so that errors stay `Copy`.
impl<'de> serde::Deserialize<'de> for Limit {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        static TEXTS: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
        let (max, text): (u64, String) = serde::Deserialize::deserialize(deserializer)?;
        let mut texts = TEXTS.lock().unwrap_or_else(PoisonError::into_inner);
        let what: &'static str = match texts.get(text.as_str()).copied() {
            Some(known) => known,
            None if texts.len() < LIMIT_TEXTS_MAX => text.leak(),
            None => return Ok(Limit { max, what: "items" }),
        };
        texts.insert(what);
        Ok(Limit { max, what })
    }
}

/// Why the store refused. Each has its response code in IMAP (RFC 5530).
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error, serde::Serialize, serde::Deserialize)]
pub enum StoreError {
    /// No such mailbox.
    #[error("mailbox does not exist")]
    NonExistent,
    /// The name is taken.
    #[error("mailbox already exists")]
    AlreadyExists,
    /// The account is full.
    #[error("quota exceeded")]
    OverQuota,
    /// A bound on counts (folders, keywords, messages).
    #[error("limit reached")]
    Limit,
    /// [`Self::Limit`], when it is known which one.
    #[error(transparent)]
    Exceeded(#[from] Limit),
    /// [`Self::OverQuota`] with the account's quota.
    #[error("quota exceeded")]
    QuotaExceeded(Quota),
    /// The mailbox exists, but the user who opened it may no longer read it.
    #[error("access revoked")]
    AccessRevoked,
    /// The message is greater than the store takes.
    #[error("message too big")]
    TooBig,
    /// Not possible with this mailbox or name (deleting INBOX, a bad name).
    #[error("operation not possible")]
    Cannot,
    /// The account may not.
    #[error("not permitted")]
    NotPermitted,
    /// An administrator has disabled the account.
    #[error("account disabled")]
    Disabled,
    /// The account's own password is not for programs, because it has a second factor.
    #[error("app password needed")]
    AppPassword,
    /// The special use is not supported or already given (RFC 6154 section 3).
    #[error("special use not possible")]
    UseAttribute,
    /// The server's disk is full; nothing was changed.
    #[error("disk full")]
    DiskFull,
    /// A name would be longer than a name can be.
    #[error("mailbox name too long")]
    NameTooLong,
    /// Messages that the request names do not exist any more.
    #[error("messages no longer exist")]
    Gone,
    /// The account is not in the state that the request names (`ifInState` of JMAP).
    #[error("the account has changed")]
    Stale,
    /// No answer in time. Nothing was changed.
    #[error("temporarily unavailable")]
    Unavailable,
    /// The store has no quorum: it shows what it has and takes no changes (I10).
    #[error("no quorum")]
    NoQuorum,
    /// A defect on the server's side.
    #[error("internal error")]
    Internal,
    /// The change may have been made, or may yet be (I8).
    #[error("the outcome is unknown")]
    Unknown,
    /// A part of the change was made, and the rest has failed.
    #[error("carried out only in part")]
    Incomplete,
}

impl StoreError {
    /// What this error means for a request that has changed something already.
    pub fn after_a_change(self) -> StoreError {
        if self == StoreError::Unknown { self } else { StoreError::Incomplete }
    }

    /// Whether the same request may succeed when the cluster is well again.
    pub fn is_temporary(self) -> bool {
        matches!(self, StoreError::Unavailable | StoreError::NoQuorum | StoreError::Unknown)
    }
}
