//! The background work on the history of a node's replicas: consulting the peers, acting on what they have recorded,
//! and keeping it on disk (I19).

use crate::files::Files;
use crate::health::history::{HistoryReport, Incident};
use crate::limits::HISTORY_INTERVAL;
use crate::node::absence;
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::raft::Replica;
use crate::runtime::{blocking, blocking_with, next_beat, ticks, timeout, timeout_at};
use futures::future::{join_all, join3};
use model::codec;
use std::io;
use std::sync::Arc;

const INCIDENTS: &str = "incidents";

impl Cluster {
    /// The replicas of this node that have old or diverged data, or had.
    pub fn history(&self) -> HistoryReport {
        self.context().peer_client.histories.report()
    }

    /// Whether a node has joined this cluster that its directory lacks. Then accounts may be missing too. After a
    /// recovery that is expected, and a lost node that returns must not stop mail.
    pub fn has_unknown_peers(&self) -> bool {
        !self.context().transport.unknown_peers().is_empty()
            && self.context().directory.last_rows().is_some_and(|rows| !rows.was_recovered)
    }

    /// Waits until a replica was replaced or salvaged, which may have set mail aside. For one waiter.
    pub async fn replica_replaced(&self) {
        self.context().peer_client.histories.replaced.notified().await;
    }

    /// `returned` more of the messages that were set aside are back, and `left` are not.
    pub fn record_salvage(&self, returned: u64, left: u64) {
        incidents(self.context());
        self.context().peer_client.histories.record_salvage(returned, left);
    }
}

/// Never returns. A disk that hangs does not hold up the consulting.
pub async fn run(context: Arc<NodeContext>) {
    let disk = context.store.disk();
    let read = blocking(move || codec::decode(&Files::open(disk).ok()?.read(INCIDENTS).ok()??).ok());
    let saved: Vec<Incident> = read.await.ok().flatten().unwrap_or_default();
    context.peer_client.histories.restore_incidents(saved);
    join3(consult(&context), keep_saving(&context), absence::write_noops(&context)).await;
}

/// Before the node gives up its leaderships and stops. A disk that hangs does not hold up the shutdown.
pub async fn save(context: &NodeContext) {
    replicas(context).iter().for_each(Replica::record_followers);
    let _ = timeout(HISTORY_INTERVAL, write(context)).await;
}

fn replicas(context: &NodeContext) -> Vec<Replica> {
    context.replicas.groups().iter().filter_map(|group| group.replica()).collect()
}

fn incidents(context: &NodeContext) -> Vec<Incident> {
    context.peer_client.histories.incidents(context.clock.now())
}

async fn consult(context: &NodeContext) {
    let mut ticks = ticks(HISTORY_INTERVAL);
    loop {
        ticks.tick().await;
        context.peer_client.consult_all().await;
        join_all(replicas(context).iter().map(Replica::review_standing)).await;
    }
}

async fn keep_saving(context: &NodeContext) {
    loop {
        let _ = timeout_at(next_beat(HISTORY_INTERVAL), context.peer_client.histories.urgent.notified()).await;
        replicas(context).iter().for_each(Replica::record_followers);
        if let Err(error) = write(context).await {
            tracing::debug!(%error, "failed to save the history of the replicas, will retry");
        }
    }
}

async fn write(context: &NodeContext) -> io::Result<()> {
    let saved = &context.peer_client.histories.saved_incidents;
    let incidents = incidents(context);
    blocking_with(&context.peer_client, |peer_client| peer_client.histories.save()).await?;
    if incidents != *saved.borrow() {
        let disk = context.store.disk();
        let bytes = codec::encode(&incidents);
        blocking(move || Files::open(disk)?.write(INCIDENTS, &bytes)).await?.map_err(io::Error::other)?;
        saved.send_replace(incidents);
    }
    Ok(())
}
