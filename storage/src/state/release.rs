//! Moves a witness's released index, and removes the bodies that it no longer holds (C11).
//!
//! Removal waits neither for the log's purge nor for apply, which may itself be waiting for space.

use super::held::{self, Held, Row, UNHELD};
use super::{Core, GroupMeta, GroupState, Shared, manifest, recover};
use crate::bodies::Removal;
use crate::key::{self, Meta};
use crate::limits::{PAGE_ROWS, REMOVED_UNSYNCED_MAX};
use crate::rows::{Batch, Column, Sync};
use bytes::Bytes;
use model::BodyHash;
use std::collections::BTreeSet;
use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;

/// The arguments of one [`GroupState::release`].
pub struct Release {
    /// The witness's replica.
    pub state: GroupState,
    /// The last entry that all full replicas have confirmed.
    pub upto: u64,
    /// The bodies that one of them lacks all the same.
    pub missed: BTreeSet<BodyHash>,
}

impl GroupMeta {
    /// The last index for which no body is held.
    pub fn released_or_none_held(&self) -> u64 {
        self.released.unwrap_or(UNHELD)
    }

    pub fn holds_bodies(&self) -> bool {
        self.holding.last > self.released_or_none_held()
    }
}

impl GroupState {
    /// On a witness, the last entry whose bodies every full replica has. It may be ahead of the log.
    pub fn released(&self) -> Option<u64> {
        self.shared.meta.lock().released
    }

    /// Whether this is a witness's replica that holds bodies of applied entries.
    pub fn holds_bodies(&self) -> bool {
        self.shared.meta.lock().holds_bodies()
    }

    /// On a full replica, the index and position of the last entry whose bodies are durable or in
    /// [`crate::Bodies::missing`]. Read that afterwards.
    pub fn confirmable(&self) -> Option<(u64, Bytes)> {
        let meta = self.shared.meta.lock();
        // After a crash, missing bodies are found only while the names are settled.
        let is_sure = meta.recovered && meta.unsettled.is_none() && meta.installs == 0;
        meta.synced_entry.clone().filter(|_| is_sure && !self.shared.core.is_witness())
    }

    /// Raises the released index to `upto`, or to just below the first entry with a body of `missed` that is here.
    /// Durable, except on a full disk, where it makes room instead. Blocks.
    pub fn release(&self, upto: u64, missed: &BTreeSet<BodyHash>) -> io::Result<()> {
        raise(&self.shared.core, vec![Release { state: self.clone(), upto, missed: missed.clone() }])
    }

    /// Lowers the released index below the entry at `index`, unless it is there already, and returns it. Durable. Blocks.
    pub fn hold_from(&self, index: u64) -> io::Result<Option<u64>> {
        let shared = &*self.shared;
        // A sweep in progress would remove the new holds.
        let _alone = (shared.core.sweeping.lock(), shared.releasing.lock());
        let upto = index.saturating_sub(1);
        if Some(upto) < self.released() {
            let mut batch = Batch::default();
            batch.put(Column::RaftMeta, key::meta(shared.group, Meta::Released), upto.to_le_bytes().to_vec());
            shared.core.rows.try_write(batch, Sync::Yes)?;
            shared.meta.lock().released = Some(upto);
        }
        Ok(self.released())
    }
}

/// Carries out the releases of several groups with one sync. One that fails does not keep the others back.
pub fn raise(core: &Core, mut releases: Vec<Release>) -> io::Result<()> {
    if !core.is_witness() {
        return Err(io::Error::new(io::ErrorKind::InvalidInput, "only a witness releases bodies"));
    }
    // The order of the locks.
    releases.sort_by_key(|release| release.state.shared.group);
    releases.dedup_by_key(|release| release.state.shared.group);
    let (mut batch, mut raised, mut result) = (Batch::default(), Vec::new(), Ok(()));
    for Release { state, upto, missed } in &releases {
        let shared = &*state.shared;
        let releasing = shared.releasing.lock();
        match below_missed(shared, *upto, missed) {
            Ok(upto) if Some(upto) <= state.released() || shared.meta.lock().is_erased => {}
            Ok(upto) => {
                batch.put(Column::RaftMeta, key::meta(shared.group, Meta::Released), upto.to_le_bytes().to_vec());
                raised.push((shared, upto, releasing));
            }
            Err(error) => result = Err(io::Error::new(error.kind(), format!("{}: {error}", shared.group))),
        }
    }
    if raised.is_empty() {
        return result;
    }
    let is_written = unless_full(core.rows.try_write(batch, Sync::Yes))?;
    for (shared, upto, _releasing) in raised {
        shared.meta.lock().released = Some(upto);
    }
    // The background thread may be waiting for space.
    if is_written { result } else { sweep(core).and(result) }
}

/// Whether the rows were written.
fn unless_full(written: io::Result<()>) -> io::Result<bool> {
    match written {
        Err(error) if matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded) => Ok(false),
        written => written.map(|()| true),
    }
}

