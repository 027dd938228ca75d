//! Second files of a body that has as many names as its file system allows (EMLINK): `<hash>.1`, `<hash>.2` and so on beside
//! its place. They carry names only; a body is read from its place.

use super::staging::STAGING;
use super::{Bodies, place};
use crate::disk::{self, DiskFile};
use crate::limits::{BODY_COPIES_MAX, COPY_PIECE_BYTES};
use model::BodyHash;
use std::io;

/// How a body got a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Linked {
    /// By a file that was there.
    ToPresent,
    /// By a copy that was made for it and is not durable yet.
    ToNewCopy,
}

impl Bodies {
    /// Gives a body another name. An existing name of another file is replaced; `NotFound` when a directory is missing.
    pub(crate) fn link(&self, hash: &BodyHash, to: &str) -> io::Result<Linked> {
        for number in 0..=BODY_COPIES_MAX {
            let from = file(hash, number);
            let mut made = Linked::ToPresent;
            if number > 0 && self.disk.stat(&from)?.is_none() {
                self.make_copy(hash, &from)?;
                made = Linked::ToNewCopy;
            }
            match self.link_file(hash, &from, to) {
                // A new file has room: then it is not the number of its names.
                Err(error) if error.kind() == io::ErrorKind::TooManyLinks && made == Linked::ToPresent => {}
                linked => return linked.map(|()| made),
            }
        }
        Err(io::Error::new(io::ErrorKind::TooManyLinks, "too many hard links to a body"))
    }

    fn link_file(&self, hash: &BodyHash, from: &str, to: &str) -> io::Result<()> {
        match self.disk.link(from, to) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                if self.is_name_of(hash, to)? {
                    return Ok(());
                }
                disk::ensure_unlinked(&*self.disk, to)?;
                self.disk.link(from, to)
            }
            other => other,
        }
    }

    pub(crate) fn is_name_of(&self, hash: &BodyHash, path: &str) -> io::Result<bool> {
        let inode = self.disk.stat(path)?.map(|stat| stat.inode);
        if self.disk.stat(&place(hash))?.map(|stat| stat.inode) == inode {
            return Ok(true);
        }
        for copy in self.copies(hash)? {
            if self.disk.stat(&copy)?.map(|stat| stat.inode) == inode {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The copies of a body, without gaps.
    pub(super) fn copies(&self, hash: &BodyHash) -> io::Result<Vec<String>> {
        let mut found = Vec::new();
        for number in 1..=BODY_COPIES_MAX {
            let copy = file(hash, number);
            if self.disk.stat(&copy)?.is_none() {
                break;
            }
            found.push(copy);
        }
        Ok(found)
    }

    /// Appears whole under its name, so that nothing links to half of it.
    fn make_copy(&self, hash: &BodyHash, copy: &str) -> io::Result<()> {
        let _alone = self.lock(hash);
        if self.disk.stat(copy)?.is_some() {
            return Ok(());
        }
        let temporary = format!("{STAGING}/copy-{}", hash.to_hex());
        disk::ensure_unlinked(&*self.disk, &temporary)?;
        let made = self.disk.create(&temporary).and_then(|into| self.pour(hash, &*into));
        made.and_then(|()| self.disk.rename(&temporary, copy)).inspect_err(|_| {
            // A start removes what is left.
            let _ = self.disk.unlink(&temporary);
        })
    }

    fn pour(&self, hash: &BodyHash, into: &dyn DiskFile) -> io::Result<()> {
        copy_file(&*self.disk.open(&place(hash))?, into).map(drop)
    }

    /// Makes copies that a crash tore whole again, without changing their inodes: their names are repaired with them.
    pub(super) fn mend_copies(&self, hash: &BodyHash) -> io::Result<()> {
        for copy in self.copies(hash)? {
            if !self.is_whole(&copy, hash)? {
                let file = self.disk.open_write(&copy)?;
                file.set_len(0)?;
                self.pour(hash, &*file)?;
            }
        }
        Ok(())
    }
}

fn file(hash: &BodyHash, number: u32) -> String {
    if number == 0 { place(hash) } else { format!("{}.{number}", place(hash)) }
}

/// Writes all of `from` over the start of `into`, and returns its length.
pub(crate) fn copy_file(from: &dyn DiskFile, into: &dyn DiskFile) -> io::Result<u64> {
    let mut piece = vec![0; COPY_PIECE_BYTES];
    let mut offset = 0;
    loop {
        match from.read_at(offset, &mut piece)? {
            0 => return Ok(offset),
            read => {
                into.write_at(offset, piece.get(..read).unwrap_or_default())?;
                offset += read as u64;
            }
        }
    }
}
