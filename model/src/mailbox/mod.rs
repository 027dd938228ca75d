//! Mailboxes of one shard: accounts, folders, messages, flags. One file per command.

pub mod account;
pub mod append;
pub mod changes;
pub mod copy;
pub mod copy_part;
pub mod deliver;
pub mod email;
pub mod email_set;
pub mod expunge;
mod filing;
pub mod folder;
pub mod index;
pub mod journal;
pub mod kept_uids;
pub mod lookup;
pub mod maildir;
pub mod name;
pub mod object;
mod owner;
pub mod reap;
mod resync;
pub mod retained;
pub mod role;
pub mod row;
pub mod seen;
pub mod sharing;
pub mod store;
pub mod submission;
pub mod thread;
pub mod upgrade;
pub mod upload;
pub mod view;
mod writer;

use crate::body::BodyRef;
use crate::flags::Flags;
use crate::format::Feature;
use crate::ids::{AccountId, FolderId, GroupId, MessageId, ModSeq, OperationId, UnixMillis};
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::uidset::UidSet;
use copy_part::{CopyPart, PartOrder};
use email_set::{EmailChange, EmailChanges};
use kept_uids::Adoption;
use object::ObjectChanges;
use row::SpecialUse;
use serde::{Deserialize, Serialize};
use submission::{Effect, SubmissionChanges};
use thread::ThreadKeys;
use upgrade::IndexPart;

/// By which rules a command is carried out. Replicas of an earlier release carry out the commands they know in their way,
/// so what a later release does otherwise is asked for by name (docs/internals/formats.md).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Rules {
    /// Those of the first release.
    First,
    /// Keywords that no message has make room for others, and what finds no room is left off new messages; DELETE leaves
    /// children; names may be longer; COPY and MOVE take all messages they name or none.
    Format4,
    /// New accounts have an index: one MODSEQ, Emails, threads and more counters ([`index`]). What commands do to an account
    /// with one depends on its rows alone.
    Format5,
    /// A folder holds 120 keywords instead of 56.
    Format9,
    /// As `Format9`, and what the command deletes is [`retained`] (format 13). Named only while undelete is on.
    Retaining,
}

impl Rules {
    /// The latest rules that a format has.
    pub const fn of_format(format: u32) -> Rules {
        if Feature::MoreKeywords.is_in(format) {
            Rules::Format9
        } else if Feature::AccountIndex.is_in(format) {
            Rules::Format5
        } else if Feature::NamedRules.is_in(format) {
            Rules::Format4
        } else {
            Rules::First
        }
    }
}

/// Where, when and how an entry is applied.
#[derive(Clone, Copy, Debug)]
pub struct Place {
    /// The shard.
    pub group: GroupId,
    /// Index of the entry in the shard's log.
    pub index: u64,
    /// The proposer's time.
    pub now: UnixMillis,
    /// The proposer's rules.
    pub rules: Rules,
}

/// One local recipient of a delivery.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LocalRecipient {
    /// Whose mailbox.
    pub account: AccountId,
    /// The folder to put it in when it exists (from `user+folder@`), else INBOX.
    pub folder: Option<String>,
}

/// One recipient of a delivery that a script decided.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FilingRecipient {
    /// Whose mailbox.
    pub account: AccountId,
    /// What is stored; nothing when the message is discarded.
    pub copies: Vec<FiledCopy>,
}

/// A copy of a message for one folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FiledCopy {
    /// Its place among the bodies of the command.
    pub body: u16,
    /// The folder when it exists, else INBOX.
    pub folder: Option<String>,
    /// System flags.
    pub flags: Flags,
    /// Keywords by name; those that find no room are left off.
    pub keywords: Vec<String>,
}

/// One message to append.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NewMessage {
    /// Its bytes.
    pub body: BodyRef,
    /// System flags.
    pub flags: Flags,
    /// Keywords by name.
    pub keywords: Vec<String>,
    /// INTERNALDATE in UTC seconds; `None` for the time of the command.
    pub internal_date: Option<i64>,
    /// Minutes east of UTC.
    pub internal_zone: i16,
}

