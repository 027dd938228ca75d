//! Temporary ordered rows of any number in bounded memory: they spill into a database of their own, which is removed
//! with them. Nothing is synced.

use crate::limits::{SCRATCH_BUFFER_BYTES, SCRATCH_ROW_OVERHEAD_BYTES};
use model::memory::MemoryTxn;
use model::txn::Visit;
use model::{Read, ReadError, Txn};
use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, DB, DBCompressionType, Options, ReadOptions, WriteOptions,
};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Temporary rows. After a failed write every read fails. Blocks, also when it is dropped.
pub struct Scratch {
    rows: Rows,
    parent: Option<PathBuf>,
}

enum Rows {
    Memory { rows: MemoryTxn, bytes: usize },
    Disk(Spilled),
    Failed(String),
}

/// The fields are dropped in this order.
struct Spilled {
    database: DB,
    unlogged: WriteOptions,
    _directory: RemovedOnDrop,
}

struct RemovedOnDrop(PathBuf);

impl Scratch {
    /// Empty rows that spill into a directory below `parent`; without one they stay in memory.
    pub fn new(parent: Option<&Path>) -> Scratch {
        Scratch { rows: Rows::Memory { rows: MemoryTxn::new(), bytes: 0 }, parent: parent.map(Path::to_owned) }
    }

    fn write(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<(), ReadError> {
        match (&mut self.rows, value) {
            (Rows::Memory { rows, bytes }, Some(value)) => {
                rows.put(key, value);
                *bytes += key.len() + value.len() + SCRATCH_ROW_OVERHEAD_BYTES;
                if let Some(parent) = self.parent.as_ref().filter(|_| *bytes > SCRATCH_BUFFER_BYTES) {
                    self.rows = Rows::Disk(spill(rows, parent)?);
                }
            }
            (Rows::Memory { rows, .. }, None) => rows.delete(key),
            (Rows::Disk(disk), Some(value)) => disk.database.put_opt(key, value, &disk.unlogged).map_err(failed)?,
            (Rows::Disk(disk), None) => disk.database.delete_opt(key, &disk.unlogged).map_err(failed)?,
            (Rows::Failed(_), _) => {}
        }
        Ok(())
    }
}

fn spill(rows: &MemoryTxn, parent: &Path) -> Result<Spilled, ReadError> {
    static SERIAL: AtomicU64 = AtomicU64::new(0);
    let path = parent.join(format!("mailnode-scratch-{}-{}", std::process::id(), SERIAL.fetch_add(1, Relaxed)));
    std::fs::create_dir_all(parent).and_then(|()| std::fs::create_dir(&path)).map_err(failed)?;
    let directory = RemovedOnDrop(path);
    let database = DB::open(&options(), &directory.0).map_err(failed)?;
    let mut unlogged = WriteOptions::default();
    unlogged.disable_wal(true);
    rows.rows().iter().try_for_each(|(key, value)| database.put_opt(key, value, &unlogged)).map_err(failed)?;
    Ok(Spilled { database, unlogged, _directory: directory })
}

/// Indexes and filters are partitioned and cached, because they grow with the rows.
fn options() -> Options {
    let mut tables = BlockBasedOptions::default();
    tables.set_block_cache(&Cache::new_lru_cache(SCRATCH_BUFFER_BYTES));
    tables.set_bloom_filter(crate::limits::FILTER_BITS_PER_ROW, false);
    tables.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    tables.set_partition_filters(true);
    tables.set_cache_index_and_filter_blocks(true);
    let mut options = Options::default();
    options.create_if_missing(true);
    options.set_write_buffer_size(SCRATCH_BUFFER_BYTES);
    options.set_max_bytes_for_level_base(4 * SCRATCH_BUFFER_BYTES as u64);
    options.set_target_file_size_base(4 * SCRATCH_BUFFER_BYTES as u64);
    options.set_compression_type(DBCompressionType::Lz4);
    options.set_block_based_table_factory(&tables);
    options
}

fn failed(error: impl std::fmt::Display) -> ReadError {
    ReadError(format!("temporary files: {error}"))
}

impl Read for Scratch {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        match &self.rows {
            Rows::Memory { rows, .. } => rows.get(key),
            Rows::Disk(disk) => disk.database.get(key).map_err(failed),
            Rows::Failed(reason) => Err(ReadError(reason.clone())),
        }
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut Visit<'_>) -> Result<(), ReadError> {
        let disk = match &self.rows {
            Rows::Memory { rows, .. } => return rows.scan(range, visit),
            Rows::Disk(_) if range.is_empty() => return Ok(()),
            Rows::Disk(disk) => disk,
            Rows::Failed(reason) => return Err(ReadError(reason.clone())),
        };
        let mut bounded = ReadOptions::default();
        bounded.set_iterate_upper_bound(range.end);
        let mut rows = disk.database.raw_iterator_opt(bounded);
        rows.seek(range.start);
        while rows.item().is_some_and(|(key, value)| visit(key, value).is_continue()) {
            rows.next();
        }
        rows.status().map_err(failed)
    }
}

impl Txn for Scratch {
    fn put(&mut self, key: &[u8], value: &[u8]) {
        self.write(key, Some(value)).unwrap_or_else(|error| self.rows = Rows::Failed(error.0));
    }

    fn delete(&mut self, key: &[u8]) {
        self.write(key, None).unwrap_or_else(|error| self.rows = Rows::Failed(error.0));
    }
}

impl Drop for RemovedOnDrop {
    fn drop(&mut self) {
        if let Err(error) = std::fs::remove_dir_all(&self.0) {
            tracing::warn!(path = %self.0.display(), %error, "failed to remove temporary files");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::ops::ControlFlow;

    fn fill(rows: &mut dyn Txn) {
        for number in 0..100u8 {
            rows.put(&[number], &vec![number; SCRATCH_BUFFER_BYTES / 40]);
            rows.delete(&[number / 3 * 3]);
        }
    }

    #[test]
    fn spilled_rows_read_like_those_in_memory_and_leave_no_files() {
        let parent = tempfile::tempdir().unwrap();
        let (mut scratch, mut expected) = (Scratch::new(Some(parent.path())), MemoryTxn::new());
        fill(&mut scratch);
        fill(&mut expected);
        assert_eq!(parent.path().read_dir().unwrap().count(), 1);
        let some = |rows: &dyn Read| {
            let mut found = Vec::new();
            let mut visit = |key: &[u8], value: &[u8]| {
                found.push((key[0], value[0]));
                ControlFlow::Continue(())
            };
            rows.scan(&[10]..&[80], &mut visit).unwrap();
            (found, rows.get(&[3]).unwrap().is_some(), rows.get(&[4]).unwrap().is_some())
        };
        assert_eq!(some(&scratch), some(&expected));
        drop(scratch);
        assert_eq!(parent.path().read_dir().unwrap().count(), 0);
    }

    #[test]
    fn rows_that_could_not_spill_are_never_read() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let mut scratch = Scratch::new(Some(file.path()));
        fill(&mut scratch);
        assert!(scratch.get(&[1]).is_err());
    }
}
