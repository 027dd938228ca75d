//! A node's queue on a real store, without listeners: a domain, two accounts, a resolver and hosts of the test's making.

use cluster::{Clock, Cluster, DirectoryState, StartOptions, SystemClock};
use hickory_resolver::proto::dnssec::TrustAnchors;
use mail_core::directory::routing::{Relay, Routing, Rule};
use mail_core::directory::{Directory, DirectorySource};
use mail_core::dkim::SigningKeys;
use mail_core::ids;
use mail_core::retry::Retry;
use mail_flow::delivery::{Answers, Delivery, Message};
use mail_flow::queue::pacing::destinations::Destinations;
use mail_flow::queue::pacing::shares::Shares;
use mail_flow::queue::{Callout, ClaimTerms, Worker};
use mail_flow::recipients::Resolved;
use mail_flow::reports::Counts;
use mail_flow::reports::Reporter;
use mail_flow::scripts::Filters;
use mail_logins::auth::passwords::Hashes;
use model::directory::DirectoryCommand;
use model::directory::view::Target;
use model::mailbox::{MailboxCommand, Rules, view};
use model::queue::row::{Content, DsnEnvelope, Lease, Progress, QueueRecipient, QueueRow};
use model::queue::{NewQueued, QueueCommand};
use model::{AccountId, BodyRef, Command, GroupId, ReadError, Reply, UnixMillis};
use node_server::dns::Dns;
use node_server::http_client::{self, Foreign, tls_trusting};
use node_server::outbound::queue::Queue;
use node_server::outbound::queue::connection::Connector;
use node_server::outbound::queue::hosts::Hosts;
use node_server::outbound::queue::idle::IdleSessions;
use node_server::outbound::queue::logins::Logins;
use node_server::outbound::queue::route::Router;
use node_server::outbound::queue::sender::Sender;
use node_server::outbound::queue::sts::Policies;
use node_server::reports::{HttpsPoster, Received};
use protocols_auth::reports::tls::{Fault, PolicyKind};
use protocols_base::address::Address;
use protocols_base::sasl::Password;
use protocols_smtp::{Mail, Notify, Recipient};
use rustls::RootCertStore;
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

/// The local accounts, both in different shards.
pub const ANN: (&str, u32) = ("ann@example.org", 1);
pub const BEN: (&str, u32) = ("ben@example.org", 2);

/// The host name of another node of the cluster.
pub const OTHER_NODE: &str = "two.example.org";

/// The password of both.
pub const PASSWORD: &str = "correct horse";

pub struct World {
    pub cluster: Cluster,
    pub delivery: Delivery,
    pub directory: Directory,
    pub accounts: Vec<(AccountId, GroupId)>,
    /// For reports on the day on which the world was made, however long the test takes.
    pub counts: Counts,
    /// Takes reports in mail for ann.
    pub received: Received,
    /// Asks as the latest queue sends.
    pub callout: Option<Callout>,
    /// The refusals of relays.
    pub streaks: mail_core::health::Streaks,
    plan: Plan,
    queue: Option<Queue>,
    _data: tempfile::TempDir,
}

impl Drop for World {
    fn drop(&mut self) {
        // The watch would create the ballast again while the directory is being removed, and leave 64 MiB behind.
        self.cluster.store().space_watch().stop();

        // RocksDB reserves 140 MiB for its log, which stays open until all tests have ended.
        let files = std::fs::read_dir(self._data.path().join("rows")).into_iter().flatten().flatten();
        for log in files.map(|file| file.path()).filter(|path| path.extension().is_some_and(|kind| kind == "log")) {
            let _ = std::fs::File::create(log);
        }
    }
}

