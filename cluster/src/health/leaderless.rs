//! Tells an election from a lasting lack of a leader; `members/health_check.rs` takes the samples.

use crate::health::status::{GroupStatus, Role};
use crate::limits::{HEALTH_SAMPLE_INTERVAL, LEADERLESS_MAX};
use model::directory::row::GroupRow;
use model::{GroupId, NodeId};
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::time::Duration;

/// Whether the replicas that a node serves from have leaders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leaders {
    /// All of them have one.
    Known,
    /// One has just lost its leader. Requests wait for the next.
    Electing,
    /// One has had none for [`LEADERLESS_MAX`], or since the node started.
    Missing,
}

/// For how long each group has been without a leader.
#[derive(Default)]
pub struct LeaderlessTimes(Mutex<BTreeMap<GroupId, Duration>>);

impl LeaderlessTimes {
    /// The node has started with these groups, which have had no leader so far.
    pub fn start(&self, groups: impl Iterator<Item = GroupId>) {
        *self.0.lock() = groups.map(|group| (group, LEADERLESS_MAX)).collect();
    }

    /// Called every [`HEALTH_SAMPLE_INTERVAL`].
    pub fn sample(&self, leaderless: &[GroupId]) {
        let mut times = self.0.lock();
        times.retain(|group, _| leaderless.contains(group));
        for group in leaderless {
            times.entry(*group).and_modify(|time| *time += HEALTH_SAMPLE_INTERVAL).or_default();
        }
    }

    /// Judges the groups that have no leader now.
    pub fn judge(&self, leaderless: &[GroupId]) -> Leaders {
        let times = self.0.lock();
        if leaderless.is_empty() {
            Leaders::Known
        } else if leaderless.iter().filter_map(|group| times.get(group)).any(|time| *time >= LEADERLESS_MAX) {
            Leaders::Missing
        } else {
            Leaders::Electing
        }
    }
}

/// The groups whose replica on `node` has failed or knows no leader that `responds`. A shard's replica that is arriving
/// or leaving is left out: it may know none for minutes, while other nodes serve the shard.
pub fn leaderless(
    node: NodeId,
    statuses: &[GroupStatus],
    placement: &BTreeMap<GroupId, GroupRow>,
    responds: impl Fn(NodeId) -> bool,
) -> Vec<GroupId> {
    let counts = |status: &&GroupStatus| {
        let stays = placement.get(&status.group).is_none_or(|row| row.replica_on(node).is_some());
        let votes = status.replicas.iter().any(|at| at.replica == status.replica && at.voter);
        status.group.is_directory() || (stays && (votes || matches!(status.role, Role::Rebuilding { .. })))
    };
    statuses
        .iter()
        .filter(|status| !status.leader.is_some_and(&responds))
        .filter(counts)
        .map(|status| status.group)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::disk::samples_in;
    use crate::health::status::ReplicaStatus;
    use model::directory::row::ReplicaPlace;

    const SHARD: GroupId = GroupId(1);
    const HERE: NodeId = NodeId(1);

    #[test]
    fn leaders_are_missing_only_at_the_start_or_when_one_group_has_none_for_long() {
        let times = LeaderlessTimes::default();
        times.start([SHARD].into_iter());
        times.sample(&[SHARD]);
        assert_eq!((times.judge(&[SHARD]), times.judge(&[])), (Leaders::Missing, Leaders::Known));
        // Leaders move one after the other.
        for group in [GroupId(2), SHARD, GroupId(3)] {
            for _ in 0..samples_in(LEADERLESS_MAX) {
                times.sample(&[group]);
                assert_eq!(times.judge(&[group]), Leaders::Electing);
            }
        }
        times.sample(&[GroupId(3)]);
        assert_eq!(times.judge(&[GroupId(3)]), Leaders::Missing);
    }

    fn counts(group: GroupId, role: Role, voter: bool, placed_on: NodeId) -> bool {
        let status = GroupStatus {
            group,
            replica: 7,
            role,
            leader: None,
            term: 1,
            last_log: None,
            applied: None,
            purged: None,
            snapshot: None,
            log_entries: 0,
            log_bytes: 0,
            replicas: vec![ReplicaStatus { replica: 7, node: HERE, voter }],
        };
        let row = GroupRow { revision: 1, replicas: vec![ReplicaPlace { replica: 7, node: placed_on }] };
        leaderless(HERE, &[status], &BTreeMap::from([(group, row)]), |_| true) == [group]
    }

    #[test]
    fn a_replica_that_is_arriving_or_leaving_needs_no_leader() {
        assert!(!counts(SHARD, Role::Learner, false, HERE));
        assert!(!counts(SHARD, Role::Candidate, true, NodeId(2)));
        assert!(counts(SHARD, Role::Candidate, true, HERE));
        assert!(counts(SHARD, Role::Rebuilding { reason: String::new(), attempt: 1 }, false, HERE));
        assert!(counts(GroupId::DIRECTORY, Role::Learner, false, HERE));
    }
}
