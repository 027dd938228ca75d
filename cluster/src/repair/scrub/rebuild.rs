//! Rebuilds a node whose database is damaged. All replicas of a node share its files, so all are replaced.
//!
//! While the node is stopped, its data is set aside and its identity keeps only the ids that it must never use again
//! (C10). At the next start it has its peers release those replicas, and receives new ones like a node that has joined.

use super::rpc::{Request, SoundGroups, call};
use crate::files::{self, FileError, Files};
use crate::health::quorum::is_majority;
use crate::health::status::Role;
use crate::limits::{DAMAGE_CHECK_INTERVAL, FULL_COPIES_MIN, QUESTION_TIMEOUT, REBUILD_SPACE_PERCENT};
use crate::members::{load_peers, load_witnesses, poll_nodes};
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::node::scrub_state::ScrubProgress;
use crate::replicas::identity::Identity;
use crate::runtime::{beat, blocking, blocking_with};
use futures::future::join_all;
use model::{GroupId, NodeId, UnixMillis};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fmt, io};
use storage::disk::ensure_unlinked;
use storage::{ClosedStore, OpenError};

/// Exists from a node's decision to rebuild itself until its data is set aside.
const MARKER: &str = "rebuild";
/// The marker's content if a witness is to become a full node.
const PROMOTE: &[u8] = b"promote";

/// The mode of a node after its rebuild.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Unchanged,
    Promoted,
}

/// What the operator of a node with a damaged database can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// There is no other node.
    Restore,
    /// The only other node has no quorum without this one.
    Recover,
    /// The other nodes can replace its replicas.
    Rebuild,
}

impl Remedy {
    /// For a cluster of so many nodes.
    pub fn for_nodes(count: usize) -> Self {
        match count {
            0 | 1 => Remedy::Restore,
            2 => Remedy::Recover,
            _ => Remedy::Rebuild,
        }
    }

    /// For the node of a data directory, by the peers that it last knew. Blocks.
    pub fn for_directory(data: &Path) -> Result<Self, RebuildError> {
        let disk = std::sync::Arc::new(storage::disk::RealDisk::open(data)?);
        Ok(Self::for_nodes(load_peers(&Files::open(disk)?)?.len()))
    }
}

impl fmt::Display for Remedy {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Remedy::Restore => {
                "no other node has a copy; keep this data directory, and restore the backup into an empty one: \
                 mailnode restore TARGET"
            }
            Remedy::Recover => "stop both nodes, then run on the sound one: mailnode cluster recover",
            Remedy::Rebuild => {
                "with the other nodes running, stop the damaged one and run there: mailnode cluster rebuild"
            }
        })
    }
}

