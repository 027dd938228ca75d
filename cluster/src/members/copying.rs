//! How far this node is with copying shards, and how long the rest will take.
//!
//! The directory lists only the few shards that are moving now. The node finds the others by running the planner to its
//! end, and takes their sizes from its peers.

use crate::health::report::CopyProgress;
use crate::health::status::{GroupStatus, Role};
use crate::limits::{COPY_PAUSE_MAX, COPY_PROGRESS_INTERVAL};
use crate::members::usage::{Measurements, is_placed_by_size};
use crate::node::context::NodeContext;
use crate::replicas::{DirectoryRows, PlacementInput, forecast};
use crate::runtime::Instant;
use model::GroupId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

/// A period in which this node has been copying shards.
pub struct Copying {
    began_at: Instant,
    updated_at: Instant,
    /// Every shard that the node has waited for in it.
    awaited: BTreeSet<GroupId>,
    measurements: Measurements,
}

/// Whether a node with these replicas is copying a shard.
pub fn is_copying(groups: &[GroupStatus]) -> bool {
    groups.iter().any(|status| status.role == Role::Learner && !status.group.is_directory())
}

/// Updates [`NodeContext::copy_progress`]. `period` is the state between calls.
pub async fn update(context: &NodeContext, period: &mut Option<Copying>) {
    let statuses = context.replicas.statuses();
    if !is_copying(&statuses) {
        period.take_if(|period| period.updated_at.elapsed() > COPY_PAUSE_MAX);
        *context.copy_progress.lock() = None;
        return;
    }

    let is_recent = period.as_ref().is_some_and(|period| period.updated_at.elapsed() < COPY_PROGRESS_INTERVAL);
    let Some(rows) = context.directory.last_rows().filter(|_| !is_recent) else { return };
    let now = Instant::now();
    let period = period.get_or_insert_with(|| Copying {
        began_at: now,
        updated_at: now,
        awaited: BTreeSet::new(),
        measurements: Measurements::default(),
    });
    period.updated_at = now;

    let mut shards = Vec::new();
    for (group, bytes) in future_shards(context, &rows, &mut period.measurements).await {
        if !statuses.iter().any(|status| status.group == group && status.role != Role::Learner) {
            period.awaited.insert(group);
            shards.push((bytes, received_bytes(context, group, bytes)));
        } else if period.awaited.contains(&group) {
            shards.push((bytes, bytes));
        }
    }
    *context.copy_progress.lock() = progress(&shards, period.began_at.elapsed());
}

/// The shards that this node will hold in the end, with the bytes of their messages.
async fn future_shards(
    context: &NodeContext,
    rows: &DirectoryRows,
    measurements: &mut Measurements,
) -> BTreeMap<GroupId, u64> {
    let connected = context.transport.peers().into_iter().filter(|peer| peer.connected);
    let reachable = BTreeSet::from_iter(connected.map(|peer| peer.node).chain([context.node]));
    let usage = measurements.of(context, reachable.iter().copied().collect()).await;

    let input = PlacementInput {
        nodes: &rows.nodes,
        groups: &rows.groups,
        settled: &rows.groups.keys().copied().collect(),
        reachable: &reachable,
        holding: &reachable,
        zones: &rows.zones,
        witnesses: &rows.witnesses,
        usage: is_placed_by_size(rows).then_some(&usage),
    };
    let size = |group| usage.values().filter_map(|node| node.shards.get(&group)).copied().max().unwrap_or(0);
    forecast(input, context.node).into_iter().map(|group| (group, size(group))).collect()
}

/// Bodies arrive in the order of their hashes, so the last one shows which part of a snapshot is here.
fn received_bytes(context: &NodeContext, group: GroupId, bytes: u64) -> u64 {
    let shelf = context.replicas.group(group).map_or(0, |group| group.context().received_shelf.load(Relaxed));
    bytes / 256 * u64::from(shelf)
}

/// Takes the size of each shard, and the bytes of it that have arrived within `elapsed`. `None` without any mail.
fn progress(shards: &[(u64, u64)], elapsed: Duration) -> Option<CopyProgress> {
    let total_bytes: u64 = shards.iter().map(|(bytes, _)| bytes).sum();
    let copied_bytes: u64 = shards.iter().map(|(_, copied)| copied).sum();

    let left_ms = (elapsed.as_millis() * u128::from(total_bytes - copied_bytes)).checked_div(copied_bytes.into());
    let left_ms = left_ms.filter(|_| elapsed >= COPY_PROGRESS_INTERVAL);
    let seconds_left = left_ms.and_then(|ms| u64::try_from(ms.div_ceil(1_000)).ok());
    (total_bytes > 0).then_some(CopyProgress { copied_bytes, total_bytes, seconds_left })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_from_the_rate_so_far() {
        let minute = Duration::from_secs(60);
        let expected = CopyProgress { copied_bytes: 150, total_bytes: 600, seconds_left: Some(180) };
        assert_eq!(progress(&[(100, 100), (200, 50), (300, 0)], minute), Some(expected));

        assert_eq!(progress(&[(100, 0)], minute).unwrap().seconds_left, None, "nothing has arrived");
        assert_eq!(progress(&[(100, 50)], Duration::ZERO).unwrap().seconds_left, None, "no time has passed");
        assert_eq!(progress(&[(0, 0)], minute), None);
    }
}
