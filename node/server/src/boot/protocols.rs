//! Makes the protocols and what stands behind them, and says on which listeners each is spoken.

use super::BootError;
use super::listeners::spec;
use super::sockets::Sockets;
use crate::actors::mailbox::MailboxActors;
use crate::config::{Config, Service};
use crate::context::Services;
use crate::dns::Dns;
use crate::milter::Submissions;
use crate::milter::training::TrainingFolder;
use crate::net::{ListenerSpec, Security};
use crate::runtime::processors;
use crate::search::SearchIndex;
use crate::servers::imap::Imap;
use crate::servers::managesieve::ManageSieve;
use crate::servers::pop3::Pop3;
use crate::servers::smtp::{Smtp, SmtpServices};
use mail_core::accounts::Proposer;
use mail_core::body::Pieces;
use mail_core::settings::Values;
use mail_flow::delivery::Delivery;
use mail_flow::filtering::SubmissionFilter;
use mail_flow::imip::Calendars;
use mail_flow::inbound::{Authenticator, DnsList, Inbound, Screening, Thresholds};
use mail_flow::queue::Callout;
use mail_flow::scripts::Filters;
use mail_mailbox::{FullText, Mailboxes, Trainer};
use protocols_smtp::server::Service as Rules;
use std::fmt::Display;
use std::sync::Arc;

/// Every protocol with its sockets, and what is behind them.
pub struct Started {
    pub specs: Vec<ListenerSpec>,
    pub delivery: Delivery,
    pub mailboxes: Mailboxes,
    pub search: SearchIndex,
}

/// Starts what the protocols need.
pub async fn start(services: &Services, sockets: &Sockets, callout: Callout) -> Result<Started, BootError> {
    let config = &services.config;
    let place = (&**config, sockets);
    let pieces = Pieces::default();
    let search = SearchIndex::start(services).map_err(not_started)?;
    let imap = Arc::new(imap(services, jmap_session(config, sockets), pieces.clone(), search.clone()).await?);
    let mailboxes = imap.mailboxes.clone();
    let (directory, contacts) = (services.directory.clone(), services.spam.judge.contacts());
    let calendars = Calendars::new(mailboxes.clone(), directory, config.hostname.clone(), contacts);
    let delivery = Delivery::new(
        services.cluster.clone(),
        Arc::clone(&services.clock),
        services.settings.live(|values| values.retry),
        Arc::clone(&services.metrics),
    )
    .filtered_by(
        Filters::new(services.directory.clone(), config.hostname.clone())
            .with_contacts(services.spam.judge.contacts())
            .with_redirects_max(services.settings.live(|values| values.sieve_redirects)),
    )
    .judged_by(services.spam.clone())
    .scheduling_in(calendars);
    // A resolver of its own: senders choose what is asked, and outgoing mail must not wait for that.
    let dns = Arc::new(resolver(config)?);
    let shared = services.settings.derived({
        let (services, delivery, pieces) = (services.clone(), delivery.clone(), pieces.clone());
        move |values| Arc::new(smtp(&services, values, dns.clone(), delivery.clone(), pieces.clone(), callout.clone()))
    });
    let pop3 = Arc::new(Pop3 {
        hostname: imap.hostname.clone(),
        passwords: services.passwords.clone(),
        mailboxes: mailboxes.clone(),
        tls: services.tls.speaking(&["pop3"]),
    });
    let managesieve = Arc::new(ManageSieve {
        hostname: imap.hostname.clone(),
        passwords: services.passwords.clone(),
        mailboxes: mailboxes.clone(),
        tls: services.tls.speaking(&["managesieve"]),
    });
    crate::pickup::start(services, shared.clone());
    let smtp = |rules| Arc::new(Smtp::new(rules, shared.clone()));
    let specs = vec![
        spec(place, Service::Smtp, Security::StartTls, smtp(Rules::Mx)),
        spec(place, Service::Submission, Security::StartTls, smtp(Rules::Submission)),
        spec(place, Service::Submissions, Security::Implicit, smtp(Rules::Submission)),
        spec(place, Service::Lmtp, Security::StartTls, smtp(Rules::Lmtp)),
        spec(place, Service::Imap, Security::StartTls, imap.clone()),
        spec(place, Service::Imaps, Security::Implicit, imap),
        spec(place, Service::Pop3, Security::StartTls, pop3.clone()),
        spec(place, Service::Pop3s, Security::Implicit, pop3),
        spec(place, Service::ManageSieve, Security::StartTls, managesieve),
    ];
    Ok(Started { specs, delivery, mailboxes, search })
}