/// What a world is made of.
#[derive(Clone)]
pub struct Plan {
    pub dns: Option<SocketAddr>,
    pub relay: Option<SocketAddr>,
    /// The relay's host name, which the resolver must know.
    pub relay_name: Option<&'static str>,
    /// The routing table, as `--route` names it.
    pub routes: Vec<String>,
    /// Where the hosts named by the resolver listen.
    pub port: u16,
    pub own_ports: Vec<u16>,
    /// Where connections come from.
    pub sources: Vec<IpAddr>,
    pub retry: Retry,
    /// Whether DMARC policies of others are applied.
    pub enforces: bool,
    /// User name and password for the relay, and for the hosts of `from:` rules.
    pub login: Option<(&'static str, &'static str)>,
    /// The third line of the relay's login.
    pub oauth: Option<String>,
    /// Content filters, as `--milter` names them.
    pub filters: Vec<String>,
    /// DNS lists that refuse or count points, and that allow.
    pub dnsbl: Vec<&'static str>,
    pub dnswl: Vec<String>,
    /// The networks of gateways.
    pub gateways: Vec<&'static str>,
    /// Whether hosts must have a name, and whether unknown ones must come back; then at once.
    pub requires_name: bool,
    pub greylists: bool,
    /// Points from which a message is junk.
    pub thresholds: Option<mail_flow::inbound::Thresholds>,
    /// How long hosts wait for the greeting.
    pub greeting_delay: Duration,
    /// Where policy hosts listen, if policies of other domains are to be heeded.
    pub policies: Option<u16>,
    /// Who signs what the name server says.
    pub anchors: Option<Arc<TrustAnchors>>,
    /// Whose certificates count.
    pub authorities: Arc<RootCertStore>,
}

/// Tries again at once, so that no test waits for minutes.
pub fn quick() -> Retry {
    Retry { first_ms: 1, soon_ms: 1, longest_ms: 1, ..Retry::default() }
}

impl Plan {
    pub fn relay(address: SocketAddr) -> Plan {
        Plan {
            dns: None,
            relay: Some(address),
            relay_name: None,
            routes: Vec::new(),
            port: 25,
            own_ports: Vec::new(),
            sources: Vec::new(),
            retry: quick(),
            enforces: true,
            filters: Vec::new(),
            dnsbl: Vec::new(),
            dnswl: Vec::new(),
            gateways: Vec::new(),
            requires_name: false,
            greylists: false,
            thresholds: None,
            greeting_delay: Duration::ZERO,
            login: None,
            oauth: None,
            policies: None,
            anchors: None,
            authorities: Arc::new(RootCertStore::empty()),
        }
    }

    pub fn dns(server: SocketAddr, port: u16) -> Plan {
        Plan { dns: Some(server), relay: None, port, ..Plan::relay(server) }
    }

    fn routing(&self) -> Routing {
        let login = self.login.map(|(user, password)| (user.to_owned(), Password::new(password.to_owned())));
        let rule = |item: &String| {
            let mut rule: Rule = item.parse().unwrap();
            if let Some(relay) = rule.relay_mut().filter(|_| item.starts_with("from:")) {
                relay.login.clone_from(&login);
            }
            rule
        };
        let rules = self.routes.iter().map(rule).collect();
        let named = |at: SocketAddr| self.relay_name.map_or(at.to_string(), |name| format!("{name}:{}", at.port()));
        let oauth = self.oauth.as_ref().map(|line| Box::new(line.parse().unwrap()));
        let relay = self.relay.map(|relay| Relay { login, oauth, ..Relay::new(named(relay).parse().unwrap()) });
        Routing::new(rules, relay, None)
    }
}

struct Rows(Cluster);

/// A clock that stands still.
struct Stopped(UnixMillis);

impl Clock for Stopped {
    fn now(&self) -> UnixMillis {
        self.0
    }
}

impl DirectorySource for Rows {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        let view = self.0.read_stale(GroupId::DIRECTORY).map_err(|error| ReadError(error.to_string()))?;
        Ok(Box::new(view))
    }

    fn state(&self) -> Option<DirectoryState> {
        self.0.directory_state()
    }
}

impl World {
    pub async fn start(plan: Plan) -> World {
        let data = tempfile::tempdir().unwrap();
        let store = storage::Store::open(storage::Options {
            data: data.path().to_owned(),
            decode: Arc::new(|record: &[u8]| cluster::decode_record(record)),
            progress: Box::new(|_, _| {}),
            block_cache_bytes: None,
            witness: false,
        });
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let options = StartOptions { clock: clock.clone(), ..StartOptions::alone(store.unwrap(), "one") };
        let cluster = Cluster::start(options).await.unwrap();
        let accounts = vec![add(&cluster, ANN).await, add(&cluster, BEN).await];
        let directory = Directory::new(Rows(cluster.clone())).routed_by(Arc::new(plan.routing()));
        let filters = Filters::new(directory.clone(), "one".to_owned());
        let delivery = Delivery::new(cluster.clone(), clock, plan.retry, Arc::default()).filtered_by(filters);
        let counts = Counts::new(Arc::new(Stopped(SystemClock.now())));
        let received = Received::new(Some(ANN.0.to_owned()).into(), data.path().join("received-reports"));
        let mut world = World {
            cluster,
            delivery,
            directory,
            accounts,
            counts,
            received,
            callout: None,
            streaks: Default::default(),
            plan,
            queue: None,
            _data: data,
        };
        world.start_queue().await;
        world
    }

