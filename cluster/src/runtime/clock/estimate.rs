//! Decides a node's time and the trust in its system clock, from readings of that clock, of the monotonic clock and of
//! the peers' clocks. Pure. See `docs/decisions/clocks.md`.

use super::leap::{Leap, Span, unobserved};
use super::trust::ClockTrust;
use crate::limits::{
    CLOCK_DOUBT_DIVISOR, CLOCK_DOUBT_MAX, CLOCK_DOUBT_MIN, CLOCK_SET_FROM_MS, CLOCK_STOP_PLAUSIBLE_MS,
    CLOCK_STOP_TRUSTED_MS, CLOCK_TOLERANCE_MS,
};
use crate::runtime::Instant;
use model::UnixMillis;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::time::Duration;

/// What a node reports of its clock.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Reading {
    /// Its system clock.
    pub system: UnixMillis,
    /// The time that it uses.
    pub time: UnixMillis,
    /// Its system clock has not jumped lately, and so has a vote.
    pub is_steady: bool,
    pub trust: ClockTrust,
    pub leap: Leap,
    /// The time that it accounts for: it or a peer was running or briefly stopped, or `leap` has the rest.
    pub observed: Option<Span>,
}

impl Reading {
    /// See [`super::Clock::now_and_rival`].
    pub fn rival(&self) -> UnixMillis {
        match self.trust {
            ClockTrust::Trusted | ClockTrust::Unconfirmed | ClockTrust::Disagrees { .. } => self.time,
            ClockTrust::Resumed { stopped_ms } => self.time.saturating_sub(stopped_ms),
            ClockTrust::Disputed { offset_ms } if self.time == self.system => {
                self.time.saturating_add_signed(-offset_ms)
            }
            ClockTrust::Disputed { .. } | ClockTrust::Jumped { .. } => self.system,
        }
    }
}

/// What a run leaves for the next, beside its time.
#[derive(Clone, Copy, Debug, Default)]
pub struct Memory {
    pub leap: Leap,
    /// A jump ahead that is being ignored, in case the next run believes it.
    pub jump: Span,
}

/// The state of one node's clock.
pub struct Estimate {
    /// The last reading of the system clock.
    system: UnixMillis,
    read_at: Instant,
    started_at: Instant,
    /// The last jump of the system clock, unless one from before this run is being ignored.
    stepped_at: Option<Instant>,
    /// The node's time less the system clock.
    correction_ms: i64,
    steady_from: Instant,
    /// The last confirmed time of the previous run, until this run has one.
    saved: Option<UnixMillis>,
    leap: Leap,
    /// The beginning of [`Reading::observed`].
    observed_from: UnixMillis,
    /// A long stop that is part of the node's time. It joins `leap` with the next confirmation, unless a peer saw it.
    unobserved_ms: u64,
    trust: ClockTrust,
}

impl Estimate {
    /// `saved` is the last confirmed time of the previous run.
    pub fn start(saved: Option<UnixMillis>, system: UnixMillis, at: Instant) -> Estimate {
        let gap_ms = saved.map_or(0, |saved| difference(system, saved));
        let (trust, correction_ms, doubt) = if !is_plausible_stop(gap_ms) {
            (ClockTrust::Jumped { by_ms: gap_ms }, -gap_ms, doubt_after(gap_ms))
        } else if gap_ms > CLOCK_STOP_TRUSTED_MS {
            (ClockTrust::Resumed { stopped_ms: gap_ms.unsigned_abs() }, 0, doubt_after(gap_ms))
        } else {
            (ClockTrust::Unconfirmed, 0, Duration::ZERO)
        };
        Estimate {
            system,
            read_at: at,
            started_at: at,
            stepped_at: None,
            correction_ms,
            steady_from: at + doubt,
            saved,
            leap: Leap::default(),
            observed_from: if saved.is_some() { 0 } else { system },
            unobserved_ms: long_stop_ms(gap_ms + correction_ms),
            trust,
        }
    }

    /// Continues from [`Self::to_save`] of the previous run.
    pub fn remembering(mut self, Memory { leap, jump }: Memory) -> Estimate {
        let Some(saved) = self.saved else {
            self.leap = Leap::of(leap.spans().chain([jump]));
            return self;
        };
        self.leap = leap;
        // That run was ignoring a jump ahead, and the system clock is still there.
        let by_ms = difference(jump.to, saved);
        if by_ms > CLOCK_TOLERANCE_MS && self.system >= jump.to {
            self.correction_ms = -by_ms;
            self.unobserved_ms = long_stop_ms(difference(self.system, jump.to));
            self.steady_from = self.read_at + doubt_after(by_ms);
            self.trust = ClockTrust::Jumped { by_ms };
        }
        self
    }

