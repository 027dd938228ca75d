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
    /// The data directory belongs to another user.
    #[error("{0}")]
    Owner(#[from] crate::privileges::PrivilegeError),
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
    #[error("stopping: {0}. This copy will not start again; to add a node, use a new data directory and --join")]
    Displaced(String),
    /// An earlier run was displaced, according to this file.
    #[error(
        "this data directory was copied, and the cluster rejected it in favour of the other copy. To use this one \
         instead, stop the other for good, delete {marker} and start again",
        marker = .0.display()
    )]
    Rejected(PathBuf),
    /// The cluster has taken over its mail, according to this file.
    #[error(
        "the mail of this data directory was salvaged, and its queue would be sent twice. To add a node, use a new \
         data directory and --join. To start it all the same, delete {marker}",
        marker = .0.display()
    )]
    Salvaged(PathBuf),
    /// The database is damaged, and the other nodes have everything.
    #[error("{0}. The other nodes have sound replicas: start this node again, and it rebuilds itself from them")]
    Damaged(String),
    /// The process has given up root, without which it cannot bind its ports again.
    #[error("this node cannot restart by itself, because it has given up root: start it again")]
    StartAgain,
    /// A peer says that the node was removed, by an operator or by a recovery.
    #[error(
        "another node reports that this one was removed from the cluster. Keep {data}: it may hold the only copy of \
         some mail, and it holds the cluster's private keys.\n\
         If that node was recovered by mistake, stop it and start this one again.\n\
         To reuse this machine, move that directory aside and join with a new token; on another node: mailnode token \
         create\n\
         Then take over its mail: mailnode cluster salvage DIRECTORY\n\
         {spool}",
        data = .0.display(),
        spool = about_spool(.0)
    )]
    Removed(PathBuf),
    /// The node was removed after it had handed over every replica.
    #[error(
        "this node was removed from the cluster; it has handed over its replicas and erased the private keys in \
         {data}. To reuse this machine, move that directory aside and join with a new token; on another node: \
         mailnode token create\n\
         {spool}",
        data = .0.display(),
        spool = about_spool(.0)
    )]
    Retired(PathBuf),
    /// An empty data directory where there was a node.
    #[error(
        "a disk may not be mounted: {data} is empty, but this machine already belongs to a cluster (according to \
         {marker}); {refusal}.\n\
         If so, mount it and start again.\n\
         If the data is lost and other nodes remain, run on one of them: mailnode token create; join with that token \
         under a new --name; then: mailnode node replace {name} NEW\n\
         To create a new, empty cluster, without --join: mailnode --new-cluster",
        data = .data.display(), marker = .marker.display()
    )]
    DataMissing {
        /// The data directory.
        data: PathBuf,
        /// The file that says so.
        marker: PathBuf,
        /// The node's name.
        name: String,
        /// What was not done.
        refusal: String,
    },
    /// Anything else that should not happen.
    #[error("{0}")]
    Other(String),
}

fn about_spool(data: &std::path::Path) -> String {
    let (spool, count) = (crate::spool::Spool::of(data).directory(), crate::spool::Spool::count_for_node(data));
    let how = ". To list all but refused files: mailnode mailq. To hand them on, join again with the same path as data \
               directory, and keep the spool's files at their path; the new node sends them";
    let left = match count {
        Ok(0) => "0".to_owned(),
        Ok(count) => format!("{count}{how}"),
        Err(error) => format!("unknown ({error}){how}"),
    };
    format!(
        "sendmail no longer works on this machine: join again, or install another mail server. Messages left in {}: \
         {left}",
        spool.display()
    )
}
