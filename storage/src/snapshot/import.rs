//! Fills an empty group of a store that serves nobody, in bounded memory. Not crash-safe: an interrupted restore
//! discards the whole data directory.

use super::Position;
use super::install::Install;
use crate::key;
use crate::limits::{IMPORT_BUFFER_BYTES, IMPORT_NAMES_PER_BATCH, SNAPSHOT_CHUNK_BYTES_MAX};
use crate::rows::{Batch, Column, Sync};
use crate::state::{GroupState, LocalRows, Projection, Touches, io_error};
use model::backup::{PROJECTED_TABLES, touch_of};
use model::{Read, txn};
use std::io;
use std::mem::take;
use std::ops::ControlFlow;

impl GroupState {
    /// Makes `rows` the state of this group and gives their bodies, which must be in place, their names. Blocks.
    pub fn import(&self, rows: &dyn Read, position: &Position) -> io::Result<()> {
        let install = self.install()?;
        copy_rows(&install, rows)?;
        for table in PROJECTED_TABLES.into_iter().filter(|_| !install.shared.group.is_directory()) {
            let mut touches = Touches::new();
            scan(rows, &[table], |key, _| {
                touches.extend(touch_of(key).map(|touch| (touch, Vec::new())));
                match touches.len() < IMPORT_NAMES_PER_BATCH {
                    true => Ok(()),
                    false => project(&install, rows, &take(&mut touches), position.index),
                }
            })?;
            project(&install, rows, &touches, position.index)?;
        }
        if let Some((name, reason)) = self.deferred()?.some.into_iter().next() {
            return Err(io::Error::other(format!("cannot create {name}: {reason}")));
        }
        install.flip(position)
    }
}

fn copy_rows(install: &Install, rows: &dyn Read) -> io::Result<()> {
    let prefix = key::generation(install.shared.group, install.generation);
    let (mut batch, mut bytes) = (Batch::default(), 0);
    scan::<io::Error>(rows, &[], |key, value| {
        batch.put(Column::Index, [&prefix, key].concat(), value.to_vec());
        bytes += key.len() + value.len();
        if bytes >= SNAPSHOT_CHUNK_BYTES_MAX {
            bytes = 0;
            write(install, take(&mut batch))?;
        }
        Ok(())
    })?;
    write(install, batch)
}

fn project(install: &Install, rows: &dyn Read, touches: &Touches, index: u64) -> io::Result<()> {
    let shared = &install.shared;
    let local = LocalRows::new(&*shared.core.rows, shared.group, install.generation);
    let mut projection = Projection::new(shared, rows, local, false, index);
    projection.run(touches)?;
    shared.meta.lock().deferred = projection.deferred;
    write(install, take(&mut projection.local.batch))
}

fn write(install: &Install, batch: Batch) -> io::Result<()> {
    let rows = &install.shared.core.rows;
    // Unsynced batches would stay in memory.
    rows.try_write(batch, Sync::Yes)?;
    if rows.figures().buffer_bytes > IMPORT_BUFFER_BYTES { rows.release_memory() } else { Ok(()) }
}

/// Visits the rows with a prefix until `visit` fails.
pub fn scan<E: From<io::Error>>(
    rows: &dyn Read,
    prefix: &[u8],
    mut visit: impl FnMut(&[u8], &[u8]) -> Result<(), E>,
) -> Result<(), E> {
    let mut result = Ok(());
    let scanned = txn::scan_prefix(rows, prefix, &mut |key, value| {
        result = visit(key, value);
        if result.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    });
    scanned.map_err(io_error)?;
    result
}
