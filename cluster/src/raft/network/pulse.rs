//! The pulse of a pair of nodes: one small call per heartbeat interval, made by the node with the lower id. Request and
//! response name the resting groups that their sender leads. That delays elections, and grants no lease. A list
//! that the receiver has confirmed is named by its fingerprint.

use crate::limits::PULSE_FRESH_FOR;
use crate::raft::codec;
use crate::runtime::Instant;
use faults::Fault;
use model::{GroupId, NodeId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

/// A request or a response.
#[derive(Debug, Serialize, Deserialize)]
pub struct Pulse {
    resting: Resting,
    /// The groups in the receiver's last pulse that the sender does not follow; `None` when no new pulse has arrived,
    /// or one with an unknown fingerprint.
    disputed: Option<Vec<GroupId>>,
    /// The list that the sender has received since its last pulse.
    confirms: Option<ListFingerprint>,
}

/// The resting groups that the sender leads and the receiver follows, each with its term.
type List = Vec<(GroupId, u64)>;

/// The start of a SHA-256. It only tells successive lists of one peer apart.
type ListFingerprint = [u8; 4];

#[derive(Debug, Serialize, Deserialize)]
enum Resting {
    Listed(List),
    Unchanged(ListFingerprint),
}

fn fingerprint_of(list: &List) -> ListFingerprint {
    let mut fingerprint = ListFingerprint::default();
    let digest = Sha256::digest(codec::encode(list));
    fingerprint.iter_mut().zip(digest.iter()).for_each(|(byte, hashed)| *byte = *hashed);
    fingerprint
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
    /// For the next pulse to the peer.
    confirms: Option<ListFingerprint>,
    /// The peer's last list.
    received: Option<(ListFingerprint, List)>,
    /// The list of this node that the peer has.
    confirmed: Option<ListFingerprint>,
}

impl PeerPulse {
    fn shorten(&mut self, list: List) -> Resting {
        self.confirmed = self.confirmed.filter(|confirmed| *confirmed == fingerprint_of(&list));
        self.confirmed.map_or(Resting::Listed(list), Resting::Unchanged)
    }

    /// `None` for an unknown fingerprint, which vouches for no group.
    fn expand(&mut self, resting: Resting) -> Option<List> {
        match resting {
            Resting::Listed(list) => {
                let fingerprint = fingerprint_of(&list);
                self.confirms = Some(fingerprint);
                self.received = Some((fingerprint, list.clone()));
                Some(list)
            }
            Resting::Unchanged(fingerprint) => {
                self.received.as_ref().filter(|(known, _)| *known == fingerprint).map(|(_, list)| list.clone())
            }
        }
    }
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
        let list: List = resting.collect();
        let mut peers = self.peers.lock();
        let peer = peers.entry(node).or_default();
        Pulse { resting: peer.shorten(list), disputed: peer.disputed.take(), confirms: peer.confirms.take() }
    }

    /// Handles a pulse of `node`; returns whether it answers one of this node.
    pub(in crate::raft) fn receive(&self, node: NodeId, pulse: Pulse) -> bool {
        if faults::planted(Fault::AnyPulseVouches) {
            for (_, replica) in self.all() {
                replica.accept_pulse(node, 0);
            }
        }
        let list = self.peers.lock().entry(node).or_default().expand(pulse.resting);
        let follows = |group, term| self.get(group).is_some_and(|replica| replica.accept_pulse(node, term));
        let disputed: Option<Vec<GroupId>> = list
            .map(|list| list.iter().filter(|(group, term)| !follows(*group, *term)).map(|(group, _)| *group).collect());
        for replica in pulse.disputed.iter().flatten().filter_map(|group| self.get(*group)) {
            faults::mark("rest disputed");
            replica.disputed();
        }
        let mut peers = self.peers.lock();
        let peer = peers.entry(node).or_default();
        peer.disputed = disputed;
        // A peer that does not answer may have restarted.
        peer.confirmed = pulse.confirms.or(peer.confirmed).filter(|_| pulse.disputed.is_some());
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

#[cfg(test)]
mod tests {
    use super::*;

    const LEADER: NodeId = NodeId(1);
    const FOLLOWER: NodeId = NodeId(2);

    #[derive(Default)]
    struct TestReplica {
        term: Mutex<Option<u64>>,
        heard: Mutex<Option<u64>>,
    }

    impl Pulsed for TestReplica {
        fn resting_term(self: Arc<Self>, _: NodeId) -> Option<u64> {
            *self.term.lock()
        }

        fn accept_pulse(self: Arc<Self>, _: NodeId, term: u64) -> bool {
            *self.heard.lock() = Some(term);
            true
        }

        fn disputed(self: Arc<Self>) {}
    }

    fn node(term: Option<u64>) -> (Pulses, Arc<TestReplica>) {
        let (pulses, replica) = (Pulses::default(), Arc::new(TestReplica::default()));
        *replica.term.lock() = term;
        let pulsed: Arc<dyn Pulsed> = replica.clone();
        pulses.add(GroupId(1), Arc::downgrade(&pulsed));
        (pulses, replica)
    }

    /// Whether the request had a list, the term that the follower has heard, and whether it has answered.
    fn exchange(leader: &Pulses, follower: &(Pulses, Arc<TestReplica>)) -> (bool, Option<u64>, bool) {
        let request = leader.compose(FOLLOWER);
        let is_listed = matches!(request.resting, Resting::Listed(_));
        follower.0.receive(LEADER, request);
        let heard = follower.1.heard.lock().take();
        (is_listed, heard, leader.receive(FOLLOWER, follower.0.compose(LEADER)))
    }

    #[test]
    fn a_list_is_repeated_until_it_is_confirmed() {
        let ((leader, replica), follower) = (node(Some(3)), node(None));
        assert_eq!(exchange(&leader, &follower), (true, Some(3), true));
        assert_eq!(exchange(&leader, &follower), (false, Some(3), true));
        *replica.term.lock() = None;
        let _lost = leader.compose(FOLLOWER);
        assert_eq!(exchange(&leader, &follower), (true, None, true));
        assert_eq!(exchange(&leader, &follower), (false, None, true));
    }

    #[test]
    fn a_restarted_follower_does_not_answer_a_fingerprint_and_gets_the_list() {
        let (leader, _replica) = node(Some(3));
        exchange(&leader, &node(None));
        let restarted = node(None);
        assert_eq!(exchange(&leader, &restarted), (false, None, false));
        assert_eq!(exchange(&leader, &restarted), (true, Some(3), true));
    }
}
