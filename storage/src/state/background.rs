//! Work behind the acknowledgements, on one thread: flags into file names, files to disk, unreferenced bodies away,
//! memory watched. Nothing waits for it but snapshots and purging.

use super::idle_memory::IdleMemory;
use super::local::{LocalRows, Redo, Spot};
use super::project::Projection;
use super::strays::Strays;
use super::view::io_error;
use super::{Core, Shared, manifest, release, trash};
use crate::executor::Executor;
use crate::free_space::SpaceWatch;
use crate::key::{self, Generation, Local, Meta};
use crate::log::add;
use crate::rows::{Batch, Column, Sync};
use crate::{Done, limits};
use bytes::Bytes;
use model::mailbox::maildir;
use parking_lot::{Condvar, Mutex};
use std::collections::BTreeSet;
use std::io;
use std::ops::{ControlFlow, Range};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

/// Knows the groups and who waits for a sync of files.
#[derive(Default)]
pub(crate) struct Background {
    state: Mutex<BackgroundState>,
    wake: Condvar,
    strays: Mutex<Strays>,
}

#[derive(Default)]
struct BackgroundState {
    groups: Vec<Weak<Shared>>,
    barriers: Vec<Done<()>>,
    stopping: bool,
    threaded: bool,
}

impl Background {
    /// Adds a group to look after.
    pub fn add(&self, group: &Arc<Shared>) {
        self.state.lock().groups.push(Arc::downgrade(group));
    }

    /// The groups that are open.
    pub fn groups(&self) -> Vec<Arc<Shared>> {
        self.state.lock().groups.iter().filter_map(Weak::upgrade).collect()
    }

    /// Runs rounds on the calling thread until [`Self::stop`].
    pub fn run(&self, core: &Core, space: &SpaceWatch) {
        self.state.lock().threaded = true;
        let mut memory = IdleMemory::new(Instant::now());
        loop {
            {
                let mut state = self.state.lock();
                if !state.stopping && state.barriers.is_empty() {
                    self.wake.wait_for(&mut state, Duration::from_millis(limits::FILE_SYNC_EVERY_MS));
                }
                if state.stopping {
                    return;
                }
            }
            match catch_unwind(AssertUnwindSafe(|| self.round(core))) {
                Ok(Ok(())) => {}
                Ok(Err(error)) => tracing::error!(%error, "background storage task failed, will retry"),
                Err(_) => tracing::error!("background storage task panicked, will retry"),
            }
            if space.status().full {
                self.groups().iter().for_each(|group| manifest::expire(group));
                // Writing buffers to files takes the space that is left.
                continue;
            }
            match memory.look(&*core.rows, Instant::now()) {
                Ok(true) => tracing::debug!("memory was given back while little is written"),
                Ok(false) => {}
                Err(error) => tracing::warn!(%error, "failed to flush write buffers"),
            }
        }
    }

    /// Ends [`Self::run`].
    pub fn stop(&self) {
        self.state.lock().stopping = true;
        self.wake.notify_all();
    }

    /// Calls `done` once every file that apply has written by now is durable.
    pub fn barrier(&self, core: &Core, done: Done<()>) {
        let threaded = {
            let mut state = self.state.lock();
            state.barriers.push(done);
            state.threaded
        };
        self.wake.notify_all();
        if !threaded {
            // The barrier was told of the error.
            let _ = self.round(core);
        }
    }

    /// Once the apply threads have ended: puts the flags that are left into file names, then one round of everything. Names
    /// that are left after as many as are made in a second wait for the next start.
    pub fn finish(&self, core: &Core) -> io::Result<()> {
        for group in self.groups().into_iter().filter(|group| group.meta.lock().recovered) {
            for _ in 0..limits::RENAME_ROUNDS_AT_ONCE {
                if !name_round(&group)? {
                    break;
                }
            }
        }
        self.round(core)
    }

