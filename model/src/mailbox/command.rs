//! The mailbox commands as they are logged, and what each one needs.

use super::copy_part::{CopyPart, PartOrder};
use super::dav::Transaction;
use super::email_set::{EmailChange, EmailChanges};
use super::kept_uids::Adoption;
use super::object::ObjectChanges;
use super::row::SpecialUse;
use super::salvage::Salvaged;
use super::submission::{Effect, SubmissionChanges};
use super::thread::ThreadKeys;
use super::upgrade::IndexPart;
use super::{FilingRecipient, LocalRecipient, NewMessage, StoreMode, upload};
use crate::body::BodyRef;
use crate::flags::Flags;
use crate::format::Feature;
use crate::ids::{AccountId, FolderId, MessageId, ModSeq, OperationId, UnixMillis};
use crate::uidset::UidSet;
use serde::{Deserialize, Serialize};

/// A decision about mailboxes of one shard.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum MailboxCommand {
    /// Makes an account with INBOX and the special folders; again is no error.
    CreateAccount {
        /// Given by the directory.
        account: AccountId,
        /// Names its Maildir.
        address: String,
    },
    /// Marks an account as removed; `Reap` takes its rows and files away.
    RemoveAccount {
        /// Which.
        account: AccountId,
    },
    /// Removes a bounded piece of what removed folders and accounts left.
    Reap {
        /// Whose.
        account: AccountId,
    },
    /// Puts one message into the mailboxes of local recipients, each at most once per message id (I7).
    Deliver {
        /// The accepted message.
        message: MessageId,
        /// Its bytes.
        body: BodyRef,
        /// The recipients.
        recipients: Vec<LocalRecipient>,
    },
    /// APPEND: all messages or none (RFC 3502).
    Append {
        /// Owner.
        account: AccountId,
        /// Where.
        folder: FolderId,
        /// What, at least one.
        messages: Vec<NewMessage>,
    },
    /// STORE.
    Store {
        /// Owner.
        account: AccountId,
        /// Where.
        folder: FolderId,
        /// Which; UIDs that are not there are passed over.
        uids: UidSet,
        /// How.
        mode: StoreMode,
        /// System flags.
        flags: Flags,
        /// Keywords by name.
        keywords: Vec<String>,
        /// Leave messages alone that changed after this.
        unchanged_since: Option<ModSeq>,
    },
    /// COPY, or MOVE when `remove` is set: one atomic step (I5, RFC 6851).
    Copy {
        /// Owner.
        account: AccountId,
        /// From.
        source: FolderId,
        /// To.
        destination: FolderId,
        /// Which; UIDs that are not there are passed over by [`super::Rules::First`] and refused after.
        uids: UidSet,
        /// Whether the messages leave the source.
        remove: bool,
    },
    /// EXPUNGE: removes messages that have `\Deleted`.
    Expunge {
        /// Owner.
        account: AccountId,
        /// Where.
        folder: FolderId,
        /// Only these (UID EXPUNGE); `None` for all.
        uids: Option<UidSet>,
    },
    /// CREATE.
    CreateFolder {
        /// Owner.
        account: AccountId,
        /// Full name; missing parents are made as well.
        name: String,
        /// CREATE … (USE (…)).
        special_use: Option<SpecialUse>,
    },
    /// DELETE. Children stay, below a name without folder; [`super::Rules::First`] refuses it then.
    DeleteFolder {
        /// Owner.
        account: AccountId,
        /// Full name.
        name: String,
    },
    /// RENAME with children; renaming INBOX moves its messages (RFC 9051 section 6.3.6).
    RenameFolder {
        /// Owner.
        account: AccountId,
        /// Full name.
        from: String,
        /// Full name.
        to: String,
    },
    /// SUBSCRIBE or UNSUBSCRIBE.
    Subscribe {
        /// Owner.
        account: AccountId,
        /// Any name, existing or not.
        name: String,
        /// Whether subscribed.
        on: bool,
    },
    /// A part of a large COPY (format 3).
    CopyPart {
        /// Owner.
        account: AccountId,
        /// What and where.
        part: CopyPart,
    },
    /// Removes a bounded number of the copies of an unfinished COPY (formats 3 to 20).
    UndoCopy {
        /// Owner.
        account: AccountId,
        /// The COPY.
        copy: OperationId,
    },
    /// As `Reap`, with a bound of its own (format 3).
    ReapPart {
        /// Whose.
        account: AccountId,
        /// Messages at most.
        count: u32,
    },
    /// Indexes a part of an account that was made before format 5 ([`super::upgrade`]).
    Index {
        /// Whose.
        account: AccountId,
        /// What.
        part: IndexPart,
    },
    /// Creates, updates and destroys objects (format 5).
    Objects {
        /// Owner.
        account: AccountId,
        /// Which.
        changes: ObjectChanges,
    },
    /// Creates, updates and destroys Emails (format 5).
    Emails {
        /// Owner.
        account: AccountId,
        /// Which.
        changes: EmailChanges,
    },
    /// Keeps bytes for a message to come (format 6).
    Upload {
        /// Owner.
        account: AccountId,
        /// Names it.
        id: OperationId,
        /// Its bytes.
        body: BodyRef,
    },
    /// Forgets a bounded number of uploads whose time is over (format 6).
    ForgetUploads,
    /// Sends Emails, or takes them back (format 6).
    Submissions {
        /// Owner.
        account: AccountId,
        /// Which.
        changes: SubmissionChanges,
    },
    /// As `Deliver`, with the copies that the recipients' scripts decided on (format 8).
    File {
        /// The accepted message.
        message: MessageId,
        /// Its bytes, and those of other messages that belong to it; each with its own header.
        bodies: Vec<BodyRef>,
        /// The recipients with their copies.
        recipients: Vec<FilingRecipient>,
    },
    /// As `Append`, under UIDs that the messages had on another server ([`super::kept_uids`], format 8).
    AppendAt {
        /// Owner.
        account: AccountId,
        /// Where.
        folder: FolderId,
        /// One for each message, none of them below UIDNEXT.
        uids: UidSet,
        /// What.
        messages: Vec<NewMessage>,
    },
    /// Takes over the UIDVALIDITY of another server (format 8).
    Adopt {
        /// Owner.
        account: AccountId,
        /// Which.
        adoption: Adoption,
    },
    /// A part of a large MULTIAPPEND (format 9).
    AppendPart {
        /// Owner.
        account: AccountId,
        /// Where; the same in every part.
        folder: FolderId,
        /// Names the whole command.
        whole: OperationId,
        /// Where in the command this part is.
        order: PartOrder,
        /// What, at least one.
        messages: Vec<NewMessage>,
    },
    /// As `Append`, to the folder that has a name when the entry is applied (format 10). Its proposer needs no read barrier.
    AppendByName {
        /// Owner.
        account: AccountId,
        /// Where.
        name: String,
        /// What, at least one.
        messages: Vec<NewMessage>,
    },
    /// As `Deliver`, but refused as `Stale` when a recipient has a script (format 11). Its proposer needs no read barrier.
    DeliverUnfiltered {
        /// The accepted message.
        message: MessageId,
        /// Its bytes.
        body: BodyRef,
        /// The recipients.
        recipients: Vec<LocalRecipient>,
    },
    /// Makes the clients of the next accounts resynchronise. Only a recovery writes it (format 13).
    Resync {
        /// Whether it is the recovery's first entry in this shard.
        is_first: bool,
    },
    /// Restores [`super::retained`] items (format 13).
    Undelete {
        /// Who gets them.
        account: AccountId,
        /// Who had them: the same account, or a removed one of this shard.
        source: AccountId,
        /// Their ids, with the thread keys of messages; unknown ids are passed over.
        items: Vec<(MessageId, ThreadKeys)>,
    },
    /// Erases retained items, urgently (format 13).
    PurgeRetained {
        /// Whose.
        account: AccountId,
        /// Unknown ids are passed over.
        ids: Vec<MessageId>,
    },
    /// Erases a bounded number of the shard's oldest retained items (format 13).
    ExpireRetained {
        /// Only what was deleted before this time.
        before: UnixMillis,
        /// Whether the bodies must leave the disks soon: see [`super::retained::erased_at`].
        is_urgent: bool,
    },
    /// Changes a folder's role and sort order (format 18).
    ConfigureFolder {
        /// Owner.
        account: AccountId,
        /// Full name.
        name: String,
        /// `Some(None)` removes the role. Another folder that has the new role loses it.
        special_use: Option<Option<SpecialUse>>,
        /// `None` leaves it unchanged.
        sort_order: Option<u32>,
    },
    /// As `Upload`, but evicts the account's oldest uploads instead of being refused (format 18).
    UploadEvicting {
        /// Owner.
        account: AccountId,
        /// Begins with the proposer's time.
        id: OperationId,
        /// Its bytes.
        body: BodyRef,
        /// What the account may hold afterwards.
        quota: upload::Quota,
    },
    /// As `Objects`, with the higher size limits of Sieve scripts (format 18).
    LargeScripts {
        /// Owner.
        account: AccountId,
        /// Of [`super::journal::Kind::SIEVE_SCRIPT`].
        changes: ObjectChanges,
    },
    /// Puts back what only a replaced replica had (format 19).
    Salvage {
        /// Who gets it.
        account: AccountId,
        /// As [`crate::salvage`] found it.
        item: Box<Salvaged>,
    },
    /// Removes messages whatever their flags, unless they have changed since the proposer read them (format 19).
    ExpungeUnchanged {
        /// Owner.
        account: AccountId,
        /// Where.
        folder: FolderId,
        /// Which; UIDs that are not there are passed over.
        uids: UidSet,
        /// Messages that changed after this stay.
        since: ModSeq,
    },
    /// Changes resources, objects and the queue together (format 19).
    Dav {
        /// Owner.
        account: AccountId,
        /// All or nothing.
        transaction: Box<Transaction>,
    },
    /// Removes a bounded number of the spare messages that an unfinished COPY or MULTIAPPEND has made (format 21).
    UndoParts {
        /// Owner.
        account: AccountId,
        /// Names the command.
        whole: OperationId,
    },
}

