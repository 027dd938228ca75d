//! Reconciles a group with its row in the directory: the leader adds learners, waits until they have caught up, and changes
//! the voters by joint consensus. It removes learners that are left over as soon as there are any. The next leader continues an interrupted
//! change.

use crate::health::fitness::Fitness;
use crate::health::quorum::is_majority;
use crate::limits::{
    CATCH_UP_LAG_MAX, CHANGE_TIMEOUT, RECONCILE_INTERVAL, RECONCILE_INTERVAL_IDLE, RECONCILED_GROUPS_MAX,
};
use crate::node::context::NodeContext;
use crate::node::release::has_confirmed_joining;
use crate::raft::{ChangeError, Member, Members, Replica};
use crate::replicas::{DesiredGroup, DirectoryRows};
use crate::runtime::Instant;
use futures::StreamExt;
use model::{GroupId, NodeId};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Never returns.
pub async fn run(context: Arc<NodeContext>) {
    let mut watch = context.directory.watch();
    loop {
        let is_busy = match context.directory.rows().await {
            Some(rows) => round(&context, &rows).await,
            None => false,
        };
        watch.changed(if is_busy { RECONCILE_INTERVAL } else { RECONCILE_INTERVAL_IDLE }).await;
    }
}

/// One step for each group that is led here and does not match its row; returns whether there are any.
async fn round(context: &NodeContext, rows: &DirectoryRows) -> bool {
    let led = context.replicas.groups().into_iter().filter_map(|group| {
        let desired = rows.desired(group.context().group)?;
        let replica = group.replica().filter(|replica| replica.leadership().here)?;
        (!matches(&replica.members(), &desired)).then_some((replica, desired))
    });
    let steps = futures::stream::iter(led.map(|(replica, desired)| async move {
        let group = replica.context().group;
        match step(context, &replica, &desired, &rows.witnesses).await {
            Ok(()) => {}
            Err(ChangeError::NotLeader) => tracing::debug!(%group, "another replica leads now"),
            Err(error) => tracing::info!(%group, %error, "group does not match the directory yet, will retry"),
        }
    }));
    steps.buffer_unordered(RECONCILED_GROUPS_MAX).count().await > 0
}

fn matches(observed: &Members, desired: &DesiredGroup) -> bool {
    observed.settled && observed.nodes == desired.places && observed.voters == desired.voters
}

async fn step(
    context: &NodeContext,
    replica: &Replica,
    desired: &DesiredGroup,
    witnesses: &BTreeSet<NodeId>,
) -> Result<(), ChangeError> {
    let (observed, deadline) = (replica.members(), Instant::now() + CHANGE_TIMEOUT);
    if !observed.settled {
        // A previous leader may have left a joint configuration; repeating a finished change does nothing.
        replica.set_voters(observed.voters.clone(), deadline).await?;
    }
    // That change may have taken this leader's vote. It would go on to remove itself, and lead a group that it is not in.
    if !observed.voters.contains(&replica.context().replica) {
        faults::mark("leader without a vote hands over");
        let (caught_up, vitals) = (live_and_caught_up(context, replica, &observed)?, &context.router.vitals);
        let fitness = |id: &&u64| observed.nodes.get(*id).map(|node| vitals.rank(*node)).unwrap_or_default();
        return match observed.voters.intersection(&caught_up).min_by_key(fitness) {
            Some(voter) => replica.transfer_leadership(*voter, deadline).await,
            None => Ok(()),
        };
    }
    for (id, node) in desired.places.iter().filter(|(id, _)| !observed.nodes.contains_key(id)) {
        let member = Member { node: *node, address: String::new() };
        replica.add_learner(*id, member, deadline).await?;
        tracing::debug!(group = %replica.context().group, replica = id, node = node.0, "adding a replica");
    }
    // Before the voters change: a node holds one replica of a group, so a new one may be waiting for the place of a left-over one.
    let over = left_over(&observed, desired);
    if !over.is_empty() {
        tracing::debug!(group = %replica.context().group, replicas = ?over, "removing replicas");
        return replica.remove_learners(over, deadline).await;
    }
    if observed.voters == desired.voters {
        return Ok(());
    }
    let (group, mut unconfirmed) = (replica.context().group, BTreeSet::new());
    for (id, node) in to_confirm(group, &observed, desired, witnesses) {
        if !is_live(context, group, node) || !has_confirmed_joining(context, replica.context(), id).await {
            unconfirmed.insert(id);
        }
    }
    change_voters(context, replica, &observed, desired, &unconfirmed, deadline).await
}

