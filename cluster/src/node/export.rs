//! What a backup reads from a local replica: snapshots, and committed entries without the parts of consensus.

use crate::node::handle::Cluster;
use crate::raft::codec;
use model::{Entry, GroupId};
use std::io;
use storage::{GroupLog, GroupState};

/// Read access to a local replica.
#[derive(Clone)]
pub struct Export {
    log: GroupLog,
    state: GroupState,
}

impl Cluster {
    /// `None` when this node has no replica of the group.
    pub fn export(&self, group: GroupId) -> Option<Export> {
        let group = self.context().group(group)?;
        Some(Export { log: group.context().log.clone(), state: group.context().state.clone() })
    }
}

impl Export {
    /// The log, for its size and retention.
    pub fn log(&self) -> &GroupLog {
        &self.log
    }

    /// The applied state.
    pub fn state(&self) -> &GroupState {
        &self.state
    }

    /// The index of the last applied entry.
    pub fn applied(&self) -> u64 {
        self.state.applied().map_or(0, |(index, _)| index)
    }

    /// Applied entries after `index`, about `bytes_max` of them; `None` stands for one that changes no rows. Empty when
    /// the next one is purged or not applied. Blocks.
    pub fn entries_after(&self, index: u64, bytes_max: usize) -> io::Result<Vec<Option<Entry>>> {
        let records = self.log.read(index + 1..self.applied() + 1, bytes_max)?;
        if records.first().is_none_or(|(first, _)| *first != index + 1) {
            return Ok(Vec::new());
        }
        let entry = |(index, record): (u64, bytes::Bytes)| match self.state.is_skipped(index) {
            true => Ok(None),
            false => codec::decode_record(&record),
        };
        records.into_iter().map(entry).collect()
    }
}
