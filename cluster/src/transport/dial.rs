//! Dialing a peer: at its listed address and where it has last connected from, with a handshake in which both sides
//! prove who they are.

use crate::authority::{Authority, certificate_key_hash, node_name};
use crate::limits::{DIAL_ADDRESSES_MAX, DIAL_TIMEOUT};
use crate::runtime::timeout;
use crate::transport::duplicate_process::{Instance, Rejections};
use crate::transport::error::{Code, TransportError, describe};
use crate::transport::outgoing::{Outgoing, Reached};
use crate::transport::peer::Peer;
use crate::transport::service::Lane;
use crate::transport::{settings, socket};
use futures::FutureExt;
use futures::future::select_ok;
use model::NodeId;
use quinn::{ClientConfig, Connection, Endpoint};
use rustls::pki_types::CertificateDer;
use std::net::SocketAddr;
use std::sync::Arc;

/// The state that dialing needs.
pub struct Dialer {
    endpoint: Endpoint,
    config: ClientConfig,
    instance: Instance,
    rejections: Arc<Rejections>,
}

impl Dialer {
    /// Dials from `endpoint` as the process `instance`; rejections by peers are recorded in `rejections`.
    pub fn new(
        endpoint: Endpoint,
        authority: &Arc<Authority>,
        instance: Instance,
        rejections: Arc<Rejections>,
    ) -> Result<Self, TransportError> {
        Ok(Dialer { endpoint, config: settings::client(authority)?, instance, rejections })
    }

    /// Dials the address in the directory, and `seen` at the same time.
    pub async fn dial(&self, to: &Outgoing, lane: Lane, seen: Option<SocketAddr>) -> Result<Reached, String> {
        let listed = self.dial_listed(to, lane);
        match seen {
            Some(address) => {
                let seen = self.attempt(to.node, &to.peer, lane, address);
                select_ok([listed.boxed(), seen.boxed()]).await.map(|(reached, _)| reached)
            }
            None => listed.await,
        }
    }

    async fn dial_listed(&self, to: &Outgoing, lane: Lane) -> Result<Reached, String> {
        let mut reason = format!("cannot resolve {}", to.peer.address);
        let addresses = resolve(&to.peer.address).await?;
        to.record_resolved(&addresses);
        for address in addresses {
            match self.attempt(to.node, &to.peer, lane, address).await {
                Ok(reached) => return Ok(reached),
                Err(error) => reason = error,
            }
        }
        Err(reason)
    }

    async fn attempt(&self, node: NodeId, peer: &Peer, lane: Lane, address: SocketAddr) -> Result<Reached, String> {
        match timeout(DIAL_TIMEOUT, self.connect(node, peer, lane, address)).await {
            Ok(connected) => connected.map_err(|error| format!("{address}: {error}")),
            Err(_) => Err(format!("no response from {address}")),
        }
    }

    async fn connect(&self, node: NodeId, peer: &Peer, lane: Lane, address: SocketAddr) -> Result<Reached, String> {
        let config = settings::for_path(self.config.clone(), lane, socket::datagram_bytes_max(address));
        let connecting = self.endpoint.connect_with(config, address, &node_name(node));
        let connection = connecting.map_err(|error| error.to_string())?.await.map_err(|error| describe(&error))?;
        if peer_certificate(&connection).and_then(|certificate| certificate_key_hash(&certificate)) != Some(peer.key) {
            connection.close(Code::NotAdmitted.number(), b"the directory pins a different key for this node");
            return Err(format!("the key of node {} does not match the key pinned in the directory", node.0));
        }
        match self.greet(&connection).await {
            Ok(instance) => {
                self.rejections.accepted(node);
                Ok((connection, instance))
            }
            Err(reason) => {
                if let Some(end) = connection.close_reason() {
                    self.rejections.ended(node, &end);
                }
                Err(reason)
            }
        }
    }

    async fn greet(&self, connection: &Connection) -> Result<Instance, String> {
        self.instance.send_hello(connection).await.map_err(|error| error.to_string())?;
        Instance::receive_hello(connection).await
    }
}

/// Resolves an address; returns what to try, in order.
pub async fn resolve(address: &str) -> Result<Vec<SocketAddr>, String> {
    let found = tokio::net::lookup_host(address).await.map_err(|error| format!("{address}: {error}"))?;
    Ok(found.take(DIAL_ADDRESSES_MAX).collect())
}

/// The certificate that the other side has presented in the handshake.
pub fn peer_certificate(connection: &Connection) -> Option<CertificateDer<'static>> {
    let chain = connection.peer_identity()?.downcast::<Vec<CertificateDer<'static>>>().ok()?;
    chain.first().cloned()
}
