//! The messages of log entries that a leader has overwritten (I19). Everything here blocks.
//!
//! Raft says that none of them was acknowledged, which is wrong if a node went back to a snapshot of just before.
//! Nothing tells the two cases apart, so each is kept as `GROUP-OPERATION-NUMBER.eml`, for an operator to judge.

use crate::GroupState;
use crate::bodies::{SET_ASIDE, copy_file};
use crate::disk::{ensure_directory, ensure_unlinked};
use crate::state::Core;
use crate::store::Store;
use model::{BodyRef, Entry, GroupId, OperationId};
use std::io;

fn root() -> String {
    format!("{SET_ASIDE}/truncated")
}

/// The file of one such message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Truncated {
    /// Relative to the data directory.
    pub path: String,
    /// The group of its entry.
    pub group: GroupId,
    /// A retry that commits has the same one.
    pub operation: OperationId,
}

impl Truncated {
    fn parse(name: &str) -> Option<Self> {
        let mut parts = name.strip_suffix(".eml")?.split('-');
        let group = GroupId(parts.next()?.parse().ok()?);
        Some(Truncated { path: format!("{}/{name}", root()), group, operation: OperationId::from_hex(parts.next()?)? })
    }

    /// Removes the file.
    pub fn remove(&self, store: &Store) -> io::Result<()> {
        ensure_unlinked(&*store.disk(), &self.path)
    }
}

impl GroupState {
    /// Durably copies the messages of an entry that is about to be truncated.
    pub fn set_aside_truncated(&self, entry: &Entry) -> io::Result<()> {
        let shared = self.shared();
        for (number, body) in (1_u32..).zip(entry.command.all_bodies()) {
            let path = format!("{}/{:02}-{}-{number}.eml", root(), shared.group.0, entry.operation.to_hex());
            match copy(&shared.core, body, &path) {
                // The entry was never synced here.
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                copied => copied?,
            }
        }
        Ok(())
    }
}

fn copy(core: &Core, body: &BodyRef, path: &str) -> io::Result<()> {
    let disk = &*core.disk;
    let unfinished = format!("{path}.new");
    ensure_directory(disk, &root())?;
    ensure_unlinked(disk, &unfinished)?;
    let written = match &body.inline {
        Some(bytes) => disk.create(&unfinished)?.write_at(0, bytes),
        None => copy_file(&*core.bodies.open_unverified(&body.hash)?, &*disk.create(&unfinished)?).map(drop),
    };
    if written.is_err() {
        return ensure_unlinked(disk, &unfinished).and(written);
    }
    disk.sync_file(&unfinished)?;
    disk.rename(&unfinished, path)?;
    [&root(), SET_ASIDE, ""].into_iter().try_for_each(|directory| disk.sync_directory(directory))?;
    tracing::info!(path, "kept a message whose log entry was not committed");
    Ok(())
}

impl Store {
    /// The files of truncated messages, in order.
    pub fn truncated_messages(&self) -> io::Result<Vec<Truncated>> {
        let disk = self.disk();
        let names = if disk.stat(&root())?.is_some() { disk.list(&root())? } else { Vec::new() };
        let mut files = Vec::from_iter(names.iter().filter_map(|name| Truncated::parse(name)));
        files.sort_unstable();
        Ok(files)
    }
}
