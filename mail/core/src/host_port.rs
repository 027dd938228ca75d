//! Host names, and host names with a port, as operators write them. Errors say what is expected.

use std::fmt;
use std::net::Ipv6Addr;

/// A host name or address with a port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostPort {
    /// A name, or an address without brackets.
    pub host: String,
    /// A port.
    pub port: u16,
}

impl fmt::Display for HostPort {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let HostPort { host, port } = self;
        if host.contains(':') { write!(out, "[{host}]:{port}") } else { write!(out, "{host}:{port}") }
    }
}

impl std::str::FromStr for HostPort {
    type Err = String;

    fn from_str(text: &str) -> Result<HostPort, String> {
        host_port(text)
    }
}

/// A host name, in A-labels.
pub fn hostname(text: &str) -> Result<String, String> {
    // Greetings are ASCII (RFC 5321 section 4.1.1.1), so a Unicode name is said in A-label form.
    let expected = || "expected a host name such as mail.example.org".to_owned();
    let ascii = idna::domain_to_ascii(text).map_err(|_| expected())?;
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'.';
    let valid = !ascii.is_empty() && ascii.len() <= 253 && ascii.bytes().all(allowed) && !ascii.starts_with('.');
    if valid { Ok(ascii.trim_end_matches('.').to_owned()) } else { Err(expected()) }
}

/// `HOST:PORT`, with an IPv6 address in brackets.
pub fn host_port(text: &str) -> Result<HostPort, String> {
    let expected = || "expected HOST:PORT".to_owned();
    let (host, port) = text.rsplit_once(':').ok_or_else(expected)?;
    let port = port.parse().ok().filter(|port| *port != 0).ok_or_else(expected)?;
    let bracketed = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')?.split('%').next());
    if let Some(address) = bracketed.and_then(|address| address.parse::<Ipv6Addr>().ok()) {
        return Ok(HostPort { host: address.to_string(), port });
    }
    Ok(HostPort { host: hostname(host).map_err(|_| expected())?, port })
}

/// As [`host_port`], also with brackets around a name. In Postfix's transport maps they say what is always true here:
/// that its MX records are not asked for.
pub fn relay_host(text: &str) -> Result<HostPort, String> {
    let name = text.strip_prefix('[').and_then(|rest| rest.split_once("]:")).filter(|(name, _)| !name.contains(':'));
    name.map_or_else(|| host_port(text), |(name, port)| host_port(&format!("{name}:{port}")))
}
