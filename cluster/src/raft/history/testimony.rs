//! What the replicas of a group send each other about their history, in calls of `Service::History`.

use super::lineage::Lineage;
use crate::health::quorum::is_majority;
use crate::raft::form;
use crate::raft::types::{LeaderId, LogId};
use model::{GroupId, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The request: for each group, the last entry that the caller has applied.
pub type Inquiry = BTreeMap<GroupId, Option<u64>>;

/// The response; `None` where the node has no replica. It omits those that are being opened or replaced.
pub type Testimonies = BTreeMap<GroupId, Option<Testimony>>;

/// What a replica has made durable, and can never lose by the rules of Raft.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub replica: u64,
    /// Rises when the replica has recovered from a loss, which voids its earlier marks.
    pub incarnation: u64,
    #[serde(with = "form")]
    pub vote: Option<LeaderId>,
    /// A committed entry in its log.
    #[serde(with = "form")]
    pub committed: Option<LogId>,
}

impl Mark {
    /// Adds a mark of a replica on the same node.
    pub fn merge(&mut self, other: Mark) {
        match (other.replica, other.incarnation).cmp(&(self.replica, self.incarnation)) {
            std::cmp::Ordering::Greater => *self = other,
            std::cmp::Ordering::Equal => {
                self.vote = self.vote.max(other.vote);
                self.committed = self.committed.max(other.committed);
            }
            std::cmp::Ordering::Less => {}
        }
    }
}

/// The voters of a group. Empty until its replica has started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Electorate {
    /// The node of each voter; two sets during a joint configuration.
    pub voters: Vec<BTreeMap<u64, NodeId>>,
}

impl Electorate {
    /// Whether the voters that `counts` accepts are a quorum.
    pub fn is_quorum(&self, counts: impl Fn(u64, NodeId) -> bool) -> bool {
        let has_majority = |voters: &BTreeMap<u64, NodeId>| {
            is_majority(voters.iter().filter(|(id, node)| counts(**id, **node)).count(), voters.len())
        };
        !self.voters.is_empty() && self.voters.iter().all(has_majority)
    }

    /// The highest replica id among the voters.
    pub fn newest(&self) -> Option<u64> {
        self.voters.iter().flat_map(BTreeMap::keys).max().copied()
    }

    pub fn votes(&self, replica: u64) -> bool {
        self.voters.iter().any(|voters| voters.contains_key(&replica))
    }
}

/// One replica's account of itself and of the caller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Testimony {
    /// With its last applied entry.
    pub own: Mark,
    /// From the last entry that both have applied.
    pub lineage: Lineage,
    pub electorate: Electorate,
    /// Its own data is old.
    pub is_fenced: bool,
    /// The most that it has seen of the caller's replica.
    pub recorded: Option<Mark>,
}

impl Testimony {
    pub fn applied(&self) -> Option<u64> {
        self.own.committed.map(|applied| applied.index)
    }
}
