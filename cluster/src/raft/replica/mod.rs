//! One running replica of one group: an openraft instance and its services. It runs until it is stopped or fails; the
//! caller decides what happens then.

pub(super) mod compact;
pub(super) mod config;
pub(super) mod confirmation;
pub(super) mod fence;
pub(super) mod membership;
pub(super) mod pace;
pub(super) mod read_index;
mod role_changes;
pub(super) mod timers;
pub(super) mod timing;

use crate::error::{ProposeError, StartError};
use crate::health::status::{GroupStatus, ReplicaStatus, Role};
use crate::limits::{ELECTION_TIMEOUT_MAX, RECOVERY_TIMEOUT};
use crate::raft::context::{Origin, ReplicaContext};
use crate::raft::history::Electorate;
use crate::raft::log::Log;
use crate::raft::network::NetworkFactory;
use crate::raft::network::heartbeat_ticker::Ticked;
use crate::raft::network::pulse::Pulsed;
use crate::raft::replica::timers::Timers;
use crate::raft::state_machine::StateMachine;
use crate::raft::types::{ApplyResponse, LogId, Proposal, TypeConfig, Vote};
use crate::runtime::{Instant, sleep, timeout_at};
use futures::FutureExt;
use futures::future::BoxFuture;
use model::{GroupId, NodeId, Reply};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, ForwardReason, ForwardToLeader, RaftError};
use openraft::{Raft, RaftMetrics, ServerState};
use parking_lot::{Mutex, MutexGuard};
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use tokio::sync::watch;

type Metrics = RaftMetrics<TypeConfig>;
type MetricsWatch = openraft::alias::WatchReceiverOf<TypeConfig, Metrics>;

/// A running replica. Clones are handles of the same one.
#[derive(Clone)]
pub struct Replica {
    inner: Arc<Inner>,
}

struct Inner {
    raft: Raft<TypeConfig, StateMachine>,
    metrics: MetricsWatch,
    role_changes: watch::Receiver<()>,
    context: ReplicaContext,
    log: Log,
    timers: Mutex<Timers>,
    /// The last term in which it resigned. A consensus task that is stuck on the disk still shows it as leader.
    resigned: Mutex<Option<u64>>,
}

impl Replica {
    /// Starts the replica. The only replica of a group waits until it leads and has applied its committed entries;
    /// among others it runs at once, and a leader or an election brings it up to date.
    pub async fn start(context: &ReplicaContext, origin: Origin) -> Result<Self, StartError> {
        let log = Log::open(context.log.clone(), context.compaction_trigger.clone(), context.history.clone())
            .await
            .map_err(|error| context.failed(error))?;
        let is_empty = log.last().is_none() && context.state.applied().is_none();
        if is_empty && origin == Origin::Known {
            return Err(StartError::ReplicaLost { group: context.group, replica: context.replica });
        }
        let config = Arc::new(config::replica().map_err(|error| context.failed(error))?);
        let peer_client = context.peer_client.clone();
        let network =
            NetworkFactory::new(context.group, peer_client, context.heartbeat_batches.clone(), log.commit_delay());
        let raft = Raft::new(context.replica, config, network, log.clone(), StateMachine::new(context)).await;
        let raft = raft.map_err(|error| context.failed(error))?;
        let replica = Replica {
            inner: Arc::new(Inner {
                metrics: raft.metrics(),
                role_changes: role_changes::watch(raft.server_metrics()),
                raft,
                context: context.clone(),
                log,
                timers: Mutex::new(Timers::new(Instant::now())),
                resigned: Mutex::default(),
            }),
        };
        if let Err(error) = replica.make_ready(is_empty && origin == Origin::Founder).await {
            replica.stop().await;
            return Err(error);
        }
        let (ticked, pulsed): (Weak<Inner>, Weak<Inner>) =
            (Arc::downgrade(&replica.inner), Arc::downgrade(&replica.inner));
        context.heartbeat_ticker.add(context.member.node, ticked);
        context.peer_client.pulses.add(context.group, pulsed);
        Ok(replica)
    }