    /// See [`super::Clock::doubtful_stop`].
    pub fn doubtful_stop(&self) -> Option<Range<UnixMillis>> {
        let uptime = self.read_at.saturating_duration_since(self.started_at);
        let stop = self.saved?..self.time().saturating_sub(uptime.as_millis() as u64);
        (uptime < CLOCK_DOUBT_MIN && !stop.is_empty()).then_some(stop)
    }

    /// See [`super::Clock::jumped_at`].
    pub fn jumped_at(&self) -> Option<UnixMillis> {
        let time_at = |at| self.time().saturating_sub(self.read_at.saturating_duration_since(at).as_millis() as u64);
        let is_ignoring = self.correction_ms != 0 && !matches!(self.trust, ClockTrust::Disagrees { .. });
        is_ignoring.then(|| self.stepped_at.map_or(UnixMillis::MAX, time_at))
    }

    /// See [`super::Clock::leap`].
    pub fn leap(&self) -> Leap {
        self.leap.until(self.time())
    }

    /// `None` while the time is only the system clock's word, so that the next run finds the same stop.
    pub fn to_save(&self) -> Option<(UnixMillis, Memory)> {
        let jump = match self.trust {
            ClockTrust::Trusted | ClockTrust::Disagrees { .. } => Span::default(),
            ClockTrust::Jumped { .. } => Span { from: self.time(), to: self.system },
            ClockTrust::Unconfirmed | ClockTrust::Resumed { .. } | ClockTrust::Disputed { .. } => return None,
        };
        (self.unobserved_ms == 0).then_some((self.time(), Memory { leap: self.leap, jump }))
    }

    /// As of the last [`Self::observe`].
    pub fn reading(&self) -> Reading {
        Reading {
            system: self.system,
            time: self.time(),
            is_steady: self.is_steady(),
            trust: self.trust,
            leap: self.leap(),
            observed: Some(self.observed()),
        }
    }

    /// Takes a reading of the system clock. A jump changes the correction, so that the node's time continues.
    pub fn observe(&mut self, system: UnixMillis, at: Instant) {
        let elapsed_ms = at.saturating_duration_since(self.read_at).as_millis() as u64;
        let step_ms = difference(system, self.system.saturating_add(elapsed_ms));
        let was_unset = self.time() < CLOCK_SET_FROM_MS;
        self.system = system;
        self.read_at = at;
        if step_ms.abs() <= CLOCK_TOLERANCE_MS {
            return;
        }
        let offset_ms = step_ms - self.correction_ms;
        // Typically NTP, soon after a boot with a wrong hardware clock.
        let is_better_start = (self.correction_ms != 0 || step_ms < 0)
            && self.saved.is_some_and(|saved| is_plausible_stop(difference(system, saved)));
        let is_from_start = self.correction_ms != 0 && self.stepped_at.is_none();
        self.correction_ms = -offset_ms;
        if was_unset || is_better_start || offset_ms.abs() <= CLOCK_TOLERANCE_MS {
            let anew = Estimate::start(self.saved, system, at);
            let unobserved_ms = anew.time().saturating_sub(self.observed().to);
            let observed_from = self.observed_from.min(anew.observed_from);
            *self = Estimate { leap: self.leap, observed_from, unobserved_ms, ..anew };
            return;
        }
        self.stepped_at = (!is_from_start).then_some(at);
        self.steady_from = at + doubt_after(offset_ms);
        self.trust = match self.trust {
            ClockTrust::Disagrees { .. } => ClockTrust::Disagrees { offset_ms },
            _ => ClockTrust::Jumped { by_ms: offset_ms },
        };
    }

    /// Takes the readings of the peers that answered, as of the last [`Self::observe`]. `members` includes this node.
    pub fn compare(&mut self, members: usize, peers: &[Reading]) {
        // Of two steady clocks that have drifted apart, neither is the better one.
        let has_own_claim =
            self.correction_ms == 0 && matches!(self.trust, ClockTrust::Trusted | ClockTrust::Disputed { .. });
        let trusted = peers.iter().find(|peer| peer.trust.is_trusted() && !has_own_claim).map(|peer| peer.time);
        match self.majority(members, peers).or(trusted) {
            Some(time) => self.follow(time, peers),
            None if peers.is_empty() => self.judge_alone(peers),
            None => self.judge_without_majority(members, peers),
        }
    }

    /// A time on which most members' system clocks agree, preferably this node's.
    fn majority(&self, members: usize, peers: &[Reading]) -> Option<UnixMillis> {
        let mut votes: Vec<_> = peers.iter().filter(|peer| peer.is_steady).map(|peer| peer.system).collect();
        // A jump to the time of steady peers is a correction.
        if self.is_steady() || !votes.is_empty() {
            votes.insert(0, self.system);
        }
        let support = |time| votes.iter().filter(|vote| difference(**vote, time).abs() <= self.margin_ms()).count();
        votes.iter().copied().find(|time| support(*time) > members / 2)
    }

