//! Opening a body: the only way to its bytes, and the place where they are compared with its hash (I15).

use super::blocks::{BlockHashes, mismatch, read_exact};
use super::staging::staged_path;
use super::{Bodies, BodyReader, place};
use crate::disk::{DiskFile, Errno};
use crate::limits::BODY_IN_MEMORY_BYTES_MAX;
use faults::Fault;
use model::BodyHash;
use std::io;

impl Bodies {
    /// Opens a body, and fetches it first when it is damaged or not on this node. May block on another node.
    ///
    /// # Errors
    /// `NotFound` when there is no copy anywhere; `InvalidData` when the one here is damaged and there is no other.
    pub fn open_body(&self, hash: &BodyHash) -> io::Result<BodyReader> {
        self.open_or_borrow(hash).map(BodyReader::repairing)
    }

    /// As [`Self::open_body`], for callers that announce the `size` of a row; `InvalidData` when the body has another.
    pub fn open_whole(&self, hash: &BodyHash, size: u64) -> io::Result<BodyReader> {
        let body = self.open_body(hash)?;
        if body.len() == size {
            return Ok(body);
        }
        Err(io::Error::new(io::ErrorKind::InvalidData, format!("the body has {} bytes instead of {size}", body.len())))
    }

    /// Makes the next opening read the whole file, so that damage is found before the first byte is used.
    pub fn forget_verification(&self, hash: &BodyHash) {
        self.block_hashes.lock().remove(hash);
    }

    pub(super) fn open_or_borrow(&self, hash: &BodyHash) -> io::Result<BodyReader> {
        match (self.open_here(hash), self.lender.get()) {
            (Err(error), Some(lender)) if is_unusable(&error) => {
                let lent = lender.lend(hash);
                self.suspect(*hash);
                if lent? { self.open_here(hash) } else { Err(error) }
            }
            (opened, _) => opened,
        }
    }

    /// Opens a body without asking other nodes; `NotFound` when it is not here, `InvalidData` when it is damaged.
    pub fn open_here(&self, hash: &BodyHash) -> io::Result<BodyReader> {
        self.verify(self.open_unverified(hash)?, hash).map_err(unreadable_is_damaged).inspect_err(|error| {
            if is_unusable(error) {
                self.report_damage(hash, error);
            }
        })
    }

    /// The placed or staged file of a body.
    pub(crate) fn open_unverified(&self, hash: &BodyHash) -> io::Result<Box<dyn DiskFile>> {
        // Rows of another node name what is just being put in its place here: half a file must not be read.
        let _whole = self.lock(hash);
        self.disk.open(&if self.is_placed(hash)? { place(hash) } else { staged_path(hash) })
    }

    /// As [`Self::contains`], but a file that was here before is read: a new entry must not rely on a damaged one (C3).
    pub fn contains_sound(&self, hash: &BodyHash) -> io::Result<bool> {
        if self.waiting.lock().staged.contains_key(hash) {
            return Ok(true);
        }
        match self.open_here(hash) {
            Err(error) if is_unusable(&error) => Ok(false),
            // A staged file without an entry is being swept.
            opened => opened.and_then(|_| self.is_placed(hash)),
        }
    }

    fn verify(&self, file: Box<dyn DiskFile>, hash: &BodyHash) -> io::Result<BodyReader> {
        let size = file.size()?;
        if size <= BODY_IN_MEMORY_BYTES_MAX {
            let mut bytes = vec![0; size as usize];
            read_exact(&*file, 0, &mut bytes)?;
            let is_sound = blake3::hash(&bytes) == hash.0 || faults::planted(Fault::DamageServed);
            return if is_sound { Ok(bytes.into()) } else { Err(mismatch()) };
        }
        let version = (size, file.modified());
        let cached = self.block_hashes.lock().get(hash, version);
        let hashes = cached.map_or_else(|| BlockHashes::read(&*file, size, hash), Ok)?;
        self.block_hashes.lock().insert(*hash, version, &hashes);
        Ok(BodyReader::new(self, file, size, *hash, hashes))
    }
}

/// A bad sector is repaired like a wrong byte.
fn unreadable_is_damaged(error: io::Error) -> io::Error {
    let is_unreadable = error.raw_os_error() == Some(Errno::IO.raw_os_error());
    if is_unreadable { io::Error::new(io::ErrorKind::InvalidData, error) } else { error }
}

/// Whether an error of opening a body means that this node has no sound copy.
pub fn is_unusable(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::InvalidData)
}

/// Whether a file or the disk below it is at fault, so that another attempt would fail too.
pub fn is_damage(error: &io::Error) -> bool {
    is_unusable(error) || matches!(Errno::from_io_error(error), Some(Errno::IO | Errno::UCLEAN | Errno::BADMSG))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::{Disk, Failure, FlawedDisk, RealDisk, ensure_directory};
    use crate::limits::BODY_BLOCK_BYTES;
    use std::sync::Arc;

    #[test]
    fn a_file_that_cannot_be_read_is_reported_for_repair() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Arc::new(FlawedDisk::new(Arc::new(RealDisk::open(directory.path()).unwrap())));
        Bodies::directories().for_each(|made| ensure_directory(&*disk, &made).unwrap());
        let bodies = Bodies::new(disk.clone());
        let hash = BodyHash(blake3::hash(b"text").into());
        bodies.place(&hash, Some(b"text"), false).unwrap();
        let before = disk.operations();
        bodies.open_here(&hash).unwrap();
        let last_read = 2 * disk.operations() - before - 1;
        disk.fail(Failure { errno: Errno::IO, first: last_read, count: 1, under: String::new(), changes_only: false });
        assert!(!bodies.contains_sound(&hash).unwrap());
        assert_eq!(bodies.take_suspects(), [hash].into());
    }

    #[test]
    fn every_range_is_verified_and_costs_only_its_blocks() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Arc::new(FlawedDisk::new(Arc::new(RealDisk::open(directory.path()).unwrap())));
        Bodies::directories().for_each(|made| ensure_directory(&*disk, &made).unwrap());
        let bodies = Bodies::new(disk.clone());
        for (blocks, more) in [(4, 0), (4, 1), (5, 0), (7, 1_025), (8, 0), (8, 1), (21, 77)] {
            let bytes: Vec<u8> = (0..blocks * BODY_BLOCK_BYTES + more).map(|at| (at % 251) as u8).collect();
            let hash = BodyHash(blake3::hash(&bytes).into());
            let file = disk.create(&place(&hash)).unwrap();
            file.write_at(0, &bytes).unwrap();
            let read = |at: usize, length: usize| {
                let mut range = vec![0; length];
                let count = bodies.open_body(&hash)?.read_at(at as u64, &mut range)?;
                io::Result::Ok(range[..count] == bytes[at..bytes.len().min(at + length)])
            };
            let last = bytes.len() - 1;
            for (at, length) in [(0, last + 9), (1, 3 * BODY_BLOCK_BYTES), (BODY_BLOCK_BYTES - 1, 2), (last + 1, 1)] {
                assert!(read(at, length).unwrap(), "{length} bytes at {at} of {}", bytes.len());
            }
            file.write_at(last as u64, &[255]).unwrap();
            assert_eq!(read(0, 1).is_ok(), bytes.len() as u64 > BODY_IN_MEMORY_BYTES_MAX, "other blocks are not read");
            for at in [last, 0] {
                assert_eq!(read(at, 1).unwrap_err().kind(), io::ErrorKind::InvalidData);
            }
            assert!(!bodies.contains_sound(&hash).unwrap());
        }
    }
}
