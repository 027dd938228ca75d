//! The contract between the IMAP machine and whatever holds the mailboxes: requests out, replies in, as plain data.
//! The machine has at most one [`Request`] outstanding; the driver answers it with `Session::reply`. Nothing here
//! knows how mailboxes are kept. Mailbox names are decoded UTF-8 with `/` between levels, `INBOX` in capitals.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::fetch::{FetchPlan, Section};
use super::order::{OrderPlan, Ordered};
pub use super::parser::url_auth::{Access, AuthorizedUrl};
use super::search::SearchPlan;
pub use super::types::{
    Changes, FlagNames, Flags, FolderId, MessageState, ModSeq, Rights, Selected, SpecialUse, StoreMode, Uid, UidSet,
};
pub use protocols_base::store::{Limit, StoreError};

/// One request to the store. Answer each with the [`Reply`] its comment names, or with a [`StoreError`].
#[derive(Clone, Debug)]
pub enum Request {
    /// A SASL exchange or LOGIN has proven who the client is: open the account. → [`Reply::Done`].
    /// [`StoreError::NotPermitted`] when `username` may not act as `authzid`.
    OpenAccount {
        /// Whose password was proven.
        username: String,
        /// On whose mailboxes to work; `None`: the user's own.
        authzid: Option<String>,
    },
    /// The client gives up its login: forget the account, the selected folder and everything of the session. → [`Reply::Done`].
    CloseAccount,
    /// Open a folder and take its snapshot. → [`Reply::Selected`]. From then on the driver tells `mailbox_changed`
    /// after every change that the snapshot does not hold.
    Select {
        /// The folder's name.
        name: String,
        /// `EXAMINE`: the session will not write.
        read_only: bool,
        /// QRESYNC: also list what vanished since this modseq, if this UIDVALIDITY still holds (RFC 7162 section 3.2.5).
        since: Option<(u32, ModSeq)>,
    },
    /// Take the snapshot of a folder that is not selected by it. → [`Reply::Selected`].
    Peek {
        /// The folder's name.
        name: String,
    },
    /// The session left the folder: stop telling `mailbox_changed` for it. → [`Reply::Done`].
    Deselect {
        /// The folder.
        folder: FolderId,
    },
    /// What changed in a folder since `since`. → [`Reply::Changes`].
    Changes {
        /// The folder.
        folder: FolderId,
        /// The `highest_modseq` of the last `Selected` or `Changes`.
        since: ModSeq,
        /// The same command has just made a [`Request::Store`] there: changes up to that one are enough.
        after_store: bool,
    },
    /// UIDs expunged since `since`. → [`Reply::Vanished`].
    Vanished {
        /// The folder.
        folder: FolderId,
        /// All expunges with a greater modseq are wanted.
        since: ModSeq,
    },
    /// What changed in the account since `since`. → [`Reply::AccountChanges`]. `None`: everything; from then on the driver tells
    /// `account_changed` after every change.
    AccountChanges {
        /// `modseq` of the last [`AccountChanges`].
        since: Option<ModSeq>,
        /// Whether changes of metadata are wanted.
        metadata: bool,
        /// Whether the names and counts of mailboxes that others share with the user are wanted.
        shared: bool,
    },
    /// Stop telling `account_changed`. → [`Reply::Done`].
    ForgetAccountChanges,
    /// All mailboxes of the account, and subscribed names without mailbox. → [`Reply::Mailboxes`].
    List,
    /// Counts of mailboxes by name. → [`Reply::Statuses`], in the same order.
    Status {
        /// Existing or not.
        names: Vec<String>,
        /// Which counts cost extra; those not wanted may be 0.
        want: StatusWant,
    },
    /// What clients noted about a mailbox. → [`Reply::Metadata`].
    Metadata {
        /// `None`: the server.
        mailbox: Option<String>,
    },
    /// Some entries of several mailboxes. → [`Reply::MetadataOf`], in the same order.
    MetadataOf {
        /// Existing or not.
        mailboxes: Vec<String>,
        /// Names in lower case.
        entries: Vec<String>,
    },
    /// Change that, all entries or none. → [`Reply::Done`]; [`StoreError::Exceeded`] when there would be too many.
    SetMetadata {
        /// `None`: the server.
        mailbox: Option<String>,
        /// Entries with their new values; `None` removes one.
        entries: Vec<(String, Option<Vec<u8>>)>,
    },
    /// Let others use a URL that has no token yet (RFC 4467). → [`Reply::UrlAuthorized`]. [`StoreError::NotPermitted`] unless it names
    /// a mailbox of the account.
    AuthorizeUrl(Box<AuthorizedUrl>),
    /// What such a URL names, in any account. → [`Reply::UrlData`].
    FetchUrl(Box<AuthorizedUrl>),
    /// Make the URLs of a mailbox worthless. → [`Reply::Done`].
    ResetUrlKeys {
        /// `None`: of all.
        mailbox: Option<String>,
    },
    /// What the account may store, and what it does. → [`Reply::Quota`].
    Quota,
    /// Change that. → [`Reply::Done`]; [`StoreError::NotPermitted`] unless the account may administer.
    SetQuota {
        /// Bytes of all messages; `None`: without limit.
        bytes: Option<u64>,
        /// Their number.
        messages: Option<u64>,
    },
    /// Create a mailbox and its missing parents. → [`Reply::Created`].
    Create {
        /// Without trailing `/`.
        name: String,
        /// RFC 6154 section 3.
        special_use: Option<SpecialUse>,
    },
    /// Delete a mailbox; children stay (RFC 9051 section 6.3.5). → [`Reply::Done`].
    Delete {
        /// The mailbox.
        name: String,
    },
    /// Rename a mailbox and its children; renaming INBOX moves its messages into a new mailbox (RFC 9051 section 6.3.6). → [`Reply::Done`].
    Rename {
        /// Old name.
        from: String,
        /// New name.
        to: String,
    },
    /// Add or remove a subscription; the mailbox need not exist. → [`Reply::Done`].
    Subscribe {
        /// The name.
        name: String,
        /// False: unsubscribe.
        subscribed: bool,
    },
    /// Start to append one message; its bytes follow as `Output::AppendChunk`, then `Output::AppendEnd`. May come
    /// several times before [`Request::AppendCommit`] (RFC 3502). → [`Reply::Done`], or the error that makes the
    /// machine refuse the message before it is sent.
    AppendStart {
        /// Target; the same for all messages until the commit.
        mailbox: String,
        /// Flags of the new message.
        flags: FlagNames,
        /// Seconds since 1970 UTC; `None`: now.
        internaldate: Option<i64>,
        /// Bytes that will follow; 0 when the message comes in parts.
        size_bytes: u64,
        /// The message that REPLACE expunges afterwards: it does not count against the quota (RFC 8508 section 3.4).
        replaces: Option<(FolderId, Uid)>,
    },
    /// Add a part of a stored message to the message begun, unchanged (RFC 4469 section 3). → [`Reply::PartAppended`].
    /// [`StoreError::NonExistent`], [`StoreError::Gone`] or [`StoreError::Cannot`] when there is no such mailbox, message or part.
    AppendPart(Box<PartSource>),
    /// Store all messages appended since the last commit or abort, or none of them. → [`Reply::Appended`].
    AppendCommit {
        /// Target.
        mailbox: String,
    },
    /// Change flags. → [`Reply::Stored`].
    Store {
        /// The folder.
        folder: FolderId,
        /// Messages; UIDs in the ranges that do not exist are passed over.
        uids: UidSet,
        /// How.
        action: StoreMode,
        /// Which flags; an unknown keyword joins the folder's table unless the action is `Remove`.
        flags: FlagNames,
        /// Messages with a greater modseq are left alone and reported as modified (RFC 7162 section 3.1.3).
        unchanged_since: Option<ModSeq>,
    },
    /// Copy messages, all or none. → [`Reply::Copied`].
    Copy {
        /// Source.
        folder: FolderId,
        /// Messages, each by its UID.
        uids: UidSet,
        /// What becomes of those that do not exist any more: with [`Absent::Refused`] the answer is [`StoreError::Gone`].
        absent: Absent,
        /// Target mailbox; [`StoreError::NonExistent`] becomes `[TRYCREATE]`.
        to: String,
    },
    /// Move messages (RFC 6851). → [`Reply::Copied`].
    Move {
        /// Source.
        folder: FolderId,
        /// Messages, each by its UID.
        uids: UidSet,
        /// As for [`Request::Copy`].
        absent: Absent,
        /// Target mailbox.
        to: String,
    },
    /// Remove the messages among `uids` that carry `\Deleted`. → [`Reply::Done`].
    Expunge {
        /// The folder.
        folder: FolderId,
        /// Candidates.
        uids: UidSet,
    },
    /// Render messages straight onto the connection with `fetch::render`, in the plan's order. → [`Reply::Fetched`].
    Fetch(Arc<FetchPlan>),
    /// Test the plan's candidates with `search::matches`. → [`Reply::Matched`].
    Search(Arc<SearchPlan>),
    /// Put messages in order with `order::Collector`; those that do not exist any more are left out. → [`Reply::Ordered`].
    Order(Arc<OrderPlan>),
    /// About access control lists (RFC 4314).
    Acl {
        /// The mailbox.
        mailbox: String,
        /// What about it.
        action: AclAction,
    },
}

