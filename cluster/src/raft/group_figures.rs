//! How each group is doing, in the numbers that monitoring needs.

use crate::health::status::{GroupStatus, Role};
use crate::raft::group::Group;
use model::{GroupId, NodeId};
use std::collections::BTreeSet;

/// Monitoring figures of one group, from this node's replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupFigures {
    /// The group's id.
    pub group: GroupId,
    /// Whether the replica runs: it has not failed.
    pub is_running: bool,
    /// Whether this node leads the group.
    pub leads: bool,
    /// Whether this node leads the group with a quorum, or received a heartbeat of its leader just now.
    pub has_leader: bool,
    /// Whether this node is connected with a majority of the voters' nodes, itself included.
    pub has_quorum: bool,
    /// The term of the last vote: each election raises it.
    pub term: u64,
    /// Entries in the local log that are not applied yet.
    pub unapplied_entries: u64,
    /// Entries in the local log.
    pub log_entries: u64,
    /// Bytes in the local log.
    pub log_bytes: u64,
    /// On the leader: the lag of the replica on each other node, in entries.
    pub lags: Vec<(NodeId, u64)>,
}

impl GroupFigures {
    /// `reached` are the nodes that this one is connected with, itself included.
    pub(crate) fn of(group: &Group, reached: &BTreeSet<NodeId>) -> Self {
        let (status, replica) = (group.status(), group.replica());
        let has_quorum = has_quorum(&status, reached);
        let leads = status.role == Role::Leader;
        let hears = !leads && replica.as_ref().is_some_and(|replica| !replica.leader_is_silent());
        let next = |index: Option<u64>| index.map_or(0, |index| index + 1);
        let matched = replica.as_ref().and_then(|replica| replica.matched()).unwrap_or_default();
        let others = status.replicas.iter().filter(|other| other.replica != status.replica);
        let lag = |replica: u64| next(status.last_log).saturating_sub(next(matched.get(&replica).copied().flatten()));
        GroupFigures {
            group: status.group,
            is_running: replica.is_some(),
            leads,
            has_leader: hears || (leads && has_quorum),
            has_quorum,
            term: status.term,
            unapplied_entries: next(status.last_log).saturating_sub(next(status.applied)),
            log_entries: status.log_entries,
            log_bytes: status.log_bytes,
            lags: others.filter(|_| leads).map(|other| (other.node, lag(other.replica))).collect(),
        }
    }
}

fn has_quorum(status: &GroupStatus, reached: &BTreeSet<NodeId>) -> bool {
    let voters = status.replicas.iter().filter(|replica| replica.voter);
    voters.clone().filter(|voter| reached.contains(&voter.node)).count() > voters.count() / 2
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::status::ReplicaStatus;

    #[test]
    fn a_quorum_is_a_majority_of_the_voters_alone() {
        let replica = |id, voter| ReplicaStatus { replica: id, node: NodeId(id), voter };
        let status = |replicas: Vec<ReplicaStatus>| GroupStatus {
            group: GroupId(1),
            replica: 1,
            role: Role::Follower,
            leader: None,
            term: 1,
            last_log: None,
            applied: None,
            purged: None,
            snapshot: None,
            log_entries: 0,
            log_bytes: 0,
            replicas,
        };
        let reached = |nodes: &[u64]| nodes.iter().copied().map(NodeId).collect::<BTreeSet<_>>();
        let three = status((1..=3).map(|id| replica(id, true)).collect());
        assert!(has_quorum(&three, &reached(&[1, 3])) && !has_quorum(&three, &reached(&[1])));
        let two = status(vec![replica(1, true), replica(2, true), replica(3, false)]);
        assert!(!has_quorum(&two, &reached(&[1, 3])), "a learner does not vote");
        assert!(has_quorum(&status(vec![replica(1, true)]), &reached(&[1])));
        assert!(!has_quorum(&status(vec![]), &reached(&[1])), "a replica that was told nothing yet");
    }
}
