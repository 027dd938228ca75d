//! What travels on a stream of delegated work.

use crate::transport::ServeError;
use bytes::Bytes;
use model::{AccountId, GroupId, NodeId, codec};
use serde::{Deserialize, Serialize};

/// Work and answers have no stable layout, so only equal releases exchange them. Raise the number when a layout
/// changes between two builds that have the same version and may meet.
const RELEASE: &str = concat!(env!("CARGO_PKG_VERSION"), "/3");

/// What a frame costs beyond its bytes, so that the window also bounds the number of tiny frames.
const FRAME_COST: usize = 64;

/// The first frame of the caller. Its later ones are grants: a `usize` each, the cost of the frames it has consumed.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opening {
    pub shard: GroupId,
    pub account: AccountId,
    pub kind: String,
    pub work: Bytes,
}

/// A frame of the delegate. `Refused` is read by other releases: it stays first, and as it is.
#[derive(Debug, Serialize, Deserialize)]
pub enum Frame {
    /// The work has not begun, and will not.
    Refused(String),
    /// The work is running.
    Alive { leader: Option<NodeId> },
    /// A piece of an answer, with more to come.
    Part(Bytes),
    /// The last piece of an answer.
    Last(Bytes),
    /// No answer follows.
    End,
}

impl Opening {
    pub fn encode(&self) -> Bytes {
        codec::encode(&(RELEASE, self)).into()
    }

    pub fn decode(bytes: &[u8]) -> Result<Opening, ServeError> {
        match codec::decode::<(String, Opening)>(bytes) {
            Ok((release, opening)) if release == RELEASE => Ok(opening),
            _ => Err(ServeError::Declined("this node takes work only from its own release")),
        }
    }
}

impl Frame {
    pub fn encode(&self) -> Bytes {
        codec::encode(self).into()
    }
}

/// How much of the window a piece of an answer takes.
pub fn cost(piece: &Bytes) -> usize {
    piece.len() + FRAME_COST
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_of_another_release_is_refused() {
        let opening = Opening { shard: GroupId(1), account: AccountId(2), kind: "kind".into(), work: "work".into() };
        assert!(Opening::decode(&codec::encode(&("0.0.0/1", &opening))).is_err());
        assert_eq!(Opening::decode(&opening.encode()).unwrap(), opening);
    }
}
