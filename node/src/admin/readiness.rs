//! Whether this node takes mail: `/readyz` and `status` say the same, from the state that sessions are answered by.

use crate::context::Services;

/// Why a node takes no mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Obstacle {
    /// It is being stopped.
    #[error("stopping")]
    Stopping,
    /// It sends sessions to the others.
    #[error("draining")]
    Draining,
    /// It reaches no majority of the voters of some group: accounts there can be read only.
    #[error("quorum lost")]
    NoQuorum,
    /// An election, or a replica that has stopped.
    #[error("a group has no leader")]
    NoLeader,
    /// Below the bound of free space.
    #[error("the disk is nearly full")]
    DiskFull,
}

/// What keeps this node from taking mail now; `None` when it does.
pub fn obstacle(services: &Services) -> Option<Obstacle> {
    let cluster = &services.cluster;
    if services.stop.is_cancelled() {
        Some(Obstacle::Stopping)
    } else if !services.gate.is_open() {
        Some(Obstacle::Draining)
    } else if cluster.groups().any(|group| cluster.has_lost_quorum(group)) {
        Some(Obstacle::NoQuorum)
    } else if !cluster.status().is_available() {
        Some(Obstacle::NoLeader)
    } else if cluster.store().space().full {
        Some(Obstacle::DiskFull)
    } else {
        None
    }
}
