//! Follows the delay of a bulk connection's path. quinn's BBR sizes its window by the shortest round trip that the
//! connection has ever seen, so it would crawl for good once a route has become longer.
//!
//! A queue of our own bytes lengthens round trips too. So a longer delay is believed only when it was measured with
//! little in flight. Where it has risen, the window is at least twice what the path holds, as BBR intends.

use crate::limits::{BULK_DELAY_NOISE, BULK_PROBE_ROUNDS, BULK_WINDOW_MIN};
use std::time::{Duration, Instant};

/// The acknowledgement of one packet.
#[derive(Clone, Copy)]
pub struct Acknowledgement {
    pub now: Instant,
    pub sent: Instant,
    pub bytes: u64,
    /// Whether the sender had less to send than the window allows.
    pub is_app_limited: bool,
    /// The round trip that BBR reckons with.
    pub shortest_ever: Duration,
}

/// What is known of the path. A round ends when a packet that was sent in it is acknowledged.
#[derive(Clone)]
pub struct PathDelay {
    /// The round trip without a queue.
    delay: Duration,
    /// The bytes that the path delivers within `delay`.
    volume: u64,
    has_risen: bool,
    round_began: Instant,
    delivered: u64,
    rounds_since_probe: u32,
    /// This round drains the queue to measure `delay`.
    is_probing: bool,
}

impl PathDelay {
    pub fn new(now: Instant) -> Self {
        PathDelay {
            delay: Duration::MAX,
            volume: 0,
            has_risen: false,
            round_began: now,
            delivered: 0,
            rounds_since_probe: 0,
            is_probing: false,
        }
    }

    /// Corrects BBR's window.
    pub fn window(&self, window: u64) -> u64 {
        match (self.is_probing, self.has_risen) {
            (true, _) => window.min((self.volume / 2).max(BULK_WINDOW_MIN)),
            (false, true) => window.max(self.volume.max(BULK_WINDOW_MIN).saturating_mul(2)),
            (false, false) => window,
        }
    }

    pub fn record(&mut self, ack: Acknowledgement) {
        let round_trip = ack.now.saturating_duration_since(ack.sent);
        self.set_delay(self.delay.min(round_trip));
        self.delivered += ack.bytes;
        let elapsed = ack.now.saturating_duration_since(self.round_began).max(self.delay);
        self.volume = self.volume.max(share(self.delivered, self.delay, elapsed));
        if ack.sent >= self.round_began {
            self.end_round(&ack, round_trip);
        }
        self.has_risen = is_longer(self.delay, ack.shortest_ever);
    }

    /// A shorter path holds less. What a longer one holds has to be measured: it may be narrower too.
    fn set_delay(&mut self, delay: Duration) {
        if delay < self.delay {
            self.volume = share(self.volume, delay, self.delay);
        }
        self.delay = delay;
    }

    fn end_round(&mut self, ack: &Acknowledgement, round_trip: Duration) {
        if self.is_probing || self.delivered <= BULK_WINDOW_MIN {
            self.set_delay(round_trip);
        }
        self.rounds_since_probe = if self.is_probing { 0 } else { self.rounds_since_probe.saturating_add(1) };
        self.is_probing =
            !ack.is_app_limited && self.rounds_since_probe >= BULK_PROBE_ROUNDS && is_longer(round_trip, self.delay);
        if !ack.is_app_limited {
            // The path may have become narrower. If not, the next round restores the figure.
            self.volume -= self.volume / 8;
        }
        self.round_began = ack.now;
        self.delivered = 0;
    }
}

/// What falls on `part` of `bytes` that are spread over `whole`.
fn share(bytes: u64, part: Duration, whole: Duration) -> u64 {
    let share = (u128::from(bytes) * part.as_nanos()).checked_div(whole.as_nanos());
    share.and_then(|share| u64::try_from(share).ok()).unwrap_or(0)
}

fn is_longer(round_trip: Duration, than: Duration) -> bool {
    round_trip > than.saturating_add(than / 2).saturating_add(BULK_DELAY_NOISE)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::VecDeque;

    const PACKET: u64 = 1_000;
    const SECOND: Duration = Duration::from_secs(1);
    const NEAR: Duration = Duration::from_millis(2);
    const FAR: Duration = Duration::from_millis(300);
    /// The line carries a packet in this time: 2 MB a second.
    const PACKET_TIME: Duration = Duration::from_micros(500);

    /// A sender that always has data, and a line with an endless queue.
    struct Line {
        path: PathDelay,
        now: Instant,
        busy_until: Instant,
        /// When each packet was sent, and when its acknowledgement arrives.
        in_flight: VecDeque<(Instant, Instant)>,
        shortest_ever: Duration,
    }

    impl Line {
        fn new() -> Line {
            let (now, in_flight) = (Instant::now(), VecDeque::new());
            Line { path: PathDelay::new(now), now, busy_until: now, in_flight, shortest_ever: Duration::MAX }
        }

        /// The bytes delivered in `time` while BBR wants `window`.
        fn run(&mut self, time: Duration, delay: Duration, window: u64) -> u64 {
            let (end, mut delivered) = (self.now + time, 0);
            while self.now < end {
                while (self.in_flight.len() as u64) < self.path.window(window) / PACKET {
                    self.busy_until = self.busy_until.max(self.now) + PACKET_TIME;
                    self.in_flight.push_back((self.now, self.busy_until + delay));
                }
                let (sent, arrives) = self.in_flight.pop_front().unwrap();
                self.now = self.now.max(arrives);
                self.shortest_ever = self.shortest_ever.min(self.now - sent);
                let (now, shortest_ever) = (self.now, self.shortest_ever);
                self.path.record(Acknowledgement { now, sent, bytes: PACKET, is_app_limited: false, shortest_ever });
                delivered += PACKET;
            }
            delivered
        }
    }

    #[test]
    fn a_route_that_became_longer_is_filled_again() {
        for window in [10_000, 100_000] {
            let mut line = Line::new();
            line.run(SECOND, NEAR, window);
            line.run(5 * SECOND, FAR, window);
            let delivered = line.run(20 * SECOND, FAR, window);
            assert!(delivered > 34_000_000, "{delivered} of 40 MB");
            assert!(line.path.window(window) < 1_500_000, "the path holds 600 kB");
            line.run(15 * SECOND, NEAR, window);
            assert!(line.path.window(window) <= window.max(2 * BULK_WINDOW_MIN), "the route is short again");
        }
    }

    #[test]
    fn our_own_queue_is_not_taken_for_distance() {
        let mut line = Line::new();
        for _ in 0..60 {
            let delivered = line.run(SECOND, 20 * NEAR, 500_000);
            assert!(delivered > 1_800_000, "{delivered} of 2 MB");
            assert!(line.path.window(500_000) <= 500_000 && !line.path.has_risen);
        }
    }
}
