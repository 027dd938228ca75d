//! The raft logs of all groups: opaque records in, one shared sync for many of them, completions out.
//!
//! An appended record is readable at once through the tail in memory; `done` is called only when it and the bodies it
//! names are durable (C1), in order within a group (C2). What the records mean is not known here.

mod history;
mod metrics;
mod purge;
mod read;
pub(crate) mod record;
mod request;
mod retention;
mod simulated;
mod state;
mod tail;
mod writer;

pub(crate) use metrics::add;
pub use metrics::{Metrics, MetricsView};
pub use simulated::SyncClock;
pub(crate) use simulated::{Inline, Simulated};
pub(crate) use writer::{Batches, LogWriter};

use crate::Done;
use crate::executor::Job;
use crate::key::{self, Meta};
use crate::rows::{Column, Rows};
use bytes::Bytes;
use model::{BodyHash, GroupId};
use parking_lot::Mutex;
use request::{Request, Work};
use state::LogState;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Instant;

/// One record to append.
#[derive(Clone, Debug)]
pub struct LogRecord {
    /// One more than the record before it.
    pub index: u64,
    /// Opaque.
    pub bytes: Bytes,
    /// Staged bodies the record names: durable before the record is.
    pub bodies: Vec<BodyHash>,
}

/// What a group's log holds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bounds {
    /// The opaque position given to the last purge.
    pub purged: Option<Bytes>,
    /// The last record.
    pub last: Option<(u64, Bytes)>,
}

/// How much a group's log holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LogSize {
    /// Records.
    pub entries: u64,
    /// Their bytes.
    pub bytes: u64,
}

/// One group's log. Cheap to clone; all clones are the same log.
#[derive(Clone)]
pub struct GroupLog {
    shared: Arc<Shared>,
}

struct Shared {
    group: GroupId,
    rows: Arc<dyn Rows>,
    writer: Arc<LogWriter>,
    state: Mutex<LogState>,
    /// See [`GroupLog::set_patient`].
    patient: AtomicBool,
}

impl GroupLog {
    pub(crate) fn open(group: GroupId, rows: Arc<dyn Rows>, writer: Arc<LogWriter>) -> io::Result<Self> {
        let state = Mutex::new(LogState::load(&*rows, group)?);
        Ok(GroupLog { shared: Arc::new(Shared { group, rows, writer, state, patient: AtomicBool::new(false) }) })
    }

    /// Whether a write of this log waits for space on a full disk. That is right where no other replica can go on; elsewhere the
    /// write fails, and with it this replica.
    pub fn set_patient(&self, patient: bool) {
        self.shared.patient.store(patient, Relaxed);
    }

    pub(crate) fn is_patient(&self) -> bool {
        self.shared.patient.load(Relaxed)
    }

    /// What the log holds.
    pub fn bounds(&self) -> io::Result<Bounds> {
        let purged = match self.shared.rows.get(Column::RaftMeta, &self.meta(Meta::Purged))? {
            Some(value) => Some(record::decode_purged(&value)?.2),
            None => None,
        };
        let last = self.shared.state.lock().last;
        let last = match last {
            Some((index, _)) => self.read(index..index + 1, usize::MAX)?.pop(),
            None => None,
        };
        Ok(Bounds { purged, last })
    }

    /// How much the log holds.
    pub fn size(&self) -> LogSize {
        let state = self.shared.state.lock();
        let Some((last, total)) = state.last else { return LogSize::default() };
        LogSize {
            entries: state.purged.map_or(last + 1, |purged| last.saturating_sub(purged)),
            bytes: total.saturating_sub(state.purged_total),
        }
    }

    /// Appends records; they are readable when this returns. `done` is called when they and their bodies are durable.
    ///
    /// An index that does not follow the last one is `InvalidInput`; a named body that is nowhere is `NotFound` (C3).
    pub fn append(&self, records: Vec<LogRecord>, done: Done<()>) {
        let mut encoded = Vec::with_capacity(records.len());
        let mut bodies = Vec::new();
        let epoch = {
            let mut state = self.shared.state.lock();
            for LogRecord { index, bytes, bodies: named } in records {
                let follows = state.last.map(|(last, _)| last).max(state.purged).is_none_or(|last| index == last + 1);
                if !follows {
                    drop(state);
                    let error = format!("{}: record {index} is out of sequence", self.shared.group);
                    return done(Err(io::Error::new(io::ErrorKind::InvalidInput, error)));
                }
                let total = state.last.map_or(state.purged_total, |(_, total)| total) + bytes.len() as u64;
                encoded.push((index, record::encode(total, &named, &bytes)));
                state.last = Some((index, total));
                state.tail.push(index, bytes);
                self.shared.writer.bodies().name(self.shared.group, index, &named);
                bodies.extend(named);
            }
            state.epoch
        };
        self.send(Work::Append { records: encoded, bodies, epoch }, done);
    }

    /// Saves the vote; `done` when it is durable and everything sent before it is.
    pub fn save_vote(&self, bytes: Bytes, done: Done<()>) {
        self.send(Work::Vote(bytes), done);
    }

    /// The vote last saved.
    pub fn read_vote(&self) -> io::Result<Option<Bytes>> {
        self.read_meta(Meta::Vote)
    }

    /// Removes every record behind `index` (all of them for `None`); `done` when that is durable.
    pub fn truncate_after(&self, index: Option<u64>, done: Done<()>) {
        match self.forget_after(index) {
            Ok(()) => self.send(Work::Truncate { after: index }, done),
            Err(error) => done(Err(error)),
        }
    }