    pub async fn start_queue(&mut self) {
        let plan = &self.plan;
        let dns = plan.dns.map_or_else(Dns::system, Dns::at).unwrap();
        let dns = dns.validating(plan.anchors.clone()).unwrap();
        let policies = plan.policies.map(|port| policies(port, dns.clone(), plan.authorities.clone()));
        let shares = Shares::new(self.directory.clone(), self.cluster.clone());
        let outside: Arc<dyn mail_flow::queue::Outside> = Arc::new(Sender {
            logins: Logins::new(dns.clone(), plan.authorities.clone()).unwrap(),
            router: Router::new(dns, "node.example.org", plan.port)
                .among(vec![OTHER_NODE.to_owned()].into())
                .coming_from(&plan.sources),
            connector: Connector::new(&plan.own_ports, plan.authorities.clone()).unwrap().coming_from(&plan.sources),
            hostname: "node.example.org".into(),
            hosts: Hosts::default(),
            shares: shares.clone(),
            // However slow the machine is, none is closed between two messages of a test.
            idle: IdleSessions::lasting(Duration::from_secs(600)),
            policies,
            counts: Some(self.counts.clone()),
            streaks: self.streaks.clone(),
        });
        self.callout = Some(Callout::new(self.directory.clone(), outside.clone().into()));
        let worker = Worker {
            readers: Default::default(),
            cluster: self.cluster.clone(),
            directory: self.directory.clone(),
            delivery: self.delivery.clone(),
            outside: outside.into(),
            hostname: "node.example.org".into(),
            destinations: Destinations::limited(shares),
            clock: Arc::new(SystemClock),
            retry: plan.retry.into(),
            expiry: Default::default(),
            signing: SigningKeys::new(self.directory.clone()).sealing(true.into()),
            claims: ClaimTerms::default(),
            metrics: Arc::default(),
        };
        let runner = mail_core::runner::on_node(&self.cluster, Default::default());
        self.queue = Some(Queue::start(worker, &runner).await.unwrap());
    }

    /// Sends the reports on the day on which the world was made, as on the evening of the next. They may be posted to this machine.
    pub async fn send_reports(&self) {
        const DAY: UnixMillis = 24 * 3600 * 1000;
        let dns = Dns::at(self.plan.dns.unwrap()).unwrap();
        let reporter = Reporter {
            cluster: self.cluster.clone(),
            directory: self.directory.clone(),
            delivery: self.delivery.clone(),
            client: Arc::new(HttpsPoster(foreign(dns.clone(), self.plan.authorities.clone()))),
            dns: Arc::new(dns),
            clock: Arc::new(SystemClock),
            counts: self.counts.clone(),
            hostname: "node.example.org".into(),
            domain: "localhost".into(),
        };
        let evening = (self.counts.today() + 2) * DAY - 1;
        reporter.send_due(evening, 0).await;
    }

    /// What was counted of sessions with the hosts of a domain: the kind of each policy, sessions that went well, and faults.
    pub fn sessions(&self, domain: &str) -> Vec<(PolicyKind, u64, Vec<Fault>)> {
        let slices =
            (0..mail_flow::limits::reports::REPORTS_SLICES).map(|slice| self.counts.slice(self.counts.today(), slice));
        let policies =
            slices.filter_map(|mut day| day.sessions.domains.remove(domain)).flat_map(|(_, policies)| policies);
        let faults = policies.map(|(policy, sessions)| {
            let faults = sessions.failures.keys().map(|failure| failure.fault).collect();
            (policy.kind, sessions.successful, faults)
        });
        faults.collect()
    }

    pub async fn stop_queue(&mut self) {
        if let Some(queue) = self.queue.take() {
            queue.stop().await;
        }
    }

