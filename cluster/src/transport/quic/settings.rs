//! The configuration of QUIC and TLS: authentication, timeouts and flow control.

use crate::limits::{
    BULK_KEEP_ALIVE_INTERVAL, BULK_STREAM_WINDOW, CONNECTION_WINDOW, CONTROL_STREAM_WINDOW, DATAGRAM_BYTES_MAX,
    FIRST_PACKET_BYTES_MAX, FIRST_PACKETS_BYTES_MAX, FIRST_PACKETS_MAX, IDLE_TIMEOUT, INITIAL_ROUND_TRIP,
    KEEP_ALIVE_INTERVAL, PROBE_BYTES_MAX, STREAMS_MAX,
};
use crate::transport::authority::Authority;
use crate::transport::error::TransportError;
use crate::transport::protocol::{JOIN_PROTOCOL, Reach};
use crate::transport::quic::any_time::AnyTime;
use crate::transport::quic::congestion::{BulkCongestion, ControlCongestion};
use crate::transport::service::Lane;
use crate::transport::tls::provider;
use hmac::{Hmac, KeyInit as _, Mac};
use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn::crypto::{CryptoError, HmacKey};
use quinn::{
    ClientConfig, ConnectionId, ConnectionIdGenerator, EndpointConfig, IdleTimeout, MtuDiscoveryConfig, ServerConfig,
    TransportConfig, VarInt,
};
use rustls::client::{ResolvesClientCert, Resumption, WebPkiServerVerifier};
use rustls::server::{ClientHello, ResolvesServerCert, WebPkiClientVerifier};
use rustls::sign::CertifiedKey;
use rustls::{RootCertStore, SignatureScheme};
use sha2::Sha256;
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

/// The accepting side. A client certificate must be of this cluster; a client without one can only send a join request,
/// which is checked after the handshake.
pub fn server(authority: &Arc<Authority>, reach: Reach) -> Result<ServerConfig, TransportError> {
    let clients = WebPkiClientVerifier::builder_with_provider(roots(authority)?, provider());
    let clients = clients.allow_unauthenticated().build().map_err(tls)?;
    let config = rustls::ServerConfig::builder_with_provider(provider());
    let config = config.with_protocol_versions(&[&rustls::version::TLS13]).map_err(tls)?;
    let resolver = Arc::new(Current(authority.clone()));
    let mut config = config.with_client_cert_verifier(Arc::new(AnyTime(clients))).with_cert_resolver(resolver);
    config.alpn_protocols = reach.protocols();
    config.alpn_protocols.push(JOIN_PROTOCOL.into());
    // Connections are few and long-lived; each one authenticates anew.
    config.send_tls13_tickets = 0;
    let mut config = ServerConfig::with_crypto(Arc::new(QuicServerConfig::try_from(config).map_err(tls)?));
    config.max_incoming(FIRST_PACKETS_MAX).migration(false);
    config.incoming_buffer_size(FIRST_PACKET_BYTES_MAX).incoming_buffer_size_total(FIRST_PACKETS_BYTES_MAX);
    config.transport_config(Arc::new(transport(Side::Accepting)));
    Ok(config)
}

/// The dialing side between members, to be completed by [`for_path`].
pub fn client(authority: &Arc<Authority>, reach: Reach) -> Result<ClientConfig, TransportError> {
    let servers = WebPkiServerVerifier::builder_with_provider(roots(authority)?, provider()).build().map_err(tls)?;
    let config = rustls::ClientConfig::builder_with_provider(provider());
    let config = config.with_protocol_versions(&[&rustls::version::TLS13]).map_err(tls)?;
    let resolver = Arc::new(Current(authority.clone()));
    let config = config.dangerous().with_custom_certificate_verifier(Arc::new(AnyTime(servers)));
    let mut config = config.with_client_cert_resolver(resolver);
    config.alpn_protocols = reach.protocols();
    finish_client(config)
}

/// The dialing side of a join request, from its TLS configuration.
pub fn join_client(config: rustls::ClientConfig) -> Result<ClientConfig, TransportError> {
    let mut config = finish_client(config)?;
    config.transport_config(Arc::new(transport(Side::Asking)));
    Ok(config)
}

fn finish_client(mut config: rustls::ClientConfig) -> Result<ClientConfig, TransportError> {
    config.resumption = Resumption::disabled();
    Ok(ClientConfig::new(Arc::new(QuicClientConfig::try_from(config).map_err(tls)?)))
}

/// The configuration of `lane` for a path that may carry UDP payloads of `datagram_bytes_max`.
pub fn for_path(mut config: ClientConfig, lane: Lane, datagram_bytes_max: u16) -> ClientConfig {
    let (mut transport, mut discovery) = (transport(Side::Dialing(lane)), MtuDiscoveryConfig::default());
    discovery.upper_bound(datagram_bytes_max);
    transport.mtu_discovery_config(Some(discovery));
    config.transport_config(Arc::new(transport));
    config
}

