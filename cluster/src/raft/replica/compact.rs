//! How far a replica's log may be purged. A single replica keeps little; in a group each keeps half of its limit, and a
//! leader keeps what an offline replica will need, up to a larger limit.

use crate::limits::{LOG_ENTRIES_KEPT, READ_TIMEOUT, RECOVERY_TIMEOUT};
use crate::raft::replica::Replica;
use crate::raft::types::{LogId, TypeConfig};
use openraft::RaftMetrics;
use openraft::async_runtime::WatchReceiver;
use storage::LogSize;

type Metrics = RaftMetrics<TypeConfig>;

impl Replica {
    /// Takes a snapshot and purges the log before it, except for what [`last_to_purge`] keeps. Returns whether that was
    /// done.
    pub async fn compact(&self) -> bool {
        let context = self.context();
        let upto = last_to_purge(
            &self.metrics().borrow_watched(),
            context.log.size(),
            context.compaction_trigger.bounds().away,
            context.log.retained_after(),
        );
        let done = match upto {
            Some(upto) => self.purge(upto).await,
            None => true,
        };
        if done {
            context.compaction_trigger.log_compacted(context.log.size());
        }
        done
    }

    /// Purges the log up to the applied entry `upto` unless that is done, whatever other replicas still need. Returns
    /// `false` while the backup has not saved it.
    pub async fn ensure_purged(&self, upto: u64) -> bool {
        let purged = self.metrics().borrow_watched().purged;
        let is_saved = self.context().log.retained_after().is_none_or(|saved| saved >= upto);
        purged.is_some_and(|purged| purged.index >= upto) || (is_saved && self.purge(upto).await)
    }

    /// Takes a snapshot and purges the log up to and including `upto`, which must be applied.
    pub(in crate::raft) async fn purge(&self, upto: u64) -> bool {
        let covered = |log_id: Option<LogId>, index: u64| log_id.is_some_and(|log_id| log_id.index >= index);
        if self.raft().trigger().snapshot().await.is_err() {
            return false;
        }
        let built = move |metrics: &Metrics| covered(metrics.snapshot, upto);
        if self.raft().wait(Some(RECOVERY_TIMEOUT)).metrics(built, "snapshot").await.is_err() {
            return false;
        }
        if self.raft().trigger().purge_log(upto).await.is_err() {
            return false;
        }
        let purged = move |metrics: &Metrics| covered(metrics.purged, upto);
        self.raft().wait(Some(READ_TIMEOUT)).metrics(purged, "purge").await.is_ok()
    }
}

/// The last entry that neither a replica nor the backup is expected to need; `None` when nothing can be purged.
fn last_to_purge(metrics: &Metrics, size: LogSize, away: LogSize, retained_after: Option<u64>) -> Option<u64> {
    let is_alone = metrics.membership_config.membership().nodes().count() <= 1;
    let kept = if is_alone { LOG_ENTRIES_KEPT.min(size.entries / 8) } else { size.entries / 2 };
    let mut upto = metrics.last_applied?.index.checked_sub(kept)?.min(retained_after.unwrap_or(u64::MAX));
    let is_bounded = size.entries <= away.entries && size.bytes <= away.bytes;
    if let Some(replication) = metrics.replication.as_ref().filter(|_| is_bounded) {
        for matched in replication.values() {
            upto = upto.min(matched.as_ref()?.index);
        }
    }
    (Some(upto) > metrics.purged.map(|purged| purged.index)).then_some(upto)
}
