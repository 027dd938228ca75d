//! Saves the records of [`crate::node::abandoned`] in `cluster/abandoned` and passes them to every peer. This cannot use the
//! log: they are made when a shard does not commit.

use crate::files::Files;
use crate::limits::{ABANDONED_FILE_BYTES_MAX, ABANDONED_RETRY_INTERVAL, ABANDONED_SYNC_INTERVAL, ABANDONED_TIMEOUT};
use crate::node::abandoned::Abandoned;
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::runtime::{Instant, blocking, sleep, timeout};
use crate::transport::ServeError;
use crate::transport::Service;
use bytes::Bytes;
use futures::future::{join, join_all};
use model::{NodeId, codec};
use std::collections::BTreeMap;
use std::sync::Arc;

const FILE: &str = "abandoned";

impl Cluster {
    /// Records an attempt that must never acknowledge its message from now on. Waits until this node and its peers have
    /// saved the record, at most [`ABANDONED_TIMEOUT`] and two round trips; the rest is done in the background.
    pub async fn abandon(&self, record: Abandoned) {
        let context = self.context();
        let records = [record];
        let peers = context.transport.peers();
        let sent = join_all(peers.iter().map(|peer| send(context, peer.node, &records)));
        join(store(context, &records), sent).await;
    }

    /// The abandoned attempts with a fingerprint, oldest first. Reads memory only.
    pub fn abandoned(&self, fingerprint: &[u8; 32]) -> Vec<Abandoned> {
        self.context().abandoned.find(fingerprint)
    }

    /// No retry can follow these attempts any more.
    pub fn close_abandoned(&self, records: &[Abandoned]) {
        records.iter().for_each(|record| self.context().abandoned.close(record));
    }
}

/// Loads the saved records and starts the background tasks. An unreadable file counts as empty.
pub async fn start(context: &Arc<NodeContext>) {
    let disk = context.store.disk();
    let load = move || {
        let bytes = storage::disk::read_small(&*disk, &crate::files::path(FILE), ABANDONED_FILE_BYTES_MAX).ok()??;
        codec::decode::<Vec<Abandoned>>(&bytes).ok()
    };
    let records = blocking(load).await.ok().flatten().unwrap_or_default();
    context.abandoned.extend(&records);
    context.serve("abandoned-file", save);
    context.serve("abandoned-sync", spread);
}

/// Handles [`Service::Abandoned`]. The records are used at once, and sent again until they are saved.
pub async fn handle(context: &NodeContext, request: &[u8]) -> Result<Bytes, ServeError> {
    let records: Vec<Abandoned> = codec::decode(request)?;
    if store(context, &records).await {
        Ok(Bytes::new())
    } else {
        Err(ServeError::Declined("the records are not saved yet"))
    }
}

/// Returns whether the records were saved in time.
async fn store(context: &NodeContext, records: &[Abandoned]) -> bool {
    let number = context.abandoned.extend(records);
    let mut saved = context.abandoned.saved.subscribe();
    let is_saved = async move { saved.wait_for(|saved| *saved >= number).await.is_ok() };
    timeout(ABANDONED_TIMEOUT, is_saved).await.unwrap_or(false)
}

async fn send(context: &NodeContext, node: NodeId, records: &[Abandoned]) -> bool {
    let deadline = Instant::now() + context.peer_client.liveness.timeout(node, ABANDONED_TIMEOUT);
    context.transport.call(node, Service::Abandoned, codec::encode(&records).into(), deadline).await.is_ok()
}

async fn save(context: Arc<NodeContext>) {
    let table = &context.abandoned;
    let mut latest = table.latest.subscribe();
    let mut saved = 0;
    while latest.wait_for(|latest| *latest > saved).await.is_ok() {
        let number = *latest.borrow();
        let records = table.all();
        let disk = context.store.disk();
        if let Ok(Ok(())) = blocking(move || Files::open(disk)?.write(FILE, &codec::encode(&records))).await {
            saved = number;
            table.saved.send_replace(number);
            // Many records mean that disks are busy already.
            sleep(ABANDONED_SYNC_INTERVAL).await;
        } else {
            tracing::debug!("failed to save the abandoned delivery attempts, will retry");
            sleep(ABANDONED_RETRY_INTERVAL).await;
        }
    }
}

/// Passes on the records of other nodes too: their origin may be gone.
async fn spread(context: Arc<NodeContext>) {
    let context = &*context;
    let mut changes = context.abandoned.latest.subscribe();
    let mut confirmed = BTreeMap::<NodeId, u64>::new();
    while changes.wait_for(|latest| *latest > 0).await.is_ok() {
        let latest = *changes.borrow_and_update();
        let mut calls = Vec::new();
        for peer in context.transport.peers() {
            let number = confirmed.get(&peer.node).copied().unwrap_or(0);
            if number < latest {
                let (records, end) = context.abandoned.after(number);
                calls.push(async move { send(context, peer.node, &records).await.then_some((peer.node, end)) });
            }
        }
        if calls.is_empty() {
            // A node may join meanwhile.
            let _ = timeout(ABANDONED_RETRY_INTERVAL, changes.changed()).await;
        } else {
            confirmed.extend(join_all(calls).await.into_iter().flatten());
            sleep(ABANDONED_SYNC_INTERVAL).await;
        }
    }
}
