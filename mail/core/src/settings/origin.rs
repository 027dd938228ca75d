//! Parses an item of the setting `cors-origin`.

use super::parse::{HostPort, host_port};
use std::net::IpAddr;

/// The origin as a browser serialises it (RFC 6454 section 6.2): in lower case and A-labels, without a default port.
pub(super) fn parse(text: &str) -> Result<String, String> {
    let expected = || "expected an origin such as https://webmail.example.org, without a path or wildcard".to_owned();
    let (scheme, authority) = text.strip_suffix('/').unwrap_or(text).split_once("://").ok_or_else(expected)?;
    let scheme = scheme.to_ascii_lowercase();
    let default_port = match scheme.as_str() {
        "https" => ":443",
        "http" => ":80",
        _ => return Err(expected()),
    };
    let address = host_port(authority).or_else(|_| host_port(&format!("{authority}{default_port}")));
    let address = address.map_err(|_| expected())?;
    // Anyone on the path could replace such a page, and with it read the user's password.
    if scheme == "http" && !is_loopback(&address) {
        return Err("expected https://; http:// is allowed only for localhost".to_owned());
    }
    let authority = address.to_string();
    Ok(format!("{scheme}://{}", authority.strip_suffix(default_port).unwrap_or(&authority)))
}

fn is_loopback(HostPort { host, .. }: &HostPort) -> bool {
    host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn origins_are_normalised() {
        for (text, origin) in [
            ("HTTPS://Mail.Example.org:443/", "https://mail.example.org"),
            ("https://bücher.example:8443", "https://xn--bcher-kva.example:8443"),
            ("http://localhost:3000", "http://localhost:3000"),
            ("http://[0::1]", "http://[::1]"),
        ] {
            assert_eq!(parse(text).as_deref(), Ok(origin));
        }
    }

    #[test]
    fn patterns_urls_and_unencrypted_sites_are_rejected() {
        let hosts = ["", "*.a.test", "a.test/mail", "ann@a.test", "a.test:0"].map(|host| format!("https://{host}"));
        for text in hosts.iter().map(String::as_str).chain(["*", "null", "a.test", "http://a.test", "ftp://a.test"]) {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
