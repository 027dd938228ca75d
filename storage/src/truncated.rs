//! The messages of log entries that a leader has overwritten (I19). Everything here blocks.
//!
//! Raft says that none of them was acknowledged, which is wrong if a node went back to a snapshot of just before.
//! Nothing tells the two cases apart, so each is kept as `GROUP-OPERATION-NUMBER.eml`, for an operator to judge. A file
//! beside it has its recipients.

use crate::GroupState;
use crate::bodies::{SET_ASIDE, copy_file};
use crate::disk::{Disk, ensure_directory, ensure_unlinked};
use crate::limits::COPY_PIECE_BYTES;
use crate::salvage::unless_damaged;
use crate::state::{Core, Shared};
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

    /// Removes it, and its recipients.
    pub fn remove(&self, store: &Store) -> io::Result<()> {
        remove(&*store.disk(), &self.path)
    }
}

fn recipients_path(message: &str) -> String {
    format!("{message}.to")
}

fn remove(disk: &dyn Disk, message: &str) -> io::Result<()> {
    ensure_unlinked(disk, &recipients_path(message))?;
    ensure_unlinked(disk, message)
}

impl GroupState {
    /// Durably copies the messages of the log's entries from `next` on, as far as it can.
    pub fn set_aside_truncated(&self, mut next: u64) -> io::Result<()> {
        let Shared { group, core, log, .. } = &**self.shared();
        let rows = self.read()?;
        let mut kept = 0_u64;
        let mut keep = |entry: Entry| -> io::Result<()> {
            let recipients = model::salvage::recipients(&rows, &entry.command).unwrap_or_default();
            for (number, body) in (1_u32..).zip(entry.command.all_bodies()) {
                let path = format!("{}/{:02}-{}-{number}.eml", root(), group.0, entry.operation.to_hex());
                match copy(core, body, &recipients, &path) {
                    Ok(()) => kept += 1,
                    // The entry was never synced here.
                    Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                    Err(error) => return remove(&*core.disk, &path).and(Err(error)),
                }
            }
            Ok(())
        };
        let mut result = Ok(());
        loop {
            let records = log.read(next..u64::MAX, COPY_PIECE_BYTES)?;
            let Some((last, _)) = records.last() else { break };
            next = last + 1;
            for (_, record) in &records {
                result = result.and((core.decode)(record).and_then(|entry| entry.map_or(Ok(()), &mut keep)));
            }
        }
        if kept > 0 {
            core.disk.sync_all()?;
            tracing::info!(%group, kept, "kept the messages of uncommitted log entries; see: mailnode verify");
        }
        result
    }
}

fn copy(core: &Core, body: &BodyRef, recipients: &[String], path: &str) -> io::Result<()> {
    let disk = &*core.disk;
    let create = || {
        ensure_directory(disk, &root())?;
        remove(disk, path)?;
        disk.create(path)
    };
    match &body.inline {
        Some(bytes) => create()?.write_at(0, bytes)?,
        None => drop(copy_file(&*core.bodies.open_unverified(&body.hash)?, &*create()?)?),
    }
    // The message is worth keeping without them.
    let lines = recipients.join("\n") + "\n";
    let _ = disk.create(&recipients_path(path)).and_then(|file| file.write_at(0, lines.as_bytes()));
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

    /// Copies those of another data directory, without a sync.
    pub(crate) fn adopt_truncated(&self, other: &Store) -> io::Result<()> {
        let disk = self.disk();
        for Truncated { path, .. } in other.truncated_messages()? {
            ensure_directory(&*disk, &root())?;
            remove(&*disk, &path)?;
            for path in [recipients_path(&path), path] {
                let copied = other.disk().open(&path).and_then(|file| copy_file(&*file, &*disk.create(&path)?));
                unless_damaged(copied.map(drop))?;
            }
        }
        Ok(())
    }
}
