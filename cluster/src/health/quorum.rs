//! The groups that have lost their quorum, as far as this node can see; `members/quorum_check.rs` detects them.
//!
//! This decides neither what is acknowledged nor what is read; consensus does. It only makes requests fail early that
//! would time out.

use model::{GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tokio::sync::watch;

/// Groups without a quorum, and their unresponsive voters.
pub type LostQuorums = BTreeMap<GroupId, BTreeSet<NodeId>>;

/// The groups that have lost their quorum.
pub struct QuorumMonitor {
    lost: watch::Sender<Arc<LostQuorums>>,
}

impl Default for QuorumMonitor {
    fn default() -> Self {
        QuorumMonitor { lost: watch::Sender::new(Arc::default()) }
    }
}

impl QuorumMonitor {
    /// Whether a group has no quorum.
    pub fn has_lost(&self, group: GroupId) -> bool {
        self.lost.borrow().contains_key(&group)
    }

    /// Waits until a group has a quorum, or has none.
    pub async fn until(&self, group: GroupId, has_quorum: bool) {
        let mut lost = self.lost.subscribe();
        // The sender is `self`, which outlives this.
        let _ = lost.wait_for(|lost| lost.contains_key(&group) != has_quorum).await;
    }

    /// The groups that have lost their quorum.
    pub fn lost(&self) -> Arc<LostQuorums> {
        self.lost.borrow().clone()
    }

    /// Waits until the lost quorums differ from `known`.
    pub async fn changed(&self, known: &LostQuorums) {
        let mut lost = self.lost.subscribe();
        // The sender is `self`, which outlives this.
        let _ = lost.wait_for(|lost| **lost != *known).await;
    }

    /// Replaces the lost quorums and notifies the waiting tasks when they differ.
    pub fn publish(&self, lost: LostQuorums) {
        self.lost.send_if_modified(|known| {
            let is_new = **known != lost;
            if is_new {
                *known = Arc::new(lost);
            }
            is_new
        });
    }
}

/// Whether `count` voters out of `of` are a majority.
pub fn is_majority(count: usize, of: usize) -> bool {
    of == 0 || count > of / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn half_of_the_voters_is_no_majority() {
        assert_eq!([(0, 1), (1, 2), (1, 3), (2, 4), (2, 5)].map(|(count, of)| is_majority(count, of)), [false; 5]);
        assert_eq!([(1, 1), (2, 2), (2, 3), (3, 4), (3, 5)].map(|(count, of)| is_majority(count, of)), [true; 5]);
    }
}
