//! Every bound of this crate (I9), each with its reason.

/// Bytes one shared sync may carry: keeps the wait of the first append in a batch short (about 10 ms of writing on a slow disk).
pub const SYNC_BATCH_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Requests taken into one shared sync.
pub const SYNC_BATCH_REQUESTS_MAX: usize = 1024;
/// How long the log writer gathers behind a batch of several requests before it writes the next, in microseconds: about one
/// sync of a fast disk. Sessions that wait together then share a sync and a wake; one that waits alone is not held up.
pub const SYNC_GATHER_US: u64 = 200;
/// Log bytes a group keeps in memory behind its durable end: what is being written when a reader comes. `cluster` keeps what
/// replication and apply read.
pub const TAIL_BYTES_MAX: usize = 64 * 1024;
/// Apply threads: rules and directory entries take less than one core at full speed; two hide each other's waits.
pub const APPLY_THREADS: usize = 2;
/// How often what apply wrote to files is brought to disk, in milliseconds. It bounds the work of recovery, nothing waits for it.
pub const FILE_SYNC_EVERY_MS: u64 = 1000;
/// How long all groups wait behind work that needs a moment without changes of files, and how long that work then
/// steps back, in milliseconds: a hundred times a usual entry, and well below a proposal's deadline.
pub const FILES_LOCK_WAIT_MS: u64 = 500;
/// Flag renames done in one go on an apply thread: about a millisecond.
pub const RENAMES_PER_ROUND: usize = 64;
/// Rounds of renames per group and [`FILE_SYNC_EVERY_MS`]: 4,096 names. More in one commit of the file system's journal
/// would hold up the next sync of the log, and with it everyone's mail.
pub const RENAME_ROUNDS_AT_ONCE: usize = 64;
/// The same for a group that applies many entries: 512 names. Each entry waits for the round before it, which takes as long as
/// the entry itself.
pub const RENAME_ROUNDS_WHILE_BUSY: usize = 8;
/// Entries applied between two turns of the background thread from which a group is busy.
pub const BUSY_ENTRIES: u64 = 50;
/// A staged body that nothing named for this long is an orphan of a lost session, in seconds.
pub const STAGED_ORPHAN_AGE_S: u64 = 3600;
/// Free space, in percent, below which new mail is refused.
pub const FREE_PERCENT_MIN: u64 = 5;
/// Free space in bytes below which nothing new is logged, at most: room for what was accepted to be written to its end.
pub const EXHAUSTED_BYTES: u64 = 48 * 1024 * 1024;
/// The same as a part of a small disk, in percent.
pub const EXHAUSTED_PERCENT: u64 = 2;
/// Space kept by the ballast file, in bytes. It is removed when the disk is exhausted: room to remove mail and to start the node.
pub const BALLAST_BYTES: u64 = 64 * 1024 * 1024;
/// Counters of disk operations in flight: enough that busy threads rarely share one.
pub const IO_WATCH_STRIPES: usize = 32;
/// Bytes that a probe of the disk writes and reads: one page, since the kernel evicts only whole ones.
pub const PROBE_BYTES: usize = 4096;
/// How often free space is measured, in milliseconds.
pub const SPACE_EVERY_MS: u64 = 1000;
/// Rows written and not synced that are kept in memory, in bytes; more are synced at once.
pub const UNSYNCED_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Space beside that of the write buffers without which the rows are not opened again after a full disk, in bytes.
pub const REOPEN_BYTES: u64 = 16 * 1024 * 1024;
/// Rows of a snapshot sent in one piece, in bytes.
pub const SNAPSHOT_CHUNK_BYTES_MAX: usize = 1024 * 1024;
/// Hashes that the sender of a snapshot sorts at once: about 13 MiB. Each page costs one scan of the group's names.
pub const MANIFEST_PAGE_BODIES: usize = if cfg!(test) { 3 } else { 256 * 1024 };
/// Rows read at once where a whole group or folder is walked: under a megabyte. Tests cross pages with little mail.
pub const PAGE_ROWS: usize = if cfg!(test) { 3 } else { 500 };
/// Rounds of the background thread for which the bodies of an interrupted snapshot are kept: about an hour.
pub const ABANDONED_ROUNDS_MAX: u32 = 3_600;
/// Bodies of such a snapshot that one round moves to the trash. Apply waits for that batch of rows.
pub const DISCARDS_PER_ROUND: usize = 4_096;
/// Background rounds between a witness's searches for files that nothing holds: a minute. Each lists 256 directories.
pub const STRAY_SWEEP_ROUNDS: u32 = 60;
/// Files after which such a search pauses until the next: a witness holds many while a full node is away.
pub const STRAY_FILES_PER_SWEEP: usize = 4_096;
/// Removed bodies that a group remembers before files are synced early: about 2 MiB.
pub const REMOVED_UNSYNCED_MAX: usize = 16 * 1024;
/// Names on disk that a restore creates per batch of rows: under a megabyte of memory.
pub const IMPORT_NAMES_PER_BATCH: usize = 1_000;
/// Write buffers that a restore fills before it flushes them, in bytes. Its rows come sorted, so more would gain little.
pub const IMPORT_BUFFER_BYTES: u64 = 16 * 1024 * 1024;
/// Temporary rows kept in memory, in bytes; also the write buffer and the cache of those that have spilled to disk.
pub const SCRATCH_BUFFER_BYTES: usize = 2 * 1024 * 1024;
/// Memory of a temporary row beside its key and value, in bytes: two allocations and their share of a tree node.
pub const SCRATCH_ROW_OVERHEAD_BYTES: usize = 96;
/// Bodies that one log record may name: as many as an entry can deliver.
pub const BODIES_PER_RECORD_MAX: usize = u16::MAX as usize;
/// Memory for RocksDB's block cache when nothing is set: this part of the machine's memory, within the two bounds below. 24 GiB
/// of memory give 128 MiB. Index and filter partitions of ten million messages fit; the kernel caches the rest of the files.
pub const BLOCK_CACHE_MEMORY_PART: u64 = 192;
/// The least, in bytes: a machine of 1 GiB has other uses for its memory.
pub const BLOCK_CACHE_BYTES_MIN: usize = 32 * 1024 * 1024;
/// The most without a setting, in bytes: beyond it the kernel's cache of the compressed files serves as well.
pub const BLOCK_CACHE_BYTES_MAX: usize = 1024 * 1024 * 1024;
/// A shard of the block cache in bytes, at least: a thousand blocks. Each shard has one lock.
pub const BLOCK_CACHE_SHARD_BYTES: usize = 4 * 1024 * 1024;
/// Shards of the block cache: more locks than threads that read at a time.
pub const BLOCK_CACHE_SHARDS_MAX: usize = 64;
/// A block of rows in bytes: single rows of 100 bytes are read, and a hit decompresses a whole block.
pub const ROW_BLOCK_BYTES: usize = 4 * 1024;
/// A block of derived records in bytes: they have some 500 bytes each, and FETCH and SEARCH scan them.
pub const CACHE_BLOCK_BYTES: usize = 16 * 1024;
/// A block of log records in bytes.
pub const LOG_BLOCK_BYTES: usize = 32 * 1024;
/// A partition of a table's index or filter in bytes: it is read, checked and evicted as one.
pub const TABLE_PARTITION_BYTES: usize = 4 * 1024;
/// Filter bits per row: one in a hundred lookups of an absent row reads a block.
pub const FILTER_BITS_PER_ROW: f64 = 10.0;
/// A table with as many removals in this many rows in a row, by half, is compacted soon.
pub const REMOVALS_WINDOW_ROWS: usize = 8 * 1024;
/// Table files open at a time: 32 GiB of rows without opening one twice, half of the usual limit of open files.
pub const TABLE_FILES_OPEN_MAX: i32 = 512;
/// Bytes of a table file written between syncs of it.
pub const TABLE_SYNC_BYTES: u64 = 1024 * 1024;
/// Write buffers of all columns together, in bytes; the oldest is written to a file when they pass it.
pub const WRITE_BUFFERS_BYTES: usize = 256 * 1024 * 1024;
/// The same on a witness, which must fit a machine of 512 MB. Smaller ones would write the log to files more often.
pub const WITNESS_WRITE_BUFFERS_BYTES: usize = 64 * 1024 * 1024;
/// Tables of an earlier form are rewritten for this part of the time, so that mail has the processors and the disk.
pub const REWRITE_TIME_PART: u32 = 4;
/// The pause after a rewrite that failed, in milliseconds.
pub const REWRITE_AGAIN_MS: u64 = 60_000;
/// Memory of the raft log's write buffer, in bytes: entries purged before it is full are never written a second time.
pub const LOG_BUFFER_BYTES: usize = 128 * 1024 * 1024;
/// Memory of each other column's write buffer, in bytes.
pub const ROW_BUFFER_BYTES: usize = 32 * 1024 * 1024;
/// Part of a row buffer spent on a filter of its keys: 16 bits for each of the 300,000 rows or so that fill it.
pub const ROW_BUFFER_FILTER_RATIO: f64 = 0.02;
/// How long little must be written before a node gives back memory that only a busy one needs, in seconds.
pub const REST_AFTER_S: u64 = 15;
/// Changes of rows in that time that are little.
pub const REST_CHANGES_MAX: u64 = 1_000;
/// Memory that an idle node may keep for speed, in bytes.
pub const REST_MEMORY_BYTES: u64 = 16 * 1024 * 1024;
/// Write-ahead log kept by RocksDB, in bytes: bounds the replay of a start.
pub const WAL_BYTES_MAX: u64 = 512 * 1024 * 1024;
/// Files of one body beside the first, each with as many names as the file system allows: 65,000 on ext4. More names than all
/// folders of an account can hold.
pub const BODY_COPIES_MAX: u32 = 4_096;
/// Bytes of a body copied at once.
pub const COPY_PIECE_BYTES: usize = 64 * 1024;
/// Names of one group that wait to be made or removed on disk after an error. With more the group pauses: something is
/// wrong with the whole disk.
pub const DEFERRED_NAMES_MAX: u64 = 10_000;
/// Rounds of the background thread, about a second each, between tries to bring such names in line: doubled up to this.
pub const DEFERRED_ROUNDS_MAX: u32 = 64;
/// Names that are listed to an operator.
pub const DEFERRED_NAMES_SHOWN: usize = 20;
/// Locks that order the first link and the last unlink of a body; a power of two.
pub const BODY_LOCKS: usize = 64;

