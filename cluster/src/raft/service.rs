//! Handles the Raft messages of other nodes: finds the replica that a message is for, and accepts entries only when the
//! bodies that they name are here (C3).

use crate::body_transfer::{self, BodiesRequest, FetchError};
use crate::limits::{BODY_STREAMS_MAX, HEARTBEAT_RESPONSE_TIMEOUT, PUSHES_RECEIVED_MAX};
use crate::raft::append_receiver;
use crate::raft::codec;
use crate::raft::message::{
    AppendResponse, Heartbeat, HeartbeatResponses, ReplicaAddress, SnapshotHeader, TransferCall, VoteCall,
};
use crate::raft::replica::Replica;
use crate::raft::rpc::PeerClient;
use crate::raft::snapshot_receiver;
use crate::runtime::timeout;
use crate::transport::{CallError, Duplex, Service};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use model::NodeId;
use openraft::raft::StreamAppendError;
use serde::Serialize;
use std::sync::Arc;
use storage::Bodies;
use tokio::sync::Semaphore;

/// The replicas of this node.
pub trait Replicas: Send + Sync + 'static {
    /// The replica at an address, when it is here and runs.
    fn find(&self, address: ReplicaAddress) -> Option<Replica>;

    /// As [`Self::find`], but an unknown replica is created empty and runs when this returns. An error is the reason
    /// why it must not be created: its id is not higher than that of an earlier one (C10), or the disk failed.
    fn find_or_create(&self, address: ReplicaAddress) -> BoxFuture<'_, Result<Replica, String>>;
}

/// Handles the requests of consensus that arrive over the transport.
pub struct RaftService {
    peer_client: Arc<PeerClient>,
    bodies: Arc<Bodies>,
    replicas: Arc<dyn Replicas>,
    serving: Semaphore,
    taking: Semaphore,
}

impl RaftService {
    /// Serves `replicas`. `bodies` are those of this node.
    pub fn new(peer_client: Arc<PeerClient>, bodies: Arc<Bodies>, replicas: Arc<dyn Replicas>) -> Self {
        let (serving, taking) = (Semaphore::new(BODY_STREAMS_MAX), Semaphore::new(PUSHES_RECEIVED_MAX));
        RaftService { peer_client, bodies, replicas, serving, taking }
    }

    /// Whether requests for `service` are handled here.
    pub fn serves(service: Service) -> bool {
        use Service::{Append, Bodies, Heartbeats, PreVote, Snapshot, Stage, Transfer, Vote};
        matches!(service, Vote | PreVote | Append | Heartbeats | Transfer | Snapshot | Bodies | Stage)
    }

    /// Handles a call; an error is the reason why it is rejected.
    pub async fn call(&self, service: Service, request: Bytes) -> Result<Bytes, String> {
        match service {
            Service::Vote => {
                let VoteCall { to, request } = codec::decode(&request).map_err(text)?;
                answer(self.find(to)?.raft().vote(request).await)
            }
            Service::PreVote => {
                let VoteCall { to, request } = codec::decode(&request).map_err(text)?;
                answer(self.find(to)?.raft().pre_vote(request).await)
            }
            Service::Transfer => {
                let TransferCall { to, request } = codec::decode(&request).map_err(text)?;
                answer(self.find(to)?.raft().handle_transfer_leader(request).await)
            }
            Service::Heartbeats => {
                let heartbeats: Vec<Heartbeat> = codec::decode(&request).map_err(text)?;
                let responses: HeartbeatResponses =
                    join_all(heartbeats.into_iter().map(|heartbeat| self.heartbeat(heartbeat))).await;
                Ok(codec::encode(&responses))
            }
            _ => Err(format!("{service:?} is not a Raft call")),
        }
    }

    async fn heartbeat(&self, heartbeat: Heartbeat) -> Option<AppendResponse> {
        let replica = self.replicas.find(heartbeat.to)?;
        // One slow group must not delay the responses of the others.
        let answered = timeout(HEARTBEAT_RESPONSE_TIMEOUT, replica.raft().append_entries(heartbeat.request())).await;
        let response = answered.ok()?.ok()?;
        if response.is_conflict() && heartbeat.previous.is_none() {
            return None;
        }
        let response = response.into_stream_result(heartbeat.previous, heartbeat.previous);
        if !matches!(response, Err(StreamAppendError::HigherVote(_))) {
            replica.record_heartbeat();
        }
        Some(response)
    }

    fn find(&self, to: ReplicaAddress) -> Result<Replica, String> {
        self.replicas.find(to).ok_or_else(|| format!("{}: replica {} is not on this node", to.group, to.replica))
    }

    /// Serves a stream until it ends.
    pub async fn stream(&self, from: NodeId, service: Service, head: Bytes, duplex: Duplex) {
        let served = match service {
            Service::Append => self.append(from, &head, duplex).await,
            Service::Snapshot => self.snapshot(&head, duplex).await,
            Service::Bodies => self.send_bodies(&head, duplex).await,
            Service::Stage => self.receive_body(duplex).await,
            _ => Err(format!("{service:?} is not a Raft stream")),
        };
        if let Err(error) = served {
            tracing::debug!(from = from.0, ?service, error, "stream from a peer aborted");
        }
    }

    async fn append(&self, from: NodeId, head: &[u8], duplex: Duplex) -> Result<(), String> {
        let replica = self.replicas.find_or_create(codec::decode(head).map_err(text)?).await?;
        append_receiver::run(&self.peer_client, from, &replica, duplex).await.map_err(text)
    }

    async fn snapshot(&self, head: &[u8], duplex: Duplex) -> Result<(), String> {
        let head: SnapshotHeader = codec::decode(head).map_err(text)?;
        let _turn = self.peer_client.receiving.acquire().await.map_err(text)?;
        let replica = self.replicas.find_or_create(head.to).await?;
        snapshot_receiver::receive(&replica, head, duplex).await.map_err(text)
    }

    async fn send_bodies(&self, head: &[u8], duplex: Duplex) -> Result<(), String> {
        let request: BodiesRequest = codec::decode(head).map_err(text)?;
        if !request.is_bounded() {
            return Err("too many bodies requested".into());
        }
        let _turn = self.serving.acquire().await.map_err(text)?;
        let mut sender = duplex.sender;
        let served = async {
            let hashes = request.0.clone();
            let taken = || self.peer_client.active_fetches.note(&hashes);
            body_transfer::serve(&self.bodies, request.0, &self.peer_client.catch_up, &mut sender, taken).await?;
            sender.finish()
        };
        served.await.map_err(|error: CallError| text(FetchError::from(error)))
    }

    async fn receive_body(&self, duplex: Duplex) -> Result<(), String> {
        // A push does not wait for a permit: the body can be fetched later.
        let _turn = self.taking.try_acquire().map_err(|_| "too many concurrent body pushes")?;
        match body_transfer::receive_push(&self.bodies, duplex).await.map_err(text)? {
            true => Ok(()),
            false => Err("pushed body does not match its hash".into()),
        }
    }
}

fn answer<T: Serialize, E: ToString>(answered: Result<T, E>) -> Result<Bytes, String> {
    answered.map(|answer| codec::encode(&answer)).map_err(text)
}

fn text(error: impl ToString) -> String {
    error.to_string()
}
