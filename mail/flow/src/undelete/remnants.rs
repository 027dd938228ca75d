//! After a purge the database's files still have the mail: its headers and previews in deleted rows, and small messages
//! whole in log entries. Those are also in the log of another shard, if the message has passed its queue.

use super::retention::EarlyErasure;
use crate::limits::undelete::REWRITE_PAUSE;
use cluster::Cluster;
use cluster::runtime::blocking;
use futures::future::join_all;
use model::{GroupId, UnixMillis};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::time::Duration;
use storage::Erasures;

/// What is left to erase on this node.
#[derive(Clone, Default)]
pub(super) struct Remnants {
    /// The shards' [`model::mailbox::retained::erased_at`] in the last round. Before the first, those of the last
    /// complete rewrite, so that a restart forgets nothing.
    seen: Option<Erasures>,
    /// How far each log is still to be purged.
    logs: BTreeMap<GroupId, u64>,
    /// The shards whose rows are to be rewritten, along with all logs. `None` when the files are clean.
    due: Option<BTreeSet<GroupId>>,
}

impl Remnants {
    /// The logs of the shards with `erasures` must be purged up to those.
    pub async fn erase(&mut self, cluster: &Cluster, erasures: Erasures, now: UnixMillis) {
        // The logs of the last round: by now the other replicas have these entries.
        if !self.logs.is_empty() && self.purge_logs(cluster).await {
            self.due.get_or_insert_default();
        }
        self.notice(cluster, &erasures).await;

        let Some(groups) = &self.due else { return };
        let (groups, cluster, is_last) =
            (Vec::from_iter(groups.iter().copied()), cluster.clone(), self.logs.is_empty());
        let rewrite = move || -> io::Result<bool> {
            if !has_room_to_rewrite(&cluster, now) {
                return Ok(false);
            }
            cluster.store().erase_deleted(&groups)?;
            if is_last {
                cluster.store().record_erasures(&erasures)?;
            }
            Ok(true)
        };
        match blocking(rewrite).await {
            Ok(Ok(true)) => self.due = None,
            Ok(Ok(false)) => {}
            _ => tracing::info!("failed to flush the database after an erasure, will retry"),
        }
    }

    async fn notice(&mut self, cluster: &Cluster, erasures: &Erasures) {
        if erasures.is_empty() {
            return;
        }
        let store = cluster.store().clone();
        let seen = match self.seen.take() {
            Some(seen) => seen,
            None => blocking(move || store.recorded_erasures()).await.unwrap_or_default(),
        };

        let new = Vec::from_iter(erasures.iter().filter(|(group, index)| seen.get(group) != Some(index)));
        if !new.is_empty() {
            self.due.get_or_insert_default().extend(new.into_iter().map(|(group, _)| *group));
            let shards = cluster.status().groups.into_iter().filter(|status| !status.group.is_directory());
            self.logs = shards.filter_map(|status| Some((status.group, status.applied?))).collect();
        }
        self.seen = Some(seen.into_iter().chain(erasures.clone()).collect());
    }

    /// Returns whether all are purged. A log does so only when its files are synced, so that shows in a later round.
    async fn purge_logs(&mut self, cluster: &Cluster) -> bool {
        let stored = cluster.status().groups;
        let first_index = |group: GroupId| {
            let status = stored.iter().find(|status| status.group == group)?;
            Some((status.last_log? + 1).saturating_sub(status.log_entries))
        };
        self.logs.retain(|group, index| first_index(*group).is_some_and(|first| first <= *index));

        // A node that is away or behind would need a snapshot of every shard. Only a leader knows who is behind.
        if cluster.peers().iter().all(|peer| peer.connected) {
            let figures = cluster.figures();
            let is_replicated = |group: GroupId, index: u64| {
                let last = stored.iter().find(|status| status.group == group).and_then(|status| status.last_log);
                let mut lags = figures.iter().filter(|it| it.group == group).flat_map(|it| &it.lags);
                lags.all(|(_, lag)| Some(index + lag) <= last)
            };
            let due = self.logs.iter().filter(|(group, index)| is_replicated(**group, **index));
            join_all(due.map(|(group, index)| cluster.purge_log(*group, *index))).await;
        }
        self.logs.is_empty()
    }
}

/// Blocks.
fn has_room_to_rewrite(cluster: &Cluster, now: UnixMillis) -> bool {
    let early = cluster.read_stale(GroupId::DIRECTORY).ok().and_then(|rows| EarlyErasure::latest(&rows).ok()?);
    let is_recent = early.is_some_and(|early| Duration::from_millis(now.abs_diff(early.at)) < REWRITE_PAUSE);
    !is_recent && super::shortage(cluster).is_none()
}