impl MailboxCommand {
    /// The feature that introduced this command; `None` for the commands of format 1.
    pub fn feature(&self) -> Option<Feature> {
        use MailboxCommand::*;
        match self {
            CreateAccount { .. } | RemoveAccount { .. } | Reap { .. } => None,
            Deliver { .. } | Append { .. } | Store { .. } | Copy { .. } | Expunge { .. } => None,
            CreateFolder { special_use, .. } => special_use.and_then(SpecialUse::feature),
            ConfigureFolder { .. } | UploadEvicting { .. } => Some(Feature::Conformance),
            DeleteFolder { .. } | RenameFolder { .. } | Subscribe { .. } => None,
            CopyPart { .. } | UndoCopy { .. } | ReapPart { .. } => Some(Feature::CopyParts),
            Index { .. } | Emails { .. } => Some(Feature::AccountIndex),
            Objects { changes, .. } => Some(changes.kind.feature()),
            Submissions { changes, .. } if changes.record_submitter() => Some(Feature::SpamFilter),
            Upload { .. } | ForgetUploads | Submissions { .. } => Some(Feature::Submissions),
            LargeScripts { .. } => Some(Feature::Conformance),
            File { .. } => Some(Feature::Filing),
            AppendAt { .. } | Adopt { .. } => Some(Feature::KeptUids),
            AppendPart { .. } => Some(Feature::AppendParts),
            AppendByName { .. } => Some(Feature::AppendByName),
            DeliverUnfiltered { .. } => Some(Feature::UnfilteredDelivery),
            Salvage { .. } => Some(Feature::SickNodes),
            ExpungeUnchanged { .. } => Some(Feature::FolderRetention),
            Dav { .. } => Some(Feature::Dav),
            UndoParts { .. } => Some(Feature::LastPlaces),
            Resync { .. } => Some(Feature::Resync),
            Undelete { .. } | PurgeRetained { .. } | ExpireRetained { .. } => Some(Feature::Undelete),
        }
    }

