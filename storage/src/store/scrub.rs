//! What scrubbing and repair need from one node's disk: the names of bodies, and reading files and rows back.
//! Everything here blocks.

use super::Store;
use crate::bodies::{SET_ASIDE, place};
use crate::key;
use crate::limits::{SCRUB_STEP_BYTES, SCRUB_STEP_NAMES, SCRUBBED_BODIES_REMEMBERED, SHOWN_NAMES_PER_BODY_MAX};
use crate::rows::{Batch, Column, Sync};
use crate::state::{GroupState, LocalRows, for_names};
use model::{BodyHash, GroupId, Touch};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::ControlFlow;
use std::sync::mpsc::channel;

/// A message, or another row that holds a body.
pub type BodyName = (GroupId, Touch);

/// The result of one bounded step through a group's bodies.
#[derive(Debug, Default)]
pub struct ScrubStep {
    /// The body of each name that was checked.
    pub checked: Vec<BodyHash>,
    /// Bytes of the sound files that were read.
    pub bytes: u64,
    /// Bodies that are damaged or missing, or lack a name on disk. A concurrent change can look the same.
    pub suspects: BTreeSet<BodyHash>,
    /// Where the next step starts; `None` at the group's end.
    pub next: Option<Vec<u8>>,
}

impl Store {
    /// Checks some bodies of a group, starting at `from` (at first empty). Skips and extends those in `sound`.
    pub fn scrub_bodies(&self, group: GroupId, from: &[u8], sound: &mut BTreeSet<BodyHash>) -> io::Result<ScrubStep> {
        if sound.len() > SCRUBBED_BODIES_REMEMBERED {
            sound.clear();
        }
        if self.is_witness() {
            return self.scrub_held(group, from, sound);
        }
        let (core, mut names, mut step) = (&self.inner.core, Vec::new(), ScrubStep::default());
        for_names(&*core.rows, group, from, &mut |key, touch, hash| {
            names.push((key.to_vec(), touch, hash));
            if names.len() > SCRUB_STEP_NAMES { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
        for (key, touch, hash) in names {
            if step.checked.len() == SCRUB_STEP_NAMES || step.bytes >= SCRUB_STEP_BYTES {
                step.next = Some(key);
                break;
            }
            step.checked.push(hash);
            if !sound.contains(&hash)
                && let Some(bytes) = core.bodies.scrub(&hash)
            {
                step.bytes += bytes;
                sound.insert(hash);
            }
            let is_linked = |path: String| core.bodies.is_name_of(&hash, &path).unwrap_or(false);
            if !sound.contains(&hash) || !self.path_of(&(group, touch))?.is_none_or(is_linked) {
                step.suspects.insert(hash);
            }
        }
        Ok(step)
    }

    /// Those of `hashes` that have no sound file in their place.
    pub fn unsound_among(&self, hashes: &[BodyHash]) -> BTreeSet<BodyHash> {
        hashes.iter().filter(|hash| self.inner.core.bodies.scrub(hash).is_none()).copied().collect()
    }

    /// Reads all rows and the log of a group, so that the database verifies its own checksums.
    pub fn scrub_rows(&self, group: GroupId) -> io::Result<()> {
        let (rows, range) = (&self.inner.core.rows, key::under(group.0.to_be_bytes().to_vec()));
        let read = |column| rows.scan_uncached(column, &range.start..&range.end, &mut |_, _| ControlFlow::Continue(()));
        Column::ALL.into_iter().try_for_each(read)
    }

    /// Empties the database's buffers and cache, which would hide damage of its files.
    pub fn drop_row_cache(&self) -> io::Result<()> {
        self.inner.core.rows.release_memory()
    }

    /// The first error since the start that showed a database file to be damaged.
    pub fn database_damage(&self) -> Option<String> {
        self.inner.core.rows.damage()
    }

    /// The first few names of each of `hashes` that rows on this node name. Reads all names.
    /// A witness lists only the bodies that it holds, also those without a name.
    pub fn names_of(&self, hashes: &BTreeSet<BodyHash>) -> io::Result<BTreeMap<BodyHash, Vec<BodyName>>> {
        let mut found = BTreeMap::<BodyHash, Vec<BodyName>>::new();
        let is_witness = self.is_witness();
        if is_witness {
            for hash in hashes {
                if self.is_held(hash)? {
                    found.insert(*hash, Vec::new());
                }
            }
            if found.is_empty() {
                return Ok(found);
            }
        }
        for group in self.groups() {
            for_names(&*self.inner.core.rows, group, &[], &mut |_, touch, hash| {
                if hashes.contains(&hash) && (!is_witness || found.contains_key(&hash)) {
                    let names = found.entry(hash).or_default();
                    names.extend((names.len() < SHOWN_NAMES_PER_BODY_MAX).then_some((group, touch)));
                }
                ControlFlow::Continue(())
            })?;
        }
        Ok(found)
    }

    /// As [`Self::names_of`]. Bodies without a name are no longer [`crate::Bodies::missing`].
    pub fn retain_named(&self, hashes: &BTreeSet<BodyHash>) -> io::Result<BTreeMap<BodyHash, Vec<BodyName>>> {
        let core = &self.inner.core;
        // Before the rows are read: what is found missing meanwhile stays so.
        let missing: Vec<BodyHash> = hashes.iter().filter(|hash| core.bodies.found(hash)).copied().collect();
        if !missing.is_empty() {
            // Apply reports a missing body before it writes the row that names it.
            drop(core.files.write());
        }
        let names = self.names_of(hashes);
        let is_named = |hash: &BodyHash| names.as_ref().map_or(true, |names| names.contains_key(hash));
        missing.into_iter().filter(is_named).for_each(|hash| core.bodies.add_missing(hash));
        names
    }

    /// Adds a body of a group to [`crate::Bodies::missing`], also after a restart. A witness misses none.
    pub fn record_missing(&self, group: GroupId, hash: BodyHash) -> io::Result<()> {
        if self.is_witness() {
            return Ok(());
        }
        self.inner.core.bodies.add_missing(hash);
        let mut batch = Batch::default();
        batch.put(Column::Local, key::missing(group, &hash), Vec::new());
        self.inner.core.rows.try_write(batch, Sync::Yes)
    }

    /// Stages a body from a Maildir file that outlived it, or from what a rebuild set aside, if one is sound.
    pub fn salvage(&self, hash: BodyHash, names: &[BodyName]) -> io::Result<bool> {
        let core = &self.inner.core;
        let set_aside = self.rebuild_leftovers().into_iter().map(|directory| format!("{directory}/{}", place(&hash)));
        for path in names.iter().filter_map(|name| self.path_of(name).ok()?).chain(set_aside) {
            if core.bodies.stage_file(&path, hash)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The directories with data that rebuilds have set aside, relative to the data directory.
    pub fn rebuild_leftovers(&self) -> Vec<String> {
        let names = self.inner.core.disk.list(SET_ASIDE).unwrap_or_default().into_iter();
        names
            .filter(|name| name.starts_with(super::set_aside::PREFIX))
            .map(|name| format!("{SET_ASIDE}/{name}"))
            .collect()
    }

    /// Gives staged or sound bodies their place, and their names in every group. `NotFound` when one is neither.
    /// After an error all of them count as missing, so that the repair is retried.
    pub fn repair_bodies(&self, hashes: &[BodyHash]) -> io::Result<()> {
        if self.is_witness() {
            return self.repair_held(hashes);
        }
        self.relink(hashes).inspect_err(|_| hashes.iter().for_each(|hash| self.inner.core.bodies.add_missing(*hash)))
    }

    fn relink(&self, hashes: &[BodyHash]) -> io::Result<()> {
        let bodies = &self.inner.core.bodies;
        // Their link counts are too low until the last group is done.
        let _hold = bodies.hold(hashes);
        // No record of the log will mend them: what is in its place after a crash must be whole.
        bodies.make_durable(hashes)?;
        hashes.iter().try_for_each(|hash| bodies.reinstate(hash))?;
        let states: Vec<GroupState> = self.inner.groups.lock().values().map(|(_, state)| state.clone()).collect();
        for state in states {
            let (sender, receiver) = channel();
            state.repair(hashes.iter().copied().collect(), Box::new(move |result| drop(sender.send(result))));
            receiver.recv().map_err(io::Error::other)??;
        }
        for hash in hashes {
            bodies.found(hash);
        }
        Ok(())
    }

    /// The rows of a group, if it is on this node.
    pub fn read_existing(&self, group: GroupId) -> Option<crate::ReadView> {
        self.inner.groups.lock().get(&group)?.1.read().ok()
    }

    fn path_of(&self, (group, touch): &BodyName) -> io::Result<Option<String>> {
        // The generation matters only for derived records.
        crate::state::path_of(&LocalRows::new(&*self.inner.core.rows, *group, 0), touch)
    }
}