    /// One round of everything.
    pub fn round(&self, core: &Core) -> io::Result<()> {
        let (groups, barriers) = {
            let mut state = self.state.lock();
            state.groups.retain(|group| group.strong_count() > 0);
            let groups: Vec<Arc<Shared>> = state.groups.iter().filter_map(Weak::upgrade).collect();
            (groups, std::mem::take(&mut state.barriers))
        };
        let all = groups;
        let groups: Vec<_> = all.iter().filter(|group| group.meta.lock().recovered).cloned().collect();
        // A group may recover long after the start, and needs the staged bodies until then.
        if groups.len() == all.len() {
            core.bodies.settle_staging();
        }
        for group in groups.iter().filter(|group| group.meta.lock().has_names_due()) {
            start_naming(group, rounds_now(group));
        }
        let synced = sync_files(core, &groups, !barriers.is_empty());
        for done in barriers {
            done(synced.as_ref().copied().map_err(|error| io::Error::new(error.kind(), error.to_string())));
        }
        if core.is_witness() {
            // Also after an error: this is what makes room on a full disk.
            release::sweep(core).and(synced)?;
            groups.iter().try_for_each(|group| manifest::discard_abandoned(group))?;
            return self.strays.lock().round(core);
        }
        synced?;
        groups.iter().for_each(super::defer::tend);
        for group in &groups {
            manifest::discard_abandoned(group)?;
            let mut from = None;
            while trash::sweep(group, &mut from, &all)? {
                if group.meta.lock().removed.len() >= limits::REMOVED_UNSYNCED_MAX {
                    sync_files(core, &groups, false)?;
                }
            }
        }
        Ok(())
    }
}

/// Brings files to disk when there is anything to bring, and moves every group's mark.
fn sync_files(core: &Core, groups: &[Arc<Shared>], asked: bool) -> io::Result<()> {
    begin_sync(core, groups, asked)?()
}

/// Brings files to disk, and returns the step that moves the marks.
pub(crate) fn begin_sync<'a>(
    core: &'a Core,
    groups: &'a [Arc<Shared>],
    asked: bool,
) -> io::Result<impl FnOnce() -> io::Result<()> + 'a> {
    let mut marks = Vec::new();
    let mut dirty = asked;
    // A change of files is either wholly before the marks or wholly behind them.
    let quiet = core.files.write();
    for group in groups {
        let mut meta = group.meta.lock();
        let applied = meta.applied.as_ref().map(|(index, _)| *index);
        let removed = std::mem::take(&mut meta.removed);
        let changed = meta.redo_first < meta.redo_next || !removed.is_empty() || meta.files_unsynced;
        dirty |= changed;
        if changed || applied > meta.files_synced {
            let redo = meta.redo_first..meta.redo_next;
            marks.push(Mark { group, generation: meta.generation, entry: meta.applied.clone(), redo, removed });
        }
    }
    let placed = core.bodies.placed_staged();
    drop(quiet);
    if dirty || !placed.is_empty() {
        #[cfg(test)]
        let skip = crate::sim::mutants::NO_FILE_SYNC.get();
        #[cfg(not(test))]
        let skip = false;
        if !skip {
            core.disk.sync_all()?;
            add(&core.metrics.file_syncs, 1);
        }
    }
    core.bodies.sweep_staging(&placed)?;
    Ok(move || move_marks(core, marks, asked))
}

/// How far a group had come when a sync of files began.
struct Mark<'a> {
    group: &'a Arc<Shared>,
    generation: Generation,
    entry: Option<(u64, Bytes)>,
    redo: Range<u64>,
    removed: BTreeSet<Vec<u8>>,
}

fn move_marks(core: &Core, marks: Vec<Mark<'_>>, asked: bool) -> io::Result<()> {
    for Mark { group, generation, entry, redo, removed } in marks {
        let _marking = group.marking.lock();
        // A snapshot has set its own mark, which is lower if it is of another history.
        if group.generation() != generation || group.meta.lock().is_erased {
            continue;
        }
        let applied = entry.as_ref().map(|(index, _)| *index);
        let mut batch = Batch::default();
        removed.into_iter().for_each(|row| batch.delete(Column::Local, row));
        redo.clone().for_each(|serial| batch.delete(Column::Local, key::redo(group.group, serial)));
        if let Some(applied) = applied {
            batch.put(Column::RaftMeta, key::meta(group.group, Meta::FilesSynced), applied.to_le_bytes().to_vec());
        }
        match core.is_witness() && !asked {
            // It would wait for space that only the rest of this round frees.
            true => core.rows.try_write(batch, Sync::No)?,
            false => core.rows.write(batch, Sync::No)?,
        }
        {
            let mut meta = group.meta.lock();
            meta.redo_first = redo.end;
            meta.files_unsynced = false;
            if applied >= meta.files_synced {
                (meta.files_synced, meta.synced_entry) = (applied, entry);
            }
        }
        group.move_purge_limit();
    }
    Ok(())
}

