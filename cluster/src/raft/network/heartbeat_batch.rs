//! Outgoing heartbeats in batches: those of all groups to one peer within a few milliseconds share one call.

use crate::limits::{HEARTBEAT_BATCH_WINDOW, HEARTBEATS_QUEUED_MAX};
use crate::raft::network::message::Heartbeat;
use crate::raft::network::rpc::PeerClient;
use crate::raft::types::AppendResponse;
use crate::runtime::{Instant, sleep};
use crate::transport::CallError;
use model::NodeId;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// Heartbeats that wait for their batch, by peer.
#[derive(Default)]
pub struct HeartbeatBatches {
    waiting: Mutex<HashMap<NodeId, Vec<Waiting>>>,
    hurried_at: Mutex<Option<Instant>>,
}

struct Waiting {
    heartbeat: Heartbeat,
    response: oneshot::Sender<Result<AppendResponse, CallError>>,
}

impl HeartbeatBatches {
    /// Sends a heartbeat to `node` in the next batch, and waits `patience`, and more at a distance, for its response.
    pub async fn send(
        self: &Arc<Self>,
        peer_client: &Arc<PeerClient>,
        node: NodeId,
        heartbeat: Heartbeat,
        patience: Duration,
    ) -> Result<AppendResponse, CallError> {
        let (response, received) = oneshot::channel();
        {
            let mut waiting = self.waiting.lock();
            let queue = waiting.entry(node).or_default();
            if queue.len() >= HEARTBEATS_QUEUED_MAX {
                return Err(CallError::Unreachable("too many pending heartbeats".into()));
            }
            if queue.is_empty() {
                let (batches, peer_client) = (self.clone(), peer_client.clone());
                crate::runtime::spawn(async move { batches.flush(&peer_client, node, patience).await });
            }
            queue.push(Waiting { heartbeat, response });
        }
        received.await.unwrap_or_else(|_| Err(CallError::Unknown("a heartbeat was dropped".into())))
    }

    /// A request waits for a heartbeat that is about to be sent: batches that begin now do not wait for more.
    pub fn hurry(&self) {
        *self.hurried_at.lock() = Some(Instant::now());
    }

    /// Collects heartbeats for a moment, then sends them.
    async fn flush(&self, peer_client: &PeerClient, node: NodeId, patience: Duration) {
        let is_hurried = self.hurried_at.lock().is_some_and(|at| at.elapsed() < HEARTBEAT_BATCH_WINDOW);
        if !is_hurried {
            sleep(HEARTBEAT_BATCH_WINDOW).await;
        }
        let batch = self.waiting.lock().remove(&node).unwrap_or_default();
        let (heartbeats, senders): (Vec<Heartbeat>, Vec<_>) =
            batch.into_iter().map(|waiting| (waiting.heartbeat, waiting.response)).unzip();
        match peer_client.heartbeats(node, &heartbeats, patience).await {
            Ok(responses) => {
                let late = || CallError::Unknown("the peer's replica did not respond in time".into());
                for (sender, response) in senders.into_iter().zip(responses) {
                    // The receiver is gone when the group was stopped meanwhile.
                    let _ = sender.send(response.ok_or_else(late));
                }
            }
            Err(error) => senders.into_iter().for_each(|sender| {
                let _ = sender.send(Err(error.clone()));
            }),
        }
    }
}
