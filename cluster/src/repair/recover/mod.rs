//! Recovery of a cluster that lost its quorum for good, from one node. Works on the data directory of a stopped node:
//! first [`examine`] reports what exists and what may be lost, then [`recover`] makes this node a cluster of one.
//!
//! Every local replica takes over its group under a new id, groups without a local copy start empty, and the
//! directory's log gets an entry that removes all other nodes. Messages of the other nodes are for replicas that no
//! longer exist. Further entries make all mail clients resynchronise.
//!
//! ```text
//! identity replaced by the plan → groups erased or taken over → peer list emptied → identity of a cluster of one
//! ```
//! Until the last step the node does not start, and the same command continues where it was interrupted.

mod decide;
mod marker;
mod probe;
mod report;
mod resync;
#[cfg(test)]
mod tests;

pub use probe::probe_peers;
pub use report::{Copy, GroupReport, LostNode, Report};

use crate::error::{ReadError, StartError};
use crate::files::{FileError, Files};
use crate::members::save_peers;
use crate::node::handle::Cluster;
use crate::raft::recover::take_over;
use crate::replicas::exclusion::clear_rejection;
use crate::replicas::identity::Identity;
use decide::decide;
use marker::Marker;
use model::directory::view;
use model::{GroupId, NodeId, UnixMillis};
use std::collections::BTreeMap;
use std::io;
use storage::Store;

/// Why a node cannot be recovered.
#[derive(Debug, thiserror::Error)]
pub enum RecoverError {
    /// The data directory belongs to no node.
    #[error("this data directory is not initialized; there is nothing to recover")]
    Blank,
    /// A witness has rows, but not their mail.
    #[error(
        "this node is a witness and has only the newest mail; recover a full node, or restore the backup: mailnode \
         restore TARGET"
    )]
    Witness,
    /// Without the directory it is unknown what the other groups belong to.
    #[error("this node has no replica of the cluster directory; recover another surviving node")]
    NoDirectory,
    /// A majority of the known peers answers, or the original of this copy, at these addresses.
    #[error(
        "the cluster is still running at {peers}, and a recovery would split it in two; nothing was changed.\n\
         To bring this node back, even with old data, just start it.\n\
         To continue with this node alone, stop the others first, and keep their data directories",
        peers = .0.join(", ")
    )]
    PeersAlive(Vec<String>),
    /// A file or group cannot be read or written.
    #[error(transparent)]
    Start(#[from] StartError),
}

/// Reports what this node has, and what would be lost with the other nodes. Changes nothing. Blocks.
pub fn examine(store: &Store) -> Result<Report, RecoverError> {
    let mut report = match Marker::load(store)? {
        Some(marker) => Report { is_begun: true, ..marker.report },
        None => decide(store, &identity(store)?, 0)?.report,
    };
    name_accounts(store, &mut report)?;
    Ok(report)
}

/// Makes this node a cluster of one, or continues an interrupted recovery. `now` is the time of the entry that records
/// it. Durable when this returns; close the store afterwards. Blocks.
pub fn recover(store: &Store, now: UnixMillis) -> Result<Report, RecoverError> {
    let mut report = carry_out(store, now, usize::MAX)?;
    resync::wait_for_next_second(now);
    name_accounts(store, &mut report)?;
    Ok(report)
}

/// Carries out at most so many steps.
fn carry_out(store: &Store, now: UnixMillis, steps_max: usize) -> Result<Report, RecoverError> {
    let marker = match Marker::load(store)? {
        Some(marker) => marker,
        None => decide(store, &identity(store)?, now)?,
    };
    for step in marker.steps().take(steps_max) {
        step_once(store, &marker, step)?;
    }
    Ok(marker.report)
}

/// One idempotent step.
#[derive(Clone, Copy, Debug)]
enum Step {
    Begin,
    Erase(GroupId),
    TakeOver(GroupId),
    ForgetPeers,
    Finish,
}

