//! Purging: records that a snapshot or the applied state covers leave the log, never before files are durable (C6).

use super::request::Work;
use super::{GroupLog, record};
use crate::Done;
use crate::key::{self, Meta};
use crate::rows::{Batch, Column, Sync};
use bytes::Bytes;
use std::io;

impl GroupLog {
    /// Removes the records up to and with `upto`. `position` is what [`Self::bounds`] says is purged from then on.
    ///
    /// Never past what files or a snapshot in use still need (C6, [`Self::purge_limit`]): such a purge is done later,
    /// when it is safe, or asked for again after a restart. `done` is called when it is written or put off.
    pub fn purge(&self, upto: u64, position: Bytes, done: Done<()>) {
        {
            let mut state = self.shared.state.lock();
            if state.purge_limit.is_none_or(|limit| upto > limit) {
                state.deferred_purge = Some((upto, position));
                drop(state);
                return done(Ok(()));
            }
        }
        self.purge_now(upto, position, done);
    }

    /// Purges whatever files still need: for measuring a log that has no state behind it.
    #[doc(hidden)]
    pub fn purge_unchecked(&self, upto: u64, position: Bytes) {
        self.purge_now(upto, position, Box::new(|_| ()));
    }

    fn purge_now(&self, upto: u64, position: Bytes, done: Done<()>) {
        let total = match self.total_at(upto) {
            Ok(total) => total,
            Err(error) => return done(Err(error)),
        };
        let total = {
            let mut state = self.shared.state.lock();
            if state.purged.is_some_and(|purged| purged >= upto) {
                drop(state);
                return done(Ok(()));
            }
            let total = total.or(state.last.map(|(_, total)| total)).unwrap_or(state.purged_total);
            state.forget_upto(upto, total);
            total
        };
        self.send(Work::Purge { upto, total, position }, done);
    }

    /// Adds a purge to a batch of the caller, who writes it at once: for a snapshot that replaces the log up to `upto`.
    pub(crate) fn purge_into(&self, upto: u64, position: &[u8], batch: &mut Batch) -> io::Result<()> {
        let total = self.total_at(upto)?;
        let mut state = self.shared.state.lock();
        let total = total.or(state.last.map(|(_, total)| total)).unwrap_or(state.purged_total);
        state.forget_upto(upto, total);
        batch.put(Column::RaftMeta, self.meta(Meta::Purged), record::encode_purged(upto, total, position));
        batch.delete_range(
            Column::RaftLog,
            key::record(self.shared.group, 0)..key::record(self.shared.group, upto.saturating_add(1)),
        );
        Ok(())
    }

    /// Syncs `batch` together with the removal of all records: the log continues after `upto`, even if it was further.
    /// Nothing may be appended meanwhile.
    pub(crate) fn restart_with(&self, upto: u64, position: &[u8], mut batch: Batch) -> io::Result<()> {
        let group = self.shared.group;
        batch.put(Column::RaftMeta, self.meta(Meta::Purged), record::encode_purged(upto, 0, position));
        batch.delete(Column::RaftMeta, self.meta(Meta::Lineage));
        batch.delete_range(Column::RaftLog, key::record(group, 0)..key::record(group, u64::MAX));
        self.shared.state.lock().deferred_purge = None;
        self.shared.rows.write(batch, Sync::Yes)?;
        self.shared.writer.bodies().forget(group, 0, u64::MAX);
        self.reload()
    }

    /// The last record that may be purged now.
    pub fn purge_limit(&self) -> Option<u64> {
        self.shared.state.lock().purge_limit
    }

    /// Moves the limit and does a purge that waited for it.
    pub(crate) fn set_purge_limit(&self, limit: Option<u64>) {
        let due = {
            let mut state = self.shared.state.lock();
            state.purge_limit = limit;
            state.deferred_purge.take_if(|(upto, _)| Some(*upto) <= limit)
        };
        if let Some((upto, position)) = due {
            self.purge_now(upto, position, Box::new(|_| ()));
        }
    }
}
