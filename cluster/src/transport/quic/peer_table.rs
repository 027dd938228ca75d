//! The peers and their connections. Admission and removal happen under one lock, so that no connection of a removed
//! peer is left open.

use crate::limits::CONNECTIONS_PER_PEER_MAX;
use crate::runtime::Instant;
use crate::transport::authority::{certificate_key_hash, node_name};
use crate::transport::error::AdmissionError;
use crate::transport::error::Code;
use crate::transport::peer::{Peer, PeerStatus};
use crate::transport::quic::duplicate_process::Instance;
use crate::transport::quic::outgoing::Outgoing;
use crate::transport::quic::unknown_peers::UnknownPeers;
use model::NodeId;
use quinn::Connection;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;

/// The peers and their connections.
#[derive(Default)]
pub struct PeerTable {
    peers: BTreeMap<NodeId, PeerEntry>,
    /// The keys of nodes that were removed from the cluster.
    removed: BTreeSet<[u8; 32]>,
    pub unknown_peers: UnknownPeers,
    /// Nodes that dial this one as their peer, and refuse its certificate.
    pub foreign_peers: UnknownPeers,
}

struct PeerEntry {
    outgoing: Arc<Outgoing>,
    incoming: Vec<(Instance, Connection)>,
}

/// The decision about a connection whose certificate is that of a peer.
pub enum Admission {
    /// The connection is admitted.
    Member(NodeId),
    /// Another process of that node has these connections, and may be alive.
    Conflicting(NodeId, Vec<Connection>),
}

impl PeerTable {
    /// Replaces the peers; closes the connections of removed or changed ones.
    pub fn set(&mut self, peers: BTreeMap<NodeId, Peer>) {
        let mut before = std::mem::take(&mut self.peers);
        for (node, peer) in peers {
            if before.get(&node).is_some_and(|entry| entry.outgoing.peer == peer) {
                self.peers.extend(before.remove_entry(&node));
                continue;
            }

            // A node that is listed under a new name is usually still where it was.
            let outgoing = Outgoing::new(node, peer);
            let known = before.get(&node).map(|entry| entry.outgoing.known_addresses()).unwrap_or_default();
            known.into_iter().rev().for_each(|address| outgoing.record_address(address));
            self.peers.insert(node, PeerEntry { outgoing: Arc::new(outgoing), incoming: Vec::new() });
        }
        before.values().for_each(|entry| entry.close(Code::Removed, b"the node's membership has changed"));
    }

    /// Closes the connections with a peer whose path loses large packets, in both directions.
    pub fn disconnect(&self, node: NodeId) {
        let Some(entry) = self.peers.get(&node) else { return };
        entry.outgoing.record_large_packets_lost();
        for (_, connection) in entry.incoming.iter().cloned().chain(entry.outgoing.connections()) {
            connection.close(Code::LargePacketsLost.number(), b"large packets are lost");
        }
    }

    /// Replaces the keys of removed nodes, which are rejected with that reason.
    pub fn set_removed(&mut self, keys: BTreeSet<[u8; 32]>) {
        self.removed = keys;
    }

    /// Counts the open connections of a peer as those of an unknown one.
    pub fn record_unlisted(&mut self, node: NodeId) {
        let incoming = self.peers.get(&node).into_iter().flat_map(|entry| &entry.incoming);
        for (_, connection) in incoming.filter(|(_, connection)| connection.close_reason().is_none()) {
            self.unknown_peers.record(connection.remote_address(), Instant::now());
        }
    }

    /// Whether any peer is connected.
    pub fn is_connected(&self) -> bool {
        let stands = |(_, connection): (Instance, Connection)| connection.close_reason().is_none();
        self.peers.values().any(|entry| entry.incoming.iter().cloned().chain(entry.outgoing.connections()).any(stands))
    }

    /// The outgoing connections to a peer.
    pub fn outgoing(&self, node: NodeId) -> Option<Arc<Outgoing>> {
        self.peers.get(&node).map(|entry| entry.outgoing.clone())
    }

    /// Admits a connection of a process whose handshake proved the key of `certificate`, or returns the reason for its
    /// rejection.
    pub fn admit(
        &mut self,
        certificate: &CertificateDer<'_>,
        connection: &Connection,
        instance: Instance,
    ) -> Result<Admission, AdmissionError> {
        let key = certificate_key_hash(certificate).ok_or(AdmissionError::BadCertificate)?;
        let mut peers = self.peers.iter_mut();
        let known = peers.find(|(_, entry)| entry.outgoing.peer.key == key);
        let Some((node, entry)) = known else {
            if self.removed.contains(&key) {
                return Err(AdmissionError::Removed);
            }
            self.unknown_peers.record(connection.remote_address(), Instant::now());
            return Err(AdmissionError::Unknown);
        };
        if !is_named(certificate, *node) {
            return Err(AdmissionError::OtherNode(*node));
        }
        let conflicting = entry.conflicting(instance);
        if !conflicting.is_empty() {
            return Ok(Admission::Conflicting(*node, conflicting));
        }
        entry.incoming.retain(|(_, connection)| connection.close_reason().is_none());
        if entry.incoming.len() >= CONNECTIONS_PER_PEER_MAX {
            entry.incoming.remove(0).1.close(Code::Replaced.number(), b"replaced by newer connections");
        }
        entry.incoming.push((instance, connection.clone()));
        entry.outgoing.record_address(connection.remote_address());
        Ok(Admission::Member(*node))
    }

    /// Whether a peer is known to be at this address.
    pub fn is_peer_address(&self, address: IpAddr) -> bool {
        self.peers.values().any(|entry| entry.outgoing.is_at(address))
    }

    /// The connections of other processes of that node, as far as they are known.
    pub fn conflicting(&self, node: NodeId, instance: Instance) -> Vec<Connection> {
        self.peers.get(&node).map(|entry| entry.conflicting(instance)).unwrap_or_default()
    }

    /// The state of the connections to the peers, by node.
    pub fn status(&self) -> Vec<PeerStatus> {
        let status = |entry: &PeerEntry| {
            let mut status = entry.outgoing.status();
            for connection in entry
                .incoming
                .iter()
                .map(|(_, connection)| connection)
                .filter(|connection| connection.close_reason().is_none())
            {
                status.connects_here = true;
                status.round_trip = status.round_trip.or_else(|| Some(connection.rtt()));
                let stats = connection.stats();
                status.sent_bytes += stats.udp_tx.bytes;
                status.received_bytes += stats.udp_rx.bytes;
            }
            status
        };
        self.peers.values().map(status).collect()
    }
}

impl PeerEntry {
    fn close(&self, code: Code, reason: &[u8]) {
        self.outgoing.close();
        self.incoming.iter().for_each(|(_, connection)| connection.close(code.number(), reason));
    }

    fn conflicting(&self, instance: Instance) -> Vec<Connection> {
        let known = self.incoming.iter().cloned().chain(self.outgoing.connections());
        let others = known.filter(|(of, connection)| *of != instance && connection.close_reason().is_none());
        others.map(|(_, connection)| connection).collect()
    }
}

fn is_named(certificate: &CertificateDer<'_>, node: NodeId) -> bool {
    let (Ok(name), Ok(parsed)) = (ServerName::try_from(node_name(node)), ParsedCertificate::try_from(certificate))
    else {
        return false;
    };
    rustls::client::verify_server_name(&parsed, &name).is_ok()
}
