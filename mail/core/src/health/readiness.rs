//! Whether this node accepts mail, from its memory alone.

use super::{Finding, Outages};
use cluster::{Cluster, DiskCondition, Leaders};

/// Why a node accepts no mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Obstacle {
    /// It is being stopped.
    #[error("stopping")]
    Stopping,
    /// It sends sessions to the others.
    #[error("draining")]
    Draining,
    /// Its disk is not healthy.
    #[error("the disk is {0}")]
    Disk(DiskCondition),
    /// It reaches no majority of the voters of some group: accounts there can be read only.
    #[error("quorum lost")]
    NoQuorum,
    /// Some of its replicas are fenced, or its directory lacks a node that has joined.
    #[error("it has old or diverged data")]
    OldData,
    /// See [`Cluster::former_peers`].
    #[error("it is a new cluster at the address of another cluster's node")]
    Reinstalled,
    /// Elections fail, a replica has stopped, or the node does not reach a leader.
    #[error("a group has no leader")]
    NoLeader,
    /// A leader has just failed or is moving.
    #[error("a group is electing a leader")]
    Electing,
    /// A leader refuses to append, because its quorum lags or hangs, or it does not apply what is committed.
    #[error("a group cannot commit")]
    Stalled,
    /// A required milter is down.
    #[error("a milter does not answer")]
    Milter,
    /// See [`Cluster::is_witness_full`].
    #[error("the disk of the witness is full")]
    WitnessFull,
}

impl Obstacle {
    /// The obstacle of a node that is neither stopping nor draining.
    pub fn find(cluster: &Cluster, outages: &Outages) -> Option<Obstacle> {
        let (health, leaders) = (cluster.health(), cluster.leaders());
        let is_disk_usable = match health.disk.condition {
            DiskCondition::Healthy => true,
            // It still leads only if no node is better, and a balancer must not drop them all.
            DiskCondition::Slow => !cluster.leaderships().is_empty() && !cluster.store().space().full,
            _ => false,
        };
        if !is_disk_usable {
            Some(Obstacle::Disk(health.disk.condition))
        } else if cluster.groups().any(|group| cluster.has_lost_quorum(group)) {
            Some(Obstacle::NoQuorum)
        } else if !health.history.fenced.is_empty() || cluster.has_unknown_peers() {
            Some(Obstacle::OldData)
        } else if !cluster.former_peers().is_empty() {
            Some(Obstacle::Reinstalled)
        } else if leaders == Leaders::Missing {
            Some(Obstacle::NoLeader)
        } else if leaders == Leaders::Electing {
            Some(Obstacle::Electing)
        } else if cluster.groups().any(|group| cluster.is_blocked(group)) {
            Some(Obstacle::Stalled)
        } else if cluster.is_witness_full() {
            Some(Obstacle::WitnessFull)
        } else {
            outages.get().iter().any(Finding::defers_mail).then_some(Obstacle::Milter)
        }
    }

    /// Whether `/readyz` fails. An election, a shared milter, a full witness or one stalled shard affects all nodes at
    /// once, and must not take IMAP and the console off the load balancer.
    pub fn fails_readiness(self) -> bool {
        !matches!(self, Obstacle::Electing | Obstacle::Stalled | Obstacle::Milter | Obstacle::WitnessFull)
    }
}
