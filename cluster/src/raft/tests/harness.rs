//! The harness for tests of replicas on several nodes: nodes of one process, each with its own store and transport.

use crate::files::Files;
use crate::raft::context::{Origin, ReplicaContext, SharedContext};
use crate::raft::network::message::ReplicaAddress;
use crate::raft::replica::Replica;
use crate::raft::replica::membership::Leadership;
use crate::raft::service::{RaftService, Replicas};
use crate::raft::types::{Member, Proposal};
use crate::runtime::Instant;
use crate::testing;
use crate::transport::ServeError;
use crate::transport::authority::Authority;
use crate::transport::{Duplex, Handler, Peer, Service, Transport, TransportOptions};
use bytes::Bytes;
use futures::future::BoxFuture;
use model::Flags;
use model::mailbox::{MailboxCommand, NewMessage, maildir, view};
use model::{AccountId, BodyRef, Command, Entry, FolderId, GroupId, NodeId, OperationId, Reply, txn};
use parking_lot::Mutex;
use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::ops::ControlFlow;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use storage::{ReadView, Store};
use tempfile::TempDir;

pub const SHARD: GroupId = GroupId(3);
pub const ACCOUNT: AccountId = AccountId(1);

/// The deadline of a test for what must happen.
pub fn patience() -> Instant {
    Instant::now() + Duration::from_secs(60)
}

/// A running node with at most one replica.
pub struct Node {
    pub id: NodeId,
    pub store: Store,
    pub context: ReplicaContext,
    pub transport: Transport,
    pub requests: Arc<RecordingHandler>,
    held: Arc<TestReplica>,
    shared: SharedContext,
}

/// The replica of a node, created when a leader first sends to it.
struct TestReplica {
    context: ReplicaContext,
    replica: Mutex<Option<Replica>>,
    making: tokio::sync::Mutex<()>,
}

/// Counts the requests for each service.
#[derive(Default)]
pub struct RecordingHandler {
    services: Mutex<HashMap<Service, usize>>,
    raft_service: OnceLock<RaftService>,
    /// Added to each call, as by a distance.
    pub delay: OnceLock<Duration>,
}

impl RecordingHandler {
    pub fn count(&self, service: Service) -> usize {
        self.services.lock().get(&service).copied().unwrap_or_default()
    }
}

impl Replicas for TestReplica {
    fn find(&self, address: ReplicaAddress) -> Option<Replica> {
        self.replica.lock().clone().filter(|_| address.replica == self.context.replica && address.group == SHARD)
    }

    fn find_or_create(&self, address: ReplicaAddress) -> BoxFuture<'_, Result<Replica, ServeError>> {
        Box::pin(async move {
            let _alone = self.making.lock().await;
            if address.replica != self.context.replica {
                return Err(ServeError::NoReplica(address.group));
            }
            if let Some(there) = self.find(address) {
                return Ok(there);
            }
            let made = Replica::start(&self.context, Origin::Joiner).await.map_err(ServeError::failed)?;
            *self.replica.lock() = Some(made.clone());
            Ok(made)
        })
    }
}

impl Handler for RecordingHandler {
    fn call(&self, from: NodeId, service: Service, request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>> {
        *self.services.lock().entry(service).or_default() += 1;
        Box::pin(async move {
            if let Some(delay) = self.delay.get() {
                crate::runtime::sleep(*delay).await;
            }
            self.raft_service.get().ok_or(ServeError::NotRunning)?.call(from, service, request).await
        })
    }

    fn stream(&self, from: NodeId, service: Service, head: Bytes, duplex: Duplex) -> BoxFuture<'_, ()> {
        *self.services.lock().entry(service).or_default() += 1;
        Box::pin(async move {
            if let Some(raft_service) = self.raft_service.get() {
                raft_service.stream(from, service, head, duplex).await;
            }
        })
    }

    fn join(&self, _binding: [u8; 32], _request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>> {
        Box::pin(async { Err(ServeError::Declined("nobody joins here")) })
    }
}

/// The nodes of a test, some of which may be down.
pub struct TestCluster {
    directories: BTreeMap<u64, TempDir>,
    addresses: BTreeMap<u64, Peer>,
    pub nodes: BTreeMap<u64, Node>,
}

pub fn replica_on(node: u64) -> u64 {
    node * 10
}

impl TestCluster {
    /// Three nodes of one cluster. The first founds the shard, the others have no replica.
    pub async fn three() -> TestCluster {
        let directories: BTreeMap<u64, TempDir> = (1..=3).map(|node| (node, tempfile::tempdir().unwrap())).collect();
        let mut cluster = TestCluster { directories, addresses: BTreeMap::new(), nodes: BTreeMap::new() };
        for node in 1..=3 {
            cluster.start(node).await;
        }
        let founder = cluster.nodes.get(&1).unwrap();
        let replica = Replica::start(&founder.context, Origin::Founder).await.unwrap();
        *founder.held.replica.lock() = Some(replica);
        cluster
    }

