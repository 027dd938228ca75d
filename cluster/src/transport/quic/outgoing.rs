//! The outgoing connections to one peer: one per lane, opened when it is first needed and again when it is lost.
//!
//! One task dials at a time; callers wait for it until their deadline. After a failure calls fail at once, without
//! dialing, until a backoff has passed, which doubles and has jitter.

use crate::limits::{DIAL_BACKOFF_MAX, DIAL_BACKOFF_MIN, KNOWN_ADDRESSES_MAX};
use crate::runtime::Doubling;
use crate::runtime::Instant;
use crate::transport::error::Code;
use crate::transport::fault::LinkFault;
use crate::transport::peer::{Peer, PeerStatus};
use crate::transport::quic::duplicate_process::Instance;
use crate::transport::service::Lane;
use model::NodeId;
use parking_lot::Mutex;
use quinn::Connection;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;
use tokio::sync::watch;

/// A connection, and the process at its other end.
pub type Reached = (Connection, Instance);

/// The lanes to one peer.
pub struct Outgoing {
    /// The peer's id.
    pub node: NodeId,
    /// The peer as the directory lists it.
    pub peer: Peer,
    /// Where else it may be, the latest first: an address that has worked, or one that it has connected from.
    known: Mutex<Vec<SocketAddr>>,
    /// The last resolution of its listed address; `None` if that has failed.
    resolved: Mutex<Option<Vec<IpAddr>>>,
    /// See [`PeerStatus::trouble`].
    trouble: Mutex<Option<LinkFault>>,
    control: watch::Sender<State>,
    bulk: watch::Sender<State>,
}

/// The state of one lane.
pub enum State {
    /// Not connected; after failures not to be dialed before a certain time.
    Idle {
        failures: u32,
        wait_until: Option<Instant>,
        reason: Option<String>,
    },
    Dialing,
    Connected {
        connection: Connection,
        instance: Instance,
        since: Instant,
    },
    /// The peer was removed.
    Closed,
}

impl State {
    fn fresh() -> Self {
        State::Idle { failures: 0, wait_until: None, reason: None }
    }
}

/// What a caller that needs a connection does next.
pub enum Next {
    /// Use this connection.
    Use(Connection),
    /// Dial; the lane is marked as dialing. So many dials have failed before.
    Dial(u32),
    /// Wait for a change: another caller dials.
    Wait,
    /// Fail: the last dial did, a moment ago.
    Fail(String),
}

impl Outgoing {
    /// Not connected yet.
    pub fn new(node: NodeId, peer: Peer) -> Self {
        let (control, bulk) = (watch::Sender::new(State::fresh()), watch::Sender::new(State::fresh()));
        let listed = peer.address.parse().ok().map(|address: SocketAddr| address.ip());
        let resolved = Mutex::new(Some(listed.into_iter().collect()));
        Outgoing { node, peer, known: Mutex::default(), resolved, trouble: Mutex::default(), control, bulk }
    }

    /// Whether the peer is known to be at this address: it has connected from there, or its listed address resolves to
    /// it.
    pub fn is_at(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        let is_known = self.known.lock().iter().any(|known| known.ip().to_canonical() == address);
        is_known || self.resolved.lock().iter().flatten().any(|resolved| resolved.to_canonical() == address)
    }

    /// The peer may be at this address. It is reached there if its name does not resolve, and after it has moved:
    /// updating the directory may need the vote of that very peer.
    pub fn record_address(&self, address: SocketAddr) {
        let address = canonical(address);
        let mut known = self.known.lock();
        known.retain(|other| *other != address);
        known.insert(0, address);
        known.truncate(KNOWN_ADDRESSES_MAX);
    }

    /// The addresses to dial beside the listed one, the latest first.
    pub fn known_addresses(&self) -> Vec<SocketAddr> {
        self.known.lock().clone()
    }

    /// Waits for changes of a lane.
    pub fn subscribe(&self, lane: Lane) -> watch::Receiver<State> {
        self.lane(lane).subscribe()
    }

    /// Determines what to do next, and marks the lane as dialing when that is to dial.
    pub fn next(&self, lane: Lane) -> Next {
        let mut next = Next::Wait;
        self.lane(lane).send_if_modified(|state| {
            let failures = match state {
                State::Connected { connection, .. } if connection.close_reason().is_none() => {
                    next = Next::Use(connection.clone());
                    return false;
                }
                State::Connected { .. } => 0,
                State::Dialing => return false,
                State::Idle { wait_until: Some(until), reason, .. } if Instant::now() < *until => {
                    next = Next::Fail(reason.clone().unwrap_or_default());
                    return false;
                }
                State::Idle { failures, .. } => *failures,
                State::Closed => {
                    next = Next::Fail(format!("node {} is not a known peer", self.node.0));
                    return false;
                }
            };
            next = Next::Dial(failures);
            *state = State::Dialing;
            true
        });
        next
    }

    /// Records what the listed address resolves to, or that it does not.
    pub fn record_resolved(&self, addresses: Option<&[SocketAddr]>) {
        *self.resolved.lock() = addresses.map(|addresses| addresses.iter().map(SocketAddr::ip).collect());
    }

