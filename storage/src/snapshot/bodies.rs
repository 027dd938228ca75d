//! The bodies of an arriving snapshot, in batches: only the batches in flight are staged or known in memory.

use super::Install;
use crate::BodyHold;
use crate::state::manifest::{self, Transfer};
use model::BodyHash;
use std::io;

/// Bodies of a manifest that are not placed on this node.
pub struct BodyBatch {
    /// The bodies to stage before [`Install::place`]. May be empty.
    pub missing: Vec<BodyHash>,
    /// Those of `missing` that this node had recorded as missing before. The installation need not wait for them.
    pub known_missing: Vec<BodyHash>,
    /// The next batch starts after this hash.
    pub last: BodyHash,
    /// The missing bodies, and those that are only staged.
    unplaced: Vec<BodyHash>,
    _hold: BodyHold,
}

impl Install {
    /// Adds to the manifest. While this installation exists, none of these bodies is removed. Blocks.
    /// A witness ignores them, and finds those that it needs in the rows.
    pub fn add_to_manifest(&self, hashes: &[BodyHash]) -> io::Result<()> {
        let _latest = self.lock_as_latest()?;
        if self.shared.core.is_witness() {
            return Ok(());
        }
        manifest::add(&self.shared, hashes, Transfer::Latest)
    }

    /// The next `count_max` bodies that are not placed; `None` at the end of the manifest. Blocks.
    pub fn batch(&self, mut after: Option<BodyHash>, count_max: usize) -> io::Result<Option<BodyBatch>> {
        let _latest = self.lock_as_latest()?;
        self.narrow_manifest()?;
        let bodies = &self.shared.core.bodies;
        let mut unplaced = Vec::new();
        while unplaced.len() < count_max {
            let page = manifest::page(&self.shared, Transfer::Latest, after, count_max)?;
            let Some(&last) = page.last() else { break };
            after = Some(last);
            for hash in page {
                if unplaced.len() < count_max && !bodies.is_placed(&hash)? {
                    unplaced.push(hash);
                }
            }
        }
        let Some(&last) = unplaced.last() else { return Ok(None) };
        let (hold, mut missing) = (bodies.hold(&unplaced), Vec::new());
        for hash in &unplaced {
            if !bodies.contains(hash)? {
                missing.push(*hash);
            }
        }
        let known_missing = missing.iter().copied().filter(|hash| bodies.is_missing(hash)).collect();
        Ok(Some(BodyBatch { missing, known_missing, last, unplaced, _hold: hold }))
    }

    /// Places the staged bodies of a batch. Any that are still missing are installed as lost. Blocks.
    pub fn place(&self, batch: BodyBatch) -> io::Result<()> {
        let _latest = self.lock_as_latest()?;
        self.shared.core.bodies.place_received(&batch.unplaced)
    }
}
