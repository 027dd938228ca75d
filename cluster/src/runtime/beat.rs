//! Timers of polling loops that expire together. Waking a thread costs more than what an idle loop does in it.

use super::{Instant, simulation};
use crate::limits::BEAT;
use std::sync::OnceLock;
use std::time::Duration;

static FIRST_BEAT: OnceLock<Instant> = OnceLock::new();

/// Aligns the loops of this process from now on. Those of a simulation keep their phases, and meet in more orders.
pub fn align_beats() {
    FIRST_BEAT.get_or_init(Instant::now);
}

/// The last common beat within `period` from now: never late, and less than [`BEAT`] early. A shorter period is exact.
pub fn next_beat(period: Duration) -> Instant {
    let due = Instant::now() + period;
    first_beat().filter(|_| period >= BEAT).map_or(due, |first| round_down(first, due, BEAT))
}

/// The next multiple of `period` since the first beat, at most `period` from now. Loops whose periods divide each other
/// wake together, so their calls to a peer can share packets.
pub fn next_tick(period: Duration) -> Instant {
    let due = Instant::now() + period;
    first_beat().map_or(due, |first| round_down(first, due, period))
}

fn first_beat() -> Option<Instant> {
    FIRST_BEAT.get().copied().filter(|_| simulation::current().is_none())
}

fn round_down(first: Instant, due: Instant, step: Duration) -> Instant {
    let excess = due.saturating_duration_since(first).as_nanos().checked_rem(step.as_nanos()).unwrap_or(0);
    due - Duration::from_nanos(u64::try_from(excess).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{HEARTBEAT_INTERVAL, HISTORY_INTERVAL};

    #[test]
    fn loops_of_different_phases_meet_and_none_is_late() {
        let first = Instant::now();
        for phase in [Duration::ZERO, Duration::from_nanos(1), BEAT / 2, BEAT - Duration::from_nanos(1)] {
            assert_eq!(round_down(first, first + BEAT * 7 + phase, BEAT), first + BEAT * 7);
        }
    }

    #[test]
    fn histories_are_compared_together_with_a_pulse_and_a_beat() {
        let first = Instant::now();
        let tick = round_down(first, first + HISTORY_INTERVAL * 3 + BEAT, HISTORY_INTERVAL);
        assert_eq!(tick, first + HISTORY_INTERVAL * 3);
        assert_eq!([HEARTBEAT_INTERVAL, BEAT].map(|step| round_down(first, tick, step)), [tick, tick]);
    }
}
