//! Decides from its peers' testimonies what a replica may do. Pure; `docs/decisions/old-data.md` has the reasoning.

use super::lineage::Lineage;
use super::testimony::{Electorate, Mark, Testimony};
use crate::health::history::{Fence, IncidentKind};
use crate::raft::types::{LeaderId, LogId};
use faults::Fault;
use model::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The part of a [`Standing`] that survives a restart.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    pub replica: u64,
    pub incarnation: u64,
    /// Why the replica may lack something that it acknowledged.
    pub fenced: Option<IncidentKind>,
    pub recorded: BTreeMap<NodeId, Mark>,
    /// Unapplied entries up to this one count as committed, since a lost history may have acknowledged them. The
    /// evidence for that is in another group, whose replica may be replaced first.
    pub presumed: Option<u64>,
}

/// At least what a fenced replica can have acknowledged.
#[derive(Clone, Copy, Debug)]
struct Floor {
    vote: Option<LeaderId>,
    log: Option<LogId>,
}

/// A replica among its peers.
#[derive(Default)]
pub struct Standing {
    pub record: Record,
    pub lineage: Lineage,
    /// The last durable vote.
    pub vote: Option<LeaderId>,
    pub applied: Option<LogId>,
    pub electorate: Electorate,
    /// The latest testimony of each peer that responds.
    pub peers: BTreeMap<NodeId, Testimony>,
    /// The peers that say that they have no replica of the group.
    pub without_replica: BTreeSet<NodeId>,
    /// All other nodes of the cluster; `None` while the directory here may be too old to tell.
    pub nodes: Option<BTreeSet<NodeId>>,
    /// The peers that are witnesses.
    pub witnesses: BTreeSet<NodeId>,
    /// The peer whose entries or snapshot were last admitted.
    pub sender: Option<NodeId>,
    /// The last leader that has testified under its vote.
    leader: Option<(NodeId, LeaderId)>,
    floor: Option<Floor>,
    /// The replica has reached its floor. It stays fenced until that is on disk.
    has_recovered: bool,
}

impl Standing {
    pub fn new(record: Record, lineage: Lineage) -> Self {
        Standing { record, lineage, ..Standing::default() }
    }

    pub fn applied_index(&self) -> Option<u64> {
        self.applied.map(|applied| applied.index)
    }

    /// The log reaches `entry`, perhaps by a snapshot, whose lineage is that of its sender.
    pub fn cover(&mut self, entry: LogId) {
        if !self.lineage.lacks(entry) {
            return;
        }
        let sent = self.sender.and_then(|node| self.peers.get(&node));
        match sent.filter(|sent| sent.lineage.id_at(entry.index) == Some(entry)) {
            Some(sent) => self.lineage.splice(&sent.lineage),
            None => self.lineage = Lineage::ending_with(entry),
        }
        self.lineage.truncate_after(Some(entry.index));
    }

    /// For `node`, which has applied up to `applied`.
    pub fn testify(&self, node: NodeId, applied: Option<u64>) -> Testimony {
        let Record { replica, incarnation, fenced, ref recorded, .. } = self.record;
        Testimony {
            own: Mark { replica, incarnation, vote: self.vote, committed: self.applied },
            lineage: self.lineage.since(applied.min(self.applied_index())),
            electorate: self.electorate.clone(),
            is_fenced: fenced.is_some(),
            recorded: recorded.get(&node).copied(),
        }
    }

    /// Returns whether the testimony has just shown this replica's data to be old.
    pub fn receive(&mut self, node: NodeId, testimony: Testimony) -> bool {
        let recorded = testimony.recorded.filter(|mark| mark.replica == self.record.replica);
        let is_old = self.record.fenced.is_none() && recorded.is_some_and(|mark| self.is_below(mark));
        // It is too late for a fence then, which would only take the quorum from one side.
        if !self.conflicts(&testimony) {
            self.record.recorded.entry(node).or_default().merge(testimony.own);
            if is_old {
                self.raise_fence(IncidentKind::OldData);
            }
            self.record.incarnation = self.record.incarnation.max(recorded.map_or(0, |mark| mark.incarnation));
        }
        self.peers.insert(node, testimony);
        is_old
    }