/// What a client asks of an access control list. Identifiers are as the client wrote them, not empty;
/// [`StoreError::Cannot`] when an identifier names nobody or its rights cannot be so.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AclAction {
    /// The user's own rights. → [`Reply::Rights`].
    Mine,
    /// All entries. → [`Reply::Acl`].
    Get,
    /// The rights that an identifier has in any case. → [`Reply::Rights`].
    Required(String),
    /// Change the rights of an identifier. → [`Reply::Done`].
    Set {
        /// Whose.
        identifier: String,
        /// Whether these rights replace the others, join or leave them.
        mode: StoreMode,
        /// Which.
        rights: Rights,
    },
}

/// A part of a message that is copied into another one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartSource {
    /// Where the message is.
    pub folder: PartFolder,
    /// Which.
    pub uid: Uid,
    /// What of it.
    pub section: Section,
    /// Offset and count of the octets wanted.
    pub partial: Option<(u64, u64)>,
    /// [`StoreError::TooBig`] when the part is larger.
    pub bytes_max: u64,
}

/// The folder of a message that is copied in part.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PartFolder {
    /// The selected one.
    Id(FolderId),
    /// Another one, or the same.
    Named {
        /// Its name.
        name: String,
        /// What its UIDVALIDITY must be.
        uidvalidity: Option<u32>,
    },
}

