//! Administration and the leader's jobs of one simulated node, wired as `node/server/src/boot` does, with short intervals.

use super::administration::{Administration, DOMAIN};
use super::host::true_clock;
use super::queue::RETRY;
use crate::network::Machine;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::future::BoxFuture;
use mail_api::admin::{AdminError, Execute, SettingSource};
use mail_core::directory::{Directory, LocalDirectory};
use mail_core::dkim::Rotation;
use mail_core::dkim::{KeyGenerator, KeyManager};
use mail_core::runner::Runner;
use mail_core::settings::{Overrides, Settings};
use mail_flow::delivery::Delivery;
use mail_flow::jobs::{Intervals, Jobs};
use mail_flow::reports::Question;
use mail_flow::reports::Reporter;
use mail_junk::spam::SpamFilter;
use mail_logins::auth::passkeys::Passkeys;
use mail_logins::sources::Sources;
use mail_mailbox::Mailboxes;
use mail_operations::acme::Acme;
use mail_operations::admin::people::account_lines::Accounts;
use mail_operations::admin::{Admin, LocalNode, Services};
use mail_operations::backup::Backup;
use protocols_auth::dkim::Algorithm;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// In a node these are minutes and hours; here a run lasts seconds.
const INTERVALS: Intervals = Intervals {
    orphan_scan: Duration::from_secs(10),
    missing_dkim_keys: Duration::from_millis(1_500),
    dkim_rotation: Duration::from_millis(700),
    reports: Duration::from_millis(500),
};
/// Keys get successors at this age. Those sign two days later, so a run sees one scheduled rotation of each key.
const KEY_AGE: Duration = Duration::from_secs(3);
/// Generating an RSA key takes longer than a whole seed.
const RSA_KEY: &str = include_str!("../../../../protocols/auth/src/dkim/test_key.txt");

/// The services of a node.
pub struct Node {
    /// Executes admin commands.
    pub admin: Admin,
    /// Answers challenges.
    pub acme: Acme,
    /// Reads the node's replica of the directory.
    pub directory: Directory,
    /// The settings in force.
    pub settings: Settings,
    /// Stores and queues mail.
    pub delivery: Delivery,
    /// Its mailboxes.
    pub mailboxes: Mailboxes,
    /// Synchronises login sources.
    pub sources: Sources,
    /// Follows the samples.
    pub spam: SpamFilter,
}

