//! Proposals from any node: sent to the leader wherever it is, and retried under the same operation id when a leader is
//! lost (I8), until the deadline.

use crate::error::ProposeError;
use crate::health::fitness::Fitness;
use crate::limits::{CATCH_UP_WAIT_MAX, FORWARD_TIMEOUT, FORWARD_TIMEOUT_SLOW};
use crate::raft::{Proposal, Replica};
use crate::routing::Router;
use crate::routing::leader_cache::{Attempts, Target, exists};
use crate::routing::message::{ProposeRequest, ProposeResponse, encode, millis, not_proposed};
use crate::runtime::Instant;
use crate::transport::Service;
use bytes::Bytes;
use model::codec::decode;
use model::{BodyHash, GroupId, NodeId, Reply};
use std::time::Duration;

impl Router {
    /// Proposes and waits until the entry is applied: also by the local replica, when there is one that keeps up, unless
    /// it is a delivery or a small APPEND and its leader is busy.
    pub async fn propose(&self, group: GroupId, proposal: Proposal, deadline: Instant) -> Result<Reply, ProposeError> {
        exists(group).map_err(|hint| ProposeError::NotLeader { hint })?;
        let _in_flight = self.peer_client.load.enter();
        let mut attempts = Attempts::new(deadline);
        let mut outcome = ProposeError::Unavailable;
        loop {
            let attempted = match self.target(group, &mut attempts).await {
                Target::Local(replica) => self.propose_local(&replica, &proposal, deadline).await,
                Target::Remote(node) => self.propose_remote(node, group, &proposal, &mut attempts).await,
                Target::Unknown => self.no_leader(group),
            };
            match attempted {
                Ok(reply) => return Ok(reply),
                Err(ProposeError::NotLeader { hint }) => attempts.learn(hint),
                Err(ProposeError::Unavailable) => {}
                // From now on it may have been proposed, whatever later attempts return.
                Err(ProposeError::Unknown) => outcome = ProposeError::Unknown,
                Err(error @ (ProposeError::TooLarge { .. } | ProposeError::DiskFull | ProposeError::Stopped)) => {
                    return Err(if outcome == ProposeError::Unknown { outcome } else { error });
                }
            }
            if !self.pause(group, &mut attempts).await {
                return Err(outcome);
            }
        }
    }

    fn no_leader(&self, group: GroupId) -> Result<Reply, ProposeError> {
        match self.groups.group(group) {
            Some(group) => Err(group.proposer().err().unwrap_or(ProposeError::Unavailable)),
            None => Err(ProposeError::Unavailable),
        }
    }

    /// A log record that names a missing body would break the replica (C3). Such a body was released by an earlier
    /// entry that named it and was rejected.
    async fn propose_local(
        &self,
        replica: &Replica,
        proposal: &Proposal,
        deadline: Instant,
    ) -> Result<Reply, ProposeError> {
        let named = proposal.entry().command.staged_bodies();
        self.admit(replica, &named)?;
        let _hold = self.bodies.hold(&named);
        if !self.missing(named).await?.is_empty() {
            tracing::warn!("proposal rejected: a referenced body is missing on this node");
            return Err(ProposeError::Unavailable);
        }
        replica.propose(proposal.clone(), deadline).await.map(|(reply, _)| reply)
    }

    async fn propose_remote(
        &self,
        node: NodeId,
        group: GroupId,
        proposal: &Proposal,
        attempts: &mut Attempts,
    ) -> Result<Reply, ProposeError> {
        let deadline = attempts.deadline;
        // The leader may fetch them.
        let _hold = self.bodies.hold(&proposal.entry().command.staged_bodies());
        let sent = self.forward(node, group, proposal.encoded().clone(), attempts);
        let (reply, index) = tokio::select! {
            biased;
            sent = sent => sent?,
            // The entry may have been applied before its leader was lost.
            () = self.leader_lost(node, group) => return Err(ProposeError::Unknown),
        };
        if let Some(replica) = self.replica(group).filter(|_| !self.leaders.is_lagging(group))
            && replica.wait_applied(index, deadline.min(Instant::now() + CATCH_UP_WAIT_MAX)).await.is_err()
        {
            // The entry is applied whether or not the local replica keeps up, and reads have a barrier of their own.
            self.leaders.record_lag(group);
        }
        Ok(reply)
    }

