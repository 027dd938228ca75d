//! Keeps a sick node (I19) or a witness from leading, unless its group would have no leader otherwise.

use crate::health::disk::DiskCondition;
use crate::health::fitness::{Fitness, Vitals};
use crate::limits::{SICK_ELECTION_DELAY, STALLED_ELECTION_DELAY, WITNESS_ELECTION_DELAY};
use crate::node::context::NodeContext;
use crate::raft::Replica;
use model::directory::row::NodeState;
use model::{GroupId, NodeId};
use std::time::Duration;

/// A voter on another node that responds.
struct Voter {
    replica: u64,
    node: NodeId,
    vitals: Vitals,
    /// Neither draining nor leaving.
    is_active: bool,
    is_witness: bool,
    /// Known only on the leader.
    keeps_up: bool,
}

impl Voter {
    /// Whether a witness hands over to it once it has caught up.
    fn could_relieve_witness(&self, group: GroupId) -> bool {
        !self.is_witness && self.vitals.fitness() < Fitness::Slow && self.vitals.votes_in_time(group)
    }
}

/// Decides whether a local replica may stand for election, and makes it resign if a fitter one can be elected.
pub fn steer(context: &NodeContext, replica: &Replica, own: &Vitals, leaderless_for: Duration) {
    let is_witness = context.store.is_witness();
    if (own.fitness() == Fitness::Fit && !is_witness) || replica.is_quorum(|node, _| node == context.node) {
        return replica.set_standing(true);
    }
    let group = replica.context().group;
    let voters = other_voters(context, replica);
    let delay = if is_witness { witness_election_delay(own) } else { election_delay(own, &voters) };
    let is_paused = !group.is_directory() && context.peer_client.intake.is_paused();
    replica.set_standing(leaderless_for >= delay && !is_paused);
    let chosen = if is_witness { successor_of_witness(group, &voters) } else { successor(group, own, &voters) };
    let votes = |node| match voters.iter().find(|voter| voter.node == node) {
        Some(voter) => voter.vitals.votes_in_time(group),
        None => node == context.node && own.votes_in_time(group),
    };
    if replica.leads()
        && replica.is_quorum(|node, _| votes(node))
        && let Some(successor) = chosen
    {
        let reason = context.router.vitals.rank(context.node);
        tracing::info!(%group, to = successor.node.0, ?reason, "giving up leadership");
        replica.resign(successor.replica);
    }
}

fn other_voters(context: &NodeContext, replica: &Replica) -> Vec<Voter> {
    let table = &context.router.vitals;
    let rows = context.directory.last_rows().unwrap_or_default();
    let members = replica.members();
    let matched = replica.matched().unwrap_or_default();
    let due = match context.store.is_witness() {
        // It was elected for entries that the others lack, however recent they are.
        true => Some(replica.applied_in_term().unwrap_or(u64::MAX)),
        false => table.earlier(replica.context().group).applied,
    };
    let voter = |id: &u64| {
        let node = *members.nodes.get(id).filter(|node| **node != context.node && !table.is_unresponsive(**node))?;
        Some(Voter {
            replica: *id,
            node,
            vitals: table.of(node)?,
            is_active: rows.state(node) == Some(NodeState::Active),
            is_witness: table.is_witness(node),
            keeps_up: matched.get(id).copied().flatten() >= due,
        })
    };
    members.voters.iter().filter_map(voter).collect()
}

/// A sick node stands in the end, because it may have the longest log.
fn election_delay(own: &Vitals, voters: &[Voter]) -> Duration {
    if own.disk.is_suspect && !own.disk.is_recovering {
        STALLED_ELECTION_DELAY
    } else if voters.iter().any(|voter| !voter.is_witness && voter.vitals.fitness() < own.fitness()) {
        SICK_ELECTION_DELAY
    } else {
        Duration::ZERO
    }
}

/// A witness lets the full nodes try first. It waits no longer for a fitter one, since it hands over anyway.
fn witness_election_delay(own: &Vitals) -> Duration {
    election_delay(own, &[]).max(WITNESS_ELECTION_DELAY)
}

/// The best full voter that has caught up and whose disk works. None of them hands back: see [`successor`].
fn successor_of_witness(group: GroupId, voters: &[Voter]) -> Option<&Voter> {
    best(group, voters.iter().filter(|voter| voter.keeps_up && voter.could_relieve_witness(group)))
}

/// The best voter that is fitter than this node.
fn successor<'a>(group: GroupId, own: &Vitals, voters: &'a [Voter]) -> Option<&'a Voter> {
    // Disks that were slow together do not recover at the same moment.
    if own.disk.is_recovering && !own.has_wrong_clock {
        return None;
    }
    // A witness only bridges the time in which a full voter catches up, and only for a leader whose disk is sick.
    let needs_bridge = own.fitness() >= Fitness::Slow && voters.iter().any(|voter| voter.could_relieve_witness(group));
    let able = voters.iter().filter(|voter| {
        // A draining node hands leadership back to any node whose disk works.
        let would_keep = voter.is_active || own.fitness() >= Fitness::Slow;
        let is_fitter = voter.vitals.fitness() < own.fitness().min(Fitness::Slow);
        // A leader whose reads hang may never learn how far its followers are.
        let is_ready = voter.keeps_up || own.disk.condition == DiskCondition::Hung;
        is_fitter && would_keep && is_ready && voter.vitals.votes_in_time(group) && (needs_bridge || !voter.is_witness)
    });
    best(group, able)
}

