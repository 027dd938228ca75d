//! Mailboxes of one shard: accounts, folders, messages, flags. One file per command.

pub mod account;
pub mod append;
pub mod changes;
mod command;
pub mod copy;
pub mod copy_part;
pub mod dav;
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
pub mod muting;
pub mod name;
pub mod object;
mod owner;
pub mod reap;
mod resync;
pub mod retained;
pub mod role;
pub mod row;
pub mod salvage;
pub mod seen;
pub mod sharing;
pub mod store;
pub mod submission;
pub mod thread;
pub mod twin;
pub mod undo_parts;
pub mod upgrade;
pub mod upload;
pub mod view;
mod writer;

use crate::body::BodyRef;
use crate::flags::Flags;
use crate::format::Feature;
use crate::ids::{AccountId, GroupId, UnixMillis};
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use serde::{Deserialize, Serialize};
use thread::ThreadKeys;

pub use command::MailboxCommand;
pub use resync::floor as recovery_floor;

/// By which rules a command is carried out. Replicas of an earlier release carry out the commands they know in their way,
/// so what a later release does otherwise is asked for by name (docs/internals/formats.md).
///
/// Their order is that of the formats. Compare them with `<` and `>=` only, so that later rules keep earlier changes.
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
    /// As `Format9`. A delivery's record names its Emails, a cancelled queue row leaves a tombstone, and an undelete
    /// does not fall back to a shared INBOX. `DeliverUnfiltered` is refused for a muted thread.
    Format19,
    /// As `Format19` and `Retaining`, and a destroyed contact card is retained too.
    Retaining19,
    /// As `Format19`. The reaping of a removed account or folder records how far it has come.
    Format20,
    /// As `Format20` and `Retaining19`.
    Retaining20,
}

impl Rules {
    /// The latest rules that a format has.
    pub const fn of_format(format: u32) -> Rules {
        if Feature::ReapCursor.is_in(format) {
            Rules::Format20
        } else if Feature::SickNodes.is_in(format) {
            Rules::Format19
        } else if Feature::MoreKeywords.is_in(format) {
            Rules::Format9
        } else if Feature::AccountIndex.is_in(format) {
            Rules::Format5
        } else if Feature::NamedRules.is_in(format) {
            Rules::Format4
        } else {
            Rules::First
        }
    }

    /// Whether what a command deletes is [`retained`].
    pub const fn retains(self) -> bool {
        match self {
            Rules::First | Rules::Format4 | Rules::Format5 | Rules::Format9 | Rules::Format19 | Rules::Format20 => {
                false
            }
            Rules::Retaining | Rules::Retaining19 | Rules::Retaining20 => true,
        }
    }

    /// The rules that are named instead of these while undelete is on.
    pub const fn retaining(self) -> Rules {
        match self {
            Rules::First | Rules::Format4 | Rules::Format5 | Rules::Format9 | Rules::Retaining => Rules::Retaining,
            Rules::Format19 | Rules::Retaining19 => Rules::Retaining19,
            Rules::Format20 | Rules::Retaining20 => Rules::Retaining20,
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
        ExpungeUnchanged { account, folder, uids, since } => {
            expunge::unchanged(txn, place, (*account, *folder), uids, *since, outcome)
        }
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
        UndoParts { account, whole } => undo_parts::undo(txn, place, *account, *whole, outcome),
        Index { account, part } => upgrade::index(txn, *account, part),
        Objects { account, changes } => dav::with(txn, place, *account, outcome, |writer| writer.objects(changes)),
        Dav { account, transaction } => dav::with(txn, place, *account, outcome, |writer| writer.transact(transaction)),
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
        Salvage { account, item } => salvage::apply(txn, place, *account, item, keys, outcome),
        Undelete { account, source, items } => {
            use retained::restore::{Lookup, restore};
            let lookup = if source == account { Lookup::Id } else { Lookup::Name };
            restore(txn, place, (*source, *account), lookup, items, outcome)
        }
        PurgeRetained { account, ids } => retained::erase::purge(txn, place, *account, ids, outcome),
        ExpireRetained { before, is_urgent } => retained::erase::expire(txn, place, *before, *is_urgent, outcome),
        DeliverUnfiltered { message, body, recipients } => {
            for recipient in recipients {
                if deliver::is_filtered(txn, recipient.account)? && !faults::planted(faults::Fault::ScriptsIgnored) {
                    return Ok(Reply::Refused(Refusal::Stale));
                }
                if let Some(keys) = keys.first().filter(|_| place.rules >= Rules::Format19)
                    && muting::is_muted(txn, recipient.account, keys)?
                {
                    return Ok(Reply::Refused(Refusal::Stale));
                }
            }
            deliver::deliver(txn, place, *message, body, recipients, keys, outcome)
        }
    }
}
