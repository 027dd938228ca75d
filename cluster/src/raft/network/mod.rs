//! The network for openraft: [`NetworkFactory`] creates a [`Connection`] to each replica on another node.
//!
//! A connection sends to one replica: votes and transfers as calls, heartbeats in batches with those of other groups,
//! entries and snapshots as streams. A node that is no peer is unreachable. Every method is implemented, because
//! openraft's defaults are not neutral: the default `pre_vote` grants the vote.

pub(super) mod consult;
pub(super) mod heartbeat_batch;
pub(super) mod heartbeat_ticker;
pub(super) mod intake;
pub(super) mod message;
pub(super) mod pipeline;
pub(super) mod pulse;
pub(super) mod release_trigger;
pub(super) mod rest_call;
pub(super) mod rpc;
pub(super) mod seen_terms;
pub(super) mod snapshot_sender;

use crate::limits::{BACKOFF_MAX, BACKOFF_MIN, STREAM_OPEN_TIMEOUT};
use crate::raft::codec;
use crate::raft::form::{self, HasForm};
use crate::raft::log::commit_delay::{CommitDelay, FollowerDelay};
use crate::raft::network::heartbeat_batch::HeartbeatBatches;
use crate::raft::network::message::{Heartbeat, ReplicaAddress, TransferCall, TransferResponse, VoteCall};
use crate::raft::network::rpc::{PeerClient, rpc_error};
use crate::raft::snapshot::SnapshotData;
use crate::raft::types::{AppendResponse, Member, TypeConfig, Vote, VoteResponse};
use crate::runtime::Doubling;
use crate::runtime::Instant;
use crate::transport::{CallError, Service};
use faults::Fault;
use futures::{Stream, StreamExt};
use model::{GroupId, NodeId};
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError};
use openraft::network::{Backoff, RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{AppendEntriesRequest, SnapshotResponse, TransferLeaderError, TransferLeaderRequest, VoteRequest};
use openraft::{OptionalSend, alias::SnapshotOf};
use serde::Serialize;
use std::future::Future;
use std::iter;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

/// Creates the connections of one group.
#[derive(Clone)]
pub struct NetworkFactory {
    group: GroupId,
    peer_client: Arc<PeerClient>,
    heartbeat_batches: Arc<HeartbeatBatches>,
    commit_delay: CommitDelay,
}

impl NetworkFactory {
    /// The network of `group`.
    pub fn new(
        group: GroupId,
        peer_client: Arc<PeerClient>,
        heartbeat_batches: Arc<HeartbeatBatches>,
        commit_delay: CommitDelay,
    ) -> Self {
        NetworkFactory { group, peer_client, heartbeat_batches, commit_delay }
    }
}

/// What a connection is used for: heartbeats are sent in batches, entries in a stream.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Anything,
    Heartbeats,
}

/// The connection to one replica on another node.
pub struct Connection {
    to: ReplicaAddress,
    node: NodeId,
    peer_client: Arc<PeerClient>,
    heartbeat_batches: Arc<HeartbeatBatches>,
    commit_delay: CommitDelay,
    purpose: Purpose,
}

impl RaftNetworkFactory<TypeConfig> for NetworkFactory {
    type Network = Connection;

    async fn new_client(&mut self, target: u64, member: &Member) -> Connection {
        let to = ReplicaAddress { group: self.group, replica: target };
        Connection {
            to,
            node: member.node,
            peer_client: self.peer_client.clone(),
            heartbeat_batches: self.heartbeat_batches.clone(),
            commit_delay: self.commit_delay.clone(),
            purpose: Purpose::Anything,
        }
    }

    async fn new_heartbeat_client(&mut self, target: u64, member: &Member) -> Connection {
        Connection { purpose: Purpose::Heartbeats, ..self.new_client(target, member).await }
    }
}

type RpcResult<T> = Result<T, RPCError<TypeConfig>>;

