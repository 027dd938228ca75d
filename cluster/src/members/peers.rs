//! The peers of this node: the members in the directory, also stored in a file, so that a node finds its cluster before
//! its directory is replicated or current.

use crate::files::{FileError, Files, path};
use crate::replicas::DirectoryRows;
use crate::transport::Peer;
use model::{NodeId, codec};
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

const FILE: &str = "peers";
/// Exists only in a cluster that has had a witness. Only used for advice to the operator.
const WITNESSES_FILE: &str = "witnesses";
/// The address at which each peer last answered, for a start while names do not resolve. It may be lost (I13).
const ADDRESSES_FILE: &str = "addresses";

/// The members in the directory that can be reached.
pub fn of(rows: &DirectoryRows) -> BTreeMap<NodeId, Peer> {
    let known = rows.members().filter(|(_, row)| row.facts.key != [0; 32] && !row.facts.address.is_empty());
    known.map(|(node, row)| (node, Peer { address: row.facts.address.clone(), key: row.facts.key })).collect()
}

/// The keys of removed nodes.
pub fn removed(rows: &DirectoryRows) -> BTreeSet<[u8; 32]> {
    rows.nodes.values().filter(|row| !row.is_member()).map(|row| row.facts.key).collect()
}

/// The members as [`of`] returns them, with those of `before` that the rows lack: rows of nodes are never deleted, so
/// such rows are old. A new node reads the directory's past first, and must not reject the connections of the node that
/// sends it the rest.
pub fn after(rows: &DirectoryRows, before: &BTreeMap<NodeId, Peer>) -> BTreeMap<NodeId, Peer> {
    let unknown = before.iter().filter(|(node, _)| !rows.nodes.contains_key(node));
    unknown.map(|(node, peer)| (*node, peer.clone())).chain(of(rows)).collect()
}

/// The peers that were last saved; none in a new data directory. Blocks.
pub fn load(files: &Files) -> Result<BTreeMap<NodeId, Peer>, FileError> {
    let Some(bytes) = files.read(FILE)? else { return Ok(BTreeMap::new()) };
    codec::decode(&bytes).map_err(|error| FileError::Damaged { path: path(FILE), reason: error.to_string() })
}

/// Saves the peers for the next start. Blocks.
pub fn save(files: &Files, peers: &BTreeMap<NodeId, Peer>) -> Result<(), FileError> {
    files.write(FILE, &codec::encode(peers))
}

/// The addresses that were last saved. Blocks.
pub fn load_addresses(files: &Files) -> Result<BTreeMap<NodeId, SocketAddr>, FileError> {
    Ok(files.read(ADDRESSES_FILE)?.and_then(|bytes| codec::decode(&bytes).ok()).unwrap_or_default())
}

/// Saves the addresses that work now, and keeps those of the other peers. Blocks.
pub fn save_addresses(files: &Files, working: &BTreeMap<NodeId, SocketAddr>) -> Result<(), FileError> {
    let saved = load_addresses(files)?;
    let mut addresses = saved.clone();
    addresses.extend(working);
    if addresses == saved { Ok(()) } else { files.write(ADDRESSES_FILE, &codec::encode(&addresses)) }
}

/// The witnesses that were last saved. Blocks.
pub fn load_witnesses(files: &Files) -> Result<BTreeSet<NodeId>, FileError> {
    Ok(files.read(WITNESSES_FILE)?.and_then(|bytes| codec::decode(&bytes).ok()).unwrap_or_default())
}

/// Saves the witnesses if they have changed. Blocks.
pub fn save_witnesses(files: &Files, witnesses: &BTreeSet<NodeId>) -> Result<(), FileError> {
    if load_witnesses(files)? == *witnesses { Ok(()) } else { files.write(WITNESSES_FILE, &codec::encode(witnesses)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::row::{NodeFacts, NodeRow, NodeState};

    fn row(key: u8, state: NodeState) -> NodeRow {
        let facts = NodeFacts { address: format!("h{key}:7025"), key: [key; 32], ..NodeFacts::default() };
        NodeRow { facts, state }
    }

    #[test]
    fn rows_of_the_past_drop_nobody_whom_they_do_not_know_yet() {
        let peer = |key: u8| Peer { address: format!("h{key}:7025"), key: [key; 32] };
        let before = BTreeMap::from([(NodeId(1), peer(1)), (NodeId(3), peer(3))]);
        let mut rows = DirectoryRows::default();
        rows.nodes.insert(NodeId(1), row(1, NodeState::Active));
        rows.nodes.insert(NodeId(2), row(2, NodeState::Active));
        let known: Vec<NodeId> = after(&rows, &before).into_keys().collect();
        assert_eq!(known, [NodeId(1), NodeId(2), NodeId(3)]);
        rows.nodes.insert(NodeId(3), row(3, NodeState::Removed));
        let known: Vec<NodeId> = after(&rows, &before).into_keys().collect();
        assert_eq!(known, [NodeId(1), NodeId(2)], "one that was removed is dropped");
    }
}