    /// Three nodes whose replicas all vote.
    pub async fn of_three_voters() -> TestCluster {
        let cluster = TestCluster::three().await;
        cluster.add_learners().await;
        cluster.replica(1).set_voters([10, 20, 30].into(), patience()).await.unwrap();
        cluster
    }

    /// Adds replicas of the shard on the second and the third node.
    pub async fn add_learners(&self) {
        for node in [2, 3] {
            let member = Member { node: NodeId(node), address: String::new() };
            self.replica(1).add_learner(replica_on(node), member, patience()).await.unwrap();
        }
    }

    /// Starts a node on its data directory, and its replica when it has one.
    pub async fn start(&mut self, node: u64) {
        let data = self.directories.get(&node).unwrap().path().to_path_buf();
        let store = testing::reopen_store(&data).await;
        let files = Files::open(store.disk()).unwrap();
        let authority = match self.nodes.values().next() {
            Some(other) => {
                let (key, certificate) =
                    Authority::open(&Files::open(other.store.disk()).unwrap(), other.id).unwrap().export().unwrap();
                Authority::adopt(&files, &key, &certificate, NodeId(node)).unwrap()
            }
            None => Authority::open(&files, NodeId(node)).unwrap(),
        };
        let key = authority.node_key_hash();
        let shared = SharedContext::default();
        let context = ReplicaContext::open(&store, NodeId(node), SHARD, replica_on(node), &shared).unwrap();
        let held =
            Arc::new(TestReplica { context: context.clone(), replica: Mutex::default(), making: Default::default() });
        let requests = Arc::new(RecordingHandler::default());
        let raft_service = RaftService::new(shared.peer_client.clone(), store.bodies(), held.clone());
        assert!(requests.raft_service.set(raft_service).is_ok());
        let bind: SocketAddr = ([127, 0, 0, 1], 0).into();
        let options = TransportOptions {
            bind,
            socket: None,
            authority: Arc::new(authority),
            node: NodeId(node),
            handler: requests.clone(),
            network: None,
            reach: crate::transport::Reach::PreviousRelease,
        };
        let transport = Transport::bind(options).await.unwrap();
        shared.connect(transport.clone());
        let address = transport.local_address().to_string();
        self.addresses.insert(node, Peer { address, key });
        if context.state.applied().is_some() {
            // Before any request can arrive, or it would be created a second time.
            *held.replica.lock() = Some(Replica::start(&context, Origin::Known).await.unwrap());
        }
        self.nodes.insert(node, Node { id: NodeId(node), store, context, transport, requests, held, shared });
        self.introduce();
    }

    /// Gives every node the addresses of all.
    fn introduce(&self) {
        let peers: BTreeMap<NodeId, Peer> =
            self.addresses.iter().map(|(node, peer)| (NodeId(*node), peer.clone())).collect();
        self.nodes.values().for_each(|node| node.transport.set_peers(peers.clone()));
    }

    /// Disconnects a node and stops it, as far as a test can: nothing that it has not synced is saved on the way.
    pub async fn kill(&mut self, node: u64) {
        let Node { transport, held, store, shared, .. } = self.nodes.remove(&node).unwrap();
        transport.shutdown().await;
        let replica = held.replica.lock().take();
        if let Some(replica) = replica {
            replica.stop().await;
        }
        shared.peer_client.disconnect();
        drop(held);
        crate::runtime::blocking(move || store.close().unwrap()).await.unwrap();
    }

    /// Waits until a node has received a request for a service.
    pub async fn received(&self, node: u64, service: Service) {
        let until = patience();
        while self.node(node).requests.count(service) == 0 {
            assert!(Instant::now() < until, "node {node} is never asked for {service:?}");
            tokio::task::yield_now().await;
        }
    }

    pub fn node(&self, node: u64) -> &Node {
        self.nodes.get(&node).unwrap()
    }

    pub fn replica(&self, node: u64) -> Replica {
        self.node(node).held.replica.lock().clone().unwrap()
    }

    /// The node that leads, once one of the running nodes does.
    pub async fn leader(&self) -> u64 {
        // A replica that no leader has sent to does not lead.
        let run = self.nodes.iter().filter_map(|(node, running)| Some((*node, running.held.replica.lock().clone()?)));
        let run = run.map(|(node, replica)| {
            Box::pin(async move {
                let mut now = replica.leadership();
                while !now.here {
                    now = replica.leadership_after(now).await.unwrap_or(Leadership { here: false, ..now });
                }
                node
            })
        });
        let found = futures::future::select_all(run.collect::<Vec<_>>());
        crate::runtime::timeout_at(patience(), found).await.expect("nobody leads").0
    }