    async fn forward(
        &self,
        node: NodeId,
        group: GroupId,
        entry: Bytes,
        attempts: &mut Attempts,
    ) -> Result<(Reply, u64), ProposeError> {
        let transport = self.peer_client.transport().map_err(|error| not_proposed(&error))?;
        // A slow leader would append each retry and answer none in time.
        let timeout = if self.vitals.fitness(node) == Fitness::Slow { FORWARD_TIMEOUT_SLOW } else { FORWARD_TIMEOUT };
        let deadline = attempts.deadline.min(Instant::now() + self.peer_client.liveness.timeout(node, timeout));
        let patience = deadline.saturating_duration_since(Instant::now());
        let request = encode(&ProposeRequest { group, patience_ms: millis(patience), entry });
        let answered = transport.call(node, Service::Propose, request, deadline).await;
        let proposed = match answered {
            Ok(answer) => decode(&answer).unwrap_or(ProposeResponse::Unknown),
            Err(error) => {
                self.leaders.forget(group);
                return Err(not_proposed(&error));
            }
        };
        match &proposed {
            ProposeResponse::Done { .. } => self.leaders.remember(group, node),
            _ => self.leaders.forget(group),
        }
        if matches!(proposed, ProposeResponse::Unavailable) {
            attempts.found_leader();
        }
        proposed.into()
    }

    /// Returns when the local replica sees another leader than `node`; never without a replica.
    pub(super) async fn leader_lost(&self, node: NodeId, group: GroupId) {
        let Some(replica) = self.replica(group) else { return std::future::pending().await };
        let mut seen = replica.leadership();
        // At first the leader may be one that is only hinted at.
        let mut was_seen = false;
        loop {
            match seen.leader {
                Some((_, leader)) if leader == node => was_seen = true,
                Some(_) if was_seen => return,
                _ => {}
            }
            match replica.leadership_after(seen).await {
                Some(next) => seen = next,
                None => std::future::pending().await,
            }
        }
    }

    /// Handles a proposal of another node: proposes to the local replica and does not forward it. Returns the reply and the
    /// index that the proposer waits for.
    pub(super) async fn handle_propose(
        &self,
        from: NodeId,
        request: ProposeRequest,
    ) -> Result<(Reply, u64), ProposeError> {
        let ProposeRequest { group, patience_ms, entry } = request;
        let patience = Duration::from_millis(patience_ms.into()).min(FORWARD_TIMEOUT_SLOW);
        let deadline = Instant::now() + patience;
        let proposal = Proposal::decode(entry).map_err(|_| ProposeError::Unavailable)?;
        let Some(replica) = self.replica(group) else { return Err(ProposeError::NotLeader { hint: None }) };
        let leadership = replica.leadership();
        if !leadership.here {
            return Err(ProposeError::NotLeader { hint: leadership.leader.map(|(_, node)| node) });
        }
        let named = proposal.entry().command.staged_bodies();
        self.admit(&replica, &named)?;
        let _hold = self.bodies.hold(&named);
        self.fetch_bodies(from, named).await?;
        if Instant::now() >= deadline {
            // The proposer has retried already.
            return Err(ProposeError::Unavailable);
        }
        let (load, only_adds_mail) = (&self.peer_client.load, proposal.entry().command.only_adds_mail());
        let _in_flight = load.enter();
        let (reply, index) = replica.propose(proposal, deadline).await?;
        if only_adds_mail && load.is_busy() {
            // A session takes a barrier before it reads this mail, so the proposer need not have the commit index now.
            return Ok((reply, 0));
        }
        replica.awaited_by(from, index);
        Ok((reply, index))
    }

    /// An entry is proposed only when the bodies that it names are here (C3).
    async fn fetch_bodies(&self, from: NodeId, named: Vec<BodyHash>) -> Result<(), ProposeError> {
        let missing = self.missing(named).await?;
        let Some(first) = missing.first().copied() else { return Ok(()) };
        // A proposer that has timed out retries while its bodies are still being fetched.
        let _turn = self.fetch_locks.turn(first).await;
        let missing = self.missing(missing).await?;
        if missing.is_empty() {
            return Ok(());
        }
        let transport = self.peer_client.transport().map_err(|error| not_proposed(&error))?;
        let taken = crate::body_transfer::fetch(&transport, [from], &self.bodies, missing).await;
        taken.map_err(|error| {
            tracing::warn!(from = from.0, %error, "proposal rejected: its bodies could not be fetched");
            ProposeError::Unavailable
        })
    }

    async fn missing(&self, named: Vec<BodyHash>) -> Result<Vec<BodyHash>, ProposeError> {
        crate::body_transfer::missing(&self.bodies, named).await.map_err(|error| {
            tracing::error!(%error, "body lookup failed");
            ProposeError::Unavailable
        })
    }
}
