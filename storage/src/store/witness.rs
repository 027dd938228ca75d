//! Whether the data directory is a witness's, and what that holds. A marker file decides.

use super::{ClosedStore, ScrubStep, Store};
use crate::disk::{Disk, ensure_unlinked, replace_durably};
use crate::limits::{SCRUB_STEP_BYTES, SCRUB_STEP_NAMES};
use crate::state::{Held, Release, held, release};
use model::{BodyHash, GroupId};
use std::collections::BTreeSet;
use std::io;
use std::sync::atomic::Ordering::SeqCst;

/// The file that marks a witness's data directory.
pub const WITNESS_FILE: &str = "witness";

const MARKER: &str = "This is the data directory of a witness. It lacks most message bodies: never remove this file.\n";

pub(super) fn is_marked(disk: &dyn Disk) -> io::Result<bool> {
    Ok(disk.stat(WITNESS_FILE)?.is_some())
}

fn unmark(disk: &dyn Disk) -> io::Result<()> {
    ensure_unlinked(disk, WITNESS_FILE)?;
    disk.sync_directory("")
}

fn has_replicas() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, "a data directory with replicas cannot change between witness and full")
}

impl Store {
    /// Whether this node keeps only the bodies that a full replica may lack.
    pub fn is_witness(&self) -> bool {
        self.inner.core.is_witness()
    }

    /// Durably makes this a witness's data directory. `InvalidInput` on a full node with a group. Blocks.
    pub fn become_witness(&self) -> io::Result<()> {
        self.set_witness(true, |disk| replace_durably(disk, WITNESS_FILE, MARKER.as_bytes()))
    }

    /// Durably makes this a full node's data directory. `InvalidInput` on a witness with a group. Blocks.
    pub fn cease_witness(&self) -> io::Result<()> {
        self.set_witness(false, unmark)
    }

    fn set_witness(&self, is_witness: bool, mark: impl FnOnce(&dyn Disk) -> io::Result<()>) -> io::Result<()> {
        let (groups, core) = (self.inner.groups.lock(), &self.inner.core);
        if !groups.is_empty() {
            return if self.is_witness() == is_witness { Ok(()) } else { Err(has_replicas()) };
        }
        // Also without a change: an earlier try may have ended before its sync.
        mark(&*core.disk)?;
        core.witness.store(is_witness, SeqCst);
        Ok(())
    }

    /// As [`crate::GroupState::release`] for several groups, with one sync. Blocks.
    pub fn release(&self, releases: Vec<Release>) -> io::Result<()> {
        release::raise(&self.inner.core, releases)
    }

    /// What this witness holds, roughly. Does not read the disk.
    pub fn held(&self) -> Held {
        let mut sum = Held::default();
        for group in self.inner.core.background.groups() {
            let meta = group.meta.lock();
            if meta.holds_bodies() {
                sum.bodies += meta.holding.held.bodies;
                sum.bytes += meta.holding.held.bytes;
            }
        }
        sum
    }

    /// Whether a group of this witness holds a body, be its file sound or not. Blocks.
    pub fn is_held(&self, hash: &BodyHash) -> io::Result<bool> {
        held::is_held(&self.inner.core, hash)
    }

    /// As [`Self::scrub_bodies`], for the bodies that a group holds.
    pub(super) fn scrub_held(
        &self,
        group: GroupId,
        from: &[u8],
        sound: &mut BTreeSet<BodyHash>,
    ) -> io::Result<ScrubStep> {
        let (core, mut step) = (&self.inner.core, ScrubStep::default());
        let released = self.inner.groups.lock().get(&group).and_then(|(_, state)| state.released());
        let mut keys = held::keys_from(group, released.unwrap_or(held::UNHELD).saturating_add(1));
        keys.start = keys.start.max(from.to_vec());
        for row in held::page(core, &keys, SCRUB_STEP_NAMES + 1)? {
            if step.checked.len() == SCRUB_STEP_NAMES || step.bytes >= SCRUB_STEP_BYTES {
                step.next = Some(row.key(group));
                break;
            }
            step.checked.push(row.hash);
            match core.bodies.scrub(&row.hash) {
                Some(bytes) => {
                    step.bytes += bytes;
                    sound.insert(row.hash);
                }
                None => step.suspects.extend([row.hash]),
            }
        }
        Ok(step)
    }

    /// As [`Self::repair_bodies`], for those that are held.
    pub(super) fn repair_held(&self, hashes: &[BodyHash]) -> io::Result<()> {
        let core = &self.inner.core;
        let _hold = core.bodies.hold(hashes);
        core.bodies.make_durable(hashes)?;
        for hash in hashes {
            if self.is_held(hash)? {
                core.bodies.reinstate(hash)?;
            }
        }
        core.disk.sync_all()
    }
}

impl ClosedStore {
    /// Whether it is a witness's.
    pub fn is_witness(&self) -> io::Result<bool> {
        is_marked(&*self.disk())
    }

    /// Durably makes this a full node's data directory, after [`Self::set_aside`]. Repeatable.
    pub fn cease_witness(&self) -> io::Result<()> {
        let disk = self.disk();
        if self.is_witness()? && disk.stat("rows")?.is_some() {
            return Err(has_replicas());
        }
        unmark(&*disk)
    }
}
