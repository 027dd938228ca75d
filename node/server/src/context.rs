//! The handles that drivers and actors are given when `boot` makes them. A bundle, not a service: it has no methods,
//! and whoever needs one handle takes that handle, not the bundle.

use crate::config::Config;
use crate::doctor::ContainerGateway;
use crate::net::Gate;
use crate::reports::Reports;
use crate::tls::Tls;
use cluster::{Clock, Cluster};
use mail_core::directory::Directory;
use mail_core::health::{Outages, Streaks};
use mail_core::metrics::Metrics;
use mail_core::runner::Runner;
use mail_core::settings::Settings;
use mail_flow::inbound::Greylist;
use mail_junk::spam::SpamFilter;
use mail_logins::auth::passwords::Passwords;
use mail_logins::sending_rate::SendingRate;
use mail_logins::sources::Sources;
use mail_operations::acme::Acme;
use mail_operations::backup::Backup;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// What there is to work with. Each handle is cheap to clone.
#[derive(Clone)]
pub struct Services {
    /// Agreement, rows and bodies.
    pub cluster: Cluster,
    /// Where addresses lead.
    pub directory: Directory,
    /// Who may log in.
    pub passwords: Passwords,
    /// PAM, LDAP and OpenID providers.
    pub sources: Sources,
    /// The built-in spam filter.
    pub spam: SpamFilter,
    /// For STARTTLS.
    pub tls: Tls,
    /// Orders certificates.
    pub acme: Acme,
    /// This machine's settings.
    pub config: Arc<Config>,
    /// The cluster's settings, as they are in force here.
    pub settings: Settings,
    /// The time.
    pub clock: Arc<dyn Clock>,
    /// Hosts that are known, when others are delayed.
    pub greylist: Greylist,
    /// Bounds what users send.
    pub sending: SendingRate,
    /// What is counted for reports to other hosts, and what those report.
    pub reports: Reports,
    /// This node's part of the backup.
    pub backup: Backup,
    /// Counters.
    pub metrics: Arc<Metrics>,
    /// The milters and relays that do not answer.
    pub outages: Outages,
    /// Milters and relays that fail on real mail.
    pub streaks: Streaks,
    /// Whether a container's proxy hides senders.
    pub container_gateway: ContainerGateway,
    /// Whether sessions are taken.
    pub gate: Gate,
    /// Cancelled when the node stops: background work ends.
    pub stop: CancellationToken,
    /// Runs the background jobs; `boot` waits for them when it stops.
    pub runner: Runner,
}
