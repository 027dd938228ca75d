//! Drives a replica's [`Timers`]: its election timer as a follower, and its heartbeats and rest as a leader.

use crate::raft::replica::pace::{Followers, Pace, Step};
use crate::raft::replica::timers::Timers;
use crate::raft::replica::{Replica, only_voter};
use crate::raft::types::{Vote, VoteResponse};
use crate::runtime::Instant;
use faults::Fault;
use model::NodeId;
use openraft::async_runtime::WatchReceiver;
use parking_lot::MutexGuard;
use std::time::Duration;

impl Replica {
    /// Whether this replica neither leads nor has heard of a leader just now.
    pub fn leader_is_silent(&self) -> bool {
        !self.leads() && !self.timers().hears_leader(Instant::now())
    }

    /// Whether the leader has been heard without a gap for a while.
    pub(in crate::raft) fn leader_is_steady(&self) -> bool {
        self.timers().leader_is_steady(Instant::now())
    }

    /// A heartbeat of the leader on `node` was accepted.
    pub(in crate::raft) fn record_heartbeat(&self, node: NodeId, vote: Vote) {
        let allowance = self.context().peer_client.liveness.allowance(node);
        self.timers().record_heartbeat(Instant::now(), node, vote, allowance);
    }

    /// A pulse of `node` claims that it leads in `term`; returns whether this replica follows it.
    pub(in crate::raft) fn record_pulse(&self, node: NodeId, term: u64) -> bool {
        let vote = self.vote();
        let allowance = self.context().peer_client.liveness.allowance(node);
        let is_current = vote.leader_id.term == term || faults::planted(Fault::AnyPulseVouches);
        let heeds = is_current && self.context().history.standing().heeds(node, vote.leader_id);
        heeds && self.timers().record_pulse(Instant::now(), node, vote, allowance)
    }

    /// The term, when this replica leads, rests and has a follower on `node`. Only ticks keep it backed, so a node
    /// whose ticker hangs stops vouching, although it still answers pulses.
    pub(in crate::raft) fn term_at_rest(&self, node: NodeId) -> Option<u64> {
        let term = self.timers().resting.as_ref().filter(|(_, nodes)| nodes.contains(&node)).map(|(term, _)| *term);
        term.filter(|_| self.is_backed())
    }

    /// The refusal of a pre-vote while the leader is alive. openraft refuses only under a lease, which has expired at
    /// rest and has gaps at a distance.
    pub(in crate::raft) fn refuse_pre_vote(&self) -> Option<VoteResponse> {
        let now = Instant::now();
        let is_led = match self.leads() {
            true => self.current_timers().pace.is_backed(now),
            false => self.timers().leader_is_vouched_for(now),
        };
        is_led.then(|| VoteResponse::new(self.vote(), self.last_log_id(), false))
    }

    /// The group is used: a leader sends heartbeats again, and for a while.
    pub(in crate::raft) fn wake(&self) {
        self.record_use(Pace::wake);
    }

    /// The group is read; returns whether a heartbeat may be sent for that.
    pub(in crate::raft) fn record_read(&self) -> bool {
        self.record_use(Pace::read) != Step::Pause
    }

    fn record_use(&self, record: fn(&mut Pace, Instant)) -> Step {
        let (step, rests) = {
            let mut timers = self.timers();
            record(&mut timers.pace, Instant::now());
            (timers.pace.step(), timers.resting.is_some())
        };
        if rests {
            self.context().heartbeat_batches.hurry();
        }
        step
    }

    /// Whether this replica leads and has recently heard from a quorum.
    pub(in crate::raft) fn is_backed(&self) -> bool {
        self.leads() && self.current_timers().pace.is_backed(Instant::now())
    }

    /// The election timer runs only to detect that the leader has failed: a leader, and a follower with a current
    /// leader, need none.
    pub(in crate::raft) fn update_election_timer(&self) {
        let may_stand = self.current_timers().may_stand(Instant::now());
        let stands = may_stand && !self.leads() && self.context().history.standing().may_lead();

        // Each call wakes the consensus task, which an idle group must not pay for at every tick.
        let config = self.raft().runtime_config();
        if config.is_elect_enabled() != stands {
            config.elect(stands);
        }
    }

    /// Whether to send heartbeats at this tick. A resting leader sends them when the node `checks` its groups.
    pub(in crate::raft) fn is_heartbeat_due(&self, checks: bool) -> bool {
        let Some((term, nodes, followers)) = self.followers() else {
            self.timers().resting = None;
            return false;
        };
        let mut timers = self.current_timers();
        let step = timers.pace.tick(Instant::now(), followers);
        let has_rested = timers.resting.is_some();
        timers.resting = (step == Step::Rest).then_some((term, nodes));
        faults::mark_if("group rests", || step == Step::Rest);
        match step {
            Step::Send => true,
            // The first pulse may be an interval away.
            Step::Rest => checks || !has_rested,
            Step::Pause => false,
        }
    }

    /// The term, and the nodes and the state of the other members; `None` unless this replica leads others.
    fn followers(&self) -> Option<(u64, Vec<NodeId>, Followers)> {
        let peer_client = &self.context().peer_client;
        let metrics = self.metrics().borrow_watched();
        let (matched, acked) = (metrics.replication.as_ref()?, metrics.heartbeat.as_ref()?);
        let others = || metrics.membership_config.membership().nodes().filter(|(id, _)| **id != metrics.id);
        let nodes: Vec<NodeId> = others().map(|(_, member)| member.node).collect();
        let last = metrics.last_log_index;
        let has_all = |id: &u64| matched.get(id).copied().flatten().map(|log_id| log_id.index) == last;
        let acked_by = |id: &u64| acked.get(id).copied().flatten().map(|sent| *sent);
        let allowance = |node: &NodeId| peer_client.liveness.latest_allowance(*node);
        let followers = Followers {
            acked_by_quorum: match only_voter(&metrics, metrics.id) {
                true => Some(Instant::now()),
                false => metrics.last_quorum_acked.map(|sent| *sent),
            },
            acked_by_all: others().map(|(id, _)| acked_by(id)).min()?,
            are_level: metrics.last_applied.map(|log_id| log_id.index) == last && others().all(|(id, _)| has_all(id)),
            have_pulse: nodes.iter().all(|node| peer_client.pulses.is_answered(*node, allowance(node))),
            allowance: nodes.iter().map(allowance).max()?,
        };
        Some((metrics.current_term, nodes, followers))
    }

    /// The timers, after they have seen the current vote. Do not read the metrics while they are held.
    fn current_timers(&self) -> MutexGuard<'_, Timers> {
        let (vote, leads, stored) = {
            let metrics = self.metrics().borrow_watched();
            (metrics.vote, metrics.replication.is_some(), metrics.membership_config.clone())
        };
        let liveness = &self.context().peer_client.liveness;
        let farthest = || {
            let allowances = stored.membership().nodes().map(|(_, member)| liveness.allowance(member.node));
            allowances.max().unwrap_or(Duration::ZERO)
        };
        let mut timers = self.timers();
        timers.observe(Instant::now(), vote, leads, farthest);
        timers
    }
}
