//! The replicas on this node. One is created when a leader first sends entries or a snapshot to it, and removed when
//! its group has released it; the identity record is written before either, so that a crash leaves no unknown replica.

use crate::error::StartError;
use crate::health::status::GroupStatus;
use crate::limits::STARTING_GROUPS_MAX;
use crate::raft::group::Group;
use crate::raft::{Origin, Replica, ReplicaAddress, ReplicaContext, Replicas, SharedContext};
use crate::replicas::identity::{Identity, ReplicaRecord, ReplicaState};
use crate::routing::Groups;
use crate::runtime::{self, JoinHandle, blocking_with};
use crate::transport::ServeError;
use futures::future::BoxFuture;
use futures::{StreamExt, TryStreamExt};
use model::{GroupId, NodeId};
use parking_lot::RwLock;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::{Acquire, Release};
use storage::Store;
use tokio::sync::Mutex;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The replicas of one node.
pub struct LocalReplicas {
    node: NodeId,
    store: Store,
    shared: SharedContext,
    running: RwLock<BTreeMap<GroupId, Running>>,
    /// As it is on disk. Locked while a replica is created or erased: one at a time.
    identity: Mutex<Identity>,
    /// The known replicas run. Until then none is created: it might be one of them.
    has_started: AtomicBool,
    /// The ids of the replicas that were on disk at the start.
    found: BTreeMap<GroupId, u64>,
    stopping: CancellationToken,
    tasks: TaskTracker,
}

struct Running {
    group: Arc<Group>,
    stop: CancellationToken,
    supervisor: JoinHandle<()>,
}

impl LocalReplicas {
    /// No replica runs yet. `stopping` stops all of them, `tasks` tracks when they have stopped.
    pub fn new(
        store: Store,
        identity: Identity,
        shared: SharedContext,
        stopping: CancellationToken,
        tasks: TaskTracker,
    ) -> Arc<Self> {
        let (node, found) = (identity.node, ids_in(&identity));
        let (running, identity, has_started) = (RwLock::default(), Mutex::new(identity), AtomicBool::new(false));
        Arc::new(LocalReplicas { node, store, shared, running, identity, has_started, found, stopping, tasks })
    }

    /// Opens every replica that this node holds; finishes pending erasures first, as far as the disk allows it now.
    /// Also counts the log entries that are not applied yet.
    pub async fn open(&self) -> Result<(Vec<(ReplicaContext, Origin)>, u64), StartError> {
        let mut identity = self.identity.lock().await;
        let (mut known, node, shared) = (identity.clone(), self.node, self.shared.clone());
        let opened = blocking_with(&self.store, move |store| {
            if let Err(error) = finish_erasing(store, &mut known) {
                tracing::error!(%error, "a removed replica is still on disk, will retry");
            }
            let opened = open_all(store, node, &known, &shared)?;
            Ok::<_, StartError>((known, opened))
        });
        let (known, opened) = opened.await?;
        *identity = known;
        self.shared.peer_client.histories.complete();
        Ok(opened)
    }

    /// Starts replicas, a few at a time; then records that the groups founded here have data.
    pub async fn start(&self, all: Vec<(ReplicaContext, Origin)>) -> Result<(), StartError> {
        // Before any of them votes: a peer may know that their data is old.
        self.shared.peer_client.consult_all().await;
        let starting =
            futures::stream::iter(all.into_iter().map(|(context, origin)| Group::start_or_rebuild(context, origin)));
        let started: Vec<Group> = starting.buffer_unordered(STARTING_GROUPS_MAX).try_collect().await?;
        started.into_iter().for_each(|group| drop(self.run(Arc::new(group))));
        let mut identity = self.identity.lock().await;
        let founded: Vec<_> = in_state(&identity, ReplicaState::Founding);
        self.set_states(&mut identity, founded, ReplicaState::Formed).await?;
        self.has_started.store(true, Release);
        Ok(())
    }

    fn run(&self, group: Arc<Group>) -> Arc<Group> {
        let stop = self.stopping.child_token();
        let (supervised, until) = (group.clone(), stop.clone());
        let supervised = async move { supervised.supervise(until).await };
        let supervisor = runtime::spawn(self.tasks.track_future(supervised));
        let id = group.context().group;
        self.running.write().insert(id, Running { group: group.clone(), stop, supervisor });
        group
    }

