//! A connection that has logged in: commands with their responses.

use super::ImapServer;
use super::backoff::{CLOSED, UNAVAILABLE, classify};
use super::stream::{Stream, Tls};
use super::value::{Value, literal_length, parse};
use node_server::limits::{IMPORT_RESPONSE_BYTES_MAX, IMPORT_SILENCE};
use std::io::{self, BufRead, BufReader, Read, Write};

/// The capability of Gmail's extensions.
pub const GMAIL: &str = "X-GM-EXT-1";

/// See the module.
pub struct Connection {
    pub(super) stream: BufReader<Stream>,
    /// The UIDVALIDITY of the folder that is selected.
    pub(super) selected: Option<u32>,
    /// Whether the greeting names Microsoft Exchange.
    pub(super) is_exchange: bool,
    tag: u32,
    /// In upper case.
    capabilities: Vec<String>,
}

impl Connection {
    /// Connects and logs in.
    pub fn open(server: &ImapServer) -> io::Result<Connection> {
        let mut new = Connection::over(Stream::connect(server)?);
        let greeting = new.response()?;
        if !greeting.starts_with(b"* OK") && !greeting.starts_with(b"* PREAUTH") {
            let error = classify(&greeting);
            // Unlike BYE at a login, this one cannot be about the user.
            return Err(if error.kind() == CLOSED { io::Error::new(UNAVAILABLE, error.to_string()) } else { error });
        }
        new.stream.get_ref().set_timeout(IMPORT_SILENCE)?;
        if server.trust.tls == Tls::Starttls {
            new.command("STARTTLS", |_| {})?;
            // RFC 9051 section 11.1: what came before TLS may be from anybody.
            if !new.stream.buffer().is_empty() {
                return Err(io::Error::other("the server sent unexpected data before the TLS handshake"));
            }
            new = Connection::over(new.stream.into_inner().secure(server)?);
        }
        new.is_exchange = String::from_utf8_lossy(&greeting).contains("Microsoft Exchange");
        new.ask_capabilities()?;
        if !greeting.starts_with(b"* PREAUTH") {
            new.log_in(server).map_err(|error| server.login_failure(&error))?;
            new.ask_capabilities()?;
        }
        Ok(new)
    }

    fn over(stream: Stream) -> Connection {
        Connection {
            stream: BufReader::with_capacity(64 * 1024, stream),
            selected: None,
            is_exchange: false,
            tag: 0,
            capabilities: Vec::new(),
        }
    }

    fn ask_capabilities(&mut self) -> io::Result<()> {
        let mut found = Vec::new();
        self.command("CAPABILITY", |values| {
            if values.get(1).is_some_and(|kind| kind.text().eq_ignore_ascii_case("CAPABILITY")) {
                found = values.iter().skip(2).map(|value| value.text().to_ascii_uppercase()).collect();
            }
        })?;
        self.capabilities = found;
        Ok(())
    }

    /// Whether the server has a capability, in upper case.
    pub fn can(&self, capability: &str) -> bool {
        self.capabilities.iter().any(|known| known == capability)
    }

    /// Sends a command; its tag.
    pub fn send(&mut self, command: &str) -> io::Result<String> {
        self.tag += 1;
        let tag = format!("M{}", self.tag);
        self.stream.get_mut().write_all(format!("{tag} {command}\r\n").as_bytes())?;
        Ok(tag)
    }

    /// Runs a command that must succeed; `visit` gets the values of each untagged response.
    pub fn command(&mut self, command: &str, visit: impl FnMut(&[Value])) -> io::Result<()> {
        let tag = self.send(command)?;
        self.finish(&tag, visit)
    }

    /// Reads to the end of a command.
    pub fn finish(&mut self, tag: &str, mut visit: impl FnMut(&[Value])) -> io::Result<()> {
        loop {
            let response = self.response()?;
            match ending(&response, tag) {
                Some(result) => return result,
                None => visit(&parse(&response)),
            }
        }
    }

    /// The next response with its literals in place.
    pub fn response(&mut self) -> io::Result<Vec<u8>> {
        let mut whole = self.line()?;
        self.complete(&mut whole)?;
        Ok(whole)
    }

    /// Reads the rest of a response whose beginning ends with a line.
    pub fn complete(&mut self, whole: &mut Vec<u8>) -> io::Result<()> {
        let mut line = 0;
        while let Some(length) = literal_length(whole.get(line..).unwrap_or_default()) {
            if length.saturating_add(whole.len() as u64) > IMPORT_RESPONSE_BYTES_MAX as u64 {
                return Err(too_long());
            }
            self.stream.by_ref().take(length).read_to_end(whole)?;
            line = whole.len();
            whole.extend(self.line()?);
        }
        Ok(())
    }

    /// The next line with its end.
    pub fn line(&mut self) -> io::Result<Vec<u8>> {
        let mut line = Vec::new();
        self.stream.by_ref().take(IMPORT_RESPONSE_BYTES_MAX as u64).read_until(b'\n', &mut line)?;
        match line.last() {
            Some(b'\n') => Ok(line),
            Some(_) if line.len() == IMPORT_RESPONSE_BYTES_MAX => Err(too_long()),
            _ => Err(io::Error::new(io::ErrorKind::UnexpectedEof, "the server closed the connection")),
        }
    }
}

/// The result of a command, if this is its tagged response.
pub fn ending(response: &[u8], tag: &str) -> Option<io::Result<()>> {
    if response.get(..5).is_some_and(|start| start.eq_ignore_ascii_case(b"* BYE")) {
        return Some(Err(classify(response)));
    }
    let rest = response.strip_prefix(tag.as_bytes())?.strip_prefix(b" ")?;
    let is_ok = rest.get(..2).is_some_and(|status| status.eq_ignore_ascii_case(b"OK"));
    Some(if is_ok { Ok(()) } else { Err(classify(response)) })
}

fn too_long() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "the server's response exceeds the size limit")
}

/// A quoted string (RFC 9051 section 4.3).
pub fn quoted(text: &str) -> io::Result<String> {
    if text.contains(['\r', '\n', '\0']) {
        return Err(io::Error::other("a name or password contains a line break"));
    }
    Ok(format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\"")))
}
