//! Traffic between nodes: QUIC with mutual TLS (I11), or a custom [`Network`] in a simulation. Only this folder names
//! quinn.
//!
//! Calls and streams are sent to peers by [`NodeId`] and received by a [`Handler`]. Each side opens its own
//! connections, two per peer, so that bodies on the bulk lane cannot delay heartbeats on the control lane. The content
//! of frames is opaque here.
//!
//! ```text
//! stream   = version(1) service(1) frame*
//! frame    = length(4, big endian) bytes
//! call     = request frame; answered by one frame: status(1: 0 answered, 1 refused) bytes
//! hello    = version(1) instance(8), sent on a stream of its own by the member that dials, and then by the one that
//!            has accepted it; the instance is drawn by each process
//! ```

pub mod authority;
mod backend;
mod detour;
mod error;
mod fault;
mod frame;
mod handler;
mod peer;
mod protocol;
mod quic;
mod service;
mod stream;
#[cfg(test)]
mod tests;
pub(crate) mod tls;

pub use backend::{MakeRequest, Network, Port, serve};
pub use error::{AnyError, CallError, JoinError, ResolveError, ServeError, TransportError};
pub use fault::LinkFault;
pub use frame::{Duplex, FrameReceiver, FrameSender};
pub use handler::Handler;
pub use peer::{Peer, PeerStatus};
pub use protocol::Reach;
pub use quic::dial::resolve;
pub use quic::join_handshake::{Contact, join_request};
pub use service::{Lane, Service};
pub use stream::{FrameSink, FrameSource};

use crate::limits::{
    CERTIFICATE_CHECK_INTERVAL, CLOSE_TIMEOUT, FRAME_BYTES_MAX, JOINS_MAX, REMOVAL_CHECK_INTERVAL, REMOVED_FOR_MIN,
};
use crate::runtime::{self, Instant, timeout, timeout_at};
use crate::transport::authority::Authority;
use bytes::Bytes;
use detour::{Detour, Detours};
use error::AdmissionError;
use error::Code;
use model::NodeId;
use parking_lot::Mutex;
use protocol::VERSION;
use quic::QuicTransport;
use quic::dial::Dialer;
use quic::duplicate_process::{Instance, Rejections};
use quic::handshake_limit::HandshakeLimits;
use quic::log_throttle::LogThrottle;
use quinn::Endpoint;
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::SystemTime;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The options of a transport.
pub struct TransportOptions {
    /// The UDP address of the cluster port; port 0 lets the kernel choose.
    pub bind: SocketAddr,
    /// The socket of the cluster port when it is already bound to `bind`.
    pub socket: Option<UdpSocket>,
    /// This node's keys and certificates.
    pub authority: Arc<Authority>,
    /// This node's id.
    pub node: NodeId,
    /// Handles the requests of peers.
    pub handler: Arc<dyn Handler>,
    /// A custom network; QUIC when there is none.
    pub network: Option<Arc<dyn Network>>,
    /// The releases that it talks to.
    pub reach: Reach,
}

/// This node's end of every connection. Clones share it.
#[derive(Clone)]
pub struct Transport {
    node: NodeId,
    backend: Backend,
    witnesses: Arc<Mutex<BTreeSet<NodeId>>>,
    /// The hash of this node's key.
    key: [u8; 32],
    detours: Arc<Mutex<Detours>>,
    reach: Reach,
}

#[derive(Clone)]
enum Backend {
    Quic(Arc<QuicTransport>),
    Custom(Arc<dyn Port>),
}

