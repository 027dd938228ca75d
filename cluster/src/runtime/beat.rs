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
    match FIRST_BEAT.get() {
        Some(first) if period >= BEAT && simulation::current().is_none() => beat_before(*first, due),
        _ => due,
    }
}

fn beat_before(first: Instant, due: Instant) -> Instant {
    let excess = due.saturating_duration_since(first).as_nanos() % BEAT.as_nanos();
    due - Duration::from_nanos(u64::try_from(excess).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loops_of_different_phases_meet_and_none_is_late() {
        let first = Instant::now();
        for phase in [Duration::ZERO, Duration::from_nanos(1), BEAT / 2, BEAT - Duration::from_nanos(1)] {
            assert_eq!(beat_before(first, first + BEAT * 7 + phase), first + BEAT * 7);
        }
    }
}
