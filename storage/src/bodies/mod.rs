//! The bodies of messages on this node: one immutable file each, named by its hash, never written twice.
//!
//! A large body is staged while it arrives, made durable with the log record that names it, and linked to its place by
//! apply. The number of names of a file is its reference count; nothing here reads or understands a body.
//!
//! This file finds and opens bodies; `staged` takes them in, `staging` keeps them until they are in their place,
//! `placing` puts them there and takes them away, `copies` adds files for more names than one file can have.

mod copies;
mod head;
mod hold;
mod placing;
mod reader;
mod staged;
mod staging;

pub use copies::Linked;
pub use head::HEAD_BYTES;
pub use hold::BodyHold;
pub use placing::{Placed, Removal};
pub use reader::BodyReader;
pub use staged::StagedBody;

use crate::disk::Disk;
use crate::limits;
use model::BodyHash;
use parking_lot::Mutex;
use staging::{STAGING, Waiting, staged_path};
use std::collections::BTreeSet;
use std::io;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, OnceLock};

/// All bodies of a node.
pub struct Bodies {
    disk: Arc<dyn Disk>,
    next_temporary: AtomicU64,
    waiting: Mutex<Waiting>,
    locks: Vec<Mutex<()>>,
    missing: Mutex<BTreeSet<BodyHash>>,
    lender: OnceLock<Box<dyn Lender>>,
}

/// Gets bodies that are not on this node from wherever they are.
pub trait Lender: Send + Sync {
    /// Stages a body here; `false` when nobody has it. Blocks on other nodes: never for an async worker.
    fn lend(&self, hash: &BodyHash) -> io::Result<bool>;
}

impl Bodies {
    /// Bodies of `disk`, whose directories ([`Self::directories`]) are there.
    pub(crate) fn new(disk: Arc<dyn Disk>) -> Self {
        let locks = (0..limits::BODY_LOCKS).map(|_| Mutex::new(())).collect();
        Bodies {
            disk,
            next_temporary: AtomicU64::new(0),
            waiting: Mutex::default(),
            locks,
            missing: Mutex::default(),
            lender: OnceLock::new(),
        }
    }

    /// The directories bodies need.
    pub(crate) fn directories() -> impl Iterator<Item = String> {
        let shelves = (0..=u8::MAX).map(|first| format!("bodies/{first:02x}"));
        [STAGING.to_owned(), "bodies".to_owned()].into_iter().chain(shelves)
    }

    /// Begins a body that arrives piece by piece.
    pub fn stage(self: &Arc<Self>) -> StagedBody {
        StagedBody::new(self.clone())
    }

    /// From now on bodies that are not here are asked of `lender`. Only the first one counts.
    pub fn borrow_from(&self, lender: Box<dyn Lender>) {
        // A second one would say the same.
        let _ = self.lender.set(lender);
    }

    /// Opens a body; `NotFound` when nobody has it. One from elsewhere stays here for a while as a staged file that nothing
    /// names. May block on another node.
    pub fn open_body(&self, hash: &BodyHash) -> io::Result<BodyReader> {
        match (self.open_here(hash), self.lender.get()) {
            (Err(error), Some(lender)) if error.kind() == io::ErrorKind::NotFound => {
                if lender.lend(hash)? {
                    self.open_here(hash)
                } else {
                    Err(error)
                }
            }
            (opened, _) => opened,
        }
    }

    /// As [`Self::open_body`], for bytes that leave this node; `InvalidData` when the file does not have the `size` of its row.
    pub fn open_whole(&self, hash: &BodyHash, size: u64) -> io::Result<BodyReader> {
        let body = self.open_body(hash)?;
        body.check_len(size).map(|()| body)
    }

    /// Opens a body; `NotFound` when it is not on this node.
    pub fn open_here(&self, hash: &BodyHash) -> io::Result<BodyReader> {
        // Rows of another node name what is just being put in its place here: half a file must not be read.
        let _whole = self.lock(hash);
        let path = if self.is_placed(hash)? { place(hash) } else { staged_path(hash) };
        BodyReader::new(self.disk.open(&path)?)
    }

    /// Whether a body is on this node, staged or in its place.
    pub fn contains(&self, hash: &BodyHash) -> io::Result<bool> {
        if self.waiting.lock().staged.contains_key(hash) {
            return Ok(true);
        }
        self.is_placed(hash)
    }

    /// Whether a body came from outside a log entry, or is still awaited: its place may hold nothing, or a remainder.
    pub(crate) fn is_staged_or_missing(&self, hash: &BodyHash) -> bool {
        let is_staged = self.waiting.lock().staged.contains_key(hash);
        is_staged || self.missing.lock().contains(hash)
    }

    /// Bodies that rows name and that are not on this node: to be fetched from a peer before they are served (I2).
    pub fn missing(&self) -> Vec<BodyHash> {
        self.missing.lock().iter().copied().collect()
    }

    pub(crate) fn add_missing(&self, hash: BodyHash) {
        self.missing.lock().insert(hash);
    }

    pub(crate) fn found(&self, hash: &BodyHash) {
        self.missing.lock().remove(hash);
    }

    fn lock(&self, hash: &BodyHash) -> Option<parking_lot::MutexGuard<'_, ()>> {
        let first = hash.0.first().copied().unwrap_or_default();
        self.locks.get(usize::from(first) % limits::BODY_LOCKS).map(Mutex::lock)
    }
}

fn shelf(hash: &BodyHash) -> String {
    format!("bodies/{:02x}", hash.0.first().copied().unwrap_or_default())
}

/// Where a body's file lies.
pub(crate) fn place(hash: &BodyHash) -> String {
    format!("{}/{}", shelf(hash), hash.to_hex())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::{RealDisk, ensure_directory};
    use std::sync::mpsc::channel;
    use std::time::Duration;

    #[test]
    fn a_file_that_is_truncated_before_or_after_it_is_opened_is_an_error() {
        let directory = tempfile::tempdir().unwrap();
        let disk = RealDisk::open(directory.path()).unwrap();
        let (path, open) = (directory.path().join("body"), || BodyReader::new(disk.open("body").unwrap()).unwrap());
        std::fs::write(&path, b"whole").unwrap();
        let reader = open();
        reader.check_len(5).unwrap();
        std::fs::write(&path, b"wh").unwrap();
        assert_eq!(reader.read_at(2, &mut [0; 3]).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
        assert_eq!(reader.read_at(5, &mut [0; 3]).unwrap(), 0);
        assert_eq!(open().check_len(5).unwrap_err().kind(), io::ErrorKind::InvalidData);
    }

    #[test]
    fn a_body_that_is_being_put_in_its_place_is_read_whole() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::open(directory.path()).unwrap());
        Bodies::directories().for_each(|made| ensure_directory(&*disk, &made).unwrap());
        let bodies = Arc::new(Bodies::new(disk.clone()));
        let mut body = bodies.stage();
        body.write(b"half").unwrap();
        let hash = body.finish().unwrap().hash;
        let (sender, read) = channel();
        std::thread::scope(|scope| {
            let placing = bodies.lock(&hash);
            let file = disk.create(&place(&hash)).unwrap();
            file.write_at(0, b"ha").unwrap();
            scope.spawn(|| sender.send(bodies.open_here(&hash).unwrap().len()).unwrap());
            // A reader that does not wait has answered long before this.
            let early = read.recv_timeout(Duration::from_millis(200));
            file.write_at(2, b"lf").unwrap();
            drop(placing);
            assert_eq!(early.or_else(|_| read.recv()), Ok(4));
        });
    }
}
