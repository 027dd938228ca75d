//! The outgoing connections to one peer: one per lane, opened when it is first needed and again when it is lost.
//!
//! One task dials at a time; callers wait for it until their deadline. After a failure calls fail at once, without
//! dialing, until a backoff has passed, which doubles and has jitter.

use crate::limits::{DIAL_BACKOFF_MAX, DIAL_BACKOFF_MIN};
use crate::runtime::Instant;
use crate::transport::duplicate_process::Instance;
use crate::transport::error::{Code, describe};
use crate::transport::peer::{Peer, PeerStatus};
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
    /// The source address of its own connections: its cluster port, unless a NAT rewrites it.
    seen: Mutex<Option<SocketAddr>>,
    /// The last resolution of its listed address.
    resolved: Mutex<Vec<IpAddr>>,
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
        let resolved = Mutex::new(listed.into_iter().collect());
        Outgoing { node, peer, seen: Mutex::default(), resolved, control, bulk }
    }

    /// Whether the peer is known to be at this address: it has connected from there, or its listed address resolves to
    /// it.
    pub fn is_at(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        let is_seen = self.seen.lock().is_some_and(|seen| seen.ip().to_canonical() == address);
        is_seen || self.resolved.lock().iter().any(|resolved| resolved.to_canonical() == address)
    }

    /// The peer has connected from this address. A peer that has moved is reached there before the directory can be
    /// updated, which may need the vote of that very peer.
    pub fn record_address(&self, address: SocketAddr) {
        *self.seen.lock() = Some(address);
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

    /// The address to dial beside the listed one, after `failures` of that.
    pub fn other_address(&self, failures: u32) -> Option<SocketAddr> {
        self.seen.lock().filter(|_| failures > 0)
    }

    /// Records what the listed address resolves to.
    pub fn record_resolved(&self, addresses: &[SocketAddr]) {
        *self.resolved.lock() = addresses.iter().map(SocketAddr::ip).collect();
    }

    /// Ends the dialing of a lane, which had failed `failures` times before. `log` is called when it has failed again.
    pub fn dialed(&self, lane: Lane, failures: u32, dialed: Result<Reached, String>, log: impl FnOnce(&str)) {
        self.lane(lane).send_if_modified(|state| {
            if !matches!(state, State::Dialing) {
                if let Ok((connection, _)) = &dialed {
                    connection.close(Code::Removed.number(), b"the node's membership has changed");
                }
                return false;
            }
            *state = match dialed {
                Ok((connection, instance)) => State::Connected { connection, instance, since: Instant::now() },
                Err(reason) => {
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

    /// See [`super::Transport::bulk_frames_sent`].
    pub fn bulk_frames_sent(&self) -> u64 {
        match &*self.bulk.borrow() {
            State::Connected { connection, .. } => connection.stats().frame_tx.stream,
            _ => 0,
        }
    }

    /// The state of the connections to the peer.
    pub fn status(&self) -> PeerStatus {
        let mut status = PeerStatus {
            node: self.node,
            address: self.peer.address.clone(),
            connected: false,
            connects_here: false,
            round_trip: None,
            sent_bytes: 0,
            received_bytes: 0,
            since: None,
            trouble: None,
        };
        for lane in [Lane::Control, Lane::Bulk] {
            match &*self.lane(lane).borrow() {
                State::Connected { connection, since, .. } if connection.close_reason().is_none() => {
                    let stats = connection.stats();
                    status.sent_bytes += stats.udp_tx.bytes;
                    status.received_bytes += stats.udp_rx.bytes;
                    if lane == Lane::Control {
                        status.connected = true;
                        status.round_trip = Some(connection.rtt());
                        status.since = Some(*since);
                    }
                }
                State::Connected { connection, .. } if lane == Lane::Control => {
                    status.trouble = connection.close_reason().map(|error| describe(&error));
                }
                State::Idle { reason, .. } if lane == Lane::Control => status.trouble.clone_from(reason),
                _ => {}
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

/// The backoff after the given number of earlier failures; `jitter` from 0 to 1 spreads it over half to whole.
fn wait_after(failures: u32, jitter: f64) -> Duration {
    let longest = DIAL_BACKOFF_MIN.saturating_mul(1 << failures.min(16)).min(DIAL_BACKOFF_MAX);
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
