//! Writes bodies into packs and reads them back, a pack at a time.

use super::objects::{Kind, Location, Name, PACK_BYTES, Upload};
use super::repository::GroupObjects;
use crate::backup::error::{BackupError, Result};
use crate::limits::backup::{CACHED_PACKS_MAX, PIECE_BYTES};
use cluster::Bodies;
use model::BodyRef;
use std::collections::VecDeque;

/// The packs of one upload.
pub struct PackWriter<'a> {
    objects: &'a GroupObjects,
    upload: Upload,
    stored: u64,
    pack: Vec<u8>,
}

impl<'a> PackWriter<'a> {
    pub fn new(objects: &'a GroupObjects, upload: Upload) -> Self {
        PackWriter { objects, upload, stored: 0, pack: Vec::new() }
    }

    /// The bytes added so far.
    pub fn offset(&self) -> u64 {
        self.stored * PACK_BYTES + self.pack.len() as u64
    }

    /// Adds a body; `None` when no sound copy of it can be read.
    pub fn add(&mut self, bodies: &Bodies, body: &BodyRef) -> Result<Option<Location>> {
        let location = Location { hash: body.hash, size: body.size, upload: self.upload, offset: self.offset() };
        if let Some(bytes) = &body.inline {
            return self.write(bytes).map(|()| Some(location));
        }
        let Ok(reader) = bodies.open_whole(&body.hash, body.size) else { return Ok(None) };
        let mut piece = vec![0; PIECE_BYTES.min(body.size as usize)];
        while self.offset() < location.offset + body.size {
            let Ok(count @ 1..) = reader.read_at(self.offset() - location.offset, &mut piece) else { return Ok(None) };
            self.write(&piece[..count])?;
        }
        Ok(Some(location))
    }

    fn write(&mut self, mut bytes: &[u8]) -> Result<()> {
        while !bytes.is_empty() {
            let room = PACK_BYTES as usize - self.pack.len();
            let (fits, rest) = bytes.split_at(bytes.len().min(room));
            self.pack.reserve_exact(room);
            self.pack.extend_from_slice(fits);
            bytes = rest;
            if fits.len() == room {
                self.store()?;
            }
        }
        Ok(())
    }

    fn store(&mut self) -> Result<()> {
        self.objects.put_bytes(Kind::Pack, self.upload.name(self.stored), &self.pack)?;
        self.stored += 1;
        self.pack.clear();
        Ok(())
    }

    pub fn finish(mut self) -> Result<()> {
        if self.pack.is_empty() { Ok(()) } else { self.store() }
    }
}

/// Reads the bodies of one group.
pub struct PackReader {
    objects: GroupObjects,
    /// The most recently used first. A damaged pack is not requested again for each of its bodies.
    cache: VecDeque<(Name, Result<Vec<u8>>)>,
}

impl PackReader {
    pub fn new(objects: &GroupObjects) -> Self {
        PackReader { objects: objects.clone(), cache: VecDeque::new() }
    }

    /// Passes the body to `write` in pieces. After an error they must be discarded.
    pub fn read(&mut self, location: Location, mut write: impl FnMut(&[u8]) -> Result<()>) -> Result<()> {
        let mut hasher = blake3::Hasher::new();
        for (name, range) in location.extents() {
            let extent = self.pack(name)?.get(range).unwrap_or_default();
            hasher.update(extent);
            extent.chunks(PIECE_BYTES).try_for_each(&mut write)?;
        }
        if *hasher.finalize().as_bytes() != location.hash.0 {
            return Err(BackupError::Damaged(format!("the body {:?} in the backup is damaged", location.hash)));
        }
        Ok(())
    }

    fn pack(&mut self, name: Name) -> Result<&[u8]> {
        let cached = self.cache.iter().position(|(cached, _)| *cached == name).and_then(|at| self.cache.remove(at));
        self.cache.truncate(CACHED_PACKS_MAX - 1);
        self.cache.push_front(cached.unwrap_or_else(|| (name, self.objects.get_bytes(Kind::Pack, name))));
        self.cache[0].1.as_deref().map_err(Clone::clone)
    }
}
