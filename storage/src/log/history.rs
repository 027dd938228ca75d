//! Opaque rows beside a log, in which consensus records the history of the group's replicas. Everything here blocks.

use super::GroupLog;
use crate::key::Meta;
use crate::rows::{Batch, Column, Sync};
use bytes::Bytes;
use std::io;

impl GroupLog {
    /// The history as last written.
    pub fn read_history(&self) -> io::Result<Option<Bytes>> {
        self.read_meta(Meta::History)
    }

    /// The lineage as last written. [`crate::Install::replacing_log`] removes it.
    pub fn read_lineage(&self) -> io::Result<Option<Bytes>> {
        self.read_meta(Meta::Lineage)
    }

    /// Writes the history, and with it the lineage if that has changed. Not synced.
    pub fn write_history(&self, history: Vec<u8>, lineage: Option<Vec<u8>>) -> io::Result<()> {
        let mut batch = Batch::default();
        batch.put(Column::RaftMeta, self.meta(Meta::History), history);
        if let Some(lineage) = lineage {
            batch.put(Column::RaftMeta, self.meta(Meta::Lineage), lineage);
        }
        self.shared.rows.try_write(batch, Sync::No)
    }

    /// Makes the histories of all groups durable.
    pub fn sync_histories(&self) -> io::Result<()> {
        self.shared.rows.try_write(Batch::default(), Sync::Yes)
    }
}
