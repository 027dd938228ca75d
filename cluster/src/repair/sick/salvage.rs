//! Takes over the mail of a data directory that cannot join this cluster again, because both have changed their nodes
//! (I19). Each of its replicas is treated like an outvoted one: what it alone has is set aside here, and put back.

use crate::error::{ReadError, StartError};
use crate::files::{self, Files};
use crate::limits::{SALVAGE_CACHE_BYTES, SNAPSHOTS_RECEIVED_MAX};
use crate::members::hand_over_from;
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::raft::{Relation, ReplicaContext, SharedContext, apply_rest, codec};
use crate::replicas::exclusion::mark_salvaged;
use crate::replicas::identity::{Identity, ReplicaState};
use crate::runtime::{JoinError, blocking, blocking_with};
use crate::transport::authority::certificate_key_hash;
use futures::future::BoxFuture;
use model::directory::view;
use model::salvage::Comparison;
use model::{GroupId, NodeId};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use storage::{IDENTITY_FILE, OpenError, Options, Store};

/// Exists in a data directory that was salvaged to the end.
const FINISHED: &str = "salvage-finished";

/// The result of a salvage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Salvaged {
    /// The messages that were set aside.
    pub messages: u64,
    /// For some replica it is unknown where it left the cluster's history, so only its rows were compared.
    pub is_inexact: bool,
}

