//! Probes the milters, relays and DNS lists of the settings, and keeps those that fail in [`Services::outages`].
//! A probe ends after the greeting, so no message can make a working service look dead.

use crate::config::{FilterAddress, OnFailure};
use crate::context::Services;
use crate::dns::Dns;
use crate::doctor::{Probe, read_greeting};
use crate::milter::Connection;
use futures::future::{BoxFuture, select_ok};
use futures::{FutureExt, StreamExt, stream};
use mail_core::directory::routing::Endpoint;
use mail_core::health::{Finding, Kind, Level, is_disk_hung};
use mail_core::limits::health::{
    LIST_PROBE_INTERVAL, LIST_SUSPECT_INTERVAL, MILTER_PROBE_INTERVAL, MILTER_SUSPECT_INTERVAL, PROBE_TICK,
    PROBES_AT_ONCE, RELAY_PROBE_INTERVAL, RELAY_SUSPECT_INTERVAL,
};
use mail_core::metrics::{Counter, Refusal};
use mail_core::runner::JobHandle;
use mail_core::settings::Values;
use mail_junk::spam::lists_in_use::ListInUse;
use mail_operations::doctor::SmtpProbe;
use mail_operations::limits::alerts::PROBE_TIMEOUT;
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::UnixStream;
use tokio::time::{Instant, sleep, timeout};

/// One kind of service.
trait Probed: Sync {
    type Target: PartialEq + Send + Sync;
    const KIND: Kind;
    const INTERVAL: Duration;
    /// Instead, while a target is down or [`Self::symptoms`] rises.
    const SUSPECT_INTERVAL: Duration;

    fn targets(values: &Values) -> Vec<Self::Target>;

    /// The targets whose streaks outlast a change of the settings.
    fn counted(_: &[Self::Target]) -> Vec<String> {
        Vec::new()
    }

    /// A counter that an outage raises, among other causes.
    fn symptoms(services: &Services) -> u64;

    fn probe<'a>(&'a self, services: &'a Services, target: &'a Self::Target) -> BoxFuture<'a, Option<Finding>>;
}

struct Milters;

struct Relays(Dns);

struct Lists(Dns);

/// Never returns.
pub async fn watch_milters(services: Services, job: JobHandle) {
    watch(&services, &Milters, job).await;
}

/// Never returns.
pub async fn watch_relays((services, dns): (Services, Dns), job: JobHandle) {
    watch(&services, &Relays(dns), job).await;
}

/// Never returns.
pub async fn watch_lists((services, dns): (Services, Dns), job: JobHandle) {
    watch(&services, &Lists(dns), job).await;
}

async fn watch<P: Probed>(services: &Services, service: &P, job: JobHandle) {
    let mut targets = Vec::new();
    let mut down = Vec::new();
    let mut symptoms = 0;
    let mut probed_at = Instant::now();
    loop {
        cluster::runtime::beat(PROBE_TICK).await;
        // The settings are rows.
        if is_disk_hung(&services.cluster) {
            continue;
        }
        let configured = P::targets(&services.settings.current());
        let is_suspect = !down.is_empty() || P::symptoms(services) != symptoms;
        if configured == targets && probed_at.elapsed() < if is_suspect { P::SUSPECT_INTERVAL } else { P::INTERVAL } {
            continue;
        }
        if configured != targets {
            services.streaks.forget(P::KIND, &P::counted(&configured));
        }
        targets = configured;
        symptoms = P::symptoms(services);
        let probes = Vec::from_iter(targets.iter().map(|target| probe_twice(services, service, target).boxed()));
        let results: Vec<_> = stream::iter(probes).buffered(PROBES_AT_ONCE).collect().await;
        down = results.into_iter().flatten().collect();
        services.outages.set(P::KIND, down.clone());
        probed_at = Instant::now();
        job.report(Ok(()));
    }
}

/// One lost connection is no outage.
async fn probe_twice<P: Probed>(services: &Services, service: &P, target: &P::Target) -> Option<Finding> {
    service.probe(services, target).await?;
    sleep(PROBE_TICK).await;
    service.probe(services, target).await
}

impl Probed for Milters {
    type Target = Arc<FilterAddress>;
    const KIND: Kind = Kind::Milter;
    const INTERVAL: Duration = MILTER_PROBE_INTERVAL;
    const SUSPECT_INTERVAL: Duration = MILTER_SUSPECT_INTERVAL;

    fn targets(values: &Values) -> Vec<Self::Target> {
        values.filters.clone()
    }

