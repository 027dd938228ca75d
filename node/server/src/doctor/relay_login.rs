//! Tries the relays' logins, as a delivery would. A relay greets whatever the password is, so a typo would otherwise
//! show only when the first message waits.

use crate::config::Config;
use crate::dns::Dns;
use crate::http_client::authorities;
use crate::outbound::queue::connection::Connector;
use crate::outbound::queue::logins::Logins;
use crate::outbound::queue::probe::check_login;
use crate::outbound::queue::route::Router;
use crate::outbound::queue::sender::Sender;
use futures::future::join_all;
use mail_api::admin::{Finding, Severity};
use mail_core::directory::routing::{Relay, Routing};
use mail_flow::queue::NextHop;
use protocols_base::address::Address;
use std::sync::Arc;

const CHECK: &str = "relay-login";

/// One finding for each relay with a login, those of routes included, unless it cannot be reached.
pub(super) async fn check(config: &Config, dns: &Dns, routing: &Routing) -> Vec<Finding> {
    let mut relays: Vec<&Relay> = Vec::new();
    for relay in routing.relays().filter(|relay| relay.login.is_some()) {
        if !relays.contains(&relay) {
            relays.push(relay);
        }
    }
    if relays.is_empty() {
        return Vec::new();
    }

    let Some(sender) = sender(config, dns).await else { return Vec::new() };
    let checks = relays.into_iter().map(|relay| check_relay(&sender, relay, routing.relay() == Some(relay)));
    join_all(checks).await.into_iter().flatten().collect()
}

async fn sender(config: &Config, dns: &Dns) -> Option<Sender> {
    let authorities = Arc::new(tokio::task::spawn_blocking(authorities).await.ok()?);
    Some(Sender {
        router: Router::new(dns.clone(), &config.hostname, 0).coming_from(&config.source_addresses),
        connector: Connector::new(&[], authorities.clone()).ok()?.coming_from(&config.source_addresses),
        logins: Logins::new(dns.clone(), authorities).ok()?,
        hostname: config.hostname.clone(),
        hosts: Default::default(),
        shares: Default::default(),
        idle: Default::default(),
        policies: None,
        counts: None,
        streaks: Default::default(),
    })
}

async fn check_relay(sender: &Sender, relay: &Relay, is_default: bool) -> Option<Finding> {
    let recipient = Address::from_parts("postmaster", &sender.hostname).ok()?;
    let only_relay = Routing::new(Vec::new(), Some(relay.clone()), None);
    let hop = NextHop::new(&only_relay, None, &recipient, false).ok()?;

    let setting = if is_default { "relay" } else { "route" };
    let remedy = format!("correct the setting {setting}-login, or {setting}");
    Some(match check_login(sender, &hop, &recipient).await? {
        Ok(()) => Finding::ok(CHECK, format!("the relay {relay} accepts the login")),
        Err(reply) => Severity::Problem.finding(CHECK, reply.text(), &remedy),
    })
}