    fn follow(&mut self, time: UnixMillis, peers: &[Reading]) {
        let offset_ms = difference(self.system, time);
        self.account_for(time, peers);
        self.saved = None;
        if offset_ms.abs() <= self.margin_ms() {
            self.correction_ms = 0;
            self.steady_from = self.read_at;
            self.trust = ClockTrust::Trusted;
        } else {
            self.correction_ms = -offset_ms;
            self.trust = ClockTrust::Disagrees { offset_ms };
        }
    }

    /// Adopts the leaps of the peers, and adds the part of the way to `time` that nobody has observed.
    fn account_for(&mut self, time: UnixMillis, peers: &[Reading]) {
        // A peer that is ahead has another past.
        let peers = || peers.iter().filter(|peer| difference(peer.time, time) <= CLOCK_TOLERANCE_MS);
        let observed: Vec<Span> = peers().filter_map(|peer| peer.observed).chain([self.observed()]).collect();
        self.observed_from = observed.iter().map(|span| span.from).fold(time, UnixMillis::min);
        self.unobserved_ms = 0;
        let known = peers().flat_map(|peer| peer.leap.spans()).chain(self.leap.spans());
        self.leap = Leap::of(known.chain(unobserved(observed, time))).until(time);
    }

    /// A member that was admitted and never started must not suspend expiry for good.
    fn judge_alone(&mut self, peers: &[Reading]) {
        let is_waiting =
            matches!(self.trust, ClockTrust::Unconfirmed | ClockTrust::Resumed { .. } | ClockTrust::Jumped { .. });
        if is_waiting && self.is_steady() && self.read_at >= self.started_at + CLOCK_DOUBT_MIN {
            self.follow(self.system, peers);
        }
    }

    fn judge_without_majority(&mut self, members: usize, peers: &[Reading]) {
        let system = self.system;
        let differs = |peer: &Reading| difference(system, peer.time).abs() > CLOCK_TOLERANCE_MS;
        // A peer that has just started is about to follow this node.
        let yields = |peer: &Reading| peer.trust == ClockTrust::Unconfirmed && self.trust.is_trusted();
        // After a long stop of all, a clock that stood still is the only one that looks steady.
        let is_outnumbered =
            !self.trust.is_trusted() && peers.iter().filter(|peer| differs(peer)).count() > members / 2;
        let rival = peers.iter().find(|peer| (peer.is_steady || is_outnumbered) && differs(peer) && !yields(peer));
        match (self.is_steady(), -self.correction_ms, rival) {
            (false, 0, _) => {}
            (false, by_ms, _) => self.trust = ClockTrust::Jumped { by_ms },
            (true, 0, Some(rival)) => self.trust = ClockTrust::Disputed { offset_ms: difference(system, rival.time) },
            (true, 0, None) if peers.iter().all(differs) => self.judge_alone(peers),
            (true, 0, None) => self.follow(system, peers),
            (true, offset_ms, _) => self.trust = ClockTrust::Disputed { offset_ms },
        }
    }

    fn time(&self) -> UnixMillis {
        self.system.saturating_add_signed(self.correction_ms)
    }

    fn observed(&self) -> Span {
        Span { from: self.observed_from, to: self.time().saturating_sub(self.unobserved_ms) }
    }

    fn is_steady(&self) -> bool {
        self.read_at >= self.steady_from
    }

    /// Narrower on the way back, so that a clock at the limit does not move leadership to and fro.
    fn margin_ms(&self) -> i64 {
        if self.trust.may_lead() { CLOCK_TOLERANCE_MS } else { CLOCK_TOLERANCE_MS / 2 }
    }
}

/// Bounded, so that sums of differences cannot overflow.
fn difference(time: UnixMillis, other: UnixMillis) -> i64 {
    let signed = |time: UnixMillis| time.min(UnixMillis::MAX / 16).cast_signed();
    signed(time) - signed(other)
}

fn is_plausible_stop(gap_ms: i64) -> bool {
    (-CLOCK_TOLERANCE_MS..=CLOCK_STOP_PLAUSIBLE_MS).contains(&gap_ms)
}

/// Zero for a stop that is believed.
fn long_stop_ms(gap_ms: i64) -> u64 {
    if gap_ms > CLOCK_STOP_TRUSTED_MS { gap_ms.unsigned_abs() } else { 0 }
}

fn doubt_after(jump_ms: i64) -> Duration {
    Duration::from_millis(jump_ms.unsigned_abs() / CLOCK_DOUBT_DIVISOR).clamp(CLOCK_DOUBT_MIN, CLOCK_DOUBT_MAX)
}
