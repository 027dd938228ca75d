//! Carries joins, removals and moves over from a history that was outvoted (I19).
//!
//! They cannot be undone: nodes have erased replicas, and a new node may have the only copy of mail.

use super::members::{NODE_COUNTER, REPLICA_COUNTER, raise};
use super::row::{GroupRow, NodeRow, NodeState, ReplicaPlace, key};
use super::{put, refused, view, witnesses};
use crate::ids::{GroupId, NodeId};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The nodes and replicas of one history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placement {
    /// Every node that has ever been a member.
    pub nodes: BTreeMap<NodeId, NodeRow>,
    /// The replicas of each group.
    pub groups: BTreeMap<GroupId, GroupRow>,
    /// The highest replica id that was drawn.
    pub drawn: u64,
    /// The nodes that are witnesses.
    pub witnesses: BTreeSet<NodeId>,
}

impl Placement {
    /// Reads it from the rows of a directory.
    pub fn read(from: &dyn Read) -> Result<Self, ReadError> {
        let drawn = view::counter(from, REPLICA_COUNTER)?;
        Ok(Placement {
            nodes: view::nodes(from)?,
            groups: view::groups(from)?,
            drawn,
            witnesses: witnesses::all(from)?,
        })
    }

    /// Whether further changes of `earlier` could have led to this placement. Not if both have assigned the same id.
    pub fn succeeds(&self, earlier: &Placement) -> bool {
        let keeps_node = |(node, old): (&NodeId, &NodeRow)| {
            let is_same = |new: &NodeRow| new.facts.key == old.facts.key && (old.is_member() || !new.is_member());
            self.nodes.get(node).is_some_and(is_same)
        };
        let keeps_group = |(group, old): (&GroupId, &GroupRow)| {
            let is_free = |place: &ReplicaPlace| old.replicas.contains(place) || place.replica > earlier.drawn;
            let follows = |new: &GroupRow| new.revision > old.revision && new.replicas.iter().all(is_free);
            self.groups.get(group).is_some_and(|new| new == old || follows(new))
        };
        let has_changed = self.groups != earlier.groups || self.nodes.len() > earlier.nodes.len();
        has_changed && earlier.nodes.iter().all(keeps_node) && earlier.groups.iter().all(keeps_group)
    }
}

pub(super) fn salvage(txn: &mut dyn Txn, lost: &Placement) -> Result<Reply, ReadError> {
    let current = Placement::read(txn)?;
    if !lost.succeeds(&current) {
        return refused(Refusal::Stale);
    }
    for (node, row) in &lost.nodes {
        let has_left = matches!(row.state, NodeState::Leaving | NodeState::Removed);
        let row = match current.nodes.get(node) {
            None => row.clone(),
            // Groups of this history may still need it for a quorum.
            Some(known) if has_left && known.is_member() => NodeRow { state: NodeState::Leaving, ..known.clone() },
            Some(_) => continue,
        };
        txn.put(&key::node(*node), &row.encode());
        raise(txn, NODE_COUNTER, node.0)?;
    }
    // A witness in either history stays one. If it was promoted, it proposes that again.
    for node in &lost.witnesses {
        witnesses::add(txn, *node);
    }
    for (group, row) in &lost.groups {
        put(txn, &key::group(*group), row);
    }
    raise(txn, REPLICA_COUNTER, lost.drawn)?;
    Ok(Reply::Done)
}
