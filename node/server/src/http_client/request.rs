//! One HTTP request on a connection of its own. Redirects are not followed here.

use crate::limits::HTTP_HEADER_BYTES_MAX;
use crate::outside;
use bytes::Bytes;
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::client::conn::http1;
use hyper::header::LOCATION;
use hyper::{HeaderMap, Request};
use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_util::task::AbortOnDropHandle;
use url::Url;

/// What a server answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Response {
    /// The status code.
    pub status: u16,
    /// When the server wants to be asked again.
    pub retry_after: Option<Duration>,
}

/// The TLS of requests: servers show certificates of authorities that the system trusts. Reads files.
///
/// # Errors
/// When TLS cannot be configured.
pub fn tls() -> Result<TlsConnector, rustls::Error> {
    tls_trusting(authorities())
}

/// The authorities that the system trusts. Reads files.
pub fn authorities() -> RootCertStore {
    let (mut roots, found) = (RootCertStore::empty(), rustls_native_certs::load_native_certs());
    let (trusted, _) = roots.add_parsable_certificates(found.certs);
    if trusted == 0 {
        tracing::warn!(errors = ?found.errors, "no trusted CA certificates found on this system; outgoing HTTPS requests will fail");
    }
    roots
}

/// As [`tls`], with other authorities.
///
/// # Errors
/// When TLS cannot be configured.
pub fn tls_trusting(authorities: impl Into<Arc<RootCertStore>>) -> Result<TlsConnector, rustls::Error> {
    let config = ClientConfig::builder_with_provider(cluster::tls_provider())
        .with_safe_default_protocol_versions()?
        .with_root_certificates(authorities)
        .with_no_client_auth();
    Ok(TlsConnector::from(Arc::new(config)))
}

/// Connects to the first of these addresses that answers, and does not speak with this very machine unless `may_be_here`.
///
/// # Errors
/// That of the address that failed last.
pub async fn connect(addresses: &[IpAddr], port: u16, may_be_here: impl Fn(IpAddr) -> bool) -> io::Result<TcpStream> {
    let attempts: Vec<_> =
        addresses.iter().map(|ip| connect_to(SocketAddr::new(*ip, port), may_be_here(*ip))).collect();
    outside::race(attempts).await.unwrap_or_else(|| Err(io::ErrorKind::AddrNotAvailable.into()))
}

async fn connect_to(address: SocketAddr, may_be_here: bool) -> io::Result<TcpStream> {
    let stream = outside::connect(&[address]).await?;
    if stream.local_addr()?.ip() == address.ip() && !may_be_here {
        return Err(io::Error::new(io::ErrorKind::PermissionDenied, "the address belongs to this machine"));
    }
    Ok(stream)
}

/// Sends a request by HTTPS to the host of this name. Of the response nothing but status and `Retry-After` is read.
///
/// # Errors
/// When the handshake fails, or what comes back is no response.
pub async fn send(
    tls: &TlsConnector,
    host: &str,
    stream: TcpStream,
    request: Request<Full<Bytes>>,
) -> io::Result<Response> {
    let (response, _connection) = exchange(Some(tls), host, stream, request).await?;
    Ok(Response { status: response.status().as_u16(), retry_after: outside::retry_after(response.headers()) })
}

/// What drives a connection; it ends when this is dropped.
pub type Connection = AbortOnDropHandle<hyper::Result<()>>;

/// Sends a request, by HTTPS if there is a `tls`, and gives the response with its body still to be read.
///
/// # Errors
/// When the handshake fails, or what comes back is no response.
pub async fn exchange(
    tls: Option<&TlsConnector>,
    host: &str,
    stream: TcpStream,
    request: Request<Full<Bytes>>,
) -> io::Result<(hyper::Response<Incoming>, Connection)> {
    match tls {
        Some(tls) => {
            let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
            exchange_on(tls.connect(name, stream).await?, request).await
        }
        None => exchange_on(stream, request).await,
    }
}

async fn exchange_on(
    stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static,
    request: Request<Full<Bytes>>,
) -> io::Result<(hyper::Response<Incoming>, Connection)> {
    let mut connection = http1::Builder::new();
    connection.max_buf_size(HTTP_HEADER_BYTES_MAX);
    let (mut sender, connection) = connection.handshake(TokioIo::new(stream)).await.map_err(io::Error::other)?;
    let driven = AbortOnDropHandle::new(tokio::spawn(connection));
    let response = sender.send_request(request).await.map_err(io::Error::other)?;
    Ok((response, driven))
}

/// Where a redirect from `url` leads. Servers write raw UTF-8 and other bytes, which browsers percent-encode.
pub(super) fn location(url: &Url, headers: &HeaderMap) -> Option<Url> {
    let encoded = |byte: &u8| if byte.is_ascii() { char::from(*byte).to_string() } else { format!("%{byte:02X}") };
    url.join(&String::from_iter(headers.get(LOCATION)?.as_bytes().iter().map(encoded))).ok()
}

/// The text of a failure to connect. `advice` says how to trust an unknown issuer.
pub fn with_advice(error: &std::io::Error, advice: &str) -> String {
    match error.get_ref().and_then(|inner| inner.downcast_ref()) {
        Some(rustls::Error::InvalidCertificate(rustls::CertificateError::UnknownIssuer)) => {
            format!("its TLS certificate has an unknown issuer; {advice}")
        }
        _ => error.to_string(),
    }
}
