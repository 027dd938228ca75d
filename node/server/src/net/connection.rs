//! One accepted connection, plain or under TLS: an async byte stream that knows its ends and counts its bytes.
//! It buffers nothing of its own; reading ahead and coalescing writes is its driver's duty.

use super::Origin;
use crate::limits::TLS_HANDSHAKE_TIMEOUT;
use crate::tls::Tls;
use futures::FutureExt;
use protocols_base::sasl::ChannelBinding;
use rustls::CipherSuite;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker, ready};
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::server::TlsStream;

/// A connection to a client.
pub struct Connection {
    stream: Stream,
    peer: SocketAddr,
    local: SocketAddr,
    /// A balancer stands between: neither end is this machine's own, whatever the addresses say.
    relayed: bool,
    /// The balancer has named no client, so `peer` is its own address.
    hides_client: bool,
    traffic: Traffic,
    /// Something was read and nothing written since.
    unanswered: bool,
    offers_channel_binding: bool,
}

enum Stream {
    Plain(TcpStream),
    Tls(Box<TlsStream<TcpStream>>),
}

/// Bytes that crossed the connection, without TLS framing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Traffic {
    /// From the client.
    pub bytes_in: u64,
    /// To the client.
    pub bytes_out: u64,
}

/// What was agreed on in the TLS handshake.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TlsInfo {
    /// `TLSv1.3` or `TLSv1.2`.
    pub version: &'static str,
    /// The cipher suite by its IANA name, such as `TLS_AES_256_GCM_SHA384`.
    pub cipher: &'static str,
}

impl Connection {
    /// Takes over an accepted socket and switches Nagle's delay off: replies are coalesced by drivers.
    ///
    /// # Errors
    /// When the socket is already dead.
    pub fn accept(stream: TcpStream) -> io::Result<Connection> {
        stream.set_nodelay(true)?;
        let (peer, local) = (canonical(stream.peer_addr()?), canonical(stream.local_addr()?));
        let (stream, traffic) = (Stream::Plain(stream), Traffic::default());
        Ok(Connection {
            stream,
            peer,
            local,
            relayed: false,
            hides_client: false,
            traffic,
            unanswered: false,
            offers_channel_binding: false,
        })
    }

    /// As [`Self::accept`], for a balancer that said for whom it speaks.
    ///
    /// # Errors
    /// As [`Self::accept`].
    pub fn accept_relayed(stream: TcpStream, origin: Origin) -> io::Result<Connection> {
        let direct = Connection { relayed: true, ..Connection::accept(stream)? };
        Ok(match origin {
            Origin::Client { source, destination } => Connection { peer: source, local: destination, ..direct },
            Origin::Balancer => Connection { hides_client: true, ..direct },
        })
    }

    /// The client's address; IPv4 in its own form even on a dual-stack socket.
    pub fn peer(&self) -> SocketAddr {
        self.peer
    }

    /// The address the client connected to.
    pub fn local(&self) -> SocketAddr {
        self.local
    }

    /// What TLS agreed on; `None` on a plain connection.
    pub fn tls(&self) -> Option<TlsInfo> {
        let Stream::Tls(stream) = &self.stream else { return None };
        let (_, session) = stream.get_ref();
        let version = match session.protocol_version() {
            Some(rustls::ProtocolVersion::TLSv1_3) => "TLSv1.3",
            Some(rustls::ProtocolVersion::TLSv1_2) => "TLSv1.2",
            _ => "TLS",
        };
        let suite = session.negotiated_cipher_suite().map(|suite| suite.suite());
        Some(TlsInfo { version, cipher: suite.map_or("unknown", iana_name) })
    }

    /// What logins can be bound to, where that is offered. Under TLS 1.2 the value need not be unique (RFC 9266 section 4.2).
    pub fn channel_binding(&self) -> Option<ChannelBinding> {
        let Stream::Tls(stream) = &self.stream else { return None };
        let (_, session) = stream.get_ref();
        if !self.offers_channel_binding || session.protocol_version() != Some(rustls::ProtocolVersion::TLSv1_3) {
            return None;
        }
        session.export_keying_material([0; 32], ChannelBinding::LABEL, Some(&[])).ok().map(ChannelBinding)
    }