/// How many rounds of names a turn may take: few while the group applies much, because entries wait behind each round.
fn rounds_now(shared: &Shared) -> usize {
    let mut meta = shared.meta.lock();
    let applied = meta.applied.as_ref().map_or(0, |(index, _)| *index);
    let entries = applied.saturating_sub(std::mem::replace(&mut meta.applied_last_turn, applied));
    if entries > limits::BUSY_ENTRIES { limits::RENAME_ROUNDS_WHILE_BUSY } else { limits::RENAME_ROUNDS_AT_ONCE }
}

/// Brings names in line in small rounds on the group's own apply thread, so that no other change of its files runs beside.
/// What these rounds leave waits for the background thread's next turn.
fn start_naming(shared: &Arc<Shared>, rounds: usize) {
    if rounds == 0 || shared.meta.lock().naming {
        return;
    }
    shared.meta.lock().naming = true;
    let again = shared.clone();
    shared.executor.run(Box::new(move || {
        again.meta.lock().naming = false;
        match name_round(&again) {
            Ok(true) if !matches!(*again.executor, Executor::Inline) => start_naming(&again, rounds - 1),
            Ok(_) => {}
            Err(error) => tracing::error!(group = %again.group, %error, "failed to update Maildir files"),
        }
    }));
}

/// Names that a crash left first, then flags; whether there may be more.
fn name_round(shared: &Shared) -> io::Result<bool> {
    Ok(super::settle::round(shared)? || rename_round(shared)?)
}

/// Whether there may be more to rename.
fn rename_round(shared: &Shared) -> io::Result<bool> {
    let range = key::under(key::local(shared.group, Local::Rename));
    let from = shared.meta.lock().renames_from.take();
    let start = from.as_ref().unwrap_or(&range.start);
    let (mut spots, mut last) = (Vec::new(), None);
    shared.core.rows.scan(Column::Local, start..&range.end, &mut |key, _| {
        spots.extend(key::message_of(key));
        last = Some(key.to_vec());
        if spots.len() < limits::RENAMES_PER_ROUND { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    let full = spots.len() == limits::RENAMES_PER_ROUND;
    // Only a look from the first row on knows that nothing is left.
    let more = full || from.is_some();
    if !spots.is_empty() {
        // Some may have their new names before an error.
        rename(shared, &spots).inspect_err(|_| shared.meta.lock().renames_unsure = true)?;
    }
    let mut meta = shared.meta.lock();
    // After an error the next round begins with the first row.
    meta.renames_from = last.filter(|_| full);
    // The first pass over all of them is over.
    meta.renames_unsure &= full;
    meta.renames &= more;
    Ok(more)
}

fn rename(shared: &Shared, spots: &[Spot]) -> io::Result<()> {
    let core = &shared.core;
    let _files = core.files.read();
    let is_unsure = shared.meta.lock().renames_unsure;
    let view = super::ReadView::new(shared.group, core.rows.snapshot())?;
    let mut local = LocalRows::new(&*core.rows, shared.group, shared.generation());
    let mut intent = Vec::new();
    for spot in spots {
        let want = maildir::message_file(&view, spot.0, spot.1, spot.2).map_err(io_error)?;
        let have = local.message(*spot)?.map(|have| have.name);
        let want = want.map(|want| format!("{}:2,{}", want.base, want.flags));
        let unsure = if is_unsure { local.rename(*spot)?.unwrap_or_default() } else { Vec::new() };
        if have != want || !unsure.is_empty() {
            let names = have.into_iter().chain(want).chain(unsure).collect();
            intent.push(Redo::Message(spot.0, spot.1, spot.2, names));
        }
    }
    // Written before the first rename: rows that survive a crash then know every name the rename may have left.
    shared.write_with_redo(Batch::default(), &intent, Sync::No)?;
    spots.iter().for_each(|spot| local.remove_rename(*spot));
    let index = shared.meta.lock().applied.as_ref().map_or(0, |(index, _)| *index);
    let mut projection = Projection::new(shared, &view, local, is_unsure, index);
    let names = |redo: &Redo| if is_unsure { redo.names().to_vec() } else { Vec::new() };
    let touches = intent.iter().filter_map(|redo| Some((redo.touch()?, names(redo)))).collect();
    projection.run(&touches)?;
    let batch = std::mem::take(&mut projection.local.batch);
    // Those are noted already.
    projection.redo.retain(|redo| !matches!(redo, Redo::Message(..)));
    shared.write_with_redo(batch, &projection.redo, Sync::No)?;
    shared.meta.lock().deferred = projection.deferred;
    Ok(())
}
