//! The hashes of a large body's blocks, with which any range of it is verified without reading the rest.
//!
//! BLAKE3 is a tree, so one pass over a file gives both these and the body's own hash, which proves them.

use crate::disk::DiskFile;
use crate::limits::{BODY_BLOCK_BYTES, CACHED_BLOCK_HASHES_MAX};
use blake3::hazmat::{ChainingValue, HasherExt, Mode, merge_subtrees_non_root, merge_subtrees_root};
use model::BodyHash;
use std::collections::{HashMap, VecDeque};
use std::io;
use std::sync::Arc;
use std::time::SystemTime;

/// One hash per [`BODY_BLOCK_BYTES`] of a body of at least two blocks.
#[derive(Clone)]
pub(super) struct BlockHashes(Arc<[ChainingValue]>);

impl BlockHashes {
    /// Reads a whole file. `InvalidData` when it is not the body `hash`.
    pub(super) fn read(file: &dyn DiskFile, size: u64, hash: &BodyHash) -> io::Result<Self> {
        let (mut hashes, mut block) = (Vec::new(), vec![0; BODY_BLOCK_BYTES]);
        for start in (0..size).step_by(BODY_BLOCK_BYTES) {
            block.truncate(block_len(start, size));
            read_exact(file, start, &mut block)?;
            hashes.push(block_hash(start, &block));
        }
        let (left, right) = children(&hashes);
        let is_sound = merge_subtrees_root(&left, &right, Mode::Hash) == hash.0;
        if is_sound { Ok(BlockHashes(hashes.into())) } else { Err(mismatch()) }
    }

    /// Reads the whole block at `start`. `InvalidData` when it has changed.
    pub(super) fn read_block(&self, file: &dyn DiskFile, start: u64, block: &mut [u8]) -> io::Result<()> {
        read_exact(file, start, block)?;
        let expected = usize::try_from(start / BODY_BLOCK_BYTES as u64).ok().and_then(|number| self.0.get(number));
        if expected == Some(&block_hash(start, block)) { Ok(()) } else { Err(mismatch()) }
    }
}

/// The length and modification time of a file.
pub(super) type FileVersion = (u64, Option<SystemTime>);

/// The block hashes of recently opened bodies. The oldest are evicted first.
#[derive(Default)]
pub(super) struct BlockHashCache {
    bodies: HashMap<BodyHash, (FileVersion, BlockHashes)>,
    order: VecDeque<BodyHash>,
    blocks: usize,
}

impl BlockHashCache {
    /// `None` for a file that has visibly changed: its damage is better found before a response begins.
    pub(super) fn get(&self, hash: &BodyHash, version: FileVersion) -> Option<BlockHashes> {
        self.bodies.get(hash).filter(|(known, _)| *known == version).map(|(_, hashes)| hashes.clone())
    }

    pub(super) fn insert(&mut self, hash: BodyHash, version: FileVersion, hashes: &BlockHashes) {
        if self.bodies.insert(hash, (version, hashes.clone())).is_none() {
            self.order.push_back(hash);
            self.blocks += hashes.0.len();
        }
        while self.blocks > CACHED_BLOCK_HASHES_MAX
            && let Some(oldest) = self.order.pop_front()
        {
            self.blocks -= self.bodies.remove(&oldest).map_or(0, |(_, hashes)| hashes.0.len());
        }
    }

    pub(super) fn remove(&mut self, hash: &BodyHash) {
        if let Some((_, hashes)) = self.bodies.remove(hash) {
            self.blocks -= hashes.0.len();
            self.order.retain(|other| other != hash);
        }
    }
}

/// The length of the block at `start` in a body of `size` bytes.
pub(super) fn block_len(start: u64, size: u64) -> usize {
    usize::try_from(size - start).map_or(BODY_BLOCK_BYTES, |rest| rest.min(BODY_BLOCK_BYTES))
}

/// Fills `into`. A file that ends early or cannot be read is `InvalidData`: another copy helps in both cases.
pub(super) fn read_exact(file: &dyn DiskFile, mut offset: u64, mut into: &mut [u8]) -> io::Result<()> {
    while !into.is_empty() {
        let read = file.read_at(offset, into).map_err(|error| damaged(&error.to_string()))?;
        if read == 0 {
            return Err(damaged("it is truncated"));
        }
        offset += read as u64;
        into = into.get_mut(read..).unwrap_or_default();
    }
    Ok(())
}

pub(super) fn mismatch() -> io::Error {
    damaged("it does not match its hash")
}

fn damaged(reason: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("the body file is damaged: {reason}"))
}

fn block_hash(start: u64, block: &[u8]) -> ChainingValue {
    blake3::Hasher::new().set_input_offset(start).update(block).finalize_non_root()
}

/// The two subtrees over `blocks`. The left one has the largest power of two that leaves a block for the right one.
fn children(blocks: &[ChainingValue]) -> (ChainingValue, ChainingValue) {
    let subtree = |blocks: &[ChainingValue]| match blocks {
        [only] => *only,
        _ => {
            let (left, right) = children(blocks);
            merge_subtrees_non_root(&left, &right, Mode::Hash)
        }
    };
    let (left, right) = blocks.split_at(blocks.len().next_power_of_two() / 2);
    (subtree(left), subtree(right))
}
