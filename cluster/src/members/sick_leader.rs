//! Keeps a sick node from leading (I19), unless its group would have no leader otherwise.

use crate::context::NodeContext;
use crate::disk_health::DiskCondition;
use crate::fitness::{Fitness, Vitals};
use crate::limits::{SICK_ELECTION_DELAY, STALLED_ELECTION_DELAY};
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
    /// Known only on the leader.
    keeps_up: bool,
}

/// Decides whether a local replica may stand for election, and makes it resign if a fitter one can be elected.
pub fn steer(context: &NodeContext, replica: &Replica, own: &Vitals, leaderless_for: Duration) {
    if own.fitness() == Fitness::Fit || replica.is_quorum(|node, _| node == context.node) {
        return replica.set_standing(true);
    }
    let group = replica.context().group;
    let voters = other_voters(context, replica);
    replica.set_standing(leaderless_for >= election_delay(own, &voters));
    let votes = |node| match voters.iter().find(|voter| voter.node == node) {
        Some(voter) => voter.vitals.votes_in_time(group),
        None => node == context.node && own.votes_in_time(group),
    };
    if replica.leads()
        && replica.is_quorum(|node, _| votes(node))
        && let Some(successor) = successor(group, own, &voters)
    {
        tracing::info!(%group, to = successor.node.0, reason = ?own.fitness(), "giving up leadership");
        replica.resign(successor.replica);
    }
}

fn other_voters(context: &NodeContext, replica: &Replica) -> Vec<Voter> {
    let table = &context.router.vitals;
    let rows = context.directory.last_rows().unwrap_or_default();
    let members = replica.members();
    let matched = replica.matched().unwrap_or_default();
    let due = table.earlier(replica.context().group).applied;
    let voter = |id: &u64| {
        let node = *members.nodes.get(id).filter(|node| **node != context.node && !table.is_unresponsive(**node))?;
        Some(Voter {
            replica: *id,
            node,
            vitals: table.of(node)?,
            is_active: rows.state(node) == Some(NodeState::Active),
            keeps_up: matched.get(id).copied().flatten() >= due,
        })
    };
    members.voters.iter().filter_map(voter).collect()
}

/// A sick node stands in the end, because it may have the longest log.
fn election_delay(own: &Vitals, voters: &[Voter]) -> Duration {
    if own.disk.is_suspect && !own.disk.is_recovering {
        STALLED_ELECTION_DELAY
    } else if voters.iter().any(|voter| voter.vitals.fitness() < own.fitness()) {
        SICK_ELECTION_DELAY
    } else {
        Duration::ZERO
    }
}

/// The best voter that is fitter than this node; groups are spread over equally good ones.
fn successor<'a>(group: GroupId, own: &Vitals, voters: &'a [Voter]) -> Option<&'a Voter> {
    // Disks that were slow together do not recover at the same moment.
    if own.disk.is_recovering && !own.has_wrong_clock {
        return None;
    }
    let able = voters.iter().filter(|voter| {
        // A draining node hands leadership back to any node whose disk works.
        let would_keep = voter.is_active || own.fitness() >= Fitness::Slow;
        let is_fitter = voter.vitals.fitness() < own.fitness().min(Fitness::Slow);
        // A leader whose reads hang may never learn how far its followers are.
        let is_ready = voter.keeps_up || own.disk.condition == DiskCondition::Hung;
        is_fitter && would_keep && is_ready && voter.vitals.votes_in_time(group)
    });
    let rank = |voter: &Voter| (!voter.keeps_up, !voter.is_active, voter.vitals.fitness());
    let best = able.clone().map(rank).min()?;
    able.filter(|voter| rank(voter) == best).cycle().nth(group.0 as usize)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk_health::DiskCondition::{Full, Healthy, Hung, NearlyFull, Slow};
    use crate::disk_health::DiskReport;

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

    #[test]
    fn an_election_waits_only_for_a_fitter_voter_or_a_stalled_disk() {
        assert_eq!(election_delay(&vitals(NearlyFull), &voters(&[NearlyFull])), Duration::ZERO);
        assert_eq!(election_delay(&vitals(NearlyFull), &voters(&[Healthy])), SICK_ELECTION_DELAY);
        assert_eq!(election_delay(&vitals(Slow), &voters(&[Slow])), STALLED_ELECTION_DELAY);
    }
}
