//! The public handle of this node's part of the cluster: propose, read, watch, status. Cheap to clone.

use crate::body_transfer::{BodyFallback, Push, QuorumState};
use crate::error::{ProposeError, ReadError};
use crate::health::disk::DiskReport;
use crate::health::metrics::ClusterMetrics;
use crate::health::quorum::LostQuorums;
use crate::health::status::ClusterStatus;
use crate::limits::{PROPOSE_TIMEOUT, QUESTION_TIMEOUT, STATUS_TIMEOUT};
use crate::node::context::NodeContext;
use crate::node::notices::NoticeHandler;
use crate::node::questions::QuestionHandler;
use crate::raft::group::Group;
use crate::raft::group_figures::GroupFigures;
use crate::routing::ReadView;
use crate::runtime::Instant;
use crate::runtime::clock::{Clock, ClockTrust};
use crate::transport::CallError;
use crate::transport::authority::Authority;
use crate::transport::{PeerStatus, Service};
use crate::watch::Subscription;
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use model::{AccountId, Command, Entry, GroupId, NodeId, OperationId, Reply};
use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use storage::{Bodies, BodyHold, Store};

/// This node's part of the cluster. Clones share it.
#[derive(Clone)]
pub struct Cluster {
    context: Arc<NodeContext>,
}

/// A state of this node's copy of the directory: what was read in it holds until there is another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DirectoryState {
    replica: u64,
    version: u64,
}

impl Cluster {
    /// The node's time: the system clock, corrected while that has just jumped or disagrees with the other nodes.
    pub fn clock(&self) -> Arc<dyn Clock> {
        self.context.clock.clone()
    }

    /// What this node knows about its system clock.
    pub fn clock_trust(&self) -> ClockTrust {
        self.context.clock.trust()
    }

    pub(crate) fn new(context: Arc<NodeContext>) -> Self {
        Cluster { context }
    }

    pub(crate) fn context(&self) -> &Arc<NodeContext> {
        &self.context
    }

    /// Proposes a command and waits until it is durable on a majority (I1) and applied here (a delivery or small APPEND under load: on the
    /// leader), at most [`PROPOSE_TIMEOUT`], and not after the group has lost its quorum. A retry under the same operation id is applied
    /// once (I8). Dropping the future leaves the outcome unknown.
    pub async fn propose(
        &self,
        group: GroupId,
        operation: OperationId,
        command: Command,
    ) -> Result<Reply, ProposeError> {
        self.propose_within(group, operation, command, PROPOSE_TIMEOUT).await
    }