    /// Whether a password may cross it readable: under TLS, or to a peer on this machine.
    pub fn is_private(&self) -> bool {
        matches!(self.stream, Stream::Tls(_)) || self.is_from_here()
    }

    /// The address to grant rights by; `None` when a balancer has named no client.
    pub fn client_address(&self) -> Option<IpAddr> {
        (!self.hides_client).then(|| self.peer.ip())
    }

    /// Whether the peer is on this machine and no balancer in between.
    pub fn is_from_here(&self) -> bool {
        !self.relayed && self.peer.ip().is_loopback()
    }

    /// Whether the peer sends nothing more. It may be gone, or may still take answers (RFC 9293 section 3.6): only a write finds out.
    pub fn is_half_closed(&self) -> bool {
        let ready = self.socket().ready(Interest::READABLE).now_or_never();
        ready.is_some_and(|ready| ready.is_ok_and(|ready| ready.is_read_closed()))
    }

    /// Bytes so far.
    pub fn traffic(&self) -> Traffic {
        self.traffic
    }

    /// The server's side of a TLS handshake, for implicit TLS and STARTTLS. Whatever the driver had read ahead
    /// before this belongs to nobody: it must be thrown away (RFC 3207 section 4.2).
    ///
    /// # Errors
    /// When the handshake fails, takes longer than the bound, or TLS already runs.
    pub async fn start_tls(self, tls: &Tls) -> io::Result<Connection> {
        let Stream::Plain(stream) = self.stream else {
            return Err(io::Error::new(io::ErrorKind::InvalidInput, "TLS is already active on this connection"));
        };
        let handshake = tokio::time::timeout(TLS_HANDSHAKE_TIMEOUT, tls.acceptor().accept(stream));
        let stream = handshake.await.map_err(|_| io::ErrorKind::TimedOut)??;
        Ok(Connection {
            stream: Stream::Tls(Box::new(stream)),
            offers_channel_binding: tls.offers_channel_binding.get(),
            ..self
        })
    }

    /// Has the system acknowledge what was read at once, not within 40 ms. A client that writes a command in small pieces
    /// sends the next one only then (RFC 896), and no reply goes out that would carry the acknowledgement. The system
    /// forgets the wish with the next reply (tcp(7), TCP_QUICKACK), so it is made whenever a reader begins to wait for more.
    fn acknowledge(&self) {
        // A socket that refuses is dead, which the next read finds out.
        let _ = rustix::net::sockopt::set_tcp_quickack(self.socket(), true);
    }

    fn socket(&self) -> &TcpStream {
        match &self.stream {
            Stream::Plain(stream) => stream,
            Stream::Tls(stream) => stream.get_ref().0,
        }
    }

    /// Waits until the socket has something to read, holding no buffer. Under TLS only to be used after
    /// [`Self::try_read`] said `WouldBlock`: what is already decrypted does not show on the socket.
    ///
    /// # Errors
    /// As the system says.
    pub async fn readable(&self) -> io::Result<()> {
        match &self.stream {
            Stream::Plain(stream) => stream.readable().await,
            Stream::Tls(stream) => stream.get_ref().0.readable().await,
        }
    }

    /// Reads what is there without waiting; 0 at the end of the stream.
    ///
    /// # Errors
    /// `WouldBlock` when nothing is there, else as the system or TLS says.
    pub fn try_read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = match &mut self.stream {
            Stream::Plain(stream) => stream.try_read(buffer)?,
            Stream::Tls(stream) => {
                let mut target = ReadBuf::new(buffer);
                let mut context = Context::from_waker(Waker::noop());
                match Pin::new(stream.as_mut()).poll_read(&mut context, &mut target) {
                    Poll::Ready(result) => result.map(|()| target.filled().len())?,
                    Poll::Pending => return Err(io::ErrorKind::WouldBlock.into()),
                }
            }
        };
        self.traffic.bytes_in += count as u64;
        Ok(count)
    }
}

/// An IPv4 address that came mapped into IPv6, as dual-stack sockets show it, in its own form.
fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(IpAddr::to_canonical(&address.ip()), address.port())
}