    /// One end has found that the path loses large packets, and closes the connections.
    pub fn record_large_packets_lost(&self) {
        *self.trouble.lock() = Some(LinkFault::LargePacketsLost);
    }

    /// Whether the last resolution of the listed address has failed.
    pub fn is_unresolved(&self) -> bool {
        self.resolved.lock().is_none()
    }

    /// Ends the dialing of a lane, which had failed `failures` times before. `log` is called when it has failed again.
    pub fn dialed(&self, lane: Lane, failures: u32, dialed: Result<Reached, LinkFault>, log: impl FnOnce(&str)) {
        if let Ok((connection, _)) = &dialed {
            self.record_address(connection.remote_address());
        }
        if lane == Lane::Control {
            // No handshake is answered on such a path, so the earlier fault says more.
            let mut trouble = self.trouble.lock();
            if !matches!((&*trouble, &dialed), (Some(LinkFault::LargePacketsLost), Err(LinkFault::NoAnswer(_)))) {
                *trouble = dialed.as_ref().err().cloned();
            }
        }

        self.lane(lane).send_if_modified(|state| {
            if !matches!(state, State::Dialing) {
                if let Ok((connection, _)) = &dialed {
                    connection.close(Code::Removed.number(), b"the node's membership has changed");
                }
                return false;
            }
            *state = match dialed {
                Ok((connection, instance)) => State::Connected { connection, instance, since: Instant::now() },
                Err(fault) => {
                    let reason = fault.to_string();
                    log(&reason);
                    let wait_until = Some(Instant::now() + wait_after(failures, jitter()));
                    State::Idle { failures: failures.saturating_add(1), wait_until, reason: Some(reason) }
                }
            };
            true
        });
    }

    /// Closes the connections and dials no more.
    pub fn close(&self) {
        for lane in [Lane::Control, Lane::Bulk] {
            let state = self.lane(lane).send_replace(State::Closed);
            if let State::Connected { connection, .. } = state {
                connection.close(Code::Removed.number(), b"the node's membership has changed");
            }
        }
    }

    /// The established connections, and the process at the other end of each.
    pub fn connections(&self) -> impl Iterator<Item = (Instance, Connection)> {
        [Lane::Control, Lane::Bulk].into_iter().filter_map(|lane| match &*self.lane(lane).borrow() {
            State::Connected { connection, instance, .. } => Some((*instance, connection.clone())),
            _ => None,
        })
    }

    /// See [`crate::transport::Transport::bulk_frames_sent`].
    pub fn bulk_frames_sent(&self) -> u64 {
        match &*self.bulk.borrow() {
            State::Connected { connection, .. } => connection.stats().frame_tx.stream,
            _ => 0,
        }
    }

    /// The state of the connections to the peer.
    pub fn status(&self) -> PeerStatus {
        let mut status = PeerStatus::unconnected(self.node, &self.peer);
        status.is_unresolved = self.is_unresolved();
        status.trouble = self.trouble.lock().clone();

        for lane in [Lane::Control, Lane::Bulk] {
            if let State::Connected { connection, since, .. } = &*self.lane(lane).borrow()
                && connection.close_reason().is_none()
            {
                let stats = connection.stats();
                status.sent_bytes += stats.udp_tx.bytes;
                status.received_bytes += stats.udp_rx.bytes;
                if lane == Lane::Control {
                    status.connected = true;
                    status.remote = Some(canonical(connection.remote_address()));
                    status.round_trip = Some(connection.rtt());
                    status.lost_packets = stats.path.lost_packets;
                    status.since = Some(*since);
                }
            }
        }
        status
    }

    fn lane(&self, lane: Lane) -> &watch::Sender<State> {
        match lane {
            Lane::Control => &self.control,
            Lane::Bulk => &self.bulk,
        }
    }
}

/// A socket for both protocols shows an IPv4 address as an IPv6 one, which a socket for IPv4 cannot dial.
fn canonical(mut address: SocketAddr) -> SocketAddr {
    address.set_ip(address.ip().to_canonical());
    address
}

/// The backoff after the given number of earlier failures; `jitter` from 0 to 1 spreads it over half to whole.
fn wait_after(failures: u32, jitter: f64) -> Duration {
    let longest = Doubling::new(DIAL_BACKOFF_MIN, DIAL_BACKOFF_MAX).after(failures);
    longest.mul_f64(0.5 + jitter.clamp(0.0, 1.0) / 2.0)
}

fn jitter() -> f64 {
    f64::from(getrandom::u32().unwrap_or_default()) / f64::from(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_double_up_to_their_bound_and_spread() {
        assert_eq!(wait_after(0, 1.0), DIAL_BACKOFF_MIN);
        assert_eq!(wait_after(0, 0.0), DIAL_BACKOFF_MIN / 2);
        assert_eq!(wait_after(2, 1.0), DIAL_BACKOFF_MIN * 4);
        assert_eq!(wait_after(u32::MAX, 1.0), DIAL_BACKOFF_MAX);
    }
}
