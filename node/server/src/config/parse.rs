//! Parsers of single values, the same for flags, environment and file. Errors say what is expected.

pub use mail_core::settings::parse::{HostPort, address, boolean, host_port, hostname, mail_address, network, zone};

use super::suggest;
use mail_core::directory::{local_domain, normalise_domain};
use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

/// An invitation: a secret, so it is never shown.
#[derive(Clone, PartialEq, Eq)]
pub struct Token(pub String);

impl fmt::Debug for Token {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Token")
    }
}

/// How log lines look.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LogFormat {
    /// For people.
    #[default]
    Text,
    /// One JSON object per line.
    Json,
}

pub(super) fn name(text: &str) -> Result<String, String> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_' || c == '.';
    if text.is_empty() || text.len() > 63 || !text.chars().all(allowed) {
        return Err("expected a name of up to 63 letters, digits, '-', '_' and '.'".to_owned());
    }
    Ok(text.to_owned())
}

/// A dot at the end is that of the root (RFC 1034 section 3.1); earlier releases took it.
pub(super) fn domain(text: &str) -> Result<String, String> {
    normalise_domain(text).map_err(|error| format!("{error}; expected a domain such as example.org"))
}

/// A domain that is to become local.
pub(super) fn new_domain(text: &str) -> Result<String, String> {
    local_domain(text).map_err(|error| format!("{error}; expected a domain such as example.org"))
}

pub(super) fn socket_address(text: &str) -> Result<SocketAddr, String> {
    text.parse().map_err(|_| "expected an address and port such as 192.0.2.1:1234 or [2001:db8::1]:1234".to_owned())
}

/// A host, and the file with the login for it.
pub(super) fn host_login(text: &str) -> Result<(HostPort, PathBuf), String> {
    match text.split_once('=') {
        Some((host, file)) if !file.is_empty() => Ok((host_port(host)?, PathBuf::from(file))),
        _ => Err("expected HOST:PORT=FILE".to_owned()),
    }
}

/// What a token looks like is the cluster's business; this finds a word that is none.
pub(super) fn token(text: &str) -> Result<Token, String> {
    let text = text.trim();
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_');
    if text.is_empty() || text.len() > 512 || !text.bytes().all(plain) {
        return Err("expected a token from `mailnode token create`".to_owned());
    }
    Ok(Token(text.to_owned()))
}

/// A user, and a group behind a colon, each a name or a number.
pub(super) fn user(text: &str) -> Result<String, String> {
    let plain =
        |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_graphic() && !b":/,".contains(&byte));
    let (user, group) = text.split_once(':').map_or((text, None), |(user, group)| (user, Some(group)));
    match plain(user) && group.is_none_or(plain) {
        true => Ok(text.to_owned()),
        false => Err("expected a user such as mailnode, mailnode:mail or 999:999".to_owned()),
    }
}

pub(super) fn port_offset(text: &str) -> Result<u16, String> {
    // The highest standard port is 7025; its sum must still be a port.
    let offset = text.parse().ok().filter(|offset| *offset <= u16::MAX - 7025);
    offset.ok_or_else(|| format!("expected a whole number from 0 to {}", u16::MAX - 7025))
}

pub(super) fn scrub_interval(text: &str) -> Result<Duration, String> {
    let interval = if text == "never" { Some(Duration::MAX) } else { mail_core::units::duration(text) };
    let interval = interval.filter(|interval| interval.as_secs() > 0);
    interval.ok_or_else(|| "expected a duration such as 7d or 90d, or \"never\"".to_owned())
}

pub(super) fn megabytes(text: &str) -> Result<u64, String> {
    let megabytes = text.parse().ok().filter(|megabytes| (1..=100_000).contains(megabytes));
    megabytes.ok_or_else(|| "expected a whole number of megabytes from 1 to 100000".to_owned())
}

pub(super) fn cache_megabytes(text: &str) -> Result<u64, String> {
    let megabytes = text.parse().ok().filter(|megabytes| (8..=65_536).contains(megabytes));
    megabytes.ok_or_else(|| "expected a whole number of megabytes from 8 to 65536".to_owned())
}

pub(super) fn log_format(text: &str) -> Result<LogFormat, String> {
    match text {
        "text" => Ok(LogFormat::Text),
        "json" => Ok(LogFormat::Json),
        _ => Err(format!("expected text or json{}", suggest::did_you_mean(text, &["text", "json"]))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_taken_in_every_usual_form() {
        assert_eq!(host_port("[2001:db8::1]:25").unwrap().to_string(), "[2001:db8::1]:25");
        assert_eq!(host_port("relay:2525").unwrap(), HostPort { host: "relay".into(), port: 2525 });
        assert_eq!(hostname("mail.bücher.example").as_deref(), Ok("mail.xn--bcher-kva.example"));
        assert_eq!(address("[::1]"), "::1".parse().map_err(|_| String::new()));
        assert_eq!(network("10.0.0.0/8").map(|net| net.to_string()).as_deref(), Ok("10.0.0.0/8"));
        assert_eq!(network("192.168.010.0/24"), network("192.168.10.0/24"));
        assert_eq!(network("[::1]").map(|net| net.to_string()).as_deref(), Ok("::1/128"));
        assert_eq!(domain("Example.ORG.").as_deref(), Ok("example.org"));
    }

    #[test]
    fn wrong_values_are_refused() {
        assert!(user("a:b").is_ok() && user("a:").is_err() && user("a b").is_err() && user("").is_err());
        assert!(host_port("relay").is_err());
        assert!(host_port("relay:0").is_err());
        assert!(host_port(":25").is_err());
        assert!(
            host_login("relay:25").is_err() && host_login("relay:25=").is_err() && host_login("relay:25=/f").is_ok()
        );
        assert!(network("10.0.0.0/33").is_err());
        assert!(port_offset("60000").is_err());
        assert!(token("").is_err() && token("a b").is_err() && token("MN1.00.11.22\n").is_ok());
        assert!(name("a b").is_err());
        assert!(log_format("jsn").unwrap_err().contains("\"json\""));
    }
}
