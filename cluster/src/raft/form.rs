//! How openraft's values look on the wire and on disk. A release of the library may add or reorder fields, while logs
//! and older peers keep their bytes. So its own serialisation is switched off, and each value has a form that is ours.
//!
//! A field of one of our structs says `#[serde(with = "form")]`; a value on its own goes through [`encode`].

use crate::raft::types::{
    AppendResponse, DecodeError, LeaderId, LogId, Member, Membership, SnapshotMeta, StoredMembership, TypeConfig, Vote,
    VoteResponse,
};
use bytes::Bytes;
use openraft::raft::{AppendError, TransferLeaderError, TransferLeaderRequest};
use openraft::vote::RaftLeaderId;
use serde::de::{self, DeserializeOwned};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::{BTreeMap, BTreeSet};

/// A value of openraft that is sent or stored.
pub trait HasForm: Sized {
    /// What is serialised in its place.
    type Form: Serialize + DeserializeOwned;

    fn to_form(&self) -> Self::Form;

    fn from_form(form: Self::Form) -> Result<Self, DecodeError>;
}

type FormOf<T> = <T as HasForm>::Form;

/// Encodes a vote, a position, a membership or a response.
pub fn encode<T: HasForm>(value: &T) -> Bytes {
    Bytes::from(model::codec::encode(&value.to_form()))
}

/// Decodes what [`encode`] returned.
pub fn decode<T: HasForm>(bytes: &[u8]) -> Result<T, DecodeError> {
    T::from_form(model::codec::decode(bytes).map_err(DecodeError::value)?)
}

pub fn serialize<T: HasForm, S: Serializer>(value: &T, serializer: S) -> Result<S::Ok, S::Error> {
    value.to_form().serialize(serializer)
}

pub fn deserialize<'de, T: HasForm, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
    T::from_form(T::Form::deserialize(deserializer)?).map_err(de::Error::custom)
}

impl HasForm for LeaderId {
    /// The term and the replica.
    type Form = (u64, u64);

    fn to_form(&self) -> Self::Form {
        (self.term, self.node_id)
    }

    fn from_form((term, replica): Self::Form) -> Result<Self, DecodeError> {
        Ok(LeaderId::new(term, replica))
    }
}

impl HasForm for LogId {
    /// The leader and the index.
    type Form = (FormOf<LeaderId>, u64);

    fn to_form(&self) -> Self::Form {
        (self.leader_id.to_form(), self.index)
    }

    fn from_form((leader, index): Self::Form) -> Result<Self, DecodeError> {
        Ok(LogId::new(LeaderId::from_form(leader)?, index))
    }
}

impl HasForm for Vote {
    /// The candidate, and whether a quorum has elected it.
    type Form = (FormOf<LeaderId>, bool);

    fn to_form(&self) -> Self::Form {
        (self.leader_id.to_form(), self.committed)
    }

    fn from_form((leader, committed): Self::Form) -> Result<Self, DecodeError> {
        Ok(Vote { leader_id: LeaderId::from_form(leader)?, committed })
    }
}

impl HasForm for Membership {
    /// One set of voters, or two during a change, and all members.
    type Form = (Vec<BTreeSet<u64>>, BTreeMap<u64, Member>);

    fn to_form(&self) -> Self::Form {
        (self.get_joint_config().clone(), self.nodes().map(|(replica, member)| (*replica, member.clone())).collect())
    }

    fn from_form((voters, members): Self::Form) -> Result<Self, DecodeError> {
        Membership::new(voters, members).map_err(|error| DecodeError::new(error.to_string()))
    }
}

impl HasForm for StoredMembership {
    type Form = (FormOf<Option<LogId>>, FormOf<Membership>);

    fn to_form(&self) -> Self::Form {
        (self.log_id().to_form(), self.membership().to_form())
    }

    fn from_form((log_id, membership): Self::Form) -> Result<Self, DecodeError> {
        Ok(StoredMembership::new(HasForm::from_form(log_id)?, HasForm::from_form(membership)?))
    }
}

impl HasForm for SnapshotMeta {
    /// The last entry, the members, and a name that is always empty.
    type Form = (FormOf<Option<LogId>>, FormOf<StoredMembership>, String);

    fn to_form(&self) -> Self::Form {
        (self.last_log_id.to_form(), self.last_membership.to_form(), String::new())
    }

    fn from_form((last, members, _): Self::Form) -> Result<Self, DecodeError> {
        Ok(SnapshotMeta { last_log_id: HasForm::from_form(last)?, last_membership: HasForm::from_form(members)? })
    }
}

