//! Dialing a peer: at its listed address and at those where it is known to have been, with a handshake in which both
//! sides prove who they are. Keys are pinned, so trying a stale address is safe, and a name is only a convenience.

use crate::limits::{DIAL_ADDRESSES_MAX, DIAL_TIMEOUT, RESOLVER_HEAD_START};
use crate::runtime::{sleep, timeout};
use crate::transport::authority::{Authority, certificate_key_hash, node_name};
use crate::transport::error::{AdmissionError, ResolveError};
use crate::transport::error::{Code, TransportError};
use crate::transport::fault::LinkFault;
use crate::transport::peer::Peer;
use crate::transport::protocol::Reach;
use crate::transport::quic::duplicate_process::{Instance, Rejections};
use crate::transport::quic::outgoing::{Outgoing, Reached};
use crate::transport::quic::{settings, socket};
use crate::transport::service::Lane;
use futures::FutureExt;
use futures::future::select_ok;
use model::NodeId;
use parking_lot::Mutex;
use quinn::{ClientConfig, Connection, Endpoint};
use rustls::pki_types::CertificateDer;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};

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
        reach: Reach,
        instance: Instance,
        rejections: Arc<Rejections>,
    ) -> Result<Self, TransportError> {
        Ok(Dialer { endpoint, config: settings::client(authority, reach)?, instance, rejections })
    }

    /// Dials the address in the directory. The known addresses are dialed at the same time, unless that one resolves at
    /// once and has not failed before.
    pub async fn dial(&self, to: &Outgoing, lane: Lane, has_failed: bool) -> Result<Reached, LinkFault> {
        // Empty if the name does not resolve.
        let listed: OnceLock<Vec<SocketAddr>> = OnceLock::new();
        let mut listed_fault = None;
        let known_fault = Mutex::new(None);

        let by_listed = async {
            let resolved = resolve(&to.peer.address).await.ok();
            to.record_resolved(resolved.as_deref());
            for address in listed.get_or_init(|| resolved.unwrap_or_default()) {
                match self.attempt(to.node, &to.peer, lane, *address).await {
                    Ok(reached) => return Ok(reached),
                    Err(fault) => listed_fault = Some(fault),
                }
            }
            Err(())
        };

        // A resolver that is down takes ten seconds and more, in which the peer may come up.
        let by_known = |address: SocketAddr| {
            let (listed, known_fault) = (&listed, &known_fault);
            async move {
                loop {
                    sleep(RESOLVER_HEAD_START).await;
                    let is_needless = |listed: &Vec<_>| listed.contains(&address) || !(has_failed || listed.is_empty());
                    if listed.get().is_some_and(is_needless) {
                        return Err(());
                    }

                    let fault = match self.attempt(to.node, &to.peer, lane, address).await {
                        Ok(reached) => return Ok(reached),
                        Err(fault) => fault,
                    };
                    known_fault.lock().get_or_insert(Box::new(fault));
                    if listed.get().is_some() {
                        return Err(());
                    }
                }
            }
        };

        let attempts = to.known_addresses().into_iter().map(|address| by_known(address).boxed());
        let first = select_ok(attempts.chain([by_listed.boxed()])).await.map(|(first, _)| first);
        let unresolved = || LinkFault::Unresolved { name: to.peer.address.clone(), known: known_fault.lock().take() };
        first.map_err(|()| listed_fault.unwrap_or_else(unresolved))
    }

    /// Dials one address.
    pub async fn attempt(
        &self,
        node: NodeId,
        peer: &Peer,
        lane: Lane,
        address: SocketAddr,
    ) -> Result<Reached, LinkFault> {
        let connected = timeout(DIAL_TIMEOUT, self.connect(node, peer, lane, address)).await;
        connected.unwrap_or_else(|_| Err(LinkFault::NoAnswer(address.to_string())))
    }

    async fn connect(&self, node: NodeId, peer: &Peer, lane: Lane, address: SocketAddr) -> Result<Reached, LinkFault> {
        let other = |reason: String| LinkFault::Other(format!("{address}: {reason}"));
        let config = settings::for_path(self.config.clone(), lane, socket::datagram_bytes_max(address));
        let connecting = self.endpoint.connect_with(config, address, &node_name(node));
        let connecting = connecting.map_err(|error| other(error.to_string()))?;
        let connection = connecting.await.map_err(|error| LinkFault::of_handshake(address, &error))?;
        if peer_key(&connection) != Some(peer.key) {
            connection.close(Code::NotAdmitted.number(), b"the directory pins a different key for this node");
            return Err(LinkFault::WrongKey(address));
        }
        match self.greet(&connection).await {
            Ok(instance) => {
                self.rejections.accepted(node);
                Ok((connection, instance))
            }
            Err(error) => {
                let reason = error.to_string();
                let Some(end) = connection.close_reason() else { return Err(other(reason)) };
                self.rejections.ended(node, &end);
                Err(if Code::NodeRemoved.has_closed(&end) { LinkFault::Disowned } else { other(reason) })
            }
        }
    }

    async fn greet(&self, connection: &Connection) -> Result<Instance, AdmissionError> {
        self.instance.send_hello(connection).await?;
        Instance::receive_hello(connection).await
    }
}

/// Resolves an address; returns what to try, in order.
pub async fn resolve(address: &str) -> Result<Vec<SocketAddr>, ResolveError> {
    let found =
        tokio::net::lookup_host(address).await.map_err(|error| ResolveError { address: address.to_owned(), error })?;
    Ok(found.take(DIAL_ADDRESSES_MAX).collect())
}

/// The hash of the key that the other side has proved in the handshake.
pub fn peer_key(connection: &Connection) -> Option<[u8; 32]> {
    certificate_key_hash(&peer_certificate(connection)?)
}

/// The certificate that the other side has presented in the handshake.
pub fn peer_certificate(connection: &Connection) -> Option<CertificateDer<'static>> {
    let chain = connection.peer_identity()?.downcast::<Vec<CertificateDer<'static>>>().ok()?;
    chain.first().cloned()
}
