//! The pulse of a pair of nodes: one small call per heartbeat interval, made by the node with the lower id. Request and
//! response name the resting groups that their sender leads. That delays elections, and grants no lease.

use crate::limits::PULSE_FRESH_FOR;
use crate::runtime::Instant;
use faults::Fault;
use model::{GroupId, NodeId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

/// A request or a response.
#[derive(Debug, Serialize, Deserialize)]
pub struct Pulse {
    /// The resting groups that the sender leads and the receiver follows, each with its term.
    resting: Vec<(GroupId, u64)>,
    /// The groups in the receiver's last pulse that the sender does not follow; `None` when no new pulse has arrived.
    disputed: Option<Vec<GroupId>>,
}

/// A replica, as pulses concern it.
pub trait Pulsed: Send + Sync + 'static {
    /// Its term, when it leads, rests and has a follower on `node`.
    fn resting_term(self: Arc<Self>, node: NodeId) -> Option<u64>;

    /// `node` claims to lead in `term`; returns whether this replica follows it.
    fn accept_pulse(self: Arc<Self>, node: NodeId, term: u64) -> bool;

    /// A follower does not follow this replica.
    fn disputed(self: Arc<Self>);
}

/// The pulses of one node.
#[derive(Default)]
pub struct Pulses {
    replicas: Mutex<BTreeMap<GroupId, Weak<dyn Pulsed>>>,
    peers: Mutex<BTreeMap<NodeId, PeerPulse>>,
}

#[derive(Default)]
struct PeerPulse {
    /// When the peer last showed that it receives this node's pulses.
    answered: Option<Instant>,
    /// For the next pulse to the peer.
    disputed: Option<Vec<GroupId>>,
}

impl Pulses {
    /// Adds the replica of `group`, in place of an earlier one.
    pub(in crate::raft) fn add(&self, group: GroupId, replica: Weak<dyn Pulsed>) {
        self.replicas.lock().insert(group, replica);
    }

    /// Forgets all nodes except `peers`.
    pub(in crate::raft) fn retain(&self, peers: &BTreeSet<NodeId>) {
        self.peers.lock().retain(|node, _| peers.contains(node));
    }

    /// Whether `node` answers pulses.
    pub(in crate::raft) fn is_answered(&self, node: NodeId, allowance: Duration) -> bool {
        let answered = self.peers.lock().get(&node).and_then(|peer| peer.answered);
        answered.is_some_and(|at| at.elapsed() < PULSE_FRESH_FOR + allowance)
    }

    /// The next pulse to `node`.
    pub(in crate::raft) fn compose(&self, node: NodeId) -> Pulse {
        let resting = self.all().into_iter().filter_map(|(group, replica)| Some((group, replica.resting_term(node)?)));
        let resting = resting.collect();
        let disputed = self.peers.lock().get_mut(&node).and_then(|peer| peer.disputed.take());
        Pulse { resting, disputed }
    }

    /// Handles a pulse of `node`; returns whether it answers one of this node.
    pub(in crate::raft) fn receive(&self, node: NodeId, pulse: Pulse) -> bool {
        if faults::planted(Fault::AnyPulseVouches) {
            for (_, replica) in self.all() {
                replica.accept_pulse(node, 0);
            }
        }
        let follows = |group, term| self.get(group).is_some_and(|replica| replica.accept_pulse(node, term));
        let disputed = pulse.resting.iter().filter(|(group, term)| !follows(*group, *term));
        let disputed = disputed.map(|(group, _)| *group).collect();
        for replica in pulse.disputed.iter().flatten().filter_map(|group| self.get(*group)) {
            faults::mark("rest disputed");
            replica.disputed();
        }
        let mut peers = self.peers.lock();
        let peer = peers.entry(node).or_default();
        peer.disputed = Some(disputed);
        if pulse.disputed.is_some() {
            peer.answered = Some(Instant::now());
        }
        pulse.disputed.is_some()
    }

    fn get(&self, group: GroupId) -> Option<Arc<dyn Pulsed>> {
        self.replicas.lock().get(&group)?.upgrade()
    }

    fn all(&self) -> Vec<(GroupId, Arc<dyn Pulsed>)> {
        self.replicas.lock().iter().filter_map(|(group, replica)| Some((*group, replica.upgrade()?))).collect()
    }
}
