//! Keeps this node's peers in sync with the directory, and records which of its replicas have data.

use crate::context::NodeContext;
use crate::error::StartError;
use crate::files::Files;
use crate::limits::PEER_SYNC_INTERVAL;
use crate::members::peer_discovery::discover_peers;
use crate::members::peers;
use crate::runtime::blocking_with;
use crate::transport::Peer;
use model::NodeId;
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use storage::Store;

/// Never returns. `set` has the peers that the transport has, also for a restart after a panic.
pub async fn run(context: Arc<NodeContext>, set: Arc<Mutex<BTreeMap<NodeId, Peer>>>) {
    let mut peers = set.lock().clone();
    let mut watch = context.directory.watch();
    let mut witnesses = BTreeSet::new();
    loop {
        let rows = context.directory.rows().await;
        if let Some(rows) = &rows {
            context.transport.set_witnesses(rows.witnesses.clone());
            if rows.witnesses != witnesses {
                witnesses.clone_from(&rows.witnesses);
                save_witnesses(&context, witnesses.clone()).await;
            }
        }
        let known = rows.as_ref().map_or_else(|| peers.clone(), |rows| peers::after(rows, &peers));
        let now = discover_peers(&context, rows.as_deref(), known).await;
        if now != peers {
            context.transport.set_peers(now.clone());
            set.lock().clone_from(&now);
            save(&context, now.clone()).await;
            peers = now;
        }
        if let Some(rows) = rows {
            context.transport.set_removed(peers::removed(&rows));
            for node in peers.keys().filter(|node| !rows.nodes.contains_key(node)) {
                context.transport.record_unlisted(*node);
            }
        }
        if context.peer_client.is_behind() {
            context.transport.forget_unknown_peers();
        }
        if let Err(error) = context.replicas.record_formed().await {
            tracing::error!(%error, "failed to write the identity record, will retry");
        }
        watch.changed(PEER_SYNC_INTERVAL).await;
    }
}

async fn save_witnesses(context: &NodeContext, witnesses: BTreeSet<NodeId>) {
    let save =
        move |store: &Store| Ok::<_, StartError>(peers::save_witnesses(&Files::open(store.disk())?, &witnesses)?);
    if let Err(error) = blocking_with(&context.store, save).await {
        tracing::error!(%error, "failed to write the list of witnesses");
    }
}

async fn save(context: &NodeContext, peers: BTreeMap<NodeId, Peer>) {
    let save = move |store: &Store| Ok::<_, StartError>(peers::save(&Files::open(store.disk())?, &peers)?);
    if let Err(error) = blocking_with(&context.store, save).await {
        tracing::error!(%error, "failed to write the peer list");
    }
}
