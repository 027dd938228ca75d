//! Wires the node: opens what it stands on, starts what serves, waits, and stops in the opposite order.
//! The only place that knows every part.

mod banner;
mod certificates;
mod damage;
mod data_directory;
mod error;
pub mod exclusion;
mod first_start;
mod founding;
mod health;
mod history;
mod https;
mod jobs;
mod listeners;
mod outbound;
mod protocols;
mod push;
mod reports;
mod signals;
mod sockets;
mod time_zones;
mod witness;

pub use banner::SETUP_LINK_HINT;
pub use error::BootError;
pub use first_start::PASSWORD_FILE;
pub use founding::check as check_data_directory;
pub use sockets::Sockets;

use crate::acme::Responder;
use crate::admin::{self, NodeFacts, Serving, Stage, Transfers};
use crate::config::{Config, LogFormat, Service};
use crate::context::Services;
use crate::discovery::Documents;
use crate::discovery::mta_sts::OwnPolicy;
use crate::doctor::ContainerGateway;
use crate::gossip::{abuse_sync, broadcast, mta_sts_sync, peer_rpc};
use crate::limits::{RESTART_DELAY, STOP_TIMEOUT};
use crate::metrics::Page;
use crate::net::{Balancers, BoundListener, Gate, Network, NetworkError, NetworkOptions, Permits};
use crate::observe::trace;
use crate::outbound::queue::Queue;
use crate::reports::{Received, Reports};
use crate::sources::NodeConnector;
use crate::tls::{CertificateFiles, Tls};
use crate::{http_client, net, runtime};
use cluster::{Clock, Cluster, StartOptions, SystemClock};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::UnavailableListener;
use mail_core::directory::{Directory, LocalDirectory};
use mail_core::metrics::Metrics;
use mail_core::settings::Settings;
use mail_flow::inbound::Greylist;
use mail_flow::outbox::Outbox;
use mail_flow::queue::Callout;
use mail_flow::reports::Counts;
use mail_junk::spam::SpamFilter;
use mail_logins::auth::ByProposal;
use mail_logins::auth::logins::Logins;
use mail_logins::auth::passkeys::Passkeys;
use mail_logins::auth::passwords::Passwords;
use mail_logins::sending_rate::SendingRate;
use mail_logins::sources::Sources;
use model::directory::view;
use rustls::RootCertStore;
use std::io::{self, IsTerminal};
use std::sync::Arc;
use std::time::Instant;
use storage::Store;
use tokio_util::sync::CancellationToken;

/// What the process does once its node has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AfterStop {
    /// It ends.
    Exit,
    /// It executes its program again, for a new host name or after a promotion.
    Restart,
}

/// Runs a node on its sockets until a signal stops it. Under `setup`, which reports by itself, it prints nothing.
///
/// # Errors
/// When it cannot start; says what to do where something can be done.
pub fn run(config: Config, sockets: Sockets, is_setup: bool) -> BoxFuture<'static, Result<AfterStop, BootError>> {
    Box::pin(async move {
        let config = Arc::new(config);
        let mut signals = signals::listen().map_err(|error| BootError::Other(format!("signals: {error}")))?;
        let started = tokio::select! {
            started = start(&config, sockets, is_setup) => started?,
            reason = signals.next() => {
                // Nothing was promised to anybody yet, and what is on disk can be left at any moment.
                tracing::info!(reason, "shutdown requested during startup");
                return Ok(AfterStop::Exit);
            }
        };
        let cluster = started.services.cluster.clone();
        let restart = started.running.restart.cancelled().then(|()| tokio::time::sleep(RESTART_DELAY));
        let (reason, outcome) = tokio::select! {
            reason = signals.next() => (reason, Ok(AfterStop::Exit)),
            () = restart => ("restart", config.can_restart.then_some(AfterStop::Restart).ok_or(BootError::StartAgain)),
            why = cluster.evicted() => {
                // Sessions are not waited for: what they ask is the other process's to answer.
                return Err(BootError::Displaced(why));
            }
            damage = cluster.rebuild_scheduled() => ("damaged database", Err(BootError::Damaged(damage))),
            () = cluster.removed() => ("removed from the cluster", Err(BootError::Removed(config.data.clone()))),
        };
        tracing::info!(reason, "stopping");
        signals.end_at_once_when_told_again();
        let stopped = stop(started).await;
        outcome.and_then(|after| stopped.map(|()| after))
    })
}