    /// Proposes to the current leader until the entry is applied.
    pub async fn propose(&self, number: u16, command: MailboxCommand) -> Reply {
        let mut random = [0; 10];
        random[..2].copy_from_slice(&number.to_be_bytes());
        let entry = Entry {
            operation: OperationId::new(1, random),
            proposed_at: 1_000 * u64::from(number),
            command: Command::Mailbox(command),
        };
        let proposal = Proposal::new(entry);
        loop {
            let leader = self.replica(self.leader().await);
            match leader.propose(proposal.clone(), Instant::now() + Duration::from_secs(5)).await {
                Ok((reply, _)) => return reply,
                Err(_) => tokio::task::yield_now().await,
            }
        }
    }

    /// Waits until every running node has applied all entries of the leader.
    pub async fn settle(&self) {
        let index = self.replica(self.leader().await).last_log().unwrap();
        for node in self.nodes.keys() {
            while self.node(*node).held.replica.lock().is_none() {
                tokio::task::yield_now().await;
            }
            let applied = self.replica(*node).wait_applied(index, patience()).await;
            assert_eq!(applied, Ok(()), "node {node} does not reach {index}: {}", self.describe());
        }
    }

    /// The state of all replicas, for a test that fails.
    fn describe(&self) -> String {
        let describe = |node: &u64| {
            let replica = self.replica(*node);
            format!("\n{:?} {:?} {:?}", replica.status(SHARD), replica.matched(), self.node(*node).transport.peers())
        };
        self.nodes.keys().map(describe).collect()
    }

    /// Asserts that every running node has the same rows; returns each message's bytes.
    pub fn assert_same(&self) -> Vec<(u32, Vec<u8>)> {
        let views: Vec<(&Store, ReadView)> =
            self.nodes.values().map(|node| (&node.store, node.context.state.read().unwrap())).collect();
        let (first_store, first) = &views[0];
        let expected = messages(first_store, first);
        for (store, view) in &views {
            assert_eq!(rows(view), rows(first));
            assert_eq!(messages(store, view), expected);
        }
        expected
    }

    /// Stages a message on one node and nowhere else.
    pub fn message(&self, node: u64, bytes: &[u8]) -> BodyRef {
        let mut staged = self.node(node).store.bodies().stage();
        staged.write(bytes).unwrap();
        staged.finish().unwrap()
    }

    pub fn inbox(&self, node: u64) -> FolderId {
        inbox(&self.node(node).context.state.read().unwrap())
    }

    pub fn append(&self, node: u64, bytes: &[u8]) -> MailboxCommand {
        inbox_append(self, node, self.message(node, bytes))
    }
}

/// Appends a body to INBOX as `node` knows it.
pub fn inbox_append(cluster: &TestCluster, node: u64, body: BodyRef) -> MailboxCommand {
    append_to(cluster.inbox(node), body, Flags::NONE)
}

pub fn append_to(folder: FolderId, body: BodyRef, flags: Flags) -> MailboxCommand {
    let message = NewMessage { body, flags, keywords: Vec::new(), internal_date: None, internal_zone: 0 };
    MailboxCommand::Append { account: ACCOUNT, folder, messages: vec![message] }
}

pub fn create_account() -> MailboxCommand {
    MailboxCommand::CreateAccount { account: ACCOUNT, address: "a@example.org".into() }
}

fn rows(view: &ReadView) -> BTreeMap<Vec<u8>, Vec<u8>> {
    let mut rows = BTreeMap::new();
    txn::scan_prefix(view, b"", &mut |key, value| {
        rows.insert(key.to_vec(), value.to_vec());
        ControlFlow::Continue(())
    })
    .unwrap();
    rows
}

/// Every message of INBOX with the bytes its body has in `store`.
fn messages(store: &Store, view: &ReadView) -> Vec<(u32, Vec<u8>)> {
    let folder = inbox(view);
    let read = |uid| {
        let file = maildir::message_file(view, ACCOUNT, folder, uid).unwrap().unwrap();
        let body = store.bodies().open_body(&file.hash).unwrap();
        let mut bytes = vec![0; body.len() as usize];
        let mut filled = 0;
        while filled < bytes.len() {
            filled += body.read_at(filled as u64, &mut bytes[filled..]).unwrap();
        }
        bytes
    };
    view::states(view, ACCOUNT, folder).unwrap().iter().map(|state| (state.uid, read(state.uid))).collect()
}

fn inbox(view: &ReadView) -> FolderId {
    view::folder_by_name(view, ACCOUNT, "INBOX").unwrap().unwrap().id
}