impl Connection {
    async fn call<A: HasForm>(&self, service: Service, request: &impl Serialize, option: &RPCOption) -> RpcResult<A> {
        let deadline = Instant::now() + self.peer_client.liveness.timeout(self.node, option.soft_ttl());
        let called = async {
            let answer =
                self.peer_client.transport()?.call(self.node, service, codec::encode(request), deadline).await?;
            form::decode(&answer).map_err(|error| CallError::Unknown(error.to_string()))
        };
        called.await.map_err(rpc_error)
    }

    async fn canvass(
        &self,
        service: Service,
        request: VoteRequest<TypeConfig>,
        option: &RPCOption,
    ) -> RpcResult<VoteResponse> {
        if !self.peer_client.may_canvass(self.node, self.to.group).await {
            return Err(rpc_error(CallError::Unreachable("the peer has not confirmed this replica's history".into())));
        }
        let may_name = self.peer_client.names_transfers.load(Relaxed);
        self.call(service, &VoteCall::new(self.to, &request, may_name), option).await
    }
}

/// The target of a transfer waits for the leader's last entry as long as on a LAN, and openraft asks it only once. The
/// leader has stopped its heartbeats by then, so a refusal ends in an election.
async fn offer_leadership<F>(offer: impl Fn() -> F) -> RpcResult<TransferResponse>
where
    F: Future<Output = RpcResult<TransferResponse>>,
{
    let response = offer().await?;
    if matches!(response, Err(TransferLeaderError::LogNotFlushed { .. })) { offer().await } else { Ok(response) }
}

impl RaftNetworkV2<TypeConfig> for Connection {
    type SnapshotData = SnapshotData;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> RpcResult<AppendResponse> {
        let mut answers = self.stream_append(futures::stream::iter([request]), option).await?;
        let answer = answers.next().await;
        answer.ok_or_else(|| rpc_error(CallError::Unknown("no response to an append request".into())))?
    }

