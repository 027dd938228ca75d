//! Turns the rows of a backup into the data directory of a cluster of one: each group is imported as the replica of a
//! stopped node, which is then recovered. The node creates a new certificate authority at its first start, so nodes of
//! the old cluster cannot reach it.

use crate::error::StartError;
use crate::raft::import::position;
use crate::repair::recover::{RecoverError, recover};
use crate::replicas::identity::{Identity, ReplicaState};
use model::{GroupId, NodeId, Read, UnixMillis};
use std::io;
use storage::Store;

/// The id of every imported replica, until the recovery assigns new ones (C10).
const REPLICA: u64 = 0;

/// Imports a group's rows as of the entry at `index`. Their bodies must be in place. Blocks.
pub fn import(store: &Store, node: NodeId, group: GroupId, rows: &dyn Read, index: u64) -> io::Result<()> {
    store.state(group)?.import(rows, &position(node, REPLICA, index)?)
}

/// Completes the data directory after every group was imported. Close the store afterwards. Blocks.
pub fn finish(store: &Store, node: NodeId, now: UnixMillis) -> Result<(), RecoverError> {
    let mut identity = Identity::admitted(node);
    for group in store.groups() {
        identity.take(group, REPLICA);
        identity.set_state(group, ReplicaState::Formed);
    }
    identity.save(store).map_err(StartError::from)?;
    recover(store, now).map(drop)
}
