//! Starts what sends push messages to the clients of accounts, and what asks the servers that messages name.

use super::BootError;
use super::protocols::{not_started, resolver};
use crate::context::Services;
use crate::http_client::{Destinations, Foreign};
use crate::outbound::push::{HttpPush, PushKey};
use ipnet::IpNet;
use mail_access::jmap::push::Pusher;
use mail_core::runner::Scope;
use mail_logins::auth::ByProposal;
use mail_mailbox::Mailboxes;
use std::sync::Arc;

/// Pushes until the node stops. Gives the key that clients are told.
pub fn start(services: &Services, mailboxes: &Mailboxes) -> Result<PushKey, BootError> {
    let config = &services.config;
    let key = PushKey::new(services.directory.clone());
    let destinations = destinations(services, &config.push_networks)?;
    let service = HttpPush::new(destinations, key.clone(), &config.hostname, services.clock.clone());
    let service = Arc::new(service.map_err(not_started)?);
    let pusher = Pusher::new(mailboxes.clone(), services.directory.clone(), service, services.metrics.clone());
    let writer = Arc::new(ByProposal { cluster: services.cluster.clone(), clock: services.clock.clone() });
    services.runner.serve("push-key", Scope::Directory, key.clone(), move |key, _| key.make(writer.clone()));
    pusher.start(&services.runner);
    Ok(key)
}

/// What asks the servers that messages name. Senders choose them, so that no network is allowed but the public one.
pub fn foreign(services: &Services) -> Result<Foreign, BootError> {
    Foreign::new(destinations(services, &[])?).map_err(not_started)
}

pub(super) fn destinations(services: &Services, allowed: &[IpNet]) -> Result<Destinations, BootError> {
    let cluster = services.cluster.clone();
    let members =
        Arc::new(move || cluster.peers().iter().map(|peer| host_of(&peer.address).to_owned()).collect::<Vec<_>>());
    Ok(Destinations::new(resolver(&services.config)?, allowed, members))
}

/// The name or address in `host:port`.
fn host_of(address: &str) -> &str {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    host.trim_start_matches('[').trim_end_matches(']')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_of_a_node_is_a_name_or_an_address() {
        assert_eq!(["a.example:7025", "192.0.2.1:1", "[::1]:1"].map(host_of), ["a.example", "192.0.2.1", "::1"]);
    }
}
