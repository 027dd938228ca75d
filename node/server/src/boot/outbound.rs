//! Makes the way to other servers, and starts the queue that uses it.

use super::BootError;
use super::protocols::{not_started, resolver};
use super::push::destinations;
use super::sockets::Sockets;
use crate::config::Service;
use crate::context::Services;
use crate::gossip::mta_sts_sync;
use crate::http_client::{Foreign, tls_trusting};
use crate::outbound::queue::Queue;
use crate::outbound::queue::connection::Connector;
use crate::outbound::queue::hosts::Hosts;
use crate::outbound::queue::idle::IdleSessions;
use crate::outbound::queue::logins::Logins;
use crate::outbound::queue::route::Router;
use crate::outbound::queue::sender::Sender;
use crate::outbound::queue::sts::Policies;
use cluster::live::Live;
use mail_core::directory::Directory;
use mail_core::dkim::SigningKeys;
use mail_flow::delivery::Delivery;
use mail_flow::queue::pacing::destinations::Destinations;
use mail_flow::queue::pacing::shares::Shares;
use mail_flow::queue::{ClaimTerms, Outside, Worker};
use model::directory::row::NodeState;
use model::directory::view;
use rustls::RootCertStore;
use std::sync::Arc;

/// Where other hosts take mail (RFC 5321 section 4.5.4.2).
const MX_PORT: u16 = 25;

/// What the queue and the callouts share.
pub struct Outbound {
    /// Follows the settings.
    pub outside: Live<Arc<dyn Outside>>,
    /// The MTA-STS policies of other domains.
    pub policies: Policies,
    shares: Shares,
}

/// `sockets` are the node's own, so that it never sends to itself; `authorities` are those whose certificates count.
pub async fn prepare(
    services: &Services,
    sockets: &Sockets,
    authorities: &Arc<RootCertStore>,
) -> Result<Outbound, BootError> {
    let config = &services.config;
    let own_ports = Vec::from_iter(sockets.of(Service::Smtp).iter().map(|socket| socket.address.port()));
    let policies = mta_sts_policies(services, authorities).await?;
    let dns = resolver(config)?;
    let validating = dns.clone().validating(None).map_err(not_started)?;
    let (hostname, sources) = (config.hostname.clone(), config.source_addresses.clone());
    let shares = Shares::new(services.directory.clone(), services.cluster.clone()).coming_from(&sources);
    let connector = Connector::new(&own_ports, authorities.clone()).map_err(not_started)?.coming_from(&sources);
    let logins = Logins::new(dns.clone(), authorities.clone()).map_err(not_started)?;
    let (hosts, idle, counts) = (Hosts::default(), IdleSessions::default(), services.reports.counts.clone());
    let outside = services.settings.derived({
        let (shares, policies, directory) = (shares.clone(), policies.clone(), services.directory.clone());
        let streaks = services.streaks.clone();
        move |values| -> Arc<dyn Outside> {
            let dns = if values.dane { &validating } else { &dns };
            let names = cluster_names(directory.clone(), values.public_hostname.clone());
            Arc::new(Sender {
                router: Router::new(dns.clone(), &hostname, MX_PORT).among(names).coming_from(&sources),
                connector: connector.clone(),
                logins: logins.clone(),
                hostname: hostname.clone(),
                hosts: hosts.clone(),
                shares: shares.clone(),
                idle: idle.clone(),
                policies: Some(policies.clone()),
                counts: values.tls_reports.then(|| counts.clone()),
                streaks: streaks.clone(),
            })
        }
    });
    Ok(Outbound { outside, policies, shares })
}

/// Starts the queue of outgoing mail.
pub async fn start_queue(services: &Services, delivery: Delivery, outbound: Outbound) -> Result<Queue, BootError> {
    let worker = Worker {
        readers: Default::default(),
        cluster: services.cluster.clone(),
        directory: services.directory.clone(),
        delivery,
        outside: outbound.outside,
        hostname: services.config.hostname.clone(),
        destinations: Destinations::limited(outbound.shares),
        clock: Arc::clone(&services.clock),
        retry: services.settings.live(|values| values.retry),
        expiry: services.settings.live(|values| values.expiry.clone()),
        signing: SigningKeys::new(services.directory.clone()).sealing(services.settings.live(|values| values.arc_seal)),
        claims: ClaimTerms::default(),
        metrics: Arc::clone(&services.metrics),
    };
    Queue::start(worker, &services.runner).await.map_err(not_started)
}

/// The host names of the full nodes and the public one. That of a removed node or a witness may be another server's.
fn cluster_names(directory: Directory, public: Option<String>) -> Live<Vec<String>> {
    Live::new(move || {
        let nodes = directory.with_rows(view::full_nodes).unwrap_or_default().into_values();
        let members = nodes.filter(|node| !matches!(node.state, NodeState::Removed));
        members.map(|node| node.facts.hostname).chain(public.clone()).collect()
    })
}

/// The MTA-STS policies of other domains, with those that the last run saved.
async fn mta_sts_policies(services: &Services, authorities: &Arc<RootCertStore>) -> Result<Policies, BootError> {
    let tls = tls_trusting(authorities.clone()).map_err(not_started)?;
    let client = Foreign::trusting(destinations(services, &[])?, tls);
    let policies = Policies::new(resolver(&services.config)?, client, services.clock.clone());
    mta_sts_sync::load(services, &policies).await;
    Ok(policies)
}
