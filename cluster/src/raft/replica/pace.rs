//! Decides at each tick whether a leader sends heartbeats. Pure; `docs/decisions/replication.md` has the reasoning.
//!
//! No decision here can make a read stale or lose a write: only an acknowledged Raft message renews a lease.

use crate::limits::{ELECTION_TIMEOUT_MAX, QUORUM_PROBE_INTERVAL, REST_AFTER, REST_UNCHECKED_MAX};
use crate::runtime::Instant;
use std::time::Duration;

/// What a leader does until its next tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Sends heartbeats.
    Send,
    /// The group is idle, and the node's pulses vouch for its leader.
    Rest,
    /// No quorum answers. Followers that hear this leader but cannot reach it get time to elect another.
    Pause,
}

/// What a leader knows about its followers.
#[derive(Clone, Copy)]
pub struct Followers {
    /// When the latest message was sent that a quorum has acknowledged.
    pub acked_by_quorum: Option<Instant>,
    /// The same for all of them, learners included.
    pub acked_by_all: Option<Instant>,
    /// All have the whole log, and it is applied here.
    pub are_level: bool,
    /// The nodes of all answer pulses.
    pub have_pulse: bool,
    /// What the distance of the farthest adds to a wait.
    pub allowance: Duration,
}

/// The heartbeats of one leadership.
pub struct Pace {
    step: Step,
    used_at: Instant,
    /// The last read that has left the group at rest.
    lone_read_at: Option<Instant>,
    /// When a quorum was last known to follow. A distance that is measured only later still lengthens the grace.
    backed_at: Instant,
    /// Until when the leader may assume that a quorum follows it.
    backed_until: Instant,
    pauses_at: Instant,
}

impl Pace {
    /// For a leadership that begins `now`.
    pub fn new(now: Instant, allowance: Duration) -> Self {
        let backed_until = now + grace(allowance);
        let pauses_at = backed_until;
        Pace { step: Step::Send, used_at: now, lone_read_at: None, backed_at: now, backed_until, pauses_at }
    }

    /// The result of the last tick.
    pub fn step(&self) -> Step {
        self.step
    }

    /// Whether a quorum has answered so recently that an expired lease is probably renewed in a round trip.
    pub fn is_backed(&self, now: Instant) -> bool {
        now < self.backed_until
    }

    /// Ends a rest with the next tick, and postpones the next one.
    pub fn wake(&mut self, now: Instant) {
        self.used_at = now;
    }

    /// As [`Self::wake`] for a read. The reads of a periodic job fit into the lease that the first one gets, and do not
    /// end a rest.
    pub fn read(&mut self, now: Instant) {
        match self.lone_read_at.filter(|at| now < *at + REST_UNCHECKED_MAX) {
            _ if self.step != Step::Rest => self.wake(now),
            Some(at) if now >= at + ELECTION_TIMEOUT_MAX => self.wake(now),
            Some(_) => {}
            None => self.lone_read_at = Some(now),
        }
    }

    /// Decides the next step.
    pub fn tick(&mut self, now: Instant, followers: Followers) -> Step {
        if !followers.are_level {
            self.used_at = now;
        }
        // Such a heartbeat carried the last commit index. A leader that is hung or transfers leadership sends none.
        let is_idle = |sent: Instant| sent >= self.used_at + REST_AFTER && now < sent + REST_UNCHECKED_MAX;
        // openraft does not repeat the heartbeat that a read waits for.
        let is_read_answered = followers.acked_by_quorum >= self.lone_read_at;
        let rests = followers.have_pulse && is_read_answered && followers.acked_by_all.is_some_and(is_idle);
        if let Some(backed_at) = if rests { Some(now) } else { followers.acked_by_quorum } {
            self.backed_at = self.backed_at.max(backed_at);
        }
        self.backed_until = self.backed_until.max(self.backed_at + grace(followers.allowance));
        self.pauses_at = self.pauses_at.max(self.backed_until);
        if now >= self.pauses_at + QUORUM_PROBE_INTERVAL + followers.allowance * 2 {
            self.pauses_at = now + QUORUM_PROBE_INTERVAL;
        }
        self.step = match (rests, now < self.pauses_at) {
            (true, _) => Step::Rest,
            (false, true) => Step::Send,
            (false, false) => Step::Pause,
        };
        self.step
    }
}