/// Everything that runs, in the order it was started.
struct Node {
    store: Store,
    services: Services,
    running: Running,
}

async fn start(config: &Arc<Config>, mut sockets: Sockets, is_setup: bool) -> Result<Node, BootError> {
    let started = Instant::now();
    // First of all: nothing may be written to a directory over which a disk is still to be mounted.
    let founding = founding::check(config);
    // An empty mount point belongs to root, and then the missing disk is the fault.
    if !matches!(founding, Err(BootError::DataMissing { .. })) {
        crate::privileges::check_owner(&config.data)?;
    }
    founding?;
    data_directory::make(&config.data)?;
    raise_file_limit();
    time_zones::load().await;
    damage::rebuild_if_scheduled(&config.data).await?;
    let store = data_directory::open_store(config).await;
    let store = store.map_err(|error| damage::with_remedy(error, false, &config.data))?;
    let with_remedy = |error| damage::with_remedy(error, store.database_damage().is_some(), &config.data);
    let files = certificates::files(config)?;
    let tls = Tls::load(&files)?;
    let socket = admin::bind(&config.data)
        .map_err(|error| BootError::File { path: config.data.join(admin::SOCKET_NAME), error })?;
    let stage = Stage::default();
    let last = CancellationToken::new();
    tokio::spawn(admin::serve(socket, stage.clone(), last.clone()));
    let was_member = config.data.join(storage::IDENTITY_FILE).exists();
    if config.witness {
        witness::close_spool(&config.data, was_member).await?;
    } else if !was_member && config.join.is_some() {
        // Joining may take long. The pickup tries again, and reports a failure.
        let data = config.data.clone();
        let _ = tokio::task::spawn_blocking(move || crate::spool::Spool::open_for_node(&data)).await;
    }
    let cluster = start_cluster(config, &store, &mut sockets, stage.clone()).await.map_err(with_remedy)?;
    founding::note(config, &cluster).await;
    let serving = async {
        let authorities = Arc::new(http_client::authorities());
        let services = start_services(config, cluster.clone(), tls, authorities.clone()).await?;
        services.settings.catch_up(was_member).await;
        let bound = Bound { sockets, stage, last };
        if cluster.is_witness() {
            let running = witness::serve(&services, bound, started).await?;
            return Ok((services, None, running));
        }
        let first = first_start::prepare(&services, &config.domain, shown(config.log_format, is_setup))
            .await
            .map_err(BootError::FirstStart)?;
        let running = serve(&services, &files, authorities, bound, started).await?;
        Ok::<_, BootError>((services, first, running))
    };
    let (services, mut first, running) = tokio::select! {
        biased;
        why = cluster.evicted() => return Err(BootError::Displaced(why)),
        () = cluster.removed() => return Err(BootError::Removed(config.data.clone())),
        serving = serving => serving.map_err(with_remedy)?,
    };
    let domain = local_domain(&services.directory, &config.domain);
    if !is_setup {
        if let Some(first) = &mut first {
            first.add_setup_link(&running.admin).await;
        }
        banner::print(config, &domain, &running.listeners, &running.unavailable, first.as_ref());
    }
    Ok(Node { store, services, running })
}

/// How the first password is given: on a terminal, else in a file, since what a service prints is kept in journals that
/// others read.
fn shown(format: LogFormat, is_setup: bool) -> first_start::Shown {
    let is_read_now = io::stdout().is_terminal() && format == LogFormat::Text && !is_setup;
    if is_read_now { first_start::Shown::Printed } else { first_start::Shown::InFile }
}

/// The domain this node was given when it is local, else the cluster's first: who joins need not name one.
fn local_domain(directory: &Directory, configured: &str) -> String {
    let names = directory.with_rows(|rows| view::domains(rows)).unwrap_or_default().into_iter().map(|(name, _)| name);
    let names: Vec<String> = names.collect();
    let first = || names.first().cloned().unwrap_or_else(|| configured.to_owned());
    if names.iter().any(|name| name == configured) { configured.to_owned() } else { first() }
}

/// Each session and each body being read holds a descriptor; the soft limit of 1024 is from other times.
fn raise_file_limit() {
    use rustix::process::{Resource, getrlimit, setrlimit};
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    if let Err(error) = setrlimit(Resource::Nofile, limit) {
        tracing::warn!(%error, "failed to raise the open file limit");
    }
}

