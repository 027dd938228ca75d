//! The bodies of an arriving snapshot, in batches: only the batches in flight are staged or known in memory.

use super::Install;
use crate::BodyHold;
use crate::state::manifest::{self, Transfer};
use model::BodyHash;
use std::io;

/// Consecutive bodies of a manifest.
pub struct BodyBatch {
    /// The bodies to stage before [`Install::place`]. May be empty.
    pub missing: Vec<BodyHash>,
    /// The next batch starts after this hash.
    pub last: BodyHash,
    /// The missing bodies, and those that are only staged.
    unplaced: Vec<BodyHash>,
    _hold: BodyHold,
}

impl Install {
    /// Adds to the manifest. While this installation exists, none of these bodies is removed. Blocks.
    pub fn add_to_manifest(&self, hashes: &[BodyHash]) -> io::Result<()> {
        self.ensure_current()?;
        manifest::add(&self.shared, hashes, Transfer::Latest)
    }

    /// Looks for the next `count_max` bodies of the manifest on this node; `None` at its end. Blocks.
    pub fn batch(&self, after: Option<BodyHash>, count_max: usize) -> io::Result<Option<BodyBatch>> {
        let bodies = &self.shared.core.bodies;
        let hashes = manifest::page(&self.shared, Transfer::Latest, after, count_max)?;
        let Some(&last) = hashes.last() else { return Ok(None) };
        let mut batch = BodyBatch { missing: Vec::new(), last, unplaced: Vec::new(), _hold: bodies.hold(&hashes) };
        for hash in hashes {
            if !bodies.is_placed(&hash)? {
                batch.unplaced.push(hash);
                if !bodies.contains(&hash)? {
                    batch.missing.push(hash);
                }
            }
        }
        Ok(Some(batch))
    }

    /// Places the staged bodies of a batch. Any that are still missing are installed as lost. Blocks.
    pub fn place(&self, batch: BodyBatch) -> io::Result<()> {
        self.ensure_current()?;
        if batch.unplaced.is_empty() { Ok(()) } else { self.shared.core.bodies.place_received(&batch.unplaced) }
    }

    /// Erasing the group removes the manifest, and nothing would remove a body that is placed afterwards.
    fn ensure_current(&self) -> io::Result<()> {
        match self.shared.generation() < self.generation {
            true => Ok(()),
            false => Err(io::Error::other("the replica was erased during the snapshot transfer")),
        }
    }
}
