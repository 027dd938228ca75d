//! The membership of a group: readable on every replica, changed by the leader, one change at a time. The caller
//! decides on the membership.

use crate::health::quorum::is_majority;
use crate::raft::replica::Replica;
use crate::raft::types::{LogId, Member, TypeConfig};
use crate::runtime::{Instant, spawn, timeout_at};
use model::NodeId;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, RaftError};
use openraft::metrics::RaftServerMetrics;
use openraft::raft::ClientWriteResponse;
use openraft::{ChangeMembers, ServerState};
use std::collections::{BTreeMap, BTreeSet};

/// The members of a group, as a replica sees them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Members {
    /// The node of each replica, voters and learners.
    pub nodes: BTreeMap<u64, NodeId>,
    /// The voters, now or after the change in progress.
    pub voters: BTreeSet<u64>,
    /// No change is in progress: there is one set of voters, and it is committed.
    pub settled: bool,
}

/// The leader of a group, as a replica sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leadership {
    /// The leader's replica and node, when there is one.
    pub leader: Option<(u64, NodeId)>,
    /// Whether it is this replica.
    pub here: bool,
    /// The current term.
    pub term: u64,
}

/// Why the membership was not changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChangeError {
    /// Another replica leads.
    #[error("this replica is not the leader")]
    NotLeader,
    /// Rejected: another change is in progress, or this one is invalid.
    #[error("{0}")]
    Refused(String),
    /// The outcome is unknown: read the membership again.
    #[error("the membership change timed out")]
    Unknown,
}

type Written = Result<ClientWriteResponse<TypeConfig>, RaftError<TypeConfig, ClientWriteError<TypeConfig>>>;

impl Replica {
    /// The group's members.
    pub fn members(&self) -> Members {
        let metrics = self.metrics().borrow_watched();
        let membership = metrics.membership_config.membership();
        Members {
            nodes: membership.nodes().map(|(replica, member)| (*replica, member.node)).collect(),
            voters: membership.get_joint_config().last().cloned().unwrap_or_default(),
            settled: membership.get_joint_config().len() == 1
                && metrics.membership_config == metrics.committed_membership_config,
        }
    }

    /// The voters among the `silent` nodes, when the group has no quorum without them. A leader with steady heartbeats
    /// has a quorum: it reaches nodes that this one does not.
    pub fn without_quorum(&self, silent: &BTreeSet<NodeId>) -> Option<BTreeSet<NodeId>> {
        if !self.leads() && self.leader_is_steady() {
            return None;
        }
        let metrics = self.metrics().borrow_watched();
        let membership = metrics.membership_config.membership();
        let node = |voter: &u64| membership.get_node(voter).map(|member| member.node);
        let is_away = |voter: &&u64| node(voter).is_some_and(|node| silent.contains(&node));
        let is_short =
            |voters: &BTreeSet<u64>| !is_majority(voters.len() - voters.iter().filter(is_away).count(), voters.len());
        // During a joint configuration both sets of voters need a majority.
        let is_lost = membership.get_joint_config().iter().any(is_short);
        is_lost
            .then(|| membership.voter_ids().filter_map(|voter| node(&voter)).filter(|at| silent.contains(at)).collect())
    }

    /// The current leader.
    pub fn leadership(&self) -> Leadership {
        leadership(self, &self.raft().server_metrics().borrow_watched())
    }

    /// Waits until the leadership differs from `seen`; `None` when the replica has stopped.
    pub async fn leadership_after(&self, seen: Leadership) -> Option<Leadership> {
        let mut changes = self.role_changes();
        loop {
            let now = self.leadership();
            if now != seen {
                return Some(now);
            }
            changes.changed().await.ok()?;
        }
    }

    /// The last entry of each replica's log that matches the leader's; `None` when this replica does not lead.
    pub fn matched(&self) -> Option<BTreeMap<u64, Option<u64>>> {
        let metrics = self.metrics().borrow_watched();
        let replication = metrics.replication.as_ref()?;
        let index = |log_id: &Option<LogId>| log_id.map(|log_id| log_id.index);
        Some(replication.iter().map(|(replica, matched)| (*replica, index(matched))).collect())
    }

