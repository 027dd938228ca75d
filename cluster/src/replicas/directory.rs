//! The local copy of the directory's nodes and placement. It may lag: every decision based on it is verified by a read
//! or a proposal that detects old rows.

use crate::limits::DISK_OPERATION_SLOW;
use crate::replicas::local::LocalReplicas;
use crate::replicas::voters::voters;
use crate::runtime::{next_beat, sleep, timeout, timeout_at};
use crate::watch::Subscription;
use model::directory::row::{GroupRow, NodeRow, NodeState};
use model::directory::zones::Zones;
use model::directory::{account_ids, view, witnesses};
use model::{AccountId, GroupId, NodeId, ReadError, UnixMillis};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use storage::ReadView;

/// Changes within this time are handled together.
const GATHER: Duration = Duration::from_millis(20);

/// One read of the directory.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DirectoryRows {
    /// Every node that has ever been a member.
    pub nodes: BTreeMap<NodeId, NodeRow>,
    /// The desired placement.
    pub groups: BTreeMap<GroupId, GroupRow>,
    /// The highest replica id that was drawn: these rows know nothing of replicas above it.
    pub drawn: u64,
    /// When the first account was made, while no second one has been; [`UnixMillis::MAX`] before the first.
    pub unused_since: Option<UnixMillis>,
    /// The active format version.
    pub active_format: u32,
    /// Whether the cluster has ever continued with one node alone.
    pub was_recovered: bool,
    /// The zones of the nodes, and the preferred one.
    pub zones: Zones,
    /// The nodes that are witnesses, removed ones included.
    pub witnesses: BTreeSet<NodeId>,
}

/// The desired replicas of one group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DesiredGroup {
    /// Each replica and its node.
    pub places: BTreeMap<u64, NodeId>,
    /// Those that vote.
    pub voters: BTreeSet<u64>,
}

impl DirectoryRows {
    fn read(view: &ReadView) -> Result<Self, ReadError> {
        let (nodes, groups) = (view::nodes(view)?, view::groups(view)?);
        let (drawn, active_format) = (view::counter(view, "replica")?, view::active_format(view)?);
        let (was_recovered, zones) = (view::recovery(view)?.is_some(), Zones::read(view)?);
        let unused_since = match account_ids::last(view)? {
            AccountId(0) => Some(UnixMillis::MAX),
            first @ AccountId(1) => view::account(view, first)?.map(|row| row.created_at),
            _ => None,
        };
        Ok(DirectoryRows {
            nodes,
            groups,
            drawn,
            unused_since,
            active_format,
            was_recovered,
            zones,
            witnesses: witnesses::all(view)?,
        })
    }

    /// Whether the directory lists a node as a witness.
    pub fn is_witness(&self, node: NodeId) -> bool {
        self.witnesses.contains(&node)
    }

    /// The desired replicas of a group; `None` when it has no row.
    pub fn desired(&self, group: GroupId) -> Option<DesiredGroup> {
        let row = self.groups.get(&group)?;
        let places = row.replicas.iter().map(|place| (place.replica, place.node)).collect();
        Some(DesiredGroup { places, voters: voters(group, row, &self.nodes, &self.zones, &self.witnesses) })
    }

    /// Whether the rows are new enough to know a replica and do not list it.
    pub fn has_dropped(&self, group: GroupId, replica: u64) -> bool {
        let lists = |row: &GroupRow| row.replicas.iter().any(|place| place.replica == replica);
        self.drawn >= replica && self.groups.get(&group).is_some_and(|row| !lists(row))
    }

    /// The members of the cluster.
    pub fn members(&self) -> impl Iterator<Item = (NodeId, &NodeRow)> {
        self.nodes.iter().filter(|(_, row)| row.is_member()).map(|(node, row)| (*node, row))
    }

    /// The state of a node in the directory.
    pub fn state(&self, node: NodeId) -> Option<NodeState> {
        self.nodes.get(&node).map(|row| row.state)
    }
}

/// Reads the directory, and again only when it has changed.
pub struct Directory {
    replicas: Arc<LocalReplicas>,
    last: Mutex<Option<(u64, u64, Arc<DirectoryRows>)>>,
}

impl Directory {
    /// The directory among the replicas in `replicas`.
    pub fn new(replicas: Arc<LocalReplicas>) -> Self {
        Directory { replicas, last: Mutex::new(None) }
    }

    /// The current rows; `None` while this node has no replica of the directory, or an empty one.
    pub async fn rows(&self) -> Option<Arc<DirectoryRows>> {
        let group = self.replicas.group(GroupId::DIRECTORY)?;
        let (replica, version) = (group.context().replica, group.context().changes.version());
        if let Some((_, _, rows)) = self.last.lock().as_ref().filter(|(of, at, _)| (*of, *at) == (replica, version)) {
            return Some(rows.clone());
        }
        let state = group.context().state.clone();
        let read = crate::runtime::blocking(move || {
            let view = state.read().map_err(|error| ReadError(error.to_string()))?;
            DirectoryRows::read(&view)
        });
        match read.await.ok()? {
            Ok(rows) if rows.nodes.is_empty() && rows.groups.is_empty() => None,
            Ok(rows) => {
                let rows = Arc::new(rows);
                *self.last.lock() = Some((replica, version, rows.clone()));
                Some(rows)
            }
            Err(error) => {
                tracing::error!(%error, "the directory cannot be read");
                None
            }
        }
    }

    /// The rows that were read last. Reads memory only.
    pub fn last_rows(&self) -> Option<Arc<DirectoryRows>> {
        self.last.lock().as_ref().map(|(_, _, rows)| rows.clone())
    }

    /// The current rows, or the last ones if they cannot be read in time.
    pub async fn recent_rows(&self) -> Option<Arc<DirectoryRows>> {
        timeout(DISK_OPERATION_SLOW, self.rows()).await.ok().flatten().or_else(|| self.last_rows())
    }

    /// Subscribes to changes from now on.
    pub fn watch(&self) -> DirectoryWatch {
        DirectoryWatch { replicas: self.replicas.clone(), subscription: None }
    }
}

/// Waits for changes of the directory.
pub struct DirectoryWatch {
    replicas: Arc<LocalReplicas>,
    subscription: Option<Subscription>,
}

impl DirectoryWatch {
    /// Returns after a change, at the latest after `patience`. Changes since the last call count.
    pub async fn changed(&mut self, patience: Duration) {
        if self.subscription.is_none() {
            let group = self.replicas.group(GroupId::DIRECTORY);
            self.subscription = group.map(|group| group.context().changes.subscribe());
        }
        let Some(subscription) = &mut self.subscription else { return sleep(patience).await };
        match timeout_at(next_beat(patience), subscription.next()).await {
            Ok(Some(_)) => {
                sleep(GATHER).await;
                while let Ok(Some(_)) = timeout(Duration::ZERO, subscription.next()).await {}
            }
            // The replica was removed; another one may be created.
            Ok(None) => {
                self.subscription = None;
                sleep(patience).await;
            }
            Err(_) => {}
        }
    }
}
