//! Parsers of single values, the same for flags, environment and file. Errors say what is expected.

use super::suggest;
use crate::limits::GREETING_DELAY_SECONDS_MAX;
use ipnet::IpNet;
use mail::directory::{local_domain, normalise_domain, normalise_new_address};
use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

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

/// An invitation: a secret, so it is never shown.
#[derive(Clone, PartialEq, Eq)]
pub struct Token(pub String);

impl fmt::Debug for Token {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Token")
    }
}

/// A DNS list of unwanted hosts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockList {
    /// Its zone.
    pub zone: String,
    /// What it counts against a host; `None` refuses it.
    pub points: Option<u32>,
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

pub(super) fn number(text: &str) -> Result<u32, String> {
    text.parse().map_err(|_| "expected a whole number".to_owned())
}

pub(super) fn name(text: &str) -> Result<String, String> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_' || c == '.';
    if text.is_empty() || text.len() > 63 || !text.chars().all(allowed) {
        return Err("expected a name of up to 63 letters, digits, '-', '_' and '.'".to_owned());
    }
    Ok(text.to_owned())
}

pub(super) fn hostname(text: &str) -> Result<String, String> {
    // Greetings are ASCII (RFC 5321 section 4.1.1.1), so a Unicode name is said in A-label form.
    let expected = || "expected a host name such as mail.example.org".to_owned();
    let ascii = idna::domain_to_ascii(text).map_err(|_| expected())?;
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'.';
    let valid = !ascii.is_empty() && ascii.len() <= 253 && ascii.bytes().all(allowed) && !ascii.starts_with('.');
    if valid { Ok(ascii.trim_end_matches('.').to_owned()) } else { Err(expected()) }
}

/// A dot at the end is that of the root (RFC 1034 section 3.1); earlier releases took it.
pub(super) fn domain(text: &str) -> Result<String, String> {
    normalise_domain(text).map_err(|error| format!("{error}; expected a domain such as example.org"))
}

/// A domain that is to become local.
pub(super) fn new_domain(text: &str) -> Result<String, String> {
    local_domain(text).map_err(|error| format!("{error}; expected a domain such as example.org"))
}

pub(super) fn mail_address(text: &str) -> Result<String, String> {
    normalise_new_address(text).map_err(|error| format!("{error}; expected an address such as reports@example.org"))
}

pub(super) fn address(text: &str) -> Result<IpAddr, String> {
    let bare = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')).unwrap_or(text);
    bare.parse().map_err(|_| "expected an IP address such as 192.0.2.1 or ::".to_owned())
}

pub(super) fn socket_address(text: &str) -> Result<SocketAddr, String> {
    text.parse().map_err(|_| "expected an address and port such as 192.0.2.1:1234 or [2001:db8::1]:1234".to_owned())
}

/// A network, or one address as the network of itself.
pub(super) fn network(text: &str) -> Result<IpNet, String> {
    let network = text.parse().or_else(|_| address(text).map(IpNet::from));
    network.map_err(|_| "expected a network or address such as 10.0.0.0/8 or 192.0.2.1".to_owned())
}

pub(super) fn host_port(text: &str) -> Result<HostPort, String> {
    let expected = || "expected HOST:PORT".to_owned();
    if let Ok(address) = text.parse::<SocketAddr>() {
        return Ok(HostPort { host: address.ip().to_string(), port: address.port() });
    }
    let (host, port) = text.rsplit_once(':').ok_or_else(expected)?;
    let port = port.parse().ok().filter(|port| *port != 0).ok_or_else(expected)?;
    Ok(HostPort { host: hostname(host).map_err(|_| expected())?, port })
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
    offset.ok_or_else(|| format!("expected a number from 0 to {}", u16::MAX - 7025))
}

pub(super) fn seconds(text: &str) -> Result<u64, String> {
    let seconds = text.parse().ok().filter(|seconds| (1..=86_400).contains(seconds));
    seconds.ok_or_else(|| "expected a number of seconds from 1 to 86400".to_owned())
}

