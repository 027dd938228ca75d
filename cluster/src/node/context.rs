//! What the parts of a running node share: its identity, transport, replicas and caches, and the operations that the
//! background tasks need. The public handle is [`crate::Cluster`].

use crate::body_transfer::BodyRepair;
use crate::error::{ProposeError, ReadError};
use crate::health::disk::DiskReport;
use crate::health::leaderless::{LeaderlessTimes, leaderless};
use crate::health::links::LinkTable;
use crate::health::metrics::Counters;
use crate::health::quorum::QuorumMonitor;
use crate::health::report::CopyProgress;
use crate::health::status::{ClusterStatus, GroupStatus};
use crate::limits::{ENTRY_BYTES_MAX, PROPOSE_TIMEOUT};
use crate::node::abandoned::AbandonedTable;
use crate::node::delegation_table::DelegationTable;
use crate::node::notices::Notices;
use crate::node::questions::Questions;
use crate::node::scrub_state::ScrubState;
use crate::node::shard_cache::ShardCache;
use crate::raft::group::Group;
use crate::raft::{PeerClient, Proposal};
use crate::replicas::{Directory, LocalReplicas};
use crate::routing::{ReadView, Router};
use crate::runtime::clock::{Clock, NodeClock};
use crate::runtime::runner::{Runner, Scope};
use crate::runtime::{self, Instant, random_bytes, timeout_at};
use crate::transport::Transport;
use crate::transport::authority::Authority;
use faults::Fault;
use model::directory::DirectoryCommand;
use model::directory::members::MemberCommand;
use model::directory::row::NodeFacts;
use model::{Command, Entry, GroupId, NodeId, OperationId, Reply, hex};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use storage::Store;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The state of a running node.
pub(crate) struct NodeContext {
    pub node: NodeId,
    /// This node's entry in the directory.
    pub facts: NodeFacts,
    /// The zone that it was started with, until the directory has it.
    pub unregistered_zone: parking_lot::Mutex<Option<String>>,
    pub authority: Arc<Authority>,
    pub transport: Transport,
    /// The client that the replicas use, over the same transport.
    pub peer_client: Arc<PeerClient>,
    pub store: Store,
    pub clock: Arc<NodeClock>,
    pub replicas: Arc<LocalReplicas>,
    pub router: Arc<Router>,
    pub directory: Directory,
    pub quorums: QuorumMonitor,
    pub links: LinkTable,
    pub copy_progress: parking_lot::Mutex<Option<CopyProgress>>,
    /// For how long groups have been without a leader.
    pub leaderless_times: LeaderlessTimes,
    pub counters: Arc<Counters>,
    pub shard_cache: ShardCache,
    /// How many shards the cluster has.
    pub shards: u32,
    pub notices: Notices,
    /// Answers the questions of other nodes.
    pub questions: Questions,
    pub delegations: DelegationTable,
    pub body_repair: Arc<BodyRepair>,
    pub scrub: ScrubState,
    pub abandoned: AbandonedTable,
    /// One permit for each byte of a proposal in flight.
    pub in_flight: Semaphore,
    pub runner: Runner,
    pub stopping: CancellationToken,
    pub tasks: TaskTracker,
}

