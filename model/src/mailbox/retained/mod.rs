//! Deleted messages, folders, objects and resources that can still be restored. They count for no quota. An item holds
//! its file as a queued message does, under an id that begins with the time of its deletion.

pub(super) mod erase;
pub(super) mod restore;
mod retainer;

pub(super) use retainer::Retainer;

use super::dav::Resource;
use super::journal::Kind;
use super::row::{MessageRow, SpecialUse};
use crate::body::BodyHash;
use crate::codec;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, MessageId, OperationId, UnixMillis};
use crate::key;
use crate::txn::{Read, ReadError, Txn, first_in, prefix_end};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// Something that was deleted.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Retained {
    /// How it was deleted.
    pub cause: Cause,
    /// Its folder; `None` for an object that belongs to no folder.
    pub origin: Option<Origin>,
    /// What it was.
    pub item: Item,
}

/// How something was deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    /// By EXPUNGE, POP3, `Email/set`, `ContactCard/set` or DELETE.
    Expunged,
    /// The same, for a draft that a newer one seems to have replaced, or a resource that a salvage has replaced.
    Superseded,
    /// With its folder.
    FolderDeleted,
    /// With its account.
    AccountRemoved,
}

/// A folder at the time of a deletion.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Origin {
    /// Finds it after a RENAME.
    pub folder: FolderId,
    /// Its full name.
    pub name: String,
    /// What it was for.
    pub special_use: Option<SpecialUse>,
}

/// What was deleted.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(clippy::large_enum_variant, reason = "items are read a page at a time")]
pub enum Item {
    /// A message.
    Message {
        /// Its body and dates.
        row: MessageRow,
        /// System flags, without `\Deleted`.
        flags: Flags,
        /// Keywords by name.
        keywords: Vec<String>,
    },
    /// The folder itself, so that an empty one comes back too.
    Folder,
    /// An object of a removed account, a card without a vCard, a calendar or an address book; or with an origin that
    /// folder's [`Kind::RETENTION`].
    Object {
        /// Its type.
        kind: Kind,
        /// Its id.
        id: Vec<u8>,
        /// Its value.
        value: Bytes,
    },
    /// An event or a vCard (format 19).
    Resource {
        /// [`Kind::EVENT`] or [`Kind::VCARD`].
        kind: Kind,
        /// Its id.
        id: Vec<u8>,
        /// With its collection and name.
        resource: Resource,
        /// The value of a vCard's [`Kind::CONTACT_CARD`].
        card: Option<Bytes>,
        /// The display name of its collection; empty when it is unknown.
        collection_name: String,
        /// The log index of the entry that stored it.
        file_index: u64,
    },
}

impl Retained {
    /// Its row, if it is a message.
    pub fn message(&self) -> Option<&MessageRow> {
        if let Item::Message { row, .. } = &self.item { Some(row) } else { None }
    }

    /// The hash and size of the file that it holds.
    pub fn file(&self) -> Option<(BodyHash, u64)> {
        match &self.item {
            Item::Message { row, .. } => Some((row.hash, row.size)),
            Item::Resource { resource, .. } => resource.file().map(|body| (body.hash, body.size)),
            Item::Folder | Item::Object { .. } => None,
        }
    }
}

/// The lowest id of what was deleted at this time or later.
pub fn first_id_at(at: UnixMillis) -> MessageId {
    // An id has 48 bits for the time.
    OperationId::new(at.min((1 << 48) - 1), [0; 10])
}

/// A retained item of an account.
pub fn get(from: &dyn Read, account: AccountId, id: MessageId) -> Result<Option<Retained>, ReadError> {
    from.get(&key::retained(account, id))?.map(|value| codec::decode(&value)).transpose()
}

/// The retained item with this id, and its account.
pub fn by_id(from: &dyn Read, id: MessageId) -> Result<Option<(AccountId, Retained)>, ReadError> {
    let owner = from.get(&key::retained_owner(id))?.and_then(|value| key::number_at(&value, 0));
    let Some(account) = owner.map(AccountId) else { return Ok(None) };
    Ok(get(from, account, id)?.map(|retained| (account, retained)))
}

/// Visits the items of an account from `first` on, in the order of their deletion.
pub fn visit(
    from: &dyn Read,
    account: AccountId,
    first: MessageId,
    visit: &mut dyn FnMut(MessageId, Retained) -> ControlFlow<()>,
) -> Result<(), ReadError> {
    let (start, end) = (key::retained(account, first), prefix_end(&key::of_account(b'u', account)));
    let mut failed = None;
    from.scan(&start..&end, &mut |key, value| match (id_in(key), codec::decode(value)) {
        (Some(id), Ok(retained)) => visit(id, retained),
        (_, retained) => {
            failed = retained.err();
            ControlFlow::Break(())
        }
    })?;
    failed.map_or(Ok(()), Err)
}

/// When the oldest item of a shard was deleted.
pub fn oldest(from: &dyn Read) -> Result<Option<UnixMillis>, ReadError> {
    Ok(oldest_ids(from, 1)?.first().map(|id| id.millis()))
}

/// The ids of the `count` oldest items of a shard.
pub fn oldest_ids(from: &dyn Read, count: usize) -> Result<Vec<MessageId>, ReadError> {
    let all = key::retained_owners();
    Ok(first_in(from, &all..&prefix_end(&all), count)?.iter().filter_map(|(key, _)| id_in(key)).collect())
}

/// The index of the latest entry whose erased bodies must leave the disks soon. They stay until a replica purges its
/// log up to there (C7).
pub fn erased_at(from: &dyn Read) -> Result<Option<u64>, ReadError> {
    Ok(from.get(&key::erasure())?.and_then(|value| key::number_at(&value, 0)))
}

fn id_in(key: &[u8]) -> Option<MessageId> {
    key.last_chunk().copied().map(OperationId)
}

pub(super) fn put(txn: &mut dyn Txn, account: AccountId, id: MessageId, retained: &Retained) {
    txn.put(&key::retained(account, id), &codec::encode(retained));
    txn.put(&key::retained_owner(id), &account.0.to_be_bytes());
}
