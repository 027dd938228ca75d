//! The history of a replica: guards consensus against replicas that have lost what they acknowledged (I19).
//!
//! ```text
//! lineage (of one log), testimony (between replicas)  →  standing (decides)  →  History (on disk)  →  registry (node)
//! ```

mod lineage;
mod registry;
mod standing;
mod testimony;
#[cfg(test)]
mod tests;

pub use lineage::Lineage;
pub use registry::Histories;
pub use testimony::{Electorate, Inquiry, Testimonies};

use crate::health::history::Fence;
use crate::limits::READ_BYTES_MAX;
use crate::raft::codec;
use crate::raft::form;
use crate::raft::types::{LogId, Vote};
use faults::Fault;
use lineage::Span;
use model::NodeId;
use parking_lot::{Mutex, MutexGuard};
use standing::{Record, Standing};
use std::io;
use std::sync::Arc;
use storage::{GroupLog, GroupState};
use tokio::sync::watch;

/// The history of one replica on this node.
pub struct History {
    log: GroupLog,
    state: GroupState,
    standing: Mutex<Standing>,
    /// Locked during a write, and before `standing`.
    saved: Mutex<Saved>,
    /// The peer whose state is to replace this one, until that is done or has failed.
    source: watch::Sender<Option<NodeId>>,
}

/// The record, and the end of the lineage. Later entries are read from the log.
type Row = (Record, u64);

#[derive(Default)]
struct Saved {
    row: Option<Row>,
    last_span: Option<Span>,
    /// The replica's rows are being erased or replaced.
    is_suspended: bool,
}

impl History {
    /// Blocks.
    pub fn open(replica: u64, log: GroupLog, state: GroupState) -> io::Result<Arc<Self>> {
        let row: Option<Row> = log.read_history()?.as_deref().map(codec::decode).transpose()?;
        let spans: Option<Vec<Span>> = log.read_lineage()?.as_deref().map(codec::decode).transpose()?;
        let spans = spans.filter(|spans| !spans.is_empty());
        let lineage = spans.zip(row.as_ref()).map(|(spans, (_, end))| Lineage { spans, end: *end }).unwrap_or_default();
        // A recovery continues the log under a new id.
        let record = row.map(|(record, _)| record).filter(|record| record.replica == replica);
        let mut record = record.unwrap_or(Record { replica, ..Record::default() });
        if faults::planted(Fault::PeerForgetsMarks) {
            record.recorded.clear();
        }
        let standing = Mutex::new(Standing::new(record, lineage));
        let history = History { log, state, standing, saved: Mutex::default(), source: watch::Sender::new(None) };
        history.reload()?;
        Ok(Arc::new(history))
    }

    /// Brings vote and lineage in line with the log on disk, while no replica runs on it. Blocks.
    pub(in crate::raft) fn reload(&self) -> io::Result<()> {
        let vote: Option<Vote> = self.log.read_vote()?.as_deref().map(form::decode).transpose()?;
        let purged: Option<LogId> = self.log.bounds()?.purged.as_deref().map(form::decode).transpose()?;
        let applied = self.applied();
        let mut lineage = self.standing.lock().lineage.clone();
        lineage.truncate_after(applied.map(|applied| applied.index));
        if purged.is_some_and(|purged| lineage.lacks(purged)) {
            lineage = applied.max(purged).map(Lineage::ending_with).unwrap_or_default();
        }
        loop {
            let records = self.log.read(lineage.end..u64::MAX, READ_BYTES_MAX)?;
            if records.is_empty() {
                break;
            }
            for (_, record) in &records {
                lineage.append(&codec::decode_entry(record)?);
            }
        }
        let mut standing = self.standing.lock();
        standing.lineage = lineage;
        standing.vote = vote.map(|vote| vote.leader_id);
        Ok(())
    }

    fn applied(&self) -> Option<LogId> {
        form::decode(&self.state.applied()?.1).ok()
    }

    /// The replica's standing, as of its last applied entry.
    pub(in crate::raft) fn standing(&self) -> MutexGuard<'_, Standing> {
        let mut standing = self.standing.lock();
        standing.applied = self.applied();
        if let Some(applied) = standing.applied {
            standing.cover(applied);
        }
        standing
    }

    /// Writes what has changed, and returns whether there was anything. Syncs only to lift a fence. Blocks.
    pub(in crate::raft) fn save(&self) -> io::Result<bool> {
        let mut saved = self.saved.lock();
        let standing = self.standing();
        let applied = standing.applied_index();
        let lifted = standing.lifted();
        let row = (lifted.as_ref().unwrap_or(&standing.record).clone(), applied.map_or(0, |applied| applied + 1));
        if saved.is_suspended || (lifted.is_none() && saved.row.as_ref() == Some(&row)) {
            return Ok(false);
        }
        let last_span = applied.and_then(|applied| standing.lineage.span_at(applied)).copied();
        let spans = (last_span != saved.last_span).then(|| {
            let mut lineage = standing.lineage.clone();
            lineage.truncate_after(applied);
            model::codec::encode(&lineage.spans)
        });
        drop(standing);
        self.log.write_history(model::codec::encode(&row), spans)?;
        *saved = Saved { row: Some(row), last_span, is_suspended: false };
        if let Some(lifted) = lifted {
            self.log.sync_histories()?;
            self.standing.lock().lift(&lifted);
        }
        Ok(true)
    }

    /// Keeps the messages of the entries from `first` on, which another leader's are about to replace. A failure does
    /// not stop that: they were acknowledged only if a rollback went unnoticed. Blocks.
    pub(in crate::raft) fn set_aside_from(&self, first: u64) {
        let first = first.max(self.applied().map_or(0, |applied| applied.index + 1));
        if let Err(error) = self.state.set_aside_truncated(first) {
            tracing::error!(%error, first, "failed to keep the messages of uncommitted log entries");
        }
    }

    /// Stops or resumes writing. Blocks while a write is in progress.
    pub fn suspend(&self, is_suspended: bool) {
        *self.saved.lock() = Saved { is_suspended, ..Saved::default() };
    }

    /// Why no quorum can count on the replica.
    pub fn fence(&self) -> Option<Fence> {
        if self.is_outvoted() { Some(Fence::Diverged) } else { self.standing().fence() }
    }

    /// Whether its peers have confirmed that they have all its committed entries.
    pub fn is_redundant(&self) -> bool {
        !self.is_outvoted() && self.standing().is_redundant()
    }

    fn is_outvoted(&self) -> bool {
        self.source.borrow().is_some()
    }

    /// Has the replica replaced by the state of the one on `source`.
    pub fn outvote(&self, source: NodeId) {
        self.source.send_replace(Some(source));
    }

    /// Waits until the replica is to be replaced, and returns by which node's.
    pub async fn outvoted(&self) -> NodeId {
        let source = self.source.subscribe().wait_for(Option::is_some).await.ok().and_then(|source| *source);
        match source {
            Some(source) => source,
            None => std::future::pending().await,
        }
    }

    /// The replacement is done or has failed.
    pub(in crate::raft) fn end_replacement(&self) {
        self.source.send_replace(None);
    }
}
