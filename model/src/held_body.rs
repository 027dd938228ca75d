//! Which body file a queued message or an upload keeps on disk. Both are named by a message id.

use crate::body::BodyHash;
use crate::ids::MessageId;
use crate::mailbox::upload;
use crate::queue::{small_body, view};
use crate::txn::{Read, ReadError};

/// The body file that a queue message or an upload holds on to; `None` when it is done, or its body is a row.
pub fn body_of(from: &dyn Read, message: MessageId) -> Result<Option<(BodyHash, u64)>, ReadError> {
    match view::message(from, message)? {
        Some(row) => Ok(small_body::of(from, message)?.is_none().then_some((row.hash, row.size))),
        None => Ok(upload::by_id(from, message)?.map(|upload| (upload.hash, upload.size))),
    }
}