fn smtp(
    services: &Services,
    values: &Values,
    dns: Arc<Dns>,
    delivery: Delivery,
    pieces: Pieces,
    callout: Callout,
) -> SmtpServices {
    let store = services.cluster.store().clone();
    let settings = services.settings.clone();
    let inbound = Arc::new(Inbound {
        hostname: services.config.hostname.clone(),
        directory: services.directory.clone(),
        delivery,
        bodies: services.cluster.bodies(),
        clock: Arc::clone(&services.clock),
        metrics: Arc::clone(&services.metrics),
        pieces,
        screening: Screening {
            dns: dns.clone(),
            block_lists: DnsList::of_items(&values.dnsbl),
            allow_lists: values.dnswl.iter().cloned().map(DnsList::new).collect(),
            requires_name: values.requires_reverse_dns,
            greylist: values.greylist.then(|| services.greylist.clone()),
            thresholds: Thresholds::of(values),
            greeting_delay: values.greeting_delay,
        },
        authenticator: Authenticator {
            dns,
            directory: services.directory.clone(),
            hostname: services.config.hostname.clone(),
            enforces: !values.dmarc_observe_only,
            trusted_forwarders: values.trusted_forwarders.clone(),
            gateways: values.gateway_networks.clone(),
            streaks: services.streaks.clone(),
        },
        counts: values.dmarc_reports.then(|| services.reports.counts.clone()),
        reports: Arc::new(services.reports.received.clone()),
        sending: services.sending.clone(),
        callout: Some(callout),
        is_full: Arc::new(move || store.space().full),
    });
    SmtpServices {
        inbound,
        passwords: services.passwords.clone(),
        tls: services.tls.speaking(&["smtp", "esmtp", "lmtp"]),
        filters: values.filters.clone(),
        streaks: services.streaks.clone(),
        container_gateway: services.container_gateway.clone(),
        mx_offers_auth: values.smtp_auth,
        trusts: Arc::new(move |address| settings.current().trusts(address)),
        message_bytes_max: values.message_bytes_max,
    }
}

/// The milters, for mail that users send without SMTP.
pub(super) fn submission_filters(services: &Services) -> Arc<dyn SubmissionFilter> {
    Arc::new(Submissions {
        addresses: services.settings.live(|values| values.filters.clone()),
        hostname: services.config.hostname.clone(),
        streaks: services.streaks.clone(),
        metrics: Arc::clone(&services.metrics),
    })
}

/// Where clients of this node find JMAP. The port is that of this machine: what a balancer publishes is not known here.
fn jmap_session(config: &Config, sockets: &Sockets) -> Option<Arc<str>> {
    let port = sockets.of(Service::Https).first()?.address.port();
    let port = if port == Service::Https.standard_port() { String::new() } else { format!(":{port}") };
    Some(format!("https://{}{port}/.well-known/jmap", config.hostname).into())
}

async fn imap(
    services: &Services,
    jmap_session: Option<Arc<str>>,
    pieces: Pieces,
    search: SearchIndex,
) -> Result<Imap, BootError> {
    let proposer = Proposer { cluster: services.cluster.clone(), clock: Arc::clone(&services.clock) };
    let actors = MailboxActors::start(proposer.clone(), None).await.map_err(not_started)?;
    let bodies = services.cluster.bodies();
    let folder = services.config.junk_training.as_ref();
    let trainer = folder.map(|folder| TrainingFolder::open(folder, Box::new(move |body| bodies.open_body(body))));
    let trainer = trainer.transpose().map_err(not_started)?;
    let mailboxes = Mailboxes::start(proposer, Arc::new(actors), pieces, processors())
        .limited_to(services.settings.live(|values| values.message_bytes_max))
        .with_redirects_max(services.settings.live(|values| values.sieve_redirects))
        .with_mask_limit(services.settings.live(|values| values.masked_addresses.clone()))
        .searched_by(services.config.search_index.then(|| Arc::new(search) as Arc<dyn FullText>))
        .observed_by(Arc::new(services.spam.learner.clone()))
        .teaching(trainer.map(|trainer| trainer as Arc<dyn Trainer>));
    Ok(Imap {
        hostname: services.config.hostname.as_str().into(),
        jmap_session,
        passwords: services.passwords.clone(),
        mailboxes,
        tls: services.tls.speaking(&["imap"]),
    })
}

pub(super) fn resolver(config: &Config) -> Result<Dns, BootError> {
    Dns::configured(config.dns).map_err(not_started)
}

pub(super) fn not_started(error: impl Display) -> BootError {
    BootError::Other(error.to_string())
}
