//! Connects to a mail server from the node's source address, reads its greeting and quits.

use futures::future::BoxFuture;
use mail_core::directory::routing::Routing;
use mail_operations::doctor::SmtpProbe;
use std::io;
use std::net::{IpAddr, SocketAddr};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpSocket;

/// RFC 5321 section 4.5.3.1.5.
const REPLY_LINE_BYTES: u64 = 512;

/// Holds the setting `source-address`, and the routing table, whose relays may wait for TLS before they greet.
pub struct Probe<'a>(pub &'a [IpAddr], pub &'a Routing);

impl SmtpProbe for Probe<'_> {
    fn greet(&self, server: IpAddr, port: u16) -> BoxFuture<'_, io::Result<()>> {
        Box::pin(async move {
            let socket = if server.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
            if let Some(source) = self.0.iter().find(|source| source.is_ipv4() == server.is_ipv4()) {
                socket.bind(SocketAddr::new(*source, 0))?;
            }
            let stream = socket.connect(SocketAddr::new(server, port)).await?;
            if self.1.relays().any(|relay| relay.implicit_tls_port() == Some(port)) {
                return Ok(());
            }
            read_greeting(stream).await
        })
    }
}

/// Reads a server's greeting and quits.
///
/// # Errors
/// When the greeting is not 220.
pub async fn read_greeting(mut stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
    let mut line = Vec::new();
    BufReader::new((&mut stream).take(REPLY_LINE_BYTES)).read_until(b'\n', &mut line).await?;
    match line.trim_ascii() {
        [b'2', b'2', b'0', ..] => stream.write_all(b"QUIT\r\n").await,
        [] => Err(io::Error::other("the connection was closed without a greeting")),
        other => Err(io::Error::other(format!("the greeting is: {}", String::from_utf8_lossy(other)))),
    }
}