    /// A group, when there is a local replica of it.
    pub fn group(&self, group: GroupId) -> Option<Arc<Group>> {
        self.running.read().get(&group).map(|running| running.group.clone())
    }

    /// Whether a local replica of the group runs that neither leads nor has a current leader.
    pub fn leader_is_silent(&self, group: GroupId) -> bool {
        self.group(group).and_then(|group| group.replica()).is_some_and(|replica| replica.leader_is_silent())
    }

    /// Every group with a local replica, the directory first.
    pub fn groups(&self) -> Vec<Arc<Group>> {
        self.running.read().values().map(|running| running.group.clone()).collect()
    }

    /// The status of every replica, also before it runs: a leaving node that reports none is removed (I15).
    pub fn statuses(&self) -> Vec<GroupStatus> {
        if self.has_started.load(Acquire) {
            return self.groups().iter().map(|group| group.status()).collect();
        }
        let status = |(id, replica): (&GroupId, &u64)| {
            self.group(*id).map_or_else(|| GroupStatus::starting(*id, *replica), |group| group.status())
        };
        self.found.iter().map(status).collect()
    }

    /// A replica, when exactly this one is here and runs.
    pub fn find(&self, group: GroupId, replica: u64) -> Option<Replica> {
        self.group(group).filter(|group| group.context().replica == replica)?.replica()
    }

    /// As [`Self::find`]; an unknown one is created empty. An error is the reason why it must not be.
    pub async fn find_or_create(&self, group: GroupId, replica: u64) -> Result<Replica, ServeError> {
        if let Some(found) = self.find(group, replica) {
            return Ok(found);
        }
        if !self.has_started.load(Acquire) {
            return Err(ServeError::NotRunning);
        }
        let mut identity = self.identity.lock().await;
        if let Some(there) = self.group(group) {
            if there.context().replica != replica {
                return Err(ServeError::NoReplica(group));
            }
            return there.replica().ok_or(ServeError::NotReady(group));
        }
        if self.stopping.is_cancelled() {
            return Err(ServeError::NotRunning);
        }
        let created = self.create(&mut identity, group, replica).await;
        created
            .map_err(ServeError::failed)?
            .ok_or(ServeError::Declined("the replica was previously removed from this node"))
    }

    async fn create(
        &self,
        identity: &mut Identity,
        group: GroupId,
        replica: u64,
    ) -> Result<Option<Replica>, StartError> {
        let mut next = identity.clone();
        if next.replicas.contains_key(&group) {
            // It was recorded before, but could not be opened then.
            if next.replicas.get(&group) != Some(&ReplicaRecord { replica, state: ReplicaState::Waiting }) {
                return Ok(None);
            }
        } else if !next.take(group, replica) {
            return Ok(None);
        }
        let (recorded, node, shared) = (next.clone(), self.node, self.shared.clone());
        let context = blocking_with(&self.store, move |store| {
            recorded.save(store)?;
            ReplicaContext::open(store, node, group, replica, &shared)
        });
        let context = context.await;
        *identity = next;
        let group = self.run(Arc::new(Group::start(context?, Origin::Joiner).await?));
        // There are as many as groups; the node logs the progress of a join as a whole.
        tracing::debug!(group = %group.context().group, replica, "replica created");
        Ok(group.replica())
    }

    /// Records which replicas have received data since: from now on an empty log is a loss.
    pub async fn record_formed(&self) -> Result<(), StartError> {
        let mut identity = self.identity.lock().await;
        let mut waiting = in_state(&identity, ReplicaState::Waiting);
        waiting.retain(|group| self.group(*group).is_some_and(|group| group.context().state.applied().is_some()));
        self.set_states(&mut identity, waiting, ReplicaState::Formed).await
    }

    async fn set_states(
        &self,
        identity: &mut Identity,
        groups: Vec<GroupId>,
        state: ReplicaState,
    ) -> Result<(), StartError> {
        if groups.is_empty() {
            return Ok(());
        }
        let mut next = identity.clone();
        groups.into_iter().for_each(|group| next.set_state(group, state));
        let saved = next.clone();
        blocking_with(&self.store, move |store| Ok::<_, StartError>(saved.save(store)?)).await?;
        *identity = next;
        Ok(())
    }

