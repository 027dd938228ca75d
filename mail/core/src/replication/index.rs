//! Keeps an index up to date with a local replica. Log entries only say which rows to read again, so a refused or
//! repeated command does no harm. The index is rebuilt when the entries are purged, or outnumber its rows.

use crate::limits::console::{FOLLOWED_BYTES_MAX, FOLLOWED_ENTRIES_MIN, INDEX_IDLE};
use cluster::runtime::Instant;
use cluster::{Cluster, Export};
use model::{Command, GroupId, Read, ReadError, UnixMillis};
use parking_lot::Mutex;

/// An index of some rows of one group.
pub trait Index: Sized {
    /// Reads all of its rows.
    fn build(rows: &dyn Read, now: UnixMillis) -> Result<Self, ReadError>;

    /// Reads the rows that a command may have changed. `rows` may already show later commands.
    fn refresh(&mut self, rows: &dyn Read, command: &Command, now: UnixMillis) -> Result<(), ReadError>;

    /// How many rows it has.
    fn size(&self) -> u64;
}

/// Holds an index while it is in use.
pub struct Follower<I>(Mutex<Option<Built<I>>>);

struct Built<I> {
    index: I,
    /// The last log entry that it is sure to reflect.
    applied: u64,
    generation: u32,
    used: Instant,
}

impl<I> Default for Follower<I> {
    fn default() -> Self {
        Follower(Mutex::new(None))
    }
}

impl<I: Index> Follower<I> {
    /// Reads the index, which reflects everything applied here before the call, and rows at least as new. Blocks.
    ///
    /// # Errors
    /// When this node has no readable replica of the group.
    pub fn read<T>(
        &self,
        cluster: &Cluster,
        group: GroupId,
        now: UnixMillis,
        read: impl FnOnce(&I, storage::ReadView) -> Result<T, ReadError>,
    ) -> Result<T, ReadError> {
        let mut slot = self.0.lock();
        let replica = cluster.export(group).ok_or_else(|| ReadError(format!("no local replica of {group}")))?;
        let generation = replica.state().generation();
        let applied = replica.applied();
        let rows = replica.state().read().map_err(|error| ReadError(error.to_string()))?;
        let built = slot.take().filter(|built| built.generation == generation);
        let followed = built.and_then(|built| built.follow(&replica, applied, &rows, now));
        let index = followed.map_or_else(|| I::build(&rows, now), Ok)?;
        read(&slot.insert(Built { index, applied, generation, used: Instant::now() }).index, rows)
    }

    /// As [`Self::read`], but does not block: `None` if the index is in use or would have to be brought up to date.
    pub fn read_if_current<T>(
        &self,
        cluster: &Cluster,
        group: GroupId,
        read: impl FnOnce(&I, storage::ReadView) -> T,
    ) -> Option<T> {
        let (mut slot, replica) = (self.0.try_lock()?, cluster.export(group)?);
        let current = (replica.state().generation(), replica.applied());
        let built = slot.as_mut().filter(|built| (built.generation, built.applied) == current)?;
        built.used = Instant::now();
        Some(read(&built.index, replica.state().read().ok()?))
    }

    /// Frees the index if it has not been read for a while.
    pub fn drop_if_idle(&self) {
        if let Some(idle) = self.0.try_lock().and_then(|mut slot| slot.take_if(|at| at.used.elapsed() > INDEX_IDLE)) {
            tracing::debug!(rows = idle.index.size(), "dropped an idle listing index");
        }
    }
}

impl<I: Index> Built<I> {
    /// `None` when it has to be rebuilt.
    fn follow(mut self, replica: &Export, until: u64, rows: &dyn Read, now: UnixMillis) -> Option<I> {
        if until.checked_sub(self.applied)? > self.index.size().max(FOLLOWED_ENTRIES_MIN) {
            return None;
        }
        while self.applied < until {
            let entries = replica.entries_after(self.applied, FOLLOWED_BYTES_MAX).ok().filter(|all| !all.is_empty())?;
            for entry in entries.iter().flatten() {
                self.index.refresh(rows, entry.command.inner(), now).ok()?;
            }
            self.applied += entries.len() as u64;
        }
        Some(self.index)
    }
}