impl NodeContext {
    /// Starts one of the node's loops as a job: it is listed in `status`, and restarted after a panic.
    pub fn serve<F>(self: &Arc<Self>, name: &'static str, body: impl Fn(Arc<Self>) -> F + Send + Sync + 'static)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        self.runner.serve(name, Scope::Node, self.clone(), move |context, _| body(context));
    }

    /// Runs a short task until it ends or the node stops.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        let stopping = self.stopping.clone();
        let running = async move {
            tokio::select! {
                biased;
                () = stopping.cancelled() => {}
                () = task => {}
            }
        };
        runtime::spawn(self.tasks.track_future(running));
    }

    /// Proposes an entry and waits until it is applied, until the deadline or the loss of the group's quorum.
    pub async fn propose_entry(&self, group: GroupId, entry: Entry, deadline: Instant) -> Result<Reply, ProposeError> {
        let is_in_doubt =
            self.clock.trusted_now().is_none() && self.is_at_floor() && !faults::planted(Fault::DoubtedClockForgets);
        let proposal = Proposal::new(if is_in_doubt { entry.with_clock_in_doubt() } else { entry });
        let bytes = proposal.encoded().len();
        let permits = u32::try_from(bytes).ok().filter(|_| bytes <= ENTRY_BYTES_MAX);
        let permits = permits.ok_or(ProposeError::TooLarge { bytes })?;
        let permit = match timeout_at(deadline, self.in_flight.acquire_many(permits)).await {
            Ok(Ok(permit)) => permit,
            Ok(Err(_)) => return Err(ProposeError::Stopped),
            Err(_) => return Err(ProposeError::Unavailable),
        };
        self.counters.proposed_bytes.fetch_add(u64::from(permits), Relaxed);
        if self.quorums.has_lost(group) || self.is_blocked(group) {
            return Err(ProposeError::Unavailable);
        }
        let reply = tokio::select! {
            biased;
            reply = self.router.propose(group, proposal, deadline) => reply,
            // A later leader may commit it (I8).
            () = self.quorums.until(group, false) => Err(ProposeError::Unknown),
        };
        drop(permit);
        reply
    }

    /// Proposes a change of the cluster itself. Not counted among the proposals of clients.
    pub async fn change_members(&self, command: MemberCommand) -> Result<Reply, ProposeError> {
        let command = Command::Directory(DirectoryCommand::Members(command));
        self.propose_own(command, Instant::now() + PROPOSE_TIMEOUT).await
    }

    /// Proposes to the directory under a new operation id.
    pub async fn propose_own(&self, command: Command, deadline: Instant) -> Result<Reply, ProposeError> {
        let now = self.clock.now();
        let random = random_bytes().map_err(|_| ProposeError::Unavailable)?;
        let entry = Entry { operation: OperationId::new(now, random), proposed_at: now, command };
        self.propose_entry(GroupId::DIRECTORY, entry, deadline).await
    }

    /// See [`crate::Cluster::read`].
    pub async fn read(&self, group: GroupId) -> Result<ReadView, ReadError> {
        let (rows, asked) = tokio::select! {
            biased;
            read = self.router.read(group) => read?,
            () = self.quorums.until(group, false) => return Err(ReadError::Unavailable),
        };
        self.counters.reads.fetch_add(1, Relaxed);
        self.counters.reads_by_message.fetch_add(u64::from(asked), Relaxed);
        Ok(rows)
    }

    /// A group, when there is a local replica of it.
    pub fn group(&self, group: GroupId) -> Option<Arc<Group>> {
        self.replicas.group(group)
    }

    /// See [`crate::Cluster::is_blocked`].
    pub fn is_blocked(&self, group: GroupId) -> bool {
        let reporters = self.router.vitals.blocked_on(group);
        !reporters.is_empty() && self.router.leader_of(group).is_none_or(|leader| reporters.contains(&leader))
    }

    /// Those of the local replicas that need a leader and know none that responds. Reads memory only.
    pub fn leaderless(&self, statuses: &[GroupStatus]) -> Vec<GroupId> {
        let responds = |leader| !self.peer_client.liveness.is_unresponsive(leader);
        leaderless(self.node, statuses, &self.directory.last_rows().unwrap_or_default().groups, responds)
    }

    /// See [`crate::Cluster::disk`].
    pub fn disk(&self) -> DiskReport {
        self.router.vitals.own_disk().with_space(self.store.space())
    }

    /// Whether this node leads a group now.
    pub fn leads(&self, group: GroupId) -> bool {
        self.group(group).and_then(|group| group.replica()).is_some_and(|replica| replica.leads())
    }

    /// The state of this node and its replicas.
    pub fn status(&self) -> ClusterStatus {
        ClusterStatus {
            node: self.node,
            node_name: self.facts.name.clone(),
            ca_fingerprint: hex::encode(&self.authority.fingerprint()),
            groups: self.replicas.statuses(),
        }
    }
}
