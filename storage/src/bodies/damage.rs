//! Damaged body files. Whenever a body is staged, from a peer, a backup or a new delivery, a damaged file of it is
//! overwritten. The inode stays, so its Maildir names are repaired with it and its link count stays true.
//!
//! Without a sound copy a damaged file is never changed or removed: most of the message is usually still in it.

use super::copies::copy_file;
use super::staging::staged_path;
use super::{Bodies, Placed, is_damage, place, shelf};
use crate::disk::{self, DiskFile};
use crate::limits::{COPY_PIECE_BYTES, SET_ASIDE_FILES_MAX, SUSPECT_BODIES_MAX};
use model::BodyHash;
use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

/// The directory for damaged data that was replaced.
pub const SET_ASIDE: &str = "set-aside";

/// What one bad sector makes unreadable.
const BLOCK_BYTES: usize = 4096;

impl Bodies {
    /// Takes the bodies that readers found damaged or absent since the last call. Rows here may not name them.
    pub fn take_suspects(&self) -> BTreeSet<BodyHash> {
        std::mem::take(&mut self.suspects.lock())
    }

    /// Damaged or missing files that were restored since the start.
    pub fn repaired(&self) -> u64 {
        self.repaired.load(Relaxed)
    }

    /// Returns whether it was added.
    pub(crate) fn suspect(&self, hash: BodyHash) -> bool {
        let mut suspects = self.suspects.lock();
        suspects.len() < SUSPECT_BODIES_MAX && suspects.insert(hash)
    }

    pub(super) fn report_damage(&self, hash: &BodyHash, error: &io::Error) {
        self.forget_verification(hash);
        let is_known = self.missing.lock().contains(hash);
        if !is_known && self.suspect(*hash) {
            tracing::warn!(body = %hash.to_hex(), %error, "damaged message body found");
        }
    }