impl Transport {
    /// Opens the cluster port. No peer can connect or be called before [`Self::set_peers`].
    pub async fn bind(options: TransportOptions) -> Result<Transport, TransportError> {
        let TransportOptions { bind, socket, authority, node, handler, network, reach } = options;
        let key = authority.node_key_hash();
        let over =
            |backend| Transport { node, backend, witnesses: Arc::default(), key, detours: Arc::default(), reach };
        if let Some(network) = network {
            return Ok(over(Backend::Custom(network.bind(bind, node, key, handler)?)));
        }
        let server = quic::settings::server(&authority, reach)?;
        let socket = socket.map_or_else(|| UdpSocket::bind(bind), Ok);
        let socket = socket.map_err(|error| TransportError::Bind { address: bind, error })?;
        let endpoint = quic::settings::endpoint(&authority)?;
        let endpoint = Endpoint::new(endpoint, Some(server), socket, Arc::new(quic::drivers::Drivers::default()));
        let endpoint = endpoint.map_err(|error| TransportError::Bind { address: bind, error })?;
        let (instance, rejections) = (Instance::draw()?, Arc::<Rejections>::default());
        let quic = Arc::new(QuicTransport {
            dialer: Dialer::new(endpoint.clone(), &authority, reach, instance, rejections.clone())?,
            endpoint,
            authority,
            handler,
            peer_table: Mutex::default(),
            log_throttle: LogThrottle::default(),
            instance,
            rejections,
            handshake_limits: HandshakeLimits::default(),
            joins: Arc::new(Semaphore::new(JOINS_MAX)),
            stopping: CancellationToken::new(),
            tasks: TaskTracker::new(),
        });
        quic.clone().spawn(quic::accept::run(quic.clone()));
        quic.clone().spawn(renew(quic.authority.clone()));
        Ok(over(Backend::Quic(quic)))
    }

    /// The oldest release that a connected peer may run.
    pub fn reach(&self) -> Reach {
        self.reach
    }

    /// The address of the cluster port.
    pub fn local_address(&self) -> SocketAddr {
        let unknown = SocketAddr::from(([0, 0, 0, 0], 0));
        match &self.backend {
            Backend::Quic(quic) => quic.endpoint.local_addr().unwrap_or(unknown),
            Backend::Custom(port) => port.local_address(),
        }
    }

    /// Waits until it is certain that another process runs as this node and that the peers keep their connections to
    /// that one: this process must not serve. Returns the reason.
    pub async fn evicted(&self) -> String {
        match &self.backend {
            Backend::Quic(quic) => {
                let peer = quic.rejections.evicted().await;
                format!("node {} rejected this process: {}", peer.0, AdmissionError::Duplicate(self.node))
            }
            Backend::Custom(_) => std::future::pending().await,
        }
    }

    /// Waits until it is certain that this node was removed from the cluster: a peer says so, and none accepts its
    /// connections. One peer is not enough: a node that was recovered alone ([`crate::repair::recover`]) considers all others
    /// removed, also a healthy majority.
    pub async fn removed(&self) {
        let Backend::Quic(quic) = &self.backend else { return std::future::pending().await };
        let mut since = None;
        loop {
            runtime::beat(REMOVAL_CHECK_INTERVAL).await;
            let is_out = quic.rejections.removal_reported_by().is_some() && !quic.peer_table.lock().is_connected();
            since = if is_out { since.or(Some(Instant::now())) } else { None };
            if since.is_some_and(|since: Instant| since.elapsed() >= REMOVED_FOR_MIN) {
                return;
            }
        }
    }

    /// Whether a peer has recently said that this node was removed. That alone is not certain.
    pub fn is_reported_removed(&self) -> bool {
        let Backend::Quic(quic) = &self.backend else { return false };
        quic.rejections.removal_reported_by().is_some()
    }

    /// Sets the keys of removed nodes, which are rejected with that reason.
    pub fn set_removed(&self, keys: BTreeSet<[u8; 32]>) {
        if let Backend::Quic(quic) = &self.backend {
            quic.peer_table.lock().set_removed(keys);
        }
    }

    /// Notes that the directory lacks a peer, which only other peers know.
    pub fn record_unlisted(&self, node: NodeId) {
        if let Backend::Quic(quic) = &self.backend {
            quic.peer_table.lock().record_unlisted(node);
        }
    }

    /// The directory may be about to list them.
    pub fn forget_unknown_peers(&self) {
        if let Backend::Quic(quic) = &self.backend {
            quic.peer_table.lock().unknown_peers = quic::unknown_peers::UnknownPeers::default();
        }
    }

    /// The addresses of nodes that keep connecting with a certificate of this cluster, and are not in its directory.
    pub fn unknown_peers(&self) -> BTreeSet<IpAddr> {
        match &self.backend {
            Backend::Quic(quic) => quic.peer_table.lock().unknown_peers.persistent(Instant::now()),
            Backend::Custom(_) => BTreeSet::new(),
        }
    }

    /// The addresses of nodes that have just dialed this one as their peer, and refused its certificate.
    pub fn foreign_peers(&self) -> BTreeSet<IpAddr> {
        match &self.backend {
            Backend::Quic(quic) => quic.peer_table.lock().foreign_peers.current(Instant::now()),
            Backend::Custom(_) => BTreeSet::new(),
        }
    }