/// Why a node is not rebuilt.
#[derive(Debug, thiserror::Error)]
pub enum RebuildError {
    /// The other nodes are no majority.
    #[error("a rebuild needs two other nodes, so nothing was changed; {0}")]
    TooFewNodes(Remedy),
    /// The data directory is in use, or of another release.
    #[error(transparent)]
    Open(#[from] OpenError),
    /// The identity or the list of peers is unusable.
    #[error(transparent)]
    File(#[from] FileError),
    /// The disk failed.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The rebuild of a stopped node. Its methods block.
pub struct Rebuild {
    data: PathBuf,
    store: ClosedStore,
    identity: Vec<u8>,
}

impl Rebuild {
    /// Whether the node stopped in order to be rebuilt at its next start.
    pub fn is_scheduled(data: &Path) -> bool {
        data.join(files::path(MARKER)).exists()
    }

    /// Whether the scheduled rebuild makes a witness a full node.
    pub fn is_promotion(data: &Path) -> bool {
        std::fs::read(data.join(files::path(MARKER))).is_ok_and(|content| content == PROMOTE)
    }

    /// Locks the data directory and checks that the node can be rebuilt. Changes nothing.
    pub fn prepare(data: &Path) -> Result<Self, RebuildError> {
        Self::check(ClosedStore::lock(data)?, data)
    }

    /// [`Self::is_scheduled`] and [`Self::prepare`] for a data directory without a path, as in the simulation.
    pub fn scheduled_in(store: ClosedStore) -> Result<Option<Self>, RebuildError> {
        let marker = store.disk().stat(&files::path(MARKER))?;
        marker.map(|_| Self::check(store, Path::new(""))).transpose()
    }

    fn check(store: ClosedStore, data: &Path) -> Result<Self, RebuildError> {
        let identity = Identity::without_replicas(&store.identity()?.unwrap_or_default())?;
        match Remedy::for_nodes(load_peers(&Files::open(store.disk())?)?.len()) {
            Remedy::Rebuild => Ok(Rebuild { data: data.to_owned(), store, identity }),
            other => Err(RebuildError::TooFewNodes(other)),
        }
    }

    /// Whether this is a full node whose only peers are one full node and witnesses, as far as it last knew.
    pub fn relies_on_one_full_node(&self) -> Result<bool, RebuildError> {
        let files = Files::open(self.store.disk())?;
        let (nodes, witnesses) = (load_peers(&files)?, load_witnesses(&files)?);
        let full = nodes.keys().filter(|node| !witnesses.contains(*node)).count();
        // The peers include this node.
        Ok(full <= 2 && !self.data.join(storage::WITNESS_FILE).exists())
    }

    /// Sets the node's data aside, and returns where it is now.
    pub fn set_aside(self, now: UnixMillis) -> Result<PathBuf, RebuildError> {
        let (directory, disk) = (self.store.set_aside(&self.identity)?, self.store.disk());
        if Files::open(self.store.disk())?.read(MARKER)?.as_deref() == Some(PROMOTE) {
            self.store.cease_witness()?;
        }
        ensure_unlinked(&*disk, &files::path(MARKER))?;
        // The findings were about the old data. This also syncs the marker's directory.
        ScrubProgress { started_at: now, ..ScrubProgress::default() }.save(&Files::open(disk)?)?;
        Ok(self.data.join(directory))
    }
}

impl Cluster {
    /// Waits until the database is damaged and the node can safely be rebuilt, and schedules that for the next start.
    /// Returns the damage. The caller stops the node. The data directory of a promoted node counts as damaged if it
    /// is a copy from its time as a witness.
    pub async fn rebuild_scheduled(&self) -> String {
        let (context, mut logged, mut stored_bytes) = (self.context(), None, None);
        loop {
            beat(DAMAGE_CHECK_INTERVAL).await;
            let (damage, outcome) = match context.store.database_damage() {
                _ if is_listed_as_full(context) => {
                    ("the data directory is from before this node's promotion".to_owned(), Outcome::Promoted)
                }
                Some(damage) => (damage, Outcome::Unchanged),
                None => continue,
            };
            let Err(obstacle) = schedule(context, outcome, &mut stored_bytes).await else { return damage };
            let obstacle = obstacle.to_string();
            if logged.as_ref() != Some(&obstacle) {
                let remedy = Remedy::for_nodes(context.transport.peers().len() + 1);
                tracing::error!(damage, obstacle, "this node cannot rebuild its damaged database by itself; {remedy}");
                logged = Some(obstacle);
            }
        }
    }
}

/// Whether this is a witness that the directory takes for a full node.
fn is_listed_as_full(context: &NodeContext) -> bool {
    context.store.is_witness()
        && context.directory.last_rows().is_some_and(|rows| {
            let own = rows.nodes.get(&context.node);
            own.is_some_and(|row| row.facts.key == context.facts.key) && !rows.is_witness(context.node)
        })
}

/// Checks that the other nodes can replace every local replica. A node reports its own damage before it asks, so two
/// damaged nodes never count on each other.
pub(super) async fn check_peers(context: &NodeContext) -> io::Result<()> {
    let asked = context.transport.peers().into_iter().map(|peer| async move {
        (peer.node, call::<SoundGroups>(context, peer.node, &Request::SoundGroups, QUESTION_TIMEOUT).await)
    });
    let responses = join_all(asked).await;
    let rows = context.directory.last_rows().unwrap_or_default();
    let silent = responses.iter().filter(|(_, response)| response.is_err()).filter_map(|(at, _)| rows.nodes.get(at));
    let silent = Vec::from_iter(silent.map(|row| row.facts.name.as_str()));
    let peers: BTreeMap<NodeId, SoundGroups> =
        responses.into_iter().filter_map(|(node, response)| Some((node, response.ok()?))).collect();
    for group in context.replicas.ids().await.into_keys() {
        if !has_sound_majority(&peers, group) {
            return Err(refusal(&silent, format!("{group} has no sound majority on other nodes")));
        }
        if !has_sound_full_node(&peers, &rows.witnesses, group) {
            return Err(refusal(&silent, format!("{group} has no sound replica on another full node")));
        }
    }
    Ok(())
}

/// Names the nodes that did not respond, if any.
fn refusal(silent: &[&str], reason: String) -> io::Error {
    io::Error::other(match silent {
        [] => reason,
        [name] => format!("{name} is unreachable, and {reason}"),
        names => format!("{} are unreachable, and {reason}", names.join(" and ")),
    })
}

/// Checks that a witness has the second copy of no entry. It cannot wait for their release, which writes to its
/// database.
async fn check_full_copies(context: &NodeContext) -> io::Result<()> {
    let groups = context.replicas.groups();
    let ends = Vec::from_iter(groups.iter().map(|group| (group.context().group, group.context().log.last_index())));
    let rows = context.directory.last_rows().unwrap_or_default();
    let mut full = poll_nodes(context).await;
    full.retain(|node, _| *node != context.node && !rows.is_witness(*node));
    for (group, end) in ends.into_iter().filter(|(group, _)| !group.is_directory()) {
        let replicas = full
            .values()
            .flat_map(|(response, _)| &response.status.groups)
            .filter(|at| at.group == group && at.role != Role::Stopped);
        let longest = replicas.clone().map(|at| at.last_log.max(at.applied)).max().flatten();
        if !is_on_full_nodes(end, longest, &Vec::from_iter(replicas.map(|at| at.applied))) {
            return Err(io::Error::other(format!("{group} has mail that a full node still lacks")));
        }
    }
    Ok(())
}

/// By the ends of the witness's log and of the longest full one: an entry that no full node has was never acknowledged.
/// Only `applied` entries count as copies, since the rest of a log may be of another term.
fn is_on_full_nodes(end: Option<u64>, longest: Option<u64>, applied: &[Option<u64>]) -> bool {
    applied.iter().filter(|other| **other >= end.min(longest)).count() >= FULL_COPIES_MIN
}

async fn schedule(context: &NodeContext, outcome: Outcome, stored_bytes: &mut Option<u64>) -> io::Result<()> {
    check_peers(context).await?;
    if context.store.is_witness() {
        check_full_copies(context).await?;
    }
    let stored = match *stored_bytes {
        Some(bytes) => bytes,
        None => *stored_bytes.insert(blocking_with(&context.store, |store| store.stored_bytes()).await?),
    };
    let status = context.store.space();
    if status.full || status.space.is_some_and(|space| space.free < stored / 100 * REBUILD_SPACE_PERCENT) {
        return Err(io::Error::other("the disk has no room for a second copy of the data"));
    }
    write_marker(context, outcome).await
}

/// Schedules the rebuild for the next start.
pub(super) async fn write_marker(context: &NodeContext, outcome: Outcome) -> io::Result<()> {
    let disk = context.store.disk();
    let content: &[u8] = if outcome == Outcome::Promoted { PROMOTE } else { &[] };
    blocking(move || Files::open(disk)?.write(MARKER, content)).await?.map_err(io::Error::other)
}

/// A witness counts for the majority, but has no older bodies.
fn has_sound_full_node(peers: &BTreeMap<NodeId, SoundGroups>, witnesses: &BTreeSet<NodeId>, group: GroupId) -> bool {
    peers.iter().any(|(node, sound)| sound.contains_key(&group) && !witnesses.contains(node))
}

fn has_sound_majority(peers: &BTreeMap<NodeId, SoundGroups>, group: GroupId) -> bool {
    let views: Vec<_> = peers.values().filter_map(|sound| sound.get(&group)).collect();
    views
        .first()
        .is_some_and(|voters| views.iter().all(|other| other == voters) && is_majority(views.len(), voters.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_witness_is_rebuilt_only_when_two_full_nodes_have_its_entries() {
        assert!(is_on_full_nodes(Some(7), Some(9), &[Some(9), Some(7)]));
        assert!(is_on_full_nodes(Some(9), Some(7), &[Some(7), Some(7)]), "the last two are not committed");
        assert!(!is_on_full_nodes(Some(7), Some(9), &[Some(9), Some(6)]), "one is catching up");
        assert!(!is_on_full_nodes(Some(7), Some(9), &[Some(9), None]));
        assert!(!is_on_full_nodes(Some(7), Some(9), &[Some(9)]), "one is away");
    }

    #[test]
    fn a_refusal_names_the_nodes_that_are_down() {
        let text = |silent: &[&str]| refusal(silent, "reason".to_owned()).to_string();
        assert_eq!(text(&[]), "reason");
        assert_eq!(text(&["b"]), "b is unreachable, and reason");
        assert_eq!(text(&["a", "b"]), "a and b are unreachable, and reason");
    }
}
