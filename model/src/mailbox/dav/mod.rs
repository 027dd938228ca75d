//! Calendar and address book resources (format 19): a client's bytes under a name in a collection.
//!
//! A resource is a row of the object table, with its kind's journal. Apply never reads its bytes, and never asks
//! whether its collection exists: readers list every collection that has members.

mod index;
mod restore;
mod transaction;
mod view;
mod writer;

pub use transaction::{Condition, ResourceAction, ResourceChange, Transaction};
pub use view::{Version, item};
pub use view::{
    by_name, by_uid, changes, collection, collections, held, history, members, overlapping, resource, used_bytes,
};

pub(super) use index::forbid_earlier_positions;
pub(super) use writer::{Writer, with};

use crate::body::{BodyHash, BodyRef};
use crate::ids::{AccountId, ModSeq};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// UTC seconds, both included. `i64::MIN` and `i64::MAX` leave a side open.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    pub start: i64,
    pub end: i64,
}

impl Span {
    /// Open on both sides.
    pub const ALL: Span = Span { start: i64::MIN, end: i64::MAX };
}

/// The first 16 bytes of the BLAKE3 hash of a UID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct UidKey(pub [u8; 16]);

/// A calendar object, a vCard or a scheduling message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Resource {
    /// The object id of its collection.
    pub collection: String,
    /// The last segment of its path, decoded. Unique in the collection.
    pub name: String,
    /// Unique in the collection; `None` in the scheduling inbox.
    pub uid: Option<UidKey>,
    /// Inline bytes stay in the row. Any other body is staged, and held as a file.
    pub body: BodyRef,
    /// Covers all its occurrences. `None` counts as [`Span::ALL`], except for a vCard.
    pub span: Option<Span>,
    /// Its summary or name, for the list of deleted items.
    pub title: String,
    /// A vCard that the server made from JSContact. It counts for no quota, and a restored one replaces it.
    pub is_generated: bool,
    /// Opaque here. For a vCard, the hash of the JSContact value that it mirrors.
    pub details: Bytes,
}

impl Resource {
    /// Its body, unless that is in the row.
    pub fn file(&self) -> Option<&BodyRef> {
        self.body.inline.is_none().then_some(&self.body)
    }
}

/// A resource that exists.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Stored {
    pub id: Vec<u8>,
    /// MODSEQ of its latest change.
    pub changed: ModSeq,
    pub resource: Resource,
}

/// What a listing knows of a resource without reading its row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub name: String,
    pub id: Vec<u8>,
    pub hash: BodyHash,
    pub size: u64,
    pub changed: ModSeq,
}

/// The members of a collection, in sum.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CollectionState {
    /// Rises with every change of a member, and with a recovery.
    pub state: ModSeq,
    pub count: u64,
    pub bytes: u64,
    /// Its former display name, if a member was restored while it had no object.
    pub restored_name: Option<String>,
}

/// How far a client has read the changes of a collection. One that has read all is at [`CollectionState::state`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SyncPosition {
    /// Changes above it are due.
    pub modseq: ModSeq,
    /// Changes at `modseq` with a greater name are due too.
    pub after: Option<String>,
    /// Only removals above it are due: a first sync reports none from before its first page.
    pub removed_since: ModSeq,
}

/// The latest change of a name in a collection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberChange {
    Present(Member),
    Removed(String),
}

/// A page of changes, the oldest first. It has each name once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberChanges {
    pub changes: Vec<MemberChange>,
    /// Where the next page, or the next sync, continues.
    pub position: SyncPosition,
    pub has_more: bool,
}

/// A resource whose body is a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Held {
    pub account: AccountId,
    /// The log index of the entry that stored it.
    pub file_index: u64,
    pub resource: Resource,
}