/// A number with a unit.
pub(super) fn duration(text: &str) -> Result<Duration, String> {
    let units = [("s", 1), ("m", 60), ("h", 3_600), ("d", 86_400)];
    let seconds = units.iter().find_map(|(unit, seconds)| {
        let number: u64 = text.strip_suffix(unit)?.parse().ok()?;
        number.checked_mul(*seconds)
    });
    let seconds = seconds.filter(|seconds| (1..=30 * 86_400).contains(seconds));
    seconds.map(Duration::from_secs).ok_or_else(|| "expected a duration such as 90m, 36h or 5d, up to 30d".to_owned())
}

pub(super) fn duration_or_never(text: &str) -> Result<Duration, String> {
    if text == "never" { Ok(Duration::MAX) } else { duration(text) }
}

pub(super) fn scrub_interval(text: &str) -> Result<Duration, String> {
    let interval = if text == "never" { Some(Duration::MAX) } else { humantime::parse_duration(text).ok() };
    let interval = interval.filter(|interval| interval.as_secs() > 0);
    interval.ok_or_else(|| "expected a duration such as 7d or 90d, or \"never\"".to_owned())
}

pub(super) fn points(text: &str) -> Result<u32, String> {
    let points = text.parse().ok().filter(|points| (1..=100).contains(points));
    points.ok_or_else(|| "expected a score from 1 to 100".to_owned())
}

pub(super) fn key_days(text: &str) -> Result<Duration, String> {
    let days = text.parse().ok().filter(|days| (7..=3_650).contains(days));
    let age = days.map(|days: u64| Duration::from_secs(days * 86_400));
    age.ok_or_else(|| "expected a number of days from 7 to 3650".to_owned())
}

pub(super) fn block_list(text: &str) -> Result<BlockList, String> {
    let (zone, counted) = text.split_once('=').map_or((text, None), |(zone, counted)| (zone, Some(counted)));
    Ok(BlockList { zone: hostname(zone)?, points: counted.map(points).transpose()? })
}

pub(super) fn greeting_delay(text: &str) -> Result<u64, String> {
    let seconds = text.parse().ok().filter(|seconds| *seconds <= GREETING_DELAY_SECONDS_MAX);
    seconds.ok_or_else(|| format!("expected a number of seconds from 0 to {GREETING_DELAY_SECONDS_MAX}"))
}

pub(super) fn megabytes(text: &str) -> Result<u64, String> {
    let megabytes = text.parse().ok().filter(|megabytes| (1..=100_000).contains(megabytes));
    megabytes.ok_or_else(|| "expected a number of megabytes from 1 to 100000".to_owned())
}

pub(super) fn cache_megabytes(text: &str) -> Result<u64, String> {
    let megabytes = text.parse().ok().filter(|megabytes| (8..=65_536).contains(megabytes));
    megabytes.ok_or_else(|| "expected a number of megabytes from 8 to 65536".to_owned())
}

pub(super) fn log_format(text: &str) -> Result<LogFormat, String> {
    match text {
        "text" => Ok(LogFormat::Text),
        "json" => Ok(LogFormat::Json),
        _ => Err(format!("expected text or json{}", suggest::did_you_mean(text, &["text", "json"]))),
    }
}

pub(super) fn boolean(text: &str) -> Result<bool, String> {
    text.parse().map_err(|_| "expected true or false".to_owned())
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
        assert_eq!(network("[::1]").map(|net| net.to_string()).as_deref(), Ok("::1/128"));
        assert_eq!(domain("Example.ORG.").as_deref(), Ok("example.org"));
        assert_eq!(
            [duration("90m"), duration("36h")],
            [5_400, 129_600].map(|seconds| Ok(Duration::from_secs(seconds)))
        );
        assert_eq!(duration_or_never("never"), Ok(Duration::MAX));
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
        assert!(mail_address("reports").is_err() && mail_address("Reports@example.org").is_ok());
        assert!(hostname("").is_err());
        assert!(seconds("0").is_err());
        assert!(["", "5", "0d", "31d", "-1h", "5 d"].iter().all(|text| duration(text).is_err()));
        assert!(block_list("list.test=0").is_err() && block_list("=3").is_err() && block_list("list.test=3").is_ok());
        assert!(log_format("jsn").unwrap_err().contains("\"json\""));
    }
}
