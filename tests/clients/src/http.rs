//! A blocking HTTP/1.1 client with one connection, which it keeps. It never repeats a request and follows no redirect.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{ClientConfig, ClientConnection, DigitallySignedStruct, SignatureScheme, StreamOwned};
use std::fmt;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How long a server at a TCP address may be silent.
const SILENCE: Duration = Duration::from_secs(120);
/// The server may have closed a connection that was unused for longer.
const IDLE: Duration = Duration::from_secs(2);

/// What a connection runs over.
pub trait Stream: Read + Write + Send {}

impl<S: Read + Write + Send> Stream for S {}

type Connection = BufReader<Box<dyn Stream>>;

/// A client of one server. It connects with the first request.
pub struct Http {
    dial: Box<dyn Fn() -> io::Result<Box<dyn Stream>> + Send>,
    host: String,
    authorization: Option<String>,
    kept: Option<(Connection, Instant)>,
}

/// A complete response.
#[derive(Clone)]
pub struct Response {
    /// The three digits.
    pub status: u16,
    /// With names in lower case.
    pub headers: Vec<(String, String)>,
    /// Without chunk marks.
    pub body: Vec<u8>,
}

impl Http {
    /// In plaintext.
    pub fn plain(to: SocketAddr) -> Http {
        Http::over(&to.to_string(), move || tcp(to))
    }

    /// With TLS and any certificate.
    pub fn secure(to: SocketAddr) -> Http {
        Http::over(&to.to_string(), move || tls(tcp(to)?))
    }

    /// Over the streams that `dial` opens, such as [`tls`] on a Unix socket. Timeouts are those of the stream.
    pub fn over<S: Stream + 'static>(host: &str, dial: impl Fn() -> io::Result<S> + Send + 'static) -> Http {
        let dial = move || dial().map(|stream| Box::new(stream) as Box<dyn Stream>);
        Http { dial: Box::new(dial), host: host.to_owned(), authorization: None, kept: None }
    }

    /// Sends these credentials with every request (RFC 7617).
    pub fn login(mut self, user: &str, password: &str) -> Http {
        self.authorization = Some(format!("Basic {}", STANDARD.encode(format!("{user}:{password}"))));
        self
    }

    /// Makes sure of a connection for the next request. After an error here, nothing has been sent.
    pub fn connect(&mut self) -> io::Result<()> {
        self.kept = Some((self.connection()?, Instant::now()));
        Ok(())
    }

    /// Any status is `Ok`. After an error the request may have taken effect.
    pub fn request(&mut self, method: &str, path: &str, headers: &[(&str, &str)], body: &[u8]) -> io::Result<Response> {
        let mut head = format!("{method} {path} HTTP/1.1\r\nHost: {}\r\nContent-Length: {}\r\n", self.host, body.len());
        let login = self.authorization.as_deref().map(|value| ("Authorization", value));
        head.extend(headers.iter().copied().chain(login).map(|(name, value)| format!("{name}: {value}\r\n")));
        let mut connection = self.connection()?;
        let stream = connection.get_mut();
        let sent = stream.write_all(&[head.as_bytes(), b"\r\n", body].concat()).and_then(|()| stream.flush());
        // A server may refuse a body before it has read all of it.
        let (response, is_reusable) = read_response(&mut connection, method).or_else(|error| sent.and(Err(error)))?;
        if is_reusable && response.status < 400 {
            self.kept = Some((connection, Instant::now()));
        }
        Ok(response)
    }

    fn connection(&mut self) -> io::Result<Connection> {
        match self.kept.take() {
            Some((connection, used)) if used.elapsed() < IDLE => Ok(connection),
            _ => Ok(BufReader::with_capacity(64 * 1024, (self.dial)()?)),
        }
    }
}

