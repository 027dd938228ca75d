//! Rate limit for the data that this node sends to lagging replicas: catching up must leave bandwidth for mail.
//!
//! A sender reserves its bytes before it sends them; reservations are served in order. Unless the operator has set a
//! rate, only a node that is busy with mail is limited: a missing replica is the greater risk.

use crate::health::load::Load;
use crate::limits::{CATCH_UP_BURST, CATCH_UP_BYTES_PER_SECOND};
use crate::runtime::{Instant, sleep_until};
use parking_lot::Mutex;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

/// Bytes per second, shared by all senders.
#[derive(Default)]
pub struct RateLimit {
    /// 0 unless it was set.
    bytes_per_second: AtomicU64,
    load: Arc<Load>,
    /// When everything reserved so far has been sent.
    free_at: Mutex<Option<Instant>>,
}

impl RateLimit {
    /// The default, for a node with this load.
    pub fn new(load: Arc<Load>) -> Self {
        RateLimit { load, ..RateLimit::default() }
    }

    /// A rate that holds at all times, at least one byte per second.
    pub fn set(&self, bytes_per_second: u64) {
        self.bytes_per_second.store(bytes_per_second.max(1), Relaxed);
    }

    /// Waits until `bytes` may be sent. A dropped future keeps its reservation.
    pub async fn take(&self, bytes: usize) {
        let now = Instant::now();
        let turn = self.turn(bytes, now);
        // A timer fires only at its next tick.
        if turn > now {
            sleep_until(turn).await;
        }
    }

    /// Whether anything was reserved.
    #[cfg(test)]
    pub fn is_used(&self) -> bool {
        self.free_at.lock().is_some()
    }

    /// When `bytes` that are reserved at `now` may be sent.
    fn turn(&self, bytes: usize, now: Instant) -> Instant {
        let bytes_per_second = match self.bytes_per_second.load(Relaxed) {
            0 if self.load.is_busy() => CATCH_UP_BYTES_PER_SECOND,
            0 => return now,
            set => set,
        };

        let takes = Duration::from_secs_f64(bytes as f64 / bytes_per_second as f64);
        let mut free_at = self.free_at.lock();
        // Unused bandwidth is lost, except for a short burst.
        let turn = free_at.unwrap_or(now).max(now.checked_sub(CATCH_UP_BURST).unwrap_or(now));
        *free_at = Some(turn + takes);
        turn
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_set_rate_only_a_busy_node_is_limited() {
        let load = Arc::<Load>::default();
        let (rate, now) = (RateLimit::new(load.clone()), Instant::now());
        let waits = || [(); 2].map(|()| rate.turn(CATCH_UP_BYTES_PER_SECOND as usize, now) - now);
        assert_eq!(waits(), [Duration::ZERO; 2]);

        let _busy = [(); crate::limits::BUSY_PROPOSALS].map(|()| load.enter());
        assert_eq!(waits(), [Duration::ZERO, Duration::from_secs(1)]);
    }

    #[test]
    fn no_more_than_the_rate_and_a_moments_burst_is_let_through() {
        let rate = RateLimit::default();
        rate.set(1_000);
        let start = Instant::now();
        let mut sent = 0;
        while sent < 20_000 && rate.turn(100, start) <= start + Duration::from_secs(10) {
            sent += 100;
        }
        assert!((10_000..=10_200).contains(&sent), "{sent} bytes in ten seconds");
        let later = start + Duration::from_secs(100);
        let at_once = (0..100).take_while(|_| rate.turn(100, later) <= later).count();
        assert!((1..=4).contains(&at_once), "{at_once} at once after a pause");
    }
}
