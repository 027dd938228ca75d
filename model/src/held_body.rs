//! Which body file a queued message, an upload or a retained message keeps on disk. All are named by a message id.

use crate::body::BodyHash;
use crate::ids::MessageId;
use crate::mailbox::{retained, upload};
use crate::queue::{small_body, view};
use crate::txn::{Read, ReadError};

/// The body file that is held under this id; `None` when it is done, or its body is a row.
pub fn body_of(from: &dyn Read, message: MessageId) -> Result<Option<(BodyHash, u64)>, ReadError> {
    match view::message(from, message)? {
        Some(row) => Ok(small_body::of(from, message)?.is_none().then_some((row.hash, row.size))),
        None => match upload::by_id(from, message)? {
            Some(upload) => Ok(Some((upload.hash, upload.size))),
            None => {
                Ok(retained::by_id(from, message)?.and_then(|(_, item)| item.message().map(|row| (row.hash, row.size))))
            }
        },
    }
}
