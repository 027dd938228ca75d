//! Another node of the cluster, and the state of the connections to it.

use crate::runtime::Instant;
use crate::transport::fault::LinkFault;
use model::NodeId;
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::time::Duration;

/// A node to connect to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peer {
    /// `host:port` of its cluster port.
    pub address: String,
    /// SHA-256 of its node key's SubjectPublicKeyInfo.
    pub key: [u8; 32],
}

/// The state of the connections between this node and a peer.
#[derive(Clone, Debug)]
pub struct PeerStatus {
    /// The peer's id.
    pub node: NodeId,
    /// Its listed address.
    pub address: String,
    /// Whether that address has a name that did not resolve when it was last tried.
    pub is_unresolved: bool,
    /// Whether this node's control lane to it is connected, or a detour leads to it.
    pub connected: bool,
    /// The nodes of that detour, the nearest first. All other fields are about the direct link.
    pub detour: Vec<NodeId>,
    /// The address that the control lane is connected to.
    pub remote: Option<SocketAddr>,
    /// Whether a connection that the peer has opened is connected.
    pub connects_here: bool,
    /// QUIC's estimate of the round trip: of the control lane, else of a connection that the peer has opened.
    pub round_trip: Option<Duration>,
    /// UDP payload bytes sent on the current connections, the peer's included.
    pub sent_bytes: u64,
    /// UDP payload bytes received on the same.
    pub received_bytes: u64,
    /// Packets that the control lane has lost since it was connected.
    pub lost_packets: u64,
    /// When the control lane was connected.
    pub since: Option<Instant>,
    /// Why the last dial of the control lane failed, unless one has succeeded since.
    pub trouble: Option<LinkFault>,
}

impl PeerStatus {
    /// Of a peer without a connection.
    pub fn unconnected(node: NodeId, peer: &Peer) -> Self {
        PeerStatus {
            node,
            address: peer.address.clone(),
            is_unresolved: false,
            connected: false,
            detour: Vec::new(),
            remote: None,
            connects_here: false,
            round_trip: None,
            sent_bytes: 0,
            received_bytes: 0,
            lost_packets: 0,
            since: None,
            trouble: None,
        }
    }
}
