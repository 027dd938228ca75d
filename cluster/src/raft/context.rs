//! The storage and services that a replica uses: its group's part of the store, and what all replicas of the node
//! share.

use crate::error::StartError;
use crate::health::metrics::Counters;
use crate::raft::checksums::Checksums;
use crate::raft::history::History;
use crate::raft::log::compaction_trigger::{CompactionTrigger, LogBounds};
use crate::raft::network::heartbeat_batch::HeartbeatBatches;
use crate::raft::network::heartbeat_ticker::HeartbeatTicker;
use crate::raft::network::rpc::PeerClient;
use crate::raft::types::Member;
use crate::transport::Transport;
use crate::watch::Changes;
use model::{GroupId, NodeId};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, AtomicU64, Ordering::Relaxed};
use storage::{Bodies, GroupLog, GroupState, SpaceWatch, Store};
use tokio::sync::{Mutex, Notify, OwnedSemaphorePermit};

/// How a replica was created; decides what an empty log means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// It creates its group: when empty, it becomes the only voter.
    Founder,
    /// It waits for a leader to replicate the group to it: until then it stays empty.
    Joiner,
    /// It existed before: when empty, it has lost what it acknowledged and must not run (C10).
    Known,
}

/// The storage and services of one replica; the same after a rebuild.
#[derive(Clone)]
pub struct ReplicaContext {
    /// The replica's group.
    pub group: GroupId,
    /// The replica's id; never reused (C10).
    pub replica: u64,
    /// This node, as a member of the group.
    pub member: Member,
    /// The group's log on this node.
    pub log: GroupLog,
    /// The group's rows on this node.
    pub state: GroupState,
    /// Whether its log and vote can be trusted.
    pub history: Arc<History>,
    /// The bodies on this node.
    pub bodies: Arc<Bodies>,
    /// Whether this node is a witness, which holds only the bodies that are not released.
    pub is_witness: bool,
    /// The free space of the disk.
    pub space: SpaceWatch,
    /// Notifies the watchers of the group.
    pub changes: Changes,
    /// The checksums of its rows that the scrub has asked for.
    pub checksums: Arc<Checksums>,
    /// Triggers the compaction of a log that exceeds its limit.
    pub compaction_trigger: Arc<CompactionTrigger>,
    /// The counters of the node.
    pub(crate) counters: Arc<Counters>,
    /// Counts the entries that are replayed while the node starts.
    pub replay: Arc<Replay>,
    /// Locked while storage applies, also during a rebuild; see `state_machine`.
    pub turn: Arc<Mutex<()>>,
    /// Locked while a snapshot is received: only one at a time can become the next state.
    pub installing: Arc<Mutex<()>>,
    /// The first byte of the hash up to which the bodies of a snapshot have arrived.
    pub received_shelf: Arc<AtomicU8>,
    /// Sends to replicas on other nodes.
    pub peer_client: Arc<PeerClient>,
    /// Sends the heartbeats of all groups to one peer together.
    pub heartbeat_batches: Arc<HeartbeatBatches>,
    /// Triggers the heartbeats of all local leaders.
    pub heartbeat_ticker: Arc<HeartbeatTicker>,
}

/// The progress of the replay of the logs.
#[derive(Default)]
pub struct Replay {
    done: AtomicU64,
}

impl Replay {
    /// Entries applied since the node began to start.
    pub fn done(&self) -> u64 {
        self.done.load(Relaxed)
    }

    /// Counts applied entries.
    pub fn applied(&self, entries: u64) {
        self.done.fetch_add(entries, Relaxed);
    }
}

/// What all replicas of a node share.
#[derive(Clone, Default)]
pub struct SharedContext {
    /// Notified when a log exceeds its limit.
    pub compaction_notify: Arc<Notify>,
    /// The limits of the logs.
    pub log_bounds: LogBounds,
    /// The counters of the node.
    pub(crate) counters: Arc<Counters>,
    /// Counts the entries that are replayed while the node starts.
    pub replay: Arc<Replay>,
    /// Sends to replicas on other nodes; all are unreachable until it is connected.
    pub peer_client: Arc<PeerClient>,
    /// Sends the heartbeats of all groups to one peer together.
    pub heartbeat_batches: Arc<HeartbeatBatches>,
    /// Triggers the heartbeats of all local leaders.
    pub heartbeat_ticker: Arc<HeartbeatTicker>,
}

impl SharedContext {
    /// From now on peers are reached over `transport`, and local leaders send heartbeats.
    pub fn connect(&self, transport: Transport) {
        self.peer_client.connect(transport);
        self.heartbeat_ticker.start(&self.peer_client);
    }
}

impl ReplicaContext {
    /// Opens the storage of the replica that node `node` has of `group`. Blocks on the disk.
    pub fn open(
        store: &Store,
        node: NodeId,
        group: GroupId,
        replica: u64,
        shared: &SharedContext,
    ) -> Result<Self, StartError> {
        let broken = |error: io::Error| StartError::Group { group, reason: error.to_string() };
        let (log, state) = store.group(group).map_err(broken)?;
        let history = History::open(replica, log.clone(), state.clone()).map_err(broken)?;
        shared.peer_client.histories.add(group, &history);
        Ok(ReplicaContext {
            group,
            replica,
            member: Member { node, address: String::new() },
            log,
            state,
            history,
            bodies: store.bodies(),
            is_witness: store.is_witness(),
            space: store.space_watch(),
            changes: Changes::new(),
            checksums: Arc::default(),
            received_shelf: Arc::default(),
            compaction_trigger: Arc::new(CompactionTrigger::new(shared.compaction_notify.clone(), shared.log_bounds)),
            counters: shared.counters.clone(),
            replay: shared.replay.clone(),
            turn: Arc::default(),
            installing: Arc::default(),
            peer_client: shared.peer_client.clone(),
            heartbeat_batches: shared.heartbeat_batches.clone(),
            heartbeat_ticker: shared.heartbeat_ticker.clone(),
        })
    }

    /// The number of log entries that are not applied. Blocks on the disk.
    pub fn pending(&self) -> io::Result<u64> {
        let next = |index: Option<u64>| index.map_or(0, |index| index + 1);
        let last = self.log.bounds()?.last.map(|(index, _)| index);
        Ok(next(last).saturating_sub(next(self.state.applied().map(|(index, _)| index))))
    }

    /// An error of this replica's start.
    pub fn failed(&self, error: impl std::fmt::Display) -> StartError {
        StartError::Group { group: self.group, reason: error.to_string() }
    }

    /// Permits a write to the log. The caller keeps the result until consensus has responded.
    pub(in crate::raft) fn permit_write(&self) -> io::Result<Option<OwnedSemaphorePermit>> {
        (self.is_witness && !self.group.is_directory()).then(|| self.peer_client.intake.enter()).transpose()
    }
}
