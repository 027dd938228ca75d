//! Taking over a snapshot: rows go under a new generation, files are brought in line with them, and one synced batch
//! makes the new generation the one that is read. A crash before that batch leaves the old rows (S19).

use super::new_rows::NewRows;
use super::steps::Steps;
use super::witness::Fork;
use super::{Piece, Position, take_piece};
use crate::key::{self, Generation, Local, Meta};
use crate::rows::{Batch, Column, Sync};
use crate::state::{
    Core, LocalRows, Projection, ReadView, Redo, Shared, Touches, encode_applied, io_error, manifest, release,
    when_settled,
};
use crate::{Done, limits};
use model::Touch;
use model::mailbox::maildir;
use model::salvage::Comparison;
use parking_lot::MutexGuard;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// A snapshot that is arriving. Dropped unfinished it leaves rows that the next installation or start removes.
pub struct Install {
    pub(super) shared: Arc<Shared>,
    pub(super) generation: Generation,
    serial: u64,
    replaces_log: bool,
    pub(super) fork: Fork,
    /// See [`Self::ending_at`].
    pub(super) index: Option<u64>,
    /// Whether a witness has made its manifest.
    pub(super) is_narrowed: AtomicBool,
}

impl Install {
    pub(crate) fn begin(shared: &Arc<Shared>) -> io::Result<Self> {
        let mut latest = shared.latest_install.lock();
        *latest += 1;
        let generation = shared.generation() + 1;
        shared.meta.lock().installs += 1;
        let install = Install {
            shared: shared.clone(),
            generation,
            serial: *latest,
            replaces_log: false,
            fork: Fork::Nowhere,
            index: None,
            is_narrowed: AtomicBool::new(false),
        };
        manifest::restart(shared)?;
        let mut batch = Batch::default();
        for column in [Column::Index, Column::Cache] {
            batch.delete_range(column, key::under(key::generation(shared.group, generation)));
        }
        batch.delete_range(Column::Local, key::under(key::local(shared.group, Local::Incoming)));
        shared.core.rows.write(batch, Sync::No)?;
        Ok(install)
    }

