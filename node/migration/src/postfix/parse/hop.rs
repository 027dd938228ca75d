//! Postfix's next hops (transport(5), smtp(8)) as the hops of routes.

use std::net::IpAddr;

/// `HOST:PORT` of an SMTP next hop, and a remark that may be empty.
///
/// # Errors
/// Why a route cannot say it.
pub fn smtp(next_hop: &str) -> Result<(String, &'static str), String> {
    let (host, port, is_bracketed) = parts(next_hop)?;
    let address = joined(host, port.unwrap_or("25"));
    if is_bracketed || is_loopback(host) || host.parse::<IpAddr>().is_ok() {
        return Ok((address, ""));
    }
    // A name with a port is nearly always a host that has no MX records.
    if port.is_some() {
        return Ok((
            address,
            "mailnode connects to this host itself, and cannot look up its MX records as Postfix did",
        ));
    }
    Err(format!(
        "{host} without brackets means its MX hosts, which mailnode cannot look up for a next hop; \
         write the real host in brackets and run the import again"
    ))
}

/// `lmtp:HOST:PORT` or `lmtp:unix:/PATH`.
///
/// # Errors
/// Why a route cannot say it.
pub fn lmtp(next_hop: &str, queue_directory: &str) -> Result<String, String> {
    match next_hop.strip_prefix("unix:") {
        Some(path) if path.starts_with('/') => Ok(format!("lmtp:unix:{path}")),
        Some(path) => Ok(format!("lmtp:unix:{queue_directory}/{path}")),
        None => {
            let (host, port, _) = parts(next_hop.strip_prefix("inet:").unwrap_or(next_hop))?;
            Ok(format!("lmtp:{}", joined(host, port.unwrap_or("24"))))
        }
    }
}

pub fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

fn parts(next_hop: &str) -> Result<(&str, Option<&str>, bool), String> {
    if next_hop.is_empty() || next_hop.contains([',', ' ', '\t', '@']) {
        return Err("a route needs exactly one next hop, as HOST or [HOST]:PORT".to_owned());
    }
    Ok(match next_hop.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((host, port)) => {
            (host.trim_start_matches("ipv6:").trim_start_matches("IPv6:"), port.strip_prefix(':'), true)
        }
        None => next_hop.split_once(':').map_or((next_hop, None, false), |(host, port)| (host, Some(port), false)),
    })
}

fn joined(host: &str, service: &str) -> String {
    let port = match service {
        "smtp" => "25",
        "smtps" | "submissions" => "465",
        "submission" => "587",
        port => port,
    };
    let host = host.to_lowercase();
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hops_get_a_port_and_mx_lookups_are_named() {
        assert_eq!(smtp("[Relay.example]:submission"), Ok(("relay.example:587".to_owned(), "")));
        assert_eq!(smtp("[ipv6:2001:db8::1]"), Ok(("[2001:db8::1]:25".to_owned(), "")));
        assert!(smtp("relay.example:587").unwrap().1.contains("MX"));
        assert!(smtp("example.net").unwrap_err().contains("MX"));
        assert!(smtp("[a.example], [b.example]").is_err());
        assert_eq!(lmtp("inet:127.0.0.1:8024", "/q").unwrap(), "lmtp:127.0.0.1:8024");
        assert_eq!(lmtp("unix:private/list", "/q").unwrap(), "lmtp:unix:/q/private/list");
    }
}
