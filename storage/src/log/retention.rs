//! The part of a log that the backup has not saved yet. The mark survives a restart; compaction respects it.

use super::GroupLog;
use crate::key::Meta;
use crate::rows::{Batch, Column, Sync};
use std::io;

impl GroupLog {
    /// The record after which the log is to be kept.
    pub fn retained_after(&self) -> Option<u64> {
        self.shared.state.lock().retained_after
    }

    /// Moves or removes that mark. Not synced. Blocks.
    pub fn retain_after(&self, index: Option<u64>) -> io::Result<()> {
        if std::mem::replace(&mut self.shared.state.lock().retained_after, index) == index {
            return Ok(());
        }
        let (mut batch, key) = (Batch::default(), self.meta(Meta::Retained));
        match index {
            Some(index) => batch.put(Column::RaftMeta, key, index.to_be_bytes().to_vec()),
            None => batch.delete(Column::RaftMeta, key),
        }
        self.shared.rows.try_write(batch, Sync::No)
    }
}
