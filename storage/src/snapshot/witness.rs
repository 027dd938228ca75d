//! Which bodies of a snapshot a witness takes: those that a full replica may still lack (C11).

use super::Install;
use super::new_rows::NewRows;
use super::steps::Steps;
use crate::key::Local;
use crate::state::manifest::{self, Transfer};
use crate::state::{LocalRows, held, io_error};
use model::mailbox::row;
use model::{BodyHash, Touch, held_body};
use std::io;
use std::sync::atomic::Ordering::Relaxed;

/// Where the history of a snapshot leaves the replica's.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fork {
    Nowhere,
    /// The first index at which they differ.
    At(u64),
    Unknown,
}

impl Fork {
    /// What is left of a released index.
    pub(super) fn released(self, released: Option<u64>) -> Option<u64> {
        match self {
            Fork::Nowhere => released,
            Fork::At(fork) => released.min(fork.checked_sub(1)),
            Fork::Unknown => None,
        }
    }
}

impl Install {
    /// Says which entry the snapshot ends with, before its bodies arrive. A witness may then need fewer.
    pub fn ending_at(mut self, index: Option<u64>) -> Self {
        self.index = index;
        self
    }

    /// For a snapshot that has turned out to be of another history: a witness forgets its released index with it.
    pub fn of_unknown_fork(mut self) -> Self {
        self.fork = Fork::Unknown;
        self
    }

    /// Makes a witness's manifest from the rows, which have all arrived. The caller is the latest installation.
    pub(super) fn narrow_manifest(&self) -> io::Result<()> {
        let shared = &*self.shared;
        if !shared.core.is_witness() || self.is_narrowed.load(Relaxed) {
            return Ok(());
        }
        let (before, applied) = {
            let meta = shared.meta.lock();
            (meta.released, meta.applied.as_ref().map(|(index, _)| *index))
        };
        let released = match self.fork {
            // The bodies of the applied entries before it are held or released.
            Fork::At(_) => self.fork.released(before.or(applied)),
            // The replicas that outvoted this one have the entries, and it must not take a whole shard.
            Fork::Nowhere | Fork::Unknown => before,
        };
        if self.index.is_none() || self.index > released {
            for kind in [Local::Message, Local::Queue] {
                let mut steps = Steps::files(shared, kind);
                while let Some(touches) = steps.advance()? {
                    let (rows, mut hashes) = (NewRows::for_step(self, &touches)?, Vec::new());
                    for touch in touches.keys() {
                        hashes.extend(self.unreleased_body(&rows, touch, released)?);
                    }
                    if !hashes.is_empty() {
                        manifest::add(shared, &hashes, Transfer::Latest)?;
                    }
                }
            }
        }
        self.is_narrowed.store(true, Relaxed);
        Ok(())
    }

    fn unreleased_body(
        &self,
        rows: &NewRows<'_>,
        touch: &Touch,
        released: Option<u64>,
    ) -> io::Result<Option<BodyHash>> {
        let unreleased = |message: &row::MessageRow| (Some(message.file_index) > released).then_some(message.hash);
        match *touch {
            Touch::Message(account, folder, uid) => {
                Ok(row::message(rows, account, folder, uid).map_err(io_error)?.as_ref().and_then(unreleased))
            }
            Touch::Queue(id) => {
                let Some((hash, _)) = held_body::body_of(rows, id).map_err(io_error)? else { return Ok(None) };
                if let Some(index) = held_body::file_index(rows, id, hash).map_err(io_error)? {
                    return Ok((Some(index) > released).then_some(hash));
                }
                // One that this replica knows already is held or released.
                let local = LocalRows::new(&*self.shared.core.rows, self.shared.group, self.generation);
                let is_known = self.fork == Fork::Nowhere && local.queue(id)? == Some(hash);
                Ok((!is_known).then_some(hash))
            }
            Touch::Account(_) | Touch::Folder(..) | Touch::Flags(..) => Ok(None),
        }
    }

    /// Holds the bodies of a witness's manifest for the snapshot at `index`. Before any local row changes.
    pub(super) fn hold_manifest(&self, index: u64) -> io::Result<()> {
        let shared = &*self.shared;
        if !shared.core.is_witness() {
            return Ok(());
        }
        self.narrow_manifest()?;
        shared.core.disk.sync_all()?;
        manifest::for_pages(shared, Transfer::Latest, |hashes| held::hold_received(shared, hashes, index))
    }
}
