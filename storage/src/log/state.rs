//! What a group's log knows of itself in memory: where it begins and ends, what of it is durable, what waits for that.

use super::record;
use super::tail::Tail;
use crate::executor::Job;
use crate::key::{self, Meta};
use crate::rows::{Column, Rows};
use bytes::Bytes;
use model::GroupId;
use std::collections::VecDeque;
use std::io;

/// See the module.
#[derive(Default)]
pub struct LogState {
    /// The last purged record.
    pub purged: Option<u64>,
    /// The last record with all bytes appended up to and with it.
    pub last: Option<(u64, u64)>,
    /// Bytes appended up to and with the last purged record.
    pub purged_total: u64,
    /// Records that are not in the rows yet, or were written just now.
    pub tail: Tail,
    /// The last durable record, or the last purged one.
    pub durable: Option<u64>,
    /// Counts truncations: an append from before one must not claim durability for what replaced it.
    pub epoch: u64,
    /// What runs once a record is durable.
    pub waiting: VecDeque<(u64, Job)>,
    /// A write failed: nothing behind it will ever be durable, so nothing may wait for it and nothing more is written.
    pub failed: bool,
    /// Appends from before this epoch came behind a record that was not written: they would leave a hole.
    pub refused_before: u64,
    /// The last record that may be purged now.
    pub purge_limit: Option<u64>,
    /// The record after which the log is kept for the backup.
    pub retained_after: Option<u64>,
    /// A purge that waits for the limit, with its position.
    pub deferred_purge: Option<(u64, Bytes)>,
}

impl LogState {
    /// What the rows hold.
    pub fn load(rows: &dyn Rows, group: GroupId) -> io::Result<Self> {
        let mut state = LogState::default();
        if let Some(value) = rows.get(Column::RaftMeta, &key::meta(group, Meta::Purged))? {
            let (index, total, _) = record::decode_purged(&value)?;
            state.purged = Some(index);
            state.purged_total = total;
        }
        let retained = rows.get(Column::RaftMeta, &key::meta(group, Meta::Retained))?;
        state.retained_after = retained.and_then(|value| key::number_at(&value, 0));
        let range = key::record(group, 0)..key::record(group, u64::MAX);
        if let Some((name, value)) = rows.last(Column::RaftLog, range.start.as_slice()..range.end.as_slice())? {
            let index = key::record_index(&name).ok_or_else(record::broken)?;
            state.last = Some((index, record::decode(&value)?.total));
            state.durable = Some(index);
            state.tail.restart(index + 1);
        }
        state.durable = state.durable.max(state.purged);
        Ok(state)
    }

    /// The records up to and with `upto` are purged; `total` bytes were appended up to there.
    pub fn forget_upto(&mut self, upto: u64, total: u64) {
        self.purged = self.purged.max(Some(upto));
        self.purged_total = total;
        self.durable = self.durable.max(Some(upto));
        if self.last.is_some_and(|(last, _)| last <= upto) {
            self.last = None;
        }
        self.tail.purge(upto);
    }
}
