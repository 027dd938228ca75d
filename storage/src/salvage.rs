//! What a replaced replica alone had, kept in files until it is back in the cluster (I19). Everything here blocks.
//!
//! Each replacement has a directory with one numbered record for each [`Lost`] item. A message is beside its record as
//! `NUMBER.eml`: a copy, since a link would count as a reference to the body.

use crate::bodies::{Bodies, SET_ASIDE, copy_file};
use crate::disk::{Disk, DiskFile, ensure_directory, ensure_tree_removed, ensure_unlinked, read_small};
use crate::state::{Core, io_error};
use crate::store::Store;
use model::salvage::{Comparison, Lost};
use model::{BodyHash, ReadError, codec};
use std::io;

const UNFINISHED: &str = ".new";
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
    Elsewhere(&'a Bodies),
}

impl Loser<'_> {
    fn copy_body(self, hash: &BodyHash, into: &dyn DiskFile) -> io::Result<()> {
        let bodies = match self {
            Loser::Replica(core) => &*core.bodies,
            Loser::Elsewhere(bodies) => bodies,
        };
        let copy = || copy_file(&*bodies.open_unverified(hash)?, into).map(drop);
        if bodies.scrub(hash).is_some() {
            return copy();
        }
        if matches!(self, Loser::Replica(_)) && !bodies.missing().contains(hash) {
            bodies.suspect(*hash);
            return Err(io::Error::other("a damaged message is repaired first"));
        }
        // What can be read of it stays set aside, and is reported.
        copy().or_else(|error| if error.kind() == io::ErrorKind::StorageFull { Err(error) } else { Ok(()) })
    }
}

/// Durably writes all that only the loser has, or nothing. Returns the number of messages, if there was anything.
fn set_aside(disk: &dyn Disk, loser: Loser<'_>, comparison: &Comparison<'_>) -> io::Result<Option<u64>> {
    let prefix = format!("{}/{:02}", root(), comparison.group.0);
    let unfinished = format!("{prefix}{UNFINISHED}");
    ensure_tree_removed(disk, &unfinished)?;
    ensure_directory(disk, &unfinished)?;
    let mut count = 0_u64;
    let mut messages = 0_u64;
    let written = comparison.lost(&mut |lost| {
        if matches!((loser, &lost), (Loser::Elsewhere(_), Lost::Placement(_))) {
            return Ok(());
        }
        count += 1;
        messages += u64::from(lost.body().is_some());
        write(disk, loser, &format!("{unfinished}/{count:010}"), &lost).map_err(|error| ReadError(error.to_string()))
    });
    if written.is_err() || count == 0 {
        ensure_tree_removed(disk, &unfinished)?;
        return written.map(|()| None).map_err(io_error);
    }
    let mut number = 1_u64;
    while disk.stat(&format!("{prefix}-{number}"))?.is_some() {
        number += 1;
    }
    disk.sync_all()?;
    disk.rename(&unfinished, &format!("{prefix}-{number}"))?;
    disk.sync_all().map(|()| Some(messages))
}

fn write(disk: &dyn Disk, loser: Loser<'_>, path: &str, lost: &Lost) -> io::Result<()> {
    if let Some(body) = lost.body() {
        let copy = disk.create(&format!("{path}{MESSAGE}"))?;
        match &body.inline {
            Some(bytes) => copy.write_at(0, bytes)?,
            None => loser.copy_body(&body.hash, &*copy)?,
        }
    }
    disk.create(path)?.write_at(0, &codec::encode(lost))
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
        Ok(set_aside(&*self.disk(), Loser::Elsewhere(&other.bodies()), comparison)?.unwrap_or(0))
    }

    /// What is set aside, in the order in which it is to be put back. Removes the directories that are done.
    pub fn salvage_records(&self) -> io::Result<Vec<Record>> {
        let disk = self.disk();
        let mut records = Vec::new();
        if disk.stat(&root())?.is_none() {
            return Ok(records);
        }
        for name in disk.list(&root())?.iter().filter(|name| !name.ends_with(UNFINISHED)) {
            let directory = format!("{}/{name}", root());
            let before = records.len();
            for name in disk.list(&directory)?.iter().filter(|name| name.parse::<u64>().is_ok()) {
                let path = format!("{directory}/{name}");
                records.push(Record { is_message: disk.stat(&format!("{path}{MESSAGE}"))?.is_some(), path });
            }
            if records.len() == before {
                ensure_tree_removed(&*disk, &directory)?;
            }
        }
        records.sort_unstable();
        Ok(records)
    }
}

impl Record {
    /// Its item.
    pub fn read(&self, store: &Store) -> io::Result<Lost> {
        let disk = store.disk();
        let size = disk.stat(&self.path)?.map_or(0, |stat| stat.size as usize).min(model::limits::ENCODED_BYTES_MAX);
        codec::decode(&read_small(&*disk, &self.path, size)?.unwrap_or_default()).map_err(io_error)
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
