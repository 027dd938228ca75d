//! The pace of large changes: while a shard is busy, the session that changes much of it rests between its entries, so that
//! the mail of everybody else gets at least as much of the shard's time.

use crate::limits::{PART_QUICK, PART_REST_MAX};
use cluster::Cluster;
use cluster::runtime::{Instant, sleep};
use model::GroupId;
use std::time::Duration;

/// The entries of one large change, one after the other.
pub struct Pace<'a> {
    cluster: &'a Cluster,
    shard: GroupId,
    /// When the latest entry was proposed, and the last index of the local log before the rest that preceded it.
    latest: Option<(Instant, Option<u64>)>,
}

impl<'a> Pace<'a> {
    /// A change of `shard` that has proposed nothing yet.
    pub fn new(cluster: &'a Cluster, shard: GroupId) -> Self {
        Pace { cluster, shard, latest: None }
    }

    /// Waits until the next entry may be proposed. To be called right before each of them.
    pub async fn next(&mut self) {
        let index = self.cluster.last_log_index(self.shard);
        if let Some((proposed, before)) = self.latest {
            let entries = index.zip(before).and_then(|(index, before)| index.checked_sub(before));
            let rest = rest_after(proposed.elapsed(), entries);
            if !rest.is_zero() {
                sleep(rest).await;
            }
        }
        self.latest = Some((Instant::now(), index));
    }
}

/// The rest after an entry that took so long from its proposal to its reply, while the local log grew by `entries`.
/// A replica that is missing or lags does not show whether others wait.
fn rest_after(took: Duration, entries: Option<u64>) -> Duration {
    let is_alone = entries == Some(1);
    if is_alone || took < PART_QUICK { Duration::ZERO } else { took.min(PART_REST_MAX) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_busy_shard_gets_a_rest() {
        assert_eq!(rest_after(PART_QUICK / 2, Some(5)), Duration::ZERO);
        assert_eq!(rest_after(PART_QUICK * 2, Some(5)), PART_QUICK * 2);
        assert_eq!(rest_after(PART_REST_MAX * 10, Some(5)), PART_REST_MAX);
    }

    #[test]
    fn a_change_that_is_known_to_be_alone_does_not_rest() {
        assert_eq!(rest_after(PART_QUICK * 2, Some(1)), Duration::ZERO);
        for entries in [None, Some(0), Some(2)] {
            assert_eq!(rest_after(PART_QUICK * 2, entries), PART_QUICK * 2);
        }
    }
}
