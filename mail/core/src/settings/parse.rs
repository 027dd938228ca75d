//! Parsers of single values, the same for commands, flags, environment and files. Errors say what is expected.

pub use crate::host_port::{HostPort, host_port, hostname};
pub use model::directory::zones::parse_name as zone;

use super::AlertTo;
use crate::directory::routing::OauthClient;
use crate::directory::{local_domain, normalise_new_address};
use crate::limits::MESSAGE_BYTES_MAX;
use crate::limits::settings::{GREETING_DELAY_SECONDS_MAX, MESSAGE_BYTES_MIN};
use crate::limits::undelete::RETENTION_SECONDS_MAX;
use crate::units;
use ipnet::IpNet;
use model::mailbox::name;
use model::mailbox::row::SpecialUse;
use protocols_base::retention::{Selector, may_expire};
use protocols_base::sasl::Password;
use protocols_sieve::limits::sieve::REDIRECTS_MAX;
use std::net::IpAddr;
use std::time::Duration;

/// A user name and its password, which is the secret of the OAuth client if there is one.
pub type Login = ((String, Password), Option<OauthClient>);

pub(super) fn number(text: &str) -> Result<u32, String> {
    text.parse().map_err(|_| "expected a whole number".to_owned())
}

pub(super) fn redirects(text: &str) -> Result<usize, String> {
    let count = text.parse::<usize>().ok().filter(|count| *count <= REDIRECTS_MAX);
    count.ok_or_else(|| format!("expected a whole number from 0 to {REDIRECTS_MAX}"))
}

/// `true` or `false`.
pub fn boolean(text: &str) -> Result<bool, String> {
    text.parse().map_err(|_| "expected true or false".to_owned())
}

/// An address, normalised.
pub fn mail_address(text: &str) -> Result<String, String> {
    normalise_new_address(text).map_err(|error| format!("{error}; expected an address such as reports@example.org"))
}

pub(super) fn seconds(text: &str) -> Result<u64, String> {
    let seconds = text.parse().ok().filter(|seconds| (1..=86_400).contains(seconds));
    seconds.ok_or_else(|| "expected a whole number of seconds from 1 to 86400".to_owned())
}

/// A number with a unit.
pub(super) fn duration(text: &str) -> Result<Duration, String> {
    let seconds = units::seconds(text).filter(|seconds| (1..=30 * 86_400).contains(seconds));
    seconds.map(Duration::from_secs).ok_or_else(|| "expected a duration such as 90m, 36h or 5d, up to 30d".to_owned())
}

pub(super) fn duration_or_never(text: &str) -> Result<Duration, String> {
    if text == "never" { Ok(Duration::MAX) } else { duration(text) }
}

pub(super) fn points(text: &str) -> Result<u32, String> {
    let points = text.parse().ok().filter(|points| (1..=100).contains(points));
    points.ok_or_else(|| "expected a whole number of points from 1 to 100".to_owned())
}

pub(super) fn key_days(text: &str) -> Result<Duration, String> {
    let days = text.parse().ok().filter(|days| (7..=3_650).contains(days));
    let age = days.map(|days: u64| Duration::from_secs(days * 86_400));
    age.ok_or_else(|| "expected a whole number of days from 7 to 3650".to_owned())
}

pub(super) fn greeting_delay(text: &str) -> Result<u64, String> {
    let seconds = text.parse().ok().filter(|seconds| *seconds <= GREETING_DELAY_SECONDS_MAX);
    seconds.ok_or_else(|| format!("expected a whole number of seconds from 0 to {GREETING_DELAY_SECONDS_MAX}"))
}

/// A zone without the secret key of a subscription, with which it may begin.
pub fn public_zone(zone: &str) -> &str {
    const KEY_CHARACTERS_MIN: usize = 20;
    let key = zone.split(':').next().unwrap_or(zone).split('.').position(|label| label.len() >= KEY_CHARACTERS_MIN);
    key.and_then(|place| zone.splitn(place + 2, '.').last()).unwrap_or(zone)
}

/// In seconds.
pub fn retention(text: &str) -> Result<u64, String> {
    let seconds = units::seconds(text).filter(|seconds| *seconds <= RETENTION_SECONDS_MAX);
    seconds.ok_or_else(|| "expected a duration such as 36h or 30d, up to ten years, or 0".to_owned())
}