/// What a COPY or MOVE does about messages that do not exist any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Absent {
    /// Nothing is copied (RFC 2180 section 4.4.1): the client named them by sequence number, so it still knows them.
    Refused,
    /// They are passed over (RFC 9051 section 6.4.9).
    PassedOver,
}

/// Which status items need work beyond the folder's own record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusWant {
    /// `UNSEEN`.
    pub unseen: bool,
    /// `DELETED`.
    pub deleted: bool,
    /// `DELETED-STORAGE`, which costs a look at each message.
    pub deleted_storage: bool,
    /// `SIZE`.
    pub size: bool,
}

/// Answers of the store.
#[derive(Clone, Debug)]
pub enum Reply {
    /// It is done and durable (I1).
    Done,
    /// The snapshot.
    Selected(Box<Selected>),
    /// The difference.
    Changes(Box<Changes>),
    /// UIDs expunged; `None` when the store no longer remembers that far back.
    Vanished(Option<UidSet>),
    /// The difference.
    AccountChanges(Box<AccountChanges>),
    /// In any order.
    Mailboxes(Vec<MailboxInfo>),
    /// `None` where the mailbox does not exist.
    Statuses(Vec<Option<MailboxStatus>>),
    /// All entries.
    Metadata(Metadata),
    /// `None` where the mailbox does not exist; entries without a value are missing.
    MetadataOf(Vec<Option<Metadata>>),
    /// The URL with its token.
    UrlAuthorized(String),
    /// `None` when the URL is not valid, or not for this user.
    UrlData(Option<Vec<u8>>),
    /// Limits of the account.
    Quota(Quotas),
    /// The new mailbox.
    Created {
        /// Its id, printed as MAILBOXID (RFC 8474).
        folder: FolderId,
    },
    /// The part is in the message.
    PartAppended {
        /// Its length in bytes.
        size_bytes: u64,
    },
    /// Where the appended messages went.
    Appended {
        /// Of the target.
        uidvalidity: u32,
        /// One per message, in the order of appending.
        uids: Vec<Uid>,
    },
    /// New states after STORE.
    Stored(Stored),
    /// Pairs for COPYUID.
    Copied(Copied),
    /// The messages were rendered.
    Fetched(Fetched),
    /// UIDs of the matching candidates, sorted.
    Matched(Vec<Uid>),
    /// The messages in order.
    Ordered(Ordered),
    /// Rights in a mailbox.
    Rights(Rights),
    /// Identifiers with their rights, the owner first.
    Acl(Vec<(String, Rights)>),
}

