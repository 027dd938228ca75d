//! The types that openraft is instantiated with. A replica has an id of its own, which is drawn from a counter and
//! never reused, because a replica that came back empty under its old id could elect itself (C10).

use crate::raft::runtime::Runtime;
use bytes::Bytes;
use model::{Entry, NodeId, Reply};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::{fmt, io};

openraft::declare_raft_types!(
    /// mailnode's types for openraft.
    pub TypeConfig:
        D = Proposal,
        R = ApplyResponse,
        NodeId = u64,
        Node = Member,
        AsyncRuntime = Runtime,
);

/// A log entry.
pub type LogEntry = openraft::alias::EntryOf<TypeConfig>;
/// The payload of a log entry.
pub type LogPayload = openraft::alias::PayloadOf<TypeConfig>;
/// The position of an entry.
pub type LogId = openraft::alias::LogIdOf<TypeConfig>;
/// A term and the replica that stands or leads in it.
pub type LeaderId = openraft::alias::LeaderIdOf<TypeConfig>;
/// A vote.
pub type Vote = openraft::alias::VoteOf<TypeConfig>;
/// The response to a request for a vote or a pre-vote.
pub type VoteResponse = openraft::raft::VoteResponse<TypeConfig>;
/// The response to entries or to a heartbeat.
pub type AppendResponse = openraft::raft::AppendResult<TypeConfig>;
/// A group's members.
pub type Membership = openraft::Membership<u64, Member>;
/// A group's members, and the entry that set them.
pub type StoredMembership = openraft::alias::StoredMembershipOf<TypeConfig>;
/// The metadata of a snapshot.
pub type SnapshotMeta = openraft::alias::SnapshotMetaOf<TypeConfig>;

/// The node of a replica, as stored in the membership entries of a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// The node's id.
    pub node: NodeId,
    /// Always empty, and never read: addresses come from the directory. It is a part of the encoding of every
    /// membership entry on disk, so it cannot be removed.
    pub address: String,
}

impl Default for Member {
    fn default() -> Self {
        Member { node: NodeId(0), address: String::new() }
    }
}

/// A log record cannot be decoded: the disk is corrupt, or a later version has written it.
#[derive(Debug, thiserror::Error)]
#[error("log record cannot be decoded: {0}")]
pub struct DecodeError(String);

impl DecodeError {
    /// The record is invalid for this reason.
    pub fn new(reason: impl Into<String>) -> Self {
        DecodeError(reason.into())
    }

    /// A value inside a record is broken.
    pub fn value(error: model::ReadError) -> Self {
        DecodeError(error.to_string())
    }
}

impl From<DecodeError> for io::Error {
    fn from(error: DecodeError) -> Self {
        io::Error::new(io::ErrorKind::InvalidData, error)
    }
}

/// An entry and its encoding. Both are shared: clones are cheap, and the proposer encodes only once.
#[derive(Clone)]
pub struct Proposal {
    entry: Arc<Entry>,
    encoded: Bytes,
}

impl Proposal {
    /// Encodes `entry`.
    pub fn new(entry: Entry) -> Self {
        let encoded = Bytes::from(model::codec::encode(&entry));
        Proposal { entry: Arc::new(entry), encoded }
    }

    /// Decodes what [`Self::encoded`] returned.
    pub fn decode(encoded: Bytes) -> Result<Self, DecodeError> {
        let entry = model::codec::decode(&encoded).map_err(DecodeError::value)?;
        Ok(Proposal { entry: Arc::new(entry), encoded })
    }

    /// The entry.
    pub fn entry(&self) -> &Arc<Entry> {
        &self.entry
    }

    /// The entry's bytes as stored in the log.
    pub fn encoded(&self) -> &Bytes {
        &self.encoded
    }
}

impl fmt::Debug for Proposal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.entry, out)
    }
}

impl fmt::Display for Proposal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.entry, out)
    }
}

impl PartialEq for Proposal {
    fn eq(&self, other: &Self) -> bool {
        self.encoded == other.encoded
    }
}

/// The result of applying an entry: empty for the entries that consensus adds itself.
#[derive(Clone, Debug, PartialEq)]
pub struct ApplyResponse(pub Option<Reply>);
