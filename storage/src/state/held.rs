//! The bodies that a witness holds: those that entries after their group's released index name (C11).
//!
//! They have no names on disk. Each hold is two local rows: a trash row under the entry, with the body's size, and a
//! row under the hash. `release` removes both, and the body unless something else holds it.

use super::local::Redo;
use super::project::Projection;
use super::view::decode_index;
use super::{ApplyItem, Core, Shared};
use crate::BodyHold;
use crate::bodies::{Placed, place};
use crate::key::{self, Local, Meta};
use crate::rows::{Batch, Column, Sync};
use model::{BodyHash, BodyRef, GroupId};
use std::io;
use std::ops::{ControlFlow, Range};

/// The index of trash rows that are due at once: no entry there names a body.
pub const UNHELD: u64 = 0;

/// What a witness holds. A body counts once for each entry that names it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Held {
    /// How many.
    pub bodies: u64,
    /// Their bytes.
    pub bytes: u64,
}

/// A summary of trash rows on a witness.
#[derive(Clone, Copy)]
pub struct Holding {
    pub held: Held,
    /// No row is before this index; `None` when there is none.
    pub first: Option<u64>,
    /// No hold is after this index.
    pub last: u64,
    /// The same for the bodies whose hash begins with each byte. Without it, each removal scans every group's rows.
    last_by_shelf: [u64; 256],
}

impl Default for Holding {
    fn default() -> Self {
        Holding { held: Held::default(), first: None, last: UNHELD, last_by_shelf: [UNHELD; 256] }
    }
}

impl Holding {
    /// Takes note of rows, once they are written.
    pub fn add(&mut self, other: &Holding) {
        self.held.bodies += other.held.bodies;
        self.held.bytes += other.held.bytes;
        self.first = self.first.into_iter().chain(other.first).min();
        self.last = self.last.max(other.last);
        for (last, other) in self.last_by_shelf.iter_mut().zip(&other.last_by_shelf) {
            *last = (*last).max(*other);
        }
    }

    /// As [`Self::add`], for rows from `index` on that are counted already or hold nothing.
    pub fn add_index(&mut self, index: u64) {
        self.first = Some(self.first.map_or(index, |first| first.min(index)));
    }

    fn add_row(&mut self, row: &Row) {
        self.held.bodies += u64::from(row.size.is_some());
        self.held.bytes += row.size.unwrap_or(0);
        self.add_index(row.index);
        self.last = self.last.max(row.index);
        if let Some(last) = self.last_by_shelf.get_mut(shelf_of(&row.hash)) {
            *last = row.index.max(*last);
        }
    }

    fn may_hold_after(&self, hash: &BodyHash, index: u64) -> bool {
        self.last > index && self.last_by_shelf.get(shelf_of(hash)).is_none_or(|last| *last > index)
    }
}

fn shelf_of(hash: &BodyHash) -> usize {
    let [first, ..] = hash.0;
    usize::from(first)
}

/// A trash row of a witness.
#[derive(Clone, Copy)]
pub struct Row {
    pub index: u64,
    pub hash: BodyHash,
    /// `None` for a file that was never held.
    pub size: Option<u64>,
}

impl Row {
    fn unheld(hash: BodyHash) -> Self {
        Row { index: UNHELD, hash, size: None }
    }

    pub fn key(&self, group: GroupId) -> Vec<u8> {
        key::trash(group, self.index, &self.hash)
    }

    pub fn put(&self, group: GroupId, batch: &mut Batch) {
        batch.put(Column::Local, self.key(group), self.size.map_or_else(Vec::new, |size| size.to_be_bytes().to_vec()));
        if self.size.is_some() {
            batch.put(Column::Local, key::held(group, &self.hash, self.index), Vec::new());
        }
    }

    pub fn delete(&self, group: GroupId, batch: &mut Batch) {
        batch.delete(Column::Local, self.key(group));
        batch.delete(Column::Local, key::held(group, &self.hash, self.index));
    }
}

/// The keys of the trash rows from the index `first` on.
pub fn keys_from(group: GroupId, first: u64) -> Range<Vec<u8>> {
    key::trash(group, first, &BodyHash([0; 32]))..key::under(key::local(group, Local::Trash)).end
}

pub fn scan(core: &Core, keys: &Range<Vec<u8>>, visit: &mut dyn FnMut(Row) -> ControlFlow<()>) -> io::Result<()> {
    if keys.is_empty() {
        return Ok(());
    }
    core.rows.scan_uncached(Column::Local, &keys.start..&keys.end, &mut |name, value| match key::number_at(
        name,
        key::LOCAL_BYTES,
    )
    .zip(name.last_chunk::<32>())
    {
        Some((index, hash)) => visit(Row { index, hash: BodyHash(*hash), size: key::number_at(value, 0) }),
        None => ControlFlow::Continue(()),
    })
}

