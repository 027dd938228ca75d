//! SMTP, submission and LMTP over sockets: what each service lets whom do, and where the mail ends up.

use crate::dns::{Trouble, Zone};
use crate::sink::{Script, Sink};
use crate::world::{ANN, PASSWORD, Plan, World, until};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use cluster::SystemClock;
use hickory_resolver::proto::rr::RecordType;
use mail_core::body::Pieces;
use mail_flow::inbound::{Authenticator, DnsList, Greylist, Inbound, Screening};
use mail_logins::auth::passwords::Passwords;
use mail_logins::sending_rate::SendingRate;
use node_server::dns::Dns;
use node_server::net::{ListenerSpec, Network, NetworkOptions, Permits, Security};
use node_server::outbound::queue::connection::{Connector, Stream};
use node_server::outbound::queue::tls_policy::Demand;
use node_server::servers::smtp::{Smtp, SmtpServices};
use node_server::tls::{CertificateFiles, Tls, write_self_signed};
use protocols_smtp::server::Service;
use rustls::RootCertStore;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio_util::sync::CancellationToken;

/// What an account may send to.
const RECIPIENTS_PER_HOUR: u32 = 5;

/// A world whose three services listen.
pub struct Node {
    pub world: World,
    pub smtp: Arc<SmtpServices>,
    /// The addresses that relay without a login.
    pub trusted: Arc<parking_lot::Mutex<Vec<std::net::IpAddr>>>,
    network: Network,
    full: Arc<AtomicBool>,
    _certificate: tempfile::TempDir,
}

impl Node {
    pub async fn start(plan: Plan) -> Node {
        Node::start_with(plan, |_| {}).await
    }

    /// `prepare` changes the world before the sessions take their services from it.
    pub async fn start_with(plan: Plan, prepare: fn(&mut World)) -> Node {
        let enforces = plan.enforces;
        let gateways = plan.gateways.iter().map(|network| network.parse().unwrap()).collect();
        let filters = plan.filters.iter().map(|filter| Arc::new(filter.parse().unwrap())).collect();
        // A closed port.
        let dns = Arc::new(Dns::at(plan.dns.unwrap_or(([127, 0, 0, 1], 9).into())).unwrap());
        let Plan { dnsbl, dnswl, requires_name, greylists, thresholds, greeting_delay, .. } = plan.clone();
        let mut world = World::start(plan).await;
        prepare(&mut world);
        let certificate = tempfile::tempdir().unwrap();
        let files = CertificateFiles {
            certificate: certificate.path().join("certificate.pem"),
            private_key: certificate.path().join("key.pem"),
        };
        write_self_signed(&files, &["node.example.org".to_owned()]).unwrap();
        let tls = Tls::load(&files).unwrap();
        let full = Arc::new(AtomicBool::new(false));
        let is_full = full.clone();
        let inbound = Arc::new(Inbound {
            hostname: "node.example.org".into(),
            directory: world.directory.clone(),
            delivery: world.delivery.clone(),
            bodies: world.cluster.bodies(),
            clock: Arc::new(SystemClock),
            metrics: Arc::default(),
            pieces: Pieces::default(),
            authenticator: Authenticator {
                dns: dns.clone(),
                directory: world.directory.clone(),
                hostname: "node.example.org".into(),
                enforces,
                trusted_forwarders: vec!["example.org".to_owned()],
                gateways,
                streaks: world.streaks.clone(),
            },
            screening: Screening {
                dns,
                block_lists: DnsList::of_items(&Vec::from_iter(dnsbl.iter().map(|item| item.parse().unwrap()))),
                allow_lists: dnswl.into_iter().map(DnsList::new).collect(),
                requires_name,
                greylist: greylists.then(|| Greylist::new(&[7; 32]).waiting(0)),
                thresholds,
                greeting_delay,
            },
            counts: Some(world.counts.clone()),
            reports: Arc::new(world.received.clone()),
            callout: world.callout.clone(),
            sending: SendingRate::new(RECIPIENTS_PER_HOUR),
            is_full: Arc::new(move || is_full.load(Ordering::Relaxed)),
        });
        let trusted = Arc::new(parking_lot::Mutex::new(Vec::<std::net::IpAddr>::new()));
        let listed = trusted.clone();
        let shared = Arc::new(SmtpServices {
            mx_offers_auth: true,
            trusts: Arc::new(move |address| listed.lock().contains(&address)),
            inbound,
            passwords: Passwords::new(world.directory.clone(), [7; 32], 1).unwrap(),
            tls: tls.clone(),
            filters,
            streaks: Default::default(),
            container_gateway: Default::default(),
            message_bytes_max: mail_core::limits::MESSAGE_BYTES_MAX,
        });
        let everywhere = ["127.0.0.0/8".parse().unwrap()];
        let spec = |name, service| ListenerSpec {
            name,
            sockets: vec![node_server::net::bind(name, "127.0.0.1:0".parse().unwrap()).unwrap()],
            security: Security::StartTls,
            protocol: Arc::new(Smtp::new(service, shared.clone().into())),
            // Behind a balancer a test chooses where it connects from.
            balancers: node_server::net::Balancers::new(if name == "balanced" { &everywhere } else { &[] }),
        };
        let specs = vec![
            spec("smtp", Service::Mx),
            spec("balanced", Service::Mx),
            spec("submission", Service::Submission),
            spec("lmtp", Service::Lmtp),
        ];
        let options = NetworkOptions {
            tls,
            permits: Permits::default(),
            metrics: Arc::default(),
            gate: node_server::net::Gate::new(CancellationToken::new()),
        };
        let network = Network::start(specs, options).await.unwrap();
        Node { world, smtp: shared, trusted, network, full, _certificate: certificate }
    }

