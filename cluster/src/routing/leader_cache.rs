//! Finding the leader of a group: as the local replica knows it, else as another node has named it, else one of the
//! nodes in the directory.

use crate::limits::{LAGGING_REMEMBERED_FOR, RETRY_BACKOFF_MAX, RETRY_BACKOFF_MIN};
use crate::raft::{Leadership, Replica};
use crate::routing::Router;
use crate::runtime::{Doubling, Instant, sleep, timeout_at};
use model::{GroupId, NodeId};
use parking_lot::Mutex;
use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

/// Whether the group exists in any cluster; when not, there is no leader to hint at.
pub fn exists(group: GroupId) -> Result<(), Option<NodeId>> {
    if group.0 <= model::limits::SHARDS { Ok(()) } else { Err(None) }
}

/// Where to send a request.
pub enum Target {
    /// The local replica leads.
    Local(Replica),
    /// Another node leads, or may know who does.
    Remote(NodeId),
    /// No leader is known.
    Unknown,
}

/// The last known leaders of groups without a local replica. One entry per group at most.
#[derive(Default)]
pub struct LeaderCache {
    leaders: Mutex<HashMap<GroupId, NodeId>>,
    /// Groups whose local replica lagged, and until when that is remembered.
    lagging: Mutex<HashMap<GroupId, Instant>>,
}

impl LeaderCache {
    fn leader(&self, group: GroupId) -> Option<NodeId> {
        self.leaders.lock().get(&group).copied()
    }

    /// Remembers a leader that has responded as such.
    pub fn remember(&self, group: GroupId, node: NodeId) {
        self.leaders.lock().insert(group, node);
    }

    /// Whether the local replica lagged a moment ago.
    pub fn is_lagging(&self, group: GroupId) -> bool {
        self.lagging.lock().get(&group).is_some_and(|until| Instant::now() < *until)
    }

    /// The local replica lags behind its leader.
    pub fn record_lag(&self, group: GroupId) {
        self.lagging.lock().insert(group, Instant::now() + LAGGING_REMEMBERED_FOR);
    }

    /// Forgets the leader: it does not respond, or does not lead any more.
    pub fn forget(&self, group: GroupId) {
        self.leaders.lock().remove(&group);
    }
}

/// The attempts of one request: how many there were, and what the last one revealed.
pub struct Attempts {
    count: u32,
    hint: Option<NodeId>,
    asked: Option<NodeId>,
    pub(super) deadline: Instant,
}

impl Attempts {
    /// No attempt yet.
    pub fn new(deadline: Instant) -> Self {
        Attempts { count: 0, hint: None, asked: None, deadline }
    }

    /// Continues with another deadline.
    pub fn again(self, deadline: Instant) -> Self {
        Attempts { deadline, ..self }
    }

    /// A node has named the leader, or said that it knows none.
    pub fn learn(&mut self, hint: Option<NodeId>) {
        self.hint = hint;
    }

    /// The node leads and cannot commit yet, as right after its election. It is asked again: another may be dead.
    pub fn found_leader(&mut self) {
        self.asked = None;
    }
}

impl Router {
    /// The local replica of a group, when it runs.
    pub(super) fn replica(&self, group: GroupId) -> Option<Replica> {
        self.groups.group(group)?.replica()
    }

    /// The next node to try: not the same node twice in a row when others may know more.
    pub(super) async fn target(&self, group: GroupId, attempts: &mut Attempts) -> Target {
        // A hint is newer than the local state, but valid only for one attempt.
        let hint = attempts.hint.take().filter(|node| *node != self.node);
        let mut target = match hint {
            Some(node) => Target::Remote(node),
            None => self.known(group, attempts).await,
        };
        if let Target::Remote(node) = target
            && attempts.asked == Some(node)
            && let Target::Remote(other) = self.listed(group, attempts.count, Some(node)).await
        {
            target = Target::Remote(other);
        }
        attempts.asked = if let Target::Remote(node) = target { Some(node) } else { None };
        target
    }