/// A body up to this size is read, verified and kept when it is opened, so that most mail is hashed only once.
pub const BODY_IN_MEMORY_BYTES_MAX: u64 = 128 * 1024;
/// The first bytes of a new body that are kept in memory: nearly every header fits.
pub const BEGINNING_BYTES: usize = 16 * 1024;
/// Bodies of which they are kept: those between their arrival and their proposal on a busy node.
pub const CACHED_BEGINNINGS_MAX: usize = 32;
/// The unit in which larger bodies are verified: a power of two, and enough for BLAKE3's widest instructions.
pub const BODY_BLOCK_BYTES: usize = 32 * 1024;
/// Block hashes kept for further partial fetches: 2 MiB of them cover 2 GiB of bodies.
pub const CACHED_BLOCK_HASHES_MAX: usize = 64 * 1024;
/// Bodies that wait for the background repair. The scrub or the next reader finds any others.
pub const SUSPECT_BODIES_MAX: usize = 10_000;
/// Damaged body files kept for diagnosis. A failing disk must not be filled with them.
pub const SET_ASIDE_FILES_MAX: usize = 100;
/// Names that one step of the scrub checks: about a second on a spinning disk.
pub const SCRUB_STEP_NAMES: usize = 128;
/// A step of the scrub also ends after this many bytes.
pub const SCRUB_STEP_BYTES: u64 = 8 * 1024 * 1024;
/// Bodies that the scrub does not read again for another name: about 5 MiB of hashes.
pub const SCRUBBED_BODIES_REMEMBERED: usize = 100_000;
/// Messages that are reported for one damaged body. Mail to a list can have thousands.
pub const SHOWN_NAMES_PER_BODY_MAX: usize = 100;
/// Foreign Maildir files that a scrub names. Each stops apply for a moment, and a few show where the rest are.
pub const FOREIGN_FILES_MAX: usize = 100;

/// Of the record of erasures, which has a dozen bytes for each shard.
pub const ERASURES_FILE_BYTES_MAX: usize = 64 * 1024;
