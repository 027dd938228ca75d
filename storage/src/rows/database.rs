//! The open RocksDB behind the rows, and its way back from a full disk.
//!
//! With `manual_wal_flush` a log that met a full disk is a fatal error to RocksDB: it takes no more writes until it is opened
//! again (`ErrorHandler::SetBGError` in its sources). That is done here while the rows stay in use. Reading goes on meanwhile.
//! Batches that were not synced are written again, so what the rows' owners remember is never ahead of the rows.

use super::unsynced::Unsynced;
use super::watermark::Watermark;
use super::{Batch, Change, Column, DAMAGED, Sync, WalKind, tuning};
use crate::io_watch::{Access, IoWatch};
use crate::limits;
use parking_lot::{Condvar, Mutex, RecursiveRwLock, RwLock};
use rocksdb::{
    Cache, ColumnFamily, ColumnFamilyDescriptor, DB, Options, Snapshot, WriteBatch, WriteOptions, properties,
};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

/// How often, a millisecond apart, [`Database::revive`] looks whether the last reader has finished.
const READERS_WAITS: u32 = 50;

/// The open database.
pub struct Database {
    path: PathBuf,
    pub cache: Cache,
    /// Those the database is opened with: they hold its counters.
    pub options: Options,
    buffers_bytes: usize,
    /// `None` while there is no room to open it. Held for writing only by [`Self::revive`].
    open: RwLock<Option<Arc<DB>>>,
    unsynced: Mutex<Unsynced>,
    watermark: Watermark,
    views: Mutex<Vec<Weak<Moment>>>,
    disk: Mutex<DiskState>,
    changed: Condvar,
    pub damage: Damage,
    pub io_watch: Arc<IoWatch>,
}

/// The first error that showed a file of the database to be damaged. Clones share it.
#[derive(Clone, Default)]
pub struct Damage(Arc<OnceLock<String>>);

impl Damage {
    /// Remembers an error of [`broken`] if it shows damage.
    pub fn note(&self, error: &io::Error) {
        if error.kind() == io::ErrorKind::InvalidData {
            self.0.get_or_init(|| error.to_string());
        }
    }

    pub fn get(&self) -> Option<String> {
        self.0.get().cloned()
    }
}

#[derive(Default)]
struct DiskState {
    /// A write met a full disk; none is taken until the database was opened again.
    is_full: bool,
    /// Nothing waits for space any more: the process is ending.
    gives_up: bool,
}

self_cell::self_cell!(
    /// A snapshot that keeps its database open.
    pub struct OwnedSnapshot {
        owner: Arc<DB>,
        #[covariant]
        dependent: Snapshot,
    }
);

/// The rows of a moment; `None` once the database was opened again.
pub type Moment = RecursiveRwLock<Option<OwnedSnapshot>>;

impl Database {
    pub fn open(path: &Path, wal: WalKind, cache_bytes: usize, buffers_bytes: usize) -> io::Result<Self> {
        let (cache, options) = (tuning::block_cache(cache_bytes), tuning::database(wal, buffers_bytes));
        let db = open(path, &options, &cache, buffers_bytes)?;
        Ok(Database {
            watermark: Watermark::check(path, db.latest_sequence_number())?,
            path: path.to_owned(),
            cache,
            options,
            buffers_bytes,
            open: RwLock::new(Some(Arc::new(db))),
            unsynced: Mutex::default(),
            views: Mutex::default(),
            disk: Mutex::default(),
            changed: Condvar::new(),
            damage: Damage::default(),
            io_watch: Arc::default(),
        })
    }

    /// The database, for one operation. Waits while it is being opened again.
    pub fn get(&self) -> io::Result<Arc<DB>> {
        self.open.read().clone().ok_or_else(closed)
    }

    /// The database, for counters: `None` while it is being opened again.
    pub fn get_now(&self) -> Option<Arc<DB>> {
        self.open.try_read().and_then(|open| open.clone())
    }

    /// The rows of this moment. Does not wait: there are none while the database is being opened again.
    pub fn snapshot(&self) -> Arc<Moment> {
        let snapshot = self.get_now().map(|db| OwnedSnapshot::new(db, |db| db.snapshot()));
        let moment = Arc::new(Moment::new(snapshot));
        let mut views = self.views.lock();
        if views.len() == views.capacity() {
            views.retain(|view| view.strong_count() > 0);
        }
        views.push(Arc::downgrade(&moment));
        moment
    }

