//! Keeps this node's peers in sync with the directory, and records which of its replicas have data.

use crate::error::StartError;
use crate::files::{FileError, Files};
use crate::limits::PEER_SYNC_INTERVAL;
use crate::members::peer_discovery::discover_peers;
use crate::members::peers;
use crate::node::context::NodeContext;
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
    let mut addresses = BTreeMap::new();
    loop {
        let rows = context.directory.rows().await;
        if let Some(rows) = &rows {
            context.transport.set_witnesses(rows.witnesses.clone());
            if rows.witnesses != witnesses {
                witnesses.clone_from(&rows.witnesses);
                save(&context, "witnesses", witnesses.clone(), peers::save_witnesses).await;
            }
        }
        let known = rows.as_ref().map_or_else(|| peers.clone(), |rows| peers::after(rows, &peers));
        let now = discover_peers(&context, rows.as_deref(), known).await;
        if now != peers {
            context.transport.set_peers(now.clone());
            set.lock().clone_from(&now);
            save(&context, "peers", now.clone(), peers::save).await;
            peers = now;
        }
        let working =
            context.transport.peers().into_iter().filter_map(|peer| Some((peer.node, peer.remote?))).collect();
        if working != addresses {
            addresses = working;
            save(&context, "addresses", addresses.clone(), peers::save_addresses).await;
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

async fn save<T: Send + 'static>(
    context: &NodeContext,
    what: &str,
    list: T,
    write: fn(&Files, &T) -> Result<(), FileError>,
) {
    let save = move |store: &Store| Ok::<_, StartError>(write(&Files::open(store.disk())?, &list)?);
    if let Err(error) = blocking_with(&context.store, save).await {
        tracing::error!(%error, "failed to write the list of {what}");
    }
}
