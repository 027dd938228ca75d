//! The real rows: one RocksDB for the whole node, so that one sync of its write-ahead log covers every column.

use super::database::{Damage, Database, Moment, broken, column_of};
use super::{Batch, Column, Rows, RowsFigures, RowsRead, Sync, Visit};
use crate::io_watch::{Access, IoWatch};
use rocksdb::{
    BottommostLevelCompaction, CompactOptions, DB, DBRawIterator, FlushOptions, ReadOptions, properties,
    statistics::Ticker,
};
use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

/// How RocksDB keeps its write-ahead log. The reasons: `docs/decisions/log-storage.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WalKind {
    /// Every log file is new and grows; corruption before its end stops the start with an error.
    Growing,
    /// Old log files are written over: no block is allocated on the way, but the first bad record ends the replay.
    Recycled,
}

/// Rows in RocksDB.
#[derive(Clone)]
pub struct RocksRows {
    database: Arc<Database>,
    cache_bytes: usize,
}

impl RocksRows {
    /// Opens or makes the database in `path` with a block cache of `cache_bytes`. Corruption anywhere but at the torn end
    /// of the log is an error.
    pub fn open(path: &Path, wal: WalKind, cache_bytes: usize) -> io::Result<Self> {
        Self::open_sized(path, wal, cache_bytes, crate::limits::WRITE_BUFFERS_BYTES)
    }

    /// As [`Self::open`], with `buffers_bytes` for all write buffers together.
    pub fn open_sized(path: &Path, wal: WalKind, cache_bytes: usize, buffers_bytes: usize) -> io::Result<Self> {
        Ok(RocksRows { database: Arc::new(Database::open(path, wal, cache_bytes, buffers_bytes)?), cache_bytes })
    }

    /// Counts the reads and writes in flight. A flush or compaction that hangs shows when it stalls a write.
    pub(crate) fn io_watch(&self) -> &Arc<IoWatch> {
        &self.database.io_watch
    }

    pub(super) fn database(&self) -> io::Result<Arc<DB>> {
        self.database.get()
    }

    fn with<T>(&self, read: impl FnOnce(&DB) -> io::Result<T>) -> io::Result<T> {
        read(&*self.database()?).inspect_err(|error| self.database.damage.note(error))
    }

    /// The sum over all columns; 0 while the database is being opened again.
    fn property(&self, name: &properties::PropName) -> u64 {
        let Some(db) = self.database.get_now() else { return 0 };
        let of = |column| db.property_int_value_cf(column_of(&db, column).ok()?, name).ok()?;
        Column::ALL.into_iter().filter_map(of).sum()
    }
}

impl RowsRead for RocksRows {
    fn get(&self, column: Column, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        self.with(|db| {
            let _in_flight = self.io_watch().begin(Access::Read);
            db.get_cf(column_of(db, column)?, key).map_err(|error| broken(&error))
        })
    }

    fn scan(&self, column: Column, range: Range<&[u8]>, visit: &mut Visit<'_>) -> io::Result<()> {
        self.with(|db| {
            walk(self.io_watch(), db.raw_iterator_cf_opt(column_of(db, column)?, bounded(&range)), range.start, visit)
        })
    }

    fn scan_uncached(&self, column: Column, range: Range<&[u8]>, visit: &mut Visit<'_>) -> io::Result<()> {
        self.with(|db| {
            walk(self.io_watch(), db.raw_iterator_cf_opt(column_of(db, column)?, uncached(&range)), range.start, visit)
        })
    }

    fn last(&self, column: Column, range: Range<&[u8]>) -> io::Result<Option<(Vec<u8>, Vec<u8>)>> {
        self.with(|db| last_of(self.io_watch(), db.raw_iterator_cf_opt(column_of(db, column)?, bounded(&range))))
    }
}

impl Rows for RocksRows {
    fn write(&self, batch: Batch, sync: Sync) -> io::Result<()> {
        self.database.write(batch, sync)
    }

    fn try_write(&self, batch: Batch, sync: Sync) -> io::Result<()> {
        self.database.try_write(batch, sync)
    }

    fn is_full(&self) -> bool {
        self.database.is_full()
    }

    fn may_wait(&self) -> bool {
        self.database.may_wait()
    }

    fn revive(&self, free_bytes: u64) -> io::Result<()> {
        self.database.revive(free_bytes)
    }

