//! Snapshots of a group: built by storage, sent from replica to replica, installed atomically.
//!
//! Building is cheap and is the barrier for purging the log: storage pins the rows and waits until every file that
//! apply wrote before is synced (C6). Nothing stays pinned afterwards: openraft keeps only what a snapshot covers, and
//! a sender has storage pin a fresh, later one.

use crate::limits::BODIES_PER_REQUEST_MAX;
use crate::raft::completion::completed;
use crate::raft::form;
use crate::raft::types::{LogId, SnapshotMeta, StoredMembership, TypeConfig};
use model::BodyHash;
use openraft::alias::SnapshotOf;
use openraft::storage::{RaftSnapshotBuilder, Snapshot};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use storage::snapshot::{Cursor, Position};
use storage::{Bodies, GroupState, Install};

/// Buffer for copying a body.
const COPY_BUFFER_BYTES: usize = 64 * 1024;

/// The content of a snapshot.
pub enum SnapshotData {
    /// Nothing was applied yet.
    Nothing,
    /// A state pinned on this node, to be read by the sender.
    Pinned(Box<Pinned>),
    /// A state received from another node with its bodies, to be installed.
    Received(Box<Install>),
}

/// A state that stays readable while this exists, and the store of its bodies.
pub struct Pinned {
    snapshot: storage::Snapshot,
    bodies: Arc<Bodies>,
}

/// The snapshots of one group. Clones share what was built last.
#[derive(Clone)]
pub struct Snapshots {
    state: GroupState,
    bodies: Arc<Bodies>,
    built: Arc<AtomicBool>,
}

impl Snapshots {
    /// Snapshots of `state`; `bodies` stores the missing bodies of an installed snapshot.
    pub fn new(state: GroupState, bodies: Arc<Bodies>) -> Self {
        Snapshots { state, bodies, built: Arc::default() }
    }

    /// Pins the current state and waits until its files are synced.
    pub async fn build(&self) -> io::Result<SnapshotOf<TypeConfig, SnapshotData>> {
        self.built.store(true, Relaxed);
        if self.state.applied().is_none() {
            return Ok(Snapshot { meta: SnapshotMeta::default(), snapshot: SnapshotData::Nothing });
        }
        let snapshot = completed(|done| self.state.snapshot(done)).await?;
        let Position { position, membership, .. } = snapshot.position();
        let meta = meta_of(Some(position), membership.as_deref())?;
        let pinned = Pinned { snapshot, bodies: self.bodies.clone() };
        Ok(Snapshot { meta, snapshot: SnapshotData::Pinned(Box::new(pinned)) })
    }

    /// A snapshot to send, when one was built or installed since the start; it covers at least that one.
    pub async fn current(&self) -> io::Result<Option<SnapshotOf<TypeConfig, SnapshotData>>> {
        if self.built.load(Relaxed) { self.build().await.map(Some) } else { Ok(None) }
    }

    /// Installs a snapshot: rows, applied position and membership change in one synced step.
    pub async fn install(&self, meta: &SnapshotMeta, data: SnapshotData) -> io::Result<()> {
        let refused = || io::Error::new(io::ErrorKind::InvalidInput, "empty snapshot");
        let last = meta.last_log_id.ok_or_else(refused)?;
        let membership = Some(form::encode(&meta.last_membership));
        let position = Position { index: last.index, position: form::encode(&last), membership };
        let install = match data {
            SnapshotData::Nothing => return Err(refused()),
            SnapshotData::Received(install) => *install,
            SnapshotData::Pinned(pinned) => {
                let (state, bodies) = (self.state.clone(), self.bodies.clone());
                crate::runtime::blocking(move || pinned.copy_into(&state, &bodies)).await??
            }
        };
        completed(|done| install.finish(position, done)).await?;
        self.built.store(true, Relaxed);
        Ok(())
    }
}

impl Pinned {
    /// The state.
    pub fn snapshot(&self) -> &storage::Snapshot {
        &self.snapshot
    }

    /// The store of the bodies that it names.
    pub fn bodies(&self) -> &Arc<Bodies> {
        &self.bodies
    }

    /// Copies rows and missing bodies to another store of this process.
    fn copy_into(&self, state: &GroupState, bodies: &Arc<Bodies>) -> io::Result<Install> {
        let install = state.install()?;
        let mut cursor = Cursor::default();
        while let Some(chunk) = self.snapshot.read(&mut cursor)? {
            install.write(&chunk)?;
        }
        let mut page = self.snapshot.manifest(None)?;
        while let Some(&last) = page.last() {
            install.add_to_manifest(&page)?;
            page = self.snapshot.manifest(Some(last))?;
        }
        let mut after = None;
        while let Some(batch) = install.batch(after, BODIES_PER_REQUEST_MAX)? {
            batch.missing.iter().try_for_each(|hash| self.copy_body(*hash, bodies))?;
            after = Some(batch.last);
            install.place(batch)?;
        }
        Ok(install)
    }

    fn copy_body(&self, hash: BodyHash, bodies: &Arc<Bodies>) -> io::Result<()> {
        let (from, mut to) = (self.bodies.open_body(&hash)?, bodies.stage());
        let mut buffer = vec![0; COPY_BUFFER_BYTES];
        let mut offset = 0;
        loop {
            let read = from.read_at(offset, &mut buffer)?;
            let Some(bytes) = buffer.get(..read).filter(|bytes| !bytes.is_empty()) else {
                break;
            };
            to.write(bytes)?;
            offset += read as u64;
        }
        if to.finish_as_file()? == hash {
            Ok(())
        } else {
            Err(io::Error::new(io::ErrorKind::InvalidData, format!("body {hash:?} is corrupt")))
        }
    }
}

/// The metadata of a pinned state.
pub fn meta_of(position: Option<&[u8]>, membership: Option<&[u8]>) -> io::Result<SnapshotMeta> {
    let last_log_id: Option<LogId> = position.map(form::decode).transpose()?;
    let last_membership: Option<StoredMembership> = membership.map(form::decode).transpose()?;
    Ok(SnapshotMeta { last_log_id, last_membership: last_membership.unwrap_or_default() })
}

impl RaftSnapshotBuilder<TypeConfig> for Snapshots {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<TypeConfig, SnapshotData>> {
        self.build().await
    }
}
