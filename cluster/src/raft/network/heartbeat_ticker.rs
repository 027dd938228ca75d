//! The heartbeat timer of a node: makes all local leaders send their heartbeats at the same moment, so that those to
//! one peer share a frame, and disables a follower's election timer while its leader is alive. A replica is added when
//! it starts and removed when it has stopped. Each tick also sends the pulses.

use crate::limits::{HEARTBEAT_INTERVAL, REST_CHECK_TICKS};
use crate::raft::network::rpc::PeerClient;
use crate::runtime::{self, ticks, timeout};
use futures::future::{BoxFuture, join_all};
use model::NodeId;
use parking_lot::Mutex;
use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock, Weak};

/// A replica, as the ticker drives it.
pub trait Ticked: Send + Sync + 'static {
    /// Updates the election timer; returns the sending of heartbeats when they are due. When the tick `checks`, they
    /// are due at rest too.
    fn tick(self: Arc<Self>, checks: bool) -> Option<BoxFuture<'static, ()>>;
}

type Replicas = Mutex<Vec<Weak<dyn Ticked>>>;

/// The replicas of a node.
#[derive(Default)]
pub struct HeartbeatTicker {
    replicas: Arc<Replicas>,
    node: Arc<OnceLock<NodeId>>,
    running: OnceLock<()>,
}

impl HeartbeatTicker {
    /// Adds a replica of this `node`; it is removed once it is dropped.
    pub fn add(&self, node: NodeId, replica: Weak<dyn Ticked>) {
        self.node.get_or_init(|| node);
        let mut replicas = self.replicas.lock();
        replicas.retain(|known| known.strong_count() > 0);
        replicas.push(replica);
    }

    /// Starts the ticks, which run until the node ends.
    pub fn start(&self, peer_client: &Arc<PeerClient>) {
        if self.running.set(()).is_ok() {
            let replicas = Arc::downgrade(&self.replicas);
            runtime::spawn(run(replicas, self.node.clone(), Arc::downgrade(peer_client)));
        }
    }
}

async fn run(replicas: Weak<Replicas>, node: Arc<OnceLock<NodeId>>, peer_client: Weak<PeerClient>) {
    let mut ticks = ticks(HEARTBEAT_INTERVAL);
    for number in (0..REST_CHECK_TICKS).cycle() {
        ticks.tick().await;
        let Some(replicas) = replicas.upgrade() else { return };
        let all: Vec<Arc<dyn Ticked>> = replicas.lock().iter().filter_map(Weak::upgrade).collect();
        drop(replicas);
        let heartbeats: Vec<_> = all.iter().filter_map(|replica| replica.clone().tick(number == 0)).collect();
        if let Some((node, peer_client)) = node.get().zip(peer_client.upgrade()) {
            send_pulses(*node, &peer_client);
        }
        // A group whose consensus task hangs must not delay the others' next heartbeat.
        let _ = timeout(HEARTBEAT_INTERVAL, join_all(heartbeats)).await;
    }
}

/// Waits for no response, so that pulses to a distant peer are as frequent as others.
fn send_pulses(node: NodeId, peer_client: &Arc<PeerClient>) {
    let Ok(transport) = peer_client.transport() else { return };
    let peers: BTreeSet<NodeId> = transport.peers().iter().map(|peer| peer.node).collect();
    peer_client.retain(&peers);
    for peer in peers.into_iter().filter(|peer| *peer > node) {
        let peer_client = peer_client.clone();
        runtime::spawn(async move { peer_client.pulse(peer).await });
    }
}