async fn start_cluster(
    config: &Config,
    store: &Store,
    sockets: &mut Sockets,
    stage: Stage,
) -> Result<Cluster, BootError> {
    let options = StartOptions {
        store: store.clone(),
        node_name: config.name.clone(),
        is_name_chosen: config.is_name_chosen,
        hostname: config.hostname.clone(),
        zone: config.zone.clone(),
        release: env!("CARGO_PKG_VERSION").to_owned(),
        bind: config.cluster_bind(),
        socket: sockets.cluster.take(),
        advertise: config.advertise.as_ref().map(ToString::to_string),
        join: config
            .join
            .as_ref()
            .map(|join| cluster::Join { address: join.address.to_string(), token: join.token.0.clone() }),
        witness: config.asks_for_witness,
        clock: Arc::new(SystemClock),
        catch_up_bytes_per_second: config.catch_up_bytes_per_second,
        shards: model::limits::SHARDS,
        format: model::FORMAT,
        log_bounds: cluster::LogBounds::default(),
        busy_proposals: cluster::limits::BUSY_PROPOSALS,
        network: None,
        progress: Arc::new(|done, of| tracing::info!("replaying the log: {done} of {of} entries")),
        waiting: Arc::new(move |reason| stage.explain(reason)),
    };
    Cluster::start(options).await.map_err(|error| match error {
        cluster::StartError::Removed => BootError::Removed(config.data.clone()),
        error @ cluster::StartError::NotAdmitted(_) => founding::explain_refusal(config, error),
        error => BootError::Cluster(error),
    })
}

async fn start_services(
    config: &Arc<Config>,
    cluster: Cluster,
    mut tls: Tls,
    authorities: Arc<RootCertStore>,
) -> Result<Services, BootError> {
    let clock: Arc<dyn Clock> = cluster.clock();
    crate::observe::clock::set(clock.clone());
    let directory = Directory::new(LocalDirectory(cluster.clone()));
    let fake_salt_key =
        first_start::fake_salt_key(&cluster, &*clock, &directory).await.map_err(BootError::FirstStart)?;
    let settings = Settings::new(directory.clone(), config.overrides.clone());
    // Settings are rows of the directory, so `node_state::watch` forgets the answers of an old table.
    let directory = directory.routed_by(settings.live(|values| Arc::clone(&values.routing)));
    tls.offers_channel_binding = settings.live(|values| values.channel_binding);
    let metrics = Arc::new(Metrics::default());
    let writer = Arc::new(ByProposal { cluster: cluster.clone(), clock: Arc::clone(&clock) });
    // Half of the processors for passwords: the other half carries mail while somebody guesses.
    let at_once = (runtime::processors() / 2).max(1);
    let logins = Logins::new(fake_salt_key, at_once, Arc::clone(&clock), Arc::clone(&metrics));
    let passwords = Passwords::counted(directory.clone(), fake_salt_key, logins, Arc::clone(&metrics), writer);
    let passwords = passwords.map_err(|error| BootError::Other(error.to_string()))?;
    let connector = Arc::new(NodeConnector {
        dns: protocols::resolver(config)?,
        authorities,
        clock: clock.clone(),
        pam_socket: config.pam_socket.clone(),
    });
    let sources = Sources::new(cluster.clone(), directory.clone(), clock.clone(), metrics.clone(), connector);
    let passwords = passwords.with_sources(sources.clone()).offering_sha1(settings.live(|values| values.scram_sha1));
    let passwords = passwords.with_masters(settings.live(|values| values.master_users.clone()));
    let greylist = Greylist::new(&passwords.derived_key(b"greylist"));
    let report_address = settings.live(|values| values.report_address.clone());
    let reports = Reports {
        counts: Counts::new(Arc::clone(&clock)),
        received: Received::new(report_address, config.data.join("received-reports")),
    };
    let acme = certificates::service(config, &cluster, &directory, &settings)?;
    tls.serve_replicated(acme.clone(), &config.hostname, config.certificate.is_some());
    let stop = CancellationToken::new();
    Ok(Services {
        backup: crate::backup::service(&cluster, Arc::clone(&clock), &config.data).await,
        spam: SpamFilter::new(cluster.clone(), directory.clone(), settings.clone(), clock.clone(), metrics.clone()),
        runner: mail_core::runner::on_node(&cluster, stop.clone()),
        cluster,
        directory,
        passwords,
        sources,
        greylist,
        sending: SendingRate::following(settings.live(|values| values.recipients_per_hour)),
        settings,
        reports,
        tls,
        acme,
        config: Arc::clone(config),
        clock,
        metrics,
        outages: mail_core::health::Outages::default(),
        streaks: mail_core::health::Streaks::default(),
        container_gateway: tokio::task::spawn_blocking(ContainerGateway::find).await.unwrap_or_default(),
        gate: Gate::new(stop.clone()),
        stop,
    })
}

