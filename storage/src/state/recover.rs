//! The start of a group: how far it came, and its bodies made whole after a crash.
//!
//! Files may be behind the rows (what apply did since the last sync of files) and ahead of them (rows that were not
//! synced). In the first case bodies are restored here, before the group serves (I2), and names in the background (`settle`);
//! in the second the lost entries are repeated one by one.

use super::repair::named_among;
use super::settle::{self, Found};
use super::view::{decode_applied, decode_generation, decode_index, io_error};
use super::{Core, GroupMeta, Shared, held};
use crate::key::{self, Local, Meta};
use crate::log::GroupLog;
use crate::rows::{Batch, Column, Sync};
use bytes::Bytes;
use model::{BodyHash, BodyRef, Entry, GroupId, codec};
use std::collections::BTreeSet;
use std::io;
use std::ops::ControlFlow;

/// Log bytes read at once to find the bodies in them.
const READ_BYTES: usize = 4 * 1024 * 1024;

/// Reads how far a group has come.
pub fn read_meta(core: &Core, group: GroupId, log: &GroupLog) -> io::Result<GroupMeta> {
    let row = |kind| core.rows.get(Column::RaftMeta, &key::meta(group, kind));
    let applied = decode_applied(row(Meta::Applied)?)?;
    let applied_index = applied.as_ref().map(|(index, _)| *index);
    let last = log.last_index();
    if let (Some(applied), Some(last)) = (applied_index, last.or(log.purged_index()))
        && last < applied
    {
        // Rows follow the log in one write-ahead log: a log that ends before them was damaged or rewound.
        let what =
            format!("{group}: the log ends at {last} but entry {applied} was applied: the disk lost acknowledged data");
        return Err(io::Error::new(io::ErrorKind::InvalidData, what));
    }
    let files_synced = decode_index(row(Meta::FilesSynced)?)?;
    let (released, holding) = held::load(core, group)?;
    Ok(GroupMeta {
        generation: decode_generation(row(Meta::Generation)?)?,
        synced_entry: applied.clone().filter(|_| applied_index == files_synced),
        applied,
        released,
        holding,
        membership: row(Meta::Membership)?.map(Bytes::from),
        files_synced,
        repeat_until: last.filter(|last| Some(*last) > applied_index),
        deferred: super::defer::count(core, group)?,
        skipped: row(Meta::Skipped)?.map_or(Ok(BTreeSet::new()), |value| codec::decode(&value).map_err(io_error))?,
        // The node may have been killed between the change of a flag and that of the name.
        renames: true,
        renames_unsure: true,
        manifest_abandoned_at: Some(applied_index.unwrap_or(0)),
        ..GroupMeta::default()
    })
}

/// The last entry whose files were durable when the node stopped.
pub fn files_synced_at_start(core: &Core, group: GroupId) -> io::Result<Option<u64>> {
    decode_index(core.rows.get(Column::RaftMeta, &key::meta(group, Meta::FilesSynced))?)
}

/// Makes every body that rows name whole. Its work on the disk does not depend on the number of names that changed.
pub fn recover(shared: &Shared) -> io::Result<()> {
    let (applied, synced) = {
        let meta = shared.meta.lock();
        (meta.applied.as_ref().map(|(index, _)| *index), meta.files_synced)
    };
    mend_unapplied(shared, applied)?;
    take_over_missing(shared)?;
    let Found { unsettled, bodies } = settle::find(shared)?;
    if !bodies.is_empty() {
        restore_bodies(shared, bodies, synced, applied)?;
    }
    let serials = unsettled.serials().clone();
    let is_unsettled = !serials.is_empty();
    if is_unsettled {
        tracing::info!(group = %shared.group, "reconciling files in the background after a crash");
    }
    let mut meta = shared.meta.lock();
    (meta.redo_first, meta.redo_next) = (serials.end, serials.end);
    meta.files_unsynced = is_unsettled;
    meta.unsettled = is_unsettled.then_some(unsettled);
    Ok(())
}

/// Removes the rows of a snapshot whose installation a crash ended. Only while the group is opened: later they may be those
/// of an installation that goes on.
pub fn drop_other_generations(shared: &Shared) -> io::Result<()> {
    let generation = shared.generation();
    let mut batch = Batch::default();
    for column in [Column::Index, Column::Cache] {
        let range = key::generation(shared.group, generation.saturating_add(1))
            ..key::generation(shared.group, key::Generation::MAX);
        if shared.core.rows.last(column, &range.start..&range.end)?.is_some() {
            batch.delete_range(column, range);
        }
    }
    let incoming = key::under(key::local(shared.group, Local::Incoming));
    if shared.core.rows.last(Column::Local, &incoming.start..&incoming.end)?.is_some() {
        batch.delete_range(Column::Local, incoming);
    }
    if batch.changes.is_empty() { Ok(()) } else { shared.core.rows.write(batch, Sync::No) }
}