    fn is_below(&self, mark: Mark) -> bool {
        let has_less = mark.vote > self.vote || mark.committed.is_some_and(|entry| self.lineage.lacks(entry));
        mark.incarnation > self.record.incarnation || (mark.incarnation == self.record.incarnation && has_less)
    }

    /// As the leader: the replica on `node` has acknowledged the log up to `matched`.
    pub fn record_match(&mut self, node: NodeId, replica: u64, matched: Option<LogId>) {
        let mark = self.record.recorded.entry(node).or_default();
        let incarnation = if mark.replica == replica { mark.incarnation } else { 0 };
        mark.merge(Mark { replica, incarnation, vote: None, committed: matched.min(self.applied) });
    }

    /// The replica has lost something, so what it knew about its peers may be from before that.
    pub fn raise_fence(&mut self, cause: IncidentKind) {
        if cause == IncidentKind::OldData && faults::planted(Fault::OldDataVotes) {
            return;
        }
        self.record.fenced = Some(cause);
        self.floor = None;
        self.has_recovered = false;
        self.nodes = None;
        self.peers.clear();
    }

    /// The replica has the state of another history now.
    pub fn restart(&mut self, lineage: Lineage) {
        self.lineage = lineage;
        self.leader = None;
        self.record.presumed = None;
        self.record.recorded.clear();
        self.raise_fence(IncidentKind::Diverged);
    }

    fn testimonies(&self) -> impl Iterator<Item = (NodeId, &Testimony)> {
        self.peers.iter().map(|(node, testimony)| (*node, testimony))
    }

    pub fn testimony(&self, node: NodeId) -> Option<&Testimony> {
        self.peers.get(&node)
    }

    /// Whether a peer has committed another entry than one that is committed here.
    fn conflicts(&self, peer: &Testimony) -> bool {
        let committed = self.applied_index().max(self.record.presumed).min(peer.applied());
        self.lineage.differs_up_to(&peer.lineage, committed) && !faults::planted(Fault::DivergenceIgnored)
    }

    /// Whether `peer`, whose lineage may not reach the fork, has committed an entry of `other` after it.
    fn conflicts_through(&self, peer: &Testimony, other: &Testimony) -> bool {
        let is_shared = peer.own.committed.is_some_and(|entry| other.lineage.id_at(entry.index) == Some(entry));
        is_shared && self.conflicts(other) && self.lineage.differs_up_to(&other.lineage, peer.applied())
    }

    pub fn conflicts_with(&self, node: NodeId) -> bool {
        self.testimony(node).is_some_and(|peer| self.conflicts(peer))
    }

    pub fn has_conflict(&self) -> bool {
        self.testimonies().any(|(_, peer)| self.conflicts(peer))
    }

    /// Whether a peer has all that is applied here, and none contradicts it.
    pub fn is_redundant(&self) -> bool {
        let has_copy =
            self.applied.is_none() || self.peers.keys().any(|node| self.is_continued_by(*node, self.applied));
        has_copy && !self.has_conflict()
    }

    /// Where the log of `node` differs from this one, committed or not.
    pub fn fork_from(&self, node: NodeId) -> Option<u64> {
        Some(self.lineage.fork(&self.testimony(node)?.lineage)?.index)
    }

    /// Keeps unapplied entries that `node` would overwrite, if there is evidence of a lost history: `has_diverged` in
    /// another group, or a log id that names two entries.
    pub fn presume_committed(&mut self, node: NodeId, has_diverged: bool) {
        let Some(peer) = self.testimony(node) else { return };
        let fork = self.lineage.fork(&peer.lineage).filter(|fork| Some(fork.index) <= peer.applied());
        let fork = fork.filter(|fork| has_diverged || fork.is_hidden);
        self.record.presumed = self.record.presumed.max(fork.map(|fork| fork.index));
    }

    /// Whether a quorum of its voters share this replica's history.
    fn has_quorum(&self) -> bool {
        self.electorate.is_quorum(|replica, node| {
            replica == self.record.replica || (self.peers.contains_key(&node) && !self.conflicts_with(node))
        })
    }