/// How STORE combines flags.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StoreMode {
    /// `FLAGS`.
    Replace,
    /// `+FLAGS`.
    Add,
    /// `-FLAGS`.
    Remove,
}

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
        /// Which; UIDs that are not there are passed over by [`Rules::First`] and refused after.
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
    /// DELETE. Children stay, below a name without folder; [`Rules::First`] refuses it then.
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
    /// Removes a bounded number of the copies of an unfinished COPY (format 3).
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
    /// Indexes a part of an account that was made before format 5 ([`upgrade`]).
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
    /// As `Append`, under UIDs that the messages had on another server ([`kept_uids`], format 8).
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
    /// A part of a large MULTIAPPEND (format 9). `UndoCopy` removes the messages of an unfinished one.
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
    /// Restores [`retained`] items (format 13).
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
        /// Whether the bodies must leave the disks soon: see [`retained::erased_at`].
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
        /// Of [`journal::Kind::SIEVE_SCRIPT`].
        changes: ObjectChanges,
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
            Index { .. } | Objects { .. } | Emails { .. } => Some(Feature::AccountIndex),
            Submissions { changes, .. } if changes.record_submitter() => Some(Feature::SpamFilter),
            Upload { .. } | ForgetUploads | Submissions { .. } => Some(Feature::Submissions),
            LargeScripts { .. } => Some(Feature::Conformance),
            File { .. } => Some(Feature::Filing),
            AppendAt { .. } | Adopt { .. } => Some(Feature::KeptUids),
            AppendPart { .. } => Some(Feature::AppendParts),
            AppendByName { .. } => Some(Feature::AppendByName),
            DeliverUnfiltered { .. } => Some(Feature::UnfilteredDelivery),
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
            _ => self.new_messages(),
        }
    }

    /// Those of them that become messages in mailboxes.
    pub fn new_messages(&self) -> Vec<&BodyRef> {
        match self {
            MailboxCommand::Deliver { body, .. } | MailboxCommand::DeliverUnfiltered { body, .. } => vec![body],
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

    /// Whether it may delete something that [`Rules::Retaining`] retains.
    pub fn deletes(&self) -> bool {
        match self {
            MailboxCommand::Expunge { .. } | MailboxCommand::Reap { .. } | MailboxCommand::ReapPart { .. } => true,
            MailboxCommand::Emails { changes, .. } => {
                changes.changes.iter().any(|change| matches!(change, EmailChange::Destroy(_)))
            }
            _ => false,
        }
    }

    /// Whether [`Rules::Format4`] may carry it out otherwise than [`Rules::First`].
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

/// Carries out one mailbox command; `keys` are those of its new messages, as far as there are any.
pub fn apply(
    txn: &mut dyn Txn,
    place: Place,
    keys: &[ThreadKeys],
    command: &MailboxCommand,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    use MailboxCommand::*;
    match command {
        CreateAccount { account, address } => account::create(txn, place, *account, address, outcome),
        RemoveAccount { account } => account::remove(txn, *account, outcome),
        Reap { account } => reap::reap(txn, place, *account, outcome),
        Deliver { message, body, recipients } => {
            deliver::deliver(txn, place, *message, body, recipients, keys, outcome)
        }
        Append { account, folder, messages } => {
            append::append(txn, place, (*account, *folder), (messages, None), keys, outcome)
        }
        Store { account, folder, uids, mode, flags, keywords, unchanged_since } => {
            let request =
                store::StoreRequest { mode: *mode, flags: *flags, keywords, unchanged_since: *unchanged_since };
            store::store(txn, place, (*account, *folder), uids, &request, outcome)
        }
        Copy { account, source, destination, uids, remove } => {
            copy::copy(txn, place, *account, (*source, *destination), uids, *remove, outcome)
        }
        Expunge { account, folder, uids } => expunge::expunge(txn, place, (*account, *folder), uids.as_ref(), outcome),
        CreateFolder { account, name, special_use } => {
            folder::create(txn, place, *account, name, *special_use, outcome)
        }
        ConfigureFolder { account, name, special_use, sort_order } => {
            folder::configure(txn, *account, name, *special_use, *sort_order, outcome)
        }
        DeleteFolder { account, name } => folder::delete(txn, place, *account, name, outcome),
        RenameFolder { account, from, to } => folder::rename(txn, place, *account, from, to, outcome),
        Subscribe { account, name, on } => folder::subscribe(txn, place, *account, name, *on, outcome),
        CopyPart { account, part } => copy_part::copy_part(txn, place, *account, part, outcome),
        ReapPart { account, count } => reap::reap_part(txn, place, *account, *count, outcome),
        UndoCopy { account, copy } => copy_part::undo_copy(txn, *account, *copy, outcome),
        Index { account, part } => upgrade::index(txn, *account, part),
        Objects { account, changes } => object::change(txn, place, *account, changes, outcome),
        LargeScripts { account, changes } => object::change_scripts(txn, place, *account, changes, outcome),
        Emails { account, changes } => email_set::set(txn, place, *account, changes, keys, outcome),
        Upload { account, id, body } => upload::add(txn, *account, *id, body, outcome),
        UploadEvicting { account, id, body, quota } => {
            upload::add_evicting(txn, (*account, *id), body, *quota, outcome)
        }
        ForgetUploads => upload::forget(txn, place, outcome),
        Submissions { account, changes } => submission::change(txn, place, *account, changes, outcome),
        File { message, bodies, recipients } => filing::file(txn, place, *message, (bodies, keys), recipients, outcome),
        AppendAt { account, folder, uids, messages } => {
            append::append(txn, place, (*account, *folder), (messages, Some(uids)), keys, outcome)
        }
        Adopt { account, adoption } => kept_uids::adopt(txn, *account, adoption, outcome),
        AppendPart { account, folder, whole, order, messages } => {
            copy_part::as_part(txn, place, (*account, *folder), (*whole, *order), |txn| {
                append::append(txn, place, (*account, *folder), (messages, None), keys, outcome)
            })
        }
        AppendByName { account, name, messages } => match view::folder_id(txn, *account, name)? {
            Some(folder) => append::append(txn, place, (*account, folder), (messages, None), keys, outcome),
            None => Ok(Reply::Refused(Refusal::NoFolder)),
        },
        Resync { is_first } => resync::resync(txn, place.now, *is_first),
        Undelete { account, source, items } => {
            retained::restore::restore(txn, place, (*source, *account), items, outcome)
        }
        PurgeRetained { account, ids } => retained::erase::purge(txn, place, *account, ids, outcome),
        ExpireRetained { before, is_urgent } => retained::erase::expire(txn, place, *before, *is_urgent, outcome),
        DeliverUnfiltered { message, body, recipients } => {
            for recipient in recipients {
                if deliver::is_filtered(txn, recipient.account)? && !faults::planted(faults::Fault::ScriptsIgnored) {
                    return Ok(Reply::Refused(Refusal::Stale));
                }
            }
            deliver::deliver(txn, place, *message, body, recipients, keys, outcome)
        }
    }
}