struct Running {
    /// `None` on a witness.
    mail: Option<(Network, Queue)>,
    admin: Arc<mail_operations::admin::Admin>,
    /// Cancelled when the node is to restart.
    restart: CancellationToken,
    listeners: Vec<admin::ListenerItem>,
    unavailable: Vec<UnavailableListener>,
    /// Serves to the very end, so that `status` and `/healthz` answer while sessions say goodbye.
    last: CancellationToken,
    /// The work of other nodes is served while this lives.
    _kinds: Vec<mail_core::delegation::Kinds>,
}

/// Where the node is to be reached.
struct Bound {
    sockets: Sockets,
    /// Of the admin socket.
    stage: Stage,
    /// See [`Running::last`].
    last: CancellationToken,
}

async fn serve(
    services: &Services,
    files: &CertificateFiles,
    authorities: Arc<RootCertStore>,
    bound: Bound,
    started: Instant,
) -> Result<Running, BootError> {
    let Bound { mut sockets, stage, last } = bound;
    // First, because mail that arrives before the model is trained is judged without it.
    services.spam.samples.start_following(&services.runner);
    certificates::share_self_signed(services, files).await;
    sockets.listen_optional(&services.config);
    let permits = permits_for_this_system();
    let options = NetworkOptions {
        tls: services.tls.clone(),
        permits: permits.clone(),
        metrics: Arc::clone(&services.metrics),
        gate: services.gate.clone(),
    };
    let web = web_listeners(&sockets)?;
    let outbound = outbound::prepare(services, &sockets, &authorities).await?;
    let callout = Callout::new(services.directory.clone(), outbound.outside.clone());
    let protocols::Started { specs, delivery, mailboxes, search } =
        protocols::start(services, &sockets, callout).await?;
    let mut kinds = mail_access::served::kinds(&mailboxes);
    services.spam.add_kinds(&mut kinds);
    Transfers::add_kinds(&mut kinds);
    let network = Network::start(specs, options).await?;
    if let Err(error) = trace::start(&services.config.data) {
        tracing::warn!(%error, "message tracing is unavailable");
    }
    reports::start(services).await;
    abuse_sync::start(services).await;
    let https_port = sockets.of(Service::Https).first().map(|socket| socket.address.port());
    jobs::start(services, &mailboxes, delivery.clone(), https_port)?;
    let alerts = crate::alerts::new(services, delivery.clone(), protocols::resolver(&services.config)?);
    let (directory, hostname) = (services.directory.clone(), services.config.hostname.clone());
    let (sending, filters) = (services.sending.clone(), Some(protocols::submission_filters(services)));
    let outbox = Outbox { directory, delivery: delivery.clone(), hostname, sending, filters };
    let kinds = vec![kinds, mail_access::jmap::kinds(&mailboxes, &outbox)];
    let policies = outbound.policies.clone();
    broadcast::hear(services, policies.clone());
    let own_policy = OwnPolicy {
        directory: services.directory.clone(),
        tls: services.tls.clone(),
        hostname: services.config.hostname.clone(),
        authorities,
    };
    let queue = outbound::start_queue(services, delivery, outbound).await?;
    let listeners = listeners::table(Some(&network), &web, services.cluster.cluster_address());
    listeners::write(&services.config.data, &listeners)
        .map_err(|error| BootError::File { path: services.config.data.join(listeners::FILE), error })?;
    let documents = Documents { policy: own_policy, services: services.clone(), listeners: listeners.clone() };
    let restart = CancellationToken::new();
    let passkeys = Passkeys::new(services.passwords.clone(), mailboxes.clone());
    let facts = NodeFacts {
        started,
        restart: restart.clone(),
        listeners: listeners.clone(),
        unavailable_listeners: sockets.unavailable.clone(),
        permits: permits.clone(),
        search,
        alerts: alerts.clone(),
    };
    let transfers = Transfers {
        directory: services.directory.clone(),
        mailboxes: mailboxes.clone(),
        outbox: outbox.clone(),
        connections: admin::Connections::default(),
    };
    let commands = Arc::new(admin::commands(services, facts, passkeys, mailboxes.clone(), outbox.delivery.clone()));
    history::start(services, Arc::clone(&commands)).await;
    peer_rpc::answer(services, Arc::downgrade(&commands));
    crate::alerts::start(alerts, services, Arc::clone(&commands)).map_err(protocols::not_started)?;
    stage.open(Serving { handler: commands.clone(), transfers: Some(transfers) });
    let page = Page::new(services.clone(), permits, started);
    let health = Arc::new(health::NodeHealth { services: services.clone(), page });
    let mail = https::start(services, mailboxes, outbox, documents, commands.clone())?;
    let challenges = Arc::new(Responder { acme: services.acme.clone(), webroot: services.config.acme_webroot.clone() });
    let handshake = web::Handshake { acceptor: services.tls.speaking(&web::SPOKEN).acceptor(), challenges };
    let http_port = sockets.of(Service::Http).first().map(|socket| socket.address.port());
    let ports = http_port.zip(https_port).map(|(http, https)| web::WebPorts { http, https });
    for (service, listener) in web {
        // A scraper asks itself; no balancer stands in front of it.
        let balancers = if service == Service::Metrics { &[][..] } else { &services.config.proxy_protocol_from[..] };
        let incoming = net::Incoming::new(listener, Balancers::new(balancers));
        let endpoints =
            if service == Service::Metrics { web::Endpoints::Metrics } else { web::Endpoints::Health(ports) };
        if service == Service::Https {
            let stop = services.stop.clone().cancelled_owned();
            let proxies = web::Proxies::new(&services.config.forwarded_from);
            tokio::spawn(web::serve_mail(incoming, handshake.clone(), mail.clone(), proxies, stop));
        } else {
            let challenges = (service == Service::Http).then(|| handshake.challenges.clone());
            tokio::spawn(web::serve(incoming, endpoints, health.clone(), challenges, last.clone().cancelled_owned()));
        }
    }
    mta_sts_sync::start(services, policies);
    jobs::start_local(services, files)?;
    let (mail, unavailable) = (Some((network, queue)), sockets.unavailable);
    Ok(Running { mail, admin: commands, restart, listeners, unavailable, last, _kinds: kinds })
}