/// Adds a special use or a folder's name, with its seconds, to the items before it.
pub(super) fn folder_retention(all: &mut Vec<(Selector, u64)>, text: &str) -> Result<(), String> {
    let (folder, time) = text.rsplit_once('=').ok_or("expected FOLDER=TIME, such as \\Trash=30d or Newsletters=90d")?;
    let selector = match folder.strip_prefix('\\').map(SpecialUse::named) {
        Some(Some(role)) if may_expire(Some(role)) => Selector::Role(role),
        Some(Some(_)) => return Err("mail never expires in a folder with this special use".to_owned()),
        Some(None) => return Err("expected a special use such as \\Trash, \\Junk or \\Sent".to_owned()),
        None => Selector::Name(name::canonical(folder).ok_or("expected the full name of a folder")?),
    };
    let seconds = retention(time).ok().filter(|seconds| *seconds > 0);
    let seconds = seconds.ok_or("expected a duration such as 36h or 30d, up to ten years")?;
    if all.iter().any(|(other, _)| *other == selector) {
        return Err("expected one item for each folder".to_owned());
    }
    all.push((selector, seconds));
    Ok(())
}

pub(super) fn message_size(text: &str) -> Result<u64, String> {
    let (least, most) = (MESSAGE_BYTES_MIN, MESSAGE_BYTES_MAX);
    let expected =
        || format!("expected a size such as 25M, without a fraction, from {}K to {}M", least >> 10, most >> 20);
    units::bytes(text).filter(|bytes| (least..=most).contains(bytes)).ok_or_else(expected)
}

pub(super) fn from_check(text: &str) -> Result<(), String> {
    matches!(text, "enforce" | "sender" | "log")
        .then_some(())
        .ok_or_else(|| "expected enforce, sender or log".to_owned())
}

pub(super) fn login(text: &str) -> Result<Login, String> {
    match text.split('\n').collect::<Vec<_>>()[..] {
        [user, password, ref oauth @ ..] if !user.is_empty() && !password.is_empty() && oauth.len() <= 1 => {
            let oauth = oauth.first().map(|line| line.parse()).transpose()?;
            Ok(((user.to_owned(), Password::new(password.to_owned())), oauth))
        }
        _ => Err("expected two lines, user name and password".to_owned()),
    }
}

pub(super) fn host_login(text: &str) -> Result<(HostPort, Login), String> {
    let (host, lines) = text.split_once('=').ok_or("expected HOST:PORT= and a login")?;
    Ok((host_port(host)?, login(lines)?))
}

/// A name that a certificate and an SRV record can have.
pub(super) fn public_hostname(text: &str) -> Result<String, String> {
    let name = hostname(text)?;
    let is_valid = name.parse::<IpAddr>().is_err() && idna::domain_to_ascii_strict(&name).is_ok();
    is_valid.then_some(name).ok_or_else(|| "expected a host name such as mail.example.org".to_owned())
}

/// Several addresses, or one with a name, would pass for one with an odd local part.
pub(super) fn plain_address(text: &str) -> Result<String, String> {
    if text.contains(|letter: char| letter.is_whitespace() || ",;<>".contains(letter)) {
        return Err("expected one plain address such as ops@example.org".to_owned());
    }
    mail_address(text)
}

/// Adds an item to those before it.
pub(super) fn alert_to(all: &mut AlertTo, text: &str) -> Result<(), String> {
    let address = (text != "none").then(|| plain_address(text)).transpose()?;
    match (&mut *all, address) {
        (AlertTo::Administrators, address) => *all = AlertTo::Addresses(Vec::from_iter(address)),
        (AlertTo::Addresses(others), Some(address)) if !others.is_empty() => others.push(address),
        _ => return Err("expected either addresses or none".to_owned()),
    }
    Ok(())
}

/// An IP address, with or without brackets.
///
/// # Errors
/// What is expected.
pub fn address(text: &str) -> Result<IpAddr, String> {
    let bare = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')).unwrap_or(text);
    bare.parse().map_err(|_| "expected an IP address such as 192.0.2.1 or ::".to_owned())
}

