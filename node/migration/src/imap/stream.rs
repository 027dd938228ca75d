//! TCP, with TLS or without.

use super::ImapServer;
use node_server::http_client::authorities;
use node_server::limits::outside::SILENCE_TIMEOUT;
use node_server::outside::connect_blocking;
use node_server::tls::pinned::{Others, client_config};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, ClientConnection, Error, StreamOwned};
use std::io::{self, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::Arc;
use std::time::Duration;

/// How a connection is protected.
#[derive(Clone, Debug, PartialEq)]
pub struct Trust {
    /// When TLS begins.
    pub tls: Tls,
    /// Which certificate the server must have.
    pub certificate: Certificate,
}

/// When TLS begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Tls {
    /// Implicit TLS, as on port 993
    Implicit,
    /// STARTTLS, as on port 143
    Starttls,
    /// No TLS: the password and mail are sent in cleartext
    None,
}

/// Which certificate a server must have.
#[derive(Clone, Debug, PartialEq)]
pub enum Certificate {
    /// One for its name, by an authority that the system trusts.
    Known,
    /// One of these.
    These(Vec<CertificateDer<'static>>),
    /// Any.
    Any,
}

/// See the module.
pub enum Stream {
    /// Without TLS.
    Plain(TcpStream),
    /// With TLS.
    Secured(Box<StreamOwned<ClientConnection, TcpStream>>),
}

impl Stream {
    /// Connects to the first address of the server that answers. TLS begins here only if it is [`Tls::Implicit`].
    pub fn connect(server: &ImapServer) -> io::Result<Stream> {
        let addresses: Vec<_> = (server.host.as_str(), server.port).to_socket_addrs()?.collect();
        let stream = connect_blocking(&addresses)?;
        stream.set_nodelay(true)?;
        let plain = Stream::Plain(stream);
        plain.set_timeout(SILENCE_TIMEOUT)?;
        if server.trust.tls == Tls::Implicit { plain.secure(server) } else { Ok(plain) }
    }

    /// Sets how long a read or a write may wait.
    pub fn set_timeout(&self, timeout: Duration) -> io::Result<()> {
        let socket = match self {
            Stream::Plain(stream) => stream,
            Stream::Secured(stream) => &stream.sock,
        };
        socket.set_read_timeout(Some(timeout))?;
        socket.set_write_timeout(Some(timeout))
    }

    /// Begins TLS.
    pub fn secure(self, server: &ImapServer) -> io::Result<Stream> {
        let Stream::Plain(mut stream) = self else { return Ok(self) };
        let name = ServerName::try_from(server.host.clone()).map_err(io::Error::other)?;
        let config = server.trust.certificate.config().map_err(io::Error::other)?;
        let mut session = ClientConnection::new(Arc::new(config), name).map_err(io::Error::other)?;
        while session.is_handshaking() {
            session.complete_io(&mut stream).map_err(name_timeout)?;
        }
        Ok(Stream::Secured(Box::new(StreamOwned::new(session, stream))))
    }
}

impl Read for Stream {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        match self {
            Stream::Plain(stream) => stream.read(into).map_err(name_timeout),
            Stream::Secured(stream) => stream.read(into).map_err(name_timeout),
        }
    }
}

impl Write for Stream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Stream::Plain(stream) => stream.write(bytes),
            Stream::Secured(stream) => stream.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Stream::Plain(stream) => stream.flush(),
            Stream::Secured(stream) => stream.flush(),
        }
    }
}

/// The system reports the timeout of a socket as "Resource temporarily unavailable".
fn name_timeout(error: io::Error) -> io::Error {
    match error.kind() {
        io::ErrorKind::WouldBlock => io::Error::new(io::ErrorKind::TimedOut, "the server did not respond in time"),
        _ => error,
    }
}

impl Certificate {
    /// The TLS of a client that demands this certificate.
    ///
    /// # Errors
    /// When TLS cannot be configured.
    pub fn config(&self) -> Result<ClientConfig, Error> {
        match self {
            Certificate::Known => {
                let provider = cluster::tls_provider();
                let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
                Ok(builder.with_root_certificates(authorities()).with_no_client_auth())
            }
            Certificate::These(allowed) => client_config(
                allowed.clone(),
                Others::Refused("the server's certificate does not match --trust-certificate"),
            ),
            Certificate::Any => client_config(Vec::new(), Others::Accepted),
        }
    }
}
