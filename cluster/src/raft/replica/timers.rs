//! What a replica remembers about the timing of its leader, or of its own leadership.

use crate::limits::{ELECTION_TIMEOUT_MAX, LEADER_SILENCE_MAX, LEADER_STEADY_AFTER, RESTING_SILENCE_MAX};
use crate::raft::replica::pace::Pace;
use crate::raft::types::Vote;
use crate::runtime::Instant;
use model::NodeId;
use std::time::Duration;

/// The timers of one replica.
pub struct Timers {
    /// The vote, and whether the replica leads, as last observed.
    office: Option<(Vote, bool)>,
    /// An election that has just begun gets time for its round trips.
    undisturbed_until: Instant,
    contact: Option<LeaderContact>,
    /// Whether the node's health lets the replica stand for election.
    pub is_eligible: bool,
    /// Meaningful while the replica leads.
    pub pace: Pace,
    /// The term and the nodes of the followers, while the replica leads and rests.
    pub resting: Option<(u64, Vec<NodeId>)>,
}

/// When the leader's heartbeats and pulses arrived.
#[derive(Clone, Copy)]
struct LeaderContact {
    node: NodeId,
    vote: Vote,
    last: Instant,
    /// The first one without a gap to the last.
    since: Instant,
    /// The last one was a pulse.
    rests: bool,
    /// What the leader's distance adds to a wait.
    allowance: Duration,
}

impl Timers {
    pub fn new(now: Instant) -> Self {
        let pace = Pace::new(now, Duration::ZERO);
        Timers { office: None, undisturbed_until: now, contact: None, is_eligible: true, pace, resting: None }
    }

    /// Starts anew when the vote or the role has changed. `allowance` is that of the farthest member.
    pub fn observe(&mut self, now: Instant, vote: Vote, leads: bool, allowance: impl FnOnce() -> Duration) {
        if self.office.replace((vote, leads)) != Some((vote, leads)) {
            let allowance = allowance();
            self.undisturbed_until = now + allowance * 2;
            self.pace = Pace::new(now, allowance);
            self.resting = None;
        }
    }

    /// A heartbeat of the leader on `node` was accepted.
    pub fn record_heartbeat(&mut self, now: Instant, node: NodeId, vote: Vote, allowance: Duration) {
        let since = self.current_contact(now).map_or(now, |contact| contact.since);
        self.contact = Some(LeaderContact { node, vote, last: now, since, rests: false, allowance });
    }

    /// Counts a pulse of `node`, if the last heartbeat came from there under the current `vote`. So a replica that has
    /// restarted accepts none before a heartbeat has checked its log.
    pub fn record_pulse(&mut self, now: Instant, node: NodeId, vote: Vote, allowance: Duration) -> bool {
        let follows = self.contact.is_some_and(|contact| contact.node == node && contact.vote == vote);
        if follows {
            let since = self.current_contact(now).map_or(now, |contact| contact.since);
            self.contact = Some(LeaderContact { node, vote, last: now, since, rests: true, allowance });
        }
        follows
    }

    /// Whether a leader was heard just now.
    pub fn hears_leader(&self, now: Instant) -> bool {
        self.current_contact(now).is_some()
    }

    /// Whether it was heard without a gap for [`LEADER_STEADY_AFTER`].
    pub fn leader_is_steady(&self, now: Instant) -> bool {
        self.current_contact(now).is_some_and(|contact| now >= contact.since + LEADER_STEADY_AFTER)
    }

    /// Whether a pulse has arrived within the time for which a heartbeat would have granted a lease.
    pub fn leader_is_vouched_for(&self, now: Instant) -> bool {
        self.contact.is_some_and(|contact| contact.rests && now < contact.last + ELECTION_TIMEOUT_MAX)
    }

    /// Whether openraft's election timer may run. At rest it has expired long ago, so the whole wait is here.
    pub fn may_stand(&self, now: Instant) -> bool {
        let is_over = |contact: LeaderContact| {
            let silence_max = if contact.rests { RESTING_SILENCE_MAX } else { LEADER_SILENCE_MAX };
            now >= contact.last + silence_max + contact.allowance
        };
        self.is_eligible && now >= self.undisturbed_until && self.contact.is_none_or(is_over)
    }

    fn current_contact(&self, now: Instant) -> Option<LeaderContact> {
        self.contact.filter(|contact| now < contact.last + LEADER_SILENCE_MAX + contact.allowance)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LEADER: NodeId = NodeId(1);

    #[test]
    fn a_pulse_counts_only_after_a_heartbeat_of_the_same_leadership() {
        let (now, vote) = (Instant::now(), Vote::new_committed(3, 10));
        let mut timers = Timers::new(now);
        assert!(!timers.record_pulse(now, LEADER, vote, Duration::ZERO));
        timers.record_heartbeat(now, LEADER, vote, Duration::ZERO);
        assert!(!timers.record_pulse(now, NodeId(2), vote, Duration::ZERO));
        assert!(!timers.record_pulse(now, LEADER, Vote::new(4, 10), Duration::ZERO));
        assert!(!timers.leader_is_vouched_for(now) && timers.may_stand(now + LEADER_SILENCE_MAX));
        assert!(timers.record_pulse(now, LEADER, vote, Duration::ZERO));
        assert!(timers.leader_is_vouched_for(now) && !timers.may_stand(now + LEADER_SILENCE_MAX));
        let silent = now + RESTING_SILENCE_MAX;
        assert!(!timers.leader_is_vouched_for(silent) && timers.may_stand(silent));
    }

    #[test]
    fn a_distant_election_is_not_disturbed() {
        let (now, allowance) = (Instant::now(), Duration::from_millis(600));
        let mut timers = Timers::new(now);
        timers.observe(now, Vote::new(3, 10), false, || allowance);
        timers.observe(now + allowance, Vote::new(3, 10), false, || allowance);
        assert!(!timers.may_stand(now + allowance) && timers.may_stand(now + allowance * 2));
    }
}