/// The first `count_max` rows of `keys`.
pub fn page(core: &Core, keys: &Range<Vec<u8>>, count_max: usize) -> io::Result<Vec<Row>> {
    let mut rows = Vec::new();
    scan(core, keys, &mut |row| {
        rows.push(row);
        if rows.len() < count_max { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    Ok(rows)
}

/// The released index and the holds of a group, at its start.
pub fn load(core: &Core, group: GroupId) -> io::Result<(Option<u64>, Holding)> {
    let mut holding = Holding::default();
    if !core.is_witness() {
        return Ok((None, holding));
    }
    scan(core, &keys_from(group, UNHELD), &mut |row| {
        holding.add_row(&row);
        ControlFlow::Continue(())
    })?;
    Ok((decode_index(core.rows.get(Column::RaftMeta, &key::meta(group, Meta::Released))?)?, holding))
}

/// The first entry after the released index for which a group holds a body.
pub fn first_hold(shared: &Shared, hash: &BodyHash) -> io::Result<Option<u64>> {
    let released = {
        let meta = shared.meta.lock();
        if !meta.holding.may_hold_after(hash, meta.released_or_none_held()) {
            return Ok(None);
        }
        meta.released_or_none_held()
    };
    let (start, end) = (key::held(shared.group, hash, released + 1), key::held(shared.group, hash, u64::MAX));
    let mut first = None;
    shared.core.rows.scan(Column::Local, &start..&end, &mut |name, _| {
        first = name.last_chunk::<8>().copied().map(u64::from_be_bytes);
        ControlFlow::Break(())
    })?;
    Ok(first)
}

/// Whether any group of the node holds a body.
pub fn is_held(core: &Core, hash: &BodyHash) -> io::Result<bool> {
    for group in core.background.groups() {
        if first_hold(&group, hash)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Holds whose rows are not written yet. Their bodies stay meanwhile.
pub struct Pending {
    holding: Holding,
    _bodies: BodyHold,
}

impl Pending {
    pub fn written(self, shared: &Shared) {
        shared.meta.lock().holding.add(&self.holding);
    }
}

/// Places the bodies of entries that are not released, and adds their holds to the projection's batch.
pub fn hold_entries(shared: &Shared, items: &[ApplyItem], projection: &mut Projection<'_>) -> io::Result<Pending> {
    let (released, skipped) = {
        let meta = shared.meta.lock();
        (meta.released_or_none_held(), meta.skipped.clone())
    };
    let mut named: Vec<(u64, &BodyRef)> = Vec::new();
    for item in items.iter().filter(|item| !skipped.contains(&item.index)) {
        named.extend(item.entry.iter().flat_map(|entry| entry.command.bodies()).map(|body| (item.index, body)));
    }
    // The same body may be there with its bytes and without.
    named.sort_by_key(|(index, body)| (*index, body.hash, body.inline.is_none()));
    named.dedup_by_key(|(index, body)| (*index, body.hash));
    let bodies = &shared.core.bodies;
    let hashes: Vec<BodyHash> = named.iter().map(|(_, body)| body.hash).collect();
    let (mut holding, hold) = (Holding::default(), bodies.hold(&hashes));
    for (index, body) in named {
        let thorough = projection.thorough;
        let row = if index > released && bodies.place(&body.hash, body.inline.as_deref(), thorough)? == Placed::Yes {
            projection.redo.push(Redo::Body(body.hash));
            Row { index, hash: body.hash, size: Some(body.size) }
        } else if thorough {
            // An earlier try may have placed it.
            Row::unheld(body.hash)
        } else {
            continue;
        };
        row.put(shared.group, &mut projection.local.batch);
        holding.add_row(&row);
    }
    Ok(Pending { holding, _bodies: hold })
}

/// Holds those bodies of the snapshot at `index` that are placed. The manifest keeps them meanwhile.
pub fn hold_received(shared: &Shared, hashes: &[BodyHash], index: u64) -> io::Result<()> {
    // Waits for a sweep that did not see the manifest: it may delete the same rows, of another history.
    drop(shared.core.sweeping.lock());
    let mut rows = Vec::new();
    for &hash in hashes {
        rows.extend(shared.core.disk.stat(&place(&hash))?.map(|stat| Row { index, hash, size: Some(stat.size) }));
    }
    write(shared, &rows)
}

/// Has the files of these bodies removed, unless something holds them.
pub fn discard(shared: &Shared, hashes: &[BodyHash]) -> io::Result<()> {
    write(shared, &Vec::from_iter(hashes.iter().copied().map(Row::unheld)))
}

fn write(shared: &Shared, rows: &[Row]) -> io::Result<()> {
    if rows.is_empty() {
        return Ok(());
    }
    let (mut batch, mut holding) = (Batch::default(), Holding::default());
    for row in rows {
        row.put(shared.group, &mut batch);
        holding.add_row(row);
    }
    shared.core.rows.write(batch, Sync::No)?;
    shared.meta.lock().holding.add(&holding);
    Ok(())
}
