//! The store of one node: opens and closes everything, hands out its parts.

mod directory;
mod erase;
mod erasure;
mod foreign;
mod memory;
mod probe;
mod rewrite;
mod scrub;
mod set_aside;
mod witness;

pub use directory::{IDENTITY_FILE, OpenError};
pub use erasure::Erasures;
pub use foreign::ForeignSearch;
pub use rewrite::RewriteStatus;
pub use scrub::{BodyName, ScrubStep};
pub use set_aside::ClosedStore;
pub use witness::WITNESS_FILE;

use crate::Decode;
use crate::bodies::Bodies;
use crate::disk::{Disk, RealDisk, WatchedDisk};
use crate::executor::Executor;
use crate::free_space::{SpaceStatus, SpaceWatch};
use crate::groups::stored_groups;
use crate::io_watch::IoWatch;
use crate::limits;
use crate::log::{Batches, GroupLog, Inline, LogWriter, Metrics, MetricsView, Simulated, SyncClock};
use crate::rows::{RocksRows, Rows, RowsFigures, WalKind};
use crate::state::{Background, Core, GroupState};
use bytes::Bytes;
use directory::Lock;
use model::GroupId;
use parking_lot::Mutex;
use probe::{Prober, WatchedClock};
use rewrite::Rewrite;
use std::collections::{BTreeMap, HashSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::JoinHandle;

/// Told how a slow start goes: groups ready, groups in all.
pub type Progress = Box<dyn Fn(usize, usize) + Send>;

/// What [`Store::open`] needs.
pub struct Options {
    /// The data directory; made when it does not exist.
    pub data: PathBuf,
    /// Reads log records.
    pub decode: Decode,
    /// Told of progress.
    pub progress: Progress,
    /// Memory for the rows' block cache in bytes; `None` takes a part of the machine's.
    pub block_cache_bytes: Option<usize>,
    /// Sizes the cache and the write buffers for a witness, also before [`Store::become_witness`].
    pub witness: bool,
}

/// An open store. Cheap to clone; [`Store::close`] ends it for all clones.
#[derive(Clone)]
pub struct Store {
    inner: Arc<Inner>,
}

struct Inner {
    core: Arc<Core>,
    writer: Arc<LogWriter>,
    executors: Mutex<Vec<Arc<Executor>>>,
    groups: Mutex<BTreeMap<GroupId, (GroupLog, GroupState)>>,
    threads: Mutex<Vec<JoinHandle<()>>>,
    space: SpaceWatch,
    io_watch: Arc<IoWatch>,
    prober: Prober,
    rewrite: Option<Arc<Rewrite>>,
    data: PathBuf,
    _lock: Option<Lock>,
}

impl Store {
    /// Opens the data directory: takes its lock, checks its format, makes bodies whole after a crash. Blocks, after a crash for
    /// as long as it takes to read the bodies of the last second.
    pub fn open(options: Options) -> Result<Store, OpenError> {
        Store::open_with_wal(options, WalKind::Growing)
    }

    /// As [`Self::open`] with a chosen write-ahead log, for measuring.
    pub fn open_with_wal(options: Options, wal: WalKind) -> Result<Store, OpenError> {
        let disk: Arc<dyn Disk> = Arc::new(RealDisk::open(&options.data).map_err(OpenError::Io)?);
        let lock = Lock::take(&options.data)?;
        directory::check_version(&*disk)?;
        // Opening writes a little, and so does whoever comes to remove mail.
        SpaceWatch::new(disk.clone()).make_room().map_err(OpenError::Io)?;
        let (cache_bytes, buffers_bytes) = match options.witness || witness::is_marked(&*disk).map_err(OpenError::Io)? {
            true => (limits::BLOCK_CACHE_BYTES_MIN, limits::WITNESS_WRITE_BUFFERS_BYTES),
            false => (memory::block_cache_bytes(), limits::WRITE_BUFFERS_BYTES),
        };
        let cache_bytes = options.block_cache_bytes.unwrap_or(cache_bytes);
        let rows =
            RocksRows::open_sized(&options.data.join("rows"), wal, cache_bytes, buffers_bytes).map_err(|error| {
                match error.kind() {
                    io::ErrorKind::StorageFull => OpenError::Full(error),
                    _ => OpenError::Rows(error),
                }
            })?;
        let rewrite = Some(Arc::new(Rewrite::find(&*disk, rows.clone()).map_err(OpenError::Io)?));
        let io_watch = rows.io_watch().clone();
        let disk = Arc::new(WatchedDisk { inner: disk, watch: io_watch.clone() });
        let (rows, way) = (Arc::new(rows), Way::Threads);
        let parts =
            Parts { disk, rows, io_watch, rewrite, decode: options.decode, data: options.data, lock: Some(lock), way };
        Store::assemble(parts, &options.progress).map_err(OpenError::Io)
    }

    /// Opens simulated parts; everything then happens on the calling thread, and [`Self::tick`] stands for the time.
    pub fn open_simulated(disk: Arc<dyn Disk>, rows: Arc<dyn Rows>, decode: Decode) -> io::Result<Store> {
        Store::open_inline(disk, rows, decode, Way::Inline)
    }

    /// As [`Self::open_simulated`], with syncs of the log that take the time `clock` gives them.
    pub fn open_with_clock(
        disk: Arc<dyn Disk>,
        rows: Arc<dyn Rows>,
        decode: Decode,
        clock: Arc<dyn SyncClock>,
    ) -> io::Result<Store> {
        Store::open_inline(disk, rows, decode, Way::Simulated(clock))
    }

    fn open_inline(disk: Arc<dyn Disk>, rows: Arc<dyn Rows>, decode: Decode, way: Way) -> io::Result<Store> {
        let parts = Parts {
            disk,
            rows,
            io_watch: Arc::default(),
            rewrite: None,
            decode,
            data: PathBuf::new(),
            lock: None,
            way,
        };
        Store::assemble(parts, &(Box::new(|_, _| ()) as Progress))
    }

    fn assemble(parts: Parts, progress: &Progress) -> io::Result<Store> {
        directory::make_all(&*parts.disk)?;
        if matches!(parts.way, Way::Threads) {
            directory::check_file_system(&*parts.disk)?;
        }
        let is_witness = witness::is_marked(&*parts.disk)?;
        let bodies = Bodies::new(parts.disk.clone());
        let metrics = Arc::new(Metrics::default());
        let mut threads = Vec::new();
        let has_threads = matches!(parts.way, Way::Threads);
        let batches = Batches::new(parts.rows.clone(), bodies.clone(), metrics.clone());
        let (writer, prober) = match parts.way {
            Way::Threads => {
                let (writer, thread) = LogWriter::start(batches)?;
                threads.push(thread);
                let (executor, thread) = Executor::start("probe")?;
                threads.push(thread);
                (writer, Prober::File(executor))
            }
            Way::Inline => (LogWriter::new(Box::new(Inline(batches.clone())), batches), Prober::File(Executor::Inline)),
            Way::Simulated(clock) => {
                let clock = Arc::new(WatchedClock { inner: clock, watch: parts.io_watch.clone() });
                let queue = Box::new(Simulated::new(batches.clone(), clock.clone()));
                (LogWriter::new(queue, batches), Prober::Simulated(clock))
            }
        };
        let mut executors = Vec::new();
        for at in 0..limits::APPLY_THREADS {
            executors.push(Arc::new(if has_threads {
                let (executor, thread) = Executor::start(&format!("apply-{at}"))?;
                threads.push(thread);
                executor
            } else {
                Executor::Inline
            }));
        }
        let core = Arc::new(Core {
            disk: parts.disk.clone(),
            rows: parts.rows,
            bodies,
            metrics,
            decode: parts.decode,
            files: Default::default(),
            background: Background::default(),
            witness: is_witness.into(),
            sweeping: Mutex::new(()),
        });
        let space = SpaceWatch::new(parts.disk);
        let inner = Inner {
            core,
            writer: Arc::new(writer),
            executors: Mutex::new(executors),
            groups: Mutex::default(),
            threads: Mutex::new(threads),
            space,
            io_watch: parts.io_watch,
            prober,
            rewrite: parts.rewrite,
            data: parts.data,
            _lock: parts.lock,
        };
        let store = Store { inner: Arc::new(inner) };
        store.recover(progress)?;
        if has_threads {
            store.start_space_watch()?;
            store.start_background()?;
            store.start_rewrite()?;
        }
        Ok(store)
    }

    fn recover(&self, progress: &Progress) -> io::Result<()> {
        let groups = stored_groups(&*self.inner.core.rows)?;
        let mut named = HashSet::new();
        let mut logs = Vec::new();
        for group in &groups {
            let log = GroupLog::open(*group, self.inner.core.rows.clone(), self.inner.writer.clone())?;
            let first = crate::state::files_synced_at_start(&self.inner.core, *group)?.map_or(0, |synced| synced + 1);
            log.bodies_named(first..u64::MAX, &mut |_, hash| named.extend([hash]))?;
            logs.push(log);
        }
        let orphans = self.inner.core.bodies.take_over_staging(&named)?;
        if orphans > 0 {
            tracing::info!(orphans, "removed bodies of incomplete messages");
        }
        for (at, (group, log)) in groups.iter().zip(logs).enumerate() {
            progress(at, groups.len());
            let opened = self.open_group(*group, log)?;
            self.inner.groups.lock().insert(*group, opened);
        }
        progress(groups.len(), groups.len());
        Ok(())
    }

    fn open_group(&self, group: GroupId, log: GroupLog) -> io::Result<(GroupLog, GroupState)> {
        let executor = {
            let executors = self.inner.executors.lock();
            let executor = executors.get(group.0 as usize % executors.len().max(1)).cloned();
            executor.ok_or_else(|| io::Error::other("the store is closed"))?
        };
        let state = GroupState::open(group, self.inner.core.clone(), log.clone(), executor)?;
        self.inner.core.background.add(state.shared());
        Ok((log, state))
    }

    fn start_background(&self) -> io::Result<()> {
        let core = self.inner.core.clone();
        let space = self.inner.space.clone();
        let thread =
            std::thread::Builder::new().name("background".into()).spawn(move || core.background.run(&core, &space))?;
        self.inner.threads.lock().push(thread);
        Ok(())
    }

    fn start_space_watch(&self) -> io::Result<()> {
        let (rows, space) = (self.inner.core.rows.clone(), self.inner.space.clone());
        space.look(&*rows);
        let thread = std::thread::Builder::new().name("space".into()).spawn(move || space.run(&*rows))?;
        self.inner.threads.lock().push(thread);
        Ok(())
    }

    fn start_rewrite(&self) -> io::Result<()> {
        let Some(rewrite) = self.inner.rewrite.clone() else { return Ok(()) };
        let thread = std::thread::Builder::new().name("rewrite".into()).spawn(move || rewrite.run())?;
        self.inner.threads.lock().push(thread);
        Ok(())
    }

    /// A group's log and state, made empty on first use.
    pub fn group(&self, group: GroupId) -> io::Result<(GroupLog, GroupState)> {
        // Held over the opening: two logs of one group would each believe to be the only one.
        let mut groups = self.inner.groups.lock();
        if let Some(there) = groups.get(&group) {
            return Ok(there.clone());
        }
        let log = GroupLog::open(group, self.inner.core.rows.clone(), self.inner.writer.clone())?;
        let opened = self.open_group(group, log)?;
        groups.insert(group, opened.clone());
        Ok(opened)
    }

    /// A group's log.
    pub fn log(&self, group: GroupId) -> io::Result<GroupLog> {
        Ok(self.group(group)?.0)
    }

    /// A group's state.
    pub fn state(&self, group: GroupId) -> io::Result<GroupState> {
        Ok(self.group(group)?.1)
    }

    /// The groups that exist on this node, ascending.
    pub fn groups(&self) -> Vec<GroupId> {
        self.inner.groups.lock().keys().copied().collect()
    }

    /// The bodies on this node.
    pub fn bodies(&self) -> Arc<Bodies> {
        self.inner.core.bodies.clone()
    }

    pub(crate) fn core(&self) -> &Core {
        &self.inner.core
    }

    /// Counters.
    pub fn metrics(&self) -> MetricsView {
        self.inner.core.metrics.view()
    }

    /// Counters of the rows' store.
    pub fn rows_figures(&self) -> RowsFigures {
        self.inner.core.rows.figures()
    }

    /// How far the rewriting of tables of an earlier release is.
    pub fn rewrite_status(&self) -> RewriteStatus {
        self.inner.rewrite.as_ref().map_or_else(RewriteStatus::default, |rewrite| rewrite.status())
    }

    /// How full the disk is, as of about a second ago.
    pub fn space(&self) -> SpaceStatus {
        self.inner.space.status()
    }

    /// The same for those that ask again and again.
    pub fn space_watch(&self) -> SpaceWatch {
        self.inner.space.clone()
    }

    /// Measures free space now, for a simulated store, which has no thread for that.
    pub fn measure_space(&self) {
        self.inner.space.look(&*self.inner.core.rows);
    }

    /// The disk operations in flight, those of the database included.
    pub fn io_watch(&self) -> Arc<IoWatch> {
        self.inner.io_watch.clone()
    }

    /// Starts a small write, sync and read, which [`Self::io_watch`] counts. Does not block.
    pub fn probe(&self, done: crate::Done<()>) {
        self.inner.prober.start(self.disk(), self.space(), done);
    }

    /// Ends every wait for space on a full disk with an error: the process is ending.
    pub fn give_up_waiting(&self) {
        self.inner.core.rows.give_up();
    }

    /// The disk, for the small files of other parts of the node.
    pub fn disk(&self) -> Arc<dyn Disk> {
        self.inner.core.disk.clone()
    }

    /// The data directory.
    pub fn data(&self) -> &Path {
        &self.inner.data
    }

    /// The opaque identity of this node, as last set.
    pub fn identity(&self) -> io::Result<Option<Bytes>> {
        directory::identity(&*self.inner.core.disk)
    }

    /// Sets the node's identity; durable when this returns.
    pub fn set_identity(&self, identity: &[u8]) -> io::Result<()> {
        directory::set_identity(&*self.inner.core.disk, identity)
    }

    /// Does now what is done about every second behind the acknowledgements.
    pub fn tick(&self) -> io::Result<()> {
        self.inner.core.background.round(&self.inner.core)
    }

    /// Ends the threads as a killed process would end them, as far as a test can.
    #[cfg(test)]
    pub(crate) fn abandon(&self) {
        self.end_threads().unwrap();
        self.inner.groups.lock().clear();
    }

    /// Finishes what was asked, syncs it and ends the threads. Later requests fail. Blocks.
    pub fn close(&self) -> io::Result<()> {
        self.end_threads()?;
        self.inner.core.background.finish(&self.inner.core)?;
        self.inner.groups.lock().clear();
        self.inner.core.rows.write(crate::rows::Batch::default(), crate::rows::Sync::Yes)
    }

    fn end_threads(&self) -> io::Result<()> {
        self.give_up_waiting();
        self.inner.space.stop();
        self.inner.core.background.stop();
        if let Some(rewrite) = &self.inner.rewrite {
            rewrite.stop();
        }
        self.inner.writer.close();
        self.inner.prober.close();
        for executor in self.inner.executors.lock().drain(..) {
            executor.close();
        }
        let threads = std::mem::take(&mut *self.inner.threads.lock());
        for thread in threads {
            if thread.join().is_err() {
                return Err(io::Error::other("a storage thread panicked"));
            }
        }
        Ok(())
    }
}

struct Parts {
    disk: Arc<dyn Disk>,
    rows: Arc<dyn Rows>,
    io_watch: Arc<IoWatch>,
    rewrite: Option<Arc<Rewrite>>,
    decode: Decode,
    data: PathBuf,
    lock: Option<Lock>,
    way: Way,
}

/// Where the work of a store is done.
enum Way {
    /// On threads of its own.
    Threads,
    /// On the calling thread.
    Inline,
    /// On the calling thread, with syncs that take simulated time.
    Simulated(Arc<dyn SyncClock>),
}
