//! What the directory says about this node: while it is active it takes sessions, while it drains or leaves it sends
//! them elsewhere. A drained node serves while no other can, because a forgotten `undrain` must not cause an outage.
//! Also forgets remembered answers when the directory changes.

use crate::context::Services;
use crate::limits::{LAST_SERVER_LOOK_INTERVAL, QUORUM_START_GRACE};
use crate::spool::Spool;
use cluster::limits::LEADERSHIP_LOOK_INTERVAL;
use mail_core::directory::Directory;
use mail_core::health::lost_quorum;
use mail_core::replication::following::follow;
use mail_core::runner::JobHandle;
use model::directory::row::NodeState;
use model::directory::view;
use model::{GroupId, NodeId};
use std::sync::Arc;
use tokio::time::{Instant, sleep};

/// Follows the directory. Never ends.
pub async fn watch(services: Services, job: JobHandle) {
    let node = services.cluster.node();
    let hear = |_| {
        services.directory.forget_answers();
        obey(&services);
        if is_leaving(&services.directory, node) == Some(true) {
            // At once, while the pickup can still hand on what waits. After a failure, the pickup tries again.
            let data = services.config.data.clone();
            drop(tokio::task::spawn_blocking(move || Spool::close(&data)));
        }
        job.report(Ok(()));
    };
    let look_again = async {
        loop {
            cluster::runtime::beat(LAST_SERVER_LOOK_INTERVAL).await;
            if services.cluster.is_draining() {
                obey(&services);
            }
        }
    };
    tokio::select! {
        never = follow(&services.cluster, GroupId::DIRECTORY, hear) => match never {},
        () = look_again => {}
    }
}

/// Logs when groups lose their quorum and when all have one again. Never ends.
pub async fn watch_quorums(services: Services, job: JobHandle) {
    let (cluster, started) = (&services.cluster, Instant::now());
    let has_arrived = || cluster.peers().iter().all(|peer| peer.connected) && cluster.lost_quorums().is_empty();
    while !has_arrived() && started.elapsed() < QUORUM_START_GRACE {
        sleep(LEADERSHIP_LOOK_INTERVAL).await;
    }
    let mut known = Arc::default();
    loop {
        job.report(Ok(()));
        services.cluster.quorums_changed(&known).await;
        known = services.cluster.lost_quorums();
        // A node that has left has given up its directory, and its peers reject it until it ends.
        let has_left = cluster.is_reported_removed() && is_leaving(&services.directory, cluster.node()) != Some(false);
        match lost_quorum(&services.cluster, &services.directory) {
            Some(_) if has_left => tracing::info!("the other nodes report that this one has left the cluster"),
            Some(loss) => tracing::error!("{loss}"),
            None => tracing::info!("quorum restored on all groups"),
        }
    }
}

/// Whether the node leaves the cluster or has left it. `None` if the directory does not say.
pub fn is_leaving(directory: &Directory, node: NodeId) -> Option<bool> {
    let row = directory.with_rows(|rows| view::node(rows, node)).ok().flatten()?;
    Some(matches!(row.state, NodeState::Leaving | NodeState::Removed))
}

/// Reads one row of the directory, which is in memory.
fn obey(Services { cluster, directory, gate, .. }: &Services) {
    let row = match directory.with_rows(|rows| view::node(rows, cluster.node())) {
        Ok(row) => row,
        // As on a node that was removed: its gate is closed already.
        Err(error) => return tracing::debug!(%error, "what the directory says about this node cannot be read"),
    };
    let Some(row) = row else { return };
    let name = row.facts.name;
    match row.state {
        NodeState::Active if gate.open() => tracing::info!("accepting sessions again"),
        NodeState::Active => {}
        NodeState::Draining if cluster.is_last_server() => {
            if gate.open() {
                tracing::warn!("no other node can serve: accepting sessions, although this one is drained");
            }
        }
        NodeState::Draining if gate.close() => {
            tracing::warn!("draining: not accepting sessions; to resume: mailnode node undrain {name}");
        }
        NodeState::Leaving if gate.close() => tracing::warn!("leaving the cluster: not accepting sessions"),
        NodeState::Removed if gate.close() => tracing::error!("removed from the cluster: this node can be stopped"),
        NodeState::Draining | NodeState::Leaving | NodeState::Removed => {}
    }
}