    /// The ids of the local replicas, by group.
    pub async fn ids(&self) -> BTreeMap<GroupId, u64> {
        ids_in(&*self.identity.lock().await)
    }

    /// The ids of the replicas that this node no longer has, if that of the directory is among them: after a rebuild.
    pub async fn given_up(&self) -> Option<BTreeMap<GroupId, u64>> {
        let identity = self.identity.lock().await;
        let mut gone = identity.highest.clone();
        gone.retain(|group, _| !identity.replicas.contains_key(group));
        gone.contains_key(&GroupId::DIRECTORY).then_some(gone)
    }

    /// Stops a replica and deletes its data on this node. Its group must have released it.
    pub async fn erase(&self, group: GroupId, replica: u64) -> Result<(), StartError> {
        let mut identity = self.identity.lock().await;
        if identity.replicas.get(&group).is_none_or(|record| record.replica != replica) {
            return Ok(());
        }
        self.set_states(&mut identity, vec![group], ReplicaState::Erasing).await?;
        let running = self.running.write().remove(&group);
        if let Some(Running { group, stop, supervisor }) = running {
            stop.cancel();
            // Fails only when the supervisor panicked, and then it has ended as well.
            let _ = supervisor.await;
            group.context().changes.close();
            self.shared.peer_client.histories.remove(group.context().group);
            runtime::blocking(move || group.context().history.suspend(true)).await?;
        }
        self.erase_stopped(&mut identity).await?;
        tracing::debug!(%group, replica, "replica erased");
        Ok(())
    }

    /// Deletes what a failed erasure has left on disk.
    pub async fn retry_erasures(&self) -> Result<(), StartError> {
        let mut identity = self.identity.lock().await;
        if in_state(&identity, ReplicaState::Erasing).is_empty() {
            Ok(())
        } else {
            self.erase_stopped(&mut identity).await
        }
    }

    async fn erase_stopped(&self, identity: &mut Identity) -> Result<(), StartError> {
        let mut known = identity.clone();
        let (known, erased) = blocking_with(&self.store, move |store| {
            let erased = finish_erasing(store, &mut known);
            Ok::<_, StartError>((known, erased))
        })
        .await?;
        *identity = known;
        erased
    }

    /// Waits until no replica is being created or erased; after `stopping` none will be.
    pub async fn settle(&self) {
        drop(self.identity.lock().await);
    }

    /// Closes every subscription; the replicas have stopped.
    pub fn close(&self) {
        self.groups().iter().for_each(|group| group.context().changes.close());
    }
}

impl Groups for LocalReplicas {
    fn group(&self, group: GroupId) -> Option<Arc<Group>> {
        LocalReplicas::group(self, group)
    }
}

impl Replicas for LocalReplicas {
    fn find(&self, address: ReplicaAddress) -> Option<Replica> {
        LocalReplicas::find(self, address.group, address.replica)
    }

    fn find_or_create(&self, address: ReplicaAddress) -> BoxFuture<'_, Result<Replica, ServeError>> {
        Box::pin(LocalReplicas::find_or_create(self, address.group, address.replica))
    }
}

fn ids_in(identity: &Identity) -> BTreeMap<GroupId, u64> {
    identity.replicas.iter().map(|(group, record)| (*group, record.replica)).collect()
}

fn in_state(identity: &Identity, state: ReplicaState) -> Vec<GroupId> {
    identity.replicas.iter().filter(|(_, record)| record.state == state).map(|(group, _)| *group).collect()
}

/// Deletes the replicas that are to be erased and records that; returns the first error after all were tried. Blocks.
fn finish_erasing(store: &Store, identity: &mut Identity) -> Result<(), StartError> {
    let mut failed = None;
    for group in in_state(identity, ReplicaState::Erasing) {
        match store.erase(group) {
            Ok(()) => {
                identity.replicas.remove(&group);
                identity.save(store)?;
            }
            Err(error) => drop(failed.get_or_insert(StartError::Group { group, reason: error.to_string() })),
        }
    }
    failed.map_or(Ok(()), Err)
}