    /// Closes the direct connections with a peer whose path loses large packets, in both directions.
    pub fn disconnect(&self, node: NodeId) {
        match &self.backend {
            Backend::Quic(quic) => quic.peer_table.lock().disconnect(node),
            Backend::Custom(port) => port.disconnect(node),
        }
    }

    /// Also tries this address of a peer from now on, beside the one in the directory.
    pub fn try_address(&self, node: NodeId, address: SocketAddr) {
        if let Backend::Quic(quic) = &self.backend
            && let Some(outgoing) = quic.peer_table.lock().outgoing(node)
        {
            outgoing.record_address(address);
        }
    }

    /// As [`Self::try_address`], if the peer answers at this very address now.
    pub async fn confirm_address(&self, node: NodeId, address: SocketAddr) -> Result<(), LinkFault> {
        let Backend::Quic(quic) = &self.backend else { return Ok(()) };
        let outgoing = quic.peer_table.lock().outgoing(node);
        let outgoing = outgoing.ok_or_else(|| LinkFault::Other(format!("node {} is not a known peer", node.0)))?;

        let (connection, _) = quic.dialer.attempt(node, &outgoing.peer, Lane::Control, address).await?;
        connection.close(Code::Done.number(), b"");
        outgoing.record_address(address);
        Ok(())
    }

    /// As [`Self::try_address`], for an address that may be a name.
    pub async fn try_named_address(&self, node: NodeId, address: &str) {
        if let Backend::Quic(_) = &self.backend
            && let Ok(Some(found)) = resolve(address).await.map(|found| found.first().copied())
        {
            self.try_address(node, found);
        }
    }

    /// Sets the peers: the nodes to connect to and to accept. Connections of others, and of peers whose key or address
    /// has changed, are closed. This node itself is ignored.
    pub fn set_peers(&self, mut peers: BTreeMap<NodeId, Peer>) {
        peers.remove(&self.node);
        let keys = peers.iter().map(|(node, peer)| (*node, peer.key));
        self.detours.lock().keys = keys.chain([(self.node, self.key)]).collect();
        self.detours.lock().current.retain(|node, _| peers.contains_key(node));

        match &self.backend {
            Backend::Quic(quic) => quic.peer_table.lock().set(peers),
            Backend::Custom(port) => port.set_peers(peers),
        }
    }

    /// Sets the nodes that the directory lists as witnesses.
    pub fn set_witnesses(&self, witnesses: BTreeSet<NodeId>) {
        *self.witnesses.lock() = witnesses;
    }

    /// Whether a node is known to be a witness, which lacks most bodies.
    pub fn is_witness(&self, node: NodeId) -> bool {
        self.witnesses.lock().contains(&node)
    }

    /// Sends a request to a peer and waits for its response. Dropping the future leaves the outcome unknown.
    pub async fn call(
        &self,
        node: NodeId,
        service: Service,
        request: Bytes,
        deadline: Instant,
    ) -> Result<Bytes, CallError> {
        self.call_via(node, &self.detour(node), service, request, deadline).await
    }

    /// As [`Self::call`], through the nodes of `via` whatever the current way is; directly if there are none.
    pub async fn call_via(
        &self,
        node: NodeId,
        via: &[NodeId],
        service: Service,
        request: Bytes,
        deadline: Instant,
    ) -> Result<Bytes, CallError> {
        if request.len() > FRAME_BYTES_MAX {
            return Err(CallError::Refused(format!("request of {} bytes exceeds the size limit", request.len())));
        }
        let Duplex { mut sender, mut receiver } = if via.is_empty() {
            self.open_direct(node, service, request, deadline).await?
        } else {
            let detour = Detour { via: via.to_vec(), ended: CancellationToken::new() };
            // Boxed, or the future of every call would have room for it.
            Box::pin(self.open_detour(node, detour, service, request, deadline)).await?
        };
        sender.finish()?;
        let answer = match timeout_at(deadline, receiver.next()).await {
            Ok(answer) => answer.map_err(CallError::after_asking)?,
            Err(_) => return Err(CallError::Unknown(format!("request to node {} timed out", node.0))),
        };
        receiver.read_end();
        let mut answer = answer.ok_or_else(|| CallError::Unknown("the response is missing".into()))?;
        match answer.first().copied() {
            Some(frame::ANSWERED) => Ok(answer.split_off(1)),
            Some(frame::REFUSED) => Err(CallError::Refused(String::from_utf8_lossy(&answer.split_off(1)).into_owned())),
            _ => Err(CallError::Unknown("unknown status in the response".into())),
        }
    }

