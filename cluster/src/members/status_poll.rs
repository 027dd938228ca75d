//! Polling the status of all nodes.

use crate::health::fitness::Vitals;
use crate::health::links::Links;
use crate::health::report::{NodeHealth, NodeReport, WitnessReport};
use crate::health::status::ClusterStatus;
use crate::limits::STATUS_TIMEOUT;
use crate::members::copying::is_copying;
use crate::members::link_check::{own_links, request_links};
use crate::node::context::NodeContext;
use crate::replicas::DesiredGroup;
use crate::runtime::Instant;
use crate::transport::ServeError;
use crate::transport::Service;
use bytes::Bytes;
use futures::future::{join_all, join4};
use model::{GroupId, NodeId, UnixMillis, codec};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The status of one node.
#[derive(Debug, Serialize, Deserialize)]
pub struct StatusResponse {
    /// Its view of the cluster.
    pub status: ClusterStatus,
    /// The observed replicas of the groups that it leads.
    pub led: BTreeMap<GroupId, ObservedGroup>,
    /// Its clock.
    pub clock: UnixMillis,
}

/// A request of [`Service::Health`].
#[derive(Debug, Serialize, Deserialize)]
pub enum HealthRequest {
    /// Returns the node's [`NodeHealth`].
    Report,
    /// The caller's vitals; returns those of the node, if it has sampled them.
    Exchange(Vitals),
    /// Returns its [`crate::CopyProgress`], if it has any.
    Copying,
}

/// The replicas of a group, as its leader sees them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObservedGroup {
    /// Each replica and its node.
    pub places: BTreeMap<u64, NodeId>,
    /// The replicas that vote.
    pub voters: BTreeSet<u64>,
    /// No membership change is in progress.
    pub settled: bool,
    /// The leader's term: the highest one is right.
    pub term: u64,
}

impl ObservedGroup {
    /// Whether nothing is left to do except for nodes that do not respond. A new node that never came back must not
    /// block others.
    pub fn matches_reachable(&self, desired: &DesiredGroup, reachable: &BTreeSet<NodeId>) -> bool {
        let there = |id: &u64| desired.places.get(id).is_some_and(|node| reachable.contains(node));
        let placed = desired.places.iter().all(|(id, node)| self.places.get(id) == Some(node) || !there(id));
        let voting = desired.voters.iter().all(|id| self.voters.contains(id) || !there(id));
        let nobody_else = self.places.keys().all(|id| desired.places.contains_key(id));
        self.settled && placed && voting && nobody_else && self.voters.is_subset(&desired.voters)
    }
}

/// The status of this node.
pub fn local_status(context: &NodeContext) -> StatusResponse {
    let mut led = BTreeMap::new();
    for group in context.replicas.groups() {
        let Some(replica) = group.replica() else { continue };
        let (leadership, members) = (replica.leadership(), replica.members());
        if leadership.here {
            let (places, voters, settled) = (members.nodes, members.voters, members.settled);
            led.insert(group.context().group, ObservedGroup { places, voters, settled, term: leadership.term });
        }
    }
    StatusResponse { status: context.status(), led, clock: context.clock.system_now() }
}

/// The status of every member that responds in time, with the difference of its clock to ours in milliseconds.
pub async fn poll_nodes(context: &NodeContext) -> BTreeMap<NodeId, (StatusResponse, i64)> {
    let here = context.node;
    let rows = context.directory.recent_rows().await.unwrap_or_default();
    let others = rows.members().map(|(node, _)| node).filter(|node| *node != here);
    let asked = join_all(others.map(|node| async move { Some((node, request_status(context, node).await?)) })).await;
    let mut all: BTreeMap<_, _> = asked.into_iter().flatten().collect();
    all.insert(here, (local_status(context), 0));
    all
}

async fn request_status(context: &NodeContext, node: NodeId) -> Option<(StatusResponse, i64)> {
    let asked_at = context.clock.system_now();
    let called = context.transport.call(node, Service::Status, Bytes::new(), Instant::now() + STATUS_TIMEOUT).await;
    let report: StatusResponse = codec::decode(&called.ok()?).ok()?;
    // Our time at half of the round trip.
    let ours = asked_at.midpoint(context.clock.system_now());
    let offset = i64::try_from(report.clock).ok()?.checked_sub(i64::try_from(ours).ok()?)?;
    Some((report, offset))
}

/// See [`crate::Cluster::overview`].
pub async fn overview(context: &NodeContext) -> BTreeMap<NodeId, NodeReport> {
    let rows = context.directory.recent_rows().await.unwrap_or_default();
    let mut own = NodeReport {
        status: context.status(),
        clock_offset_ms: 0,
        deferred_names: deferred_names(context),
        health: local_health(context),
        links: Links::new(),
        copying: None,
    };
    own.copying = context.copy_progress.lock().filter(|_| is_copying(&own.status.groups));
    let others = rows.members().map(|(node, _)| node).filter(|node| *node != context.node);
    let reports = join_all(others.map(|node| request_report(context, node))).await;
    // Last, so that they explain why a peer has just not answered.
    own.links = own_links(context);
    reports.into_iter().flatten().chain([own]).map(|report| (report.status.node, report)).collect()
}