    /// Whether the voters that `counts` accepts are a quorum. It gets each one's node and, on a leader, the last entry
    /// that is durable there. It must not use this replica.
    pub fn is_quorum(&self, counts: impl Fn(NodeId, Option<u64>) -> bool) -> bool {
        let metrics = self.metrics().borrow_watched();
        let membership = metrics.membership_config.membership();
        let matched = |voter: &u64| metrics.replication.as_ref()?.get(voter)?.map(|log_id| log_id.index);
        let accepts = |voter: &&u64| membership.get_node(voter).is_some_and(|at| counts(at.node, matched(voter)));
        membership
            .get_joint_config()
            .iter()
            .all(|voters| is_majority(voters.iter().filter(accepts).count(), voters.len()))
    }

    /// Whether this replica starts an election when its leader is silent. It votes either way.
    pub fn set_standing(&self, stands: bool) {
        if std::mem::replace(&mut self.timers().is_eligible, stands) != stands {
            self.update_election_timer();
        }
    }

    /// Gives up the leadership in favour of voter `to`, without waiting for the consensus task. If that task is stuck
    /// on the disk, it sends no heartbeats either, and the others elect a leader by themselves.
    pub fn resign(&self, to: u64) {
        let Leadership { here, term, .. } = self.leadership();
        if here {
            self.mark_resigned(term);
            self.wake();
            let raft = self.raft().clone();
            // Fails only when the replica has stopped.
            spawn(async move { drop(raft.trigger().transfer_leader(to).await) });
        }
    }

    /// The index of the last entry in the local log.
    pub fn last_log(&self) -> Option<u64> {
        self.metrics().borrow_watched().last_log_index
    }

    /// The index of the last applied entry, if it is of the current term. On a leader, all that it inherited is then
    /// committed.
    pub fn applied_in_term(&self) -> Option<u64> {
        let metrics = self.metrics().borrow_watched();
        let applied = metrics.last_applied?;
        (applied.leader_id.term == metrics.current_term).then_some(applied.index)
    }

    /// Adds a replica that receives the log and does not vote. It is created on its node when the first entries arrive
    /// there.
    pub async fn add_learner(&self, replica: u64, member: Member, deadline: Instant) -> Result<(), ChangeError> {
        self.renew_lease(deadline).await;
        seen_through(timeout_at(deadline, self.raft().add_learner(replica, member, false)).await)
    }

    /// Changes the voters by joint consensus. They must be members; voters that are removed stay as learners.
    pub async fn set_voters(&self, voters: BTreeSet<u64>, deadline: Instant) -> Result<(), ChangeError> {
        self.renew_lease(deadline).await;
        seen_through(timeout_at(deadline, self.raft().change_membership(voters, true)).await)
    }

    /// Removes learners from the group.
    pub async fn remove_learners(&self, replicas: BTreeSet<u64>, deadline: Instant) -> Result<(), ChangeError> {
        let change = ChangeMembers::RemoveNodes(replicas);
        self.renew_lease(deadline).await;
        seen_through(timeout_at(deadline, self.raft().change_membership(change, false)).await)
    }

    /// Transfers leadership to another voter and waits until this replica does not lead any more.
    pub async fn transfer_leadership(&self, to: u64, deadline: Instant) -> Result<(), ChangeError> {
        let seen = self.leadership();
        if !seen.here {
            return Err(ChangeError::NotLeader);
        }
        self.wake();
        self.raft().trigger().transfer_leader(to).await.map_err(|fatal| ChangeError::Refused(fatal.to_string()))?;
        let gone = async {
            let mut now = seen;
            while now.here {
                now = self.leadership_after(now).await?;
            }
            Some(())
        };
        match timeout_at(deadline, gone).await {
            Ok(Some(())) => Ok(()),
            Ok(None) | Err(_) => Err(ChangeError::Unknown),
        }
    }
}

fn leadership(replica: &Replica, metrics: &RaftServerMetrics<TypeConfig>) -> Leadership {
    let term = metrics.vote.leader_id.term;
    if metrics.state == ServerState::Leader && replica.has_resigned(term) {
        return Leadership { leader: None, here: false, term };
    }
    let membership = metrics.membership_config.membership();
    let node = |leader: u64| membership.get_node(&leader).map(|member| (leader, member.node));
    Leadership { leader: metrics.current_leader.and_then(node), here: metrics.state == ServerState::Leader, term }
}

fn seen_through(written: Result<Written, crate::runtime::Elapsed>) -> Result<(), ChangeError> {
    match written {
        Ok(Ok(_)) => Ok(()),
        Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_)))) => Err(ChangeError::NotLeader),
        Ok(Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(error)))) => {
            Err(ChangeError::Refused(error.to_string()))
        }
        Ok(Err(_)) | Err(_) => Err(ChangeError::Unknown),
    }
}
