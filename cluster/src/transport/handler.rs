//! The interface to the code that handles what other nodes request.

#[cfg(doc)]
use crate::transport::error::CallError;
use crate::transport::error::ServeError;
use crate::transport::frame::Duplex;
use crate::transport::service::Service;
use bytes::Bytes;
use futures::future::BoxFuture;
use model::NodeId;

/// Handles the requests of other nodes. Every call and stream runs in a task of its own, which is dropped when this
/// node stops; a panic ends only that call or stream.
pub trait Handler: Send + Sync + 'static {
    /// Handles a call; `Err` is returned to the caller as [`CallError::Refused`]. It continues when the caller has
    /// timed out.
    fn call(&self, from: NodeId, service: Service, request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>>;

    /// Serves a long-lived stream until either side ends it.
    fn stream(&self, from: NodeId, service: Service, head: Bytes, duplex: Duplex) -> BoxFuture<'_, ()>;

    /// Handles the request of a node that wants to join. `binding` is keying material of this connection (RFC 5705, RFC
    /// 8446 section 7.5), so that a proof made with it is invalid on any other.
    fn join(&self, binding: [u8; 32], request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>>;
}