    fn give_up(&self) {
        self.database.give_up();
    }

    fn damage(&self) -> Option<String> {
        self.database.damage.get()
    }

    fn written(&self) -> u64 {
        self.database.get_now().map_or(0, |db| db.latest_sequence_number())
    }

    fn memory(&self) -> u64 {
        self.property(properties::CUR_SIZE_ALL_MEM_TABLES) + self.database.cache.get_usage() as u64
    }

    fn figures(&self) -> RowsFigures {
        let options = &self.database.options;
        RowsFigures {
            cache_hits: options.get_ticker_count(Ticker::BlockCacheHit),
            cache_misses: options.get_ticker_count(Ticker::BlockCacheMiss),
            cache_bytes: self.database.cache.get_usage() as u64,
            cache_bytes_max: self.cache_bytes as u64,
            buffer_bytes: self.property(properties::CUR_SIZE_ALL_MEM_TABLES),
            table_bytes: self.property(properties::LIVE_SST_FILES_SIZE),
        }
    }

    fn release_memory(&self) -> io::Result<()> {
        flush(&*self.database()?)?;
        let mut cache = self.database.cache.clone();
        cache.set_capacity(0);
        cache.set_capacity(self.cache_bytes);
        Ok(())
    }

    fn erase_deleted(&self, ranges: &[Range<Vec<u8>>]) -> io::Result<()> {
        let db = self.database()?;
        // A file of the write-ahead log is deleted only when all columns have flushed its rows.
        flush(&db)?;

        let mut options = CompactOptions::default();
        options.set_exclusive_manual_compaction(false);
        // Otherwise files may only be moved to the last level, with their deleted rows.
        options.set_bottommost_level_compaction(BottommostLevelCompaction::ForceOptimized);
        db.compact_range_cf_opt(column_of(&db, Column::RaftLog)?, None::<&[u8]>, None::<&[u8]>, &options);
        for column in [Column::Index, Column::Cache] {
            for Range { start, end } in ranges {
                db.compact_range_cf_opt(column_of(&db, column)?, Some(start), Some(end), &options);
            }
        }
        Ok(())
    }

    fn snapshot(&self) -> Box<dyn RowsRead> {
        Box::new(RocksView {
            moment: self.database.snapshot(),
            damage: self.database.damage.clone(),
            io_watch: self.io_watch().clone(),
        })
    }

    fn size(&self, column: Column, range: Range<&[u8]>) -> u64 {
        let Some(db) = self.database.get_now() else { return 0 };
        let Ok(handle) = column_of(&db, column) else { return 0 };
        let range = rocksdb::Range::new(range.start, range.end);
        db.get_approximate_sizes_cf(handle, &[range]).first().copied().unwrap_or(0)
    }
}

struct RocksView {
    moment: Arc<Moment>,
    damage: Damage,
    io_watch: Arc<IoWatch>,
}

impl RocksView {
    fn with<T>(&self, read: impl FnOnce(&DB, &rocksdb::Snapshot<'_>) -> io::Result<T>) -> io::Result<T> {
        // Recursive: what visits a row may read others of the same moment.
        match &*self.moment.read() {
            Some(snapshot) => {
                read(snapshot.borrow_owner(), snapshot.borrow_dependent()).inspect_err(|error| self.damage.note(error))
            }
            None => Err(io::Error::other("the database was reopened after the disk was full; retry the read")),
        }
    }
}

impl RowsRead for RocksView {
    fn get(&self, column: Column, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        let _in_flight = self.io_watch.begin(Access::Read);
        self.with(|db, snapshot| snapshot.get_cf(column_of(db, column)?, key).map_err(|error| broken(&error)))
    }

    fn scan(&self, column: Column, range: Range<&[u8]>, visit: &mut Visit<'_>) -> io::Result<()> {
        self.with(|db, snapshot| {
            walk(
                &self.io_watch,
                snapshot.raw_iterator_cf_opt(column_of(db, column)?, bounded(&range)),
                range.start,
                visit,
            )
        })
    }

    fn scan_uncached(&self, column: Column, range: Range<&[u8]>, visit: &mut Visit<'_>) -> io::Result<()> {
        self.with(|db, snapshot| {
            walk(
                &self.io_watch,
                snapshot.raw_iterator_cf_opt(column_of(db, column)?, uncached(&range)),
                range.start,
                visit,
            )
        })
    }

