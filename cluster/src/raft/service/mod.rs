//! Handles the Raft messages of other nodes: finds the replica that a message is for, and accepts entries only when the
//! bodies that they name are here (C3).

pub(super) mod append_receiver;
pub(super) mod heartbeat_receiver;
pub(super) mod replace;
pub(super) mod snapshot_receiver;

use crate::body_transfer::{self, BodiesRequest};
use crate::limits::{APPEND_REJECTED_DELAY, BODY_STREAMS_MAX, HEARTBEAT_RESPONSE_TIMEOUT, PUSHES_RECEIVED_MAX};
use crate::raft::form::{self, HasForm};
use crate::raft::network::message::{
    Heartbeat, HeartbeatResponses, ReplicaAddress, SnapshotHeader, TransferCall, VoteCall,
};
use crate::raft::network::rest_call::RestCall;
use crate::raft::network::rpc::PeerClient;
use crate::raft::replica::Replica;
use crate::raft::types::AppendResponse;
use crate::runtime::{sleep, timeout};
use crate::transport::ServeError;
use crate::transport::{AnyError, Duplex, Service};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use model::{NodeId, codec};
use openraft::raft::AppendError;
use std::sync::Arc;
use storage::Bodies;
use tokio::sync::Semaphore;

/// The replicas of this node.
pub trait Replicas: Send + Sync + 'static {
    /// The replica at an address, when it is here and runs.
    fn find(&self, address: ReplicaAddress) -> Option<Replica>;

    /// As [`Self::find`], but an unknown replica is created empty and runs when this returns. An error is the reason
    /// why it must not be created: its id is not higher than that of an earlier one (C10), or the disk failed.
    fn find_or_create(&self, address: ReplicaAddress) -> BoxFuture<'_, Result<Replica, ServeError>>;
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
        use Service::{Append, Bodies, Heartbeats, History, PreVote, Replace, Rest, Snapshot, Stage, Transfer, Vote};
        matches!(
            service,
            Vote | PreVote | Append | Heartbeats | Transfer | Snapshot | Bodies | Stage | History | Replace | Rest
        )
    }

    /// Handles a call; an error is the reason why it is rejected.
    pub async fn call(&self, from: NodeId, service: Service, request: Bytes) -> Result<Bytes, ServeError> {
        match service {
            Service::Vote => {
                let call: VoteCall = codec::decode(&request)?;
                let voter = self.voter(from, &call).await?;
                answer(voter.raft().vote(call.request(voter.vote())).await)
            }
            Service::PreVote => {
                let call: VoteCall = codec::decode(&request)?;
                let voter = self.voter(from, &call).await?;
                match voter.refuse_pre_vote() {
                    Some(refusal) => Ok(form::encode(&refusal)),
                    None => answer(voter.raft().pre_vote(call.request(voter.vote())).await),
                }
            }
            Service::Transfer => {
                let TransferCall { to, request } = codec::decode(&request)?;
                let replica = self.find(to)?;
                if replica.context().history.fence().is_some() {
                    return Err(ServeError::Fenced(to.group));
                }
                answer(replica.raft().handle_transfer_leader(request).await)
            }
            Service::History => self.peer_client.answer_inquiry(from, request).map_err(ServeError::failed),
            Service::Rest => Ok(self.rest(from, codec::decode(&request)?)),
            Service::Heartbeats => {
                let heartbeats: Vec<Heartbeat> = codec::decode(&request)?;
                let responses: HeartbeatResponses =
                    join_all(heartbeats.into_iter().map(|heartbeat| self.heartbeat(from, heartbeat))).await;
                Ok(form::encode(&responses))
            }
            _ => Err(ServeError::Unsupported(service)),
        }
    }

    fn rest(&self, from: NodeId, call: RestCall) -> Bytes {
        match call {
            RestCall::Pulse(pulse) => {
                if self.peer_client.pulses.receive(from, pulse) {
                    self.peer_client.liveness.called(from);
                }
                codec::encode(&self.peer_client.pulses.compose(from)).into()
            }
            RestCall::Recheck(fingerprint) => codec::encode(&self.peer_client.answer_recheck(from, fingerprint)).into(),
        }
    }

    async fn heartbeat(&self, from: NodeId, heartbeat: Heartbeat) -> Option<AppendResponse> {
        let replica = self.replicas.find(heartbeat.to)?;
        if !replica.context().history.standing().heeds(from, heartbeat.vote.leader_id) {
            return None;
        }
        // One slow group must not delay the responses of the others.
        let answered = timeout(HEARTBEAT_RESPONSE_TIMEOUT, replica.receive_heartbeat(&heartbeat)).await;
        let response = answered.ok()?.ok()?;
        if let Err(AppendError::Conflict { .. }) = response {
            replica.lost_entries();
        }
        if !matches!(response, Err(AppendError::HigherVote(_))) {
            replica.record_heartbeat(from, heartbeat.vote);
        }
        Some(response)
    }

    fn find(&self, to: ReplicaAddress) -> Result<Replica, ServeError> {
        self.replicas.find(to).ok_or(ServeError::NoReplica(to.group))
    }

    /// The replica that a candidate on `from` asks, if it may vote for it.
    async fn voter(&self, from: NodeId, call: &VoteCall) -> Result<Replica, ServeError> {
        let replica = self.find(call.to)?;
        let history = &replica.context().history;
        self.peer_client.meet(from, call.to.group, history).await;
        let may_vote = history.standing().may_vote_for(from, call.last);
        if may_vote { Ok(replica) } else { Err(ServeError::Fenced(call.to.group)) }
    }

    /// The replica that a leader on `from` sends to, if it may follow it.
    async fn follower(&self, from: NodeId, to: ReplicaAddress) -> Result<Replica, ServeError> {
        let replica = self.replicas.find_or_create(to).await?;
        if self.peer_client.admits(from, to.group, &replica.context().history).await {
            return Ok(replica);
        }
        // The leader retries as soon as the stream has ended.
        sleep(APPEND_REJECTED_DELAY).await;
        Err(ServeError::Fenced(to.group))
    }

    /// Serves a stream until it ends.
    pub async fn stream(&self, from: NodeId, service: Service, head: Bytes, duplex: Duplex) {
        let served = match service {
            Service::Append => self.append(from, &head, duplex).await,
            Service::Snapshot => self.snapshot(from, &head, duplex).await,
            Service::Replace => self.send_state(&head, duplex).await,
            Service::Bodies => self.send_bodies(&head, duplex).await,
            Service::Stage => self.receive_body(duplex).await,
            _ => Err(ServeError::Unsupported(service)),
        };
        if let Err(error) = served {
            tracing::debug!(from = from.0, ?service, %error, "stream from a peer aborted");
        }
    }

    async fn append(&self, from: NodeId, head: &[u8], duplex: Duplex) -> Result<(), ServeError> {
        let replica = self.follower(from, codec::decode(head)?).await?;
        append_receiver::run(&self.peer_client, from, &replica, duplex).await.map_err(ServeError::failed)
    }

    async fn snapshot(&self, from: NodeId, head: &[u8], duplex: Duplex) -> Result<(), ServeError> {
        let head: SnapshotHeader = codec::decode(head)?;
        let _turn = self.peer_client.receiving.acquire().await.map_err(ServeError::failed)?;
        let replica = self.follower(from, head.to).await?;
        snapshot_receiver::receive(&replica, from, head, duplex).await.map_err(ServeError::failed)
    }

    async fn send_state(&self, head: &[u8], duplex: Duplex) -> Result<(), ServeError> {
        let (group, index): replace::Request = codec::decode(head)?;
        let replica =
            self.peer_client.histories.get(group).ok_or(ServeError::NoReplica(group))?.standing().record.replica;
        replace::serve(&self.find(ReplicaAddress { group, replica })?, index, duplex).await.map_err(ServeError::failed)
    }

    async fn send_bodies(&self, head: &[u8], duplex: Duplex) -> Result<(), ServeError> {
        let request: BodiesRequest = codec::decode(head)?;
        if !request.is_bounded() {
            return Err(ServeError::Busy("bodies requested"));
        }
        let _turn = self.serving.acquire().await.map_err(ServeError::failed)?;
        let mut sender = duplex.sender;
        let hashes = request.0.clone();
        let taken = || self.peer_client.active_fetches.note(&hashes);
        body_transfer::serve(&self.bodies, request.0, &self.peer_client.catch_up, &mut sender, taken).await?;
        Ok(sender.finish()?)
    }

    async fn receive_body(&self, duplex: Duplex) -> Result<(), ServeError> {
        // A push does not wait for a permit: the body can be fetched later.
        let _turn = self.taking.try_acquire().map_err(|_| ServeError::Busy("concurrent body pushes"))?;
        match body_transfer::receive_push(&self.bodies, duplex).await.map_err(ServeError::failed)? {
            true => Ok(()),
            false => Err(ServeError::Declined("pushed body does not match its hash")),
        }
    }
}

fn answer<T: HasForm, E: Into<AnyError>>(answered: Result<T, E>) -> Result<Bytes, ServeError> {
    answered.map(|answer| form::encode(&answer)).map_err(ServeError::failed)
}
