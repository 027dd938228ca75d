//! Puts back what only a replaced replica had (I19); [`crate::salvage`] finds it.

use super::email::EmailId;
use super::folder::{self, NewFolder};
use super::name::INBOX;
use super::owner::Owner;
use super::retained::restore::{self, Lookup};
use super::retained::{self, Item, Origin, Retained};
use super::sharing::{self, Acl};
use super::thread::ThreadKeys;
use super::{NewMessage, Place, append, dav, deliver, lookup, resync, row, twin};
use crate::{
    AccountId, BodyRef, Change, FolderId, MessageId, ModSeq, Outcome, Read, ReadError, Refusal, Reply, Touch, Txn,
    codec, key,
};
use serde::{Deserialize, Serialize};

/// Ends the name of the folder that takes a message in place of a shared one.
const SUFFIX: &str = " (salvaged)";

/// The folder of [`last_resort`].
const LAST_RESORT: &str = "Salvaged";

/// A part of an account in a history that the majority does not have.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Salvaged {
    /// Clients may have seen its UIDs and states, so they must resynchronise (I6).
    Counters {
        /// The highest one that it assigned.
        uidvalidity: u32,
    },
    /// A message, which gets a new UID unless its folder has it already.
    Message {
        /// Its folder.
        origin: Origin,
        /// With its flags and date.
        message: NewMessage,
        /// The number of equal messages before it in that folder.
        earlier: u64,
        /// The deliveries that are known to have stored it. They are recorded with it (I7).
        deliveries: Vec<MessageId>,
        /// Deliveries that may have stored it. It is refused if this history has stored one: the proposer removes that
        /// from here once it has compared the messages ([`twin`]).
        unexamined: Vec<MessageId>,
        /// The list of its folder in that history. It enters no folder that has other readers.
        acl: Acl,
    },
    /// A delivery that a queue must not repeat (I7).
    Delivery(MessageId),
    /// A message that stays [`retained`] under its id. The list is as in `Message`.
    Deleted(MessageId, Box<Retained>, BodyRef, Acl),
    /// Retained items that went with the account, whose removal is undone. They enter no shared folder.
    Removed(Vec<(MessageId, ThreadKeys)>),
    /// As `Delivery`, for a record without Emails whose place is gone: any message of the account may be its own. It
    /// waits while one of them is damaged.
    Untraced(MessageId),
    /// An event or a card. It is retained instead if the account has another version of it.
    Resource {
        /// As it would be retained.
        item: Box<Item>,
        /// Whether that history has deleted it too. It stays retained then.
        is_deleted: bool,
        /// The MODSEQ of the account's version, if that is from before the fork. It is retained to make room.
        replaces: Option<ModSeq>,
        /// Up to this MODSEQ, the account has shared only what that history has shared too.
        shared_until: ModSeq,
    },
}

impl Salvaged {
    /// Whether it is an event or a card.
    pub fn is_resource(&self) -> bool {
        matches!(self, Salvaged::Resource { .. })
    }

    /// The body, if it is a message or a resource.
    pub fn body(&self) -> Option<&BodyRef> {
        match self {
            Salvaged::Message { message, .. } => Some(&message.body),
            Salvaged::Deleted(_, _, body, _) => Some(body),
            Salvaged::Resource { item, .. } => match &**item {
                Item::Resource { resource, .. } => Some(&resource.body),
                Item::Message { .. } | Item::Folder | Item::Object { .. } => None,
            },
            Salvaged::Counters { .. } | Salvaged::Delivery(_) | Salvaged::Removed(_) | Salvaged::Untraced(_) => None,
        }
    }
}