    /// Opens a long-lived stream to a peer. An open stream does not mean that the peer accepts it: a peer that does not
    /// closes it.
    pub async fn open(
        &self,
        node: NodeId,
        service: Service,
        head: Bytes,
        deadline: Instant,
    ) -> Result<Duplex, CallError> {
        let detour = self.detours.lock().current.get(&node).cloned();
        match detour {
            Some(detour) => Box::pin(self.open_detour(node, detour, service, head, deadline)).await,
            None => self.open_direct(node, service, head, deadline).await,
        }
    }

    async fn open_direct(
        &self,
        node: NodeId,
        service: Service,
        first: Bytes,
        deadline: Instant,
    ) -> Result<Duplex, CallError> {
        let quic = match &self.backend {
            Backend::Quic(quic) => quic,
            Backend::Custom(port) => return port.open(node, service, first, deadline).await,
        };
        let opening = async {
            let connection = quic.connection(node, service.lane(), deadline).await?;
            let (send, receive) = connection.open_bi().await.map_err(CallError::before_asking)?;
            let mut sender = FrameSender::new(send);
            sender.set_priority(service);
            sender.begin(&[VERSION, service as u8], first).await?;
            Ok(Duplex { sender, receiver: FrameReceiver::new(receive, FRAME_BYTES_MAX) })
        };
        let opened = timeout_at(deadline, opening).await;
        opened.unwrap_or_else(|_| Err(CallError::Unreachable(format!("connection to node {} timed out", node.0))))
    }

    /// The state of the connections to the peers, by node.
    pub fn peers(&self) -> Vec<PeerStatus> {
        let mut peers = match &self.backend {
            Backend::Quic(quic) => quic.peer_table.lock().status(),
            Backend::Custom(port) => port.peers(),
        };
        for peer in &mut peers {
            peer.detour = self.detour(peer.node);
            peer.connected |= !peer.detour.is_empty();
        }
        peers
    }

    /// The number of QUIC frames with stream data sent to a peer on the current bulk connection: it grows while the
    /// peer, or the first node of its detour, receives data. Always 0 in a simulation.
    pub fn bulk_frames_sent(&self, node: NodeId) -> u64 {
        let node = self.detour(node).first().copied().unwrap_or(node);
        match &self.backend {
            Backend::Quic(quic) => {
                quic.peer_table.lock().outgoing(node).map_or(0, |outgoing| outgoing.bulk_frames_sent())
            }
            Backend::Custom(_) => 0,
        }
    }

    /// The state of the QUIC transport.
    #[cfg(test)]
    fn quic(&self) -> &Arc<QuicTransport> {
        match &self.backend {
            Backend::Quic(quic) => quic,
            Backend::Custom(_) => panic!("this test is about QUIC"),
        }
    }

    /// Closes every connection and the port. Requests of peers in progress are dropped.
    pub async fn shutdown(&self) {
        let quic = match &self.backend {
            Backend::Quic(quic) => quic,
            Backend::Custom(port) => return port.shutdown().await,
        };
        quic.stopping.cancel();
        quic.peer_table.lock().set(BTreeMap::new());
        quic.endpoint.close(Code::Stopping.number(), b"the node is stopping");
        quic.tasks.close();
        quic.tasks.wait().await;
        // Peers that are gone never confirm that the connection is closed.
        let _ = timeout(CLOSE_TIMEOUT, quic.endpoint.wait_idle()).await;
    }
}

/// Renews the certificate before it expires. New connections present the new one; existing ones continue.
async fn renew(authority: Arc<Authority>) {
    loop {
        crate::runtime::sleep(CERTIFICATE_CHECK_INTERVAL).await;
        let authority = authority.clone();
        match crate::runtime::blocking(move || authority.renew_if_due(SystemTime::now())).await {
            Ok(Ok(true)) => tracing::info!("cluster certificate renewed"),
            Ok(Ok(false)) => {}
            Ok(Err(error)) => tracing::error!(%error, "failed to renew the cluster certificate"),
            Err(error) => tracing::error!(%error, "cluster certificate renewal was interrupted"),
        }
    }
}
