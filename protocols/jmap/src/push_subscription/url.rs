//! The URL of a push subscription, parsed once for the check at its creation and for the request: two parsers that disagree
//! about the host would let a client choose one that was not checked.

use crate::limits::jmap::PUSH_URL_BYTES_MAX;
use std::fmt;
use std::net::Ipv6Addr;

const SCHEME: &str = "https://";
const PORT: u16 = 443;

/// An `https` URL in its parts (RFC 3986 section 3).
#[derive(Clone, PartialEq, Eq)]
pub struct PushUrl {
    /// A name in lower case, or an address without brackets.
    pub host: String,
    /// The port, given or not.
    pub port: u16,
    /// Path and query, as they are sent.
    pub target: String,
}

impl PushUrl {
    /// `None` for anything else than an absolute `https` URL without user information and fragment.
    pub fn parse(text: &str) -> Option<PushUrl> {
        let is_plain = |octet: u8| octet.is_ascii_graphic() && !b"\"<>\\^`{|}#".contains(&octet);
        if text.len() > PUSH_URL_BYTES_MAX || !text.bytes().all(is_plain) {
            return None;
        }
        let rest = text.strip_prefix(SCHEME)?;
        let (authority, target) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let (host, port) = match authority.strip_prefix('[') {
            Some(literal) => {
                let (address, port) = literal.split_once(']')?;
                (address.parse::<Ipv6Addr>().ok()?.to_string(), port)
            }
            None => {
                let (host, port) = authority.split_at(authority.find(':').unwrap_or(authority.len()));
                let is_named = |octet: u8| octet.is_ascii_alphanumeric() || b"-._".contains(&octet);
                let is_name = !host.is_empty() && host.len() <= 253 && host.bytes().all(is_named);
                (is_name.then(|| host.to_ascii_lowercase())?, port)
            }
        };
        let port = match port.strip_prefix(':') {
            // `+1` is a number for Rust and no port.
            Some(digits) if digits.bytes().all(|octet| octet.is_ascii_digit()) => digits.parse().ok()?,
            None if port.is_empty() => PORT,
            _ => return None,
        };
        let target = if target.starts_with('/') { target.to_owned() } else { format!("/{target}") };
        (port != 0).then_some(PushUrl { host, port, target })
    }

    /// Host and port as in the header field `Host` (RFC 9110 section 7.2).
    pub fn authority(&self) -> String {
        let host = if self.host.contains(':') { format!("[{}]", self.host) } else { self.host.clone() };
        if self.port == PORT { host } else { format!("{host}:{}", self.port) }
    }

    /// Its origin (RFC 6454 section 6.1).
    pub fn origin(&self) -> String {
        format!("{SCHEME}{}", self.authority())
    }
}

/// The path is a secret of the device: who knows it can send messages to it.
impl fmt::Debug for PushUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}/…", self.origin())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(text: &str) -> Option<(String, u16, String)> {
        PushUrl::parse(text).map(|url| (url.host, url.port, url.target))
    }

    #[test]
    fn push_urls_are_split_into_their_parts() {
        let expect = |host: &str, port, target: &str| Some((host.to_owned(), port, target.to_owned()));
        assert_eq!(parts("https://Push.Example.net/a/b?c=d"), expect("push.example.net", 443, "/a/b?c=d"));
        assert_eq!(parts("https://push.example.net?x@y"), expect("push.example.net", 443, "/?x@y"));
        assert_eq!(parts("https://192.0.2.1:8443"), expect("192.0.2.1", 8443, "/"));
        assert_eq!(parts("https://[2001:DB8::0:1]:8443/"), expect("2001:db8::1", 8443, "/"));
        assert_eq!(PushUrl::parse("https://[2001:db8::1]:444/s").unwrap().origin(), "https://[2001:db8::1]:444");
        assert_eq!(format!("{:?}", PushUrl::parse("https://a:443/secret").unwrap()), "https://a/…");
    }

    #[test]
    fn other_texts_are_no_push_urls() {
        for text in [
            "http://a/",
            "HTTPS://a/",
            "https:///a",
            "https://",
            "https://a@b/",
            "https://a:b@c/",
            "https://a:0/",
            "https://a:/",
            "https://a:+1/",
            "https://a:65536/",
            "https://a/#b",
            "https://a b/",
            "https://a/\r\nX: y",
            "https://é/",
            "https://[::1",
            "https://[fe80::1%25eth0]/",
            "https://a\\@b/",
            "https://[::1]x/",
            "https://%61/",
        ] {
            assert_eq!(parts(text), None, "{text}");
        }
        assert_eq!(parts(&format!("https://a/{}", "x".repeat(PUSH_URL_BYTES_MAX))), None);
    }
}
