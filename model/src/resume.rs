//! Decides which of a sender's attempts may acknowledge a message, so that one copy is never acknowledged twice (I1).
//!
//! At first that is the attempt whose id the message has, which needs no row. See docs/decisions/sender-retries.md.

use crate::ids::{MessageId, OperationId, UnixMillis};
use crate::limits::RESUMABLE_FOR_MS;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::{codec, key};
use faults::Fault;
use serde::{Deserialize, Serialize};

/// Passes the right to acknowledge a message to another attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resume {
    /// The id under which the message may have been stored.
    pub message: MessageId,
    /// Attempts that will never acknowledge it. Refused as `Used` unless one of them has the right.
    pub abandoned: Vec<OperationId>,
    /// The attempt that gets the right.
    pub attempt: OperationId,
}

/// Whether the rows that keep a message from being stored twice are certain to exist at `now`.
pub fn is_resumable(message: MessageId, now: UnixMillis) -> bool {
    now.abs_diff(message.millis()) <= RESUMABLE_FOR_MS
}

pub(crate) fn apply(txn: &mut dyn Txn, now: UnixMillis, resume: &Resume) -> Result<Reply, ReadError> {
    if !is_resumable(resume.message, now) {
        return Ok(Reply::Refused(Refusal::Expired));
    }
    let key = key::resumed(resume.message);
    let holder: OperationId = txn.get(&key)?.map_or(Ok(resume.message), |row| codec::decode(&row))?;
    if !resume.abandoned.contains(&holder) && !faults::planted(Fault::RetryUnclaimed) {
        return Ok(Reply::Refused(Refusal::Used));
    }
    txn.put(&key, &codec::encode(&resume.attempt));
    Ok(Reply::Done)
}