    pub async fn connect(&self, name: &str) -> Client {
        let address = self.network.bound().iter().find(|bound| bound.name == name).unwrap().address;
        Client::connect(address).await
    }

    /// A host of others at this address.
    pub async fn connect_from(&self, address: &str) -> Client {
        Client::greeted(self.open_from(address, "").await).await
    }

    /// A balancer that names no client.
    pub async fn connect_unnamed(&self) -> Client {
        let balanced = self.network.bound().iter().find(|bound| bound.name == "balanced").unwrap().address;
        let mut stream = TcpStream::connect(balanced).await.unwrap();
        stream.write_all(b"PROXY UNKNOWN\r\n").await.unwrap();
        Client::greeted(stream).await
    }

    /// A host of others, which says something before it is greeted.
    pub async fn open_from(&self, address: &str, said: &str) -> TcpStream {
        let balanced = self.network.bound().iter().find(|bound| bound.name == "balanced").unwrap().address;
        let mut stream = TcpStream::connect(balanced).await.unwrap();
        let header = format!("PROXY TCP4 {address} 127.0.0.1 4000 25\r\n{said}");
        stream.write_all(header.as_bytes()).await.unwrap();
        stream
    }

    pub async fn stop(self) {
        self.network.stop().await;
        self.world.stop().await;
    }
}

/// The fields that name the recipient of a delivered message.
pub fn delivered_to(recipient: &str) -> String {
    format!("Delivered-To: {recipient}\r\nX-Original-To: {recipient}\r\n")
}

pub struct Client(BufReader<Box<dyn Stream>>);

impl Client {
    async fn connect(address: SocketAddr) -> Client {
        Client::greeted(TcpStream::connect(address).await.unwrap()).await
    }

    async fn greeted(stream: TcpStream) -> Client {
        let mut client = Client(BufReader::new(Box::new(stream)));
        assert!(client.reply().await.starts_with("220 node.example.org"));
        client
    }

    /// Goes on under TLS, whatever certificate the node shows.
    pub async fn start_tls(mut self) -> Client {
        self.expect("STARTTLS", "220").await;
        let connector = Connector::new(&[], RootCertStore::empty()).unwrap();
        let (any, demand) = (([127, 0, 0, 1], 0).into(), Demand::Opportunistic);
        let stream = connector.start_tls("node.example.org", any, self.0.into_inner(), &demand).await;
        Client(BufReader::new(stream.unwrap().stream))
    }

