//! Where a route sends mail.

use super::{OauthClient, Provider};
use crate::host_port::{HostPort, relay_host};
use crate::limits::settings::SOCKET_PATH_BYTES_MAX;
use protocols_base::sasl::Password;
use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

/// The next hop of a recipient.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Hop {
    /// A server that the operator has named.
    Host(Relay),
    /// The MX hosts of the recipient's domain.
    Mx,
    /// Nowhere, and nobody is told.
    Discard,
    /// Nowhere: the recipient is refused.
    Reject,
}

/// A server that takes mail instead of the MX hosts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Relay {
    /// Where it listens.
    pub address: Endpoint,
    /// Whether it speaks LMTP (RFC 2033) rather than SMTP.
    pub lmtp: bool,
    /// User name and password, when it wants them.
    pub login: Option<(String, Password)>,
    /// With it, the password is this client's secret, and the relay gets a token instead.
    pub oauth: Option<Box<OauthClient>>,
    /// The service that it belongs to, if its rules are known.
    pub provider: Option<&'static Provider>,
}

/// Where a relay listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Endpoint {
    /// Name or address, and port.
    Tcp(HostPort),
    /// A socket on the node that delivers.
    Unix(PathBuf),
}

/// A relay at this port speaks TLS from the first byte (RFC 8314 section 3.3).
const SUBMISSIONS_PORT: u16 = 465;

impl Relay {
    /// One without a password that speaks SMTP.
    pub fn new(address: HostPort) -> Relay {
        let provider = Provider::at(&address.host);
        Relay { provider, address: Endpoint::Tcp(address), lmtp: false, login: None, oauth: None }
    }

    /// Whether it sends mail for customers, as far as can be known.
    pub fn is_service(&self) -> bool {
        self.provider.is_some() || self.login.is_some()
    }

    /// Its port, if it speaks TLS from the first byte.
    pub fn implicit_tls_port(&self) -> Option<u16> {
        let Endpoint::Tcp(HostPort { port, .. }) = self.address else { return None };
        let of_provider = self.provider.map_or(&[][..], |provider| provider.implicit_tls_ports);
        (port == SUBMISSIONS_PORT || of_provider.contains(&port)).then_some(port)
    }

    /// Whether it listens at this host and port.
    pub fn is_at(&self, host: &HostPort) -> bool {
        matches!(&self.address, Endpoint::Tcp(own) if own == host)
    }
}

/// Normalises a relay in the form of a route's hop to its name in the queue.
///
/// # Errors
/// What is expected.
pub fn relay_name(text: &str) -> Result<String, String> {
    text.parse::<Relay>().map(|relay| relay.to_string())
}

impl FromStr for Hop {
    type Err = String;

    fn from_str(text: &str) -> Result<Hop, String> {
        match text {
            "mx" => Ok(Hop::Mx),
            "discard" => Ok(Hop::Discard),
            "reject" => Ok(Hop::Reject),
            _ => text.parse().map(Hop::Host),
        }
    }
}

impl FromStr for Relay {
    type Err = String;

    fn from_str(text: &str) -> Result<Relay, String> {
        // A host may be called lmtp, or unix.
        let bare = text.strip_prefix("lmtp:").filter(|rest| rest.contains(':'));
        let address = match bare.and_then(|rest| rest.strip_prefix("unix:")).filter(|path| path.starts_with('/')) {
            Some(path) if path.len() > SOCKET_PATH_BYTES_MAX || path.contains(char::is_control) => {
                return Err(format!("expected the path of a socket, of at most {SOCKET_PATH_BYTES_MAX} bytes"));
            }
            Some(path) => Endpoint::Unix(path.into()),
            None => Endpoint::Tcp(
                relay_host(bare.unwrap_or(text))
                    .map_err(|_| "expected HOST:PORT, lmtp:HOST:PORT or lmtp:unix:/PATH".to_owned())?,
            ),
        };
        Ok(match address {
            Endpoint::Tcp(address) if bare.is_none() => Relay::new(address),
            address => Relay { address, lmtp: true, login: None, oauth: None, provider: None },
        })
    }
}

impl fmt::Display for Hop {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Hop::Host(relay) => relay.fmt(out),
            Hop::Mx => out.write_str("mx"),
            Hop::Discard => out.write_str("discard"),
            Hop::Reject => out.write_str("reject"),
        }
    }
}

impl fmt::Display for Relay {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}", if self.lmtp { "lmtp:" } else { "" }, self.address)
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Endpoint::Tcp(host) => host.fmt(out),
            Endpoint::Unix(path) => write!(out, "unix:{}", path.display()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relays_are_named_as_the_queue_names_them() {
        assert_eq!(relay_name("[mx.example.net]:25").unwrap(), "mx.example.net:25");
        for name in ["lmtp:127.0.0.1:24", "lmtp:24", "lmtp:unix:24", "lmtp:unix:/run/lmtp", "[2001:db8::1]:25"] {
            assert_eq!(relay_name(name).unwrap(), name);
        }
        for text in ["mx:smtp", "mx", "unix:/run/lmtp", "lmtp:unix:lmtp", &format!("lmtp:unix:/{}", "x".repeat(107))] {
            assert!(relay_name(text).is_err(), "{text}");
        }
    }
}