/// Why a data directory was not salvaged, or not all of it. But for `Unverified`, the command can be repeated.
#[derive(Debug, thiserror::Error)]
pub enum SalvageError {
    /// It lacks files that every node has.
    #[error("it is not the data directory of a node, or that node was removed and has handed everything over")]
    NoNode,
    /// It has another authority.
    #[error("it belongs to a different cluster; use `mailnode import maildir` for its mailboxes")]
    OtherCluster,
    /// A second run would return what was deleted since.
    #[error("it was salvaged before; to repeat that, delete {}", .0.display())]
    Repeated(PathBuf),
    /// Its node can simply continue.
    #[error("its node is a member with the same history; start it, or remove it from the cluster first")]
    Member,
    /// The running cluster cannot be read.
    #[error("{0} has no leader just now; try again")]
    Unavailable(GroupId),
    /// All else has succeeded.
    #[error(
        "the mail that only it had is being put back, but not all messages of {0} were compared: {1}. Keep the \
         directory; if `mailnode verify` names damaged files, copy them from there"
    )]
    Unverified(GroupId, io::Error),
    /// It is in use, or its database is damaged.
    #[error(transparent)]
    Open(#[from] OpenError),
    /// One of its replicas is unusable.
    #[error(transparent)]
    Start(#[from] StartError),
    /// A disk failed.
    #[error(transparent)]
    Io(#[from] io::Error),
}

impl From<JoinError> for SalvageError {
    fn from(error: JoinError) -> Self {
        SalvageError::Io(error.into())
    }
}

impl Cluster {
    /// Sets aside what only the data directory `data` has, and keeps a node from starting on it.
    pub fn salvage(&self, data: PathBuf) -> BoxFuture<'_, Result<Salvaged, SalvageError>> {
        Box::pin(async move {
            let fingerprint = self.ca_fingerprint();
            let other = blocking(move || open(&data, fingerprint)).await??;
            let salvaged = salvage(self.context(), &other).await;
            self.context().peer_client.histories.replaced.notify_one();
            let closed = blocking(move || other.close()).await?;
            salvaged.and_then(|salvaged| Ok(closed.map(|()| salvaged)?))
        })
    }
}

/// Opening a store would make one, so this checks first. Blocks.
fn open(data: &Path, fingerprint: [u8; 32]) -> Result<Store, SalvageError> {
    if !data.join("rows").try_exists()? || !data.join(IDENTITY_FILE).try_exists()? {
        return Err(SalvageError::NoNode);
    }
    let authority =
        CertificateDer::from_pem_file(data.join(files::path("ca.crt"))).map_err(|_| SalvageError::NoNode)?;
    if certificate_key_hash(&authority) != Some(fingerprint) {
        return Err(SalvageError::OtherCluster);
    }
    let finished = data.join(files::path(FINISHED));
    if finished.try_exists()? {
        return Err(SalvageError::Repeated(finished));
    }
    Ok(Store::open(Options {
        data: data.to_owned(),
        decode: Arc::new(|record: &[u8]| codec::decode_record(record)),
        progress: Box::new(|_, _| ()),
        block_cache_bytes: Some(SALVAGE_CACHE_BYTES),
        witness: false,
    })?)
}

async fn salvage(context: &NodeContext, other: &Store) -> Result<Salvaged, SalvageError> {
    let (node, replicas) = blocking_with(other, open_replicas).await?;
    let directory = context.read(GroupId::DIRECTORY).await.map_err(unavailable(GroupId::DIRECTORY))?;
    let read = move || Ok::<_, model::ReadError>((view::node(&directory, node)?, view::recovery(&directory)?));
    let (row, recovery) = blocking(read).await?.map_err(io::Error::other)?;
    let mut related = Vec::new();
    for replica in replicas {
        let relation = relate(context, &replica).await?;
        related.push((replica, relation));
    }
    let has_diverged =
        related.iter().any(|(_, relation)| matches!(relation, Relation::Forked { is_applied: true, .. }));
    if row.is_some_and(|row| row.is_member()) && !has_diverged {
        return Err(SalvageError::Member);
    }
    let began_empty = |group: GroupId| recovery.iter().flat_map(|row| &row.lost).any(|(lost, _)| *lost == group);
    blocking_with(other, |other| mark_salvaged(other.disk())).await?;
    // A failure must not keep back the mail that only this directory has.
    let mut verified = Ok(());
    for (replica, _) in &related {
        apply_rest(replica).await?;
        let handed_over = hand_over_from(context, other, replica.group).await;
        verified = verified.and(handed_over.map_err(|error| SalvageError::Unverified(replica.group, error)));
    }
    let mut salvaged = Salvaged::default();
    // The directory is first: its records say whose mail the others are.
    for (replica, relation) in related {
        let relation = match relation {
            Relation::Unknown | Relation::Forked { index: None, .. } if began_empty(replica.group) => {
                Relation::Forked { index: Some(0), is_applied: true }
            }
            known => known,
        };
        salvaged.is_inexact |= matches!(relation, Relation::Unknown | Relation::Forked { index: None, .. });
        salvaged.messages += set_aside(context, other, &replica, relation).await?;
    }
    let other = other.clone();
    let finish = move |store: &Store| -> io::Result<u64> {
        let messages = store.adopt_set_aside(&other)?;
        Files::open(other.disk()).and_then(|files| files.write(FINISHED, &[])).map_err(io::Error::other)?;
        Ok(messages)
    };
    let _alone = context.peer_client.replacing.acquire_many(SNAPSHOTS_RECEIVED_MAX as u32).await;
    salvaged.messages += blocking_with(&context.store, finish).await?;
    verified.map(|()| salvaged)
}

/// Its node, and the replicas that have data. Blocks.
fn open_replicas(other: &Store) -> Result<(NodeId, Vec<ReplicaContext>), SalvageError> {
    let Identity { node, replicas, .. } = Identity::load(other)?.ok_or(SalvageError::NoNode)?;
    let stored = other.groups();
    let shared = SharedContext::default();
    let held = replicas.iter().filter(|(group, held)| held.state != ReplicaState::Erasing && stored.contains(group));
    let opened = held.map(|(group, held)| ReplicaContext::open(other, node, *group, held.replica, &shared));
    Ok((node, opened.collect::<Result<_, _>>()?))
}

async fn relate(context: &NodeContext, replica: &ReplicaContext) -> Result<Relation, SalvageError> {
    let group = replica.group;
    // Finds the leader.
    context.read(group).await.map_err(unavailable(group))?;
    let leader = context.router.leader_of(group).ok_or(SalvageError::Unavailable(group))?;
    let peer = Some(leader).filter(|leader| *leader != context.node);
    context.peer_client.relate(replica, peer).await.ok_or(SalvageError::Unavailable(group))
}

async fn set_aside(
    context: &NodeContext,
    other: &Store,
    replica: &ReplicaContext,
    relation: Relation,
) -> Result<u64, SalvageError> {
    let group = replica.group;
    // A replacement of the same group would write to the same place.
    let _alone = context.peer_client.replacing.acquire_many(SNAPSHOTS_RECEIVED_MAX as u32).await;
    let winner = context.read(group).await.map_err(unavailable(group))?;
    let state = replica.state.clone();
    let other = other.clone();
    let compare = move |store: &Store| -> io::Result<u64> {
        let fork = if let Relation::Forked { index, .. } = relation { index } else { None };
        let comparison = Comparison { group, loser: &state.read()?, winner: &winner, fork };
        // Without a fork, old mail that has since been deleted would look lost.
        if relation == Relation::Behind && !comparison.has_lost_operation().map_err(io::Error::other)? {
            return Ok(0);
        }
        store.set_aside_from(&other, &comparison)
    };
    Ok(blocking_with(&context.store, compare).await?)
}

fn unavailable(group: GroupId) -> impl Fn(ReadError) -> SalvageError {
    move |_| SalvageError::Unavailable(group)
}
