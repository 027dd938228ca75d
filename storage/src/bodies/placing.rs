//! Bodies in their place: put there from staging or from the bytes at hand, mended after a crash, removed with their last
//! name. Who needs a body is not decided here.

use super::damage::set_aside_path;
use super::reader::hash_all;
use super::staging::{hash_of, staged_path};
use super::{Bodies, place, shelf};
use crate::disk;
use model::BodyHash;
use model::limits::INLINE_BODY_BYTES_MAX;
use std::io;

/// What became of a body's file in its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Placed {
    /// It is there.
    Yes,
    /// Its bytes are nowhere on this node.
    Missing,
}

/// What became of a body that lost a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Removal {
    /// A record that is not applied yet names it: look again later.
    Wanted,
    /// It has other names, or is gone.
    Unneeded,
    /// Its last name is removed, once the disk is synced.
    Removed,
}

impl Bodies {
    /// Puts a body's file in its place, from the bytes at hand or from staging. With `verify` a file that is there is
    /// read and one that a crash tore is written again.
    pub(crate) fn place(&self, hash: &BodyHash, inline: Option<&[u8]>, verify: bool) -> io::Result<Placed> {
        let _alone = self.lock(hash);
        let path = place(hash);
        let there = match (verify, inline) {
            (false, Some(bytes)) => return self.create(&path, bytes),
            (false, None) => self.is_placed(hash)?,
            (true, _) => self.is_whole(&path, hash)?,
        };
        faults::mark_if("body torn or lost by a crash", || verify && !there);
        let placed = self.place_from(hash, there, inline, verify)?;
        if verify && placed == Placed::Yes {
            self.mend_copies(hash)?;
        }
        Ok(placed)
    }

    /// Whether the whole body is in its place. A disk that fails to write a small body may also fail to remove the file.
    /// Such a remainder has no second name, so only a small file with one name is read.
    pub(crate) fn is_placed(&self, hash: &BodyHash) -> io::Result<bool> {
        let path = place(hash);
        match self.disk.stat(&path)? {
            None => Ok(false),
            Some(stat) if stat.links > 1 || stat.size > INLINE_BODY_BYTES_MAX as u64 => Ok(true),
            Some(_) => self.is_whole(&path, hash),
        }
    }

    fn place_from(&self, hash: &BodyHash, there: bool, inline: Option<&[u8]>, verify: bool) -> io::Result<Placed> {
        let path = place(hash);
        if there {
            self.mark_placed(hash);
            return Ok(Placed::Yes);
        }
        if let Some(bytes) = inline {
            return self.rewrite(&path, bytes);
        }
        if !(if verify {
            self.is_whole(&staged_path(hash), hash)?
        } else {
            self.disk.stat(&staged_path(hash))?.is_some()
        }) {
            return Ok(Placed::Missing);
        }
        disk::ensure_unlinked(&*self.disk, &path)?;
        self.disk.link(&staged_path(hash), &path)?;
        self.mark_placed(hash);
        Ok(Placed::Yes)
    }

    /// After a crash: as [`Self::restore`] where a file is there. A body that nothing needs yet is not made.
    pub(crate) fn mend(&self, hash: &BodyHash, inline: Option<&[u8]>) -> io::Result<()> {
        if self.disk.stat(&place(hash))?.is_some() {
            faults::mark("body of an unapplied entry verified");
            self.restore(hash, inline)?;
        }
        Ok(())
    }

    /// After a crash: makes a body that may be torn or lost whole, from the bytes at hand or from staging, and removes it when
    /// its bytes are nowhere. Returns whether its file was made anew.
    pub(crate) fn restore(&self, hash: &BodyHash, inline: Option<&[u8]>) -> io::Result<bool> {
        let path = place(hash);
        let is_new = self.disk.stat(&path)?.is_none();
        match self.place(hash, inline, true)? {
            Placed::Yes => Ok(is_new),
            Placed::Missing => disk::ensure_unlinked(&*self.disk, &path).map(|()| false),
        }
    }

    fn mark_placed(&self, hash: &BodyHash) {
        if let Some(staged) = self.waiting.lock().staged.get_mut(hash) {
            staged.settle();
        }
    }

