//! Deleting released replicas: a local replica that the directory does not list any more is deleted once its group's
//! leader, or another node on its behalf, confirms that the group has released it. Until then it counts, and may hold
//! the only copy of an acknowledged message.

use crate::limits::{REPLICA_GC_INTERVAL, REPLICA_GC_TIMEOUT};
use crate::members::body_handover::hand_over;
use crate::members::status_poll::{ObservedGroup, StatusResponse, poll_nodes};
use crate::node::context::NodeContext;
use crate::runtime::Instant;
use crate::transport::ServeError;
use crate::transport::Service;
use bytes::Bytes;
use futures::future::join_all;
use model::directory::row::NodeState;
use model::{GroupId, NodeId, codec};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Replicas by group, sorted: the candidates in a request, the released ones in its response.
type Replicas = BTreeSet<(GroupId, u64)>;

/// Never returns.
pub async fn run(context: Arc<NodeContext>) {
    let mut watch = context.directory.watch();
    loop {
        if let Err(error) = context.replicas.retry_erasures().await {
            tracing::error!(%error, "a removed replica is still on disk, will retry");
        }
        let candidates = candidates(&context).await;
        if !candidates.is_empty() {
            delete_released(&context, &candidates).await;
        }
        watch.changed(REPLICA_GC_INTERVAL).await;
    }
}

/// Local replicas that may have been released: the directory says so, this node is leaving, or no leader sends to them.
/// The directory of a node that was offline while it was removed never says so, as that replica was released as well. A
/// false candidate does no harm.
async fn candidates(context: &NodeContext) -> Replicas {
    let held: Replicas = context.replicas.ids().await.into_iter().collect();
    let Some(rows) = context.directory.rows().await else { return held };
    let leaves = matches!(rows.state(context.node), Some(NodeState::Leaving | NodeState::Removed));
    let dropped = |(group, replica): &(GroupId, u64)| {
        leaves || rows.has_dropped(*group, *replica) || context.replicas.leader_is_silent(*group)
    };
    let mut candidates: Replicas = held.iter().copied().filter(dropped).collect();
    if candidates.iter().any(|(group, _)| !group.is_directory()) {
        // The directory is released last: through it this node learns about the others.
        candidates.retain(|(group, _)| !group.is_directory());
    }
    candidates
}

async fn delete_released(context: &NodeContext, candidates: &Replicas) {
    let request = Bytes::from(codec::encode(candidates));
    let peers = context.transport.peers();
    let asked = join_all(peers.iter().map(|peer| {
        let deadline = Instant::now() + REPLICA_GC_TIMEOUT;
        context.transport.call(peer.node, Service::Configure, request.clone(), deadline)
    }));
    let answers = asked.await.into_iter().filter_map(|answer| codec::decode::<Replicas>(&answer.ok()?).ok());
    let released: Replicas = answers.flatten().collect();
    if !released.is_empty() {
        context.peer_client.consult_all().await;
    }
    for (group, replica) in released.intersection(candidates) {
        if let Err(error) = hand_over(context, *group).await {
            tracing::info!(%group, replica, %error, "released replica is kept for now");
        } else if let Err(error) = context.replicas.erase(*group, *replica).await {
            tracing::error!(%group, replica, %error, "released replica could not be deleted, will retry");
        }
    }
}

/// Which replicas of other nodes are released, as far as this node can determine. It polls all nodes, because the
/// requesting node may have been offline for so long that it does not know its groups' leaders.
pub async fn released_replicas(context: &NodeContext, request: &[u8]) -> Result<Bytes, ServeError> {
    let asked: Replicas = codec::decode(request)?;
    let rows = context.directory.rows().await.ok_or(ServeError::NoDirectory)?;
    let mut released = asked;
    released.retain(|(group, replica)| rows.has_dropped(*group, *replica));
    if !released.is_empty() {
        let reports = poll_nodes(context).await.into_iter().map(|(node, (report, _))| (node, report)).collect();
        released.retain(|(group, replica)| is_released(&reports, *group, *replica));
    }
    Ok(codec::encode(&released).into())
}

/// Whether a group continues without a replica: its leader does not list it and no membership change is in progress. A
/// majority of its voters in the leader's term proves that no later leader has counted on the replica.
fn is_released(reports: &BTreeMap<NodeId, StatusResponse>, group: GroupId, replica: u64) -> bool {
    let leaders = reports.values().filter_map(|report| report.led.get(&group));
    let is_in_term = |observed: &ObservedGroup, voter: &u64| {
        let at = observed.places.get(voter).and_then(|node| reports.get(node));
        let mut groups = at.into_iter().flat_map(|report| &report.status.groups);
        groups.any(|at| at.group == group && at.replica == *voter && at.term == observed.term)
    };
    leaders.into_iter().any(|observed| {
        let in_term = observed.voters.iter().filter(|voter| is_in_term(observed, voter)).count();
        observed.settled && !observed.places.contains_key(&replica) && 2 * in_term > observed.voters.len()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::status::{ClusterStatus, GroupStatus, Role};

    const GROUP: GroupId = GroupId(1);

    /// The status of node `id`, which holds replica `id`, at `term`.
    fn reports(id: u64, term: u64, led: Option<ObservedGroup>) -> (NodeId, StatusResponse) {
        let group = GroupStatus {
            group: GROUP,
            replica: id,
            role: if led.is_some() { Role::Leader } else { Role::Follower },
            leader: None,
            term,
            last_log: None,
            applied: None,
            purged: None,
            snapshot: None,
            log_entries: 0,
            log_bytes: 0,
            replicas: Vec::new(),
        };
        let (node_name, ca_fingerprint) = (id.to_string(), String::new());
        let status = ClusterStatus { node: NodeId(id), node_name, ca_fingerprint, groups: vec![group] };
        (
            NodeId(id),
            StatusResponse { status, led: led.into_iter().map(|observed| (GROUP, observed)).collect(), clock: 0 },
        )
    }

    fn observed(ids: &[u64], term: u64, settled: bool) -> ObservedGroup {
        let places = ids.iter().map(|id| (*id, NodeId(*id))).collect();
        ObservedGroup { places, voters: ids.iter().copied().collect(), settled, term }
    }

    fn releases_nine(report: impl IntoIterator<Item = (NodeId, StatusResponse)>) -> bool {
        is_released(&report.into_iter().collect(), GROUP, 9)
    }

    #[test]
    fn a_replica_released_once_its_group_goes_on_without_it() {
        let followers = || [reports(2, 5, None), reports(3, 5, None)];
        let leads = |observed| followers().into_iter().chain([reports(1, 5, Some(observed))]);
        assert!(releases_nine(leads(observed(&[1, 2, 3], 5, true))));
        assert!(!releases_nine(leads(observed(&[1, 2, 3], 5, false))), "a change is under way");
        assert!(!releases_nine(leads(observed(&[1, 2, 3, 9], 5, true))), "it is listed");
        assert!(!releases_nine(followers()), "nobody leads");
    }

    #[test]
    fn a_leader_that_others_have_left_is_not_believed() {
        let stale = || reports(1, 5, Some(observed(&[1, 2, 3], 5, true)));
        assert!(!releases_nine([stale(), reports(2, 6, None), reports(3, 6, None)]));
        assert!(!releases_nine([stale()]), "nobody is heard of");
        assert!(releases_nine([stale(), reports(2, 5, None), reports(3, 6, None)]));
    }
}