impl HasForm for VoteResponse {
    /// The voter's vote, whether it grants the request, and its last entry.
    type Form = (FormOf<Vote>, bool, FormOf<Option<LogId>>);

    fn to_form(&self) -> Self::Form {
        (self.vote.to_form(), self.vote_granted, self.last_log_id.to_form())
    }

    fn from_form((vote, is_granted, last): Self::Form) -> Result<Self, DecodeError> {
        Ok(VoteResponse::new(Vote::from_form(vote)?, HasForm::from_form(last)?, is_granted))
    }
}

impl HasForm for TransferLeaderRequest<TypeConfig> {
    /// The leader's vote, its successor, and the last entry that the successor needs.
    type Form = (FormOf<Vote>, u64, FormOf<Option<LogId>>);

    fn to_form(&self) -> Self::Form {
        (self.from_leader().to_form(), *self.to_node_id(), self.last_log_id().copied().to_form())
    }

    fn from_form((leader, successor, last): Self::Form) -> Result<Self, DecodeError> {
        Ok(TransferLeaderRequest::new(HasForm::from_form(leader)?, successor, HasForm::from_form(last)?))
    }
}

/// Why a successor does not take over: what the leader has expected, and what the successor has.
#[derive(Serialize, Deserialize)]
pub enum TransferRefusal {
    VoteChanged(FormOf<Vote>, FormOf<Vote>),
    LogNotFlushed(FormOf<Option<LogId>>, FormOf<Option<LogId>>),
}

impl HasForm for Result<(), TransferLeaderError<TypeConfig>> {
    type Form = Result<(), TransferRefusal>;

    fn to_form(&self) -> Self::Form {
        self.as_ref().copied().map_err(|error| match error {
            TransferLeaderError::VoteChanged { expected, actual } => {
                TransferRefusal::VoteChanged(expected.to_form(), actual.to_form())
            }
            TransferLeaderError::LogNotFlushed { expected, actual } => {
                TransferRefusal::LogNotFlushed(expected.to_form(), actual.to_form())
            }
        })
    }

    fn from_form(form: Self::Form) -> Result<Self, DecodeError> {
        Ok(match form {
            Ok(()) => Ok(()),
            Err(TransferRefusal::VoteChanged(expected, actual)) => Err(TransferLeaderError::VoteChanged {
                expected: HasForm::from_form(expected)?,
                actual: HasForm::from_form(actual)?,
            }),
            Err(TransferRefusal::LogNotFlushed(expected, actual)) => Err(TransferLeaderError::LogNotFlushed {
                expected: HasForm::from_form(expected)?,
                actual: HasForm::from_form(actual)?,
            }),
        })
    }
}

/// Why a follower does not take entries.
#[derive(Serialize, Deserialize)]
pub enum AppendRefusal {
    /// It lacks this entry, which precedes them. The leader searches for the last common one.
    Conflict(FormOf<LogId>),
    HigherVote(FormOf<Vote>),
}

impl HasForm for AppendResponse {
    /// On success, the last entry that matches the leader's.
    type Form = Result<FormOf<Option<LogId>>, AppendRefusal>;

    fn to_form(&self) -> Self::Form {
        match self {
            Ok(matching) => Ok(matching.to_form()),
            Err(AppendError::Conflict { log_id, .. }) => Err(AppendRefusal::Conflict(log_id.to_form())),
            Err(AppendError::HigherVote(vote)) => Err(AppendRefusal::HigherVote(vote.to_form())),
        }
    }

    fn from_form(form: Self::Form) -> Result<Self, DecodeError> {
        Ok(match form {
            Ok(matching) => Ok(HasForm::from_form(matching)?),
            Err(AppendRefusal::Conflict(id)) => {
                Err(AppendError::Conflict { log_id: LogId::from_form(id)?, hint: None })
            }
            Err(AppendRefusal::HigherVote(vote)) => Err(AppendError::HigherVote(Vote::from_form(vote)?)),
        })
    }
}

impl<T: HasForm> HasForm for Option<T> {
    type Form = Option<T::Form>;

    fn to_form(&self) -> Self::Form {
        self.as_ref().map(T::to_form)
    }

    fn from_form(form: Self::Form) -> Result<Self, DecodeError> {
        form.map(T::from_form).transpose()
    }
}

impl<T: HasForm> HasForm for Vec<T> {
    type Form = Vec<T::Form>;

    fn to_form(&self) -> Self::Form {
        self.iter().map(T::to_form).collect()
    }

    fn from_form(form: Self::Form) -> Result<Self, DecodeError> {
        form.into_iter().map(T::from_form).collect()
    }
}