    /// As [`Self::propose`], with another timeout.
    pub fn propose_within(
        &self,
        group: GroupId,
        operation: OperationId,
        command: Command,
        patience: Duration,
    ) -> BoxFuture<'_, Result<Reply, ProposeError>> {
        Box::pin(async move {
            let started = Instant::now();
            let deadline = started + patience;
            let entry = Entry { operation, proposed_at: self.context.clock.now(), command };
            // Boxed, or every proposal's future would hold a second one.
            let skipped = match entry.command.creates_accounts() {
                true => Box::pin(crate::node::absence::skip_account_ids(&self.context, deadline)).await,
                false => Ok(()),
            };
            let result = match skipped {
                Ok(()) => self.context.propose_entry(group, entry, deadline).await,
                Err(error) => Err(error),
            };
            let counters = &self.context.counters;
            match &result {
                Ok(_) => counters.proposal.observe(started.elapsed()),
                Err(ProposeError::Unknown) => {
                    counters.proposals_unknown.fetch_add(1, Relaxed);
                }
                Err(_) => {
                    counters.proposals_failed.fetch_add(1, Relaxed);
                }
            }
            result
        })
    }

    /// Linearizable read: the rows of a group with every write that was acknowledged before the call. Fails at once
    /// while the group has no quorum. Reading rows may block on the disk: iterate on a blocking thread.
    pub fn read(&self, group: GroupId) -> BoxFuture<'_, Result<ReadView, ReadError>> {
        Box::pin(async move { self.context.read(group).await })
    }

    /// The rows of the local replica, which may lag behind acknowledged writes (I10).
    pub fn read_stale(&self, group: GroupId) -> Result<ReadView, ReadError> {
        open_view(&*self.context.group(group).ok_or(ReadError::NotLeader { hint: None })?).map(ReadView::from)
    }

    /// The state of the directory here, to be asked for before it is read. `None` while this node has no copy of it.
    pub fn directory_state(&self) -> Option<DirectoryState> {
        let group = self.context.group(GroupId::DIRECTORY)?;
        let context = group.context();
        Some(DirectoryState { replica: context.replica, version: context.changes.version() })
    }

    /// The index of the last entry in the local replica's log. `None` without a replica, or with an empty log.
    pub fn last_log_index(&self, group: GroupId) -> Option<u64> {
        self.context.group(group)?.context().log.last_index()
    }

    /// The shards of this cluster.
    pub fn shards(&self) -> impl Iterator<Item = GroupId> + use<> {
        (1..=self.context.shards).map(GroupId)
    }

    /// Subscribes to the changes of a group, whether or not this node holds a replica of it.
    pub fn watch(&self, group: GroupId) -> Option<Subscription> {
        Some(self.context.router.watch(group))
    }

    /// The shard of an account in the local copy of the directory; `None` for an unknown account.
    pub async fn placement(&self, account: AccountId) -> Result<Option<GroupId>, ReadError> {
        let directory = self.context.group(GroupId::DIRECTORY).ok_or(ReadError::Unavailable)?;
        let version = directory.context().changes.version();
        if let Some(shard) = self.context.shard_cache.get(version, account) {
            return Ok(Some(shard));
        }
        let rows = open_view(&directory)?;
        let looked_up = crate::runtime::blocking(move || model::directory::view::account(&rows, account)).await;
        let row = match looked_up {
            Ok(row) => row.map_err(|error| ReadError::Broken(error.to_string()))?,
            Err(error) => return Err(ReadError::Broken(error.to_string())),
        };
        let shard = row.map(|row| row.shard);
        if let Some(shard) = shard {
            self.context.shard_cache.put(version, account, shard);
        }
        Ok(shard)
    }

    /// The bodies on this node: stage a body before proposing an entry that names it.
    pub fn bodies(&self) -> Arc<Bodies> {
        self.context.store.bodies()
    }

    /// From now on readers and the scrub ask `fallback` for the bodies of local replicas that no node can provide.
    pub fn set_body_fallback(&self, fallback: Arc<dyn BodyFallback>) {
        self.context.body_repair.set_fallback(Some(fallback));
    }

    /// Keeps the bodies that a command names while it may be retried: an entry that rejects it releases them.
    pub fn hold(&self, command: &Command) -> BodyHold {
        self.bodies().hold(&command.staged_bodies())
    }

    /// Whether another node is fetching a body that a command names from here: its proposal needs a longer timeout.
    pub fn is_fetched(&self, command: &Command) -> bool {
        self.context.peer_client.active_fetches.is_active(&command.staged_bodies())
    }

    /// Starts sending a body to the group's replicas on other nodes while it arrives here, so that they need not fetch
    /// it when an entry names it. A body that no entry names is deleted there as it is here.
    pub fn push(&self, group: GroupId) -> BoxFuture<'_, Push> {
        Box::pin(async move {
            let Ok(transport) = self.context.peer_client.transport() else { return Push::empty() };
            let others = self.context.router.others_of(group).await;
            if others.is_empty() {
                return Push::empty();
            }
            let context = self.context.clone();
            let mut receivers = others.clone();
            // Every push would wait a moment for a distant witness. It fetches the body instead.
            if context.router.spares_witness(group, &others) {
                receivers.retain(|node| !context.router.vitals.is_witness(*node));
            }
            let omits_witness = receivers != others;
            let quorum_state = move || {
                let is_short = omits_witness && !context.router.spares_witness(group, &others);
                match is_short || context.quorums.has_lost(group) {
                    true => QuorumState::Lost,
                    false => QuorumState::Leader(context.router.leader_of(group)),
                }
            };
            self.context.peer_client.pushes.begin(&transport, &receivers).watching(Arc::new(quorum_state))
        })
    }

    /// Waits until it is certain that another process runs as this node, on a copy of its data directory, and that the
    /// peers keep their connections to that one. This process must not serve any more; returns the reason.
    pub async fn evicted(&self) -> String {
        self.context.transport.evicted().await
    }

    /// Waits until it is certain that this node was removed from the cluster: it can do nothing more.
    pub async fn removed(&self) {
        self.context.transport.removed().await;
    }

    /// Whether a peer has recently said that this node was removed. That alone is not certain.
    pub fn is_reported_removed(&self) -> bool {
        self.context.transport.is_reported_removed()
    }

    /// The node's store, for local data.
    pub fn store(&self) -> &Store {
        &self.context.store
    }

    /// This node's id.
    pub fn node(&self) -> NodeId {
        self.context.node
    }

    /// The address of this node's cluster port.
    pub fn cluster_address(&self) -> SocketAddr {
        self.context.transport.local_address()
    }

    /// The state of the connections to the other nodes.
    pub fn peers(&self) -> Vec<PeerStatus> {
        self.context.transport.peers()
    }

    /// The round trip of small calls to a peer. `None` for this node, and for a peer that has not answered yet.
    pub fn round_trip(&self, node: NodeId) -> Option<Duration> {
        self.context.peer_client.liveness.round_trip(node)
    }

    /// Every group this node holds a replica of, the directory first.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        self.context.replicas.groups().into_iter().map(|group| group.context().group)
    }

    /// Whether this node leads a group now, and so does its leader's work. Never on a witness.
    pub fn leads(&self, group: GroupId) -> bool {
        !self.context.store.is_witness() && self.context.leads(group)
    }

    /// The groups that this node leads now, each with its term. A leadership that was lost and regained has a new term.
    /// Empty on a witness.
    pub fn leaderships(&self) -> BTreeSet<(GroupId, u64)> {
        if self.context.store.is_witness() {
            return BTreeSet::new();
        }
        let led = |group| {
            let leadership = self.context.group(group)?.replica()?.leadership();
            leadership.here.then_some((group, leadership.term))
        };
        self.groups().filter_map(led).collect()
    }

    /// Runs the cluster's own jobs.
    pub fn runner(&self) -> &crate::runtime::runner::Runner {
        &self.context.runner
    }

    /// Purges the log of the local replica up to the applied entry `upto`, so that bodies which lost their last name
    /// until then are removed (C7). Returns whether it is purged. A replica that is further behind needs a snapshot.
    pub fn purge_log(&self, group: GroupId, upto: u64) -> BoxFuture<'_, bool> {
        Box::pin(async move {
            match self.context.group(group).and_then(|group| group.replica()) {
                Some(replica) => replica.ensure_purged(upto).await,
                None => false,
            }
        })
    }

    /// Rebuilds this node's replica of a group at once when it has failed and waits for its backoff.
    pub fn rebuild_now(&self, group: GroupId) {
        if let Some(group) = self.context.group(group) {
            group.rebuild_now();
        }
    }

    /// The state of this node and its replicas.
    pub fn status(&self) -> ClusterStatus {
        self.context.status()
    }

    /// Counters since the start.
    pub fn metrics(&self) -> ClusterMetrics {
        self.context.counters.read()
    }

    /// Monitoring figures of every group that this node holds a replica of. Reads memory only.
    pub fn figures(&self) -> Vec<GroupFigures> {
        let peers = self.peers().into_iter();
        let reached = peers.filter(|peer| peer.connected || peer.connects_here).map(|peer| peer.node);
        let reached: BTreeSet<NodeId> = reached.chain([self.context.node]).collect();
        self.context.replicas.groups().iter().map(|group| GroupFigures::of(group, &reached)).collect()
    }

    /// SHA-256 of the cluster authority's public key; identifies the cluster.
    pub fn ca_fingerprint(&self) -> [u8; 32] {
        self.context.authority.fingerprint()
    }

    /// The keys and certificates of this node for traffic between nodes.
    pub fn authority(&self) -> &Arc<Authority> {
        &self.context.authority
    }

    /// Whether a group has no quorum as far as this node can see: no write can be acknowledged, and linearizable reads
    /// time out. Detected within about a second; an election does not count.
    pub fn has_lost_quorum(&self, group: GroupId) -> bool {
        self.context.quorums.has_lost(group)
    }

    /// Whether a group's leader has been unable to commit for seconds, because too many voters are behind or hung.
    pub fn is_blocked(&self, group: GroupId) -> bool {
        self.context.is_blocked(group)
    }

    /// Whether new mail must be deferred, because a shard needs a witness whose disk is nearly full. What was accepted
    /// is still stored. Reads memory only.
    pub fn is_witness_full(&self) -> bool {
        self.context.router.vitals.defers_mail()
    }

    /// The condition of this node's disk. Reads memory only.
    pub fn disk(&self) -> DiskReport {
        self.context.disk()
    }

    /// Every group without a quorum, with its unresponsive voters.
    pub fn lost_quorums(&self) -> Arc<LostQuorums> {
        self.context.quorums.lost()
    }

    /// Waits until a group has no quorum.
    pub async fn quorum_lost(&self, group: GroupId) {
        self.context.quorums.until(group, false).await;
    }

    /// Waits until a group has a quorum; it may still have to elect a leader.
    pub async fn quorum_back(&self, group: GroupId) {
        self.context.quorums.until(group, true).await;
    }

    /// Waits until the groups without a quorum, or their unresponsive voters, differ from `known`.
    pub async fn quorums_changed(&self, known: &LostQuorums) {
        self.context.quorums.changed(known).await;
    }

    /// Passes notices of other nodes to `handler` from now on; only the first call counts.
    pub fn set_notice_handler(&self, handler: NoticeHandler) {
        self.context.notices.set_handler(handler);
    }

    /// Sends a notice to every other member, and waits until each has received it or is unreachable.
    pub fn notify_members(&self, notice: Bytes) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            for (node, received) in self.call_members(Service::Notice, notice, STATUS_TIMEOUT).await {
                if let Err(error) = received {
                    tracing::debug!(node, %error, "notice not delivered");
                }
            }
        })
    }

    /// Answers the questions of other nodes with `handler` from now on; only the first call counts.
    pub fn set_question_handler(&self, handler: QuestionHandler) {
        self.context.questions.set_handler(handler);
    }

    /// Asks every other full node. Each node's name and its answer, or why there is none.
    pub fn ask_members(&self, question: Bytes) -> BoxFuture<'_, Vec<(String, Result<Bytes, CallError>)>> {
        Box::pin(async move { self.call_members(Service::Question, question, QUESTION_TIMEOUT).await })
    }

    /// Asks one other node.
    ///
    /// # Errors
    /// Why there is no answer within `timeout`.
    pub fn ask(&self, node: NodeId, question: Bytes, timeout: Duration) -> BoxFuture<'_, Result<Bytes, CallError>> {
        Box::pin(self.context.transport.call(node, Service::Question, question, Instant::now() + timeout))
    }

    /// A witness hears notices, but is asked no question: it has no certificate, trace or count.
    async fn call_members(
        &self,
        service: Service,
        request: Bytes,
        patience: Duration,
    ) -> Vec<(String, Result<Bytes, CallError>)> {
        let context = &self.context;
        let Some(rows) = context.directory.recent_rows().await else { return Vec::new() };
        let is_called = |node: NodeId| matches!(service, Service::Notice) || !rows.is_witness(node);
        let others = rows.members().filter(|(node, _)| *node != context.node && is_called(*node));
        let deadline = Instant::now() + patience;
        let called = others.map(|(node, row)| {
            let (name, request) = (row.facts.name.clone(), request.clone());
            async move { (name, context.transport.call(node, service, request, deadline).await) }
        });
        join_all(called).await
    }
}

fn open_view(group: &Group) -> Result<storage::ReadView, ReadError> {
    group.context().state.read().map_err(|error| ReadError::Broken(error.to_string()))
}
