//! Which full replicas must confirm before a witness releases bodies.

use super::applied;
use crate::limits::{CONFIRM_TIMEOUT, FULL_COPIES_MIN};
use crate::node::context::NodeContext;
use crate::raft::ReplicaContext;
use crate::replicas::DirectoryRows;
use crate::runtime::Instant;
use crate::transport::ServeError;
use crate::transport::Service;
use bytes::Bytes;
use futures::future::join_all;
use model::{GroupId, NodeId, codec};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Replicas and their nodes.
pub type Places = BTreeMap<u64, NodeId>;

/// The full replicas that must confirm for a replica of a witness, and how many there must be.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmers {
    /// All of them must confirm.
    pub full: Places,
    /// With fewer, nothing is released.
    pub copies_min: usize,
    /// The highest replica id of the directory that named them.
    drawn: u64,
}

impl Confirmers {
    /// Whether they were chosen with knowledge of a member. An unknown one may be about to replace one of them.
    pub fn know(&self, member: u64) -> bool {
        member <= self.drawn || self.full.contains_key(&member)
    }
}

/// What a node's directory says about the replicas of a witness that it has dropped.
#[derive(Debug, Serialize, Deserialize)]
struct Placement {
    /// The last applied entry of the directory.
    index: Option<u64>,
    dropped: BTreeMap<GroupId, Confirmers>,
}

/// Handles [`Service::Placement`] for the witness `from`.
pub async fn placement(context: &NodeContext, from: NodeId, request: &[u8]) -> Result<Bytes, ServeError> {
    let replicas: BTreeMap<GroupId, u64> = codec::decode(request)?;
    if context.group(GroupId::DIRECTORY).is_some_and(|group| group.context().history.fence().is_some()) {
        return Err(ServeError::Fenced(GroupId::DIRECTORY));
    }
    let index = directory_index(context);
    let rows = context.directory.rows().await.ok_or(ServeError::NoDirectory)?;
    let confirmers = |(group, id): (GroupId, u64)| {
        let mut full = rows.desired(group).filter(|_| rows.has_dropped(group, id))?.places;
        full.retain(|_, node| *node != from && !rows.is_witness(*node));
        Some((group, Confirmers { full, copies_min: copies_min(&rows, from, group, id), drawn: rows.drawn }))
    };
    let dropped = replicas.into_iter().filter_map(confirmers).collect();
    Ok(codec::encode(&Placement { index, dropped }).into())
}

/// The replicas that must confirm: those that the directory lists, and the members, which it may have dropped or
/// not know yet.
pub fn local(rows: &DirectoryRows, replica: &ReplicaContext) -> Option<Confirmers> {
    let mut places = rows.desired(replica.group)?.places;
    // A dropped replica learns of no later membership, and would wait for members that are gone. So may one without a
    // released index, which accepts no snapshot.
    if !rows.has_dropped(replica.group, replica.replica) && replica.state.released().is_some() {
        places.extend(replica.applied_members().ok()?.1);
    }
    places.retain(|_, node| *node != replica.member.node && !rows.is_witness(*node));
    let copies_min = copies_min(rows, replica.member.node, replica.group, replica.replica);
    Some(Confirmers { full: places, copies_min, drawn: rows.drawn })
}

fn directory_index(context: &NodeContext) -> Option<u64> {
    context.group(GroupId::DIRECTORY).and_then(|group| applied(group.context()))
}

/// A leaving witness loses its place in the directory too. Its rows then stay as they are, and may list full replicas
/// that are gone and will never confirm.
pub async fn from_peers(
    context: &NodeContext,
    rows: &DirectoryRows,
    due: &[ReplicaContext],
) -> BTreeMap<GroupId, Confirmers> {
    let may_be_outdated = leaves(rows, context.node) || context.replicas.leader_is_silent(GroupId::DIRECTORY);
    let holding = due.iter().filter(|replica| replica.state.holds_bodies());
    let holding: BTreeMap<GroupId, u64> = holding.map(|replica| (replica.group, replica.replica)).collect();
    if !may_be_outdated || holding.is_empty() {
        return BTreeMap::new();
    }
    let request = Bytes::from(codec::encode(&holding));
    let peers: Vec<NodeId> = context.transport.peers().iter().filter(|it| it.connected).map(|it| it.node).collect();
    let asked = join_all(peers.iter().map(|node| {
        let deadline = Instant::now() + context.peer_client.liveness.timeout(*node, CONFIRM_TIMEOUT);
        context.transport.call(*node, Service::Placement, request.clone(), deadline)
    }));
    let placements = asked.await.into_iter().filter_map(|response| codec::decode::<Placement>(&response.ok()?).ok());
    newest(placements, directory_index(context))
}

/// What the newest directory says, if that is newer than the local one.
fn newest(placements: impl Iterator<Item = Placement>, local: Option<u64>) -> BTreeMap<GroupId, Confirmers> {
    let newer = placements.filter(|placement| placement.index > local);
    newer.max_by_key(|placement| placement.index).map(|placement| placement.dropped).unwrap_or_default()
}

fn leaves(rows: &DirectoryRows, node: NodeId) -> bool {
    rows.nodes.get(&node).is_some_and(|row| !row.stays())
}

/// A removed witness loses its place beside a single full node only when the cluster shrinks to that node. It would
/// wait forever for a second copy.
fn copies_min(rows: &DirectoryRows, witness: NodeId, group: GroupId, replica: u64) -> usize {
    if leaves(rows, witness) && rows.has_dropped(group, replica) { 1 } else { FULL_COPIES_MIN }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_directory_names_who_confirms_for_a_dropped_witness() {
        let on = |node: u64| {
            let full = Places::from([(node, NodeId(node))]);
            BTreeMap::from([(GroupId(1), Confirmers { full, copies_min: 1, drawn: node })])
        };
        let placements = || [(50, 1), (97, 5), (45, 2)].map(|(at, id)| Placement { index: Some(at), dropped: on(id) });
        assert_eq!(newest(placements().into_iter(), Some(45)), on(5));
        assert!(newest(placements().into_iter(), Some(97)).is_empty(), "the local one is as new");
    }

    #[test]
    fn a_lagging_witness_does_not_know_a_new_member() {
        let full = Places::from([(2, NodeId(1)), (12, NodeId(2))]);
        let confirmers = Confirmers { full, copies_min: FULL_COPIES_MIN, drawn: 9 };
        assert_eq!([9, 10, 12].map(|member| confirmers.know(member)), [true, false, true]);
    }
}
