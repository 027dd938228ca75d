//! The interface of a custom network in place of QUIC, as a simulation has one: the same calls and streams, with the
//! same meaning of errors (I8). The network itself decides which nodes are connected, and what is lost or delayed.

use crate::runtime::Instant;
use crate::transport::error::{CallError, JoinError, TransportError};
use crate::transport::frame::Duplex;
use crate::transport::handler::Handler;
use crate::transport::peer::{Peer, PeerStatus};
use crate::transport::service::Service;
use bytes::Bytes;
use futures::future::BoxFuture;
use model::NodeId;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;

/// Creates a join request from the keying material of its connection.
pub type MakeRequest<'a> = Box<dyn FnOnce([u8; 32]) -> Bytes + Send + 'a>;

/// A network between nodes.
pub trait Network: Send + Sync + 'static {
    /// Opens the cluster port of a node, whose key has this hash.
    fn bind(
        &self,
        address: SocketAddr,
        node: NodeId,
        key: [u8; 32],
        handler: Arc<dyn Handler>,
    ) -> Result<Arc<dyn Port>, TransportError>;

    /// Sends a join request to the node that listens at `address`.
    fn request_join<'a>(
        &'a self,
        address: &'a str,
        request: MakeRequest<'a>,
        deadline: Instant,
    ) -> BoxFuture<'a, Result<Bytes, JoinError>>;
}

/// The cluster port of one node.
pub trait Port: Send + Sync + 'static {
    /// The address of the port.
    fn local_address(&self) -> SocketAddr;

    /// Sets the peers: the nodes to connect to and to accept. The node itself is not among them.
    fn set_peers(&self, peers: BTreeMap<NodeId, Peer>);

    /// The state of the connections to the peers, by node.
    fn peers(&self) -> Vec<PeerStatus>;

    /// Opens a stream for `service` with its first frame.
    fn open(
        &self,
        node: NodeId,
        service: Service,
        first: Bytes,
        deadline: Instant,
    ) -> BoxFuture<'_, Result<Duplex, CallError>>;

    /// Closes the connections with a peer, in both directions.
    fn disconnect(&self, node: NodeId);

    /// Closes everything.
    fn shutdown(&self) -> BoxFuture<'_, ()>;
}

/// Serves an incoming stream of a custom network or a detour: reads its first frame and passes it to `handler`.
pub async fn serve(handler: &dyn Handler, from: NodeId, service: Service, mut duplex: Duplex) {
    let Ok(Some(first)) = duplex.receiver.next().await else { return };
    if service.is_stream() {
        return handler.stream(from, service, first, duplex).await;
    }
    let answer = handler.call(from, service, first).await;
    // The caller may be gone.
    let _ = duplex.sender.answer(answer).await;
}