/// The learners that need a confirmation to get a vote: full ones beside a witness. A small lag is not enough there,
/// because the voter that one replaces has one of only two copies of released bodies (I1).
fn to_confirm(
    group: GroupId,
    observed: &Members,
    desired: &DesiredGroup,
    witnesses: &BTreeSet<NodeId>,
) -> Vec<(u64, NodeId)> {
    if group.is_directory() || !observed.nodes.values().any(|node| witnesses.contains(node)) {
        return Vec::new();
    }
    let learners = desired.places.iter().filter(|(id, _)| !observed.voters.contains(id));
    learners.filter(|(_, node)| !witnesses.contains(node)).map(|(id, node)| (*id, *node)).collect()
}

/// The learners that the directory does not list. A voter becomes one only after those in its place have caught up.
fn left_over(observed: &Members, desired: &DesiredGroup) -> BTreeSet<u64> {
    let is_over = |id: &u64| !desired.places.contains_key(id) && !observed.voters.contains(id);
    observed.nodes.keys().copied().filter(is_over).collect()
}

async fn change_voters(
    context: &NodeContext,
    replica: &Replica,
    observed: &Members,
    desired: &DesiredGroup,
    unconfirmed: &BTreeSet<u64>,
    deadline: Instant,
) -> Result<(), ChangeError> {
    let (own, vitals) = (replica.context().replica, &context.router.vitals);
    let caught_up = &live_and_caught_up(context, replica, observed)? - unconfirmed;
    let target = next_voters(&observed.voters, &desired.voters, &caught_up);
    if target == observed.voters {
        // The new replicas are still catching up, or too many of the next voters are away.
        return Ok(());
    }
    if target.contains(&own) {
        return replica.set_voters(target, deadline).await;
    }
    // A leader that is to lose its vote first transfers leadership to a full voter that stays.
    let fitness = |id: &&u64| observed.nodes.get(*id).map(|node| vitals.rank(*node)).unwrap_or_default();
    let staying = target.iter().filter(|id| observed.voters.contains(id) && caught_up.contains(id));
    match staying.filter(|id| fitness(id) < Fitness::Witness).min_by_key(fitness) {
        Some(target) => replica.transfer_leadership(*target, deadline).await,
        None => {
            let both: BTreeSet<u64> = target.into_iter().chain([own]).collect();
            if both == observed.voters { Ok(()) } else { replica.set_voters(both, deadline).await }
        }
    }
}

/// In a quiet group, a replica that is down does not fall behind.
fn live_and_caught_up(
    context: &NodeContext,
    replica: &Replica,
    observed: &Members,
) -> Result<BTreeSet<u64>, ChangeError> {
    let mut replicas = caught_up(replica).ok_or(ChangeError::NotLeader)?;
    replicas.retain(|id| observed.nodes.get(id).is_some_and(|node| is_live(context, replica.context().group, *node)));
    replicas.insert(replica.context().replica);
    Ok(replicas)
}

/// Whether a peer has just responded, and has not reported its replica of `group` as stopped.
fn is_live(context: &NodeContext, group: GroupId, node: NodeId) -> bool {
    context.peer_client.liveness.is_fresh(node)
        && context.router.vitals.of(node).is_none_or(|vitals| !vitals.stopped.contains(&group))
}

/// New replicas become voters once they have caught up, independently of each other: an offline one blocks none. Voters
/// that are to be removed keep their vote until all new ones have one. Nothing changes unless a majority of the next
/// voters has caught up: the change could not commit, nor could anything after it.
fn next_voters(observed: &BTreeSet<u64>, desired: &BTreeSet<u64>, caught_up: &BTreeSet<u64>) -> BTreeSet<u64> {
    let ready: BTreeSet<u64> =
        desired.iter().copied().filter(|id| observed.contains(id) || caught_up.contains(id)).collect();
    let next: BTreeSet<u64> = if ready == *desired { ready } else { observed.union(&ready).copied().collect() };
    if is_majority(next.intersection(caught_up).count(), next.len()) { next } else { observed.clone() }
}

