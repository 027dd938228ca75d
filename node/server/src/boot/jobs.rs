//! Starts the background jobs with this machine's DNS, HTTPS client and configuration. They run until the node stops.

use super::BootError;
use super::protocols::{not_started, resolver};
use super::push::{destinations, foreign};
use crate::backup::volatile;
use crate::context::Services;
use crate::dkim::key_manager;
use crate::http_client::Foreign;
use crate::limits::{ARRIVAL_LOOK_INTERVAL, BACKUP_PROBE_INTERVAL};
use crate::reports::HttpsPoster;
use crate::tls::{self, CertificateFiles};
use crate::watchers::{node_state, replication_progress, revocation};
use crate::{acme, probes};
use cluster::live::Live;
use futures::FutureExt;
use mail_core::dkim::Rotation;
use mail_core::runner::Schedule;
use mail_core::runner::Scope::Node;
use mail_flow::dav::subscriptions;
use mail_flow::delivery::Delivery;
use mail_flow::jobs::{Intervals, Jobs};
use mail_flow::reports::Reporter;
use mail_mailbox::Mailboxes;
use std::sync::Arc;

/// The jobs that the simulation runs as well.
pub fn start(
    services: &Services,
    mailboxes: &Mailboxes,
    delivery: Delivery,
    https_port: Option<u16>,
) -> Result<(), BootError> {
    let (settings, hostname) = (services.settings.clone(), services.config.hostname.clone());
    let site = Live::new(move || {
        let values = settings.current();
        // A name without a dot, such as `localhost`, leads nowhere on a user's machine.
        let host = Some(values.public_hostname.as_ref().unwrap_or(&hostname)).filter(|host| host.contains('.'))?;
        Some(crate::discovery::servers::origin(host, https_port?))
    });
    let (config, dkim_keys) = (&services.config, key_manager(services));
    let dns = Arc::new(resolver(config)?);
    let age = services.settings.live(|values| values.dkim_rotation);
    let dkim_rotation = Rotation { keys: dkim_keys.clone(), dns: dns.clone(), age };
    let reporter = Reporter {
        cluster: services.cluster.clone(),
        directory: services.directory.clone(),
        delivery,
        dns,
        client: Arc::new(HttpsPoster(foreign(services)?)),
        clock: services.clock.clone(),
        counts: services.reports.counts.clone(),
        hostname: config.hostname.clone(),
        domain: config.domain.clone(),
    };
    let jobs = Jobs {
        proposer: mailboxes.proposer().clone(),
        dkim_keys,
        dkim_rotation,
        reporter,
        spam: services.spam.clone(),
        sources: services.sources.clone(),
        settings: services.settings.clone(),
        site,
        intervals: Intervals::default(),
    };
    jobs.start(&services.runner);
    mail_flow::jobs::start_alarms(&services.runner, mailboxes.clone(), services.directory.clone());
    let feeds = Foreign::new(destinations(services, &config.push_networks)?).map_err(not_started)?;
    subscriptions::start(&services.runner, mailboxes.clone(), Arc::new(feeds));
    services.backup.start(&services.runner);
    Ok(())
}

/// The jobs that need the listeners to be up, or this machine's files and sockets.
pub fn start_local(services: &Services, files: &CertificateFiles) -> Result<(), BootError> {
    let runner = &services.runner;
    watch_replicas(services);
    super::certificates::start_ordering(services);
    if let Some(options) = services.config.acme.clone() {
        runner.serve("acme-options", Node, services.acme.clone(), move |acme, _| acme::turn_on(acme, options.clone()));
    }
    runner.serve("certificate-files", Node, (services.tls.clone(), files.clone()), tls::reload_when_changed);
    let probes = Schedule::every(BACKUP_PROBE_INTERVAL).promptly();
    runner.repeat("backup-probes", Node, probes, services.clone(), |services, _| volatile::probe(services).boxed());
    runner.serve("revocation", Node, services.clone(), revocation::watch);
    runner.serve("milter-probes", Node, services.clone(), probes::watch_milters);
    runner.serve("relay-probes", Node, (services.clone(), resolver(&services.config)?), probes::watch_relays);
    runner.serve("list-probes", Node, (services.clone(), resolver(&services.config)?), probes::watch_lists);
    Ok(())
}

/// The jobs about this node's replicas and membership, which a witness runs too.
pub fn watch_replicas(services: &Services) {
    let runner = &services.runner;
    services.cluster.start_scrubbing(services.config.scrub_interval);
    runner.serve("node-state", Node, services.clone(), node_state::watch);
    runner.serve("quorum-log", Node, services.clone(), node_state::watch_quorums);
    let looks = Schedule::every(ARRIVAL_LOOK_INTERVAL).promptly();
    runner.repeat("replication-log", Node, looks, (services.clone(), None), |(services, told), _| {
        replication_progress::tell(services, told).boxed()
    });
}
