//! Which peers respond, and how far away they are. The heartbeats and pulses that a node sends anyway are the usual
//! evidence; peers without any are probed.

use crate::limits::{
    DISTANCE_ALLOWANCE_MAX, PEER_FRESH_FOR, PEER_REACHED_FOR, PEER_UNRESPONSIVE_AFTER, PROBE_TIMEOUT,
    QUORUM_CHECK_INTERVAL, ROUND_TRIP_SAMPLES,
};
use crate::runtime::Instant;
use model::NodeId;
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

/// The last responses of each peer. One entry per peer. Clones share it.
#[derive(Clone, Default)]
pub struct PeerLiveness {
    peers: Arc<Mutex<BTreeMap<NodeId, PeerContact>>>,
}

#[derive(Default)]
struct PeerContact {
    /// The last sign that the peer and this node hear each other.
    responded: Option<Instant>,
    /// The last one on a connection that this node has opened.
    reached: Option<Instant>,
    /// Total time of unanswered probes since then. Not the elapsed time: while this process itself is suspended, no
    /// peer becomes unresponsive.
    silence: Duration,
    /// Newest first.
    round_trips: VecDeque<Duration>,
}

impl PeerLiveness {
    /// A peer has responded to a request of this node.
    pub fn responded(&self, node: NodeId) {
        let (now, mut peers) = (Some(Instant::now()), self.peers.lock());
        let contact = peers.entry(node).or_default();
        (contact.responded, contact.reached, contact.silence) = (now, now, Duration::ZERO);
    }

    /// As [`Self::responded`], to a small call that took `round_trip`.
    pub fn measured(&self, node: NodeId, round_trip: Duration) {
        self.responded(node);
        if let Some(contact) = self.peers.lock().get_mut(&node) {
            contact.round_trips.truncate(ROUND_TRIP_SAMPLES - 1);
            contact.round_trips.push_front(round_trip);
        }
    }

    /// A call of the peer shows that it receives this node's responses. That saves probes only while this node's own
    /// calls succeed too: they use another connection.
    pub fn called(&self, node: NodeId) {
        if let Some(contact) = self.peers.lock().get_mut(&node)
            && contact.reached.is_some_and(|at| at.elapsed() < PEER_REACHED_FOR)
        {
            (contact.responded, contact.silence) = (Some(Instant::now()), Duration::ZERO);
        }
    }

    /// The shortest of the latest round trips: the others include a dial, a lost packet or a busy processor.
    pub fn round_trip(&self, node: NodeId) -> Option<Duration> {
        self.peers.lock().get(&node)?.round_trips.iter().min().copied()
    }

    /// What a peer's distance adds to a wait: a round trip, and another for jitter or a lost packet.
    pub fn allowance(&self, node: NodeId) -> Duration {
        allowance_for(self.round_trip(node).unwrap_or_default())
    }

    /// As [`Self::allowance`], by the latest round trip alone while the peer responds. For a leader, which would pause
    /// its heartbeats before a delay that has risen is confirmed.
    pub fn latest_allowance(&self, node: NodeId) -> Duration {
        let latest = self.peers.lock().get(&node).and_then(|contact| {
            let responds = contact.reached.is_some_and(|at| at.elapsed() < PEER_REACHED_FOR);
            contact.round_trips.front().copied().filter(|_| responds)
        });
        latest.map_or_else(|| self.allowance(node), allowance_for)
    }

    /// The timeout of a call to `node` that may take `base` on a LAN.
    pub fn timeout(&self, node: NodeId, base: Duration) -> Duration {
        base + self.allowance(node)
    }

    /// Whether a peer is among the [`Self::unresponsive`] ones.
    pub fn is_unresponsive(&self, node: NodeId) -> bool {
        self.peers.lock().get(&node).is_some_and(|contact| contact.silence >= PEER_UNRESPONSIVE_AFTER)
    }

    /// A probe that was sent at `asked_at` was not answered.
    pub fn missed(&self, node: NodeId, asked_at: Instant) {
        let mut peers = self.peers.lock();
        let contact = peers.entry(node).or_default();
        if contact.responded.is_none_or(|responded| responded < asked_at) {
            contact.silence += asked_at.elapsed().clamp(QUORUM_CHECK_INTERVAL, PROBE_TIMEOUT);
        }
    }

