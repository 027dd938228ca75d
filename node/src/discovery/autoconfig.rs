//! The settings that mail programs fetch from `autoconfig.DOMAIN` (draft-ietf-mailmaint-autoconfig). They are the same for
//! every address, so they do not reveal which accounts exist.

use mail_api::admin::ListenerItem;
use std::net::SocketAddr;

/// Listener, element, protocol and encryption. Programs take the first that they support: implicit TLS comes first (RFC 8314
/// section 3).
const SERVERS: [[&str; 4]; 6] = [
    ["imaps", "incomingServer", "imap", "SSL"],
    ["imap", "incomingServer", "imap", "STARTTLS"],
    ["pop3s", "incomingServer", "pop3", "SSL"],
    ["pop3", "incomingServer", "pop3", "STARTTLS"],
    ["submissions", "outgoingServer", "smtp", "SSL"],
    ["submission", "outgoingServer", "smtp", "STARTTLS"],
];

/// The XML document for a node. A valid host name needs no escaping; programs fill in the words between percent signs.
pub fn document(hostname: &str, listeners: &[ListenerItem]) -> String {
    let server = |[listener, element, protocol, encryption]: [&str; 4]| {
        let port = port(listeners, listener)?;
        Some(format!(
            r#"    <{element} type="{protocol}">
      <hostname>{hostname}</hostname>
      <port>{port}</port>
      <socketType>{encryption}</socketType>
      <username>%EMAILADDRESS%</username>
      <authentication>password-cleartext</authentication>
    </{element}>
"#
        ))
    };
    let servers: String = SERVERS.into_iter().filter_map(server).collect();
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<clientConfig version="1.1">
  <emailProvider id="{hostname}">
    <domain>{hostname}</domain>
    <displayName>{hostname}</displayName>
{servers}  </emailProvider>
</clientConfig>
"#
    )
}

/// The port of the listener with this name, if it runs.
pub fn port(listeners: &[ListenerItem], name: &str) -> Option<u16> {
    let listener = listeners.iter().find(|listener| listener.name == name)?;
    listener.address.parse::<SocketAddr>().ok().map(|address| address.port())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_running_listeners_for_users_are_named_and_implicit_tls_comes_first() {
        let listeners = [("smtp", 25), ("submission", 587), ("imap", 143), ("imaps", 10993)].map(|(name, port)| {
            ListenerItem { name: name.into(), address: format!("[::]:{port}"), tls: String::new() }
        });
        let text = document("mail.example.org", &listeners);
        let ports: Vec<_> =
            text.lines().filter_map(|line| line.trim().strip_prefix("<port>")?.strip_suffix("</port>")).collect();
        assert_eq!(ports, ["10993", "143", "587"]);
    }
}