    /// A peer whose history contradicts this one and is that of a quorum; a full node rather than a witness.
    ///
    /// After a change of voters, both can have one. The later voters prevail then, and also if neither has one
    /// although all nodes have responded.
    pub fn outvoted_by(&self) -> Option<NodeId> {
        let has_responded = |node: &NodeId| self.peers.contains_key(node) || self.without_replica.contains(node);
        let is_stuck = !self.has_quorum() && self.nodes.as_ref().is_some_and(|nodes| nodes.iter().all(has_responded));
        let wins = |(_, winner): &(NodeId, &Testimony)| {
            let supports = |replica: u64, node: NodeId| {
                self.testimony(node).is_some_and(|peer| {
                    let is_prefix = peer.applied() <= winner.applied()
                        && !peer.lineage.differs_up_to(&winner.lineage, peer.applied());
                    let contradicts = self.conflicts(peer) || self.conflicts_through(peer, winner);
                    peer.own.replica == replica && contradicts && is_prefix
                })
            };
            // An old copy from before the group grew is a quorum by itself.
            let is_alone = winner.electorate.is_quorum(|replica, _| replica == winner.own.replica);
            let is_outgrown = self.electorate.votes(self.record.replica) && is_alone;
            let prevails = self.electorate.newest() > winner.electorate.newest() && self.has_quorum();
            let yields = is_stuck && self.electorate.newest() < winner.electorate.newest() && self.conflicts(winner);
            yields || (winner.electorate.is_quorum(supports) && !is_outgrown && !prevails)
        };
        self.testimonies().filter(wins).map(|(node, _)| node).min_by_key(|node| self.witnesses.contains(node))
    }

    /// The peers that share this replica's history.
    fn agreeing(&self) -> impl Iterator<Item = &Testimony> {
        self.testimonies().map(|(_, peer)| peer).filter(|peer| !self.conflicts(peer))
    }

    /// That of the longest log: the one of a replica with old data may be long outdated.
    fn latest_electorate(&self) -> &Electorate {
        let ahead = self.agreeing().filter(|peer| peer.lineage.last() > self.lineage.last());
        ahead.max_by_key(|peer| peer.lineage.last()).map_or(&self.electorate, |peer| &peer.electorate)
    }

    fn is_sound(&self, replica: u64, node: NodeId) -> bool {
        self.testimony(node).is_some_and(|peer| peer.own.replica == replica && !peer.is_fenced && !self.conflicts(peer))
    }

    /// The other voters that have not testified. One without a replica cannot tell where the group has moved, so all
    /// nodes are awaited in its place.
    fn silent(&self) -> BTreeSet<NodeId> {
        let voters = self.latest_electorate().voters.iter().flatten().filter(|(id, _)| **id != self.record.replica);
        let mut awaited = BTreeSet::from_iter(voters.map(|(_, node)| *node));
        if let Some(nodes) = self.nodes.as_ref().filter(|_| !awaited.is_disjoint(&self.without_replica)) {
            awaited = &(&awaited | nodes) - &self.without_replica;
        }
        awaited.retain(|node| !self.peers.contains_key(node));
        awaited
    }

    /// What a quorum decided is known to a sound voter of each possible quorum, or else to no replica at all.
    fn survey(&self) -> Option<Floor> {
        let electorate = self.latest_electorate();
        let is_open = electorate.is_quorum(|replica, node| !self.is_sound(replica, node));
        if electorate.voters.is_empty() || (is_open && !self.silent().is_empty()) {
            return None;
        }
        let voters = || self.agreeing().filter(|peer| electorate.votes(peer.own.replica));
        Some(Floor {
            vote: voters().filter_map(|peer| peer.own.vote).max(),
            log: voters().filter_map(|peer| peer.lineage.last()).max(),
        })
    }

    /// One step of a fenced replica's recovery, whose log is durable up to `durable`. Returns a vote that it must
    /// adopt before it follows a leader.
    pub fn recover(&mut self, durable: Option<u64>) -> Option<LeaderId> {
        self.record.fenced?;
        if let Some(now) = self.survey() {
            // A peer may since have lost entries that it had not synced.
            let first = self.floor.unwrap_or(now);
            self.floor = Some(Floor { log: first.log.min(now.log), ..first });
        }
        let floor = self.floor?;
        if self.vote < floor.vote {
            return floor.vote;
        }
        self.has_recovered |= durable.and_then(|index| self.lineage.id_at(index)) >= floor.log;
        None
    }

