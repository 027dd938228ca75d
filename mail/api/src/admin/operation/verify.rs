//! The progress and findings of `verify`, and mail that is set aside.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The running or last scrub of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct VerifyItem {
    /// The node's name.
    pub node: String,
    /// Whether the scrub is still running.
    pub running: bool,
    /// The node's replicas.
    pub groups: u32,
    /// Those that are finished.
    pub groups_done: u32,
    /// Messages whose body was checked.
    pub messages: u64,
    /// Bytes of bodies that were read.
    pub bytes: u64,
    /// Bodies that were restored.
    pub repaired_bodies: u64,
    /// Shards whose replica differed from the majority and was given up for a new one.
    pub replaced_replicas: Vec<u32>,
    /// Bodies of which no sound copy was found.
    pub damaged_bodies: u64,
    /// The first messages with such bodies.
    pub damaged_messages: Vec<DamagedMessage>,
    /// Damage of the database that remains, each with its remedy.
    pub problems: Vec<String>,
    /// What could not be checked, and why.
    pub unchecked: Vec<String>,
    /// The first files in the Maildir tree that are in no mailbox, relative to the data directory.
    pub foreign_files: Vec<String>,
    /// The first files with messages that were still being stored when a node stopped. They are no damage.
    pub uncommitted_messages: Vec<String>,
}

/// A message whose body has no sound copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DamagedMessage {
    /// Which it is, in words.
    pub description: String,
    /// Its account, or the sender of a queued message.
    pub address: Option<String>,
    /// Its folder, when it is in a mailbox.
    pub folder: Option<String>,
    /// Its UID there.
    pub uid: Option<u32>,
    /// Its id, when it is in the queue.
    pub queue_id: Option<String>,
    /// The body's file, relative to the data directory.
    pub file: String,
}

/// What names a body that no node has a sound copy of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LostKind {
    /// A message in a folder.
    Message,
    Queued,
    /// A message that is retained for undelete.
    Deleted,
    /// An upload, an event or a contact. It is not removed.
    Other,
}

/// What the rows say of a message that no node has a sound copy of.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LostItem {
    pub kind: LostKind,
    /// Its account, or the sender of a queued message.
    pub address: Option<String>,
    /// Its folder, or the path of an event or a contact.
    pub folder: Option<String>,
    pub uid: Option<u32>,
    pub queue_id: Option<String>,
    /// When it was received, in RFC 3339.
    pub date: Option<String>,
    /// In bytes.
    pub size: u64,
    /// The hash of its body, in hexadecimal.
    pub body: String,
}

/// The lost mail of some bodies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostPage {
    pub items: Vec<LostItem>,
    /// The body after which the listing continues; `None` at its end.
    pub next: Option<String>,
}

/// The result of removing lost mail.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostRemoval {
    /// Messages.
    pub removed: u64,
    /// Rows that still name one of the bodies.
    pub remaining: u64,
}

/// Messages of one owner that are set aside on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetAsideItem {
    /// The first address of their account, `account-ID` if that is unknown, or `queue`.
    pub owner: String,
    /// How many.
    pub messages: u64,
    /// The files of those that are damaged, relative to the data directory.
    pub damaged_files: Vec<String>,
}

/// What only another data directory had is being put back.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Salvaged {
    pub messages: u64,
    /// It is unknown where that directory left the cluster's history.
    pub is_inexact: bool,
}
