//! One group on this node for the lifetime of the process: its replica, and the supervision that rebuilds a failed one.
//!
//! A failed replica is stopped and rebuilt from disk after a backoff that doubles; its state is visible in the status.

use crate::error::{ProposeError, ReadError, StartError};
use crate::health::status::{GroupStatus, Role};
use crate::limits::{REBUILD_BACKOFF_MAX, REBUILD_BACKOFF_MIN};
use crate::raft::{Origin, Replica, ReplicaContext, replace};
use crate::runtime::Doubling;
use crate::runtime::Instant;
use parking_lot::RwLock;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// A supervised group.
pub struct Group {
    context: ReplicaContext,
    origin: Origin,
    phase: RwLock<Phase>,
    /// Ends the backoff before the next rebuild.
    now: Notify,
}

enum Phase {
    Running(Replica),
    Rebuilding { last: Box<GroupStatus>, reason: String, attempt: u32 },
    Stopped,
}

impl Group {
    /// Starts the replica and waits until it is ready; see [`Replica::start`].
    pub async fn start(context: ReplicaContext, origin: Origin) -> Result<Self, StartError> {
        let replica = Replica::start(&context, origin).await?;
        // What a founder created must exist from now on; what a joiner has not received yet need not.
        let origin = if origin == Origin::Founder { Origin::Known } else { origin };
        Ok(Group::new(context, origin, Phase::Running(replica)))
    }

    /// As [`Self::start`], but a replica that existed before and fails to start is rebuilt by [`Self::supervise`], like
    /// one that fails later: the node serves its other groups meanwhile. Lost data is an error (C10).
    pub async fn start_or_rebuild(context: ReplicaContext, origin: Origin) -> Result<Self, StartError> {
        match (Group::start(context.clone(), origin).await, origin) {
            (Err(error @ (StartError::Group { .. } | StartError::Slow { .. })), Origin::Known) => {
                tracing::error!(group = %context.group, %error, "replica failed to start, rebuilding");
                let last = Box::new(empty_status(&context, Role::Stopped));
                let phase = Phase::Rebuilding { last, reason: error.to_string(), attempt: 0 };
                Ok(Group::new(context, origin, phase))
            }
            (started, _) => started,
        }
    }

    fn new(context: ReplicaContext, origin: Origin, phase: Phase) -> Self {
        Group { context, origin, phase: RwLock::new(phase), now: Notify::new() }
    }

    /// Ends the backoff of a replica that waits to be rebuilt.
    pub fn rebuild_now(&self) {
        self.now.notify_one();
    }

    /// The group's storage and shared services.
    pub fn context(&self) -> &ReplicaContext {
        &self.context
    }

    /// The running replica, if there is one.
    pub fn replica(&self) -> Option<Replica> {
        match &*self.phase.read() {
            Phase::Running(replica) => Some(replica.clone()),
            _ => None,
        }
    }

    /// The replica for a proposal, or why there is none.
    pub fn proposer(&self) -> Result<Replica, ProposeError> {
        match &*self.phase.read() {
            Phase::Running(replica) => Ok(replica.clone()),
            Phase::Rebuilding { .. } => Err(ProposeError::Unavailable),
            Phase::Stopped => Err(ProposeError::Stopped),
        }
    }

    /// The replica for a read, or why there is none.
    pub fn reader(&self) -> Result<Replica, ReadError> {
        match &*self.phase.read() {
            Phase::Running(replica) => Ok(replica.clone()),
            Phase::Rebuilding { .. } => Err(ReadError::Unavailable),
            Phase::Stopped => Err(ReadError::Stopped),
        }
    }

    /// The group's state, for operators.
    pub fn status(&self) -> GroupStatus {
        match &*self.phase.read() {
            Phase::Running(replica) => replica.status(self.context.group),
            Phase::Rebuilding { last, reason, attempt } => {
                let role = Role::Rebuilding { reason: reason.clone(), attempt: *attempt };
                GroupStatus { role, leader: None, ..(**last).clone() }
            }
            Phase::Stopped => empty_status(&self.context, Role::Stopped),
        }
    }