/// The replicas whose lag is small; `None` when this one does not lead.
fn caught_up(replica: &Replica) -> Option<BTreeSet<u64>> {
    let last = replica.last_log().unwrap_or(0);
    let matched = replica.matched()?.into_iter();
    let near = matched.filter(|(_, index)| index.is_some_and(|index| index + CATCH_UP_LAG_MAX >= last));
    Some(near.map(|(id, _)| id).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn next(observed: &[u64], desired: &[u64], caught_up: &[u64]) -> Vec<u64> {
        let set = |ids: &[u64]| ids.iter().copied().collect();
        next_voters(&set(observed), &set(desired), &set(caught_up)).into_iter().collect()
    }

    #[test]
    fn voters_go_only_when_those_in_their_place_have_caught_up() {
        assert_eq!(next(&[1, 2, 3], &[2, 3, 4], &[1, 2, 3]), [1, 2, 3]);
        assert_eq!(next(&[1, 2, 3], &[2, 3, 4], &[1, 2, 3, 4]), [2, 3, 4]);
        assert_eq!(next(&[1, 2, 3], &[1, 2, 4], &[1, 3, 4]), [1, 2, 4], "who is away goes on voting");
    }

    #[test]
    fn voters_stay_while_the_next_ones_have_no_majority() {
        assert_eq!(next(&[1, 2, 3], &[1, 2], &[1, 3]), [1, 2, 3]);
        assert_eq!(next(&[1, 2, 3, 4, 5], &[1, 4, 5], &[1, 2, 3]), [1, 2, 3, 4, 5]);
        assert_eq!(next(&[1, 2, 3, 4, 5], &[1, 4, 5], &[1, 2, 3, 4]), [1, 4, 5]);
    }

    #[test]
    fn a_left_over_learner_goes_while_a_new_replica_waits_for_its_node_and_a_voter_stays() {
        let places = |places: &[(u64, u64)]| places.iter().map(|(id, node)| (*id, NodeId(*node))).collect();
        let nodes = places(&[(2, 1), (5, 2), (8, 3), (11, 4), (13, 3)]);
        let observed = Members { nodes, voters: [2, 5, 11].into(), settled: true };
        let desired = DesiredGroup { places: places(&[(2, 1), (11, 4), (13, 3)]), voters: [2, 11, 13].into() };
        assert_eq!(left_over(&observed, &desired), [8].into());
    }

    #[test]
    fn a_full_learner_beside_a_witness_must_confirm_before_it_votes() {
        let places = |ids: &[u64]| ids.iter().map(|id| (*id, NodeId(*id))).collect();
        let observed = Members { nodes: places(&[1, 2, 3, 4]), voters: [1, 2, 3].into(), settled: true };
        let desired = DesiredGroup { places: places(&[2, 3, 4]), voters: [2, 3, 4].into() };
        let asked = |group, witness| to_confirm(group, &observed, &desired, &[NodeId(witness)].into());
        assert_eq!(asked(GroupId(1), 3), [(4, NodeId(4))]);
        assert!(asked(GroupId(1), 4).is_empty(), "a witness confirms nothing");
        assert!(asked(GroupId(1), 9).is_empty(), "the shard has no witness");
        assert!(asked(GroupId::DIRECTORY, 3).is_empty(), "no bodies");
    }

    #[test]
    fn a_newcomer_that_is_away_does_not_hold_up_another() {
        assert_eq!(next(&[1], &[1, 2, 3], &[1, 3]), [1, 3]);
        assert_eq!(next(&[1, 3], &[1, 2, 3], &[1, 3]), [1, 3]);
        assert_eq!(next(&[1, 3], &[1, 2, 3], &[1, 2, 3]), [1, 2, 3]);
    }
}
