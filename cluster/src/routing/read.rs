//! Linearizable reads on any node with a replica: the leader returns the index that the local replica must have
//! applied.
//!
//! Reads that arrive while a request is in flight share the next one: many sessions of a follower cost its leader one
//! request at a time.

use crate::error::ReadError;
use crate::limits::{CATCH_UP_WAIT_MAX, READ_INDEX_TIMEOUT, READ_TIMEOUT};
use crate::raft::Replica;
use crate::raft::group::Group;
use crate::routing::Router;
use crate::routing::leader_cache::{Attempts, Target};
use crate::routing::message::{ReadIndexRequest, ReadIndexResponse, encode};
use crate::runtime::Instant;
use crate::transport::Service;
use model::codec::decode;
use model::{GroupId, NodeId};
use std::sync::Arc;

/// The outcome of a read barrier.
pub enum Barrier {
    /// The local rows show every acknowledged write.
    Ready {
        /// The local replica.
        held: Arc<Group>,
        /// Whether consensus had to be asked.
        asked: bool,
    },
    /// The local replica lags: it is new, was offline, is fenced or has failed. Another one is up to date.
    Lagging,
}

impl Router {
    /// Waits until the local replica shows everything that was acknowledged before, as far as it keeps up.
    pub(super) async fn barrier(self: &Arc<Self>, group: GroupId) -> Result<Barrier, ReadError> {
        let deadline = Instant::now() + READ_TIMEOUT;
        let mut attempts = Attempts::new(deadline);
        loop {
            let held = self.groups.group(group).ok_or(ReadError::NotLeader { hint: None })?;
            if held.context().history.fence().is_some() {
                return Ok(Barrier::Lagging);
            }
            let replica = match held.reader() {
                Err(ReadError::Unavailable) if !self.others_of(group).await.is_empty() => return Ok(Barrier::Lagging),
                replica => replica?,
            };
            let passed = match self.target(group, &mut attempts).await {
                // The replica was replaced by a new one just now.
                Target::Local(leader) if leader.context().replica != held.context().replica => {
                    Err(ReadError::Unavailable)
                }
                Target::Local(leader) => leader.barrier().await.map(Some),
                Target::Remote(node) => self.catch_up(node, group, &replica).await,
                Target::Unknown => Err(ReadError::Unavailable),
            };
            match passed {
                Ok(Some(asked)) => return Ok(Barrier::Ready { held, asked }),
                Ok(None) => return Ok(Barrier::Lagging),
                Err(ReadError::NotLeader { hint }) => attempts.learn(hint),
                Err(ReadError::Unavailable) => {}
                Err(error) => return Err(error),
            }
            if !self.pause(group, &mut attempts).await {
                return Err(ReadError::Unavailable);
            }
        }
    }

    /// Waits until the local replica has applied the leader's read index; `None` when it lags too far behind.
    async fn catch_up(
        self: &Arc<Self>,
        node: NodeId,
        group: GroupId,
        replica: &Replica,
    ) -> Result<Option<bool>, ReadError> {
        let router = self.clone();
        let index = self
            .read_index_batches
            .ask(group, move || async move { router.request_read_index(node, group).await })
            .await?;
        if replica.wait_applied(index, Instant::now() + CATCH_UP_WAIT_MAX).await.is_ok() {
            return Ok(Some(true));
        }
        self.leaders.record_lag(group);
        Ok(None)
    }

    async fn request_read_index(&self, node: NodeId, group: GroupId) -> Result<u64, ReadError> {
        let transport = self.peer_client.transport().map_err(|_| ReadError::Unavailable)?;
        let deadline = Instant::now() + self.peer_client.liveness.timeout(node, READ_INDEX_TIMEOUT);
        let asked = transport.call(node, Service::ReadIndex, encode(&ReadIndexRequest { group }), deadline);
        let answer = tokio::select! {
            biased;
            answer = asked => answer.map_err(|_| ReadError::Unavailable)?,
            () = self.leader_lost(node, group) => return Err(ReadError::Unavailable),
        };
        decode::<ReadIndexResponse>(&answer).map_err(|_| ReadError::Unavailable)?.into()
    }

    /// Handles a read-index request of another node.
    pub(super) async fn handle_read_index(&self, from: NodeId, request: ReadIndexRequest) -> Result<u64, ReadError> {
        let Some(replica) = self.replica(request.group) else { return Err(ReadError::NotLeader { hint: None }) };
        let leadership = replica.leadership();
        if !leadership.here {
            return Err(ReadError::NotLeader { hint: leadership.leader.map(|(_, node)| node) });
        }
        replica.read_index().await.inspect(|index| replica.awaited_by(from, *index))
    }
}