    async fn known(&self, group: GroupId, attempts: &Attempts) -> Target {
        match self.replica(group) {
            Some(replica) => match replica.leadership() {
                Leadership { here: true, .. } => Target::Local(replica),
                Leadership { leader: Some((_, node)), .. } if node != self.node => Target::Remote(node),
                // This replica may be removed from its group, or not be added yet: then others know more.
                _ if attempts.count % 2 == 1 => self.listed(group, attempts.count / 2, None).await,
                _ => Target::Unknown,
            },
            None => match self.leaders.leader(group) {
                Some(node) => Target::Remote(node),
                None => self.listed(group, attempts.count, None).await,
            },
        }
    }

    /// One of the nodes that the directory lists for a group, another with every attempt.
    async fn listed(&self, group: GroupId, count: u32, except: Option<NodeId>) -> Target {
        let mut nodes = self.nodes_of(group).await;
        nodes.retain(|node| *node != self.node && Some(*node) != except);
        let turn = nodes.len().checked_sub(1).map(|last| count as usize % (last + 1));
        turn.and_then(|turn| nodes.get(turn).copied()).map_or(Target::Unknown, Target::Remote)
    }

    /// The nodes that hold a group, in the local copy of the directory.
    pub(super) async fn nodes_of(&self, group: GroupId) -> Vec<NodeId> {
        let Some(directory) = self.groups.group(GroupId::DIRECTORY) else { return Vec::new() };
        let looked_up = crate::runtime::blocking(move || {
            let rows = directory.context().state.read().ok()?;
            model::directory::view::group(&rows, group).ok()?
        });
        let row = looked_up.await.ok().flatten();
        row.map(|row| row.replicas.iter().map(|place| place.node).collect()).unwrap_or_default()
    }

    /// The node that leads a group, as far as it is known here.
    pub fn leader_of(&self, group: GroupId) -> Option<NodeId> {
        match self.replica(group) {
            Some(replica) => replica.leadership().leader.map(|(_, node)| node),
            None => self.leaders.leader(group),
        }
    }

    /// The other nodes that hold a group, as far as they are known here.
    pub async fn others_of(&self, group: GroupId) -> BTreeSet<NodeId> {
        let mut nodes: BTreeSet<NodeId> = match self.replica(group) {
            Some(replica) => replica.members().nodes.into_values().collect(),
            None => self.nodes_of(group).await.into_iter().collect(),
        };
        nodes.remove(&self.node);
        nodes
    }

    /// Waits before the next attempt: until the leader changes as seen from here, or for a backoff. `false` when the
    /// deadline has passed.
    pub(super) async fn pause(&self, group: GroupId, attempts: &mut Attempts) -> bool {
        let wait = wait_before(attempts.count);
        attempts.count = attempts.count.saturating_add(1);
        let changed = async {
            let Some(replica) = self.replica(group) else { return sleep(wait).await };
            let leads = async {
                // A stopped replica reports no more changes: without the backoff the next attempt would follow at once.
                if replica.leadership_after(replica.leadership()).await.is_none() {
                    faults::mark("request waits for a stopped replica");
                    std::future::pending::<()>().await;
                }
            };
            tokio::select! {
                biased;
                () = leads => {}
                () = sleep(wait) => {}
            }
        };
        timeout_at(attempts.deadline, changed).await.is_ok()
    }
}

fn wait_before(count: u32) -> Duration {
    // A hint costs a node one look-up, so the first retry after one may follow at once.
    match count {
        0 => Duration::from_millis(1),
        _ => Doubling::new(RETRY_BACKOFF_MIN, RETRY_BACKOFF_MAX).after(count),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_grow_to_their_bound() {
        assert!(wait_before(0) < RETRY_BACKOFF_MIN);
        assert_eq!(wait_before(1), RETRY_BACKOFF_MIN * 2);
        assert_eq!(wait_before(u32::MAX), RETRY_BACKOFF_MAX);
    }
}
