//! What replicas send to each other, as bytes.
//!
//! Frames are `model::codec` values, whose first byte is their format. Log entries are sent as they are stored in the
//! log.

use crate::raft::codec;
use crate::raft::form;
use crate::raft::types::{AppendResponse, DecodeError, LogId, SnapshotMeta, TypeConfig, Vote};
use bytes::Bytes;
use model::{BodyHash, GroupId};
use openraft::raft::{AppendEntriesRequest, TransferLeaderRequest, TransferLeaderResponse, VoteRequest};
use serde::{Deserialize, Serialize};

/// The replica that a message is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaAddress {
    /// Its group.
    pub group: GroupId,
    /// Its id, which is never reused (C10).
    pub replica: u64,
}

/// A request for a vote or a pre-vote.
#[derive(Debug, Serialize, Deserialize)]
pub struct VoteCall {
    /// The replica that votes.
    pub to: ReplicaAddress,
    #[serde(with = "form")]
    vote: Vote,
    /// The candidate's last entry.
    #[serde(with = "form")]
    pub last: Option<LogId>,
    mandate: Mandate,
}

/// Whether a leader has handed over to a candidate. Its followers then vote although it has their lease.
#[derive(Debug, Serialize, Deserialize)]
enum Mandate {
    None,
    /// Before [`model::Feature::NamedTransfers`].
    Unnamed,
    /// The followers of a later leader keep its lease, or a delayed transfer would make its reads stale (I10).
    Of(#[serde(with = "form")] Vote),
}

/// A leader transfers its leadership.
#[derive(Debug, Serialize, Deserialize)]
pub struct TransferCall {
    /// The replica that receives the message.
    pub to: ReplicaAddress,
    /// The new leader, and the last entry that it needs.
    #[serde(with = "form")]
    pub request: TransferLeaderRequest<TypeConfig>,
}

/// The response to a [`TransferCall`].
pub type TransferResponse = TransferLeaderResponse<TypeConfig>;

/// Entries to append; one frame of an append stream, whose header is the [`ReplicaAddress`].
#[derive(Debug, Serialize, Deserialize)]
pub struct AppendRequest {
    #[serde(with = "form")]
    vote: Vote,
    #[serde(with = "form")]
    previous: Option<LogId>,
    #[serde(with = "form")]
    commit: Option<LogId>,
    entries: Vec<Bytes>,
}

/// A heartbeat: an append without entries.
#[derive(Debug, Serialize, Deserialize)]
pub struct Heartbeat {
    /// The follower.
    pub to: ReplicaAddress,
    /// The leader's vote.
    #[serde(with = "form")]
    pub vote: Vote,
    /// The last entry that is known to match.
    #[serde(with = "form")]
    pub previous: Option<LogId>,
    /// The last committed entry.
    #[serde(with = "form")]
    pub commit: Option<LogId>,
}

/// The response to each heartbeat of a frame, in order; `None` when there was none in time.
pub type HeartbeatResponses = Vec<Option<AppendResponse>>;

/// The header of a stream that carries a snapshot.
#[derive(Debug, Serialize, Deserialize)]
pub struct SnapshotHeader {
    /// The replica that installs it.
    pub to: ReplicaAddress,
    /// The leader's vote.
    #[serde(with = "form")]
    pub vote: Vote,
    /// The metadata of the snapshot.
    #[serde(with = "form")]
    pub meta: SnapshotMeta,
}

/// The frames of the sender, in this order; requested bodies follow as frames of [`crate::body_transfer`].
#[derive(Debug, Serialize, Deserialize)]
pub enum SnapshotFrame {
    /// Rows.
    Rows(Bytes),
    /// Names of the bodies that the rows refer to.
    Bodies(Vec<BodyHash>),
    /// All rows and names of bodies are sent.
    End,
}

/// The frames of the receiver.
#[derive(Debug, Serialize, Deserialize)]
pub enum SnapshotReply {
    /// Requests these bodies, which are missing.
    Missing(Vec<BodyHash>),
    /// The snapshot is installed, or a higher vote was seen.
    Installed(#[serde(with = "form")] Vote),
}

impl VoteCall {
    /// `may_name` tells whether every node understands [`Mandate::Of`].
    pub fn new(to: ReplicaAddress, request: &VoteRequest<TypeConfig>, may_name: bool) -> Self {
        let mandate = match request.leadership_transfer_from {
            None => Mandate::None,
            Some(leader) if may_name => Mandate::Of(leader),
            Some(_) => Mandate::Unnamed,
        };
        VoteCall { to, vote: request.vote, last: request.last_log_id, mandate }
    }

    /// The request, for a voter whose vote is `own`.
    pub fn request(&self, own: Vote) -> VoteRequest<TypeConfig> {
        let leadership_transfer_from = match self.mandate {
            Mandate::None => None,
            // A successor stands in the term after its leader's.
            Mandate::Unnamed => (self.vote.leader_id.term == own.leader_id.term + 1).then_some(own),
            Mandate::Of(leader) => Some(leader),
        };
        VoteRequest { vote: self.vote, last_log_id: self.last, leadership_transfer_from }
    }
}

impl AppendRequest {
    /// Encodes a request.
    pub fn encode(request: &AppendEntriesRequest<TypeConfig>) -> Bytes {
        codec::encode(&AppendRequest {
            vote: request.vote,
            previous: request.prev_log_id,
            commit: request.leader_commit,
            entries: request.entries.iter().map(codec::encode_entry).collect(),
        })
    }

    /// Decodes what [`Self::encode`] returned.
    pub fn decode(frame: &[u8]) -> Result<AppendEntriesRequest<TypeConfig>, DecodeError> {
        let AppendRequest { vote, previous, commit, entries } = codec::decode(frame)?;
        let entries = entries.iter().map(codec::decode_entry).collect::<Result<_, _>>()?;
        Ok(AppendEntriesRequest { vote, prev_log_id: previous, entries, leader_commit: commit })
    }
}

impl Heartbeat {
    /// The request that it stands for.
    pub fn request(&self) -> AppendEntriesRequest<TypeConfig> {
        AppendEntriesRequest {
            vote: self.vote,
            prev_log_id: self.previous,
            entries: Vec::new(),
            leader_commit: self.commit,
        }
    }
}