    /// Supervises the replica until `stopping`, then stops it.
    pub async fn supervise(&self, stopping: CancellationToken) {
        let mut attempt = 0;
        if self.is_rebuilding() {
            tokio::select! {
                biased;
                () = stopping.cancelled() => {}
                rebuilt = self.rebuild(&mut attempt) => self.set(Phase::Running(rebuilt)),
            }
        }
        while let Some(replica) = self.replica() {
            let since = Instant::now();
            let (reason, source) = tokio::select! {
                biased;
                () = stopping.cancelled() => break,
                reason = replica.ended() => (reason, None),
                source = self.context.history.outvoted() => ("it differs from the majority".into(), Some(source)),
            };
            if since.elapsed() > REBUILD_BACKOFF_MAX {
                attempt = 0;
            }
            tracing::error!(group = %self.context.group, reason, "replica failed, rebuilding");
            let last = Box::new(replica.status(self.context.group));
            self.set(Phase::Rebuilding { last, reason, attempt });
            replica.stop().await;
            let rebuilt = async {
                if let Some(source) = source {
                    Box::pin(replace(&self.context, source)).await;
                }
                self.rebuild(&mut attempt).await
            };
            tokio::select! {
                biased;
                () = stopping.cancelled() => break,
                rebuilt = rebuilt => self.set(Phase::Running(rebuilt)),
            }
        }
        if let Some(replica) = self.replica() {
            replica.stop().await;
        }
        self.set(Phase::Stopped);
    }

    async fn rebuild(&self, attempt: &mut u32) -> Replica {
        loop {
            tokio::select! {
                biased;
                () = self.now.notified() => {}
                () = crate::runtime::sleep(wait_before(*attempt)) => {}
            }
            *attempt += 1;
            self.context.counters.rebuilds.fetch_add(1, Relaxed);
            match Replica::start(&self.context, self.origin).await {
                Ok(replica) => {
                    tracing::info!(group = %self.context.group, attempt = *attempt, "replica rebuilt");
                    self.context.changes.publish_all();
                    return replica;
                }
                Err(error) => {
                    tracing::error!(group = %self.context.group, %error, attempt = *attempt, "rebuild failed, will retry");
                    if let Phase::Rebuilding { reason, attempt: shown, .. } = &mut *self.phase.write() {
                        *reason = error.to_string();
                        *shown = *attempt;
                    }
                }
            }
        }
    }

    fn is_rebuilding(&self) -> bool {
        matches!(&*self.phase.read(), Phase::Rebuilding { .. })
    }

    fn set(&self, phase: Phase) {
        *self.phase.write() = phase;
    }
}

fn empty_status(context: &ReplicaContext, role: Role) -> GroupStatus {
    let (size, index) = (context.log.size(), |position: Option<(u64, _)>| position.map(|(index, _)| index));
    GroupStatus {
        group: context.group,
        replica: context.replica,
        role,
        leader: None,
        term: 0,
        last_log: context.log.last_index(),
        applied: index(context.state.applied()),
        purged: context.log.purged_index(),
        snapshot: None,
        log_entries: size.entries,
        log_bytes: size.bytes,
        replicas: Vec::new(),
    }
}