    /// Claims what is queued for this node, as a run does that ends before it reports.
    pub async fn claim_everything(&self) {
        for shard in GroupId::shards() {
            let rows = model::queue::view::list(&self.cluster.read_stale(shard).unwrap(), None, 1_000).unwrap();
            let lease = Lease { holder: self.cluster.node(), until: SystemClock.now() + 3_600_000 };
            let messages = rows.into_iter().map(|(message, _)| message).collect();
            propose(&self.cluster, shard, Command::Queue(QueueCommand::Claim { messages, lease })).await;
        }
    }

    /// Accepts a message for outside addresses, as an authenticated session does.
    pub async fn send(&self, sender: Option<&str>, recipients: &[&str]) {
        self.send_with(sender, recipients, None).await;
    }

    pub async fn send_with(&self, sender: Option<&str>, recipients: &[&str], notify: Option<Notify>) {
        let resolved = recipients.iter().map(|address| {
            Resolved::new(
                Recipient { notify, ..Recipient::new(Address::parse(address).unwrap()) },
                vec![Target::Outside((*address).to_owned())],
            )
        });
        self.accept(sender, resolved.collect(), b"Subject: greetings\r\n\r\n.hello\r\n").await.unwrap();
    }

    /// Accepts content that MAIL described, from ann.
    pub async fn send_mail(&self, mail: Mail, recipients: &[&str], bytes: &[u8]) {
        let resolved = recipients.iter().map(|address| {
            Resolved::new(
                Recipient::new(Address::parse(address).unwrap()),
                vec![Target::Outside((*address).to_owned())],
            )
        });
        let mail = Mail { sender: Some(Address::parse(ANN.0).unwrap()), ..mail };
        self.accept_mail(mail, resolved.collect(), bytes).await.unwrap();
    }

    /// Accepts content for outside addresses from any sender.
    pub async fn send_as(&self, sender: &str, recipients: &[&str], bytes: &[u8]) {
        let resolved = recipients.iter().map(|address| {
            Resolved::new(
                Recipient::new(Address::parse(address).unwrap()),
                vec![Target::Outside((*address).to_owned())],
            )
        });
        self.accept(Some(sender), resolved.collect(), bytes).await.unwrap();
    }

    pub async fn change_directory(&self, command: DirectoryCommand) {
        assert_eq!(propose(&self.cluster, GroupId::DIRECTORY, Command::Directory(command)).await, Reply::Done);
    }

    /// Carries out a command by the latest rules.
    pub async fn change_mailbox(&self, shard: GroupId, command: MailboxCommand) {
        let command = Command::MailboxBy(Rules::Format5, command);
        let reply = propose(&self.cluster, shard, command).await;
        assert!(!matches!(reply, Reply::Refused(_)), "{reply:?}");
    }

    pub async fn accept(&self, sender: Option<&str>, recipients: Vec<Resolved>, bytes: &[u8]) -> Result<(), String> {
        let mail = Mail { sender: sender.map(|sender| Address::parse(sender).unwrap()), ..Mail::default() };
        self.accept_mail(mail, recipients, bytes).await
    }

    pub async fn accept_mail(&self, mail: Mail, recipients: Vec<Resolved>, bytes: &[u8]) -> Result<(), String> {
        let now = SystemClock.now();
        let body = self.body(bytes);
        let message = Message {
            id: ids::operation(now),
            accepted_at: now,
            mail,
            recipients,
            quarantine: None,
            local_body: Some(body.clone()),
            outside_body: Some(body),
        };
        let results = self.delivery.accept(&message, Answers::One).await;
        results.into_iter().collect::<Result<(), _>>().map_err(|reply| reply.to_string())
    }

    /// Puts so many messages for one address into the queue of a shard.
    pub async fn enqueue(&self, shard: GroupId, to: &str, count: usize) {
        let (now, body) = (SystemClock.now(), self.body(b"Subject: one of many\r\n\r\n"));
        let recipient = QueueRecipient {
            address: to.into(),
            original: None,
            notify: model::queue::row::Notify::default(),
            progress: Progress::Pending,
            last_text: String::new(),
        };
        let row = QueueRow {
            sender: ANN.0.into(),
            dsn: DsnEnvelope::default(),
            content: Content::default(),
            accepted_at: now,
            expires_at: now + self.plan.retry.lifetime_ms,
            next_attempt_at: now,
            attempts: 0,
            delay_told: false,
            hash: body.hash,
            size: body.size,
            lease: None,
            recipients: vec![recipient],
        };
        let new = || NewQueued { message: ids::operation(now), body: body.clone(), row: row.clone() };
        let command = QueueCommand::Enqueue((0..count).map(|_| new()).collect());
        assert_eq!(propose(&self.cluster, shard, Command::Queue(command)).await, Reply::Done);
    }

