//! Errors of the public API, by what the caller may do next.

use crate::files::FileError;
use crate::runtime::JoinError;
use crate::transport::TransportError;
use crate::transport::authority::AuthorityError;
use model::{GroupId, NodeId};

/// Why a proposal failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// Not proposed: another node leads this group.
    #[error("this node is not the group's leader")]
    NotLeader {
        /// The leader's node, when it is known.
        hint: Option<NodeId>,
    },
    /// Not proposed: the group has no leader or no quorum, is being rebuilt, or is overloaded.
    #[error("the group cannot accept writes right now")]
    Unavailable,
    /// The command may or may not be applied (I8): retry under the same operation id to learn the outcome.
    #[error("the outcome is unknown")]
    Unknown,
    /// Not proposed: the entry exceeds [`crate::limits::ENTRY_BYTES_MAX`].
    #[error("the entry of {bytes} bytes exceeds the limit of {limit} bytes", limit = crate::limits::ENTRY_BYTES_MAX)]
    TooLarge {
        /// Its encoded size.
        bytes: usize,
    },
    /// Not proposed: the disk of the group's only replica is full.
    #[error("the disk is full")]
    DiskFull,
    /// Not proposed: this node is shutting down.
    #[error("the node is shutting down")]
    Stopped,
}

/// Why a read failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// Another node leads this group.
    #[error("this node is not the group's leader")]
    NotLeader {
        /// The leader's node, when it is known.
        hint: Option<NodeId>,
    },
    /// The read barrier was not passed: no leader, no quorum, or the group is being rebuilt.
    #[error("the group cannot serve reads right now")]
    Unavailable,
    /// This node is shutting down.
    #[error("the node is shutting down")]
    Stopped,
    /// The rows cannot be read: an I/O error or corruption.
    #[error("{0}")]
    Broken(String),
}

/// Why a node did not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// A file of the data directory cannot be read or written.
    #[error(transparent)]
    File(#[from] FileError),
    /// The node's keys or certificates cannot be used.
    #[error(transparent)]
    Authority(#[from] AuthorityError),
    /// The log or the rows of a group cannot be read.
    #[error("{group}: {reason}")]
    Group {
        /// The group.
        group: GroupId,
        /// The error of the storage or of consensus.
        reason: String,
    },
    /// A replica that existed before has nothing on disk. Starting it empty could lose acknowledged mail (C10).
    #[error("{group}: the log and state of replica {replica} are missing from this node")]
    ReplicaLost {
        /// The group.
        group: GroupId,
        /// The id of the lost replica.
        replica: u64,
    },
    /// A group did not elect a leader and apply its log in time.
    #[error("{group}: recovery timed out")]
    Slow {
        /// The group.
        group: GroupId,
    },
    /// The other nodes use a later format than this release supports.
    #[error(
        "the cluster uses format {active}, but this release only supports up to {spoken}; install the same release \
         as the other nodes"
    )]
    Outdated {
        /// The active format.
        active: u32,
        /// The highest format that this release supports.
        spoken: u32,
    },
    /// An interrupted recovery must be finished first; half of it is neither the old cluster nor the new one.
    #[error("recovery of this data directory was interrupted; run it again: mailnode cluster recover --data {data}")]
    Recovering {
        /// The data directory.
        data: String,
    },
    /// The start was interrupted: the process is ending.
    #[error("interrupted: {0}")]
    Interrupted(String),
    /// The node cannot ask to join, or the cluster is unreachable.
    #[error("cannot join: {0}")]
    Join(String),
    /// The cluster has rejected this node.
    #[error("cannot join: {0}")]
    NotAdmitted(String),
    /// The node of this data directory was removed from the cluster.
    #[error("this node was removed from the cluster")]
    Removed,
    /// The cluster port cannot be opened.
    #[error(transparent)]
    Transport(#[from] TransportError),
}

impl From<JoinError> for StartError {
    fn from(error: JoinError) -> Self {
        StartError::Interrupted(error.to_string())
    }
}