/// Opens every replica and counts the log entries that are not applied yet. Blocks.
fn open_all(
    store: &Store,
    node: NodeId,
    identity: &Identity,
    shared: &SharedContext,
) -> Result<(Vec<(ReplicaContext, Origin)>, u64), StartError> {
    let (mut all, mut pending) = (Vec::new(), 0);
    // A replica that could not be deleted yet is not started.
    for (group, record) in identity.replicas.iter().filter(|(_, record)| record.state != ReplicaState::Erasing) {
        let context = ReplicaContext::open(store, node, *group, record.replica, shared)?;
        pending += context.pending().map_err(|error| context.failed(error))?;
        let origin = match record.state {
            ReplicaState::Founding => Origin::Founder,
            ReplicaState::Waiting | ReplicaState::Erasing => Origin::Joiner,
            ReplicaState::Formed => Origin::Known,
        };
        all.push((context, origin));
    }
    Ok((all, pending))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing;

    const SHARD: GroupId = GroupId(3);

    async fn open(data: &std::path::Path) -> (Arc<LocalReplicas>, Vec<(ReplicaContext, Origin)>) {
        let store = testing::open_store(data);
        let identity = Identity::load(&store).unwrap().unwrap_or_else(|| Identity::admitted(NodeId(2)));
        let (stopping, tasks) = (CancellationToken::new(), TaskTracker::new());
        let replicas = LocalReplicas::new(store, identity, SharedContext::default(), stopping, tasks);
        let (context, _) = replicas.open().await.unwrap();
        (replicas, context)
    }

    async fn close(replicas: Arc<LocalReplicas>) {
        replicas.stopping.cancel();
        replicas.tasks.close();
        replicas.tasks.wait().await;
        replicas.store.close().unwrap();
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_replica_is_made_once_and_an_erased_one_never_again() {
        let data = tempfile::tempdir().unwrap();
        let (replicas, context) = open(data.path()).await;
        assert!(replicas.find_or_create(SHARD, 7).await.is_err(), "not before the node has started");
        replicas.start(context).await.unwrap();
        assert!(replicas.find(SHARD, 7).is_none());
        replicas.find_or_create(SHARD, 7).await.unwrap();
        replicas.find_or_create(SHARD, 7).await.unwrap();
        assert!(replicas.find(SHARD, 7).is_some());
        assert!(replicas.find_or_create(SHARD, 8).await.is_err(), "one of a group at a time");
        replicas.erase(SHARD, 7).await.unwrap();
        assert!(replicas.find(SHARD, 7).is_none());
        assert!(replicas.find_or_create(SHARD, 7).await.is_err());
        assert!(replicas.find_or_create(SHARD, 6).await.is_err());
        replicas.find_or_create(SHARD, 8).await.unwrap();
        close(replicas).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_replica_that_waits_may_be_empty_after_a_restart_and_an_erased_id_stays_refused() {
        let data = tempfile::tempdir().unwrap();
        let (replicas, context) = open(data.path()).await;
        replicas.start(context).await.unwrap();
        replicas.find_or_create(SHARD, 7).await.unwrap();
        replicas.record_formed().await.unwrap();
        close(replicas).await;
        let (replicas, context) = open(data.path()).await;
        assert_eq!(replicas.statuses(), [GroupStatus::starting(SHARD, 7)]);
        assert_eq!(context.iter().map(|(_, origin)| *origin).collect::<Vec<_>>(), [Origin::Joiner]);
        replicas.start(context).await.unwrap();
        assert!(replicas.find(SHARD, 7).is_some());
        replicas.erase(SHARD, 7).await.unwrap();
        close(replicas).await;
        let (replicas, context) = open(data.path()).await;
        assert!(context.is_empty());
        replicas.start(context).await.unwrap();
        assert!(replicas.find_or_create(SHARD, 7).await.is_err());
        close(replicas).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn erasing_that_a_crash_cut_short_is_finished_at_the_start() {
        let data = tempfile::tempdir().unwrap();
        let (replicas, context) = open(data.path()).await;
        replicas.start(context).await.unwrap();
        replicas.find_or_create(SHARD, 7).await.unwrap();
        let mut identity = replicas.identity.lock().await.clone();
        identity.set_state(SHARD, ReplicaState::Erasing);
        identity.save(&replicas.store).unwrap();
        close(replicas).await;
        let (replicas, context) = open(data.path()).await;
        assert!(context.is_empty());
        assert_eq!(replicas.ids().await, BTreeMap::new());
        close(replicas).await;
    }
}