    pub fn body(&self, bytes: &[u8]) -> BodyRef {
        let mut staged = self.cluster.bodies().stage();
        staged.write(bytes).unwrap();
        staged.finish().unwrap()
    }

    /// The messages in an account's INBOX.
    pub fn inbox(&self, account: usize) -> Vec<String> {
        self.folder(account, "INBOX")
    }

    /// The messages in a folder of an account.
    pub fn folder(&self, account: usize, name: &str) -> Vec<String> {
        let (account, shard) = self.accounts[account];
        let rows = self.cluster.read_stale(shard).unwrap();
        let Some(folder) = view::folder_by_name(&rows, account, name).unwrap() else { return Vec::new() };
        let states = view::states(&rows, account, folder.id).unwrap();
        let rows = states
            .iter()
            .map(|state| model::mailbox::row::message(&rows, account, folder.id, state.uid).unwrap().unwrap());
        rows.map(|row| self.read(&row.hash, row.size)).collect()
    }

    fn read(&self, hash: &model::BodyHash, size: u64) -> String {
        let reader = self.cluster.bodies().open_body(hash).unwrap();
        let mut bytes = vec![0; size as usize];
        assert_eq!(reader.read_at(0, &mut bytes).unwrap(), bytes.len());
        String::from_utf8(bytes).unwrap()
    }

    /// Messages queued in all shards.
    pub fn queued(&self) -> usize {
        self.rows().len()
    }

    fn rows(&self) -> Vec<QueueRow> {
        let list = |shard| model::queue::view::list(&self.cluster.read_stale(shard).unwrap(), None, 1_000).unwrap();
        GroupId::shards().flat_map(list).map(|(_, row)| row).collect()
    }

    /// The queued recipients with their state and the last word about them.
    pub fn recipients(&self) -> BTreeMap<String, (Progress, String)> {
        let all = self.rows().into_iter().flat_map(|row| row.recipients);
        all.map(|to| (to.address, (to.progress, to.last_text))).collect()
    }

    /// Waits until the queue is empty.
    pub async fn drained(&self) {
        until("the queue is empty", || self.queued() == 0).await;
    }

    pub async fn stop(mut self) {
        self.stop_queue().await;
        self.cluster.shutdown().await;
    }
}

/// The policies of domains, from policy hosts at this port of this machine.
pub fn policies(port: u16, dns: Dns, authorities: Arc<RootCertStore>) -> Policies {
    let client = foreign(dns.clone(), authorities);
    Policies::at(port, dns, client, Arc::new(SystemClock))
}

/// Asks servers, also those on this machine.
fn foreign(dns: Dns, authorities: Arc<RootCertStore>) -> Foreign {
    let destinations = http_client::Destinations::new(dns, &["127.0.0.0/8".parse().unwrap()], Arc::new(Vec::new));
    Foreign::trusting(destinations, tls_trusting(authorities).unwrap())
}

pub async fn add(cluster: &Cluster, (address, shard): (&str, u32)) -> (AccountId, GroupId) {
    let domain = DirectoryCommand::AddDomain { name: "example.org".into() };
    propose(cluster, GroupId::DIRECTORY, Command::Directory(domain)).await;
    let credentials = Hashes::derive(PASSWORD).unwrap();
    let shard = GroupId(shard);
    let account = DirectoryCommand::AddAccount { address: address.into(), shard, credentials, admin: address == ANN.0 };
    match propose(cluster, GroupId::DIRECTORY, Command::Directory(account)).await {
        Reply::Account(account) => (account, shard),
        other => panic!("{other:?}"),
    }
}

async fn propose(cluster: &Cluster, group: GroupId, command: Command) -> Reply {
    cluster.propose(group, ids::operation(SystemClock.now()), command).await.unwrap()
}

/// Waits for a condition; fails the test when it does not come true within a minute.
pub async fn until(what: &str, condition: impl Fn() -> bool) {
    let wait = async {
        while !condition() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), wait).await.unwrap_or_else(|_| panic!("waited in vain: {what}"));
}