fn step_once(store: &Store, marker: &Marker, step: Step) -> Result<(), StartError> {
    match step {
        Step::Begin => marker.save(store),
        Step::Erase(group) if store.groups().contains(&group) => {
            store.erase(group).map_err(|error| failed(group, error))
        }
        Step::Erase(_) => Ok(()),
        Step::TakeOver(group) => {
            let Some(takeover) = marker.takeovers.get(&group) else { return Ok(()) };
            let log = store.log(group).map_err(|error| failed(group, error))?;
            let mut entries = Vec::from_iter(group.is_directory().then(|| marker.entry.clone()));
            let resync = resync::entries(store, group, takeover.index, marker.entry.proposed_at);
            entries.extend(resync.map_err(|error| failed(group, error))?);
            take_over(&log, takeover, marker.after.node, entries).map_err(|error| failed(group, error))
        }
        Step::ForgetPeers => forget_peers(store),
        Step::Finish => Ok(marker.after.save(store)?),
    }
}

impl Marker {
    fn steps(&self) -> impl Iterator<Item = Step> {
        let erased = self.erased.iter().map(|group| Step::Erase(*group));
        let taken = self.takeovers.keys().map(|group| Step::TakeOver(*group));
        std::iter::once(Step::Begin).chain(erased).chain(taken).chain([Step::ForgetPeers, Step::Finish])
    }
}

fn forget_peers(store: &Store) -> Result<(), StartError> {
    // Saving the peers syncs the directory of the marker.
    clear_rejection(&*store.disk()).map_err(|error| FileError::Io { path: "cluster".into(), error })?;
    Ok(save_peers(&Files::open(store.disk())?, &BTreeMap::new())?)
}

fn identity(store: &Store) -> Result<Identity, RecoverError> {
    if store.is_witness() {
        return Err(RecoverError::Witness);
    }
    Identity::load(store)?.ok_or(RecoverError::Blank)
}

fn name_accounts(store: &Store, report: &mut Report) -> Result<(), RecoverError> {
    if report.groups.iter().all(|group| group.here.is_some()) {
        return Ok(());
    }
    let broken = |reason: String| StartError::Group { group: GroupId::DIRECTORY, reason };
    let rows = store.state(GroupId::DIRECTORY).and_then(|state| state.read());
    let rows = rows.map_err(|error| broken(error.to_string()))?;
    let accounts = view::accounts(&rows).map_err(|error| broken(error.to_string()))?;
    for group in report.groups.iter_mut().filter(|group| group.here.is_none()) {
        let of = accounts.iter().filter(|(_, row)| row.shard == group.group);
        group.accounts = of.map(|(_, row)| row.address.clone()).collect();
    }
    Ok(())
}

/// A past recovery of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovered {
    /// The time of the last recovery.
    pub at: UnixMillis,
    /// The node that it continued with.
    pub node: NodeId,
    /// Accounts that lost their mail, and when, by address.
    pub accounts: Vec<(String, UnixMillis)>,
}

impl Cluster {
    /// The last recovery of the cluster, in the local copy of the directory; `None` when there was none.
    pub async fn recovered(&self) -> Result<Option<Recovered>, ReadError> {
        let rows = self.read_stale(GroupId::DIRECTORY)?;
        let read = move || {
            let Some(row) = view::recovery(&rows)? else { return Ok(None) };
            let accounts = view::accounts_that_lost_mail(&rows)?;
            Ok(Some(Recovered { at: row.at, node: row.node, accounts }))
        };
        let broken = |reason: String| ReadError::Broken(reason);
        let looked_up = crate::runtime::blocking(read).await.map_err(|error| broken(error.to_string()))?;
        looked_up.map_err(|error: model::ReadError| broken(error.to_string()))
    }
}

fn failed(group: GroupId, error: io::Error) -> StartError {
    StartError::Group { group, reason: error.to_string() }
}
