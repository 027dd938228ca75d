//! The bodies of messages on this node: one immutable file each, named by its hash, never written twice.
//!
//! A large body is staged while it arrives, made durable with the log record that names it, and linked to its place by
//! apply. The number of names of a file is its reference count; nothing here understands a body.
//!
//! `open` verifies bodies and `damage` repairs them;
//! `staged` takes them in, `staging` keeps them until they are in their place,
//! `placing` puts them there and takes them away, `copies` adds files for more names than one file can have.

mod beginnings;
mod blocks;
mod copies;
mod damage;
mod head;
mod hold;
mod open;
mod placing;
mod reader;
mod staged;
mod staging;

pub use copies::Linked;
pub(crate) use copies::copy_file;
pub use damage::SET_ASIDE;
pub use head::HEAD_BYTES;
pub use hold::BodyHold;
pub use open::{is_damage, is_unusable};
pub use placing::{Placed, Removal};
pub use reader::BodyReader;
pub use staged::StagedBody;

use crate::disk::Disk;
use crate::limits;
use bytes::Bytes;
use model::BodyHash;
use parking_lot::Mutex;
use staging::{STAGING, Waiting};
use std::collections::{BTreeSet, VecDeque};
use std::io;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, OnceLock, Weak};

/// All bodies of a node.
pub struct Bodies {
    disk: Arc<dyn Disk>,
    next_temporary: AtomicU64,
    waiting: Mutex<Waiting>,
    /// Held while a staged name is made or removed, and taken before `waiting`. Async workers take that one, so it is
    /// never held while the disk may hang.
    staged_files: Mutex<()>,
    locks: Vec<Mutex<()>>,
    missing: Mutex<BTreeSet<BodyHash>>,
    lender: OnceLock<Box<dyn Lender>>,
    block_hashes: Mutex<blocks::BlockHashCache>,
    /// The newest first.
    beginnings: Mutex<VecDeque<(BodyHash, Bytes)>>,
    suspects: Mutex<BTreeSet<BodyHash>>,
    repaired: AtomicU64,
    /// For readers that meet damage.
    this: Weak<Bodies>,
}

/// Gets bodies that are not on this node from wherever they are.
pub trait Lender: Send + Sync {
    /// Stages a body here; `false` when nobody has it. Blocks on other nodes: never for an async worker.
    fn lend(&self, hash: &BodyHash) -> io::Result<bool>;
}

impl Bodies {
    /// Bodies of `disk`, whose directories ([`Self::directories`]) are there.
    pub(crate) fn new(disk: Arc<dyn Disk>) -> Arc<Self> {
        let locks = (0..limits::BODY_LOCKS).map(|_| Mutex::new(())).collect();
        Arc::new_cyclic(|this| Bodies {
            disk,
            next_temporary: AtomicU64::new(0),
            waiting: Mutex::default(),
            staged_files: Mutex::default(),
            locks,
            missing: Mutex::default(),
            lender: OnceLock::new(),
            block_hashes: Mutex::default(),
            beginnings: Mutex::default(),
            suspects: Mutex::default(),
            repaired: AtomicU64::new(0),
            this: this.clone(),
        })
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

    /// Bodies that rows name and that have no sound file here: to be fetched before they are served (I2).
    pub fn missing(&self) -> Vec<BodyHash> {
        self.missing.lock().iter().copied().collect()
    }

    pub(crate) fn is_missing(&self, hash: &BodyHash) -> bool {
        self.missing.lock().contains(hash)
    }

    pub(crate) fn add_missing(&self, hash: BodyHash) {
        self.missing.lock().insert(hash);
    }

    /// Returns whether it was missing.
    pub(crate) fn found(&self, hash: &BodyHash) -> bool {
        self.missing.lock().remove(hash)
    }

    fn lock(&self, hash: &BodyHash) -> Option<parking_lot::MutexGuard<'_, ()>> {
        let first = hash.0.first().copied().unwrap_or_default();
        self.locks.get(usize::from(first) % limits::BODY_LOCKS).map(Mutex::lock)
    }
}

fn shelf(hash: &BodyHash) -> String {
    format!("bodies/{:02x}", hash.0.first().copied().unwrap_or_default())
}

/// Where a body's file lies, relative to the data directory.
pub fn place(hash: &BodyHash) -> String {
    format!("{}/{}", shelf(hash), hash.to_hex())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::{RealDisk, ensure_directory};
    use std::sync::mpsc::channel;
    use std::time::Duration;

    #[test]
    fn a_body_that_is_being_put_in_its_place_is_read_whole() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::open(directory.path()).unwrap());
        Bodies::directories().for_each(|made| ensure_directory(&*disk, &made).unwrap());
        let bodies = Bodies::new(disk.clone());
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
