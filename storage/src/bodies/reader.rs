//! Reading a body piece by piece, from any thread. No byte is returned before it is verified (I15).

use super::Bodies;
use super::blocks::{BlockHashes, block_len};
use crate::disk::DiskFile;
use crate::limits::BODY_BLOCK_BYTES;
use model::BodyHash;
use parking_lot::Mutex;
use std::io;
use std::sync::{OnceLock, Weak};

/// An open body: stays readable even when its last name is removed meanwhile.
pub struct BodyReader {
    source: Source,
    size: u64,
}

enum Source {
    File(Box<VerifiedFile>),
    Memory(Vec<u8>),
}

struct VerifiedFile {
    file: Box<dyn DiskFile>,
    hash: BodyHash,
    hashes: BlockHashes,
    /// The offset and bytes of the last block that was read in part.
    partial: Mutex<Option<(u64, Vec<u8>)>>,
    bodies: Weak<Bodies>,
    /// Whether a damaged block is fetched from elsewhere. Not when serving peers, which would wait for each other.
    repairs: bool,
    /// The body as opened again after a damaged block.
    replacement: OnceLock<BodyReader>,
}

impl From<Vec<u8>> for BodyReader {
    fn from(bytes: Vec<u8>) -> Self {
        BodyReader { size: bytes.len() as u64, source: Source::Memory(bytes) }
    }
}

impl BodyReader {
    pub(super) fn new(
        bodies: &Bodies,
        file: Box<dyn DiskFile>,
        size: u64,
        hash: BodyHash,
        hashes: BlockHashes,
    ) -> Self {
        let (bodies, partial, replacement) = (bodies.this.clone(), Mutex::default(), OnceLock::new());
        let file = VerifiedFile { file, hash, hashes, partial, bodies, repairs: false, replacement };
        BodyReader { source: Source::File(Box::new(file)), size }
    }

    /// Makes it continue with a sound copy when it meets a damaged block.
    pub(super) fn repairing(mut self) -> Self {
        if let Source::File(file) = &mut self.source {
            file.repairs = true;
        }
        self
    }

    /// All its bytes, when it is in memory: no read blocks then.
    pub fn in_memory(&self) -> Option<&[u8]> {
        match &self.source {
            Source::File(_) => None,
            Source::Memory(bytes) => Some(bytes),
        }
    }

    /// All its bytes without a copy, when it is in memory; otherwise itself.
    pub fn into_memory(self) -> Result<Vec<u8>, Self> {
        match self.source {
            Source::File(_) => Err(self),
            Source::Memory(bytes) => Ok(bytes),
        }
    }

    /// Length in bytes.
    pub fn len(&self) -> u64 {
        self.size
    }

    /// Whether it has no bytes.
    pub fn is_empty(&self) -> bool {
        self.size == 0
    }

    /// Reads up to `into.len()` bytes at `offset`; 0 at the end. May block on another node.
    ///
    /// # Errors
    /// `InvalidData` when the file was damaged since it was opened and there is no other copy.
    pub fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        match &self.source {
            Source::File(file) => match file.replacement.get() {
                Some(replacement) => replacement.read_at(offset, into),
                None => {
                    file.read_at(offset, self.size, into).or_else(|error| file.replace(error)?.read_at(offset, into))
                }
            },
            Source::Memory(bytes) => {
                let mut rest = usize::try_from(offset).ok().and_then(|at| bytes.get(at..)).unwrap_or_default();
                io::Read::read(&mut rest, into)
            }
        }
    }

    /// Reads all of it and returns the hash of what was read.
    pub fn hash(&self) -> io::Result<BodyHash> {
        hash_all(|offset, into| self.read_at(offset, into))
    }
}

impl VerifiedFile {
    fn read_at(&self, offset: u64, size: u64, into: &mut [u8]) -> io::Result<usize> {
        let mut filled = 0;
        while let Some(rest) = into.get_mut(filled..).filter(|rest| !rest.is_empty() && offset + (filled as u64) < size)
        {
            let at = offset + filled as u64;
            let skip = (at % BODY_BLOCK_BYTES as u64) as usize;
            let start = at - skip as u64;
            let length = block_len(start, size);
            filled += match rest.get_mut(..length).filter(|_| skip == 0) {
                Some(block) => self.hashes.read_block(&*self.file, start, block).map(|()| length)?,
                None => self.read_part(start, length, skip, rest)?,
            };
        }
        Ok(filled)
    }

    fn read_part(&self, start: u64, length: usize, skip: usize, into: &mut [u8]) -> io::Result<usize> {
        let mut partial = self.partial.lock();
        let (cached, mut block) = partial.take().unwrap_or_default();
        if cached != start || block.is_empty() {
            block.resize(length, 0);
            self.hashes.read_block(&*self.file, start, &mut block)?;
        }
        let read = io::Read::read(&mut block.get(skip..).unwrap_or_default(), into);
        *partial = Some((start, block));
        read
    }

    fn replace(&self, error: io::Error) -> io::Result<&BodyReader> {
        let Some(bodies) = self.bodies.upgrade() else { return Err(error) };
        bodies.report_damage(&self.hash, &error);
        if !self.repairs {
            return Err(error);
        }
        let replacement = bodies.open_or_borrow(&self.hash)?;
        Ok(self.replacement.get_or_init(|| replacement))
    }
}

/// The hash of all that `read_at` returns.
pub(super) fn hash_all(read_at: impl Fn(u64, &mut [u8]) -> io::Result<usize>) -> io::Result<BodyHash> {
    let mut hasher = blake3::Hasher::new();
    let mut piece = vec![0; 64 * 1024];
    loop {
        match read_at(hasher.count(), &mut piece)? {
            0 => return Ok(BodyHash(*hasher.finalize().as_bytes())),
            read => hasher.update(piece.get(..read).unwrap_or_default()),
        };
    }
}