fn below_missed(shared: &Shared, mut upto: u64, missed: &BTreeSet<BodyHash>) -> io::Result<u64> {
    if missed.is_empty() {
        return Ok(upto);
    }
    let bodies = &shared.core.bodies;
    let done = {
        let meta = shared.meta.lock();
        meta.applied.as_ref().map(|(index, _)| *index).max(meta.released)
    };
    // The log first: an entry that leaves it meanwhile has its holds.
    let entries = (done, shared.log.last_index().min(Some(upto)));
    recover::for_bodies_in_log(shared, entries, &*shared.core.decode, &mut |index, body| {
        if missed.contains(&body.hash) && (body.inline.is_some() || bodies.contains_sound(&body.hash)?) {
            upto = upto.min(index.saturating_sub(1));
        }
        Ok(())
    })?;
    for hash in missed {
        // A body that is lost on every node must not fill the disk with all later ones.
        if let Some(index) = held::first_hold(shared, hash)?.filter(|index| *index <= upto)
            && bodies.contains_sound(hash)?
        {
            upto = index - 1;
        }
    }
    Ok(upto)
}

/// Runs `switch`, which syncs a batch that installs the snapshot at `index`, with the changes of a witness added to it.
/// Holds for later entries move to the snapshot: another history may never reach their index.
pub fn with_snapshot(
    shared: &Shared,
    index: u64,
    released: impl FnOnce(Option<u64>) -> Option<u64>,
    mut batch: Batch,
    switch: impl FnOnce(Batch) -> io::Result<()>,
) -> io::Result<()> {
    let Shared { group, core, .. } = shared;
    if !core.is_witness() {
        return switch(batch);
    }
    let _alone = (core.sweeping.lock(), shared.releasing.lock());
    held::scan(core, &held::keys_from(*group, index.saturating_add(1)), &mut |row| {
        row.delete(*group, &mut batch);
        Row { index, ..row }.put(*group, &mut batch);
        ControlFlow::Continue(())
    })?;
    let released = released(shared.meta.lock().released);
    match released {
        Some(upto) => batch.put(Column::RaftMeta, key::meta(*group, Meta::Released), upto.to_le_bytes().to_vec()),
        None => batch.delete(Column::RaftMeta, key::meta(*group, Meta::Released)),
    }
    switch(batch)?;
    let mut meta = shared.meta.lock();
    meta.released = released;
    meta.holding.last = meta.holding.last.min(index);
    meta.holding.add_index(index);
    Ok(())
}

/// Removes the bodies that no group holds any more, and the released holds.
pub fn sweep(core: &Core) -> io::Result<()> {
    let _alone = core.sweeping.lock();
    let mut sweep = Sweep { core, done: Vec::new() };
    let mut begun = Vec::new();
    for group in &core.background.groups() {
        let mut meta = group.meta.lock();
        let upto = meta.released_or_none_held();
        begun.extend(meta.holding.first.take_if(|first| *first <= upto).map(|first| (group.clone(), first, upto)));
    }
    let swept = begun.iter().try_for_each(|(group, first, upto)| sweep.group(group, *first, *upto));
    swept.and_then(|()| sweep.forget_done()).inspect_err(|_| {
        begun.iter().for_each(|(group, first, _)| group.meta.lock().holding.add_index(*first));
    })
}

struct Sweep<'a> {
    core: &'a Core,
    /// Rows that go once the removal of their bodies is durable: a crash may bring a file back.
    done: Vec<(Arc<Shared>, Row)>,
}

impl Sweep<'_> {
    fn group(&mut self, shared: &Arc<Shared>, first: u64, upto: u64) -> io::Result<()> {
        let mut left = upto.saturating_add(1);
        let mut keys = held::keys_from(shared.group, first).start..held::keys_from(shared.group, left).start;
        loop {
            let rows = held::page(self.core, &keys, PAGE_ROWS)?;
            let Some(last) = rows.last() else { break };
            keys.start = [last.key(shared.group), vec![0]].concat();
            for row in rows {
                self.core.bodies.settle_duplicate(&row.hash)?;
                match self.core.bodies.remove_unless(&row.hash, || self.keeps(&row.hash))? {
                    Removal::Wanted => left = left.min(row.index),
                    Removal::Unneeded | Removal::Removed => self.done.push((shared.clone(), row)),
                }
            }
            if self.done.len() >= REMOVED_UNSYNCED_MAX {
                self.forget_done()?;
            }
        }
        shared.meta.lock().holding.add_index(left);
        Ok(())
    }

    /// Why a body stays, if it does. Another hold has a row of its own, which removes it later.
    fn keeps(&self, hash: &BodyHash) -> io::Result<Option<Removal>> {
        // Includes groups that were opened after the sweep began. Manifests first: they end after their holds begin.
        for group in self.core.background.groups() {
            if manifest::holds(&group, hash)? {
                return Ok(Some(Removal::Wanted));
            }
        }
        Ok(held::is_held(self.core, hash)?.then_some(Removal::Unneeded))
    }

    fn forget_done(&mut self) -> io::Result<()> {
        let done = std::mem::take(&mut self.done);
        if done.is_empty() {
            return Ok(());
        }
        self.core.disk.sync_all()?;
        let mut batch = Batch::default();
        done.iter().for_each(|(shared, row)| row.delete(shared.group, &mut batch));
        let is_written = unless_full(self.core.rows.try_write(batch, Sync::No))?;
        for (shared, row) in done {
            let mut meta = shared.meta.lock();
            if !is_written {
                meta.holding.add_index(row.index);
            } else if !meta.holds_bodies() {
                meta.holding.held = Held::default();
            } else if let Some(size) = row.size {
                let Held { bodies, bytes } = meta.holding.held;
                meta.holding.held = Held { bodies: bodies.saturating_sub(1), bytes: bytes.saturating_sub(size) };
            }
        }
        Ok(())
    }
}
