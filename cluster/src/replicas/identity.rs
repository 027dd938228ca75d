//! This node's id and the replicas that it holds: one small record, written before a replica is created.
//!
//! A replica's id is drawn from a counter of the directory and never reused (C10). The record distinguishes a replica
//! that has data from one that never received any, so that a replica that lost its log is never started as a new one.

use crate::error::StartError;
use crate::files::FileError;
use bytes::Bytes;
use model::{GroupId, NodeId, codec};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::Store;

const FILE: &str = "identity";
const FORMAT: u8 = 2;
/// The format of the first release.
const FORMAT_OF_ONE_NODE: u8 = 1;
/// The format of a recovery in progress; see [`crate::repair::recover`].
pub const FORMAT_OF_RECOVERY: u8 = 3;

/// The identity record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    /// This node's id; never reused.
    pub node: NodeId,
    /// The replica this node holds of each group.
    pub replicas: BTreeMap<GroupId, ReplicaRecord>,
    /// The highest replica id this node ever held of each group: a new replica must have a higher one.
    pub highest: BTreeMap<GroupId, u64>,
}

/// A replica this node holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaRecord {
    /// The replica's id.
    pub replica: u64,
    /// Decides whether data must be on disk.
    pub state: ReplicaState,
}

/// The life cycle of a replica on this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplicaState {
    /// Creates its group as the only member. Needs no data on disk.
    Founding,
    /// Waits for a leader to send it the group. Needs no data on disk.
    Waiting,
    /// Has data: an empty log means data loss.
    Formed,
    /// Is being removed from this node; what is left on disk is deleted.
    Erasing,
}

#[derive(Deserialize)]
#[cfg_attr(test, derive(Serialize))]
struct IdentityOfOneNode {
    node: NodeId,
    replicas: BTreeMap<GroupId, u64>,
    _next_replica: u64,
    formed: bool,
}

impl Identity {
    /// The first node of a new cluster: holds a replica of the directory and of so many shards.
    pub fn first(shards: u32) -> Self {
        let groups = std::iter::once(GroupId::DIRECTORY).chain((1..=shards).map(GroupId));
        Self::holding(NodeId(1), groups.zip(1..).collect(), ReplicaState::Founding)
    }

    /// A node that was admitted and holds no replica yet.
    pub fn admitted(node: NodeId) -> Self {
        Self::holding(node, BTreeMap::new(), ReplicaState::Waiting)
    }

    fn holding(node: NodeId, replicas: BTreeMap<GroupId, u64>, state: ReplicaState) -> Self {
        let record =
            replicas.iter().map(|(group, replica)| (*group, ReplicaRecord { replica: *replica, state })).collect();
        Identity { node, replicas: record, highest: replicas }
    }

    /// Records a replica that is about to be created. Returns `false`, and records nothing, when its id is not a new
    /// one.
    pub fn take(&mut self, group: GroupId, replica: u64) -> bool {
        let passed =
            self.replicas.contains_key(&group) || self.highest.get(&group).is_some_and(|high| *high >= replica);
        if !passed {
            self.highest.insert(group, replica);
            self.replicas.insert(group, ReplicaRecord { replica, state: ReplicaState::Waiting });
        }
        !passed
    }

    /// Records the state of a replica.
    pub fn set_state(&mut self, group: GroupId, state: ReplicaState) {
        if let Some(record) = self.replicas.get_mut(&group) {
            record.state = state;
        }
    }

    /// Reads the record; `None` in a new data directory. Blocks.
    pub fn load(store: &Store) -> Result<Option<Self>, StartError> {
        let Some(bytes) = read(store)? else { return Ok(None) };
        if bytes.first() == Some(&FORMAT_OF_RECOVERY) {
            return Err(StartError::Recovering { data: store.data().display().to_string() });
        }
        Ok(Some(Self::decode(&bytes).map_err(damaged)?))
    }

    /// An encoded record without its replicas. Their ids stay used (C10).
    pub fn without_replicas(bytes: &[u8]) -> Result<Vec<u8>, FileError> {
        let identity = Identity { replicas: BTreeMap::new(), ..Self::decode(bytes).map_err(damaged)? };
        Ok(codec::encode_as(FORMAT, &identity))
    }

    fn decode(bytes: &[u8]) -> Result<Self, model::ReadError> {
        if bytes.first() != Some(&FORMAT_OF_ONE_NODE) {
            return codec::decode_as(FORMAT, bytes);
        }
        let old: IdentityOfOneNode = codec::decode_as(FORMAT_OF_ONE_NODE, bytes)?;
        let state = if old.formed { ReplicaState::Formed } else { ReplicaState::Founding };
        Ok(Self::holding(old.node, old.replicas, state))
    }

    /// Writes the record durably. Blocks.
    pub fn save(&self, store: &Store) -> Result<(), FileError> {
        write(store, &codec::encode_as(FORMAT, self))
    }
}

/// The record's raw bytes. Blocks.
pub fn read(store: &Store) -> Result<Option<Bytes>, FileError> {
    store.identity().map_err(|error| FileError::Io { path: FILE.into(), error })
}

/// Replaces the record durably. Blocks.
pub fn write(store: &Store, bytes: &[u8]) -> Result<(), FileError> {
    store.set_identity(bytes).map_err(|error| FileError::Io { path: FILE.into(), error })
}

/// The record cannot be decoded.
pub fn damaged(error: model::ReadError) -> FileError {
    FileError::Damaged { path: FILE.into(), reason: error.to_string() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replica_ids_of_a_new_cluster_are_distinct() {
        let identity = Identity::first(model::limits::SHARDS);
        let mut ids: Vec<_> = identity.replicas.values().map(|record| record.replica).collect();
        assert_eq!(ids.len() as u32, model::limits::SHARDS + 1);
        ids.sort_unstable();
        ids.dedup();
        assert_eq!(ids.len(), identity.replicas.len());
    }

    #[test]
    fn the_record_of_the_first_release_is_read() {
        let replicas = BTreeMap::from([(GroupId(0), 1), (GroupId(1), 2)]);
        for (formed, state) in [(true, ReplicaState::Formed), (false, ReplicaState::Founding)] {
            let old = IdentityOfOneNode { node: NodeId(1), replicas: replicas.clone(), _next_replica: 3, formed };
            let read = Identity::decode(&codec::encode(&old)).unwrap();
            assert_eq!(read, Identity::holding(NodeId(1), replicas.clone(), state));
            assert_eq!(Identity::decode(&codec::encode_as(FORMAT, &read)).unwrap(), read);
        }
        assert!(Identity::decode(&[9]).is_err());
    }

    #[test]
    fn a_replica_id_that_was_passed_is_never_taken() {
        let (mut identity, group) = (Identity::admitted(NodeId(2)), GroupId(4));
        assert!(identity.take(group, 40));
        assert!(!identity.take(group, 41), "one replica of a group at a time");
        identity.replicas.remove(&group);
        assert!(!identity.take(group, 40));
        assert!(!identity.take(group, 39));
        assert!(identity.take(group, 41));
    }
}