    fn forget_after(&self, index: Option<u64>) -> io::Result<()> {
        let kept_total = match index {
            Some(index) => self.total_at(index)?,
            None => None,
        };
        let mut state = self.shared.state.lock();
        if state.last.is_none_or(|(last, _)| Some(last) <= index) {
            return Ok(());
        }
        state.epoch += 1;
        state.last = index.filter(|index| state.purged.is_none_or(|purged| *index > purged)).zip(kept_total);
        state.durable = state.durable.min(index).max(state.purged);
        state.tail.truncate_after(index);
        drop(state);
        self.shared.writer.bodies().forget(self.shared.group, index.map_or(0, |index| index + 1), u64::MAX);
        Ok(())
    }

    /// Brings the log back to what is durable when a write has failed, so that nothing counts as kept that is not; `done`
    /// when no record behind that is on disk. Otherwise `done` when every record is durable, since a new replica
    /// acknowledges all that it finds (C1). Nobody may append meanwhile.
    pub fn recover(&self, done: Done<()>) {
        let durable = {
            let state = self.shared.state.lock();
            if !state.failed {
                let unsynced = state.last.map(|(last, _)| last).filter(|last| Some(*last) > state.durable);
                drop(state);
                return match unsynced {
                    Some(last) => self.flush(last, done),
                    None => done(Ok(())),
                };
            }
            state.durable
        };
        if let Err(error) = self.forget_after(durable) {
            return done(Err(error));
        }
        {
            let mut state = self.shared.state.lock();
            state.failed = false;
            state.epoch += 1;
            state.refused_before = state.epoch;
        }
        let log = self.clone();
        let truncated = move |written: io::Result<()>| done(written.and_then(|()| log.reload()));
        self.send(Work::Truncate { after: durable }, Box::new(truncated));
    }

    /// `done` when the queued records are durable, of which `last` is the last; an error if one was not written.
    fn flush(&self, last: u64, done: Done<()>) {
        let log = self.clone();
        let flushed = move |written: io::Result<()>| {
            let failed = log.shared.state.lock().failed;
            done(written.and_then(|()| if failed { Err(io::Error::other("a record was not written")) } else { Ok(()) }))
        };
        // Removes nothing, and completes after everything before it.
        self.send(Work::Truncate { after: Some(last) }, Box::new(flushed));
    }

    /// Takes over what the rows hold: a purge that was not written has not happened.
    fn reload(&self) -> io::Result<()> {
        let LogState { purged, purged_total, last, durable, tail, .. } =
            LogState::load(&*self.shared.rows, self.shared.group)?;
        let mut state = self.shared.state.lock();
        (state.purged, state.purged_total, state.last) = (purged, purged_total, last);
        (state.durable, state.tail) = (durable, tail);
        Ok(())
    }

    /// The last purged record.
    pub fn purged_index(&self) -> Option<u64> {
        self.shared.state.lock().purged
    }

    /// The last record that exists.
    pub fn last_index(&self) -> Option<u64> {
        self.shared.state.lock().last.map(|(last, _)| last)
    }

    /// The last durable record (or the last purged one, if the log is empty).
    pub fn durable_index(&self) -> Option<u64> {
        self.shared.state.lock().durable
    }

    /// Runs `job` once the record at `index` is durable: at once, or from the log writer's thread. Dropped unrun when a
    /// write has failed.
    pub(crate) fn when_durable(&self, index: u64, job: Job) {
        {
            let mut state = self.shared.state.lock();
            if state.durable.is_none_or(|durable| durable < index) {
                if !state.failed {
                    state.waiting.push_back((index, job));
                }
                return;
            }
        }
        job();
    }

    fn meta(&self, kind: Meta) -> Vec<u8> {
        key::meta(self.shared.group, kind)
    }

    fn read_meta(&self, kind: Meta) -> io::Result<Option<Bytes>> {
        Ok(self.shared.rows.get(Column::RaftMeta, &self.meta(kind))?.map(Bytes::from))
    }

    fn send(&self, work: Work, done: Done<()>) {
        self.shared.writer.send(Request { log: self.clone(), work, since: Instant::now(), done });
    }

    /// A write failed: what waits for it is dropped.
    fn write_failed(&self) {
        let waiting = {
            let mut state = self.shared.state.lock();
            state.failed = true;
            std::mem::take(&mut state.waiting)
        };
        drop(waiting);
    }

    /// Whether an append of this epoch comes behind one that failed.
    fn refuses(&self, epoch: u64) -> bool {
        let state = self.shared.state.lock();
        state.failed || epoch < state.refused_before
    }

    /// Takes note of what the writer wrote, and returns what waited for it.
    fn written(&self, work: &Work) -> Vec<Job> {
        let Work::Append { records, epoch, .. } = work else { return Vec::new() };
        let Some((last, _)) = records.last() else { return Vec::new() };
        let mut state = self.shared.state.lock();
        if *epoch != state.epoch {
            return Vec::new();
        }
        state.durable = state.durable.max(Some(*last));
        state.tail.written(*last);
        let durable = state.durable;
        let mut ready = Vec::new();
        // Applies come in order of their index, so the front is the next one due.
        while state.waiting.front().is_some_and(|(index, _)| Some(*index) <= durable) {
            ready.extend(state.waiting.pop_front().map(|(_, job)| job));
        }
        ready
    }
}