/// A node that does not report its health counts as unreachable, never as healthy (I20).
async fn request_report(context: &NodeContext, node: NodeId) -> Option<NodeReport> {
    let (status, names, links, health) = join4(
        request_status(context, node),
        request_deferred_names(context, node),
        request_links(context, node),
        request_health(context, node, &HealthRequest::Report),
    )
    .await;
    let (StatusResponse { status, .. }, clock_offset_ms) = status?;
    let copying = match is_copying(&status.groups) {
        true => request_health(context, node, &HealthRequest::Copying).await.flatten(),
        false => None,
    };
    Some(NodeReport {
        status,
        clock_offset_ms,
        deferred_names: names.unwrap_or_default(),
        health: health?,
        links: links.unwrap_or_default(),
        copying,
    })
}

/// Calls [`Service::Health`] on another node.
pub async fn request_health<T: DeserializeOwned>(
    context: &NodeContext,
    node: NodeId,
    request: &HealthRequest,
) -> Option<T> {
    let deadline = Instant::now() + STATUS_TIMEOUT;
    let called = context.transport.call(node, Service::Health, codec::encode(request).into(), deadline).await;
    codec::decode(&called.ok()?).ok()
}

/// Handles a [`HealthRequest`]. Reads memory only.
pub fn answer_health(context: &NodeContext, from: NodeId, request: &[u8]) -> Result<Bytes, ServeError> {
    match codec::decode(request)? {
        HealthRequest::Report => Ok(codec::encode(&local_health(context)).into()),
        HealthRequest::Copying => Ok(codec::encode(&*context.copy_progress.lock()).into()),
        HealthRequest::Exchange(vitals) => {
            context.router.vitals.record(from, vitals);
            Ok(codec::encode(&context.router.vitals.of(context.node)).into())
        }
    }
}

/// See [`crate::Cluster::health`].
pub fn local_health(context: &NodeContext) -> NodeHealth {
    let vitals = &context.router.vitals;
    let disconnected = context.transport.peers().into_iter().filter(|peer| !peer.connected).map(|peer| peer.node);
    let peers = context.transport.peers().into_iter().map(|peer| peer.node);
    NodeHealth {
        disk: context.disk(),
        clock: context.clock.trust(),
        history: context.peer_client.histories.report(),
        applied_earlier: vitals.applied_earlier(),
        unreachable: disconnected.filter(|node| vitals.is_unresponsive(*node)).collect(),
        unknown_peers: context.transport.unknown_peers(),
        round_trips: peers.filter_map(|node| Some((node, context.peer_client.liveness.round_trip(node)?))).collect(),
        witness: context.store.is_witness().then(|| witness_report(context)),
    }
}

fn witness_report(context: &NodeContext) -> WitnessReport {
    let held = context.store.held();
    WitnessReport {
        held_bodies: held.bodies,
        held_bytes: held.bytes,
        free_bytes: context.store.space().room(),
        bytes_per_day: context.router.vitals.held_bytes_per_day(),
    }
}

/// Message files that this node could not create or delete, by group.
pub fn deferred_names(context: &NodeContext) -> BTreeMap<GroupId, u64> {
    let groups = context.replicas.groups();
    let counts = groups.iter().map(|group| (group.context().group, group.context().state.deferred_count()));
    counts.filter(|(_, count)| *count > 0).collect()
}

/// The same of another node.
async fn request_deferred_names(context: &NodeContext, node: NodeId) -> Option<BTreeMap<GroupId, u64>> {
    let deadline = Instant::now() + STATUS_TIMEOUT;
    let called = context.transport.call(node, Service::DeferredNames, Bytes::new(), deadline).await;
    codec::decode(&called.ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_who_does_not_answer_may_be_missing_and_nobody_may_be_left_over() {
        let places = |ids: &[u64]| ids.iter().map(|id| (*id, NodeId(*id))).collect::<BTreeMap<_, _>>();
        let voters = |ids: &[u64]| ids.iter().copied().collect::<BTreeSet<_>>();
        let observed = |ids: &[u64], voting: &[u64], settled| ObservedGroup {
            places: places(ids),
            voters: voters(voting),
            settled,
            term: 1,
        };
        let desired = DesiredGroup { places: places(&[1, 2]), voters: voters(&[1, 2]) };
        let (all, without_two) = ([1, 2].map(NodeId).into(), [1].map(NodeId).into());
        assert!(observed(&[1, 2], &[1, 2], true).matches_reachable(&desired, &all));
        assert!(!observed(&[1, 2], &[1, 2], false).matches_reachable(&desired, &all));
        for missing in [observed(&[1], &[1], true), observed(&[1, 2], &[1], true)] {
            assert!(!missing.matches_reachable(&desired, &all));
            assert!(missing.matches_reachable(&desired, &without_two));
        }
        assert!(!observed(&[1, 2, 3], &[1, 2], true).matches_reachable(&desired, &all));
    }
}