/// Sessions by the limit of open files, which [`raise_file_limit`] has raised.
fn permits_for_this_system() -> Permits {
    let files_max = rustix::process::getrlimit(rustix::process::Resource::Nofile).current.unwrap_or(u64::MAX);
    let (permits, percent) = Permits::for_open_files(files_max);
    if percent < 100 {
        tracing::warn!(
            files_max,
            percent,
            "open file limit is low, so session limits are reduced to {percent}%; raise LimitNOFILE or ulimit -Hn"
        );
    }
    permits
}

fn web_listeners(sockets: &Sockets) -> Result<Vec<(Service, BoundListener)>, NetworkError> {
    let of = |service| sockets.of(service).iter().map(move |socket| Ok((service, socket.listen()?)));
    of(Service::Http).chain(of(Service::Https)).chain(of(Service::Metrics)).collect()
}

/// Sessions are told and awaited, background work ends, groups drain, the store is synced and closed.
async fn stop(node: Node) -> Result<(), BootError> {
    let Node { store, services, running } = node;
    if let Some((network, queue)) = running.mail {
        tokio::join!(network.stop(), queue.stop());
        services.backup.stop().await;
    }
    services.stop.cancel();
    let tasks = &services.runner.tasks;
    tasks.close();
    if tokio::time::timeout(STOP_TIMEOUT, tasks.wait()).await.is_err() {
        tracing::warn!(tasks = tasks.len(), "background tasks did not stop in time, aborting them");
    }
    services.spam.learner.drain_backlog().await;
    history::finish(&services, &running.admin).await;
    services.cluster.shutdown().await;
    running.last.cancel();
    let closed = tokio::task::spawn_blocking(move || store.close()).await;
    let path = services.config.data.clone();
    closed.map_err(|error| BootError::Other(error.to_string()))?.map_err(|error| BootError::File { path, error })?;
    tracing::info!("stopped");
    Ok(())
}
