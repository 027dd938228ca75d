//! A witness asks the full nodes up to which log index their files are synced, and releases the bodies that all of them
//! have (I1). What a leader has matched proves less: a replica accepts a committed entry without its body.

use crate::context::NodeContext;
use crate::limits::{CONFIRM_MISSING_BODIES_MAX, CONFIRM_TIMEOUT, FULL_COPIES_MIN, RELEASE_INTERVAL};
use crate::raft::{Confirmation, ReplicaContext};
use crate::replicas::DirectoryRows;
use crate::runtime::{Instant, beat, blocking_with};
use crate::transport::Service;
use bytes::Bytes;
use faults::Fault;
use futures::future::join_all;
use model::{BodyHash, GroupId, NodeId, codec};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use storage::Release;

/// For each group, the last entry that the witness has applied.
type Request = BTreeMap<GroupId, Option<u64>>;

/// Replicas and their nodes.
type Places = BTreeMap<u64, NodeId>;

#[derive(Debug, Default, Serialize, Deserialize)]
struct Response {
    confirmations: BTreeMap<GroupId, Confirmation>,
    /// The bodies that the node lacks all the same.
    missing: BTreeSet<BodyHash>,
}

/// Handles [`Service::Confirm`]. Reads memory only.
pub fn confirm(context: &NodeContext, request: &[u8]) -> Result<Bytes, String> {
    let request: Request = codec::decode(request).map_err(|error| error.to_string())?;
    if context.store.is_witness() || context.store.database_damage().is_some() {
        return Err("this node has no full and sound copy".into());
    }
    let confirm = |(group, applied): (GroupId, Option<u64>)| {
        let confirmation = context.group(group)?.replica()?.confirm(applied)?;
        Some((group, confirmation))
    };
    let confirmations = request.into_iter().filter_map(confirm).collect();
    // After the indexes: apply records a missing body before its entry counts as applied.
    let missing = context.body_repair.missing().filter(|missing| missing.len() <= CONFIRM_MISSING_BODIES_MAX);
    let missing = missing.ok_or("this node is repairing its bodies")?.into_iter().collect();
    Ok(codec::encode(&Response { confirmations, missing }).into())
}

/// The loop of a witness; never returns. It sends nothing while everything is released.
pub async fn run(context: Arc<NodeContext>) {
    let trigger = &context.peer_client.release_trigger;
    loop {
        let request = trigger.pending();
        if let Some(rows) = context.directory.rows().await {
            round(&context, &rows, request.is_some()).await;
        }
        if let Some(number) = request {
            trigger.serve(number);
        }
        tokio::select! {
            biased;
            () = trigger.requested() => {}
            () = beat(RELEASE_INTERVAL) => {}
        }
    }
}

async fn round(context: &NodeContext, rows: &DirectoryRows, is_requested: bool) {
    let replicas = context.replicas.groups().into_iter().map(|group| group.context().clone());
    let due: Vec<(ReplicaContext, Places)> = replicas
        .filter(|replica| is_due(replica, is_requested))
        .filter_map(|replica| full_replicas(rows, &replica).map(|full| (replica, full)))
        .collect();
    let mut requests = BTreeMap::<NodeId, Request>::new();
    for (replica, full) in &due {
        for node in full.values() {
            requests.entry(*node).or_default().insert(replica.group, applied(replica));
        }
    }
    let terms = Vec::from_iter(due.iter().map(|(replica, _)| replica.term()));
    let asked = requests.iter().map(|(node, request)| async move { (*node, ask(context, *node, request).await) });
    let responses: BTreeMap<NodeId, Response> = join_all(asked).await.into_iter().collect();
    // An election may mean that the full nodes were rolled back after they had responded.
    let releases: Vec<Release> = due
        .iter()
        .zip(terms)
        .filter(|((replica, _), before)| replica.term() == *before)
        .filter_map(|((replica, full), _)| next_release(replica, full, copies_min(rows, replica), &responses))
        .collect();
    if !releases.is_empty()
        && let Err(error) = blocking_with(&context.store, move |store| store.release(releases)).await
    {
        tracing::warn!(%error, "failed to release message bodies, will retry");
    }
}

