//! Congestion control of the two lanes, so that a large body on a slow line leaves room for heartbeats.
//!
//! **Control lane**: CUBIC with a lower bound. CUBIC shrinks its window with each lost packet and lets it grow only while data
//! waits for it. Heartbeats and small entries seldom wait, so on a lossy link the window ends at two packets. When both
//! are lost, nothing is sent until a probe timeout, which may last longer than an election timeout.
//!
//! **Bulk lane**: BBR with an upper bound. BBR ignores lost packets, which a link with random loss needs. While it looks for the
//! bandwidth, it sends nearly three times what the line carries, and for several round trips two of three packets are
//! dropped, those of the control lane too. A round trip that loses many packets lowers the bound, as BBRv3 does.
//! Below that bound, [`PathDelay`] corrects the window after the delay has risen.

use crate::limits::{BULK_LOSS_PERCENT_MAX, BULK_WINDOW_MIN, CONTROL_WINDOW_MIN};
use crate::transport::quic::path_delay::{Acknowledgement, PathDelay};
use quinn::congestion::{BbrConfig, Controller, ControllerFactory, ControllerMetrics, CubicConfig};
use quinn_proto::RttEstimator;
use std::any::Any;
use std::sync::Arc;
use std::time::Instant;

/// Builds the controllers of the control lane.
#[derive(Default)]
pub struct ControlCongestion(Arc<CubicConfig>);

impl ControllerFactory for ControlCongestion {
    fn build(self: Arc<Self>, now: Instant, current_mtu: u16) -> Box<dyn Controller> {
        let inner = self.0.clone().build(now, current_mtu);
        Box::new(Bounded { inner, bound: AtLeast(CONTROL_WINDOW_MIN) })
    }
}

/// Builds the controllers of the bulk lane.
#[derive(Default)]
pub struct BulkCongestion(Arc<BbrConfig>);

impl ControllerFactory for BulkCongestion {
    fn build(self: Arc<Self>, now: Instant, current_mtu: u16) -> Box<dyn Controller> {
        let inner = Box::new(Bounded { inner: self.0.clone().build(now, current_mtu), bound: PathDelay::new(now) });
        Box::new(Bounded { inner, bound: Losses::default() })
    }
}

/// A bound of a window.
trait Bound: Clone + Send + Sync + 'static {
    fn apply(&self, window: u64) -> u64;
    fn sent(&mut self, _packet: u64) {}
    fn acknowledged(&mut self, _bytes: u64) {}
    fn timed(&mut self, _ack: Acknowledgement) {}
    fn lost(&mut self, _bytes: u64) {}
    fn end_of_acks(&mut self, _largest: Option<u64>) {}
}

#[derive(Clone)]
struct AtLeast(u64);

impl Bound for AtLeast {
    fn apply(&self, window: u64) -> u64 {
        window.max(self.0)
    }
}

impl Bound for PathDelay {
    fn apply(&self, window: u64) -> u64 {
        self.window(window)
    }

    fn timed(&mut self, ack: Acknowledgement) {
        self.record(ack);
    }
}

/// Lowers the window after a round trip that lost more than [`BULK_LOSS_PERCENT_MAX`].
#[derive(Clone)]
struct Losses {
    window_max: u64,
    /// The newest packet, and the one whose acknowledgement ends the round trip.
    newest: u64,
    last_of_round: u64,
    /// Bytes of this round trip, and those delivered in the one before.
    delivered: u64,
    lost: u64,
    delivered_before: u64,
    is_lowered: bool,
}

impl Default for Losses {
    fn default() -> Self {
        Losses {
            window_max: u64::MAX,
            newest: 0,
            last_of_round: 0,
            delivered: 0,
            lost: 0,
            delivered_before: 0,
            is_lowered: false,
        }
    }
}

impl Bound for Losses {
    fn apply(&self, window: u64) -> u64 {
        window.min(self.window_max)
    }

    fn sent(&mut self, packet: u64) {
        self.newest = packet;
    }

    fn acknowledged(&mut self, bytes: u64) {
        self.delivered += bytes;
    }

    fn lost(&mut self, bytes: u64) {
        self.lost += bytes;
        let delivered = self.delivered.max(self.delivered_before);
        let is_much = self.lost >= BULK_WINDOW_MIN / 2 && self.lost * 100 > delivered * BULK_LOSS_PERCENT_MAX;
        if is_much && !self.is_lowered {
            // What a round trip delivers is what the line and its queue hold.
            self.window_max = (delivered / 10 * 7).max(BULK_WINDOW_MIN);
            self.is_lowered = true;
        }
    }

