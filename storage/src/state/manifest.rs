//! The manifest of an arriving snapshot: one local row per body, because all hashes would not fit in memory.
//!
//! Received bodies are placed before any file links to them, so their rows are all that knows of them. A row is
//! removed only when the snapshot is installed, or in exchange for a trash row.

use super::{GroupMeta, Shared, held};
use crate::key::{self, Local};
use crate::limits::{ABANDONED_ROUNDS_MAX, DISCARDS_PER_ROUND, PAGE_ROWS};
use crate::rows::{Batch, Column, Sync};
use model::BodyHash;
use std::io;
use std::ops::ControlFlow;

/// Which transfer listed a body last; the value of its row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Transfer {
    Earlier = 0,
    Latest = 1,
}

/// Lists bodies durably. While an installation exists, those that are placed when this returns stay.
pub fn add(shared: &Shared, hashes: &[BodyHash], transfer: Transfer) -> io::Result<()> {
    let mut batch = Batch::default();
    for hash in hashes {
        batch.put(Column::Local, key::manifest(shared.group, hash), vec![transfer as u8]);
    }
    shared.core.rows.write(batch, Sync::Yes)?;
    // Waits for a removal that did not see the rows.
    match shared.core.is_witness() {
        true => drop(shared.core.bodies.hold(hashes)),
        false => drop(shared.core.files.read()),
    }
    Ok(())
}

/// Up to `count_max` hashes above `after`, ascending.
pub fn page(
    shared: &Shared,
    transfer: Transfer,
    after: Option<BodyHash>,
    count_max: usize,
) -> io::Result<Vec<BodyHash>> {
    let all = key::under(key::local(shared.group, Local::Manifest));
    let start = after.map_or(all.start, |hash| [key::manifest(shared.group, &hash), vec![0]].concat());
    let mut hashes = Vec::new();
    shared.core.rows.scan_uncached(Column::Local, &start..&all.end, &mut |key, value| {
        if value == [transfer as u8] {
            hashes.extend(key.last_chunk().copied().map(BodyHash));
        }
        if hashes.len() < count_max { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    Ok(hashes)
}

pub fn for_pages(shared: &Shared, transfer: Transfer, visit: impl Fn(&[BodyHash]) -> io::Result<()>) -> io::Result<()> {
    let mut hashes = page(shared, transfer, None, PAGE_ROWS)?;
    while let Some(&last) = hashes.last() {
        visit(&hashes)?;
        hashes = page(shared, transfer, Some(last), PAGE_ROWS)?;
    }
    Ok(())
}

/// Starts a new transfer. The bodies of an interrupted one stay, since the new one needs most of them.
pub fn restart(shared: &Shared) -> io::Result<()> {
    // Waits for a page of `discard_abandoned` that did not see the installation.
    drop(shared.core.files.read());
    for_pages(shared, Transfer::Latest, |hashes| add(shared, hashes, Transfer::Earlier))
}

/// Whether an installation in progress needs the body. The caller holds `core.files` for writing, or on a
/// witness the body's lock.
pub fn holds(shared: &Shared, hash: &BodyHash) -> io::Result<bool> {
    let is_installing = shared.meta.lock().installs > 0;
    Ok(is_installing && shared.core.rows.get(Column::Local, &key::manifest(shared.group, hash))?.is_some())
}

/// Discards the bodies that only earlier transfers listed, for the snapshot at `index`.
pub fn discard_earlier(shared: &Shared, index: u64) -> io::Result<()> {
    for_pages(shared, Transfer::Earlier, |hashes| discard(shared, hashes, index))
}

/// Gives up an abandoned manifest early, to free its space.
pub fn expire(shared: &Shared) {
    shared.meta.lock().manifest_rounds = ABANDONED_ROUNDS_MAX;
}

/// One round of discarding an abandoned manifest, once it has expired or the group has continued from the log.
pub fn discard_abandoned(shared: &Shared) -> io::Result<()> {
    let rounds = {
        let mut meta = shared.meta.lock();
        meta.manifest_rounds = meta.manifest_rounds.saturating_add(1);
        meta.manifest_rounds
    };
    let obsolete_at = |meta: &GroupMeta| {
        let applied = meta.applied.as_ref().map_or(0, |(index, _)| *index);
        let is_obsolete = applied > meta.manifest_abandoned_at? || rounds > ABANDONED_ROUNDS_MAX;
        // A transfer that ended during this round has reset the count.
        (is_obsolete && meta.installs == 0 && meta.manifest_rounds > 0).then_some(applied)
    };
    if obsolete_at(&shared.meta.lock()).is_none() {
        return Ok(());
    }
    let mut hashes = page(shared, Transfer::Latest, None, DISCARDS_PER_ROUND)?;
    if hashes.is_empty() {
        hashes = page(shared, Transfer::Earlier, None, DISCARDS_PER_ROUND)?;
    }
    let _files = shared.core.files.write();
    let mut meta = shared.meta.lock();
    let Some(index) = obsolete_at(&meta) else { return Ok(()) };
    if hashes.is_empty() {
        meta.manifest_abandoned_at = None;
        return Ok(());
    }
    drop(meta);
    discard(shared, &hashes, index)
}

/// The trash removes those bodies that have no name, once the entry `index` is purged (C7). A witness does not wait.
fn discard(shared: &Shared, hashes: &[BodyHash], index: u64) -> io::Result<()> {
    let is_witness = shared.core.is_witness();
    if is_witness {
        held::discard(shared, hashes)?;
    }
    let mut batch = Batch::default();
    for hash in hashes {
        batch.delete(Column::Local, key::manifest(shared.group, hash));
        if !is_witness {
            batch.put(Column::Local, key::trash(shared.group, index, hash), Vec::new());
        }
    }
    shared.core.rows.write(batch, Sync::No)
}
