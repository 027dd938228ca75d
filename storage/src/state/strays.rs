//! Finds the files in a witness's `bodies/` that no row leads to, as a crash or an erased group may leave them (C11).

use super::{Core, held};
use crate::bodies::Removal;
use crate::groups::stored_groups;
use crate::key;
use crate::limits::{STRAY_FILES_PER_SWEEP, STRAY_SWEEP_ROUNDS};
use crate::rows::Column;
use model::GroupId;
use std::io;

/// Where the search stands.
#[derive(Default)]
pub struct Strays {
    rounds_to_wait: u32,
    /// The first byte of the hashes that come next.
    shelf: u8,
}

impl Strays {
    /// Removes the bodies that nothing holds or awaits: in the first round, and then now and again.
    pub fn round(&mut self, core: &Core) -> io::Result<()> {
        if self.rounds_to_wait > 0 {
            self.rounds_to_wait -= 1;
            return Ok(());
        }
        self.rounds_to_wait = STRAY_SWEEP_ROUNDS;
        let _alone = core.sweeping.lock();
        // Only an open group tells what it holds. These stay open meanwhile, also if the store is dropped.
        let (open, stored) = (core.background.groups(), stored_groups(&*core.rows)?);
        let is_open = |group: &GroupId| open.iter().any(|open| open.group == *group && !open.meta.lock().is_erased);
        // Bodies without any rows mean that `rows/` is lost or not mounted.
        if stored.is_empty() || !stored.iter().all(is_open) {
            return Ok(());
        }
        let (first, mut files) = (self.shelf, 0);
        while files < STRAY_FILES_PER_SWEEP {
            let shelf = self.shelf;
            self.shelf = shelf.wrapping_add(1);
            for hash in core.bodies.on_shelf(shelf)? {
                files += 1;
                // An unsynced removal that a crash undoes is repeated after the start.
                core.bodies.remove_unless(&hash, || {
                    // Also an abandoned manifest counts. Manifests first: they end after their holds begin.
                    for shared in core.background.groups() {
                        if core.rows.get(Column::Local, &key::manifest(shared.group, &hash))?.is_some() {
                            return Ok(Some(Removal::Wanted));
                        }
                    }
                    Ok(held::is_held(core, &hash)?.then_some(Removal::Unneeded))
                })?;
            }
            if self.shelf == first {
                break;
            }
        }
        Ok(())
    }
}
