//! A connection to another mail host: TCP and TLS on top, or a Unix socket. [`Demand`] says what certificate the host must show. It knows no SMTP.

use super::route::loops;
use super::tls_fault::TlsFault;
use super::tls_policy::Demand;
use super::verifier::client_config;
use crate::http_client::tls_trusting;
use crate::limits::{CONNECT_TIMEOUT, TLS_HANDSHAKE_TIMEOUT};
use mail_core::directory::routing::RequiredTls;
use mail_core::hold_reason::RelayFault;
use mail_flow::queue::result::Obstacle;
use rustls::RootCertStore;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::path::Path;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpSocket, TcpStream, UnixStream};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// A byte stream to a host.
pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// Where a host is reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Peer {
    /// One of its addresses.
    Tcp(SocketAddr),
    /// A socket of this machine.
    Unix(Arc<Path>),
}

impl Peer {
    /// `None` for a Unix socket.
    pub fn ip(&self) -> Option<IpAddr> {
        match self {
            Peer::Tcp(address) => Some(address.ip()),
            Peer::Unix(_) => None,
        }
    }

    /// Whether what is sent there stays on this machine.
    pub fn is_local(&self) -> bool {
        self.ip().is_none_or(|address| address.is_loopback())
    }
}

/// Connects to a Unix socket.
///
/// # Errors
/// Never for good. A socket that is missing, dead or forbidden is a fault of the relay, which `status` shows.
pub async fn connect_unix(path: &Path) -> Result<UnixStream, Obstacle> {
    let connected = timeout(CONNECT_TIMEOUT, UnixStream::connect(path)).await;
    connected.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into())).map_err(|error| {
        let text = format!("relay unix:{}: {error}", path.display());
        match error.kind() {
            // Its backlog is full.
            io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut => Obstacle::later(4, 1, text),
            _ => Obstacle::deferred(RelayFault::Address.reply(text)),
        }
    })
}

/// Makes connections. Clones share the TLS configuration.
#[derive(Clone)]
pub struct Connector {
    /// Takes any certificate.
    any: TlsConnector,
    /// Takes those of known authorities.
    known: TlsConnector,
    /// Says whether `known` would have taken a certificate; `None` when no authority is known.
    observer: Option<Arc<WebPkiServerVerifier>>,
    own_ports: Arc<[u16]>,
    /// Where connections come from, at most one address of each family.
    sources: Arc<[IpAddr]>,
}

/// A connection under TLS.
pub struct Secured {
    /// The connection.
    pub stream: Box<dyn Stream>,
    /// What is wrong with the certificate, where it is only observed.
    pub fault: Option<TlsFault>,
}

impl Connector {
    /// `own_ports` are where this node takes mail from other hosts: it does not send to itself. `authorities` are those whose
    /// certificates count where one is demanded.
    ///
    /// # Errors
    /// When TLS cannot be configured.
    pub fn new(own_ports: &[u16], authorities: impl Into<Arc<RootCertStore>>) -> Result<Connector, rustls::Error> {
        let any = TlsConnector::from(Arc::new(client_config(None)?));
        let authorities: Arc<RootCertStore> = authorities.into();
        let observer = WebPkiServerVerifier::builder_with_provider(authorities.clone(), cluster::tls_provider());
        let observer = observer.build().ok();
        let known = tls_trusting(authorities)?;
        Ok(Connector { any, known, observer, own_ports: own_ports.into(), sources: Arc::default() })
    }

    /// The same, with connections that come from these addresses of this machine; without one of a family the system chooses.
    #[must_use]
    pub fn coming_from(self, sources: &[IpAddr]) -> Connector {
        Connector { sources: sources.into(), ..self }
    }

    /// Connects to one address of the host called `name`.
    ///
    /// # Errors
    /// What stands in the way: no connection, or this very node at the other end. This node's own words, since no host said
    /// anything (RFC 3464 section 2.3.5).
    pub async fn connect(&self, address: SocketAddr, name: &str, domain: &str) -> Result<TcpStream, Obstacle> {
        let failed = |error: &dyn std::fmt::Display| {
            Obstacle::later(4, 1, format!("connecting to {name} at {address}: {error}"))
        };
        let stream = match timeout(CONNECT_TIMEOUT, self.open(address)).await {
            Ok(Ok(stream)) => stream,
            Ok(Err(error)) => return Err(failed(&error)),
            Err(_) => return Err(failed(&"timed out")),
        };
        let _ = stream.set_nodelay(true);
        if self.is_ourselves(&stream) { Err(loops(domain)) } else { Ok(stream) }
    }

