//! Timers of polling loops that expire together. Waking a thread costs more than what an idle loop does in it, so all
//! loops wake on the *beats*, at which the node sends its heartbeats and pulses anyway.
//!
//! Each node has its own phase, which keeps the followers of a dead leader from standing at the same moment.

use super::{Instant, simulation};
use crate::limits::BEAT;
use std::sync::OnceLock;
use std::time::Duration;

static BEATS: OnceLock<Beats> = OnceLock::new();

/// Aligns the loops of this process from now on. Those of a simulation keep their phases, and meet in more orders.
pub fn align_beats() {
    BEATS.get_or_init(|| Beats { first: Instant::now() });
}

/// The last beat within `period` from now: never late, and less than a beat early. A shorter period is exact.
pub fn next_beat(period: Duration) -> Instant {
    let due = Instant::now() + period;
    Beats::current().filter(|_| period >= BEAT).map_or(due, |beats| beats.round_down(due, BEAT))
}

/// The beat at or after the next multiple of `period`, which is at least a beat. So the rate is exact, and loops whose
/// periods divide each other wake together, so that their calls to a peer can share packets.
pub fn next_tick(period: Duration) -> Instant {
    let now = Instant::now();
    Beats::current().map_or(now + period, |beats| beats.tick_after(now, period))
}

/// The first beat at or after `deadline`.
pub fn beat_after(deadline: std::time::Instant) -> std::time::Instant {
    Beats::current().map_or(deadline, |beats| beats.round_up(Instant(deadline.into())).0.into_std())
}

#[derive(Clone, Copy)]
struct Beats {
    first: Instant,
}

impl Beats {
    fn current() -> Option<Beats> {
        BEATS.get().copied().filter(|_| simulation::current().is_none())
    }

    fn tick_after(self, now: Instant, period: Duration) -> Instant {
        self.round_up(self.round_down(now + period, period))
    }

    fn round_down(self, due: Instant, step: Duration) -> Instant {
        let excess = due.saturating_duration_since(self.first).as_nanos().checked_rem(step.as_nanos()).unwrap_or(0);
        due - Duration::from_nanos(u64::try_from(excess).unwrap_or(0))
    }

    fn round_up(self, due: Instant) -> Instant {
        let before = self.round_down(due, BEAT);
        if before == due { due } else { before + BEAT }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{HEALTH_SAMPLE_INTERVAL, HEARTBEAT_INTERVAL, HISTORY_INTERVAL, LINK_CHECK_INTERVAL};
    use std::collections::BTreeSet;

    const MILLISECOND: Duration = Duration::from_millis(1);
    const SECONDS: usize = 10;

    /// The wake-ups of a loop in the ten seconds after `start`. Each round takes a millisecond.
    fn wakes(start: Instant, next: impl Fn(Instant) -> Instant) -> Vec<Instant> {
        let all = std::iter::successors(Some(start), |last| Some(next(*last + MILLISECOND))).take(1000);
        all.skip(1).take_while(|at| *at - start <= Duration::from_secs(SECONDS as u64)).collect()
    }

    #[test]
    fn all_loops_together_wake_five_times_a_second() {
        let start = Instant::now();
        let beats = Beats { first: start };
        let mut moments = BTreeSet::new();
        for period in [HEARTBEAT_INTERVAL, HEALTH_SAMPLE_INTERVAL, LINK_CHECK_INTERVAL, HISTORY_INTERVAL] {
            moments.extend(wakes(start, |now| beats.tick_after(now, period)));
            moments.extend(wakes(start, |now| beats.round_down(now + period, BEAT)));
            moments.extend(wakes(start, |now| beats.round_up(now + period)));
        }
        assert_eq!(moments.len(), 5 * SECONDS);
    }

    #[test]
    fn ticks_keep_their_rate_because_health_samples_are_counted_as_time() {
        let start = Instant::now();
        let beats = Beats { first: start };
        assert_eq!(wakes(start, |now| beats.tick_after(now, HEALTH_SAMPLE_INTERVAL)).len(), 4 * SECONDS);
    }
}