/// Must run as a task of the machine.
pub fn start(
    administration: &Administration,
    machine: Machine,
    mailboxes: Mailboxes,
    backup: Backup,
    runner: &Runner,
    stop: CancellationToken,
) -> Node {
    let (cluster, clock) = (mailboxes.proposer().cluster.clone(), mailboxes.proposer().clock.clone());
    let directory = Directory::new(LocalDirectory(cluster.clone()));
    let settings = Settings::new(directory.clone(), Overrides::default());
    let directory = directory.routed_by(settings.live(|values| Arc::clone(&values.routing)));
    let delivery = Delivery::new(cluster.clone(), clock, RETRY, Arc::default());
    // Which key signs depends on the time, so nodes whose clocks differ may disagree about it.
    let dkim_keys = KeyManager::new(cluster.clone(), directory.clone(), true_clock(), Arc::new(SeededKeys));
    let internet = &administration.internet;
    let counts = administration.reports.counts_of(machine);
    let reporter = Reporter {
        cluster: cluster.clone(),
        directory: directory.clone(),
        delivery: delivery.clone(),
        dns: internet.clone(),
        client: internet.clone(),
        clock: administration.reports.clone(),
        counts: counts.clone(),
        hostname: format!("node.{DOMAIN}"),
        domain: DOMAIN.to_owned(),
    };
    cluster.set_question_handler(Arc::new(move |question| {
        let answer: Result<bytes::Bytes, cluster::transport::AnyError> = match Question::decode(&question) {
            Ok(Question::Counts { day, slice }) => Ok(model::codec::encode(&counts.slice(day, slice)).into()),
            other => Err(format!("unexpected query {other:?}").into()),
        };
        Box::pin(std::future::ready(answer))
    }));
    let acme = Acme {
        cluster: cluster.clone(),
        directory: directory.clone(),
        clock: true_clock(),
        authority: Arc::new(administration.ca.clone()),
        dns: Arc::new(administration.ca.clone()),
        public_hostname: Some(super::ca::NAMES[0].to_owned()).into(),
    };
    acme.start(runner, std::future::ready(()));
    let connector = Arc::new(administration.login_source.clone());
    let sources = Sources::new(cluster.clone(), directory.clone(), true_clock(), Arc::default(), connector);
    let spam = idle_spam_filter(&cluster, &directory);
    spam.samples.start_following(runner);
    let jobs = Jobs {
        proposer: mailboxes.proposer().clone(),
        spam: spam.clone(),
        sources: sources.clone(),
        settings: settings.clone(),
        dkim_keys: dkim_keys.clone(),
        dkim_rotation: Rotation { keys: dkim_keys.clone(), dns: internet.clone(), age: Some(KEY_AGE).into() },
        reporter,
        site: Some(format!("https://{DOMAIN}")).into(),
        intervals: INTERVALS,
    };
    jobs.start(runner);
    let alerts = mail_operations::alerts::Alerts {
        cluster: cluster.clone(),
        directory: directory.clone(),
        delivery: delivery.clone(),
        clock: true_clock(),
        host: administration.incidents.clone(),
        hostname: format!("node.{DOMAIN}"),
    };
    alerts.start(
        runner,
        vec![("alert-health", Box::new(super::alerts::IncidentSensor(administration.incidents.clone())))],
    );
    let admin = Admin::new(Services {
        sources: sources.clone(),
        spam: spam.clone(),
        cluster,
        directory: directory.clone(),
        settings: settings.clone(),
        passwords: administration.passwords.clone(),
        passkeys: Passkeys::new(administration.passwords.clone(), mailboxes.clone()),
        mailboxes: mailboxes.clone(),
        delivery: delivery.clone(),
        backup,
        dkim_keys,
        acme: acme.clone(),
        clock: true_clock(),
        hostname: format!("node.{DOMAIN}"),
        processors: 1,
        stop,
        local_node: Arc::new(NoMachine),
    });
    Node { admin, acme, directory, settings, delivery, mailboxes, sources, spam }
}

/// It is on by settings of its own: in the cluster's, it would make the conflicting changes of scores valid.
pub(super) fn idle_spam_filter(cluster: &cluster::Cluster, directory: &Directory) -> SpamFilter {
    let flag = |name, value: &str| (name, (SettingSource::Flag, vec![value.to_owned()]));
    let overrides = Overrides(
        [flag("spam-filter", "true"), flag("junk-retention", "2s"), flag("folder-retention", "Expiring=2s")].into(),
    );
    let settings = Settings::new(directory.clone(), overrides);
    SpamFilter::new(cluster.clone(), directory.clone(), settings, true_clock(), Arc::default())
}

/// Draws Ed25519 keys from the seed. They make each generation of keys unique.
struct SeededKeys;

impl KeyGenerator for SeededKeys {
    fn private_key(&self, algorithm: Algorithm) -> Result<Vec<u8>, String> {
        match algorithm {
            Algorithm::RsaSha256 => STANDARD.decode(RSA_KEY.trim()).map_err(|error| error.to_string()),
            Algorithm::Ed25519Sha256 => Ok(mail_core::ids::random::<32>().to_vec()),
        }
    }
}

/// A simulated node has no listeners or files.
struct NoMachine;

impl<C: mail_api::admin::Command> Execute<C, Admin> for NoMachine {
    fn execute<'a>(&'a self, _: &'a Admin, command: C) -> BoxFuture<'a, Result<C::Reply, AdminError>> {
        Box::pin(std::future::ready(Err(AdminError::refused(format!(
            "{} needs a real machine",
            command.describe().text
        )))))
    }
}

impl LocalNode for NoMachine {
    fn parse_accounts(&self, _: &[u8]) -> Result<Accounts, String> {
        Err("files need a real machine".to_owned())
    }

    fn certificate(&self) -> Option<mail_api::admin::LocalCertificate> {
        None
    }

    fn webmail_origin(&self) -> Option<String> {
        Some("https://mail.example.org".to_owned())
    }
}