impl Response {
    /// The first field of this name, which is in lower case.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(own, _)| own == name).map(|(_, value)| value.as_str())
    }

    /// With its quotes, as `If-Match` wants it.
    pub fn etag(&self) -> Option<&str> {
        self.header("etag")
    }

    /// The body, with invalid UTF-8 replaced.
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    /// An error unless the status is as expected.
    pub fn expect(self, status: u16) -> io::Result<Response> {
        if self.status == status { Ok(self) } else { Err(io::Error::other(format!("expected {status}, got {self:?}"))) }
    }
}

impl fmt::Debug for Response {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} {:?} {:.2000}", self.status, self.headers, self.text())
    }
}

/// Completes a TLS handshake with a server that may have any certificate.
pub fn tls<S: Read + Write>(mut stream: S) -> io::Result<StreamOwned<ClientConnection, S>> {
    let builder = ClientConfig::builder_with_provider(crate::tls_provider());
    let builder = builder.with_safe_default_protocol_versions().map_err(io::Error::other)?;
    let config = builder.dangerous().with_custom_certificate_verifier(Arc::new(AnyCertificate)).with_no_client_auth();
    let name = ServerName::try_from("localhost").map_err(io::Error::other)?;
    let mut connection = ClientConnection::new(Arc::new(config), name).map_err(io::Error::other)?;
    while connection.is_handshaking() {
        connection.complete_io(&mut stream)?;
    }
    Ok(StreamOwned::new(connection, stream))
}

fn tcp(to: SocketAddr) -> io::Result<TcpStream> {
    let stream = TcpStream::connect(to)?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(SILENCE))?;
    stream.set_write_timeout(Some(SILENCE))?;
    Ok(stream)
}

/// Also returns whether the connection can carry another request.
fn read_response(from: &mut impl BufRead, method: &str) -> io::Result<(Response, bool)> {
    let first = read_line(from)?;
    let status = first.split(' ').nth(1).and_then(|status| status.parse().ok());
    let status = status.ok_or_else(|| io::Error::other(format!("not a status line: {first:?}")))?;
    let mut response = Response { status, headers: read_fields(from)?, body: Vec::new() };
    let mut is_reusable = first.starts_with("HTTP/1.1") && response.header("connection") != Some("close");
    if method == "HEAD" || matches!(status, 204 | 304) {
        return Ok((response, is_reusable));
    }
    if response.header("transfer-encoding").is_some() {
        while let size @ 1.. = u64::from_str_radix(&read_line(from)?, 16).map_err(io::Error::other)? {
            read_exactly(from, size, &mut response.body)?;
            read_line(from)?;
        }
        read_fields(from)?;
    } else if let Some(length) = response.header("content-length").and_then(|length| length.parse().ok()) {
        read_exactly(from, length, &mut response.body)?;
    } else {
        from.read_to_end(&mut response.body)?;
        is_reusable = false;
    }
    Ok((response, is_reusable))
}

fn read_fields(from: &mut impl BufRead) -> io::Result<Vec<(String, String)>> {
    let mut fields = Vec::new();
    loop {
        let line = read_line(from)?;
        let Some((name, value)) = line.split_once(':') else { return Ok(fields) };
        fields.push((name.to_ascii_lowercase(), value.trim().to_owned()));
    }
}

fn read_line(from: &mut impl BufRead) -> io::Result<String> {
    let mut line = String::new();
    from.read_line(&mut line)?;
    if line.ends_with('\n') { Ok(line.trim_end().to_owned()) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
}

fn read_exactly(from: &mut impl BufRead, size: u64, into: &mut Vec<u8>) -> io::Result<()> {
    let read = from.take(size).read_to_end(into)?;
    if read as u64 == size { Ok(()) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
}

#[derive(Debug)]
struct AnyCertificate;

impl ServerCertVerifier for AnyCertificate {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        crate::tls_provider().signature_verification_algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_that_is_cut_off_is_an_error() {
        let chunked = "HTTP/1.1 207 Multi-Status\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n";
        for whole in [chunked, "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabc"].map(str::as_bytes) {
            assert_eq!(read_response(&mut &whole[..], "GET").unwrap().0.body, b"abc");
            assert!((0..whole.len()).all(|end| read_response(&mut &whole[..end], "GET").is_err()));
        }
    }
}
