//! Decides whether a low disk justifies erasing deleted mail early. That erases it on every replica, so the operator
//! gets time to act first, and it must make a difference (I19).

use crate::limits::undelete::{
    FULL_DISK_ALERT_DELAYS, FULL_DISK_GRACE, LOW_DISK_COUNTED_MAX, LOW_DISK_GAIN_PERCENT, LOW_DISK_GRACE,
    LOW_DISK_PERCENT, LOW_DISK_RECOUNT_WAIT, LOW_DISK_USABLE_PERCENT,
};
use cluster::Cluster;
use cluster::runtime::{Instant, blocking};
use model::mailbox::retained;
use std::collections::BTreeMap;
use std::time::Duration;

/// The current period of low space, if there is one.
#[derive(Clone, Default)]
pub(crate) struct LowDisk {
    since: Option<Instant>,
    /// When there was last too little deleted mail to help.
    futile_at: Option<Instant>,
}

impl LowDisk {
    /// The bytes and inodes to free now.
    pub async fn due(&mut self, cluster: &Cluster, alert_delay: Duration) -> Option<(u64, u64)> {
        let Some((bytes, files)) = shortage(cluster) else {
            *self = LowDisk::default();
            return None;
        };
        let since = *self.since.get_or_insert_with(|| {
            tracing::warn!("disk space is low; deleted mail may be erased before its retention ends");
            Instant::now()
        });
        let may_wait = since.elapsed() < grace(cluster.store().space().full, cluster.peers().is_empty(), alert_delay);
        if may_wait || self.futile_at.is_some_and(|at| at.elapsed() < LOW_DISK_RECOUNT_WAIT) {
            return None;
        }
        let space = cluster.store().space().space?;
        let bytes_min = if bytes > 0 { useful_gain(space.free, space.total) } else { 0 };
        let files_min = if files > 0 { useful_gain(space.files_free, space.files) } else { 0 };
        let local = cluster.clone();
        if blocking(move || retains(&local, bytes_min, files_min)).await.ok()? {
            return Some((bytes, files));
        }
        if self.futile_at.replace(Instant::now()).is_none() {
            tracing::warn!("deleted mail is kept: erasing it would not free enough disk space");
        }
        None
    }
}

/// How long nothing is erased. A single node with a full disk defers all mail meanwhile, so it only awaits its alert.
fn grace(is_full: bool, is_alone: bool, alert_delay: Duration) -> Duration {
    let for_alert = alert_delay.saturating_mul(FULL_DISK_ALERT_DELAYS).min(LOW_DISK_GRACE);
    match (is_full, is_alone) {
        (false, _) => LOW_DISK_GRACE,
        (true, false) => for_alert.max(FULL_DISK_GRACE),
        (true, true) => for_alert,
    }
}

/// The bytes and inodes that the disk lacks; `None` unless it is low, and on a witness: erasing frees nothing there.
pub fn shortage(cluster: &Cluster) -> Option<(u64, u64)> {
    if cluster.is_witness() {
        return None;
    }
    let lacking = |free: u64, total: u64| (total / 100 * LOW_DISK_PERCENT).saturating_sub(free);
    let space = cluster.store().space().space?;
    Some((lacking(space.free, space.total), lacking(space.files_free, space.files))).filter(|both| *both != (0, 0))
}

/// The least that is worth erasing for: it is noticeable, and the node accepts mail afterwards.
fn useful_gain(free: u64, total: u64) -> u64 {
    (total / 100 * LOW_DISK_USABLE_PERCENT).saturating_sub(free).max(total / 100 * LOW_DISK_GAIN_PERCENT)
}

/// Whether the local replicas retain that much in bodies that no other message shares. Blocks.
fn retains(cluster: &Cluster, mut bytes: u64, mut files: u64) -> bool {
    let disk = cluster.store().disk();
    let mut names_left = BTreeMap::new();
    for rows in cluster.shards().filter_map(|shard| cluster.read_stale(shard).ok()) {
        let ids = retained::oldest_ids(&rows, LOW_DISK_COUNTED_MAX).unwrap_or_default();
        let bodies = ids.into_iter().filter_map(|id| model::held_body::body_of(&rows, id).ok()?);
        for (hash, size) in bodies {
            // One link is the body's own.
            let names = || Some(disk.stat(&storage::bodies::place(&hash)).ok()??.links.saturating_sub(1));
            let Some(left) = names_left.remove(&hash).or_else(names) else { continue };
            if left > 1 {
                if names_left.len() < LOW_DISK_COUNTED_MAX {
                    names_left.insert(hash, left - 1);
                }
                continue;
            }
            bytes = bytes.saturating_sub(size);
            files = files.saturating_sub(1);
            if bytes == 0 && files == 0 {
                return true;
            }
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_disk_awaits_its_alert() {
        let minutes = |is_alone, delay: u64| grace(true, is_alone, Duration::from_secs(delay * 60)).as_secs() / 60;
        assert_eq!([1, 5, 20, 600].map(|delay| minutes(true, delay)), [2, 10, 40, 60]);
        assert_eq!([1, 5, 20, 600].map(|delay| minutes(false, delay)), [10, 10, 40, 60]);
    }

    #[test]
    fn a_useful_gain_is_noticeable_and_ends_the_refusal_of_mail() {
        assert_eq!([699, 499, 100].map(|free| useful_gain(free, 10_000)), [100, 100, 400]);
    }
}