    /// Writes a batch. On a full disk it waits for space, so that the outcome is certain.
    pub fn write(&self, batch: Batch, sync: Sync) -> io::Result<()> {
        let mut batch = Some(batch);
        loop {
            match self.attempt(&mut batch, sync) {
                Err(error) if error.kind() == io::ErrorKind::StorageFull => self.wait_for_space()?,
                done => return done,
            }
        }
    }

    /// Writes a batch. `StorageFull`: the disk is full, and the batch may still take effect later.
    pub fn try_write(&self, batch: Batch, sync: Sync) -> io::Result<()> {
        self.attempt(&mut Some(batch), sync)
    }

    /// Takes the batch out of `batch` once it need not be written again.
    fn attempt(&self, batch: &mut Option<Batch>, sync: Sync) -> io::Result<()> {
        if self.is_full() {
            return Err(full());
        }
        // Held to the end: the database is not opened again before what happens here is noted.
        let db = self.get()?;
        let _in_flight = self.io_watch.begin(Access::Write);
        let mut unsynced_bytes = 0;
        if let Some(changes) = batch.as_ref() {
            // Not a synced write: that would hold up every other writer while the disk works. Syncing behind the write
            // lets apply threads write on, and what they add meanwhile shares the next sync.
            let written = db.write_opt(encoded(&db, changes)?, &WriteOptions::default());
            written.map_err(|error| self.failed(&error, sync))?;
            unsynced_bytes = batch.take().map_or(0, |batch| self.unsynced.lock().push(batch));
        }
        if sync == Sync::No && unsynced_bytes < limits::UNSYNCED_BYTES_MAX {
            return Ok(());
        }
        let upto = self.unsynced.lock().next();
        let sequence = db.latest_sequence_number();
        db.flush_wal(true).map_err(|error| self.failed(&error, Sync::Yes))?;
        self.watermark.raise(sequence);
        let synced = self.unsynced.lock().take_before(upto);
        drop(synced);
        Ok(())
    }

    fn failed(&self, error: &rocksdb::Error, sync: Sync) -> io::Error {
        let error = broken(error);
        self.damage.note(&error);
        if error.kind() == io::ErrorKind::StorageFull {
            let was_full = std::mem::replace(&mut self.disk.lock().is_full, true);
            if !was_full {
                tracing::error!(%error, "disk full: writes are suspended until space is available");
            }
        } else if sync == Sync::Yes {
            // As with files: what the kernel dropped after a failed sync cannot be had back by trying again.
            tracing::error!(%error, "log sync failed; stopping to avoid acknowledging unsaved data");
            if error.kind() == io::ErrorKind::InvalidData {
                tracing::error!("{DAMAGED}; run: mailnode cluster rebuild (on a single node: mailnode restore)");
            }
            std::process::abort();
        }
        error
    }

    fn wait_for_space(&self) -> io::Result<()> {
        let mut disk = self.disk.lock();
        while disk.is_full && !disk.gives_up {
            self.changed.wait(&mut disk);
        }
        if disk.is_full { Err(io::Error::other("the disk is full and the node is stopping")) } else { Ok(()) }
    }

    /// Whether a write met a full disk and none is taken now.
    pub fn is_full(&self) -> bool {
        self.disk.lock().is_full
    }

    /// Whether waiting for space may be of use.
    pub fn may_wait(&self) -> bool {
        !self.disk.lock().gives_up
    }

    /// Ends every wait for space with an error, now and later. The rows take nothing more after a full disk.
    pub fn give_up(&self) {
        self.disk.lock().gives_up = true;
        self.changed.notify_all();
    }

    /// After a full disk: opens the database again when `free_bytes` are enough, and lets writes go on. Blocks while RocksDB
    /// reads its log. Does nothing while something is being read; the caller asks again.
    pub fn revive(&self, free_bytes: u64) -> io::Result<()> {
        {
            let disk = self.disk.lock();
            if !disk.is_full || disk.gives_up {
                return Ok(());
            }
        }
        let mut open = self.open.write();
        if let Some(db) = open.as_ref() {
            // Its write buffers become table files when it is opened.
            let needed_bytes = buffered_bytes(db) + limits::REOPEN_BYTES;
            if free_bytes < needed_bytes {
                tracing::debug!(free_bytes, needed_bytes, "the rows wait for space");
                return Ok(());
            }
            self.revoke_views();
            if !is_unused(db) {
                return Ok(());
            }
        }
        drop(open.take());
        match self.open_again() {
            Ok(db) => *open = Some(Arc::new(db)),
            Err(error) if error.kind() == io::ErrorKind::StorageFull => return Err(error),
            Err(error) => {
                tracing::error!(%error, "failed to reopen the database after the disk was full; stopping, restart required");
                std::process::abort();
            }
        }
        drop(open);
        self.disk.lock().is_full = false;
        self.changed.notify_all();
        tracing::info!("disk space available again, resuming writes");
        Ok(())
    }

