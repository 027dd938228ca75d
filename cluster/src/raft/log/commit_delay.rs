//! Delays requests that would only carry a new commit index, so that the next entries carry it.
//!
//! openraft sends such a request to each follower after every commit, and the follower responds: half of all messages of
//! a group. A busy leader delays it by at most [`COMMIT_DELAY`], and not at all for a follower that waits for the entry.
//! A follower then applies later; nothing that is acknowledged, or read behind a barrier, depends on that.

use crate::health::load::Load;
use crate::limits::COMMIT_DELAY;
use crate::runtime::timeout;
use model::NodeId;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::watch;

/// Ends the delays of one group. Clones share it.
#[derive(Clone, Default)]
pub struct CommitDelay(watch::Sender<Due>);

#[derive(Default)]
struct Due {
    /// The index of the last entry that was appended.
    appended: u64,
    /// The highest index that each node has waited for.
    awaited: BTreeMap<NodeId, u64>,
}

impl CommitDelay {
    /// The log ends with the entry at `index` now.
    pub fn appended(&self, index: u64) {
        self.0.send_modify(|due| due.appended = index);
    }

    /// The replica on `node` waits until it has applied the entry at `index`.
    pub fn awaited(&self, node: NodeId, index: u64) {
        self.0.send_if_modified(|due| {
            let awaited = due.awaited.entry(node).or_default();
            index > std::mem::replace(awaited, index.max(*awaited))
        });
    }
}

/// The indexes that a follower was sent last.
#[derive(Clone, Copy)]
pub struct Sent {
    /// Of the last entry.
    pub last: u64,
    /// The commit index.
    pub commit: u64,
}

/// The delay of the requests to one follower.
pub struct FollowerDelay {
    group: CommitDelay,
    node: NodeId,
    load: Arc<Load>,
}

impl FollowerDelay {
    /// For the follower on `node`; `load` is the leader's.
    pub fn new(group: &CommitDelay, node: NodeId, load: &Arc<Load>) -> Self {
        FollowerDelay { group: group.clone(), node, load: load.clone() }
    }

    /// Returns when the next request is worth sending.
    pub async fn wait(&self, sent: Sent) {
        if sent.commit >= sent.last || !self.load.is_busy() {
            return;
        }
        let is_due = |due: &Due| due.appended != sent.last || due.awaited.get(&self.node) > Some(&sent.commit);
        let _ = timeout(COMMIT_DELAY, self.group.0.subscribe().wait_for(is_due)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::BUSY_PROPOSALS;
    use futures::FutureExt;
    use std::time::Duration;

    const SENT: Sent = Sent { last: 7, commit: 5 };
    const FOLLOWER: NodeId = NodeId(2);

    /// How long a request waits while so many proposals are in flight, when `event` happens meanwhile.
    async fn delay(proposals: usize, sent: Sent, event: impl FnOnce(&CommitDelay)) -> Duration {
        let (group, load, began) = (CommitDelay::default(), Arc::<Load>::default(), tokio::time::Instant::now());
        let _in_flight: Vec<_> = (0..proposals).map(|_| load.enter()).collect();
        group.appended(SENT.last);
        let follower = FollowerDelay::new(&group, FOLLOWER, &load);
        futures::future::join(follower.wait(sent), async { event(&group) }).map(|_| began.elapsed()).await
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_busy_leader_delays_a_commit_index_and_not_for_long() {
        assert_eq!(delay(BUSY_PROPOSALS, SENT, |_| ()).await, COMMIT_DELAY);
        assert!(delay(BUSY_PROPOSALS - 1, SENT, |_| ()).await.is_zero());
        assert!(delay(BUSY_PROPOSALS, Sent { commit: SENT.last, ..SENT }, |_| ()).await.is_zero());
        assert!(delay(BUSY_PROPOSALS, Sent { last: 6, ..SENT }, |_| ()).await.is_zero(), "entries wait");
    }

    #[tokio::test(start_paused = true)]
    async fn a_new_entry_or_a_waiting_follower_ends_the_delay() {
        let after = |event: fn(&CommitDelay)| delay(BUSY_PROPOSALS, SENT, event);
        assert!(after(|group| group.appended(8)).await.is_zero());
        assert!(after(|group| [6, 4].into_iter().for_each(|index| group.awaited(FOLLOWER, index))).await.is_zero());
        assert_eq!(after(|group| group.awaited(FOLLOWER, 5)).await, COMMIT_DELAY, "it has that commit index");
        assert_eq!(after(|group| group.awaited(NodeId(3), 7)).await, COMMIT_DELAY, "another follower waits");
    }
}