    async fn make_ready(&self, founds: bool) -> Result<(), StartError> {
        let Inner { raft, context, .. } = &*self.inner;
        if founds {
            let members = BTreeMap::from([(context.replica, context.member.clone())]);
            raft.initialize(members).await.map_err(|error| context.failed(error))?;
        }
        // The consensus task responds once it has read the log; until then the metrics have no members.
        raft.with_raft_state(|_| ()).await.map_err(|error| context.failed(error))?;
        self.update_electorate();
        let may_lead = context.history.standing().may_lead();
        if founds || (self.is_alone() && may_lead) {
            context.log.set_patient(true);
            if self.vote().committed && self.vote().leader_id.node_id != context.replica {
                // The leader that has just left it alone may still have its lease, which a forced election ignores.
                sleep(ELECTION_TIMEOUT_MAX).await;
            }
            // No other replica can lead, so there is nothing to wait for. In a larger group the election timers decide.
            raft.trigger().elect(false).await.map_err(|error| context.failed(error))?;
            let ready = |metrics: &Metrics| {
                let applied = metrics.last_applied.map(|log_id| log_id.index);
                metrics.state == ServerState::Leader && applied.is_some() && applied >= metrics.last_log_index
            };
            let wait = raft.wait(Some(RECOVERY_TIMEOUT)).metrics(ready, "recovery").await;
            wait.map_err(|_| {
                self.failure().map_or(StartError::Slow { group: context.group }, |why| context.failed(why))
            })?;
        }
        self.update_timers();
        Ok(())
    }

    /// Proposes an entry and waits until it is applied here; also returns its index.
    pub async fn propose(&self, proposal: Proposal, deadline: Instant) -> Result<(Reply, u64), ProposeError> {
        if self.inner.context.space.status().exhausted && self.is_alone() {
            return Err(ProposeError::DiskFull);
        }
        if !self.renew_lease(deadline).await {
            return Err(ProposeError::Unavailable);
        }
        let _permit = self.inner.context.permit_write().map_err(|_| ProposeError::Unavailable)?;
        let written = timeout_at(deadline, self.raft().client_write(proposal)).await;
        match written.map_err(|_| ProposeError::Unknown)? {
            Ok(response) => {
                let (index, ApplyResponse(reply)) = (response.log_id.index, response.data);
                reply.map(|reply| (reply, index)).ok_or(ProposeError::Unknown)
            }
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward))) => Err(match leader_of(&forward) {
                Some(hint) => ProposeError::NotLeader { hint },
                None => ProposeError::Unavailable,
            }),
            // The entry may have reached the log, or another leader's log, before this replica stopped or stepped down.
            Err(_) => Err(ProposeError::Unknown),
        }
    }

    /// The follower on `node` waits for the committed entry at `index`: it is sent the commit index without delay.
    pub fn awaited_by(&self, node: NodeId, index: u64) {
        self.inner.log.commit_delay().awaited(node, index);
    }

    /// Whether this replica believes that it leads.
    pub fn leads(&self) -> bool {
        self.state(&self.metrics().borrow_watched()) == ServerState::Leader
    }

    /// Whether entries are committed that this replica has not applied yet.
    pub fn has_entries_to_apply(&self) -> bool {
        let metrics = self.metrics().borrow_watched();
        metrics.local_committed.map(|log_id| log_id.index) > metrics.last_applied.map(|log_id| log_id.index)
    }

    fn state(&self, metrics: &Metrics) -> ServerState {
        match metrics.state {
            ServerState::Leader if self.has_resigned(metrics.current_term) => ServerState::Follower,
            state => state,
        }
    }

    pub(in crate::raft) fn mark_resigned(&self, term: u64) {
        *self.inner.resigned.lock() = Some(term);
    }

    pub(in crate::raft) fn has_resigned(&self, term: u64) -> bool {
        *self.inner.resigned.lock() == Some(term)
    }

    /// The state of the replica.
    pub fn status(&self, group: GroupId) -> GroupStatus {
        let metrics = self.metrics().borrow_watched();
        let membership = metrics.membership_config.membership();
        let voters: Vec<u64> = membership.voter_ids().collect();
        let replicas = membership.nodes().map(|(replica, member)| ReplicaStatus {
            replica: *replica,
            node: member.node,
            voter: voters.contains(replica),
        });
        let leader = metrics.current_leader.filter(|_| !self.has_resigned(metrics.current_term));
        let size = self.inner.context.log.size();
        GroupStatus {
            group,
            replica: metrics.id,
            role: role(self.state(&metrics)),
            leader: leader.and_then(|leader| membership.get_node(&leader)).map(|member| member.node),
            term: metrics.current_term,
            last_log: metrics.last_log_index,
            applied: metrics.last_applied.map(|log_id| log_id.index),
            purged: metrics.purged.map(|log_id| log_id.index),
            snapshot: metrics.snapshot.map(|log_id| log_id.index),
            log_entries: size.entries,
            log_bytes: size.bytes,
            replicas: replicas.collect(),
        }
    }

    /// Waits until the replica has failed or was stopped, and returns the reason. Meanwhile updates its timers when the
    /// membership changes.
    pub async fn ended(&self) -> String {
        let mut changes = self.role_changes();
        self.update_electorate();
        while changes.changed().await.is_ok() {
            self.update_electorate();
            self.update_timers();
        }
        self.wake();
        self.failure().unwrap_or_else(|| "stopped".into())
    }

    /// Stops the replica and waits until it has stopped.
    pub async fn stop(&self) {
        self.wake();
        // Fails only when the task was cancelled, which is stopped as well.
        let _ = self.raft().shutdown().await;
    }

    /// The replica's storage and services.
    pub fn context(&self) -> &ReplicaContext {
        &self.inner.context
    }

    /// The openraft instance.
    pub(in crate::raft) fn raft(&self) -> &Raft<TypeConfig, StateMachine> {
        &self.inner.raft
    }

    pub(in crate::raft) fn metrics(&self) -> &MetricsWatch {
        &self.inner.metrics
    }

    /// Fires at the next change of the vote, the role or the members.
    pub(in crate::raft) fn role_changes(&self) -> watch::Receiver<()> {
        let mut changes = self.inner.role_changes.clone();
        changes.mark_unchanged();
        changes
    }

    /// The last vote that is durable.
    pub(in crate::raft) fn vote(&self) -> Vote {
        self.metrics().borrow_watched().vote
    }

    pub(in crate::raft) fn timers(&self) -> MutexGuard<'_, Timers> {
        self.inner.timers.lock()
    }

    pub(in crate::raft) fn last_log_id(&self) -> Option<LogId> {
        self.inner.log.last()
    }

    /// Makes the state machine panic, as a defect would.
    #[cfg(test)]
    pub async fn panic_in_state_machine(&self) {
        let broken = self.raft().with_state_machine(|_| Box::pin(async { panic!("broken for a test") })).await;
        assert!(broken.is_err());
    }

    fn failure(&self) -> Option<String> {
        self.metrics().borrow_watched().running_state.as_ref().err().map(|fatal| fatal.to_string())
    }

    /// Whether no other replica could take over.
    fn is_alone(&self) -> bool {
        only_voter(&self.metrics().borrow_watched(), self.inner.context.replica)
    }

    /// With other replicas a full disk stops this one, so that another leads; a single one waits for space, and serves
    /// reads.
    fn update_timers(&self) {
        self.inner.context.log.set_patient(self.is_alone());
        self.update_election_timer();
    }

    fn update_electorate(&self) {
        let stored = self.raft().server_metrics().borrow_watched().membership_config.clone();
        let membership = stored.membership();
        let place = |voter: &u64| Some((*voter, membership.get_node(voter)?.node));
        let voters = membership.get_joint_config().iter().map(|voters| voters.iter().filter_map(place).collect());
        self.inner.context.history.standing().electorate = Electorate { voters: voters.collect() };
    }

    /// The last index of the log, once consensus has handled all that was sent to it; `None` if it has stopped.
    pub async fn settled_log_end(&self) -> Option<u64> {
        self.raft().with_raft_state(|_| ()).await.ok()?;
        self.last_log_id().map(|last| last.index).max(self.last_log())
    }
}