pub(super) fn apply(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    item: &Salvaged,
    keys: &[ThreadKeys],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if Owner::open(txn, account)?.is_none() {
        return Ok(Reply::Refused(Refusal::NoAccount));
    }
    match item {
        Salvaged::Counters { uidvalidity } => resync::resync_live(txn, place.now, account, *uidvalidity, outcome)?,
        Salvaged::Delivery(message) | Salvaged::Untraced(message) => record(txn, *message, account)?,
        Salvaged::Deleted(id, item, _, acl) => {
            let mut item = Retained::clone(item);
            if let Some(origin) = &mut item.origin {
                *origin = destination(txn, account, origin, acl)?;
            }
            retained::put(txn, account, *id, &item);
            outcome.touched.push(Touch::Queue(*id));
        }
        Salvaged::Resource { item, is_deleted, replaces, shared_until } => {
            dav::with(txn, place, account, outcome, |dav| dav.salvage(item, *is_deleted, *replaces, *shared_until))?;
        }
        Salvaged::Removed(items) => {
            return restore::restore(txn, place, (account, account), Lookup::UnsharedName, items, outcome);
        }
        Salvaged::Message { origin, message, earlier, deliveries, unexamined, acl } => {
            // A queue may have delivered it since the proposer looked.
            for delivery in unexamined {
                if twin::is_stored(txn, account, *delivery)? {
                    return Ok(Reply::Refused(Refusal::Exists));
                }
            }
            let email = lookup::email(txn, account, EmailId::of(&message.body.hash))?;
            let is_in = |folder: FolderId| {
                let copies = email.iter().flat_map(|email| &email.locations).filter(|at| at.folder == folder);
                copies.count() as u64 > *earlier
            };
            // Another node may have returned it while the rights were different.
            let substitute = row::folder_id(txn, account, &format!("{}{SUFFIX}", origin.name))?;
            let mut reply = Reply::Done;
            if !existing(txn, account, origin)?.into_iter().chain(substitute).any(is_in) {
                let origin = destination(txn, account, origin, acl)?;
                let folder = restore::folder_for(txn, place, account, &origin, outcome)?;
                let Some(folder) = folder.or(safe_inbox(txn, account, acl)?) else {
                    return Ok(Reply::Refused(Refusal::NoFolder));
                };
                if !is_in(folder) {
                    let messages = std::slice::from_ref(message);
                    reply = append::append(txn, place, (account, folder), (messages, None), keys, outcome)?;
                }
            }
            for delivery in deliveries.iter().filter(|_| !matches!(reply, Reply::Refused(_))) {
                record(txn, *delivery, account)?;
            }
            return Ok(reply);
        }
    }
    Ok(Reply::Done)
}

/// Without a place, so that further copies of a returned message do not take it for their twin.
fn record(txn: &mut dyn Txn, delivery: MessageId, account: AccountId) -> Result<(), ReadError> {
    if !deliver::has_delivered(txn, delivery, account)? {
        txn.put(&key::delivered(delivery, account), &codec::encode(&(row::NO_FOLDER.0, 0_u32)));
    }
    Ok(())
}

/// The folder itself, or else the one that has its name now.
fn existing(from: &dyn Read, account: AccountId, origin: &Origin) -> Result<Option<FolderId>, ReadError> {
    let is_garbage = from.get(&key::garbage(account, origin.folder))?.is_some();
    if !is_garbage && row::folder(from, account, origin.folder)?.is_some() {
        return Ok(Some(origin.folder));
    }
    row::folder_id(from, account, &origin.name)
}

/// `origin`, or a substitute if that folder has a reader that `acl` does not allow.
pub(super) fn destination(
    from: &dyn Read,
    account: AccountId,
    origin: &Origin,
    acl: &Acl,
) -> Result<Origin, ReadError> {
    let mut origin = origin.clone();
    while let Some(folder) = existing(from, account, &origin)?
        && sharing::acl(from, account, folder)?.may_add_readers_to(acl)
    {
        origin = Origin { folder: row::NO_FOLDER, name: origin.name + SUFFIX, special_use: None };
    }
    Ok(origin)
}

/// INBOX, unless it has a reader that `acl` does not allow.
pub(super) fn safe_inbox(from: &dyn Read, account: AccountId, acl: &Acl) -> Result<Option<FolderId>, ReadError> {
    let Some(inbox) = row::folder_id(from, account, INBOX)? else { return Ok(None) };
    Ok((!sharing::acl(from, account, inbox)?.may_add_readers_to(acl)).then_some(inbox))
}

/// An unshared folder for mail that no other can take and that would expire. It may exceed the limit of folders.
pub(super) fn last_resort(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    outcome: &mut Outcome,
) -> Result<Option<FolderId>, ReadError> {
    let mut name = LAST_RESORT.to_owned();
    while let Some(folder) = row::named(txn, account, &name)? {
        if folder != row::NO_FOLDER && !sharing::acl(txn, account, folder)?.may_add_readers_to(&Acl::default()) {
            return Ok(Some(folder));
        }
        name += SUFFIX;
    }
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(None) };
    let (folder, _) = folder::insert(txn, place, &mut owner, NewFolder { name: &name, special_use: None }, outcome)?;
    owner.finish(txn)?;
    outcome.changes.push(Change::FolderList(account));
    folder::subscribe(txn, place, account, &name, true, outcome)?;
    Ok(Some(folder))
}