/// openraft has one heartbeat per follower in flight, so an acknowledgement is two round trips old when the next one
/// arrives. A lost packet may double that.
fn grace(allowance: Duration) -> Duration {
    ELECTION_TIMEOUT_MAX + allowance * 2
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{HEARTBEAT_INTERVAL, ROUND_TRIP_MAX};

    fn acked(at: Instant) -> Followers {
        let (acked_by_quorum, acked_by_all) = (Some(at), Some(at));
        Followers { acked_by_quorum, acked_by_all, are_level: true, have_pulse: true, allowance: Duration::ZERO }
    }

    /// A leader that has just begun to rest, and that moment.
    fn resting() -> (Pace, Instant) {
        let began = Instant::now();
        let mut pace = Pace::new(began, Duration::ZERO);
        let (early, due) = (began + REST_AFTER - HEARTBEAT_INTERVAL, began + REST_AFTER);
        assert_eq!(pace.tick(due, acked(early)), Step::Send);
        assert_eq!(pace.tick(due, acked(due)), Step::Rest);
        (pace, due)
    }

    #[test]
    fn use_a_lagging_follower_or_a_missing_pulse_ends_a_rest() {
        let (mut pace, now) = resting();
        assert_eq!(pace.tick(now, Followers { have_pulse: false, ..acked(now) }), Step::Send);
        assert_eq!(pace.tick(now, Followers { are_level: false, ..acked(now) }), Step::Send);
        let (mut pace, now) = resting();
        pace.wake(now);
        assert_eq!(pace.tick(now, acked(now)), Step::Send);
    }

    #[test]
    fn reads_end_a_rest_only_when_they_need_a_second_lease() {
        let (mut pace, now) = resting();
        pace.read(now);
        pace.read(now + HEARTBEAT_INTERVAL);
        assert_eq!(pace.tick(now + HEARTBEAT_INTERVAL, acked(now)), Step::Rest);
        pace.read(now + ELECTION_TIMEOUT_MAX);
        assert_eq!(pace.tick(now + ELECTION_TIMEOUT_MAX, acked(now)), Step::Send);
    }

    #[test]
    fn the_lost_heartbeat_of_a_read_is_repeated() {
        let (mut pace, last) = resting();
        let read_at = last + REST_AFTER;
        assert_eq!(pace.tick(read_at, acked(last)), Step::Rest);
        pace.read(read_at);
        let next = read_at + HEARTBEAT_INTERVAL;
        assert_eq!(pace.tick(next, acked(last)), Step::Send);
        assert_eq!(pace.tick(next + HEARTBEAT_INTERVAL, acked(next)), Step::Rest);
    }

    #[test]
    fn a_leader_whose_heartbeats_have_stopped_is_not_vouched_for_long() {
        let (mut pace, last) = resting();
        let due = last + REST_UNCHECKED_MAX;
        assert_eq!(pace.tick(due - HEARTBEAT_INTERVAL, acked(last)), Step::Rest);
        assert_eq!(pace.tick(due, acked(last)), Step::Send);
        assert!(pace.is_backed(due) && !pace.is_backed(due + ELECTION_TIMEOUT_MAX));
    }

    #[test]
    fn without_a_quorum_pauses_and_heartbeats_alternate() {
        let began = Instant::now();
        let mut pace = Pace::new(began, Duration::ZERO);
        let at = |intervals: u32| began + ELECTION_TIMEOUT_MAX + QUORUM_PROBE_INTERVAL * intervals;
        let steps = [0, 1, 2, 3].map(|intervals| pace.tick(at(intervals), acked(began)));
        assert_eq!(steps, [Step::Pause, Step::Send, Step::Pause, Step::Send]);
        assert!(!pace.is_backed(at(3)));
    }

    #[test]
    fn a_distance_that_is_measured_after_a_rest_ends_the_pause() {
        let (mut pace, last) = resting();
        let woken = last + REST_AFTER;
        assert_eq!(pace.tick(woken, acked(last)), Step::Rest);
        pace.wake(woken);
        let now = woken + ELECTION_TIMEOUT_MAX;
        assert_eq!(pace.tick(now, acked(last)), Step::Pause);
        let distant = Followers { allowance: ROUND_TRIP_MAX * 2, ..acked(last) };
        assert_eq!(pace.tick(now + HEARTBEAT_INTERVAL, distant), Step::Send);
        assert_eq!(pace.tick(woken + grace(distant.allowance), distant), Step::Pause);
    }

    #[test]
    fn late_answers_of_distant_followers_cause_no_pause() {
        let began = Instant::now();
        let now = began + HEARTBEAT_INTERVAL + ROUND_TRIP_MAX * 3;
        let step = |allowance| Pace::new(began, Duration::ZERO).tick(now, Followers { allowance, ..acked(began) });
        assert_eq!((step(Duration::ZERO), step(ROUND_TRIP_MAX * 2)), (Step::Pause, Step::Send));
    }
}
