//! What the committed entries of a group made: replicated rows, files in line with them, and how far both have come.
//!
//! Apply runs on a few threads, a group always on the same one. It never outruns the group's durable log (C4), brings
//! files in line before it writes rows (C5, I2) and never syncs: the background thread does that behind it. An error of a name on disk
//! does not fail an entry (`defer`); an error of a body or a row does, and the same entries may be given again.

mod apply;
mod background;
mod cache;
mod defer;
mod files_lock;
pub(crate) mod held;
mod idle_memory;
mod local;
pub(crate) mod manifest;
mod nameless;
mod overlay;
mod project;
mod recover;
pub(crate) mod release;
mod repair;
mod settle;
mod strays;
mod trash;
mod view;

pub(crate) use background::Background;
#[cfg(test)]
pub(crate) use background::begin_sync;
pub use cache::VisitCache;
pub use defer::DeferredNames;
pub use held::Held;
pub(crate) use local::{LocalRows, Redo};
pub(crate) use project::{Projection, Touches, path_of};
pub(crate) use recover::files_synced_at_start;
pub use release::Release;
pub(crate) use repair::for_names;
pub(crate) use settle::when_settled;
pub use view::ReadView;
pub(crate) use view::{encode_applied, get_under, io_error, scan_under};

use crate::bodies::Bodies;
use crate::disk::Disk;
use crate::executor::Executor;
use crate::key::{self, Generation};
use crate::log::{GroupLog, Metrics};
use crate::rows::{Batch, Column, Rows, Sync};
use crate::{Decode, Done};
use bytes::Bytes;
use model::{BodyHash, GroupId, Outcome};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

/// One committed log entry.
#[derive(Clone, Debug)]
pub struct ApplyItem {
    /// Its index.
    pub index: u64,
    /// Its opaque position, given back by [`GroupState::applied`].
    pub position: Bytes,
    /// What to carry out; `None` when it only moves the position.
    pub entry: Option<Arc<model::Entry>>,
    /// The opaque membership it sets.
    pub membership: Option<Bytes>,
}

/// What all groups of a node share.
pub(crate) struct Core {
    pub disk: Arc<dyn Disk>,
    pub rows: Arc<dyn Rows>,
    pub bodies: Arc<Bodies>,
    pub metrics: Arc<Metrics>,
    pub decode: Decode,
    /// Read while files are brought in line, written while an unreferenced body is removed.
    pub files: files_lock::FilesLock,
    pub background: Background,
    /// Changes only while the node has no group.
    pub witness: AtomicBool,
    /// Held while a witness removes released bodies. Locked before a group's `releasing`.
    pub sweeping: Mutex<()>,
}

impl Core {
    pub fn is_witness(&self) -> bool {
        self.witness.load(SeqCst)
    }
}

/// One group's state. Cheap to clone; all clones are the same state.
#[derive(Clone)]
pub struct GroupState {
    shared: Arc<Shared>,
}

pub(crate) struct Shared {
    pub group: GroupId,
    pub core: Arc<Core>,
    pub log: GroupLog,
    pub executor: Arc<Executor>,
    pub meta: Mutex<GroupMeta>,
    /// The serial number of the latest installation. Locked while it works, and before `core.files`.
    pub latest_install: Mutex<u64>,
    /// Held while the released index changes.
    pub releasing: Mutex<()>,
    /// Held while the files-synced index or the generation changes. Locked before `core.sweeping`.
    pub marking: Mutex<()>,
}

