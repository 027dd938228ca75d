//! Identifies, for the administrator, the messages whose body has no sound copy.

use model::mailbox::{dav, retained, row};
use model::{BodyHash, Touch, Uid, held_body, queue};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{BodyName, Store};

/// A message whose body has no sound copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostMessage {
    /// Its body.
    pub hash: BodyHash,
    /// The body's length in bytes.
    pub size: u64,
    /// The address of its account, or the sender of a queued message; empty when there is none.
    pub owner: String,
    /// Its folder and UID, when it is in a mailbox. An event or a vCard has its path, and the UID 0.
    pub folder: Option<(String, Uid)>,
    /// Its id, when it is in the queue.
    pub queue_id: Option<String>,
}

impl fmt::Display for LostMessage {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.folder, &self.queue_id) {
            (Some((path, 0)), _) => write!(out, "{}, the event or contact {path}", self.owner),
            (Some((folder, uid)), _) => write!(out, "{}, {folder}, UID {uid}", self.owner),
            (None, Some(id)) => write!(out, "queued message {id} from <{}>", self.owner),
            (None, None) if self.owner.is_empty() => write!(out, "an upload, or a message of a removed account"),
            (None, None) => write!(out, "{}, a deleted message", self.owner),
        }
    }
}

/// `None` when its row is gone or unreadable. Blocks.
pub fn describe(store: &Store, hash: BodyHash, (group, touch): &BodyName) -> Option<LostMessage> {
    let rows = store.read_existing(*group)?;
    match *touch {
        Touch::Message(account, folder, uid) => Some(LostMessage {
            hash,
            size: row::message(&rows, account, folder, uid).ok()??.size,
            owner: row::account(&rows, account).ok()??.address,
            folder: Some((row::folder(&rows, account, folder).ok()??.name, uid)),
            queue_id: None,
        }),
        Touch::Queue(id) => {
            let (_, size) = held_body::body_of(&rows, id).ok()??;
            if let Some(dav::Held { account, resource, .. }) = dav::held(&rows, id).ok()? {
                let owner = row::account(&rows, account).ok()??.address;
                let folder = Some((format!("{}/{}", resource.collection, resource.name), 0));
                return Some(LostMessage { hash, size, owner, folder, queue_id: None });
            }
            let sender = queue::view::message(&rows, id).ok()?.map(|row| row.sender);
            let queue_id = sender.is_some().then(|| id.to_string());
            let deleted_by = || Some(row::account(&rows, retained::by_id(&rows, id).ok()??.0).ok()??.address);
            Some(LostMessage {
                hash,
                size,
                owner: sender.or_else(deleted_by).unwrap_or_default(),
                folder: None,
                queue_id,
            })
        }
        Touch::Account(_) | Touch::Folder(..) | Touch::Flags(..) => None,
    }
}