/// The endpoint. Its reset key outlives the process: peers of a restarted node learn with their next packet that their
/// connection is lost (RFC 9000 section 10.3), not after the idle timeout.
pub fn endpoint(authority: &Authority) -> Result<EndpointConfig, TransportError> {
    let mut config = EndpointConfig::new(Arc::new(ResetKey(authority.reset_secret())));
    config.cid_generator(|| Box::new(RandomIds));
    config.max_udp_payload_size(DATAGRAM_BYTES_MAX).map_err(tls)?;
    Ok(config)
}

/// An error of the TLS configuration.
pub fn tls(error: impl Display) -> TransportError {
    TransportError::Tls(error.to_string())
}

fn roots(authority: &Authority) -> Result<Arc<RootCertStore>, TransportError> {
    let mut roots = RootCertStore::empty();
    roots.add(authority.ca_certificate().clone()).map_err(tls)?;
    Ok(Arc::new(roots))
}

/// The end of a connection that is configured.
#[derive(Clone, Copy)]
enum Side {
    /// Accepts connections; the client opens the streams.
    Accepting,
    /// A lane to a peer. Each side opens one stream for its hello.
    Dialing(Lane),
    /// A connection for one join request.
    Asking,
}

fn transport(side: Side) -> TransportConfig {
    let (calls_in, hellos_in, stream_window) = match side {
        Side::Accepting => (STREAMS_MAX, 1, BULK_STREAM_WINDOW),
        Side::Dialing(Lane::Control) => (0, 1, CONTROL_STREAM_WINDOW),
        Side::Dialing(Lane::Bulk) => (0, 1, BULK_STREAM_WINDOW),
        Side::Asking => (0, 0, CONTROL_STREAM_WINDOW),
    };
    let mut config = TransportConfig::default();
    config
        .max_concurrent_bidi_streams(VarInt::from_u32(calls_in))
        .max_concurrent_uni_streams(VarInt::from_u32(hellos_in))
        .stream_receive_window(VarInt::from_u32(stream_window))
        .receive_window(VarInt::from_u32(CONNECTION_WINDOW))
        .send_window(u64::from(CONNECTION_WINDOW))
        .max_idle_timeout(IdleTimeout::try_from(IDLE_TIMEOUT).ok())
        .initial_rtt(INITIAL_ROUND_TRIP)
        // Datagrams are never read: only their acknowledgement matters (see `duplicate_process`).
        .datagram_receive_buffer_size(Some(PROBE_BYTES_MAX));
    match side {
        Side::Dialing(Lane::Bulk) => config.congestion_controller_factory(Arc::new(BulkCongestion::default())),
        _ => config.congestion_controller_factory(Arc::new(ControlCongestion::default())),
    };
    // One side is enough to keep a connection alive. Any packet postpones the next keep-alive.
    config.keep_alive_interval(match side {
        Side::Dialing(Lane::Control) => Some(KEEP_ALIVE_INTERVAL),
        Side::Dialing(Lane::Bulk) => Some(BULK_KEEP_ALIVE_INTERVAL),
        Side::Accepting | Side::Asking => None,
    });
    config
}

/// Presents the certificate that is current at the time of the handshake.
#[derive(Debug)]
struct Current(Arc<Authority>);

impl ResolvesServerCert for Current {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.0.certified())
    }
}

impl ResolvesClientCert for Current {
    fn resolve(&self, _hints: &[&[u8]], _schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.0.certified())
    }

    fn has_certs(&self) -> bool {
        true
    }
}

struct ResetKey([u8; 32]);

impl ResetKey {
    fn mac(&self, data: &[u8]) -> Hmac<Sha256> {
        // HMAC takes keys of any length (RFC 2104 section 2).
        let mut mac = match Hmac::<Sha256>::new_from_slice(&self.0) {
            Ok(mac) => mac,
            Err(error) => unreachable!("{error}"),
        };
        mac.update(data);
        mac
    }
}

impl HmacKey for ResetKey {
    fn sign(&self, data: &[u8], signature_out: &mut [u8]) {
        let signature = self.mac(data).finalize().into_bytes();
        signature_out.iter_mut().zip(signature).for_each(|(out, byte)| *out = byte);
    }

    fn signature_len(&self) -> usize {
        32
    }

    fn verify(&self, data: &[u8], signature: &[u8]) -> Result<(), CryptoError> {
        self.mac(data).verify_slice(signature).map_err(|_| CryptoError)
    }
}

/// Connection ids that a restarted endpoint recognises as possibly its own: all have the same length.
struct RandomIds;

/// Every packet carries one. As long as quinn's own.
const ID_BYTES: usize = 8;

impl ConnectionIdGenerator for RandomIds {
    fn generate_cid(&mut self) -> ConnectionId {
        let mut bytes = [0; ID_BYTES];
        if let Err(error) = getrandom::fill(&mut bytes) {
            // The kernel provides random bytes from early boot on; keys could not be created without them either.
            unreachable!("no randomness: {error}");
        }
        ConnectionId::new(&bytes)
    }

    fn cid_len(&self) -> usize {
        ID_BYTES
    }

    fn cid_lifetime(&self) -> Option<Duration> {
        None
    }
}