fn wait_before(attempt: u32) -> Duration {
    Doubling::new(REBUILD_BACKOFF_MIN, REBUILD_BACKOFF_MAX).after(attempt)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::{Proposal, SharedContext, completed};
    use crate::testing;
    use model::directory::DirectoryCommand;
    use model::{Command, Entry, GroupId, NodeId, OperationId, Reply};
    use std::sync::Arc;

    #[test]
    fn the_wait_doubles_up_to_its_bound() {
        assert_eq!(wait_before(0), REBUILD_BACKOFF_MIN);
        assert_eq!(wait_before(2), REBUILD_BACKOFF_MIN * 4);
        assert_eq!(wait_before(u32::MAX), REBUILD_BACKOFF_MAX);
    }

    async fn propose(group: &Group, number: u8) -> Result<Reply, ProposeError> {
        let command = DirectoryCommand::SetSetting {
            name: crate::testing::setting_key(&format!("n{number}")),
            value: Some("yes".to_owned().into()),
        };
        let operation = OperationId::new(1, [number; 10]);
        let proposal = Proposal::new(Entry { operation, proposed_at: 1, command: Command::Directory(command) });
        group.proposer()?.propose(proposal, Instant::now() + Duration::from_secs(60)).await.map(|(reply, _)| reply)
    }

    /// A group that is supervised until `stopping`.
    async fn supervised(data: &std::path::Path) -> (Arc<Group>, CancellationToken, tokio::task::JoinHandle<()>) {
        let store = testing::open_store(data);
        let context =
            ReplicaContext::open(&store, NodeId(1), GroupId::DIRECTORY, 1, &SharedContext::default()).unwrap();
        let group = Arc::new(Group::start(context, Origin::Founder).await.unwrap());
        let (stopping, supervised) = (CancellationToken::new(), group.clone());
        let until = stopping.clone();
        (group, stopping, tokio::spawn(async move { supervised.supervise(until).await }))
    }

    /// Proposes until it succeeds; returns whether the group was without a replica meanwhile.
    async fn propose_again(group: &Group, number: u8) -> bool {
        let (mut seen_rebuilding, deadline) = (false, Instant::now() + Duration::from_secs(60));
        while Instant::now() < deadline {
            seen_rebuilding |= matches!(group.status().role, Role::Rebuilding { .. });
            if let Ok(reply) = propose(group, number).await {
                assert_eq!(reply, Reply::Done);
                return seen_rebuilding;
            }
            tokio::task::yield_now().await;
        }
        panic!("it does not become whole: {:?}", group.status().role);
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_failed_replica_is_rebuilt_and_the_retry_is_answered() {
        let directory = tempfile::tempdir().unwrap();
        let (group, stopping, supervisor) = supervised(directory.path()).await;
        assert_eq!(propose(&group, 1).await, Ok(Reply::Done));
        group.replica().unwrap().panic_in_state_machine().await;
        assert_eq!(propose(&group, 2).await, Err(ProposeError::Unknown));
        assert!(propose_again(&group, 2).await, "status says that the group is being rebuilt");
        assert_eq!(group.status().role, Role::Leader);
        let rows = group.context().state.read().unwrap();
        for number in [1, 2] {
            assert!(
                model::directory::view::setting(&rows, &crate::testing::setting_key(&format!("n{number}")))
                    .unwrap()
                    .is_some()
            );
        }
        stopping.cancel();
        supervisor.await.unwrap();
        assert_eq!(group.status().role, Role::Stopped);
        assert_eq!(propose(&group, 3).await, Err(ProposeError::Stopped));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_rebuilt_replica_does_not_count_what_could_not_be_written() {
        let directory = tempfile::tempdir().unwrap();
        let (group, stopping, supervisor) = supervised(directory.path()).await;
        assert_eq!(propose(&group, 1).await, Ok(Reply::Done));
        let log = &group.context().log;
        let index = log.last_index().unwrap() + 1;
        let nowhere = storage::LogRecord { index, bytes: "lost".into(), bodies: vec![model::BodyHash([7; 32])] };
        completed(|done| log.append(vec![nowhere], done)).await.unwrap_err();
        assert_eq!(log.last_index(), Some(index));
        propose_again(&group, 2).await;
        assert_eq!(log.last_index(), log.durable_index());
        let records = log.read(0..u64::MAX, usize::MAX).unwrap();
        assert!(records.iter().all(|(_, record)| record != "lost"), "it was counted as kept");
        stopping.cancel();
        supervisor.await.unwrap();
    }
}