/// Groups are spread over equally good voters.
fn best<'a>(group: GroupId, able: impl Iterator<Item = &'a Voter> + Clone) -> Option<&'a Voter> {
    let rank = |voter: &Voter| (!voter.keeps_up, voter.is_witness, !voter.is_active, voter.vitals.fitness());
    let best = able.clone().map(rank).min()?;
    able.filter(|voter| rank(voter) == best).cycle().nth(group.0 as usize)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::disk::DiskCondition::{Full, Healthy, Hung, NearlyFull, Slow};
    use crate::health::disk::DiskReport;

    fn vitals(condition: DiskCondition) -> Vitals {
        let disk = DiskReport { condition, is_suspect: matches!(condition, Slow | Hung), ..DiskReport::default() };
        Vitals { disk, ..Vitals::default() }
    }

    fn voters(conditions: &[DiskCondition]) -> Vec<Voter> {
        let voter = |(condition, replica): (&DiskCondition, u64)| Voter {
            replica,
            node: NodeId(replica),
            vitals: vitals(*condition),
            is_active: true,
            is_witness: false,
            keeps_up: true,
        };
        conditions.iter().zip(0..).map(voter).collect()
    }

    /// The successors in two groups.
    fn chosen(own: &Vitals, voters: &[Voter]) -> Vec<u64> {
        (0..2).filter_map(|group| successor(GroupId(group), own, voters)).map(|voter| voter.replica).collect()
    }

    #[test]
    fn leadership_is_spread_over_the_fittest_voters() {
        assert_eq!(chosen(&vitals(Hung), &voters(&[Healthy, Healthy])), [0, 1]);
        assert_eq!(chosen(&vitals(Full), &voters(&[NearlyFull, Healthy])), [1, 1]);
        assert_eq!(chosen(&Vitals { has_wrong_clock: true, ..Vitals::default() }, &voters(&[Healthy, Slow])), [0, 0]);
    }

    #[test]
    fn equally_sick_nodes_keep_what_they_lead() {
        for condition in [NearlyFull, Slow, Full, Hung] {
            assert!(chosen(&vitals(condition), &voters(&[condition, condition])).is_empty());
        }
    }

    #[test]
    fn no_voter_is_chosen_that_could_not_lead_or_would_hand_back() {
        let mut others = voters(&[Healthy; 4]);
        others[0].keeps_up = false;
        others[1].vitals.disk.is_suspect = true;
        others[2].vitals.stopped = [GroupId(0), GroupId(1)].into();
        others[3].is_active = false;
        assert!(chosen(&vitals(NearlyFull), &others).is_empty());
        assert_eq!(chosen(&vitals(Hung), &others), [3, 3]);
        assert_eq!(chosen(&vitals(Hung), &others[..3]), [0, 0]);
    }

    /// A full voter in this condition, and a healthy witness.
    fn with_witness(condition: DiskCondition) -> Vec<Voter> {
        let mut others = voters(&[condition, Healthy]);
        others[1].is_witness = true;
        others
    }

    #[test]
    fn a_witness_is_chosen_only_while_a_full_voter_catches_up_with_a_sick_disk_as_leader() {
        let mut others = with_witness(NearlyFull);
        others[0].is_active = false;
        assert_eq!(chosen(&vitals(Slow), &others), [0, 0]);
        others[0].keeps_up = false;
        assert_eq!(chosen(&vitals(Slow), &others), [1, 1]);
        assert!(chosen(&Vitals { has_wrong_clock: true, ..vitals(NearlyFull) }, &others).is_empty());
        assert!(chosen(&vitals(Full), &others[1..]).is_empty());
        assert!(chosen(&vitals(Full), &with_witness(Slow)).is_empty());
    }

    #[test]
    fn a_witness_hands_over_to_any_full_voter_that_has_caught_up_and_whose_disk_works() {
        let chosen = |voters: &[Voter]| successor_of_witness(GroupId(1), voters).map(|voter| voter.replica);
        let mut others = with_witness(NearlyFull);
        others[0].is_active = false;
        others[0].vitals.has_wrong_clock = true;
        assert_eq!(chosen(&others), Some(0));
        others[0].keeps_up = false;
        assert_eq!(chosen(&others), None);
        assert_eq!(chosen(&with_witness(Full)), None);
        let mut others = voters(&[Healthy, NearlyFull]);
        assert_eq!(chosen(&others), Some(0));
        others[0].vitals.stopped = [GroupId(1)].into();
        assert_eq!(chosen(&others), Some(1));
    }

    #[test]
    fn a_witness_stands_after_the_full_nodes_and_none_waits_for_it() {
        assert_eq!(witness_election_delay(&vitals(NearlyFull)), WITNESS_ELECTION_DELAY);
        assert_eq!(witness_election_delay(&vitals(Slow)), STALLED_ELECTION_DELAY);
        assert_eq!(election_delay(&vitals(NearlyFull), &with_witness(NearlyFull)), Duration::ZERO);
    }

    #[test]
    fn an_election_waits_only_for_a_fitter_voter_or_a_stalled_disk() {
        assert_eq!(election_delay(&vitals(NearlyFull), &voters(&[NearlyFull])), Duration::ZERO);
        assert_eq!(election_delay(&vitals(NearlyFull), &voters(&[Healthy])), SICK_ELECTION_DELAY);
        assert_eq!(election_delay(&vitals(Slow), &voters(&[Slow])), STALLED_ELECTION_DELAY);
    }
}