    /// Whether a peer has responded so recently that it need not be probed.
    pub fn is_fresh(&self, node: NodeId) -> bool {
        let peers = self.peers.lock();
        peers.get(&node).and_then(|contact| contact.responded).is_some_and(|at| at.elapsed() < PEER_FRESH_FOR)
    }

    /// The unresponsive peers. Removes all entries except those of `peers`.
    pub fn unresponsive(&self, peers: &BTreeSet<NodeId>) -> BTreeSet<NodeId> {
        self.peers.lock().retain(|node, _| peers.contains(node));
        peers.iter().copied().filter(|node| self.is_unresponsive(*node)).collect()
    }
}

fn allowance_for(round_trip: Duration) -> Duration {
    (round_trip * 2).min(DISTANCE_ALLOWANCE_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::sleep;
    use crate::testing::on_virtual_time;

    const PEER: NodeId = NodeId(2);

    fn is_silent(liveness: &PeerLiveness) -> bool {
        !liveness.unresponsive(&[PEER].into()).is_empty()
    }

    #[test]
    fn a_peer_is_silent_after_probes_in_a_row_and_not_after_a_pause_of_this_node() {
        on_virtual_time(async {
            let liveness = PeerLiveness::default();
            liveness.responded(PEER);
            assert!(liveness.is_fresh(PEER));
            sleep(QUORUM_CHECK_INTERVAL).await;
            let asked_at = Instant::now();
            sleep(Duration::from_secs(60)).await;
            liveness.missed(PEER, asked_at);
            assert!(!liveness.is_fresh(PEER) && !is_silent(&liveness), "this node itself stood still for a minute");
            let mut missed = 1;
            while !is_silent(&liveness) {
                let asked_at = Instant::now();
                sleep(PROBE_TIMEOUT).await;
                liveness.missed(PEER, asked_at);
                missed += 1;
            }
            assert_eq!(missed, 2);
            liveness.responded(PEER);
            assert!(!is_silent(&liveness) && liveness.is_fresh(PEER));
        });
    }

    #[test]
    fn waits_follow_a_lasting_delay_and_not_a_late_response() {
        let (liveness, near, far) = (PeerLiveness::default(), Duration::from_millis(1), Duration::from_millis(300));
        assert_eq!((liveness.round_trip(PEER), liveness.timeout(PEER, PROBE_TIMEOUT)), (None, PROBE_TIMEOUT));
        liveness.measured(PEER, near);
        (1..ROUND_TRIP_SAMPLES).for_each(|_| liveness.measured(PEER, far));
        assert_eq!(liveness.round_trip(PEER), Some(near));
        liveness.measured(PEER, far);
        assert_eq!(liveness.timeout(PEER, PROBE_TIMEOUT), PROBE_TIMEOUT + far * 2);
        (0..ROUND_TRIP_SAMPLES).for_each(|_| liveness.measured(PEER, far * 10));
        assert_eq!(liveness.allowance(PEER), DISTANCE_ALLOWANCE_MAX);
    }

    #[test]
    fn a_leader_allows_for_one_late_response_until_the_peer_is_silent() {
        on_virtual_time(async {
            let (liveness, near, far) = (PeerLiveness::default(), Duration::from_millis(1), Duration::from_millis(300));
            liveness.measured(PEER, near);
            liveness.measured(PEER, far);
            assert_eq!((liveness.allowance(PEER), liveness.latest_allowance(PEER)), (near * 2, far * 2));
            sleep(PEER_REACHED_FOR).await;
            assert_eq!(liveness.latest_allowance(PEER), near * 2);
        });
    }

    #[test]
    fn the_calls_of_a_peer_that_cannot_be_reached_save_no_probe() {
        on_virtual_time(async {
            let liveness = PeerLiveness::default();
            liveness.responded(PEER);
            sleep(PEER_FRESH_FOR).await;
            liveness.called(PEER);
            assert!(liveness.is_fresh(PEER));
            sleep(PEER_REACHED_FOR).await;
            liveness.called(PEER);
            assert!(!liveness.is_fresh(PEER));
        });
    }

    #[test]
    fn an_answer_to_a_later_request_outweighs_a_lost_probe() {
        on_virtual_time(async {
            let liveness = PeerLiveness::default();
            for _ in 0..10 {
                let asked_at = Instant::now();
                sleep(PROBE_TIMEOUT).await;
                liveness.responded(PEER);
                liveness.missed(PEER, asked_at);
            }
            assert!(!is_silent(&liveness));
        });
    }
}