fn applied(replica: &ReplicaContext) -> Option<u64> {
    replica.state.applied().map(|(index, _)| index)
}

fn is_due(replica: &ReplicaContext, is_requested: bool) -> bool {
    let lags = replica.state.released().is_none_or(|released| Some(released) < replica.log.last_index());
    // No entry of the directory names a body.
    !replica.group.is_directory() && (is_requested || lags || replica.state.holds_bodies())
}

/// The replicas that must confirm: those that the directory lists, and the voters that it may have dropped already.
fn full_replicas(rows: &DirectoryRows, replica: &ReplicaContext) -> Option<Places> {
    let mut places = rows.desired(replica.group)?.places;
    // A dropped replica learns of no later membership, and would wait for voters that are gone. So may one without a
    // released index, which accepts no snapshot.
    if !rows.has_dropped(replica.group, replica.replica) && replica.state.released().is_some() {
        places.extend(replica.applied_voters().ok()?);
    }
    places.retain(|_, node| *node != replica.member.node && !rows.is_witness(*node));
    Some(places)
}

/// A node that does not respond confirms nothing.
async fn ask(context: &NodeContext, node: NodeId, request: &Request) -> Response {
    let deadline = Instant::now() + context.peer_client.liveness.timeout(node, CONFIRM_TIMEOUT);
    let response = context.transport.call(node, Service::Confirm, codec::encode(request).into(), deadline).await;
    response.ok().and_then(|response| codec::decode(&response).ok()).unwrap_or_default()
}

/// A removed witness loses its place beside a single full node only when the cluster shrinks to that node. It would
/// wait forever for a second copy.
fn copies_min(rows: &DirectoryRows, replica: &ReplicaContext) -> usize {
    let is_removed = rows.nodes.get(&replica.member.node).is_some_and(|row| !row.stays());
    if is_removed && rows.has_dropped(replica.group, replica.replica) { 1 } else { FULL_COPIES_MIN }
}

/// `None` when the released index would not rise.
fn next_release(
    replica: &ReplicaContext,
    full: &Places,
    copies_min: usize,
    responses: &BTreeMap<NodeId, Response>,
) -> Option<Release> {
    let confirmed = |(id, node): (&u64, &NodeId)| {
        let confirmation = responses.get(node)?.confirmations.get(&replica.group)?;
        (confirmation.replica == *id).then(|| replica.confirmed_index(confirmation))
    };
    let confirmed: Vec<Option<u64>> = full.iter().map(confirmed).collect();
    let upto = releasable(&confirmed, copies_min).filter(|upto| Some(*upto) > replica.state.released())?;
    let mut missed = BTreeSet::<BodyHash>::new();
    for response in full.values().filter_map(|node| responses.get(node)) {
        missed.extend(&response.missing);
    }
    Some(Release { state: replica.state.clone(), upto, missed })
}

/// The index that may be released, given what each full replica of a group has confirmed.
fn releasable(confirmed: &[Option<u64>], copies_min: usize) -> Option<u64> {
    if faults::planted(Fault::WitnessReleasesEarly) {
        return confirmed.iter().copied().max().flatten();
    }
    confirmed.iter().copied().min().flatten().filter(|_| confirmed.len() >= copies_min)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_removed_witness_releases_what_the_last_full_node_has_confirmed() {
        assert_eq!(releasable(&[Some(9)], 1), Some(9));
        assert_eq!(releasable(&[Some(9), None], 1), None, "a second one is listed");
        assert_eq!(releasable(&[], 1), None);
    }

    #[test]
    fn only_what_all_full_replicas_and_at_least_two_have_confirmed_is_released() {
        let releasable = |confirmed: &[Option<u64>]| releasable(confirmed, FULL_COPIES_MIN);
        assert_eq!(releasable(&[Some(9), Some(7)]), Some(7));
        assert_eq!(releasable(&[Some(9), Some(7), Some(2)]), Some(2), "a new replica catches up");
        assert_eq!(releasable(&[Some(9), None]), None, "one is away");
        assert_eq!(releasable(&[Some(9), Some(9), None]), None);
        assert_eq!(releasable(&[Some(9)]), None, "the witness has the second copy");
        assert_eq!(releasable(&[]), None);
    }
}