    fn last(&self, column: Column, range: Range<&[u8]>) -> io::Result<Option<(Vec<u8>, Vec<u8>)>> {
        self.with(|db, snapshot| {
            last_of(&self.io_watch, snapshot.raw_iterator_cf_opt(column_of(db, column)?, bounded(&range)))
        })
    }
}

fn flush(db: &DB) -> io::Result<()> {
    let columns = Column::ALL.into_iter().map(|column| column_of(db, column)).collect::<io::Result<Vec<_>>>()?;
    db.flush_cfs_opt(&columns, &FlushOptions::default()).map_err(|error| broken(&error))
}

fn bounded(range: &Range<&[u8]>) -> ReadOptions {
    let mut options = ReadOptions::default();
    options.set_iterate_lower_bound(range.start);
    options.set_iterate_upper_bound(range.end);
    options
}

fn uncached(range: &Range<&[u8]>) -> ReadOptions {
    let mut options = bounded(range);
    options.fill_cache(false);
    options
}

/// Each step is an operation of its own: a long scan, or a visitor that waits, is no slow disk.
fn walk(watch: &IoWatch, mut iterator: DBRawIterator<'_>, start: &[u8], visit: &mut Visit<'_>) -> io::Result<()> {
    watch.during(Access::Read, || iterator.seek(start));
    while let Some((key, value)) = iterator.item() {
        if visit(key, value).is_break() {
            return Ok(());
        }
        watch.during(Access::Read, || iterator.next());
    }
    iterator.status().map_err(|error| broken(&error))
}

fn last_of(watch: &IoWatch, mut iterator: DBRawIterator<'_>) -> io::Result<Option<(Vec<u8>, Vec<u8>)>> {
    watch.during(Access::Read, || iterator.seek_to_last());
    if let Some((key, value)) = iterator.item() {
        return Ok(Some((key.to_vec(), value.to_vec())));
    }
    iterator.status().map_err(|error| broken(&error))?;
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether the write-ahead log in `path` holds `bytes`, as a killed process would leave it.
    fn logged(path: &Path, bytes: &[u8]) -> bool {
        let files = std::fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path());
        let mut logs = files.filter(|path| path.extension().is_some_and(|kind| kind == "log"));
        logs.any(|log| std::fs::read(log).unwrap().windows(bytes.len()).any(|part| part == bytes))
    }

    #[test]
    fn an_erased_row_is_in_no_file() {
        const SUBJECT: &[u8] = b"xqzjvkwpbd";
        let directory = tempfile::tempdir().unwrap();
        let rows = RocksRows::open(directory.path(), WalKind::Growing, 1 << 20).unwrap();
        let is_on_disk = || {
            let mut files = directory.path().read_dir().unwrap().flat_map(|entry| std::fs::read(entry?.path()));
            files.any(|file| file.windows(SUBJECT.len()).any(|part| part == SUBJECT))
        };

        let (mut puts, mut deletes) = (Batch::default(), Batch::default());
        for column in [Column::Index, Column::Cache] {
            puts.put(column, vec![1, 1], SUBJECT.to_vec());
            puts.put(column, vec![1, 2], b"kept".to_vec());
            deletes.delete(column, vec![1, 1]);
        }
        for batch in [puts, deletes] {
            rows.write(batch, Sync::Yes).unwrap();
            rows.erase_deleted(&[]).unwrap();
        }
        assert!(is_on_disk());

        rows.erase_deleted(&[crate::key::under(vec![1])]).unwrap();
        assert!(!is_on_disk());
        assert!(rows.get(Column::Index, &[1, 2]).unwrap().is_some());
    }

    #[test]
    fn unsynced_rows_wait_in_memory_and_go_to_disk_with_the_next_sync() {
        let directory = tempfile::tempdir().unwrap();
        let rows = RocksRows::open(directory.path(), WalKind::Growing, 1 << 20).unwrap();
        let write = |value: &[u8], sync| {
            let mut batch = Batch::default();
            batch.put(Column::Index, value.to_vec(), value.to_vec());
            rows.write(batch, sync).unwrap();
        };
        write(b"first row", Sync::No);
        assert!(rows.get(Column::Index, b"first row").unwrap().is_some());
        assert!(!logged(directory.path(), b"first row"));
        write(b"second row", Sync::Yes);
        assert!(logged(directory.path(), b"first row") && logged(directory.path(), b"second row"));
    }
}