    /// The record that ends the fence, once the replica has recovered.
    pub fn lifted(&self) -> Option<Record> {
        let lifted = || Record { fenced: None, incarnation: self.record.incarnation + 1, ..self.record.clone() };
        self.has_recovered.then(lifted)
    }

    /// Ends the fence, now that `durable` from [`Self::lifted`] is on disk. Any earlier, a crash would bring it back
    /// after others have counted on the replica, and it would wait for voters that may be lost by then.
    pub fn lift(&mut self, durable: &Record) {
        if self.has_recovered && durable.incarnation > self.record.incarnation {
            self.record.fenced = None;
            self.record.incarnation = durable.incarnation;
            self.floor = None;
            self.has_recovered = false;
        }
    }

    /// Whether the replica may acknowledge anything to `node`.
    pub fn may_follow(&self, node: NodeId) -> bool {
        let knows_its_vote = self.record.fenced.is_none() || self.floor.is_some_and(|floor| self.vote >= floor.vote);
        knows_its_vote && !self.conflicts_with(node)
    }

    /// As [`Self::may_follow`] for a heartbeat, which can truncate and commit entries without opening a stream. So its
    /// sender must have testified since its election.
    pub fn heeds(&mut self, node: NodeId, vote: LeaderId) -> bool {
        if self.conflicts_with(node) {
            self.leader.take_if(|(leader, _)| *leader == node);
        } else if self.peers.get(&node).is_some_and(|peer| peer.own.vote == Some(vote)) {
            self.leader = Some((node, vote));
        }
        self.leader == Some((node, vote)) && self.may_follow(node)
    }

    /// Whether the log of `node` continues this one, which was applied up to `applied` before `node` testified.
    pub fn is_continued_by(&self, node: NodeId, applied: Option<LogId>) -> bool {
        let continues = |peer: &Testimony| {
            !applied.is_some_and(|applied| peer.lineage.lacks(applied))
                && !self.lineage.fork(&peer.lineage).is_some_and(|fork| fork.is_hidden)
        };
        self.peers.get(&node).is_some_and(continues) || faults::planted(Fault::DivergenceIgnored)
    }

    /// A fenced replica votes only where the sound ones are no quorum, as in a group of two, and only for the most
    /// complete log.
    pub fn may_vote_for(&self, node: NodeId, last: Option<LogId>) -> bool {
        let rejects = |voter: NodeId| {
            self.testimony(voter).zip(self.testimony(node)).is_some_and(|(voter, candidate)| {
                voter.lineage.differs_up_to(&candidate.lineage, voter.applied().min(candidate.applied()))
            })
        };
        let is_needed = || !self.latest_electorate().is_quorum(|id, voter| self.is_sound(id, voter) && !rejects(voter));
        self.peers.contains_key(&node)
            && self.may_follow(node)
            && self.floor.is_none_or(|floor| last >= floor.log && is_needed())
    }

    /// A log that contradicts a committed entry must not lead: no replica with that entry would follow it. Nor must one
    /// that lacks it, if its holder is a voter.
    pub fn may_lead(&self) -> bool {
        let overrides = |peer: &Testimony| self.lineage.differs_up_to(&peer.lineage, peer.applied());
        self.record.fenced.is_none() && !self.agreeing().any(overrides) && !self.is_behind()
    }

    /// Whether a voter of this history has committed an entry that this log lacks.
    pub fn is_behind(&self) -> bool {
        let voters = self.agreeing().filter(|peer| peer.electorate.votes(peer.own.replica));
        voters.filter_map(|peer| peer.own.committed).any(|entry| self.lineage.lacks(entry))
    }

    pub fn fence(&self) -> Option<Fence> {
        match self.record.fenced {
            Some(IncidentKind::Diverged) => Some(Fence::Diverged),
            Some(IncidentKind::OldData) if self.floor.is_some() => Some(Fence::OldData { waits_for: BTreeSet::new() }),
            Some(IncidentKind::OldData) => Some(Fence::OldData { waits_for: self.silent() }),
            None => (self.has_conflict() && !self.has_quorum()).then_some(Fence::Diverged),
        }
    }
}
