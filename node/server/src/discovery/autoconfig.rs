//! The settings that mail programs fetch from `autoconfig.DOMAIN` (draft-ietf-mailmaint-autoconfig). They are the same for
//! every address, so they do not reveal which accounts exist.

use mail_api::admin::ListenerItem;
use mail_api::dav::ROOT;
use mail_api::servers::{Port, Servers};
use std::net::SocketAddr;

/// The XML document for a node. A valid host name needs no escaping; programs fill in the words between percent signs.
pub fn document(servers: &Servers) -> String {
    let hostname = &servers.host;
    let server = |&Port { protocol, number: port, starttls }: &Port| {
        let element = if protocol == "smtp" { "outgoingServer" } else { "incomingServer" };
        let encryption = if starttls { "STARTTLS" } else { "SSL" };
        format!(
            r#"    <{element} type="{protocol}">
      <hostname>{hostname}</hostname>
      <port>{port}</port>
      <socketType>{encryption}</socketType>
      <username>%EMAILADDRESS%</username>
      <authentication>password-cleartext</authentication>
    </{element}>
"#
        )
    };
    let dav = servers.https.as_deref().map(dav_servers).unwrap_or_default();
    let servers: String = servers.ports.iter().map(server).collect();
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<clientConfig version="1.1">
  <emailProvider id="{hostname}">
    <domain>{hostname}</domain>
    <displayName>{hostname}</displayName>
{servers}  </emailProvider>
{dav}</clientConfig>
"#
    )
}

fn dav_servers(origin: &str) -> String {
    let server = |(element, protocol): (&str, &str)| {
        format!(
            r#"  <{element} type="{protocol}">
    <username>%EMAILADDRESS%</username>
    <authentication>http-basic</authentication>
    <serverURL>{origin}{ROOT}</serverURL>
  </{element}>
"#
        )
    };
    [("addressBook", "carddav"), ("calendar", "caldav")].map(server).concat()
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
        let text = document(&crate::discovery::servers::at("mail.example.org".into(), &listeners));
        let ports: Vec<_> =
            text.lines().filter_map(|line| line.trim().strip_prefix("<port>")?.strip_suffix("</port>")).collect();
        assert_eq!(ports, ["10993", "143", "587"]);
        assert!(!text.contains("serverURL"), "{text}");
    }
}