/// One line of [`Reply::Mailboxes`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailboxInfo {
    /// Decoded, `/` between levels.
    pub name: String,
    /// `None`: there is no mailbox, only a subscription (`\NonExistent`) or, with `no_select`, a name.
    pub folder: Option<FolderId>,
    /// In the subscription list.
    pub subscribed: bool,
    /// Cannot be selected: it only holds children, or held them once (`\Noselect`).
    pub no_select: bool,
    /// RFC 6154.
    pub special_use: Option<SpecialUse>,
    /// What the user may do there.
    pub rights: Rights,
}

impl MailboxInfo {
    /// Stands for a name of another account that cannot be read now, and for all below it.
    pub fn unavailable(name: String) -> Self {
        Self { name, folder: None, subscribed: false, no_select: true, special_use: None, rights: Rights::NONE }
    }

    /// Whether it is [`Self::unavailable`].
    pub fn is_unavailable(&self) -> bool {
        self.folder.is_none() && self.no_select && self.rights == Rights::NONE
    }

    /// Whether it is a mailbox that the user may list but not read.
    pub fn is_unreadable(&self) -> bool {
        self.folder.is_some() && !self.rights.contains(Rights::READ)
    }
}

/// Values by the names of their entries, which are in lower case (RFC 5464 section 3.2).
pub type Metadata = BTreeMap<String, Vec<u8>>;

/// Answer to [`Request::Quota`]; `None`: without limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quotas {
    /// Bytes of all messages.
    pub storage: Option<Limited>,
    /// Their number.
    pub messages: Option<Limited>,
    /// The number of mailboxes.
    pub mailboxes: Limited,
}

/// Something that is limited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limited {
    /// What there is of it.
    pub used: u64,
    /// The most that there may be.
    pub limit: u64,
}

/// Answer to [`Request::AccountChanges`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct AccountChanges {
    /// Changes up to here are in it; 0 when the store cannot tell, and then `counts` has all mailboxes.
    pub modseq: ModSeq,
    /// Counts of mailboxes whose messages may have changed, in any order.
    pub counts: Vec<MailboxStatus>,
    /// All mailboxes, if names or subscriptions may have changed.
    pub mailboxes: Option<Vec<MailboxInfo>>,
    /// Names of entries that have changed, by mailbox; `None`: of the account.
    pub metadata: Vec<(Option<FolderId>, Vec<String>)>,
    /// There are more entries than can be followed.
    pub has_too_much_metadata: bool,
}

/// Counts of one mailbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailboxStatus {
    /// The folder.
    pub folder: FolderId,
    /// Number of messages.
    pub messages: u32,
    /// Next UID.
    pub uidnext: Uid,
    /// UIDVALIDITY.
    pub uidvalidity: u32,
    /// Messages without `\Seen`.
    pub unseen: u32,
    /// Messages with `\Deleted`.
    pub deleted: u32,
    /// Bytes of the messages with `\Deleted` (RFC 9208), when they are wanted.
    pub deleted_bytes: u64,
    /// Sum of message sizes in bytes (RFC 8438).
    pub size_bytes: u64,
    /// RFC 7162.
    pub highest_modseq: ModSeq,
}

/// Answer to [`Request::Store`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Stored {
    /// States after the command of every message that was addressed, exists and was not refused; sorted by UID. A
    /// message whose flags did not change keeps its modseq.
    pub states: Vec<MessageState>,
    /// Left alone because of UNCHANGEDSINCE, sorted.
    pub modified: Vec<Uid>,
    /// Those of `states` that the command found as asked and somebody else changed since, sorted.
    pub overtaken: Vec<Uid>,
    /// The table when it differs from the one the session was last given.
    pub keywords: Option<Arc<Vec<String>>>,
}

/// Answer to [`Request::Copy`] and [`Request::Move`].
#[derive(Clone, Debug, Default)]
pub struct Copied {
    /// Of the target.
    pub uidvalidity: u32,
    /// `(source, target)`, sorted by source.
    pub pairs: Vec<(Uid, Uid)>,
    /// A MOVE has failed after these. Some more may have moved.
    pub is_partial: bool,
}

/// Answer to [`Request::Fetch`].
#[derive(Clone, Debug, Default)]
pub struct Fetched {
    /// Messages that no longer exist and were left out.
    pub missing: bool,
    /// `fetch::render` answered `RenderError::UnknownEncoding` for a message, which was left out (RFC 3516 section 4.3).
    pub unknown_encoding: bool,
}
