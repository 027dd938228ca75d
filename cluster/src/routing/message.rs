//! The messages between nodes about a group, as `model::codec` values.

use crate::error::{ProposeError, ReadError};
use crate::transport::CallError;
use bytes::Bytes;
use model::{Change, GroupId, NodeId, Reply};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Asks another node to propose an entry.
#[derive(Debug, Serialize, Deserialize)]
pub struct ProposeRequest {
    /// The group to propose to.
    pub group: GroupId,
    /// How long to wait for the outcome.
    pub patience_ms: u32,
    /// The entry as its proposer encoded it.
    pub entry: Bytes,
}

/// The response to a [`ProposeRequest`].
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum ProposeResponse {
    /// The entry is committed and applied.
    Done {
        /// The index that a replica must have applied to show it; 0 when the proposer is not to wait for that.
        index: u64,
        /// The reply of the state machine.
        reply: Reply,
    },
    /// Not proposed: another node leads.
    NotLeader(Option<NodeId>),
    /// Not proposed.
    Unavailable,
    /// It may have been proposed.
    Unknown,
    /// Not proposed: too many bytes.
    TooLarge(u64),
}

/// Asks the leader for the index that a replica must have applied to show all acknowledged writes.
#[derive(Debug, Serialize, Deserialize)]
pub struct ReadIndexRequest {
    /// The group to read.
    pub group: GroupId,
}

/// The response to a [`ReadIndexRequest`].
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum ReadIndexResponse {
    /// The read index.
    At(u64),
    /// Another node leads.
    NotLeader(Option<NodeId>),
    /// There is no leader with a quorum now.
    Unavailable,
}

/// Asks for a view of a group's rows; the header of a stream.
#[derive(Debug, Serialize, Deserialize)]
pub struct ViewRequest {
    /// The group to read.
    pub group: GroupId,
}

/// A read of rows in an open view.
#[derive(Debug, Serialize, Deserialize)]
pub enum ViewQuery {
    /// One row.
    Get(Bytes),
    /// Rows of a range, from its start on.
    Scan {
        /// The first key.
        start: Bytes,
        /// The key after the last.
        end: Bytes,
    },
}

/// A response on the stream of a view.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum ViewResponse {
    /// The view is open.
    Open,
    /// One row, or none.
    Row(Option<Bytes>),
    /// Rows of a range, in order.
    Rows {
        /// Keys and values.
        rows: Vec<(Bytes, Bytes)>,
        /// Whether the range may have more rows.
        more: bool,
    },
    /// The rows cannot be opened or read, with the reason.
    Failed(String),
}

/// Subscribes to the changes of a group; the header of a stream.
#[derive(Debug, Serialize, Deserialize)]
pub struct WatchRequest {
    /// The group to watch.
    pub group: GroupId,
}

/// A change on the stream of a watch.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum WatchEvent {
    /// This changed.
    Changed(Change),
    /// Anything may have changed.
    Lagged,
}

impl From<Result<(Reply, u64), ProposeError>> for ProposeResponse {
    fn from(proposed: Result<(Reply, u64), ProposeError>) -> Self {
        match proposed {
            Ok((reply, index)) => ProposeResponse::Done { index, reply },
            Err(ProposeError::NotLeader { hint }) => ProposeResponse::NotLeader(hint),
            Err(ProposeError::Unknown) => ProposeResponse::Unknown,
            Err(ProposeError::TooLarge { bytes }) => ProposeResponse::TooLarge(bytes as u64),
            Err(ProposeError::Unavailable | ProposeError::DiskFull | ProposeError::Stopped) => {
                ProposeResponse::Unavailable
            }
        }
    }
}

impl From<ProposeResponse> for Result<(Reply, u64), ProposeError> {
    fn from(proposed: ProposeResponse) -> Self {
        match proposed {
            ProposeResponse::Done { index, reply } => Ok((reply, index)),
            ProposeResponse::NotLeader(hint) => Err(ProposeError::NotLeader { hint }),
            ProposeResponse::Unavailable => Err(ProposeError::Unavailable),
            ProposeResponse::Unknown => Err(ProposeError::Unknown),
            ProposeResponse::TooLarge(bytes) => {
                Err(ProposeError::TooLarge { bytes: usize::try_from(bytes).unwrap_or(usize::MAX) })
            }
        }
    }
}

impl From<Result<u64, ReadError>> for ReadIndexResponse {
    fn from(index: Result<u64, ReadError>) -> Self {
        match index {
            Ok(index) => ReadIndexResponse::At(index),
            Err(ReadError::NotLeader { hint }) => ReadIndexResponse::NotLeader(hint),
            Err(_) => ReadIndexResponse::Unavailable,
        }
    }
}

impl From<ReadIndexResponse> for Result<u64, ReadError> {
    fn from(indexed: ReadIndexResponse) -> Self {
        match indexed {
            ReadIndexResponse::At(index) => Ok(index),
            ReadIndexResponse::NotLeader(hint) => Err(ReadError::NotLeader { hint }),
            ReadIndexResponse::Unavailable => Err(ReadError::Unavailable),
        }
    }
}

/// What a failed call means for a proposal.
pub fn not_proposed(error: &CallError) -> ProposeError {
    match error {
        CallError::Unreachable(_) | CallError::Refused(_) => ProposeError::Unavailable,
        CallError::Unknown(_) => ProposeError::Unknown,
    }
}

/// Encodes a message.
pub fn encode<T: Serialize>(message: &T) -> Bytes {
    model::codec::encode(message).into()
}

/// A timeout in milliseconds, as messages carry it.
pub fn millis(patience: Duration) -> u32 {
    u32::try_from(patience.as_millis()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::codec::decode;

    #[test]
    fn outcomes_keep_their_meaning_on_the_way() {
        let hint = Some(NodeId(3));
        for outcome in [
            Ok((Reply::Done, 7)),
            Err(ProposeError::NotLeader { hint }),
            Err(ProposeError::Unavailable),
            Err(ProposeError::Unknown),
            Err(ProposeError::TooLarge { bytes: 9 }),
        ] {
            let there: ProposeResponse = decode(&encode(&ProposeResponse::from(outcome.clone()))).unwrap();
            assert_eq!(Result::from(there), outcome);
        }
        for outcome in [Ok(7), Err(ReadError::NotLeader { hint }), Err(ReadError::Unavailable)] {
            let there: ReadIndexResponse = decode(&encode(&ReadIndexResponse::from(outcome.clone()))).unwrap();
            assert_eq!(Result::from(there), outcome);
        }
        // A node that stops has not proposed; another may.
        assert_eq!(ProposeResponse::from(Err(ProposeError::Stopped)), ProposeResponse::Unavailable);
    }
}