    fn symptoms(services: &Services) -> u64 {
        services.metrics.refused_by(Refusal::Filter).map_or(0, Counter::get)
    }

    fn probe<'a>(&'a self, services: &'a Services, milter: &'a Self::Target) -> BoxFuture<'a, Option<Finding>> {
        Box::pin(async move {
            let error = match Connection::open(milter).await {
                Ok(connection) => {
                    connection.quit().await;
                    return None;
                }
                Err(error) => error,
            };
            let (level, effect) = match milter.on_failure {
                OnFailure::Defer => (Level::Critical, "defers all mail over SMTP"),
                OnFailure::Accept => (Level::Warning, "accepts mail without it"),
            };
            let name = &services.config.name;
            let text = format!("the milter {milter} does not answer, so {name} {effect}: {error}");
            Some(Finding::new(Self::KIND, level, name, text).remedy("start it, or correct the setting milter"))
        })
    }
}

impl Probed for Relays {
    type Target = Endpoint;
    const KIND: Kind = Kind::RelayDown;
    const INTERVAL: Duration = RELAY_PROBE_INTERVAL;
    const SUSPECT_INTERVAL: Duration = RELAY_SUSPECT_INTERVAL;

    fn targets(values: &Values) -> Vec<Self::Target> {
        let endpoints = values.routing.relays().map(|relay| &relay.address);
        Vec::from_iter(BTreeMap::from_iter(endpoints.map(|at| (at.to_string(), at))).into_values().cloned())
    }

    fn counted(targets: &[Endpoint]) -> Vec<String> {
        targets.iter().map(ToString::to_string).collect()
    }

    fn symptoms(services: &Services) -> u64 {
        services.metrics.deliveries_deferred.get()
    }

    fn probe<'a>(&'a self, services: &'a Services, endpoint: &'a Self::Target) -> BoxFuture<'a, Option<Finding>> {
        Box::pin(async move {
            let greeting = async {
                match endpoint {
                    Endpoint::Tcp(address) => self.greet(services, &address.host, address.port).await,
                    Endpoint::Unix(path) => read_greeting(UnixStream::connect(path).await?).await,
                }
            };
            let greeted: Result<io::Result<()>, _> = timeout(PROBE_TIMEOUT, greeting).await;
            let error = greeted.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into())).err()?;
            let name = &services.config.name;
            let silent = match endpoint {
                Endpoint::Tcp(address) => format!("{} does not answer {name} on port {}", address.host, address.port),
                Endpoint::Unix(_) => format!("{endpoint} does not answer {name}"),
            };
            let text = format!("the relay {silent}, so its mail waits: {error}");
            let remedy = "check the relay, the firewall, and the settings relay and route";
            Some(Finding::new(Self::KIND, Level::Warning, name, text).remedy(remedy))
        })
    }
}

impl Relays {
    /// Succeeds if any address of the host greets.
    async fn greet(&self, services: &Services, host: &str, port: u16) -> io::Result<()> {
        let addresses = match host.parse() {
            Ok(address) => vec![address],
            Err(_) => self.0.addresses(host).await.map_err(io::Error::other)?,
        };
        if addresses.is_empty() {
            return Err(io::Error::other("it has no address"));
        }
        // As for mail, a relay on this machine is not reached from a public source address.
        let is_local = addresses.iter().all(|address| address.is_loopback());
        let routing = services.directory.routing();
        let probe = Probe(if is_local { &[] } else { &services.config.source_addresses }, &routing);
        let greetings = Vec::from_iter(addresses.into_iter().map(|address| probe.greet(address, port)));
        select_ok(greetings).await.map(drop)
    }
}

impl Probed for Lists {
    type Target = ListInUse;
    const KIND: Kind = Kind::DnsList;
    const INTERVAL: Duration = LIST_PROBE_INTERVAL;
    const SUSPECT_INTERVAL: Duration = LIST_SUSPECT_INTERVAL;

    fn targets(values: &Values) -> Vec<ListInUse> {
        ListInUse::all(values)
    }

    fn symptoms(services: &Services) -> u64 {
        services.spam.judge.refusing_lists() as u64
    }

    fn probe<'a>(&'a self, services: &'a Services, list: &'a ListInUse) -> BoxFuture<'a, Option<Finding>> {
        Box::pin(async move {
            let fault = list.probe(&services.spam, &self.0).await?;
            let name = &services.config.name;
            let text = format!("the DNS list {} is ignored on {name}: {fault}", list.name());
            Some(Finding::new(Self::KIND, Level::Warning, name, text).remedy(list.remedy(fault)))
        })
    }
}
