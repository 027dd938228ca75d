//! A group's state, as openraft's `RaftStateMachine` over `storage::GroupState`.
//!
//! Passes committed entries to storage, which applies them once they are synced here (C4), notifies watchers, then
//! completes the proposals. Has no state of its own: storage has the applied position.

use crate::health::metrics::Counters;
use crate::limits::{APPLY_ENTRIES_MAX, READ_BYTES_MAX};
use crate::raft::checksums::Checksums;
use crate::raft::completion::completed;
use crate::raft::context::{Replay, ReplicaContext};
use crate::raft::form;
use crate::raft::snapshot::{SnapshotData, Snapshots, meta_of};
use crate::raft::types::{ApplyResponse, LogEntry, LogId, SnapshotMeta, StoredMembership, TypeConfig};
use crate::watch::Changes;
use futures::{Stream, StreamExt};
use model::{Command, OperationId, Outcome};
use openraft::alias::SnapshotOf;
use openraft::storage::{ApplyResponder, EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend};
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use storage::{ApplyItem, Done, GroupState};
use tokio::sync::Mutex;

/// The state machine of one group.
pub struct StateMachine {
    state: GroupState,
    snapshots: Snapshots,
    changes: Changes,
    checksums: Arc<Checksums>,
    counters: Arc<Counters>,
    replay: Arc<Replay>,
    /// Locked while storage applies, even when the caller is gone: a rebuilt state machine waits for it, so that it
    /// never reads an older applied position.
    turn: Arc<Mutex<()>>,
}

/// Entries that are applied together.
#[derive(Default)]
struct Batch {
    items: Vec<ApplyItem>,
    /// The responder of each item, and whether the item is a proposal.
    responders: Vec<Option<(ApplyResponder<TypeConfig>, bool)>>,
    bytes: usize,
    /// The operation and index of its last entry, if that asks for a checksum.
    checksum: Option<(OperationId, u64)>,
}

impl StateMachine {
    /// The state machine over the rows of `context`.
    pub fn new(context: &ReplicaContext) -> Self {
        StateMachine {
            state: context.state.clone(),
            snapshots: Snapshots::new(context.state.clone(), context.bodies.clone()),
            changes: context.changes.clone(),
            checksums: context.checksums.clone(),
            counters: context.counters.clone(),
            replay: context.replay.clone(),
            turn: context.turn.clone(),
        }
    }

    async fn apply_batch(&self, batch: Batch) -> io::Result<()> {
        let count = batch.items.len();
        if count == 0 {
            return Ok(());
        }
        let turn = self.turn.clone().lock_owned().await;
        let outcomes = completed(|done: Done<Vec<Outcome>>| {
            let finish = move |result| {
                drop(turn);
                done(result);
            };
            self.state.apply(batch.items, Box::new(finish));
        });
        let outcomes = outcomes.await?;
        if outcomes.len() != count {
            return Err(io::Error::other(format!("{count} entries produced {} results", outcomes.len())));
        }
        if let Some((operation, index)) = batch.checksum
            && let Ok(rows) = self.state.read()
        {
            self.checksums.compute(operation, index, rows);
        }
        self.counters.applied_batches.fetch_add(1, Relaxed);
        self.counters.applied_entries.fetch_add(count as u64, Relaxed);
        self.replay.applied(count as u64);
        for (outcome, responder) in outcomes.into_iter().zip(batch.responders) {
            self.changes.publish(outcome.changes);
            if let Some((responder, is_proposal)) = responder {
                responder.send(ApplyResponse(is_proposal.then_some(outcome.reply)));
            }
        }
        Ok(())
    }
}

impl Batch {
    fn push(&mut self, entry: LogEntry, responder: Option<ApplyResponder<TypeConfig>>) {
        let (index, position) = (entry.log_id.index, form::encode(&entry.log_id));
        let mut item = ApplyItem { index, position, entry: None, membership: None };
        let mut is_proposal = false;
        match entry.payload {
            EntryPayload::Blank => {}
            EntryPayload::Normal(proposal) => {
                self.bytes += proposal.encoded().len();
                item.entry = Some(proposal.entry().clone());
                is_proposal = true;
                if matches!(proposal.entry().command, Command::Checksum) {
                    self.checksum = Some((proposal.entry().operation, index));
                }
            }
            EntryPayload::Membership(membership) => {
                let stored = StoredMembership::new(Some(entry.log_id), membership);
                item.membership = Some(form::encode(&stored));
            }
        }
        self.items.push(item);
        self.responders.push(responder.map(|responder| (responder, is_proposal)));
    }

    fn is_full(&self) -> bool {
        self.items.len() >= APPLY_ENTRIES_MAX || self.bytes >= READ_BYTES_MAX || self.checksum.is_some()
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = Snapshots;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let _turn = self.turn.lock().await;
        let position = self.state.applied().map(|(_, position)| position);
        let meta = meta_of(position.as_deref(), self.state.membership().as_deref())?;
        Ok((meta.last_log_id, meta.last_membership))
    }

    async fn apply<Strm>(&mut self, mut entries: Strm) -> io::Result<()>
    where
        Strm: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        let mut batch = Batch::default();
        while let Some(item) = entries.next().await {
            let (entry, responder) = item?;
            batch.push(entry, responder);
            if batch.is_full() {
                self.apply_batch(std::mem::take(&mut batch)).await?;
            }
        }
        self.apply_batch(batch).await
    }

    async fn try_create_snapshot_builder(&mut self, _force: bool) -> Option<Snapshots> {
        Some(self.snapshots.clone())
    }

    async fn get_snapshot_builder(&mut self) -> Snapshots {
        self.snapshots.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, data: SnapshotData) -> io::Result<()> {
        let _turn = self.turn.lock().await;
        self.snapshots.install(meta, data).await?;
        self.changes.publish_all();
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<TypeConfig, SnapshotData>>> {
        self.snapshots.current().await
    }
}
