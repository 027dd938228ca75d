//! Why a node does not start or ends by itself, in words that name the next step.

use crate::net::NetworkError;
use crate::tls::TlsError;
use std::io;
use std::path::PathBuf;

/// Why a node did not start or did not stop well.
#[derive(Debug, thiserror::Error)]
pub enum BootError {
    /// A file of the data directory.
    #[error("{path}: {error}", path = .path.display())]
    File {
        /// Which.
        path: PathBuf,
        /// Why.
        error: io::Error,
    },
    /// The store does not open.
    #[error("{0}")]
    Store(#[from] storage::OpenError),
    /// The cluster does not start.
    #[error("{0}")]
    Cluster(cluster::StartError),
    /// The certificate.
    #[error("{0}")]
    Tls(#[from] TlsError),
    /// A listener.
    #[error("{0}")]
    Network(#[from] NetworkError),
    /// The first domain and account.
    #[error("first start: {0}")]
    FirstStart(String),
    /// The data directory was copied and the other copy runs.
    #[error("stopping: {0}. Remove this copy; to add a node, start one with an empty data directory and --join")]
    Displaced(String),
    /// The database is damaged, and the other nodes have everything.
    #[error("{0}. The other nodes have sound replicas: start this node again, and it rebuilds itself from them")]
    Damaged(String),
    /// The node was removed from the cluster.
    #[error(
        "this node was removed from the cluster and is stopping; its data directory {data} is no longer needed. To \
         reuse this machine, empty that directory and join with a new token; on another node: mailnode token create",
        data = .0.display()
    )]
    Removed(PathBuf),
    /// An empty data directory where there was a node.
    #[error(
        "{data} is empty, but this machine already belongs to a cluster (according to {marker}); refusing to create \
         a new one.\n\
         If a disk is not mounted, mount it and start again.\n\
         If the data is lost and other nodes remain, run on one of them: mailnode node remove {name} --wait; \
         mailnode token create\n\
         To create a new, empty cluster: mailnode --new-cluster",
        data = .data.display(), marker = .marker.display()
    )]
    DataMissing {
        /// The data directory.
        data: PathBuf,
        /// The file that says so.
        marker: PathBuf,
        /// The node's name.
        name: String,
    },
    /// Anything else that should not happen.
    #[error("{0}")]
    Other(String),
}
