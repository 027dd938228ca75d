//! The body of a small queue message: a row beside that of the message, and no file. Format 9.
//!
//! Most messages leave the queue within a second. To create, link and remove two names for that time costs more than their delivery.

use super::NewQueued;
use crate::ids::MessageId;
use crate::key;
use crate::limits::SMALL_BODY_BYTES_MAX;
use crate::txn::{Read, ReadError, Txn};

/// The body of a queue message, if it is a row.
pub fn of(from: &dyn Read, message: MessageId) -> Result<Option<Vec<u8>>, ReadError> {
    from.get(&key::small_body(message))
}

/// Whether the bodies of all these messages can be rows.
pub fn fit(new: &[NewQueued]) -> bool {
    new.iter().all(|new| new.body.inline.as_ref().is_some_and(|bytes| bytes.len() <= SMALL_BODY_BYTES_MAX))
}

/// Writes the bodies of messages that [`fit`].
pub(super) fn put(txn: &mut dyn Txn, new: &[NewQueued]) {
    for NewQueued { message, body, .. } in new {
        txn.put(&key::small_body(*message), body.inline.as_deref().unwrap_or_default());
    }
}
