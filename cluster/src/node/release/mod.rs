//! A witness asks the full nodes up to which log index their files are synced, and releases the bodies that all of them
//! have (I1). What a leader has matched proves less: a replica accepts a committed entry without its body.

mod confirm;
mod confirmers;

pub use confirm::{confirm, has_confirmed_joining};
pub use confirmers::placement;

use crate::limits::RELEASE_INTERVAL;
use crate::node::context::NodeContext;
use crate::raft::ReplicaContext;
use crate::replicas::DirectoryRows;
use crate::runtime::{beat, blocking_with};
use confirm::{Request, Response, ask};
use confirmers::Confirmers;
use faults::Fault;
use futures::future::join_all;
use model::{BodyHash, GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use storage::Release;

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
    let replicas: Vec<ReplicaContext> = replicas.filter(|replica| is_due(replica, is_requested)).collect();
    let mut newer = confirmers::from_peers(context, rows, &replicas).await;
    let with_confirmers = |replica: ReplicaContext| {
        let confirmers = newer.remove(&replica.group).or_else(|| confirmers::local(rows, &replica))?;
        Some((replica, confirmers))
    };
    let due: Vec<(ReplicaContext, Confirmers)> = replicas.into_iter().filter_map(with_confirmers).collect();
    let mut requests = BTreeMap::<NodeId, Request>::new();
    for (replica, confirmers) in &due {
        for node in confirmers.full.values() {
            requests.entry(*node).or_default().insert(replica.group, applied(replica));
        }
    }
    let seen_terms = &context.peer_client.seen_terms;
    let term =
        |replica: &ReplicaContext, seen: &BTreeMap<GroupId, u64>| replica.term().max(seen.get(&replica.group).copied());
    let seen = seen_terms.freeze().await;
    let terms = Vec::from_iter(due.iter().map(|(replica, _)| term(replica, &seen)));
    drop(seen);
    let asked = requests.iter().map(|(node, request)| async move { (*node, ask(context, *node, request).await) });
    let responses: BTreeMap<NodeId, Response> = join_all(asked).await.into_iter().collect();
    // An election may mean that the full nodes were rolled back after they had responded.
    let seen = seen_terms.freeze().await;
    let releases: Vec<Release> = due
        .iter()
        .zip(terms)
        .filter(|((replica, _), before)| term(replica, &seen) == *before)
        .filter_map(|((replica, by), _)| next_release(replica, by, &responses))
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

/// `None` when the released index would not rise.
fn next_release(replica: &ReplicaContext, by: &Confirmers, responses: &BTreeMap<NodeId, Response>) -> Option<Release> {
    let confirmed = |(id, node): (&u64, &NodeId)| {
        let confirmation = responses.get(node)?.confirmations.get(&replica.group)?;
        (confirmation.replica == *id && by.know(confirmation.newest_member))
            .then(|| replica.confirmed_index(confirmation))
    };
    let confirmed: Vec<Option<u64>> = by.full.iter().map(confirmed).collect();
    let upto = releasable(&confirmed, by.copies_min).filter(|upto| Some(*upto) > replica.state.released())?;
    let mut missed = BTreeSet::<BodyHash>::new();
    for response in by.full.values().filter_map(|node| responses.get(node)) {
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
    use crate::limits::FULL_COPIES_MIN;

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