/// A network, or a single address.
///
/// # Errors
/// What is expected.
pub fn network(text: &str) -> Result<IpNet, String> {
    let network = text.parse().ok().or_else(|| padded_network(text)).map_or_else(|| address(text).map(IpNet::from), Ok);
    network.map_err(|_| "expected a network or address such as 10.0.0.0/8 or 192.0.2.1".to_owned())
}

/// `192.168.001.0/24`, which stored settings may hold. Its numbers are decimal.
fn padded_network(text: &str) -> Option<IpNet> {
    let (address, length) = text.split_once('/')?;
    let octets: Vec<u8> = address.split('.').map(|octet| octet.parse().ok()).collect::<Option<_>>()?;
    IpNet::new(<[u8; 4]>::try_from(octets).ok()?.into(), length.parse().ok()?).ok()
}

pub(super) fn domain(text: &str) -> Result<String, String> {
    local_domain(text).map_err(|error| error.to_string())
}

pub(super) fn gateway_network(text: &str) -> Result<IpNet, String> {
    let network = network(text)?;
    if network.prefix_len() == 0 { Err("this would let every host forge any sender".to_owned()) } else { Ok(network) }
}

/// Trusting every host would make an open relay.
pub(super) fn trusted_network(text: &str) -> Result<IpNet, String> {
    let network = network(text)?;
    if network.prefix_len() == 0 { Err("this would make an open relay".to_owned()) } else { Ok(network) }
}

/// Adds a Unix user's name or number, `%` and a group, or `none`, to the items before it.
pub(super) fn sendmail_user(all: &mut Vec<String>, text: &str) -> Result<(), String> {
    let name = text.strip_prefix('%').unwrap_or(text);
    if name.is_empty() || name.contains(|letter: char| letter.is_whitespace() || ",:".contains(letter)) {
        return Err("expected a user name, a uid, %GROUP or none".to_owned());
    }
    if all.first().is_some_and(|first| first == "none" || text == "none") {
        return Err("expected either users or none".to_owned());
    }
    all.push(text.to_owned());
    Ok(())
}

pub(super) fn webhook(text: &str) -> Result<String, String> {
    let rest = text.strip_prefix("https://").or(text.strip_prefix("http://")).unwrap_or_default();
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let has_host = host_port(authority).or_else(|_| host_port(&format!("{authority}:443"))).is_ok();
    let is_valid = has_host && text.bytes().all(|byte| byte.is_ascii_graphic());
    let expected = "expected a URL such as https://hooks.example.org/token, without a user name";
    is_valid.then(|| text.to_owned()).ok_or_else(|| expected.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folder_retentions_name_a_special_use_or_a_folder_once() {
        let mut all = Vec::new();
        for item in ["\\trash=1d", "a=b=1h", "inbox=1s"] {
            folder_retention(&mut all, item).unwrap();
        }
        let named = |name: &str| Selector::Name(name.to_owned());
        assert_eq!(all, [(Selector::Role(SpecialUse::Trash), 86_400), (named("a=b"), 3600), (named("INBOX"), 1)]);
        for item in ["\\Trash=2d", "\\Drafts=1d", "\\Bin=1d", "News", "=1d", "News=0", "News=30", "News=11y"] {
            assert!(folder_retention(&mut all, item).is_err(), "{item}");
        }
    }

    #[test]
    fn values_are_parsed_or_refused() {
        assert_eq!(
            [duration("90m"), duration("36h")],
            [5_400, 129_600].map(|seconds| Ok(Duration::from_secs(seconds)))
        );
        assert_eq!(duration_or_never("never"), Ok(Duration::MAX));
        assert!(mail_address("reports").is_err() && mail_address("Reports@example.org").is_ok());
        assert!(hostname("").is_err());
        assert!(seconds("0").is_err());
        assert!(["", "5", "0d", "31d", "-1h", "5 x"].iter().all(|text| duration(text).is_err()));
        assert!(["25M", "25 MB", "25mib", "26214400"].iter().all(|text| message_size(text) == Ok(25 << 20)));
        assert_eq!(retention("4w").map(units::duration_text), Ok("28d".into()));
    }
}