/// How far a group has come.
#[derive(Default)]
pub(crate) struct GroupMeta {
    pub generation: Generation,
    pub applied: Option<(u64, Bytes)>,
    pub membership: Option<Bytes>,
    /// The last entry whose files are durable.
    pub files_synced: Option<u64>,
    /// The same with its position, once that is known.
    pub synced_entry: Option<(u64, Bytes)>,
    /// See [`GroupState::released`].
    pub released: Option<u64>,
    pub holding: held::Holding,
    /// The group's rows are deleted, or belong to its next replica: no index is written any more.
    pub is_erased: bool,
    /// Redo rows of this run from `redo_first` to before `redo_next` exist.
    pub redo_first: u64,
    pub redo_next: u64,
    /// What the redo rows of earlier runs say, until every name in them is in line.
    pub unsettled: Option<settle::Unsettled>,
    /// Earlier runs wrote files that are not synced yet.
    pub files_unsynced: bool,
    /// Entries up to this one may have touched files before a crash or an error: they are repeated one by one.
    pub repeat_until: Option<u64>,
    /// Files whose names do not show their flags yet exist.
    pub renames: bool,
    /// A message with a rename due may already have the name that its rows asked for when the node stopped: a crash may
    /// keep a rename and lose the row that notes it. Over with the first pass over all renames that are due.
    pub renames_unsure: bool,
    /// A round of work on names is queued.
    pub naming: bool,
    /// The last entry that was applied at the background thread's turn before.
    pub applied_last_turn: u64,
    /// Where the next round of renames begins to look; the rows before it were removed by earlier rounds, and walking over
    /// what is left of them in each round would take the square of their number.
    pub renames_from: Option<Vec<u8>>,
    /// Trash rows whose bodies are removed, to be forgotten with the next sync of files.
    pub removed: BTreeSet<Vec<u8>>,
    /// Entries that an operator has this replica pass over.
    pub skipped: BTreeSet<u64>,
    /// Every body that rows name is whole: nothing is applied before.
    pub recovered: bool,
    /// Names that an error keeps from being in line; see `defer`.
    pub deferred: u64,
    /// Rounds of the background thread until they are tried again, and how many there were before the last try.
    pub deferred_rounds: u32,
    pub deferred_wait: u32,
    /// A try is queued.
    pub retrying: bool,
    /// Snapshots in use, by serial number, with the entry each holds.
    pub pins: BTreeMap<u64, u64>,
    pub next_pin: u64,
    /// Installations of snapshots in progress.
    pub installs: u32,
    /// The last applied entry when a transfer was interrupted, while its manifest may exist.
    pub manifest_abandoned_at: Option<u64>,
    /// Rounds of the background thread since then.
    pub manifest_rounds: u32,
}

impl GroupMeta {
    /// Whether names on disk wait to be brought in line in the background.
    fn has_names_due(&self) -> bool {
        self.renames || self.unsettled.is_some()
    }

    /// Whether every name on disk that the rows ask for is there.
    fn names_are_sure(&self) -> bool {
        self.recovered && self.deferred == 0 && self.unsettled.is_none()
    }
}

impl GroupState {
    /// Reads how far the group has come and makes its bodies whole after a crash; names on disk follow in the background.
    /// See `docs/internals/states.md`.
    pub(crate) fn open(group: GroupId, core: Arc<Core>, log: GroupLog, executor: Arc<Executor>) -> io::Result<Self> {
        let meta = recover::read_meta(&core, group, &log)?;
        let (meta, latest_install, releasing) = (Mutex::new(meta), Mutex::new(0), Mutex::new(()));
        let shared = Shared { group, core, log, executor, meta, latest_install, releasing, marking: Mutex::new(()) };
        let state = GroupState { shared: Arc::new(shared) };
        // Whatever happens now, these bodies stay.
        recover::keep_unapplied(&state.shared)?;
        let recovered = recover::drop_other_generations(&state.shared).and_then(|()| state.shared.recovered());
        if let Err(error) = recovered {
            tracing::error!(%group, %error, "failed to restore message bodies after a crash; the group is paused until this succeeds");
        }
        state.shared.move_purge_limit();
        Ok(state)
    }

    /// Whether every body that rows name is whole.
    #[cfg(test)]
    pub(crate) fn is_recovered(&self) -> bool {
        self.shared.meta.lock().recovered
    }

    /// Whether names on disk wait to be brought in line in the background.
    #[cfg(test)]
    pub(crate) fn has_names_due(&self) -> bool {
        self.shared.meta.lock().has_names_due()
    }

    /// One round of bringing names in line after a crash, without the sync that follows.
    #[cfg(test)]
    pub(crate) fn settle_once(&self) -> io::Result<bool> {
        settle::round(&self.shared)
    }

    /// Names on this node's disk that an error keeps from being in line with the group's rows.
    pub fn deferred(&self) -> io::Result<DeferredNames> {
        defer::look(&self.shared)
    }

    /// How many they are.
    pub fn deferred_count(&self) -> u64 {
        self.shared.meta.lock().deferred
    }

    /// Has this replica pass over its next entry, `index`, as though it had been refused; durable when `done` is called. Each
    /// replica of the group must pass over the same entries, or their rows differ from then on.
    pub fn skip(&self, index: u64, done: Done<()>) {
        let shared = self.shared.clone();
        self.shared.executor.run(Box::new(move || done(repair::skip(&shared, index))));
    }

    /// Whether [`Self::skip`] was called for an entry.
    pub fn is_skipped(&self, index: u64) -> bool {
        self.shared.meta.lock().skipped.contains(&index)
    }

