//! Types of mailboxes and messages that the contract with the store, the snapshot, FETCH and SEARCH share. Plain data.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use model::mailbox::StoreMode;
pub use model::mailbox::row::{MessageState, SpecialUse};
pub use model::mailbox::sharing::Rights;
pub use model::{Flags, FolderId, ModSeq, Uid, UidSet};

/// Flags as the client named them: the folder may not have the keywords yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FlagNames {
    /// Only bits of [`Flags::SYSTEM`].
    pub system: Flags,
    /// Keywords as the client wrote them; to be matched case-insensitively, unique.
    pub keywords: Vec<String>,
}

/// Answer to `Request::Select`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Selected {
    /// The folder.
    pub folder: FolderId,
    /// RFC 9051 section 2.3.1.1.
    pub uidvalidity: u32,
    /// Greater than every UID the folder has ever had.
    pub uidnext: Uid,
    /// At least 1 and at least every modseq below.
    pub highest_modseq: ModSeq,
    /// Sorted by UID. Shared so that many sessions on one folder cost one copy until they diverge.
    pub messages: Arc<Vec<MessageState>>,
    /// Keyword `n` is flag bit `8 + n`. An empty name is a free place.
    pub keywords: Arc<Vec<String>>,
    /// What the user may do here.
    pub rights: Rights,
    /// `\Seen` is the user's alone: to change it does not change the mailbox (RFC 4314 section 5.2).
    pub has_own_seen: bool,
    /// The store has no quorum: the snapshot may be out of date, and the mailbox is read-only until the store answers
    /// `Request::Changes` again.
    pub stale: bool,
    /// When `since` was given and its UIDVALIDITY holds: what vanished after it; `None` when not asked or when the
    /// store no longer remembers that far back (the machine then derives it from the snapshot).
    pub vanished: Option<UidSet>,
}

/// Answer to `Request::Changes`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Changes {
    /// States with a modseq greater than asked, new messages too; sorted by UID.
    pub changed: Vec<MessageState>,
    /// Expunged since; may hold UIDs the session never saw.
    pub vanished: UidSet,
    /// Now.
    pub highest_modseq: ModSeq,
    /// Now.
    pub uidnext: Uid,
    /// The table when it differs from the one the session was last given.
    pub keywords: Option<Arc<Vec<String>>>,
}
