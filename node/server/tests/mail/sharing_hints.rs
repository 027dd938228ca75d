//! The jobs that a node starts restore the hint of a right, so that its guest finds the folder again.

use crate::dns::Zone;
use crate::sessions::Node;
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, PASSWORD, Plan, World, until};
use bytes::Bytes;
use cluster::{Clock, SystemClock};
use futures::future::BoxFuture;
use mail_api::admin::Source;
use mail_core::accounts::Proposer;
use mail_core::body::Pieces;
use mail_core::dkim::KeyManager;
use mail_core::dkim::Rotation;
use mail_core::settings::{Overrides, Settings};
use mail_flow::jobs::{Intervals, Jobs};
use mail_flow::reports::ReportPoster;
use mail_flow::reports::Reporter;
use mail_junk::spam::SpamFilter;
use mail_logins::sources::{Connector, LoginSource, Sources};
use mail_mailbox::Mailboxes;
use mail_mailbox::write_queue::Unsupervised;
use model::directory::{self, registry};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights, owners};
use model::mailbox::{MailboxCommand, view};
use model::{GroupId, codec};
use node_server::dkim::SystemKeyGenerator;
use node_server::dns::Dns;
use node_server::net::{Balancers, Gate, ListenerSpec, Network, NetworkOptions, Permits, Security, bind};
use node_server::servers::imap::Imap;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio_util::sync::CancellationToken;

/// No login source, and no server that takes reports.
struct Nowhere;

impl Connector for Nowhere {
    fn client(&self, _: &Source) -> Result<Arc<dyn LoginSource>, String> {
        Err("no source".to_owned())
    }
}

impl ReportPoster for Nowhere {
    fn post<'a>(&'a self, _: &'a str, _: &'a str, _: Bytes) -> BoxFuture<'a, io::Result<()>> {
        Box::pin(std::future::ready(Err(io::Error::other("no server"))))
    }
}

/// As at a node's start, with its intervals.
async fn start_jobs(world: &World, proposer: Proposer, stop: CancellationToken) {
    let (cluster, directory) = (&world.cluster, &world.directory);
    let clock: Arc<dyn Clock> = Arc::new(SystemClock);
    let dns = Arc::new(Dns::at(Zone::default().serve().await).unwrap());
    let keys = KeyManager::new(cluster.clone(), directory.clone(), clock.clone(), Arc::new(SystemKeyGenerator));
    let settings = Settings::new(directory.clone(), Overrides::default());
    let jobs = Jobs {
        proposer,
        dkim_keys: keys.clone(),
        dkim_rotation: Rotation { keys, dns: dns.clone(), age: None::<Duration>.into() },
        reporter: Reporter {
            cluster: cluster.clone(),
            directory: directory.clone(),
            delivery: world.delivery.clone(),
            client: Arc::new(Nowhere),
            dns,
            clock: clock.clone(),
            counts: world.counts.clone(),
            hostname: "node.example.org".into(),
            domain: "localhost".into(),
        },
        spam: SpamFilter::new(cluster.clone(), directory.clone(), settings.clone(), clock.clone(), Arc::default()),
        sources: Sources::new(cluster.clone(), directory.clone(), clock, Arc::default(), Arc::new(Nowhere)),
        settings,
        site: None::<String>.into(),
        intervals: Intervals::default(),
    };
    jobs.start(&mail_core::runner::on_node(cluster, stop));
}

async fn serve_imap(node: &Node, proposer: Proposer) -> Network {
    let tls = node.smtp.tls.clone();
    let imap = Imap {
        hostname: "node.example.org".into(),
        jmap_session: None,
        passwords: node.smtp.passwords.clone(),
        mailboxes: Mailboxes::start(proposer.clone(), Arc::new(Unsupervised(proposer)), Pieces::default(), 2),
        tls: tls.clone(),
    };
    let spec = ListenerSpec {
        name: "imap",
        sockets: vec![bind("imap", "127.0.0.1:0".parse().unwrap()).unwrap()],
        security: Security::StartTls,
        protocol: Arc::new(imap),
        balancers: Balancers::new(&[]),
    };
    let gate = Gate::new(CancellationToken::new());
    let options = NetworkOptions { tls, permits: Permits::default(), metrics: Arc::default(), gate };
    Network::start(vec![spec], options).await.unwrap()
}

/// Whether a new session of ben lists ann's INBOX.
async fn is_listed(imap: &Network) -> bool {
    let address = imap.bound()[0].address;
    let (mut stream, mut found) = (BufReader::new(TcpStream::connect(address).await.unwrap()), false);
    for command in [format!("t LOGIN {} \"{PASSWORD}\"\r\n", BEN.0), "t LIST \"\" *\r\n".to_owned()] {
        stream.write_all(command.as_bytes()).await.unwrap();
        let mut line = String::new();
        while !line.starts_with("t ") {
            line.clear();
            assert_ne!(stream.read_line(&mut line).await.unwrap(), 0);
            found |= line.contains(&format!("Other Users/{}/INBOX", ANN.0));
        }
        assert!(line.starts_with("t OK"), "{line}");
    }
    found
}

#[tokio::test(flavor = "multi_thread")]
async fn a_right_without_its_hint_is_listed_once_the_jobs_have_started() {
    let sink = Sink::start(Script::default()).await;
    // Before his first login, ben's shard lacks his mailboxes.
    for (is_for_anyone, has_logged_in) in [(false, true), (true, true), (false, false)] {
        let node = Node::start(Plan::relay(sink.address)).await;
        let (world, (ann, shard), (ben, bens_shard)) = (&node.world, node.world.accounts[0], node.world.accounts[1]);
        let rows = |group| world.cluster.read_stale(group).unwrap();
        world.change_mailbox(shard, MailboxCommand::CreateAccount { account: ann, address: ANN.0.to_owned() }).await;
        let inbox = view::folder_id(&rows(shard), ann, "INBOX").unwrap().unwrap();
        let (mut list, grantee) = (Acl::default(), if is_for_anyone { Grantee::Anyone } else { Grantee::Account(ben) });
        list.set(grantee, Grant { allowed: Rights::LOOKUP | Rights::READ, denied: Rights::NONE });
        let action = ObjectAction::Create(codec::encode(&list).into());
        let change = ObjectChange { id: inbox.0.to_be_bytes().to_vec(), action };
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes: vec![change] };
        world.change_mailbox(shard, MailboxCommand::Objects { account: ann, changes }).await;
        let proposer = Proposer { cluster: world.cluster.clone(), clock: Arc::new(SystemClock) };
        let imap = serve_imap(&node, proposer.clone()).await;
        if has_logged_in {
            assert!(!is_listed(&imap).await);
        }

        let stop = CancellationToken::new();
        start_jobs(world, proposer, stop.clone()).await;
        let for_anyone = registry::SHARED_WITH_ANYONE.of(ann);
        let has_hint = || {
            owners(&rows(bens_shard), ben, 1).unwrap() == [ann]
                || directory::view::setting(&rows(GroupId::DIRECTORY), &for_anyone).unwrap().is_some()
        };
        until("the hint is restored", has_hint).await;
        assert!(is_listed(&imap).await, "for anyone: {is_for_anyone}");
        stop.cancel();
        imap.stop().await;
        node.stop().await;
    }
}