impl Ticked for Inner {
    fn tick(self: Arc<Self>, checks: bool) -> Option<BoxFuture<'static, ()>> {
        let replica = Replica { inner: self };
        replica.update_timers();
        replica.inner.log.tick();
        // Fails only when the replica has stopped.
        let heartbeat = |replica: Replica| async move { drop(replica.raft().trigger().heartbeat().await) }.boxed();
        replica.is_heartbeat_due(checks).then(|| heartbeat(replica))
    }
}

impl Pulsed for Inner {
    fn resting_term(self: Arc<Self>, node: NodeId) -> Option<u64> {
        Replica { inner: self }.term_at_rest(node)
    }

    fn accept_pulse(self: Arc<Self>, node: NodeId, term: u64) -> bool {
        Replica { inner: self }.record_pulse(node, term)
    }

    fn disputed(self: Arc<Self>) {
        Replica { inner: self }.wake();
    }
}

pub(in crate::raft) fn only_voter(metrics: &Metrics, replica: u64) -> bool {
    match metrics.membership_config.get_joint_config().as_slice() {
        [voters] => voters.len() == 1 && voters.contains(&replica),
        _ => false,
    }
}

/// `Some` when another node leads or probably leads; `None` when this one leads but has lost its quorum, or there is no
/// leader.
pub(in crate::raft) fn leader_of(forward: &ForwardToLeader<TypeConfig>) -> Option<Option<NodeId>> {
    match forward.reason {
        ForwardReason::LeaseExpired => None,
        _ => forward.leader_id.map(|_| forward.leader_node.as_ref().map(|member| member.node)),
    }
}

fn role(state: ServerState) -> Role {
    match state {
        ServerState::Leader => Role::Leader,
        ServerState::Follower => Role::Follower,
        ServerState::Learner => Role::Learner,
        ServerState::Candidate => Role::Candidate,
        ServerState::Shutdown => Role::Stopped,
    }
}
