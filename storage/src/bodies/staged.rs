//! A body that is arriving: hashed on the way, in memory while it is small, then in a file.

use super::Bodies;
use super::head::{HEAD_BYTES, Hashing, Tail};
use crate::disk::{self, DiskFile};
use crate::limits::BEGINNING_BYTES;
use bytes::Bytes;
use model::limits::INLINE_BODY_BYTES_MAX;
use model::{BodyHash, BodyRef};
use std::io;
use std::sync::Arc;

/// A body that is arriving. Dropped unfinished it leaves nothing. Blocks on the disk: not for an async worker.
pub struct StagedBody {
    bodies: Arc<Bodies>,
    hashing: Hashing,
    size: u64,
    memory: Vec<u8>,
    /// The first bytes, once the body has outgrown `memory`.
    beginning: Vec<u8>,
    file: Option<(String, Box<dyn DiskFile>)>,
}

impl StagedBody {
    pub(super) fn new(bodies: Arc<Bodies>) -> Self {
        StagedBody {
            bodies,
            hashing: Hashing::Whole(Box::default()),
            size: 0,
            memory: Vec::new(),
            beginning: Vec::new(),
            file: None,
        }
    }

    /// Adds bytes at the end.
    pub fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.hashing.update(bytes);
        if self.file.is_none() && self.memory.len() + bytes.len() <= INLINE_BODY_BYTES_MAX {
            self.memory.extend_from_slice(bytes);
        } else {
            if self.file.is_none() {
                for part in [self.memory.as_slice(), bytes] {
                    self.beginning
                        .extend_from_slice(part.get(..BEGINNING_BYTES - self.beginning.len()).unwrap_or(part));
                }
            }
            let offset = self.size;
            self.file()?.write_at(offset, bytes)?;
        }
        self.size += bytes.len() as u64;
        Ok(())
    }

    /// Keeps the first [`HEAD_BYTES`] bytes free, to be filled in by [`Self::set_head`] when the rest is known. To be called first.
    pub fn reserve_head(&mut self) {
        debug_assert_eq!(self.size, 0, "the head comes first");
        let empty = [b' '; HEAD_BYTES];
        self.hashing = Hashing::BehindHead(Box::new(Tail::new()), Box::new(empty));
        self.memory.extend_from_slice(&empty);
        self.size = HEAD_BYTES as u64;
    }

    /// Fills in what was reserved.
    pub fn set_head(&mut self, head: &[u8; HEAD_BYTES]) -> io::Result<()> {
        let Hashing::BehindHead(_, kept) = &mut self.hashing else {
            return Err(io::Error::other("the staged body has no reserved header block"));
        };
        **kept = *head;
        if let Some(start) = self.beginning.first_chunk_mut() {
            *start = *head;
        }
        match (&self.file, self.memory.get_mut(..HEAD_BYTES)) {
            (Some((_, file)), _) => file.write_at(0, head),
            (None, Some(start)) => {
                start.copy_from_slice(head);
                Ok(())
            }
            (None, None) => Err(io::Error::other("the header block of the staged body is missing")),
        }
    }

    /// All bytes so far while they are in memory; nothing once they are in a file.
    pub fn in_memory(&self) -> &[u8] {
        &self.memory
    }

    /// Reads bytes of a body that is in a file; 0 at the end.
    pub fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        self.file.as_ref().map_or(Ok(0), |(_, file)| file.read_at(offset, into))
    }

    /// Bytes so far.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Ends the body. A small one is returned inline and leaves no file; a large one lies staged under its hash until a
    /// log record names it, or is swept as an orphan an hour later.
    pub fn finish(mut self) -> io::Result<BodyRef> {
        let hash = BodyHash(self.hashing.finish());
        let inline = self.file.is_none().then(|| Bytes::from(std::mem::take(&mut self.memory)));
        if inline.is_none() {
            self.name(hash)?;
        }
        Ok(BodyRef { hash, size: self.size, inline })
    }

    /// Ends the body as a file whatever its size: for a body that a snapshot needs.
    pub fn finish_as_file(mut self) -> io::Result<BodyHash> {
        let hash = BodyHash(self.hashing.finish());
        self.file()?;
        self.name(hash)?;
        self.bodies.cache_beginning(hash, std::mem::take(&mut self.beginning).into());
        Ok(hash)
    }

    /// Ends the body as a file when it is the one named `hash`; says whether it was. Nothing stays of another.
    pub fn finish_as(mut self, hash: BodyHash) -> io::Result<bool> {
        if BodyHash(self.hashing.finish()) != hash {
            return Ok(false);
        }
        self.file()?;
        self.name(hash)?;
        Ok(true)
    }

    /// Ends the body in its final place, without a log record and unsynced: for a restore.
    pub fn finish_in_place(mut self) -> io::Result<()> {
        let hash = BodyHash(self.hashing.finish());
        match self.file.take() {
            Some((path, _)) => self.bodies.disk.rename(&path, &super::place(&hash)),
            None => self.bodies.place(&hash, Some(&self.memory), false).map(drop),
        }
    }

    /// The file, made and filled with what is in memory when there is none yet.
    fn file(&mut self) -> io::Result<&dyn DiskFile> {
        if self.file.is_none() {
            let path = self.bodies.temporary_path();
            let file = self.bodies.disk.create(&path)?;
            let memory = std::mem::take(&mut self.memory);
            let written = file.write_at(0, &memory);
            self.file = Some((path, file));
            written?;
        }
        match &self.file {
            Some((_, file)) => Ok(file.as_ref()),
            None => Err(io::Error::other("a staged body has no file")),
        }
    }

    fn name(&mut self, hash: BodyHash) -> io::Result<()> {
        if let Some((path, _)) = &self.file {
            self.bodies.staged(path, hash)?;
        }
        self.file = None;
        Ok(())
    }
}

impl Drop for StagedBody {
    fn drop(&mut self) {
        if let Some((path, _)) = self.file.take()
            && let Err(error) = disk::ensure_unlinked(&*self.bodies.disk, &path)
        {
            tracing::warn!(path, %error, "failed to remove an incomplete body; it will be removed at the next start");
        }
    }
}