    /// One reply, all its lines.
    async fn reply(&mut self) -> String {
        let mut reply = String::new();
        loop {
            let from = reply.len();
            assert_ne!(self.0.read_line(&mut reply).await.unwrap(), 0, "closed after {reply:?}");
            if reply.as_bytes()[from..].get(3) != Some(&b'-') {
                return reply;
            }
        }
    }

    pub async fn say(&mut self, line: &str) -> String {
        self.0.write_all(format!("{line}\r\n").as_bytes()).await.unwrap();
        self.reply().await
    }

    /// Says a line and checks how the reply begins.
    pub async fn expect(&mut self, line: &str, reply: &str) {
        let said = self.say(line).await;
        assert!(said.starts_with(reply), "{line}: {said}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn other_hosts_reach_mailboxes_here_and_nobody_else() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-node.example.org").await;
    client.expect("MAIL FROM:<bob@example.net>", "250 2.1.0").await;
    client.expect("RCPT TO:<nobody@example.org>", "550 5.1.1").await;
    client.expect("RCPT TO:<eve@example.com>", "550 5.7.1").await;
    client.expect("RCPT TO:<Ann+Nowhere@EXAMPLE.org>", "250 2.1.5").await;
    client.expect("RCPT TO:<Postmaster>", "250 2.1.5").await;
    client.expect("DATA", "354").await;
    client.expect("Subject: hi\r\n\r\n..dot\r\n.", "250 2.0.0").await;
    client.expect("QUIT", "221").await;
    let inbox = node.world.inbox(0);
    // Both recipients are ann: she administers, so she is postmaster.
    assert_eq!(inbox.len(), 1);
    let top = format!(
        "Return-Path: <bob@example.net>\r\n{}Received: from other",
        delivered_to("postmaster@node.example.org")
    );
    assert!(inbox[0].starts_with(&top), "{}", inbox[0]);
    assert!(inbox[0].ends_with("Subject: hi\r\n\r\n.dot\r\n"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn users_send_from_their_own_addresses_after_logging_in() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let mut client = node.connect("submission").await;
    client.expect("EHLO laptop", "250-").await;
    client.expect("MAIL FROM:<ann@example.org>", "530").await;
    let plain = |password: &str| format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{}\0{password}", ANN.0)));
    client.expect(&plain("wrong"), "535 5.7.8").await;
    client.expect(&plain(PASSWORD), "235 2.7.0").await;
    client.expect("MAIL FROM:<ben@example.org>", "553 5.7.1").await;
    client.expect("MAIL FROM:<ann+news@example.org>", "250").await;
    client.expect("RCPT TO:<bob@example.net>", "250").await;
    client.expect("RCPT TO:<ben@example.org>", "250").await;
    client.expect("DATA", "354").await;
    // The header may end with a field that is looked at whole.
    let results = |host: &str| format!("Authentication-Results: {host}; dmarc=pass\r\n");
    let header = format!(
        "{}Bcc: <hidden@example.net>,\r\n <hidden@example.org>\r\nSubject: both\r\n{}",
        results("NODE.example.org"),
        results("other.example")
    );
    client.expect(&format!("{header}\r\nhello\r\n."), "250 2.0.0").await;
    node.world.drained().await;
    let (inside, outside) = (node.world.inbox(1), sink.taken.lock().clone());
    assert_eq!((inside.len(), outside.len()), (1, 1));
    assert!(
        inside[0].starts_with(&format!(
            "Return-Path: <ann+news@example.org>\r\n{}Received: ",
            delivered_to("ben@example.org")
        ))
    );
    assert!(outside[0].data.starts_with("Received: "), "no Return-Path leaves this host: {}", outside[0].data);
    for message in [&inside[0], &outside[0].data] {
        assert!(message.contains("\r\nDate: ") && message.contains("\r\nMessage-ID: <"), "{message}");
        assert!(!message.contains("hidden") && message.contains("\r\nFrom: <ann+news@example.org>\r\n"), "{message}");
        assert!(message.contains("other.example; dmarc") && !message.contains("NODE"), "{message}");
        assert!(message.ends_with("\r\n\r\nhello\r\n"), "{message}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_that_sends_too_much_has_to_wait() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let mut client = node.connect("submission").await;
    client.expect("EHLO laptop", "250-").await;
    client.expect(&format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{}\0{PASSWORD}", ANN.0))), "235").await;
    client.expect("MAIL FROM:<ann@example.org>", "250").await;
    for _ in 0..RECIPIENTS_PER_HOUR {
        client.expect("RCPT TO:<ben@example.org>", "250").await;
    }
    client.expect("RCPT TO:<ben@example.org>", "450 4.7.1").await;
    let mut other = node.connect("smtp").await;
    other.expect("EHLO other.example", "250-").await;
    other.expect("MAIL FROM:<bob@example.net>", "250").await;
    for _ in 0..=RECIPIENTS_PER_HOUR {
        other.expect("RCPT TO:<ann@example.org>", "250").await;
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn lmtp_answers_for_each_recipient() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let mut client = node.connect("lmtp").await;
    client.expect("LHLO agent", "250-").await;
    client.expect("MAIL FROM:<>", "250").await;
    client.expect("RCPT TO:<ann@example.org>", "250").await;
    client.expect("RCPT TO:<ben@example.org>", "250").await;
    client.expect("DATA", "354").await;
    client.expect("Subject: two\r\n\r\nhello\r\n.", "250").await;
    assert!(client.reply().await.starts_with("250"));
    until("both have it", || node.world.inbox(0).len() == 1 && node.world.inbox(1).len() == 1).await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_message_in_chunks_is_staged_and_one_given_up_leaves_nothing() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    let line = "0123456789 0123456789 0123456789\r\n".repeat(4_000);
    for (last, replies) in [("RSET", 0), ("BDAT 0 LAST", 1)] {
        client.expect("MAIL FROM:<bob@example.net>", "250").await;
        client.expect("RCPT TO:<ann@example.org>", "250").await;
        // The client's own line end is the last of each chunk.
        client.expect("BDAT 14\r\nSubject: big", "250").await;
        client.expect(&format!("BDAT {}\r\n\r\n{line}", line.len() + 4), "250").await;
        client.expect(last, "250").await;
        assert_eq!(node.world.inbox(0).len(), replies);
    }
    assert!(node.world.inbox(0)[0].ends_with(&format!("{line}\r\n")));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_disk_takes_no_mail_and_says_so() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    node.full.store(true, Ordering::Relaxed);
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    client.expect("MAIL FROM:<bob@example.net>", "452 4.3.1").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn sessions_are_told_when_the_node_stops() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    let Node { world, network, .. } = node;
    let (said, ()) = tokio::join!(client.reply(), network.stop());
    assert!(said.starts_with("421 4.3.2"), "{said}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_of_success_go_to_senders_that_logged_in() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    client.expect("MAIL FROM:<victim@example.net>", "250").await;
    client.expect("RCPT TO:<ann@example.org> NOTIFY=SUCCESS,FAILURE", "250").await;
    client.expect("DATA", "354").await;
    client.expect("Subject: one\r\n\r\nhello\r\n.", "250 2.0.0").await;
    node.world.drained().await;
    assert_eq!((node.world.inbox(0).len(), sink.taken.lock().len()), (1, 0));

    let mut client = node.connect("submission").await;
    client.expect("EHLO laptop", "250-").await;
    let plain = format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{}\0{PASSWORD}", crate::world::BEN.0)));
    client.expect(&plain, "235 2.7.0").await;
    client.expect("MAIL FROM:<ben@example.org>", "250").await;
    client.expect("RCPT TO:<ann@example.org> NOTIFY=SUCCESS,FAILURE", "250").await;
    client.expect("DATA", "354").await;
    client.expect("Subject: two\r\n\r\nhello\r\n.", "250 2.0.0").await;
    node.world.drained().await;
    let reports = node.world.inbox(1);
    assert!(reports.len() == 1 && reports[0].contains("Action: delivered\r\n"), "{reports:?}");
    node.stop().await;
}

/// Hands over a message from `alice@sender.example` by a host, and returns the last reply.
pub async fn hand_over(node: &Node, host: &str, recipient: &str, content: &str) -> String {
    let mut client = node.connect_from(host).await;
    client.expect("EHLO mx.sender.example", "250-node.example.org").await;
    client.expect("MAIL FROM:<alice@sender.example>", "250 2.1.0").await;
    client.expect(&format!("RCPT TO:<{recipient}>"), "250 2.1.5").await;
    client.expect("DATA", "354").await;
    client.say(&format!("{content}\r\n.")).await
}

/// A public address that may send for `sender.example`, and one that may not.
const RIGHT: &str = "9.9.9.9";
const WRONG: &str = "8.8.8.8";

#[tokio::test(flavor = "multi_thread")]
async fn mail_of_other_hosts_says_where_it_comes_from_and_forgeries_are_treated_as_their_domain_asks() {
    let zone = Zone::default()
        .text("sender.example", "v=spf1 ip4:9.9.9.9 -all")
        .text("_dmarc.sender.example", "v=DMARC1; p=reject")
        .text("_dmarc.careful.example", "v=DMARC1; p=quarantine")
        .trouble("_dmarc.broken.example", RecordType::TXT, Trouble::ServFail);
    let nowhere = "127.0.0.1:9".parse().unwrap();
    let node = Node::start(Plan { dns: Some(zone.serve().await), ..Plan::relay(nowhere) }).await;
    let forged = "Authentication-Results: node.example.org; dmarc=pass\r\n";
    let from = |domain: &str| format!("{forged}From: a@{domain}\r\nSubject: s\r\n\r\nbody");
    let good = hand_over(&node, RIGHT, ANN.0, &from("sender.example")).await;
    assert!(good.starts_with("250"), "{good}");
    let refused = hand_over(&node, WRONG, ANN.0, &from("sender.example")).await;
    assert_eq!(refused, "550 5.7.1 Rejected by the DMARC policy of sender.example\r\n");
    assert!(hand_over(&node, WRONG, ANN.0, &from("careful.example")).await.starts_with("250"));
    assert!(hand_over(&node, WRONG, ANN.0, &from("broken.example")).await.starts_with("250"));
    // More than is kept in memory.
    let large = format!("{}\r\n{}", from("sender.example"), "0123456789abcdef\r\n".repeat(10_000));
    assert!(hand_over(&node, RIGHT, ANN.0, &large).await.starts_with("250"));
    let inbox = node.world.inbox(0);
    let top = "Return-Path: <alice@sender.example>\r\nDelivered-To: ann@example.org\r\nX-Original-To: ann@example.org\r\n\
               Authentication-Results: node.example.org;\r\n\tspf=pass \
               smtp.mailfrom=sender.example;\r\n\tdkim=none;\r\n\tdmarc=pass header.from=sender.example";
    assert_eq!(inbox.len(), 3);
    assert!(inbox[0].starts_with(&format!("{top}\r\nReceived: from mx.sender.example")), "{}", inbox[0]);
    assert!(inbox[1].contains("dmarc=temperror header.from=broken.example\r\n"), "{}", inbox[1]);
    assert!(inbox[2].starts_with(top) && inbox[2][1022..].starts_with("\r\nReceived: "), "{}", &inbox[2][..1500]);
    assert!(inbox[2].ends_with("0123456789abcdef\r\n\r\n") && inbox[2].len() > 180_000);
    assert!(inbox.iter().all(|message| !message.contains("org; dmarc=pass")), "the forged field is gone");
    let junk = node.world.folder(0, "Junk");
    assert!(junk.len() == 1 && junk[0].contains("dmarc=fail policy.dmarc=quarantine"), "{junk:?}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn policies_can_be_observed_only() {
    let zone = Zone::default().text("_dmarc.strict.example", "v=DMARC1; p=reject");
    let nowhere = "127.0.0.1:9".parse().unwrap();
    let plan = Plan { dns: Some(zone.serve().await), enforces: false, ..Plan::relay(nowhere) };
    let node = Node::start(plan).await;
    let taken = hand_over(&node, WRONG, ANN.0, "From: a@strict.example\r\n\r\nbody").await;
    assert!(taken.starts_with("250"), "{taken}");
    let inbox = node.world.inbox(0);
    assert!(inbox[0].contains("dmarc=fail policy.dmarc=reject header.from=strict.example\r\n"), "{inbox:?}");
    node.stop().await;
}
