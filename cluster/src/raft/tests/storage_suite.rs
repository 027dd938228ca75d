//! openraft's own storage suite on the real store.
//!
//! The suite applies entries that were never appended, and with gaps; storage rejects both (C4). So the state machine
//! under test has a group of its own, whose log is filled before every apply; neither the state machine nor the log is
//! changed for the test.

use crate::raft::codec;
use crate::raft::completion::completed;
use crate::raft::context::{ReplicaContext, SharedContext};
use crate::raft::log::Log;
use crate::raft::snapshot::{SnapshotData, Snapshots};
use crate::raft::state_machine::StateMachine;
use crate::raft::types::{LogEntry, LogId, SnapshotMeta, StoredMembership, TypeConfig};
use crate::testing;
use futures::{Stream, StreamExt};
use model::{GroupId, NodeId};
use openraft::alias::SnapshotOf;
use openraft::entry::RaftEntry;
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::{OptionalSend, StorageError};
use std::io;
use storage::{GroupLog, LogRecord, Store};

struct Fed {
    state_machine: StateMachine,
    log: GroupLog,
    next: Option<u64>,
}

impl RaftStateMachine<TypeConfig> for Fed {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = Snapshots;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        self.state_machine.applied_state().await
    }

    async fn apply<Strm>(&mut self, entries: Strm) -> io::Result<()>
    where
        Strm: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        let given = entries.collect::<Vec<_>>().await.into_iter().collect::<io::Result<Vec<_>>>()?;
        let mut filled = Vec::new();
        for (entry, responder) in given {
            let (leader, index) = (entry.log_id.leader_id, entry.log_id.index);
            let gap = self.next.unwrap_or(index)..index;
            filled.extend(gap.map(|index| (LogEntry::new_blank(LogId::new(leader, index)), None)));
            filled.push((entry, responder));
            self.next = Some(index + 1);
        }
        let record = |entry: &LogEntry| LogRecord {
            index: entry.log_id.index,
            bytes: codec::encode_entry(entry),
            bodies: Vec::new(),
        };
        let records = filled.iter().map(|(entry, _)| record(entry)).collect();
        completed(|done| self.log.append(records, done)).await?;
        self.state_machine.apply(futures::stream::iter(filled.into_iter().map(Ok))).await
    }

    async fn try_create_snapshot_builder(&mut self, force: bool) -> Option<Snapshots> {
        self.state_machine.try_create_snapshot_builder(force).await
    }

    async fn get_snapshot_builder(&mut self) -> Snapshots {
        self.state_machine.get_snapshot_builder().await
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, data: SnapshotData) -> io::Result<()> {
        self.state_machine.install_snapshot(meta, data).await
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<TypeConfig, SnapshotData>>> {
        self.state_machine.get_current_snapshot().await
    }
}

struct Builder;

impl StoreBuilder<TypeConfig, Log, Fed, (Store, tempfile::TempDir)> for Builder {
    async fn build(&self) -> Result<((Store, tempfile::TempDir), Log, Fed), StorageError<TypeConfig>> {
        let directory = tempfile::tempdir().unwrap();
        let store = testing::open_store(directory.path());
        let context =
            |group| ReplicaContext::open(&store, NodeId(1), GroupId(group), 1, &SharedContext::default()).unwrap();
        let (under_test, fed) = (context(1), context(2));
        let log = Log::open(under_test.log.clone(), under_test.compaction_trigger.clone(), under_test.history.clone())
            .await
            .unwrap();
        let state_machine = Fed { state_machine: StateMachine::new(&fed), log: fed.log.clone(), next: None };
        Ok(((store, directory), log, state_machine))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn openrafts_storage_suite_passes() {
    Suite::test_all(Builder).await.unwrap();
}