    fn end_of_acks(&mut self, largest: Option<u64>) {
        if largest.is_none_or(|largest| largest < self.last_of_round) {
            return;
        }
        if !self.is_lowered {
            self.window_max = self.window_max.saturating_add(self.window_max / 8);
        }
        self.last_of_round = self.newest;
        self.delivered_before = self.delivered;
        (self.delivered, self.lost, self.is_lowered) = (0, 0, false);
    }
}

/// A controller whose window has a bound.
struct Bounded<B> {
    inner: Box<dyn Controller>,
    bound: B,
}

impl<B: Bound> Controller for Bounded<B> {
    fn on_sent(&mut self, now: Instant, bytes: u64, last_packet_number: u64) {
        self.bound.sent(last_packet_number);
        self.inner.on_sent(now, bytes, last_packet_number);
    }

    fn on_ack(&mut self, now: Instant, sent: Instant, bytes: u64, app_limited: bool, rtt: &RttEstimator) {
        self.bound.acknowledged(bytes);
        self.bound.timed(Acknowledgement { now, sent, bytes, is_app_limited: app_limited, shortest_ever: rtt.min() });
        self.inner.on_ack(now, sent, bytes, app_limited, rtt);
    }

    fn on_end_acks(&mut self, now: Instant, in_flight: u64, app_limited: bool, largest_packet_num_acked: Option<u64>) {
        self.bound.end_of_acks(largest_packet_num_acked);
        self.inner.on_end_acks(now, in_flight, app_limited, largest_packet_num_acked);
    }

    fn on_congestion_event(&mut self, now: Instant, sent: Instant, is_persistent: bool, lost_bytes: u64) {
        self.bound.lost(lost_bytes);
        self.inner.on_congestion_event(now, sent, is_persistent, lost_bytes);
    }

    fn on_mtu_update(&mut self, new_mtu: u16) {
        self.inner.on_mtu_update(new_mtu);
    }

    fn window(&self) -> u64 {
        self.bound.apply(self.inner.window())
    }

    fn metrics(&self) -> ControllerMetrics {
        let mut metrics = self.inner.metrics();
        metrics.congestion_window = self.window();
        metrics
    }

    fn clone_box(&self) -> Box<dyn Controller> {
        Box::new(Bounded { inner: self.inner.clone_box(), bound: self.bound.clone() })
    }

    fn initial_window(&self) -> u64 {
        self.bound.apply(self.inner.initial_window())
    }

    fn into_any(self: Box<Self>) -> Box<dyn Any> {
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn lost_packets_leave_room_for_heartbeats() {
        let now = Instant::now();
        let mut controller = Arc::new(ControlCongestion::default()).build(now, 1_200);
        for second in 1..20 {
            let sent = now + Duration::from_secs(second);
            controller.on_congestion_event(sent + Duration::from_millis(100), sent, true, 1_200);
        }
        assert_eq!(controller.window(), CONTROL_WINDOW_MIN);
        assert_eq!(controller.clone_box().window(), CONTROL_WINDOW_MIN);
    }

    /// A round trip in which a line carries `capacity` of the window's bytes.
    fn round(losses: &mut Losses, window: u64, capacity: u64, packet: &mut u64) {
        let window = losses.apply(window);
        *packet += 1;
        losses.sent(*packet);
        losses.acknowledged(window.min(capacity));
        losses.lost(window.saturating_sub(capacity) + window / 100);
        losses.end_of_acks(Some(*packet));
    }

    #[test]
    fn a_full_line_lowers_the_window_and_random_loss_does_not() {
        let (mut losses, mut packet, capacity) = (Losses::default(), 0, 350_000);
        for window in [50_000, 100_000, 200_000, 340_000] {
            round(&mut losses, window, capacity, &mut packet);
            assert_eq!(losses.apply(window), window, "1 % was lost");
        }
        round(&mut losses, 1_000_000, capacity, &mut packet);
        assert!(losses.apply(1_000_000) < capacity);
        for _ in 0..50 {
            round(&mut losses, 1_000_000, capacity, &mut packet);
            assert!(losses.apply(1_000_000) <= capacity * 5 / 4, "it looks for more in small steps");
        }
        for _ in 0..50 {
            round(&mut losses, 1_000_000, u64::MAX, &mut packet);
        }
        assert_eq!(losses.apply(1_000_000), 1_000_000, "the line became faster");
    }
}