    /// Overwrites the damaged files of a body with the file `sound`, whose hash was computed while it was written.
    pub(super) fn overwrite_damaged(&self, sound: &str, hash: &BodyHash) -> io::Result<()> {
        let is_staged = self.waiting.lock().staged.contains_key(hash);
        let paths = [self.is_placed(hash)?.then(|| place(hash)), is_staged.then(|| staged_path(hash))];
        for path in paths.into_iter().flatten().filter(|path| !self.is_sound(path, hash)) {
            let _alone = self.lock(hash);
            // Another reader may have been faster.
            if self.is_sound(&path, hash) {
                continue;
            }
            let file = match self.disk.open_write(&path) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                file => file?,
            };
            if let Err(error) = self.set_aside(&path, hash) {
                tracing::warn!(body = %hash.to_hex(), %error, "failed to keep a copy of a damaged message body");
            }
            file.set_len(copy_file(&*self.disk.open(sound)?, &*file)?)?;
            // A staged name may be swept at any time, so it cannot be synced by name.
            if path == place(hash) { self.disk.sync_file(&path) } else { self.disk.sync_all() }?;
            self.count_repair(hash);
            // Its names may be links of another file.
            self.suspect(*hash);
        }
        Ok(())
    }

    fn set_aside(&self, path: &str, hash: &BodyHash) -> io::Result<()> {
        disk::ensure_directory(&*self.disk, SET_ASIDE)?;
        disk::ensure_unlinked(&*self.disk, &set_aside_path(hash))?;
        if self.disk.list(SET_ASIDE)?.len() < SET_ASIDE_FILES_MAX {
            copy_file(&*self.disk.open(path)?, &*self.disk.create(&set_aside_path(hash))?)?;
        }
        Ok(())
    }

    /// Copies what can be read of a damaged file to where it outlasts its replica. Returns that path.
    pub fn keep_remains(&self, hash: &BodyHash) -> io::Result<Option<String>> {
        let directory = format!("{SET_ASIDE}/damaged");
        let path = format!("{directory}/{}", hash.to_hex());
        // On a failing disk, an earlier attempt may have read more.
        if self.disk.stat(&path)?.is_some() {
            return Ok(Some(path));
        }
        let source =
            self.disk.open(&place(hash)).and_then(|file| Ok(self.disk.stat(&place(hash))?.map(|stat| (file, stat))));
        let Some((file, stat)) = source.or_else(|error| if is_damage(&error) { Ok(None) } else { Err(error) })? else {
            return Ok(None);
        };
        let unfinished = format!("{path}.new");
        disk::ensure_directory(&*self.disk, &directory)?;
        disk::ensure_unlinked(&*self.disk, &unfinished)?;
        let (copy, mut block) = (self.disk.create(&unfinished)?, [0; BLOCK_BYTES]);
        for at in (0..stat.size).step_by(BLOCK_BYTES) {
            let read =
                file.read_at(at, &mut block).or_else(|error| if is_damage(&error) { Ok(0) } else { Err(error) })?;
            copy.write_at(at, block.get(..read).unwrap_or_default())?;
        }
        self.disk.sync_all()?;
        self.disk.rename(&unfinished, &path)?;
        self.disk.sync_all().map(|()| Some(path))
    }

    /// Puts a staged body in its place, unless a sound file is there. `NotFound` when there is neither.
    pub(crate) fn reinstate(&self, hash: &BodyHash) -> io::Result<()> {
        let was_placed = self.is_placed(hash)?;
        disk::ensure_directory(&*self.disk, &shelf(hash))?;
        if self.place(hash, None, true)? == Placed::Missing {
            return Err(io::Error::new(io::ErrorKind::NotFound, "the body is still missing"));
        }
        if !was_placed {
            self.count_repair(hash);
        }
        Ok(())
    }

    fn count_repair(&self, hash: &BodyHash) {
        self.repaired.fetch_add(1, Relaxed);
        tracing::warn!(body = %hash.to_hex(), "damaged or missing message body restored from a sound copy");
    }

    /// Reads a body's file in its place, and its copies. Its length when all are sound.
    pub(crate) fn scrub(&self, hash: &BodyHash) -> Option<u64> {
        let size = self.disk.stat(&place(hash)).ok()??.size;
        self.copies(hash).ok()?.iter().chain([&place(hash)]).all(|path| self.is_sound(path, hash)).then_some(size)
    }

    /// Moves a body to its place from the same path below `directory`, if a sound file is there. Unsynced: for a
    /// restore.
    pub fn take_from(&self, directory: &str, hash: &BodyHash) -> io::Result<bool> {
        let path = format!("{directory}/{}", place(hash));
        if !self.is_sound(&path, hash) {
            return Ok(false);
        }
        self.disk.rename(&path, &place(hash)).map(|()| true)
    }

    /// Stages any file of the data directory, if it is the body `hash`.
    pub(crate) fn stage_file(self: &Arc<Self>, path: &str, hash: BodyHash) -> io::Result<bool> {
        if self.is_sound(path, &hash) { self.stage_copy(&*self.disk.open(path)?, hash) } else { Ok(false) }
    }

    /// Stages a body of another data directory, if it is sound there.
    pub fn stage_from(self: &Arc<Self>, other: &Bodies, hash: BodyHash) -> io::Result<bool> {
        self.stage_copy(&*other.disk.open(&place(&hash))?, hash)
    }

    fn stage_copy(self: &Arc<Self>, file: &dyn DiskFile, hash: BodyHash) -> io::Result<bool> {
        let (mut staged, mut piece) = (self.stage(), vec![0; COPY_PIECE_BYTES]);
        loop {
            match file.read_at(staged.size(), &mut piece)? {
                0 => return staged.finish_as(hash),
                read => staged.write(piece.get(..read).unwrap_or_default())?,
            }
        }
    }

    pub(crate) fn is_sound(&self, path: &str, hash: &BodyHash) -> bool {
        self.is_whole(path, hash).unwrap_or(false)
    }
}

pub(super) fn set_aside_path(hash: &BodyHash) -> String {
    format!("{SET_ASIDE}/{}", hash.to_hex())
}
