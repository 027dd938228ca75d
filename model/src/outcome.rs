//! What applying one entry yields besides its rows: the reply, the files to update, and the notifications to send.

use crate::ids::{AccountId, FolderId, MessageId, ModSeq, Uid, UnixMillis};
use crate::kinds::Kind;
use crate::reply::Reply;
use serde::{Deserialize, Serialize};

/// What one entry did.
#[derive(Debug, Default, PartialEq)]
pub struct Outcome {
    /// The answer to the proposer; the same on every replica.
    pub reply: Reply,
    /// Files that must be brought in line with the rows this entry wrote. Storage does so before the rows are visible (I2).
    pub touched: Vec<Touch>,
    /// Whom to tell once the rows are visible.
    pub changes: Vec<Change>,
}

/// Something with a projection on disk whose row changed. The row says what must be there; an absent row says nothing may be.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Touch {
    /// An account's Maildir: [`crate::mailbox::maildir::account_directory`].
    Account(AccountId),
    /// A folder's directory: [`crate::mailbox::maildir::folder_directory`].
    Folder(AccountId, FolderId),
    /// A message's file: [`crate::mailbox::maildir::message_file`].
    Message(AccountId, FolderId, Uid),
    /// As `Message`, but only its flags changed: the rename may be done behind the acknowledgement.
    Flags(AccountId, FolderId, Uid),
    /// The hold of a queue message, upload, resource or retained item on its body: [`crate::held_body::body_of`].
    Queue(MessageId),
}

/// A change that watchers want to hear of. Carries no content: they read the rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Messages of a folder came, went or changed flags.
    Folder {
        /// Owner.
        account: AccountId,
        /// Which.
        folder: FolderId,
        /// The folder's HIGHESTMODSEQ now.
        modseq: ModSeq,
    },
    /// The list of an account's folders or subscriptions changed.
    FolderList(AccountId),
    /// The queue of this shard has work it did not have, due at this time or later. Nodes do not tell each other the time: there it is 0.
    Queue(#[serde(skip)] UnixMillis),
    /// The directory changed.
    Directory,
    /// Objects of an account changed (format 5).
    Objects(AccountId, Kind),
}
