//! Starts the leader's jobs with this machine's DNS, HTTPS client and configuration.

use super::BootError;
use super::protocols::resolver;
use super::push::foreign;
use crate::context::Services;
use crate::dkim::key_manager;
use crate::reports::HttpsPoster;
use mail::delivery::Delivery;
use mail::jobs::{Intervals, Jobs, Reporter, Rotation};
use mail::mailbox::Mailboxes;
use std::sync::Arc;

/// They run until the node stops.
pub fn start(services: &Services, mailboxes: Mailboxes, delivery: Delivery) -> Result<(), BootError> {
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
    Jobs { mailboxes, dkim_keys, dkim_rotation, reporter, intervals: Intervals::default() }.start(&services.stop);
    services.tasks.spawn(services.stop.clone().run_until_cancelled_owned(services.sources.clone().run_sync_job()));
    mail::jobs::start_spam(&services.spam, &services.stop);
    services.tasks.spawn(services.backup.clone().run());
    Ok(())
}
