//! The clock of a running node. Every reading passes through the [`Estimate`], so no caller sees a jump first.

use super::Clock;
use super::estimate::{Estimate, Memory, Reading};
use super::leap::{Leap, Span};
use super::trust::ClockTrust;
use crate::runtime::Instant;
use faults::Fault;
use model::UnixMillis;
use parking_lot::{Mutex, MutexGuard};
use std::ops::Range;
use std::sync::Arc;

/// The system clock, corrected while it is known or suspected to be wrong.
pub struct NodeClock {
    system: Arc<dyn Clock>,
    estimate: Mutex<Estimate>,
}

impl NodeClock {
    /// `saved` and `memory` are what the previous run has saved.
    pub fn new(system: Arc<dyn Clock>, saved: Option<UnixMillis>, memory: Memory) -> NodeClock {
        NodeClock {
            estimate: Mutex::new(Estimate::start(saved, system.now(), Instant::now()).remembering(memory)),
            system,
        }
    }

    pub fn now(&self) -> UnixMillis {
        self.reading().time
    }

    /// The uncorrected time, for reports about the clock.
    pub fn system_now(&self) -> UnixMillis {
        self.system.now()
    }

    pub fn trust(&self) -> ClockTrust {
        self.reading().trust
    }

    pub fn reading(&self) -> Reading {
        let reading = self.observed().reading();
        if faults::planted(Fault::ClockJumpFollowed) {
            return Reading { time: reading.system, trust: ClockTrust::Trusted, ..reading };
        }
        reading
    }

    /// What the next run needs; `None` while the time is only the system clock's word.
    pub fn to_save(&self) -> Option<(UnixMillis, Memory)> {
        self.observed().to_save()
    }

    /// Takes the readings of peers, each with the moment at which it was made. `members` includes this node.
    pub fn compare(&self, members: usize, peers: impl Iterator<Item = (Reading, Instant)>) {
        let mut estimate = self.observed();
        let advance = |(peer, at): (Reading, Instant)| {
            let age_ms = at.elapsed().as_millis() as u64;
            let later = |time: UnixMillis| time.saturating_add(age_ms);
            let observed = peer.observed.map(|span| Span { to: later(span.to), ..span });
            Reading { system: later(peer.system), time: later(peer.time), observed, ..peer }
        };
        estimate.compare(members, &peers.map(advance).collect::<Vec<_>>());
    }

    fn observed(&self) -> MutexGuard<'_, Estimate> {
        let mut estimate = self.estimate.lock();
        estimate.observe(self.system.now(), Instant::now());
        estimate
    }
}

impl Clock for NodeClock {
    fn now(&self) -> UnixMillis {
        self.reading().time
    }

    fn now_and_rival(&self) -> (UnixMillis, UnixMillis) {
        let reading = self.reading();
        (reading.time, reading.rival())
    }

    fn jumped_at(&self) -> Option<UnixMillis> {
        self.observed().jumped_at()
    }

    fn leap(&self) -> Leap {
        self.observed().leap()
    }

    fn doubtful_stop(&self) -> Option<Range<UnixMillis>> {
        self.observed().doubtful_stop()
    }

    fn trusted_now(&self) -> Option<UnixMillis> {
        let reading = self.reading();
        reading.trust.is_trusted().then_some(reading.time)
    }
}
