//! Where mail programs connect. It is the same for every address, so it does not reveal which accounts exist.

use serde::Serialize;

/// The services for users.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Servers {
    /// A valid host name, which needs no escaping.
    pub host: String,
    /// Within a protocol, implicit TLS comes first (RFC 8314 section 3).
    pub ports: Vec<Port>,
    /// The origin of webmail, JMAP and DAV, such as `https://mail.example.org`.
    pub https: Option<String>,
}

/// A running listener.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Port {
    /// `imap`, `pop3` or `smtp`.
    pub protocol: &'static str,
    /// The TCP port.
    pub number: u16,
    /// Otherwise TLS is implicit.
    pub starttls: bool,
}

impl Servers {
    /// The best port for reading mail: POP3 only if IMAP is off.
    pub fn incoming(&self) -> Option<Port> {
        self.preferred("imap").or_else(|| self.preferred("pop3"))
    }

    /// The port of [`Servers::https`].
    pub fn https_port(&self) -> Option<u16> {
        let port = self.https.as_ref()?.rsplit_once(':').and_then(|(_, port)| port.parse().ok());
        Some(port.unwrap_or(443))
    }

    /// The best port for a protocol.
    pub fn preferred(&self, protocol: &str) -> Option<Port> {
        self.ports.iter().copied().find(|port| port.protocol == protocol)
    }
}