    /// Fails once a later installation, such as the erasing of the group, has taken over the rows and the manifest.
    pub(super) fn lock_as_latest(&self) -> io::Result<MutexGuard<'_, u64>> {
        let latest = self.shared.latest_install.lock();
        if *latest == self.serial { Ok(latest) } else { Err(io::Error::other("the snapshot was superseded")) }
    }

    /// Takes the next piece of the stream, as [`super::Snapshot::read`] gave it. `InvalidData` when it is not one.
    pub fn write(&self, chunk: &[u8]) -> io::Result<()> {
        let _latest = self.lock_as_latest()?;
        let prefix = key::generation(self.shared.group, self.generation);
        let incoming = key::local(self.shared.group, Local::Incoming);
        let mut rest = chunk;
        let mut batch = Batch::default();
        while !rest.is_empty() {
            match take_piece(&mut rest)? {
                Piece::Row(key, value) => batch.put(Column::Index, [prefix.as_slice(), key].concat(), value.to_vec()),
                Piece::OnDisk(key) => batch.put(Column::Local, [incoming.as_slice(), key].concat(), Vec::new()),
            }
        }
        // Unsynced batches would stay in memory.
        self.shared.core.rows.write(batch, Sync::Yes)
    }

    /// For a snapshot of another history: [`Self::finish`] also drops the records after it.
    pub fn replacing_log(mut self) -> Self {
        self.replaces_log = true;
        self
    }

    /// Shows the group's present rows beside those that have arrived.
    pub(crate) fn compare<T>(
        &self,
        fork: Option<u64>,
        look: impl FnOnce(&Core, &Comparison<'_>) -> io::Result<T>,
    ) -> io::Result<T> {
        let _latest = self.lock_as_latest()?;
        let Shared { group, core, .. } = &*self.shared;
        let loser = &ReadView::new(*group, core.rows.snapshot())?.uncached();
        let winner = &NewRows::for_step(self, &Touches::new())?;
        look(core, &Comparison { group: *group, loser, winner, fork })
    }

    /// Makes the snapshot the group's state, on its apply thread. The log up to it is purged with it; its position is
    /// what [`crate::GroupLog::bounds`] says is purged.
    pub fn finish(self, position: Position, done: Done<()>) {
        // The old state's names are found by its own rows, which this replaces.
        let shared = self.shared.clone();
        let then = move |settled: io::Result<()>| done(settled.and_then(|()| self.finish_now(&position)));
        when_settled(&shared, Box::new(then));
    }

    fn finish_now(&self, position: &Position) -> io::Result<()> {
        let _latest = self.lock_as_latest()?;
        self.hold_manifest(position.index)?;
        self.change_files(position.index)?;
        manifest::discard_earlier(&self.shared, position.index)?;
        self.shared.core.disk.sync_all()?;
        self.flip(position)
    }

    /// Brings the files in line with the rows of the snapshot at `index` (S19).
    pub(crate) fn change_files(&self, index: u64) -> io::Result<()> {
        let shared = &*self.shared;
        let files = |kind| (Steps::files(shared, kind), false);
        for (mut steps, thorough) in [(Steps::directories(shared), true), files(Local::Message), files(Local::Queue)] {
            while let Some(touches) = steps.advance()? {
                self.step(touches, thorough, index)?;
            }
        }
        Ok(())
    }

    /// Notes durably what will change, then changes it: after a crash every name is found again.
    fn step(&self, touches: Touches, thorough: bool, index: u64) -> io::Result<()> {
        if touches.is_empty() {
            return Ok(());
        }
        let shared = &self.shared;
        let rows = &NewRows::for_step(self, &touches)?;
        let _files = shared.core.files.read();
        let local = LocalRows::new(&*shared.core.rows, shared.group, self.generation);
        let mut intent = touches.keys().map(|touch| intent(rows, &local, touch)).collect::<io::Result<Vec<Redo>>>()?;
        let has_files = !shared.core.is_witness();
        for touch in touches.keys().filter(|_| has_files) {
            intent.extend(model::backup::body_of(rows, touch).map_err(io_error)?.map(|(hash, _)| Redo::Body(hash)));
        }
        shared.write_with_redo(Batch::default(), &intent, Sync::Yes)?;
        let mut projection = Projection::new(shared, rows, local, thorough, index);
        projection.run(&touches)?;
        for touch in touches.keys().filter(|_| has_files) {
            if let Touch::Message(account, folder, uid) = touch {
                projection.local.remove_rename((*account, *folder, *uid));
            }
        }
        let batch = std::mem::take(&mut projection.local.batch);
        shared.core.rows.write(batch, Sync::No)?;
        shared.meta.lock().deferred = projection.deferred;
        Ok(())
    }

    pub(super) fn flip(&self, position: &Position) -> io::Result<()> {
        let _marking = self.shared.marking.lock();
        let group = self.shared.group;
        let mut batch = Batch::default();
        batch.put(Column::RaftMeta, key::meta(group, Meta::Generation), self.generation.to_le_bytes().to_vec());
        batch.put(
            Column::RaftMeta,
            key::meta(group, Meta::Applied),
            encode_applied(position.index, &position.position),
        );
        match &position.membership {
            Some(membership) => batch.put(Column::RaftMeta, key::meta(group, Meta::Membership), membership.to_vec()),
            None => batch.delete(Column::RaftMeta, key::meta(group, Meta::Membership)),
        }
        batch.put(Column::RaftMeta, key::meta(group, Meta::FilesSynced), position.index.to_le_bytes().to_vec());
        for column in [Column::Index, Column::Cache] {
            batch.delete_range(column, key::generation(group, 0)..key::generation(group, self.generation));
        }
        for kind in [Local::Incoming, Local::Manifest, Local::Redo] {
            batch.delete_range(Column::Local, key::under(key::local(group, kind)));
        }
        let switch = |mut batch: Batch| {
            if self.replaces_log {
                return self.shared.log.restart_with(position.index, &position.position, batch);
            }
            self.shared.log.purge_into(position.index, &position.position, &mut batch)?;
            self.shared.core.rows.write(batch, Sync::Yes)
        };
        release::with_snapshot(&self.shared, position.index, |released| self.fork.released(released), batch, switch)?;
        let mut meta = self.shared.meta.lock();
        meta.generation = self.generation;
        meta.applied = Some((position.index, position.position.clone()));
        meta.membership = position.membership.clone();
        meta.files_synced = Some(position.index);
        meta.synced_entry = Some((position.index, position.position.clone()));
        meta.redo_first = meta.redo_next;
        let redo = key::under(key::local(group, Local::Redo));
        meta.removed.retain(|row| !redo.contains(row));
        meta.files_unsynced = false;
        meta.repeat_until = None;
        meta.manifest_abandoned_at = None;
        (meta.renames, meta.renames_unsure) = (false, false);
        drop(meta);
        self.shared.core.bodies.forget(group, 0, position.index);
        self.shared.move_purge_limit();
        Ok(())
    }
}

impl Drop for Install {
    fn drop(&mut self) {
        let mut meta = self.shared.meta.lock();
        meta.installs -= 1;
        meta.manifest_rounds = 0;
        if meta.generation < self.generation {
            meta.manifest_abandoned_at = Some(meta.applied.as_ref().map_or(0, |(index, _)| *index));
        }
    }
}

/// The names a touched thing has and will have.
fn intent(rows: &NewRows<'_>, local: &LocalRows<'_>, touch: &Touch) -> io::Result<Redo> {
    Ok(match touch {
        Touch::Account(account) => {
            let want = maildir::account_directory(rows, *account).map_err(io_error)?;
            Redo::Account(*account, local.account(*account)?.into_iter().chain(want).collect())
        }
        Touch::Folder(account, folder) => {
            let want = maildir::folder_directory(rows, *account, *folder).map_err(io_error)?;
            Redo::Folder(*account, *folder, local.folder(*account, *folder)?.into_iter().chain(want).collect())
        }
        Touch::Message(account, folder, uid) | Touch::Flags(account, folder, uid) => {
            let want = maildir::message_file(rows, *account, *folder, *uid).map_err(io_error)?;
            let want = want.map(|file| format!("{}:2,{}", file.base, file.flags));
            let have = local.message((*account, *folder, *uid))?.map(|file| file.name);
            Redo::Message(*account, *folder, *uid, have.into_iter().chain(want).collect())
        }
        Touch::Queue(message) => Redo::Queue(*message),
    })
}

/// The longest stream piece a peer may send: a chunk and one row that did not fit.
pub const PIECE_BYTES_MAX: usize = limits::SNAPSHOT_CHUNK_BYTES_MAX + model::limits::ENCODED_BYTES_MAX;