    /// The bodies this command names.
    pub fn bodies(&self) -> Vec<&BodyRef> {
        match self {
            MailboxCommand::Upload { body, .. } | MailboxCommand::UploadEvicting { body, .. } => vec![body],
            MailboxCommand::Submissions { changes, .. } => {
                let queued = changes.changes.iter().filter_map(|change| match &change.effect {
                    Effect::Send(new) | Effect::SendFrom(new) => Some(new.iter().map(|new| &new.body)),
                    _ => None,
                });
                queued.flatten().collect()
            }
            MailboxCommand::Dav { transaction, .. } => transaction.bodies(),
            MailboxCommand::Salvage { item, .. } if item.is_resource() => {
                item.body().into_iter().filter(|body| body.inline.is_none()).collect()
            }
            _ => self.new_messages(),
        }
    }

    /// Those of them that become messages in mailboxes.
    pub fn new_messages(&self) -> Vec<&BodyRef> {
        match self {
            MailboxCommand::Deliver { body, .. } | MailboxCommand::DeliverUnfiltered { body, .. } => vec![body],
            MailboxCommand::Salvage { item, .. } if !item.is_resource() => item.body().into_iter().collect(),
            MailboxCommand::File { bodies, .. } => bodies.iter().collect(),
            MailboxCommand::Append { messages, .. }
            | MailboxCommand::AppendAt { messages, .. }
            | MailboxCommand::AppendByName { messages, .. }
            | MailboxCommand::AppendPart { messages, .. } => messages.iter().map(|message| &message.body).collect(),
            MailboxCommand::Emails { changes, .. } => {
                let new = changes.changes.iter().filter_map(|change| match change {
                    EmailChange::Create { message, .. } => Some(&message.body),
                    _ => None,
                });
                new.collect()
            }
            _ => Vec::new(),
        }
    }

