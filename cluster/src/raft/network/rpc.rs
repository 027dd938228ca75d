//! Sending to replicas on other nodes: one client per node, over one transport, shared by all its groups.

use crate::body_transfer::{ActiveFetches, Pushes, RateLimit};
use crate::health::load::Load;
use crate::health::peer_liveness::PeerLiveness;
use crate::limits::{LATE_RESPONSE_TIMEOUT, SNAPSHOTS_RECEIVED_MAX, SNAPSHOTS_SENT_MAX};
use crate::raft::codec;
use crate::raft::form;
use crate::raft::history::Histories;
use crate::raft::network::intake::Intake;
use crate::raft::network::message::{Heartbeat, HeartbeatResponses};
use crate::raft::network::pulse::Pulses;
use crate::raft::network::release_trigger::ReleaseTrigger;
use crate::raft::network::rest_call::{LastInquiries, RestCall};
use crate::raft::network::seen_terms::SeenTerms;
use crate::raft::types::TypeConfig;
use crate::runtime::{Instant, spawn, timeout};
use crate::transport::{CallError, Service, Transport};
use bytes::Bytes;
use model::NodeId;
use openraft::errors::{NetworkError, RPCError, Unreachable};
use parking_lot::RwLock;
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;
use tokio::sync::Semaphore;

/// A node's client for the replicas of other nodes. Without a transport every peer is unreachable.
pub struct PeerClient {
    transport: RwLock<Option<Transport>>,
    /// When each peer last responded, and how fast.
    pub liveness: PeerLiveness,
    pub(in crate::raft) pulses: Pulses,
    pub(in crate::raft) last_inquiries: LastInquiries,
    /// What the replicas here and on the peers have acknowledged.
    pub histories: Histories,
    /// Whether the cluster's format has [`model::Feature::NamedTransfers`].
    pub names_transfers: AtomicBool,
    /// The proposals that this node works on.
    pub load: Arc<Load>,
    /// Bodies in transfer to replicas on other nodes.
    pub pushes: Pushes,
    /// Bodies that peers are fetching from this node.
    pub active_fetches: ActiveFetches,
    /// On a witness: asks the full nodes for confirmations.
    pub release_trigger: ReleaseTrigger,
    /// Used on a witness only.
    pub seen_terms: SeenTerms,
    /// On a witness: paused for its promotion.
    pub intake: Intake,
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
        let load = Arc::<Load>::default();
        PeerClient {
            transport: RwLock::default(),
            liveness: PeerLiveness::default(),
            pulses: Pulses::default(),
            last_inquiries: LastInquiries::default(),
            histories: Histories::default(),
            names_transfers: AtomicBool::default(),
            load: load.clone(),
            pushes: Pushes::default(),
            active_fetches: ActiveFetches::default(),
            release_trigger: ReleaseTrigger::default(),
            seen_terms: SeenTerms::default(),
            intake: Intake::default(),
            catch_up: RateLimit::new(load),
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
        let response = self.timed_call(node, Service::Heartbeats, codec::encode(heartbeats), patience).await?;
        form::decode(&response).map_err(|error| CallError::Unknown(error.to_string()))
    }

    /// Exchanges pulses with `node`. Without them, groups that it is a member of do not rest. A late response
    /// counts like a late request: it is all that this node hears of the resting leaders there.
    pub(in crate::raft) async fn pulse(&self, node: NodeId) {
        let call = RestCall::Pulse(self.pulses.compose(node));
        if let Ok(pulse) = self.rest_call(node, &call, LATE_RESPONSE_TIMEOUT).await {
            self.pulses.receive(node, pulse);
        }
    }

    /// A call of [`Service::Rest`].
    pub(in crate::raft) async fn rest_call<A: DeserializeOwned>(
        &self,
        node: NodeId,
        call: &RestCall,
        patience: Duration,
    ) -> Result<A, CallError> {
        let response = self.timed_call(node, Service::Rest, codec::encode(call), patience).await;
        codec::decode(&response?).map_err(|error| CallError::Unknown(error.to_string()))
    }

    /// A call that the peer answers from memory, and that measures the round trip. Waits `patience`, and more at a
    /// distance. A late response is still measured, or a delay that has risen would never be known.
    pub(in crate::raft) async fn timed_call(
        &self,
        node: NodeId,
        service: Service,
        request: Bytes,
        patience: Duration,
    ) -> Result<Bytes, CallError> {
        let (transport, liveness) = (self.transport()?, self.liveness.clone());
        let (sent_at, patience) = (Instant::now(), self.liveness.timeout(node, patience));
        let deadline = sent_at + patience.max(LATE_RESPONSE_TIMEOUT);
        let mut call = Box::pin(async move {
            let response = transport.call(node, service, request, deadline).await;
            response.inspect(|_| liveness.measured(node, sent_at.elapsed()))
        });
        if let Ok(response) = timeout(patience, call.as_mut()).await {
            return response;
        }
        spawn(async move { drop(call.await) });
        Err(CallError::Unknown(format!("request to node {} timed out", node.0)))
    }

    /// Forgets all nodes except `peers`.
    pub(in crate::raft) fn retain(&self, peers: &BTreeSet<NodeId>) {
        self.pulses.retain(peers);
        self.last_inquiries.retain(peers);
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
