//! The host name and ports that users are given: by autoconfig, autodiscover, profiles, SRV records and links.

use super::autoconfig::port;
use crate::context::Services;
use mail_api::admin::ListenerItem;
use mail_api::servers::{Port, Servers};

/// Listener, protocol, and whether it uses STARTTLS, in the order of preference.
const LISTENERS: [(&str, &str, bool); 6] = [
    ("imaps", "imap", false),
    ("imap", "imap", true),
    ("pop3s", "pop3", false),
    ("pop3", "pop3", true),
    ("submissions", "smtp", false),
    ("submission", "smtp", true),
];

/// The name that leads to any node, if the cluster has one.
pub fn public_hostname(services: &Services) -> Option<String> {
    services.settings.current().public_hostname.clone()
}

/// By the settings in force now.
pub fn of(services: &Services, listeners: &[ListenerItem]) -> Servers {
    at(public_hostname(services).unwrap_or_else(|| services.config.hostname.clone()), listeners)
}

/// The beginning of a link to the HTTPS port.
pub fn origin(host: &str, port: u16) -> String {
    if port == 443 { format!("https://{host}") } else { format!("https://{host}:{port}") }
}

pub(super) fn at(host: String, listeners: &[ListenerItem]) -> Servers {
    let running =
        |(listener, protocol, starttls)| Some(Port { protocol, number: port(listeners, listener)?, starttls });
    let https = port(listeners, "https").map(|port| origin(&host, port));
    Servers { host, ports: LISTENERS.into_iter().filter_map(running).collect(), https }
}
