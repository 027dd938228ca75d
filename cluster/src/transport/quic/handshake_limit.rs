//! Limits the connections that are being set up. Unvalidated addresses share a few permits, and must prove their
//! address when those are used up (RFC 9000 section 8.1.2): forged first packets occupy nothing that a member needs.
//! Peers have permits of their own; each other network gets only a few of the rest.

use crate::limits::{HANDSHAKES_MAX, HANDSHAKES_OF_PEERS_MAX, HANDSHAKES_PER_NETWORK_MAX, HANDSHAKES_UNVALIDATED_MAX};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The limits of one cluster port.
pub struct HandshakeLimits {
    unvalidated: Arc<Semaphore>,
    peers: Arc<Semaphore>,
    others: Arc<Semaphore>,
    by_network: Arc<Mutex<HashMap<IpAddr, usize>>>,
}

/// The permit for one handshake; released when dropped.
pub struct HandshakePermit {
    _permit: OwnedSemaphorePermit,
    _counted: Option<Counted>,
}

/// The decision about a first packet.
pub enum HandshakeDecision {
    /// Set the connection up.
    Serve(HandshakePermit),
    /// Let the client validate its address.
    Retry,
    /// Too many: no response. The client retransmits.
    Ignore,
}

struct Counted {
    network: IpAddr,
    by_network: Arc<Mutex<HashMap<IpAddr, usize>>>,
}

impl Default for HandshakeLimits {
    fn default() -> Self {
        let permits = |count| Arc::new(Semaphore::new(count));
        HandshakeLimits {
            unvalidated: permits(HANDSHAKES_UNVALIDATED_MAX),
            peers: permits(HANDSHAKES_OF_PEERS_MAX),
            others: permits(HANDSHAKES_MAX),
            by_network: Arc::default(),
        }
    }
}

impl HandshakeLimits {
    /// Decides about a first packet from `address`, validated or not.
    pub fn take(&self, address: IpAddr, is_validated: bool, is_peer: impl FnOnce(IpAddr) -> bool) -> HandshakeDecision {
        if !is_validated {
            return match self.unvalidated.clone().try_acquire_owned() {
                Ok(permit) => HandshakeDecision::Serve(HandshakePermit { _permit: permit, _counted: None }),
                Err(_) => HandshakeDecision::Retry,
            };
        }
        if is_peer(address)
            && let Ok(permit) = self.peers.clone().try_acquire_owned()
        {
            return HandshakeDecision::Serve(HandshakePermit { _permit: permit, _counted: None });
        }
        match (self.count(address), self.others.clone().try_acquire_owned()) {
            (Some(counted), Ok(permit)) => {
                HandshakeDecision::Serve(HandshakePermit { _permit: permit, _counted: Some(counted) })
            }
            _ => HandshakeDecision::Ignore,
        }
    }

    /// The free permits for unvalidated addresses.
    #[cfg(test)]
    pub fn unvalidated_free(&self) -> usize {
        self.unvalidated.available_permits()
    }

    fn count(&self, address: IpAddr) -> Option<Counted> {
        let network = network_of(address);
        let mut by_network = self.by_network.lock();
        let count = by_network.entry(network).or_insert(0);
        if *count >= HANDSHAKES_PER_NETWORK_MAX {
            return None;
        }
        *count += 1;
        Some(Counted { network, by_network: self.by_network.clone() })
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        let mut by_network = self.by_network.lock();
        match by_network.get_mut(&self.network) {
            Some(count) if *count > 1 => *count -= 1,
            _ => {
                by_network.remove(&self.network);
            }
        }
    }
}

/// An IPv6 /64 usually belongs to one machine.
fn network_of(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => IpAddr::V6(Ipv6Addr::from_bits(address.to_bits() >> 64 << 64)),
        address => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    fn served(verdict: HandshakeDecision) -> Option<HandshakePermit> {
        match verdict {
            HandshakeDecision::Serve(permit) => Some(permit),
            _ => None,
        }
    }

    #[test]
    fn unproven_addresses_beyond_a_few_must_prove_themselves_and_peers_have_places_of_their_own() {
        let handshake_limits = HandshakeLimits::default();
        let peer = address("192.0.2.7");
        let is_peer = |address| address == peer;
        let unvalidated = |_| served(handshake_limits.take(address("198.51.100.1"), false, is_peer)).unwrap();
        let unvalidated: Vec<_> = (0..HANDSHAKES_UNVALIDATED_MAX).map(unvalidated).collect();
        assert!(matches!(handshake_limits.take(peer, false, is_peer), HandshakeDecision::Retry));
        // Validated addresses use up the common permits; a peer still gets in, one after the other.
        let mut others = Vec::new();
        for host in 0..=255 {
            others.extend(served(handshake_limits.take(address(&format!("203.0.113.{host}")), true, is_peer)));
        }
        assert_eq!(others.len(), HANDSHAKES_MAX);
        let peers: Vec<_> =
            (0..HANDSHAKES_OF_PEERS_MAX).map(|_| served(handshake_limits.take(peer, true, is_peer)).unwrap()).collect();
        assert!(matches!(handshake_limits.take(peer, true, is_peer), HandshakeDecision::Ignore));
        drop((unvalidated, others, peers));
        assert!(served(handshake_limits.take(address("198.51.100.1"), false, is_peer)).is_some());
        assert!(handshake_limits.by_network.lock().is_empty());
    }

    #[test]
    fn one_network_takes_a_few_places_at_most() {
        let handshake_limits = HandshakeLimits::default();
        let take = |text: &str| served(handshake_limits.take(address(text), true, |_| false));
        let held: Vec<_> =
            (1..=HANDSHAKES_PER_NETWORK_MAX).map(|host| take(&format!("2001:db8::{host}")).unwrap()).collect();
        assert!(take("2001:db8::ffff").is_none());
        assert!(take("2001:db8:0:1::1").is_some());
        drop(held);
        assert!(take("2001:db8::ffff").is_some());
    }
}
