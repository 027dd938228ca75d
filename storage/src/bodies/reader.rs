//! Reading a body piece by piece, from any thread.

use crate::disk::DiskFile;
use model::BodyHash;
use std::io;

/// An open body: stays readable even when its last name is removed meanwhile.
pub struct BodyReader {
    source: Source,
    size: u64,
}

enum Source {
    File(Box<dyn DiskFile>),
    Memory(Vec<u8>),
}

impl From<Vec<u8>> for BodyReader {
    fn from(bytes: Vec<u8>) -> Self {
        BodyReader { size: bytes.len() as u64, source: Source::Memory(bytes) }
    }
}

impl BodyReader {
    pub(super) fn new(file: Box<dyn DiskFile>) -> io::Result<Self> {
        let size = file.size()?;
        Ok(BodyReader { source: Source::File(file), size })
    }

    /// All its bytes, when it is in memory: no read blocks then.
    pub fn in_memory(&self) -> Option<&[u8]> {
        match &self.source {
            Source::File(_) => None,
            Source::Memory(bytes) => Some(bytes),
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

    /// Compares its length with the one in the row that names it.
    ///
    /// # Errors
    /// `InvalidData` when they differ: the file is damaged and must not be served.
    pub fn check_len(&self, size: u64) -> io::Result<()> {
        if self.size == size {
            return Ok(());
        }
        let text = format!("the body file is damaged: it has {} bytes instead of {size}", self.size);
        Err(io::Error::new(io::ErrorKind::InvalidData, text))
    }

    /// Reads up to `into.len()` bytes at `offset`; 0 at the end. `UnexpectedEof` when the file was truncated since it was opened.
    pub fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        match &self.source {
            Source::File(file) => match file.read_at(offset, into)? {
                0 if offset < self.size && !into.is_empty() => Err(io::ErrorKind::UnexpectedEof.into()),
                count => Ok(count),
            },
            Source::Memory(bytes) => {
                let mut rest = usize::try_from(offset).ok().and_then(|at| bytes.get(at..)).unwrap_or_default();
                io::Read::read(&mut rest, into)
            }
        }
    }

    /// Reads all of it and returns what its name should be.
    pub fn hash(&self) -> io::Result<BodyHash> {
        let mut hasher = blake3::Hasher::new();
        let mut piece = vec![0; 64 * 1024];
        let mut offset = 0;
        loop {
            let read = self.read_at(offset, &mut piece)?;
            if read == 0 {
                return Ok(BodyHash(*hasher.finalize().as_bytes()));
            }
            hasher.update(piece.get(..read).unwrap_or_default());
            offset += read as u64;
        }
    }
}
