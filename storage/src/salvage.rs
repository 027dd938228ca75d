//! What a replaced replica alone had, kept in files until it is back in the cluster (I19). Everything here blocks.
//!
//! Each replacement has a directory with one numbered record for each [`Lost`] item. A message is beside its record as
//! `NUMBER.eml`: a copy, since a link would count as a reference to the body. Events and contacts count as messages.

use crate::bodies::{SET_ASIDE, copy_file, is_damage};
use crate::disk::{Disk, DiskFile, ensure_directory, ensure_tree_removed, ensure_unlinked, read_small};
use crate::state::{Core, held, io_error};
use crate::store::Store;
use model::salvage::{Comparison, Lost};
use model::{BodyHash, ReadError, codec};
use std::io;

const UNFINISHED: &str = ".new";
/// The name of batches from other data directories.
const ADOPTED: &str = "adopted";
const MESSAGE: &str = ".eml";

fn root() -> String {
    format!("{SET_ASIDE}/salvage")
}

/// Where the rows and bodies of the loser are.
#[derive(Clone, Copy)]
enum Loser<'a> {
    /// A replica of this node.
    Replica(&'a Core),
    /// Another data directory. Its nodes do not return, and nothing repairs its bodies.
    Elsewhere(&'a Core),
}

impl<'a> Loser<'a> {
    fn core(self) -> &'a Core {
        let (Loser::Replica(core) | Loser::Elsewhere(core)) = self;
        core
    }

    /// Whether a witness has released the body. Its full replicas had it then, and salvage it if they lose too.
    fn has_released(self, hash: &BodyHash) -> io::Result<bool> {
        let core = self.core();
        Ok(core.is_witness() && !held::is_held(core, hash)? && core.bodies.scrub(hash).is_none())
    }

    fn add_to(self, batch: &mut Batch<'_>, lost: &Lost) -> io::Result<()> {
        let file = lost.body().filter(|body| body.inline.is_none()).map(|body| body.hash);
        let _hold = self.core().bodies.hold(file.as_slice());
        match file {
            Some(hash) if self.has_released(&hash)? => {
                tracing::warn!(body = %hash.to_hex(), "a released message is left to the salvage of a full node");
                Ok(())
            }
            _ => batch.add(lost, |hash, file| self.copy_body(hash, file)),
        }
    }

    fn copy_body(self, hash: &BodyHash, into: &dyn DiskFile) -> io::Result<()> {
        let bodies = &*self.core().bodies;
        let copy = || copy_file(&*bodies.open_unverified(hash)?, into).map(drop);
        if bodies.scrub(hash).is_some() {
            return copy();
        }
        // A witness never records that a repair has failed.
        if matches!(self, Loser::Replica(core) if !core.is_witness()) && !bodies.is_missing(hash) {
            bodies.suspect(*hash);
            return Err(io::Error::other("a damaged message is repaired first"));
        }
        unless_damaged(copy())
    }
}

/// Ignores the failure to read a message: what was copied of it stays set aside, and is reported.
pub(crate) fn unless_damaged(copied: io::Result<()>) -> io::Result<()> {
    copied.or_else(|error| if is_damage(&error) { Ok(()) } else { Err(error) })
}

/// Records that appear together, or not at all.
struct Batch<'a> {
    disk: &'a dyn Disk,
    prefix: String,
    records: u64,
    messages: u64,
}

impl<'a> Batch<'a> {
    /// Durably writes what `fill` adds. Returns the number of messages, if there was anything.
    fn write(
        disk: &'a dyn Disk,
        name: &str,
        fill: impl FnOnce(&mut Self) -> io::Result<()>,
    ) -> io::Result<Option<u64>> {
        let mut batch = Batch { disk, prefix: format!("{}/{name}", root()), records: 0, messages: 0 };
        let unfinished = format!("{}{UNFINISHED}", batch.prefix);
        ensure_tree_removed(disk, &unfinished)?;
        ensure_directory(disk, &unfinished)?;
        let written = fill(&mut batch);
        if written.is_err() || batch.records == 0 {
            ensure_tree_removed(disk, &unfinished)?;
            return written.map(|()| None);
        }
        let mut number = 1_u64;
        while disk.stat(&format!("{}-{number}", batch.prefix))?.is_some() {
            number += 1;
        }
        disk.sync_all()?;
        disk.rename(&unfinished, &format!("{}-{number}", batch.prefix))?;
        disk.sync_all().map(|()| Some(batch.messages))
    }

    /// `copy` writes a message that is not inline.
    fn add(&mut self, lost: &Lost, copy: impl FnOnce(&BodyHash, &dyn DiskFile) -> io::Result<()>) -> io::Result<()> {
        self.records += 1;
        let path = format!("{}{UNFINISHED}/{:010}", self.prefix, self.records);
        if lost.is_content() {
            self.messages += 1;
            let file = self.disk.create(&format!("{path}{MESSAGE}"))?;
            match lost.body().map(|body| (&body.inline, &body.hash)) {
                Some((Some(bytes), _)) => file.write_at(0, bytes)?,
                Some((None, hash)) => copy(hash, &*file)?,
                None => file.write_at(0, lost.card().unwrap_or_default())?,
            }
        }
        self.disk.create(&path)?.write_at(0, &codec::encode(lost))
    }
}

/// Sets aside all that only the loser has, as one [`Batch`].
fn set_aside(disk: &dyn Disk, loser: Loser<'_>, comparison: &Comparison<'_>) -> io::Result<Option<u64>> {
    Batch::write(disk, &format!("{:02}", comparison.group.0), |batch| {
        let found = comparison.lost(&mut |lost| match (loser, &lost) {
            (Loser::Elsewhere(_), Lost::Placement(_)) => Ok(()),
            _ => loser.add_to(batch, &lost).map_err(|error| ReadError(error.to_string())),
        });
        found.map_err(io_error)
    })
}