impl AsyncRead for Connection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let read = match &mut self.stream {
            Stream::Plain(stream) => pin!(stream).poll_read(context, buffer),
            Stream::Tls(stream) => pin!(stream).poll_read(context, buffer),
        };
        if read.is_pending() && std::mem::take(&mut self.unanswered) {
            self.acknowledge();
        }
        ready!(read)?;
        let count = buffer.filled().len() - before;
        self.traffic.bytes_in += count as u64;
        self.unanswered |= count > 0;
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Connection {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let count = ready!(match &mut self.stream {
            Stream::Plain(stream) => pin!(stream).poll_write(context, bytes),
            Stream::Tls(stream) => pin!(stream).poll_write(context, bytes),
        })?;
        self.traffic.bytes_out += count as u64;
        self.unanswered &= count == 0;
        Poll::Ready(Ok(count))
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        pieces: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let count = ready!(match &mut self.stream {
            Stream::Plain(stream) => pin!(stream).poll_write_vectored(context, pieces),
            Stream::Tls(stream) => pin!(stream).poll_write_vectored(context, pieces),
        })?;
        self.traffic.bytes_out += count as u64;
        self.unanswered &= count == 0;
        Poll::Ready(Ok(count))
    }

    fn is_write_vectored(&self) -> bool {
        match &self.stream {
            Stream::Plain(stream) => stream.is_write_vectored(),
            Stream::Tls(stream) => stream.is_write_vectored(),
        }
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut self.stream {
            Stream::Plain(stream) => pin!(stream).poll_flush(context),
            Stream::Tls(stream) => pin!(stream).poll_flush(context),
        }
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut self.stream {
            Stream::Plain(stream) => pin!(stream).poll_shutdown(context),
            Stream::Tls(stream) => pin!(stream).poll_shutdown(context),
        }
    }
}

/// The name in IANA's TLS Cipher Suites registry. rustls has its own for those of TLS 1.3.
fn iana_name(suite: CipherSuite) -> &'static str {
    match suite {
        CipherSuite::TLS13_AES_128_GCM_SHA256 => "TLS_AES_128_GCM_SHA256",
        CipherSuite::TLS13_AES_256_GCM_SHA384 => "TLS_AES_256_GCM_SHA384",
        CipherSuite::TLS13_CHACHA20_POLY1305_SHA256 => "TLS_CHACHA20_POLY1305_SHA256",
        suite => suite.as_str().unwrap_or("unknown"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::poll;
    use rustix::net::sockopt::{set_tcp_quickack, tcp_quickack};
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    #[test]
    fn cipher_suites_have_the_names_of_iana() {
        let mut names: Vec<_> =
            cluster::tls_provider().cipher_suites.iter().map(|suite| iana_name(suite.suite())).collect();
        names.sort_unstable();
        assert_eq!(
            names,
            [
                "TLS_AES_128_GCM_SHA256",
                "TLS_AES_256_GCM_SHA384",
                "TLS_CHACHA20_POLY1305_SHA256",
                "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            ]
        );
    }

    /// Whether the system acknowledges at once when a reader begins to wait. Before that it would wait for a reply.
    async fn acknowledges_when_waiting(connection: &mut Connection) -> bool {
        set_tcp_quickack(connection.socket(), false).unwrap();
        assert!(poll!(pin!(connection.read_u8())).is_pending());
        tcp_quickack(connection.socket()).unwrap()
    }

    #[tokio::test]
    async fn a_part_of_a_command_is_acknowledged_before_the_rest_comes() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let mut connection = Connection::accept(listener.accept().await.unwrap().0).unwrap();
        assert!(!acknowledges_when_waiting(&mut connection).await, "nothing has come");
        for _ in 0..2 {
            client.write_all(b"p").await.unwrap();
            connection.read_u8().await.unwrap();
            assert!(acknowledges_when_waiting(&mut connection).await);
            assert!(!acknowledges_when_waiting(&mut connection).await, "it is said once");
        }
        client.write_all(b"a").await.unwrap();
        connection.read_u8().await.unwrap();
        connection.write_all(b"reply").await.unwrap();
        assert!(!acknowledges_when_waiting(&mut connection).await, "the reply carried it");
    }
}
