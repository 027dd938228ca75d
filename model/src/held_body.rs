//! Which body file a queued message, an upload, a resource or a retained item keeps on disk. All are named by a message
//! id.

use crate::body::BodyHash;
use crate::ids::MessageId;
use crate::mailbox::{dav, retained, upload};
use crate::queue::{small_body, view};
use crate::txn::{Read, ReadError};

/// The body file that is held under this id; `None` when it is done, or its body is a row.
pub fn body_of(from: &dyn Read, message: MessageId) -> Result<Option<(BodyHash, u64)>, ReadError> {
    if let Some(row) = view::message(from, message)? {
        return Ok(small_body::of(from, message)?.is_none().then_some((row.hash, row.size)));
    }
    if let Some(upload) = upload::by_id(from, message)? {
        return Ok(Some((upload.hash, upload.size)));
    }
    if let Some((_, item)) = retained::by_id(from, message)? {
        return Ok(item.file());
    }
    Ok(dav::held(from, message)?.map(|held| (held.resource.body.hash, held.resource.body.size)))
}

/// The log index of the entry that stored the body `hash`, if a resource or a retained item holds it under this id.
pub fn file_index(from: &dyn Read, message: MessageId, hash: BodyHash) -> Result<Option<u64>, ReadError> {
    let stored = match retained::by_id(from, message)?.map(|(_, retained)| retained.item) {
        Some(retained::Item::Message { row, .. }) => Some((row.hash, row.file_index)),
        Some(retained::Item::Resource { resource, file_index, .. }) => Some((resource.body.hash, file_index)),
        Some(retained::Item::Folder | retained::Item::Object { .. }) => None,
        None => dav::held(from, message)?.map(|held| (held.resource.body.hash, held.file_index)),
    };
    Ok(stored.filter(|(own, _)| *own == hash).map(|(_, index)| index))
}