    /// The database with every batch that was ever taken.
    fn open_again(&self) -> io::Result<DB> {
        let db = open(&self.path, &self.options, &self.cache, self.buffers_bytes)?;
        let mut unsynced = self.unsynced.lock();
        for batch in unsynced.iter() {
            db.write_opt(encoded(&db, batch)?, &WriteOptions::default()).map_err(|error| broken(&error))?;
        }
        db.flush_wal(true).map_err(|error| broken(&error))?;
        let upto = unsynced.next();
        drop(unsynced.take_before(upto));
        Ok(db)
    }

    /// Takes the database from views that are not being read now; they fail from then on.
    fn revoke_views(&self) {
        for view in self.views.lock().iter().filter_map(Weak::upgrade) {
            if let Some(mut view) = view.try_write() {
                drop(view.take());
            }
        }
    }
}

fn open(path: &Path, options: &Options, cache: &Cache, buffers_bytes: usize) -> io::Result<DB> {
    let describe =
        |column: Column| Ok(ColumnFamilyDescriptor::new(column.name(), tuning::column(column, cache, buffers_bytes)?));
    let columns: Result<Vec<_>, rocksdb::Error> = Column::ALL.into_iter().map(describe).collect();
    let columns = columns.map_err(|error| broken(&error))?;
    DB::open_cf_descriptors(options, path, columns).map_err(|error| broken(&error))
}

/// Whether all operations that had the database have ended, after a short wait. None can begin meanwhile.
fn is_unused(db: &Arc<DB>) -> bool {
    (0..READERS_WAITS).any(|_| {
        let unused = Arc::strong_count(db) == 1;
        if !unused {
            std::thread::park_timeout(Duration::from_millis(1));
        }
        unused
    })
}

fn buffered_bytes(db: &DB) -> u64 {
    let of =
        |column| db.property_int_value_cf(column_of(db, column).ok()?, properties::CUR_SIZE_ALL_MEM_TABLES).ok()?;
    Column::ALL.into_iter().filter_map(of).sum()
}

pub fn column_of(db: &DB, column: Column) -> io::Result<&ColumnFamily> {
    db.cf_handle(column.name()).ok_or_else(|| io::Error::other(format!("column {} is not open", column.name())))
}

fn encoded(db: &DB, batch: &Batch) -> io::Result<WriteBatch> {
    let mut write = WriteBatch::with_capacity_bytes(batch.size());
    for change in &batch.changes {
        match change {
            Change::Put(column, key, value) => write.put_cf(column_of(db, *column)?, key, value),
            Change::Delete(column, key) => write.delete_cf(column_of(db, *column)?, key),
            Change::DeleteRange(column, range) => {
                write.delete_range_cf(column_of(db, *column)?, &range.start, &range.end)
            }
        }
    }
    Ok(write)
}

/// RocksDB gives the text of the error only.
pub fn broken(error: &rocksdb::Error) -> io::Error {
    let text = error.to_string();
    let is_unreadable = ["Input/output error", "No such file or directory"].iter().any(|said| text.contains(said));
    if error.kind() == rocksdb::ErrorKind::Corruption
        || (is_unreadable && text.contains(".sst") && text.contains("read"))
    {
        return io::Error::new(io::ErrorKind::InvalidData, format!("{DAMAGED}: {text}"));
    }
    let is_full = ["No space left on device", "Disk quota exceeded"].iter().any(|said| text.contains(said));
    io::Error::new(if is_full { io::ErrorKind::StorageFull } else { io::ErrorKind::Other }, format!("database: {text}"))
}

fn full() -> io::Error {
    io::Error::new(io::ErrorKind::StorageFull, "the disk is full")
}

fn closed() -> io::Error {
    io::Error::new(io::ErrorKind::StorageFull, "the database is closed until disk space is available")
}