    /// Tries now to bring such names in line.
    pub fn retry_deferred(&self, done: Done<()>) {
        let shared = self.shared.clone();
        self.shared.executor.run(Box::new(move || done(defer::retry(&shared))));
    }

    /// Applies committed entries in order. Waits by itself until the last of them is durable here (C4). `done` gets one
    /// outcome per item once the rows are visible.
    ///
    /// After an error nothing of these items is visible; the same items may be given again.
    pub fn apply(&self, items: Vec<ApplyItem>, done: Done<Vec<Outcome>>) {
        let Some(last) = items.last().map(|item| item.index) else { return done(Ok(Vec::new())) };
        let shared = self.shared.clone();
        let executor = self.shared.executor.clone();
        let job = Box::new(move || executor.run(Box::new(move || done(apply::apply(&shared, items)))));
        self.shared.log.when_durable(last, job);
    }

    /// The index and position of the last applied entry.
    pub fn applied(&self) -> Option<(u64, Bytes)> {
        self.shared.meta.lock().applied.clone()
    }

    /// Rises with each installed snapshot, after which a log index may name another entry.
    pub fn generation(&self) -> u32 {
        self.shared.generation()
    }

    /// The last applied membership.
    pub fn membership(&self) -> Option<Bytes> {
        self.shared.meta.lock().membership.clone()
    }

    /// The last entry whose files are durable.
    pub fn files_synced(&self) -> Option<u64> {
        self.shared.meta.lock().files_synced
    }

    /// The group's rows as they are now, unchanged by later entries. Costs microseconds; holds old rows while it lives.
    pub fn read(&self) -> io::Result<ReadView> {
        ReadView::new(self.shared.group, self.shared.core.rows.snapshot())
    }

    /// Gives repaired bodies their names, on the group's apply thread.
    pub(crate) fn repair(&self, hashes: BTreeSet<BodyHash>, done: Done<()>) {
        let shared = self.shared.clone();
        self.shared.executor.run(Box::new(move || done(repair::repair(&shared, &hashes))));
    }

    pub(crate) fn shared(&self) -> &Arc<Shared> {
        &self.shared
    }
}

impl Shared {
    /// A replicated or local prefix of the generation that is read now.
    pub fn generation(&self) -> Generation {
        self.meta.lock().generation
    }

    /// Makes bodies whole after a start, when that has not succeeded yet. On the group's apply thread, or before anything
    /// else of the group runs.
    pub fn recovered(&self) -> io::Result<()> {
        if self.meta.lock().recovered {
            return Ok(());
        }
        recover::recover(self).map_err(|error| {
            let next = self.meta.lock().applied.as_ref().map_or(0, |(index, _)| index + 1);
            let what = "cannot restore message bodies after a crash";
            io::Error::new(error.kind(), format!("before entry {next}: {what}: {error}"))
        })?;
        self.meta.lock().recovered = true;
        self.move_purge_limit();
        Ok(())
    }

    /// Writes a batch with a redo row of what changes on disk with it, if anything does. Only where no other work of the
    /// group runs: on its apply thread.
    pub fn write_with_redo(&self, mut batch: Batch, redo: &[Redo], sync: Sync) -> io::Result<()> {
        // Not locked over the write, which may wait for space.
        let serial = self.meta.lock().redo_next;
        if !redo.is_empty() {
            batch.put(Column::Local, key::redo(self.group, serial), local::encode_redo(redo));
        }
        if !batch.changes.is_empty() {
            self.core.rows.write(batch, sync)?;
        }
        self.meta.lock().redo_next = serial + u64::from(!redo.is_empty());
        Ok(())
    }

    /// Keeps the log from losing what a snapshot in use or unsynced files need (C6).
    pub fn move_purge_limit(&self) {
        let limit = {
            let meta = self.meta.lock();
            let pinned = meta.pins.values().min().copied();
            match (meta.files_synced, pinned) {
                (Some(synced), Some(pinned)) => Some(synced.min(pinned)),
                (synced, _) => synced,
            }
        };
        self.log.set_purge_limit(limit);
    }

    /// Holds log and bodies for a snapshot at `index` until [`Self::unpin`].
    pub fn pin(&self, index: u64) -> u64 {
        let serial = {
            let mut meta = self.meta.lock();
            let serial = meta.next_pin;
            meta.next_pin += 1;
            meta.pins.insert(serial, index);
            serial
        };
        self.move_purge_limit();
        serial
    }

    /// Ends a hold.
    pub fn unpin(&self, serial: u64) {
        self.meta.lock().pins.remove(&serial);
        self.move_purge_limit();
    }
}