/// Keeps the bodies that unapplied entries name.
pub fn keep_unapplied(shared: &Shared) -> io::Result<()> {
    let applied = shared.meta.lock().applied.as_ref().map(|(index, _)| *index);
    let Some(last) = shared.log.last_index() else { return Ok(()) };
    let mut named = Vec::new();
    let unapplied = applied.map_or(0, |applied| applied + 1)..last.saturating_add(1);
    shared.log.bodies_named(unapplied, &mut |index, hash| named.push((index, hash)))?;
    named.iter().for_each(|(index, hash)| shared.core.bodies.name(shared.group, *index, &[*hash]));
    Ok(())
}

/// Mends the bodies that unapplied entries name where a file of them is: rows that the crash took may have put it there,
/// and another group may name it before they are repeated.
fn mend_unapplied(shared: &Shared, applied: Option<u64>) -> io::Result<()> {
    let Some(last) = shared.log.last_index() else { return Ok(()) };
    // Whoever applies a record that cannot be read says so.
    let readable = |bytes: &[u8]| Ok((shared.core.decode)(bytes).unwrap_or(None));
    let mut unheld = Vec::new();
    for_bodies_in_log(shared, (applied, Some(last)), &readable, &mut |_, body| {
        // A release or a snapshot may come before the entry is repeated, and no row knows its file.
        unheld.extend(shared.core.is_witness().then_some(body.hash));
        shared.core.bodies.mend(&body.hash, body.inline.as_deref())
    })?;
    held::discard(shared, &unheld)
}

/// Bodies that were missing when the node stopped are still to be fetched, while rows name them.
fn take_over_missing(shared: &Shared) -> io::Result<()> {
    let (mut found, mut batch) = (BTreeSet::new(), Batch::default());
    let range = key::under(key::local(shared.group, Local::Missing));
    shared.core.rows.scan(Column::Local, &range.start..&range.end, &mut |key, _| {
        found.extend(key.get(key::LOCAL_BYTES..).and_then(|hash| hash.try_into().ok()).map(BodyHash));
        ControlFlow::Continue(())
    })?;
    if found.is_empty() {
        return Ok(());
    }
    let named = named_among(shared, &found)?;
    for hash in found {
        if named.contains(&hash) {
            shared.core.bodies.add_missing(hash);
        } else {
            batch.delete(Column::Local, key::missing(shared.group, &hash));
        }
    }
    if batch.changes.is_empty() { Ok(()) } else { shared.core.rows.write(batch, Sync::No) }
}

/// Makes bodies whole that were put in their place since the last sync of files, from the log or from staging. One whose
/// bytes are nowhere is removed if it is torn, and noted as missing once its names are brought in line.
fn restore_bodies(
    shared: &Shared,
    mut unsure: BTreeSet<BodyHash>,
    synced: Option<u64>,
    applied: Option<u64>,
) -> io::Result<()> {
    let _files = shared.core.files.read();
    let mut batch = Batch::default();
    let mut restore = |hash: &BodyHash, inline: Option<&[u8]>| -> io::Result<()> {
        let bodies = &shared.core.bodies;
        if shared.core.is_witness() {
            let is_held = held::first_hold(shared, hash)?.is_some();
            return if is_held { bodies.restore(hash, inline).map(drop) } else { bodies.mend(hash, inline) };
        }
        if bodies.restore(hash, inline)? {
            // Its rows may be gone already: it is removed again if nothing needs it.
            batch.put(Column::Local, key::trash(shared.group, applied.unwrap_or(0), hash), Vec::new());
        }
        Ok(())
    };
    for_bodies_in_log(
        shared,
        (synced, applied),
        &*shared.core.decode,
        &mut |_, body| match unsure.remove(&body.hash) {
            true => restore(&body.hash, body.inline.as_deref()),
            false => Ok(()),
        },
    )?;
    unsure.iter().try_for_each(|hash| restore(hash, None))?;
    if batch.changes.is_empty() { Ok(()) } else { shared.core.rows.write(batch, Sync::No) }
}

/// Visits every body named by the entries behind `after`, up to `last`, with its entry's index.
pub fn for_bodies_in_log(
    shared: &Shared,
    (after, last): (Option<u64>, Option<u64>),
    decode: &dyn Fn(&[u8]) -> io::Result<Option<Entry>>,
    visit: &mut dyn FnMut(u64, &BodyRef) -> io::Result<()>,
) -> io::Result<()> {
    let skipped = shared.meta.lock().skipped.clone();
    let mut next = after.map_or(0, |after| after + 1);
    while Some(next) <= last {
        let records = shared.log.read(next..last.map_or(0, |last| last + 1), READ_BYTES)?;
        let Some((read, _)) = records.last() else { return Ok(()) };
        next = read + 1;
        for (index, bytes) in records.iter().filter(|(index, _)| !skipped.contains(index)) {
            if let Some(entry) = decode(bytes)? {
                entry.command.bodies().into_iter().try_for_each(|body| visit(*index, body))?;
            }
        }
    }
    Ok(())
}
