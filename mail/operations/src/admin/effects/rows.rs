//! The rows of a group at one moment, with tentative writes on top and a bound on how many are read.

use crate::limits::admin::{EFFECT_ROW_BYTES, EFFECT_ROWS_MAX};
use cluster::DirectoryState;
use mail_core::directory::DirectorySource;
use model::overlay::{Overlay, Writes};
use model::txn::{Txn, Visit};
use model::{Read, ReadError};
use std::ops::{ControlFlow, Range};
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

/// A clone does not see later writes.
#[derive(Clone)]
pub(super) struct Rows {
    base: Arc<dyn Read + Send + Sync>,
    writes: Arc<Writes>,
    /// Lets a [`mail_core::directory::Directory`] over these rows keep its answers.
    state: Option<DirectoryState>,
    /// Rows read so far; `None` for no bound.
    read: Option<Arc<AtomicUsize>>,
}

impl Rows {
    pub fn new(base: impl Read + Send + Sync + 'static, state: Option<DirectoryState>) -> Rows {
        Rows { base: Arc::new(base), writes: Arc::default(), state, read: None }
    }

    /// The same rows, whose reads fail once `read` passes [`EFFECT_ROWS_MAX`].
    pub fn bounded(self, read: Arc<AtomicUsize>) -> Rows {
        Rows { read: Some(read), ..self }
    }

    /// Keeps the writes of `change` unless it fails.
    pub fn write<T>(&mut self, change: impl FnOnce(&mut dyn Txn) -> Result<T, ReadError>) -> Result<T, ReadError> {
        let mut overlay = Overlay::new(self);
        let outcome = change(&mut overlay)?;
        let written = overlay.into_writes();
        Arc::make_mut(&mut self.writes).append(written);
        Ok(outcome)
    }

    fn count(&self, bytes: usize) -> Result<(), ReadError> {
        let read = self.read.as_ref().map_or(0, |read| read.fetch_add(1 + bytes / EFFECT_ROW_BYTES, Relaxed));
        if read > EFFECT_ROWS_MAX { Err(ReadError("too many rows to compare".to_owned())) } else { Ok(()) }
    }
}

impl Read for Rows {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        let value = self.writes.get(&*self.base, key)?;
        self.count(value.as_ref().map_or(0, Vec::len))?;
        Ok(value)
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut Visit<'_>) -> Result<(), ReadError> {
        self.writes.scan(&*self.base, range, &mut |key, value| match self.count(value.len()) {
            Ok(()) => visit(key, value),
            Err(_) => ControlFlow::Break(()),
        })?;
        self.count(0)
    }
}

impl DirectorySource for Rows {
    fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
        Ok(Box::new(self.clone()))
    }

    fn state(&self) -> Option<DirectoryState> {
        self.state
    }
}