    fn stream_append<'s, S>(
        &'s mut self,
        mut requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, RpcResult<BoxStream<'s, RpcResult<AppendResponse>>>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            if self.purpose == Purpose::Heartbeats {
                let Some(request) = requests.next().await else {
                    return Ok(futures::stream::empty().boxed());
                };
                let heartbeat = Heartbeat {
                    to: self.to,
                    vote: request.vote,
                    previous: request.prev_log_id,
                    commit: request.leader_commit,
                };
                let sent = self.heartbeat_batches.send(&self.peer_client, self.node, heartbeat, option.soft_ttl());
                let response = sent.await.map_err(rpc_error);
                return Ok(futures::stream::iter([response]).boxed());
            }
            // The stream is opened for the first request.
            let Some(first) = requests.next().await else {
                return Ok(futures::stream::empty().boxed());
            };
            let requests = futures::stream::iter([first]).chain(requests);
            let deadline = Instant::now() + self.peer_client.liveness.timeout(self.node, STREAM_OPEN_TIMEOUT);
            let head = codec::encode(&self.to);
            let opened = async { self.peer_client.transport()?.open(self.node, Service::Append, head, deadline).await };
            let opened = opened.await;
            if opened.is_err() && faults::planted(Fault::UnreachableCounted) {
                return Ok(requests.map(|request| Ok(Ok(pipeline::end_of(&request)))).boxed());
            }
            let (peer_client, node) = (self.peer_client.clone(), self.node);
            // Every node reads its copy of the directory without a barrier.
            let delay = (!self.to.group.is_directory())
                .then(|| FollowerDelay::new(&self.commit_delay, node, &peer_client.load));
            let answers = pipeline::run(requests, opened.map_err(rpc_error)?, delay);
            Ok(answers.inspect(move |answer| answer.iter().for_each(|_| peer_client.liveness.responded(node))).boxed())
        })
    }

    async fn vote(&mut self, request: VoteRequest<TypeConfig>, option: RPCOption) -> RpcResult<VoteResponse> {
        self.canvass(Service::Vote, request, &option).await
    }

    async fn pre_vote(&mut self, request: VoteRequest<TypeConfig>, option: RPCOption) -> RpcResult<VoteResponse> {
        self.canvass(Service::PreVote, request, &option).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: SnapshotOf<TypeConfig, SnapshotData>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let sent = snapshot_sender::send(&self.peer_client, self.node, self.to, vote, snapshot);
        tokio::select! {
            biased;
            closed = cancel => Err(closed.into()),
            sent = sent => sent.map(SnapshotResponse::new).map_err(|error| rpc_error(error).into()),
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> RpcResult<TransferResponse> {
        let (connection, call) = (&*self, TransferCall { to: self.to, request });
        offer_leadership(|| connection.call(Service::Transfer, &call, &option)).await
    }

    fn backoff(&self) -> Option<Backoff> {
        let mut waits = Doubling::new(BACKOFF_MIN, BACKOFF_MAX);
        Some(Backoff::new(iter::repeat_with(move || waits.step())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::{FutureExt, stream};
    use openraft::raft::{AppendEntriesRequest, TransferLeaderRequest, VoteRequest};
    use std::time::Duration;

    #[tokio::test]
    async fn nobody_is_reachable_while_the_node_is_alone() {
        let mut network = NetworkFactory::new(GroupId(1), Arc::default(), Arc::default(), CommitDelay::default());
        let option = || RPCOption::new(Duration::from_secs(1));
        let vote = Vote::new(1, 1);
        let append = || AppendEntriesRequest { vote, prev_log_id: None, entries: Vec::new(), leader_commit: None };
        let mut connection = network.new_client(2, &Member::default()).await;
        assert!(matches!(connection.append_entries(append(), option()).await, Err(RPCError::Unreachable(_))));
        assert!(matches!(connection.vote(VoteRequest::new(vote, None), option()).await, Err(RPCError::Unreachable(_))));
        assert!(matches!(
            connection.pre_vote(VoteRequest::new(vote, None), option()).await,
            Err(RPCError::Unreachable(_))
        ));
        let transfer = TransferLeaderRequest::new(vote, 2, None);
        assert!(matches!(connection.transfer_leader(transfer, option()).await, Err(RPCError::Unreachable(_))));
        let snapshot = openraft::storage::Snapshot { meta: Default::default(), snapshot: SnapshotData::Nothing };
        let sent = connection.full_snapshot(vote, snapshot, std::future::pending(), option()).await;
        assert!(matches!(sent, Err(StreamingError::Unreachable(_))));
        let requests = stream::iter([append()]);
        assert!(matches!(connection.stream_append(requests, option()).await, Err(RPCError::Unreachable(_))));
        let mut beating = network.new_heartbeat_client(2, &Member::default()).await;
        let mut answers = beating.stream_append(stream::iter([append()]), option()).await.unwrap();
        assert!(matches!(answers.next().await, Some(Err(RPCError::Unreachable(_)))));
    }

    #[tokio::test]
    async fn a_stream_is_opened_only_for_a_request() {
        let mut network = NetworkFactory::new(GroupId(1), Arc::default(), Arc::default(), CommitDelay::default());
        let mut connection = network.new_client(2, &Member::default()).await;
        let waiting = connection.stream_append(stream::pending(), RPCOption::new(Duration::from_secs(1)));
        assert!(waiting.now_or_never().is_none());
    }

    #[tokio::test]
    async fn a_transfer_is_repeated_when_its_target_lacks_the_last_entry() {
        let behind: TransferResponse = Err(TransferLeaderError::LogNotFlushed { expected: None, actual: None });
        let responses = std::cell::RefCell::new(vec![Ok(()), behind]);
        let offer = || std::future::ready(Ok(responses.borrow_mut().pop().unwrap()));
        assert!(matches!(offer_leadership(offer).await, Ok(Ok(()))));
    }

    #[test]
    fn the_wait_between_tries_grows_to_its_bound() {
        let connection = Connection {
            to: ReplicaAddress { group: GroupId(1), replica: 1 },
            node: NodeId(1),
            peer_client: Arc::default(),
            heartbeat_batches: Arc::default(),
            commit_delay: CommitDelay::default(),
            purpose: Purpose::Anything,
        };
        let waits: Vec<Duration> = connection.backoff().unwrap().take(20).collect();
        assert_eq!((waits[0], waits[1], waits[19]), (BACKOFF_MIN, BACKOFF_MIN * 2, BACKOFF_MAX));
    }
}