    /// Whether it may delete something that [`super::Rules::Retaining`] retains.
    pub fn deletes(&self) -> bool {
        match self {
            MailboxCommand::Expunge { .. } | MailboxCommand::Reap { .. } | MailboxCommand::ReapPart { .. } => true,
            MailboxCommand::ExpungeUnchanged { .. } => true,
            MailboxCommand::Objects { changes, .. } => changes.destroys_content(),
            MailboxCommand::Dav { transaction, .. } => transaction.deletes(),
            MailboxCommand::Emails { changes, .. } => {
                changes.changes.iter().any(|change| matches!(change, EmailChange::Destroy(_)))
            }
            _ => false,
        }
    }

    /// Whether [`super::Rules::Format4`] may carry it out otherwise than [`super::Rules::First`].
    pub fn depends_on_rules(&self) -> bool {
        match self {
            MailboxCommand::Append { messages, .. } => messages.iter().any(|message| !message.keywords.is_empty()),
            MailboxCommand::Store { keywords, .. } => !keywords.is_empty(),
            MailboxCommand::Copy { .. }
            | MailboxCommand::CopyPart { .. }
            | MailboxCommand::CreateFolder { .. }
            | MailboxCommand::DeleteFolder { .. }
            | MailboxCommand::RenameFolder { .. }
            | MailboxCommand::Subscribe { .. } => true,
            _ => false,
        }
    }
}
