//! Sending to replicas on other nodes: one client per node, over one transport, shared by all its groups.

use crate::body_transfer::{ActiveFetches, Pushes, RateLimit};
use crate::limits::{SNAPSHOTS_RECEIVED_MAX, SNAPSHOTS_SENT_MAX};
use crate::load::Load;
use crate::peer_liveness::PeerLiveness;
use crate::raft::codec;
use crate::raft::history::Histories;
use crate::raft::message::{Heartbeat, HeartbeatResponses};
use crate::raft::types::TypeConfig;
use crate::runtime::Instant;
use crate::transport::{CallError, Service, Transport};
use model::NodeId;
use openraft::errors::{NetworkError, RPCError, Unreachable};
use parking_lot::RwLock;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;

/// A node's client for the replicas of other nodes. Without a transport every peer is unreachable.
pub struct PeerClient {
    transport: RwLock<Option<Transport>>,
    /// When each peer last responded.
    pub liveness: PeerLiveness,
    /// What the replicas here and on the peers have acknowledged.
    pub histories: Histories,
    /// The proposals that this node works on.
    pub load: Arc<Load>,
    /// Bodies in transfer to replicas on other nodes.
    pub pushes: Pushes,
    /// Bodies that peers are fetching from this node.
    pub active_fetches: ActiveFetches,
    /// Rate limit for snapshots and requested bodies.
    pub catch_up: RateLimit,
    /// One permit for each snapshot that this node sends.
    pub sending: Semaphore,
    /// One permit for each snapshot that this node receives.
    pub receiving: Arc<Semaphore>,
    /// One permit for each that it fetches itself. Sharing the others would take them in the opposite order.
    pub replacing: Semaphore,
}

impl Default for PeerClient {
    fn default() -> Self {
        PeerClient {
            transport: RwLock::default(),
            liveness: PeerLiveness::default(),
            histories: Histories::default(),
            load: Arc::default(),
            pushes: Pushes::default(),
            active_fetches: ActiveFetches::default(),
            catch_up: RateLimit::default(),
            sending: Semaphore::new(SNAPSHOTS_SENT_MAX),
            replacing: Semaphore::new(SNAPSHOTS_RECEIVED_MAX),
            receiving: Arc::new(Semaphore::new(SNAPSHOTS_RECEIVED_MAX)),
        }
    }
}

impl PeerClient {
    /// From now on peers are reached over `transport`.
    pub fn connect(&self, transport: Transport) {
        *self.transport.write() = Some(transport);
    }

    /// From now on every peer is unreachable. A transport holds its handler, which holds this: the cycle would keep
    /// both in memory.
    pub fn disconnect(&self) {
        self.transport.write().take();
    }

    /// The current transport.
    pub fn transport(&self) -> Result<Transport, CallError> {
        self.transport.read().clone().ok_or_else(|| CallError::Unreachable("this node has no peers".into()))
    }

    /// Sends heartbeats of several groups to `node` in one call.
    pub async fn heartbeats(
        &self,
        node: NodeId,
        heartbeats: &Vec<Heartbeat>,
        patience: Duration,
    ) -> Result<HeartbeatResponses, CallError> {
        let (deadline, request) = (Instant::now() + patience, codec::encode(heartbeats));
        let response = self.transport()?.call(node, Service::Heartbeats, request, deadline).await?;
        self.liveness.responded(node);
        codec::decode(&response).map_err(|error| CallError::Unknown(error.to_string()))
    }

    /// Whether a peer responds: a call without heartbeats, which every release accepts.
    pub async fn probe(&self, node: NodeId, patience: Duration) -> bool {
        self.heartbeats(node, &Vec::new(), patience).await.is_ok()
    }
}

/// A failed call as an error of openraft: only a request that may have arrived is worth an immediate retry.
pub fn rpc_error(error: CallError) -> RPCError<TypeConfig> {
    match error {
        CallError::Unknown(reason) => NetworkError::from_string(reason).into(),
        CallError::Unreachable(reason) | CallError::Refused(reason) => Unreachable::from_string(reason).into(),
    }
}