/// The record of a [`Lost`] item.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Record {
    path: String,
    /// Whether a message is beside it.
    pub is_message: bool,
}

impl crate::Install {
    /// See [`Comparison::has_lost_operation`].
    pub fn has_lost_operation(&self) -> io::Result<bool> {
        self.compare(None, |_, comparison| comparison.has_lost_operation().map_err(io_error))
    }

    /// Sets aside what the group has now and this snapshot lacks. Returns whether there was anything.
    pub fn set_aside_lost(&self, fork: Option<u64>) -> io::Result<bool> {
        self.compare(fork, |core, comparison| Ok(set_aside(&*core.disk, Loser::Replica(core), comparison)?.is_some()))
    }
}

impl Store {
    /// Sets aside here what the loser, whose bodies are in `other`, alone has. Returns the number of messages.
    pub fn set_aside_from(&self, other: &Store, comparison: &Comparison<'_>) -> io::Result<u64> {
        Ok(set_aside(&*self.disk(), Loser::Elsewhere(other.core()), comparison)?.unwrap_or(0))
    }

    /// Copies what is still set aside in another data directory. Returns the number of messages that are to return.
    pub fn adopt_set_aside(&self, other: &Store) -> io::Result<u64> {
        self.adopt_truncated(other)?;
        // Sorts after the groups, whose directory says which accounts these are.
        let messages = Batch::write(&*self.disk(), ADOPTED, |batch| {
            for record in other.salvage_records()? {
                let message = || other.disk().open(&format!("{}{MESSAGE}", record.path));
                let copy = |_: &BodyHash, file: &dyn DiskFile| {
                    unless_damaged(message().and_then(|message| copy_file(&*message, file).map(drop)))
                };
                match record.read(other) {
                    Ok(Lost::Placement(_)) => {}
                    Ok(lost) if lost.is_content() && !record.is_message => {}
                    Ok(lost) => batch.add(&lost, copy)?,
                    Err(error) => tracing::error!(path = record.path, %error, "unreadable record is not salvaged"),
                }
            }
            Ok(())
        })?;
        self.disk().sync_all().map(|()| messages.unwrap_or(0))
    }

    /// What is set aside, in the order in which it is to be put back.
    pub fn salvage_records(&self) -> io::Result<Vec<Record>> {
        let disk = self.disk();
        let mut records = Vec::new();
        for directory in batches(&*disk)? {
            for path in records_in(&*disk, &directory)? {
                records.push(Record { is_message: disk.stat(&format!("{path}{MESSAGE}"))?.is_some(), path });
            }
        }
        records.sort_unstable();
        Ok(records)
    }

    /// Removes the directories that are done. For one caller: a name can be used again at once.
    pub fn prune_salvage(&self) -> io::Result<()> {
        let disk = self.disk();
        for directory in batches(&*disk)? {
            if records_in(&*disk, &directory)?.is_empty() {
                ensure_tree_removed(&*disk, &directory)?;
            }
        }
        Ok(())
    }
}

fn batches(disk: &dyn Disk) -> io::Result<Vec<String>> {
    paths_in(disk, &root(), |name| !name.ends_with(UNFINISHED))
}

fn records_in(disk: &dyn Disk, batch: &str) -> io::Result<Vec<String>> {
    paths_in(disk, batch, |name| name.parse::<u64>().is_ok())
}

fn paths_in(disk: &dyn Disk, directory: &str, is_wanted: impl Fn(&str) -> bool) -> io::Result<Vec<String>> {
    match disk.list(directory) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        names => Ok(names?.iter().filter(|name| is_wanted(name)).map(|name| format!("{directory}/{name}")).collect()),
    }
}

impl Record {
    /// Whether another data directory had set it aside, so that its account ids may be those of a third history.
    pub fn is_adopted(&self) -> bool {
        self.path.starts_with(&format!("{}/{ADOPTED}", root()))
    }

    /// Its item.
    pub fn read(&self, store: &Store) -> io::Result<Lost> {
        let disk = store.disk();
        let size = disk.stat(&self.path)?.map_or(0, |stat| stat.size as usize).min(model::limits::ENCODED_BYTES_MAX);
        codec::decode(&read_small(&*disk, &self.path, size)?.unwrap_or_default()).map_err(io_error)
    }

    /// The file of its message, relative to the data directory, unless that is the body `hash`.
    pub fn damaged_file(&self, store: &Store, hash: BodyHash) -> Option<String> {
        let is_there = || matches!(store.disk().stat(&self.path), Ok(Some(_)));
        Some(format!("{}{MESSAGE}", self.path)).filter(|path| !store.bodies().is_sound(path, &hash) && is_there())
    }

    /// Stages its message; `false` when that is damaged or gone.
    pub fn stage(&self, store: &Store, hash: BodyHash) -> io::Result<bool> {
        store.bodies().stage_file(&format!("{}{MESSAGE}", self.path), hash)
    }

    /// Removes it durably, and its message.
    pub fn remove(&self, store: &Store) -> io::Result<()> {
        let disk = store.disk();
        ensure_unlinked(&*disk, &self.path)?;
        ensure_unlinked(&*disk, &format!("{}{MESSAGE}", self.path))?;
        disk.sync_directory(self.path.rsplit_once('/').map_or("", |(directory, _)| directory))
    }
}