    async fn open(&self, address: SocketAddr) -> io::Result<TcpStream> {
        // A program on this machine that trusts its own address would take a public one for a stranger.
        let fits = |source: &&IpAddr| {
            source.is_ipv4() == address.is_ipv4()
                && !source.is_unspecified()
                && (source.is_loopback() || !address.ip().is_loopback())
        };
        let Some(source) = self.sources.iter().find(fits) else { return TcpStream::connect(address).await };
        let socket = if source.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
        let bound = socket.bind(SocketAddr::new(*source, 0));
        bound.map_err(|error| io::Error::new(error.kind(), format!("source address {source}: {error}")))?;
        socket.connect(address).await
    }

    /// A connection of this machine with itself, to a port this node listens on.
    fn is_ourselves(&self, stream: &TcpStream) -> bool {
        let (Ok(local), Ok(peer)) = (stream.local_addr(), stream.peer_addr()) else { return false };
        let is_here = || local.ip() == peer.ip() || peer.ip().to_canonical().is_loopback() || self.is_own(peer);
        self.own_ports.contains(&peer.port()) && is_here()
    }

    /// Whether this machine has the address, when it is not seen by where a connection comes from: from an address of its own the
    /// system reaches it under that same address. Nothing is sent.
    fn is_own(&self, peer: SocketAddr) -> bool {
        let any: IpAddr = if peer.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
        let chosen = || {
            let socket = UdpSocket::bind((any, 0))?;
            socket.connect(peer)?;
            socket.local_addr()
        };
        !self.sources.is_empty() && chosen().is_ok_and(|local| local.ip() == peer.ip())
    }

    /// The TLS handshake with a host of this name.
    ///
    /// # Errors
    /// When it fails or takes too long, or the certificate is not what is demanded; the connection is unusable then.
    pub async fn start_tls(
        &self,
        host: &str,
        address: SocketAddr,
        stream: Box<dyn Stream>,
        demand: &Demand,
    ) -> Result<Secured, TlsFault> {
        // RFC 7672 section 8.1: the server hears the name that its TLSA records belong to.
        let (tls, host) = match demand {
            Demand::Opportunistic | Demand::Observed | Demand::Encryption(_) | Demand::Rule(RequiredTls::Encrypted) => {
                (self.any.clone(), host)
            }
            Demand::Relay | Demand::Policy(_) | Demand::Message | Demand::Rule(RequiredTls::Verified) => {
                (self.known.clone(), host)
            }
            Demand::Records(records) => {
                let config = client_config(Some(records.clone())).map_err(|error| TlsFault::from(&error))?;
                (TlsConnector::from(Arc::new(config)), records.host.as_str())
            }
        };
        let name = match ServerName::try_from(host.to_owned()) {
            Ok(name) => name,
            // No certificate is checked, so a name that TLS does not know as one is no reason to send in the plain.
            Err(_) if demand.takes_any_certificate() => ServerName::from(address.ip()),
            Err(error) => return Err(io::Error::other(error).into()),
        };
        let shaken = timeout(TLS_HANDSHAKE_TIMEOUT, tls.connect(name.clone(), stream)).await;
        let stream = shaken.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))?;
        let fault = match demand {
            Demand::Observed => self.observe(&name, stream.get_ref().1.peer_certificates().unwrap_or_default()),
            _ => None,
        };
        Ok(Secured { stream: Box::new(stream), fault })
    }

    fn observe(&self, host: &ServerName<'_>, chain: &[CertificateDer<'_>]) -> Option<TlsFault> {
        let (end_entity, intermediates) = chain.split_first()?;
        let verified =
            self.observer.as_ref()?.verify_server_cert(end_entity, intermediates, host, &[], UnixTime::now());
        verified.err().map(|error| TlsFault::from(&error))
    }
}