    fn create(&self, path: &str, bytes: &[u8]) -> io::Result<Placed> {
        match self.disk.create(path) {
            Ok(file) => match file.write_at(0, bytes) {
                Ok(()) => Ok(Placed::Yes),
                Err(error) => {
                    // The next try starts over. If this fails too, `is_placed` rejects the remainder.
                    let _ = self.disk.unlink(path);
                    Err(error)
                }
            },
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                // Almost always the same body again. Comparing costs less than trusting what a crash may have left.
                if self.holds(path, bytes)? { Ok(Placed::Yes) } else { self.rewrite(path, bytes) }
            }
            Err(error) => Err(error),
        }
    }

    fn holds(&self, path: &str, bytes: &[u8]) -> io::Result<bool> {
        Ok(disk::read_small(&*self.disk, path, bytes.len() + 1)?.is_some_and(|found| found == bytes))
    }

    /// Writes over a torn file without changing its inode: its other names are mended with it.
    fn rewrite(&self, path: &str, bytes: &[u8]) -> io::Result<Placed> {
        match self.disk.open_write(path) {
            Ok(file) => {
                file.set_len(0)?;
                file.write_at(0, bytes)?;
                Ok(Placed::Yes)
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => self.create(path, bytes),
            Err(error) => Err(error),
        }
    }

    pub(super) fn is_whole(&self, path: &str, hash: &BodyHash) -> io::Result<bool> {
        let file = match self.disk.open(path) {
            Ok(file) => file,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
            Err(error) => return Err(error),
        };
        Ok(hash_all(|offset, into| file.read_at(offset, into))? == *hash)
    }

    /// The placed bodies whose hash begins with `first`, ascending.
    pub(crate) fn on_shelf(&self, first: u8) -> io::Result<Vec<BodyHash>> {
        let mut names = self.disk.list(&shelf(&BodyHash([first; 32])))?;
        names.sort();
        Ok(names.iter().filter_map(|name| hash_of(name)).collect())
    }

    /// Removes a body that has no other name and that nothing waits for. The caller sees to it that no apply runs.
    pub(crate) fn remove_unreferenced(&self, hash: &BodyHash) -> io::Result<Removal> {
        self.remove_unless(hash, || Ok(None))
    }

    /// As [`Self::remove_unreferenced`], unless `keeps` has another outcome. That sees the rows which were written
    /// under a [`super::BodyHold`], so apply may run if it takes one.
    pub(crate) fn remove_unless(
        &self,
        hash: &BodyHash,
        keeps: impl FnOnce() -> io::Result<Option<Removal>>,
    ) -> io::Result<Removal> {
        // Before anything is looked at: see `hold`.
        let _alone = self.lock(hash);
        {
            // A staged name that is being removed still counts as a link.
            let _files = self.staged_files.lock();
            let waiting = self.waiting.lock();
            if waiting.names.contains_key(hash) || waiting.staged.contains_key(hash) {
                return Ok(Removal::Wanted);
            }
        }
        if let Some(kept) = keeps()? {
            return Ok(kept);
        }
        let mut files = self.copies(hash)?;
        // The last copy first: those that are left have no gap, and the body is read while one is named.
        files.reverse();
        files.push(place(hash));
        for file in &files {
            if self.disk.stat(file)?.is_some_and(|stat| stat.links > 1) {
                return Ok(Removal::Unneeded);
            }
        }
        if let ([only], None) = (files.as_slice(), self.disk.stat(&place(hash))?) {
            debug_assert_eq!(*only, place(hash));
            return Ok(Removal::Unneeded);
        }
        // Deleted mail must not live on as a damaged copy.
        disk::ensure_unlinked(&*self.disk, &set_aside_path(hash))?;
        files.iter().try_for_each(|file| disk::ensure_unlinked(&*self.disk, file))?;
        Ok(Removal::Removed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::{Errno, Failure, FlawedDisk, RealDisk, ensure_directory};
    use std::sync::Arc;

    #[test]
    fn the_remainder_of_a_failed_write_is_not_the_body() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Arc::new(FlawedDisk::new(Arc::new(RealDisk::open(directory.path()).unwrap())));
        Bodies::directories().for_each(|made| ensure_directory(&*disk, &made).unwrap());
        let stage = |bodies: &Arc<Bodies>| {
            let mut staged = bodies.stage();
            staged.write(b"text").unwrap();
            staged
        };
        let bodies = Bodies::new(disk.clone());
        let hash = stage(&bodies).finish().unwrap().hash;
        let first = disk.operations() + 1;
        disk.fail(Failure { errno: Errno::ROFS, first, count: u64::MAX, under: String::new(), changes_only: true });
        bodies.place(&hash, Some(b"text"), false).unwrap_err();
        disk.heal();
        assert_eq!(std::fs::read(directory.path().join(place(&hash))).unwrap(), b"");

        let bodies = Bodies::new(disk);
        assert!(!bodies.contains(&hash).unwrap());
        assert_eq!(bodies.open_here(&hash).err().map(|error| error.kind()), Some(io::ErrorKind::NotFound));
        assert_eq!(bodies.make_durable(&[hash]).unwrap(), [hash]);
        assert_eq!(bodies.place(&hash, None, false).unwrap(), Placed::Missing);

        stage(&bodies).finish_as_file().unwrap();
        assert_eq!(bodies.open_here(&hash).unwrap().len(), 4);
        assert_eq!(bodies.place(&hash, None, false).unwrap(), Placed::Yes);
        assert_eq!(std::fs::read(directory.path().join(place(&hash))).unwrap(), b"text");
    }
}
