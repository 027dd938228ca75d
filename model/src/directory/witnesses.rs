//! Witnesses: nodes that vote, and store only the bodies that a full node may still lack.
//!
//! The role is a setting row that only apply writes, together with the node's own row.

use super::registry::NODE_WITNESS;
use super::row::{GroupRow, NodeRow, key};
use super::{refused, view};
use crate::ids::NodeId;
use crate::limits::FULL_NODES_BESIDE_WITNESS_MIN;
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use std::collections::BTreeSet;

/// Every witness, removed nodes included.
pub fn all(from: &dyn Read) -> Result<BTreeSet<NodeId>, ReadError> {
    Ok(NODE_WITNESS.all(from)?.into_keys().filter_map(|node| node.parse().ok().map(NodeId)).collect())
}

pub(super) fn add(txn: &mut dyn Txn, node: NodeId) {
    txn.put(&key::setting(&NODE_WITNESS.of(node)), b"yes");
}

pub(super) fn remove(txn: &mut dyn Txn, node: NodeId) -> Result<(), ReadError> {
    if all(txn)?.contains(&node) {
        txn.delete(&key::setting(&NODE_WITNESS.of(node)));
    }
    Ok(())
}

pub(super) fn promote(txn: &mut dyn Txn, node: NodeId) -> Result<Reply, ReadError> {
    if !view::node(txn, node)?.is_some_and(|row| row.is_member()) {
        return refused(Refusal::NotFound);
    }
    remove(txn, node)?;
    Ok(Reply::Done)
}

/// Whether enough full nodes stay for a witness, counting only those that `counts` accepts.
pub(super) fn has_full_nodes(from: &dyn Read, counts: impl Fn(NodeId) -> bool) -> Result<bool, ReadError> {
    let (witnesses, nodes) = (all(from)?, view::nodes(from)?);
    let full = nodes.iter().filter(|(node, row)| row.stays() && !witnesses.contains(*node) && counts(**node));
    Ok(full.count() >= FULL_NODES_BESIDE_WITNESS_MIN)
}

/// Whether changing a node's row from `old` to `new` leaves no staying witness beside too few full nodes.
pub(super) fn allows_state(from: &dyn Read, node: NodeId, old: &NodeRow, new: &NodeRow) -> Result<bool, ReadError> {
    let (witnesses, nodes) = (all(from)?, view::nodes(from)?);
    let needs_others = if witnesses.contains(&node) {
        new.stays() && !old.stays()
    } else {
        old.stays() && !new.stays() && witnesses.iter().any(|witness| nodes.get(witness).is_some_and(NodeRow::stays))
    };
    Ok(!needs_others || has_full_nodes(from, |other| other != node)?)
}

/// Whether `node` may be added to a shard that keeps the replicas of `row`.
pub(super) fn allows_place(from: &dyn Read, row: &GroupRow, node: NodeId) -> Result<bool, ReadError> {
    let witnesses = all(from)?;
    if !witnesses.contains(&node) {
        return Ok(true);
    }
    let is_first = row.nodes().all(|other| !witnesses.contains(&other));
    Ok(is_first && has_full_nodes(from, |other| row.replica_on(other).is_some())?)
}
