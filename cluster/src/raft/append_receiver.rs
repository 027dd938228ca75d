//! Receives the entries that a leader replicates to a local replica. Each request waits until the bodies that its
//! entries name are staged (C3), which blocks this group's stream and nothing else: heartbeats are separate calls.
//!
//! A leader keeps a body until the entry that names it is applied, and after that only while rows name it. So a body
//! that it does not have any more is named only by committed entries, which are safe without a copy here: such a body
//! is skipped. A leader may not know yet what earlier leaders have committed, but it accepted none of their uncommitted
//! entries without the body. If the message still exists, the leader has lost the body, and apply records it as missing
//! here (I2).

use crate::body_transfer::{self, FetchError};
use crate::limits::APPEND_REJECTED_DELAY;
use crate::raft::codec;
use crate::raft::message::AppendRequest;
use crate::raft::replica::Replica;
use crate::raft::rpc::PeerClient;
use crate::raft::types::{LogEntry, TypeConfig};
use crate::transport::{CallError, Duplex, FrameReceiver};
use futures::StreamExt;
use model::{BodyHash, NodeId};
use openraft::raft::AppendEntriesRequest;
use std::io;
use std::sync::Arc;
use storage::{Bodies, BodyHold};
use tokio::sync::mpsc;

/// Feeds the requests of `duplex` to `replica` and returns a response to each, until either end closes the stream.
pub async fn run(
    peer_client: &Arc<PeerClient>,
    from: NodeId,
    replica: &Replica,
    duplex: Duplex,
) -> Result<(), CallError> {
    let Duplex { mut sender, receiver } = duplex;
    // One hold per request in consensus, which takes a bounded number of them.
    let (holds, mut held) = mpsc::unbounded_channel();
    let bodies = replica.context().bodies.clone();
    let arriving =
        Arriving { peer_client: peer_client.clone(), from, replica: replica.clone(), bodies, receiver, holds };
    let requests = futures::stream::unfold(arriving, |mut arriving| async move {
        match arriving.next().await {
            Ok(request) => request.map(|request| (request, arriving)),
            Err(error) => {
                let (group, from) = (arriving.replica.context().group, arriving.from.0);
                tracing::debug!(%group, from, %error, "append rejected: its bodies could not be fetched");
                // The leader retries as soon as the stream has ended.
                crate::runtime::sleep(APPEND_REJECTED_DELAY).await;
                None
            }
        }
    });
    let mut answers = std::pin::pin!(replica.raft().stream_append(requests));
    while let Some(answer) = answers.next().await {
        // The log has recorded the bodies of these entries by now.
        drop(held.try_recv());
        let response = answer.map_err(|fatal| CallError::Unknown(fatal.to_string()))?;
        sender.send(codec::encode(&response)).await?;
    }
    sender.finish()
}

struct Arriving {
    peer_client: Arc<PeerClient>,
    from: NodeId,
    replica: Replica,
    bodies: Arc<Bodies>,
    receiver: FrameReceiver,
    holds: mpsc::UnboundedSender<Option<BodyHold>>,
}

impl Arriving {
    async fn next(&mut self) -> Result<Option<AppendEntriesRequest<TypeConfig>>, FetchError> {
        let Some(frame) = self.receiver.next().await? else { return Ok(None) };
        if !self.replica.context().history.standing().may_follow(self.from) {
            return Ok(None);
        }
        let request = AppendRequest::decode(&frame).map_err(io::Error::from)?;
        let named: Vec<_> = request.entries.iter().flat_map(codec::staged_bodies).collect();
        let mut hold = if named.is_empty() { None } else { Some(self.bodies.hold(&named)) };
        let missing = body_transfer::missing(&self.bodies, named).await?;
        if !missing.is_empty() {
            let gone = self.fetch(missing).await?;
            needed_no_more(&request, &gone)?;
            hold.iter_mut().for_each(|hold| hold.let_go(&gone));
        }
        // Fails only when the stream has ended, and then no response is awaited.
        let _ = self.holds.send(hold);
        Ok(Some(request))
    }

    /// Stages bodies here; returns those that no longer exist.
    async fn fetch(&self, missing: Vec<BodyHash>) -> Result<Vec<BodyHash>, FetchError> {
        let here = self.replica.context().member.node;
        let others = self.replica.members().nodes.into_values().filter(|node| *node != self.from && *node != here);
        body_transfer::fetch_named(&self.peer_client.transport()?, self.from, others, &self.bodies, missing).await
    }
}

/// An uncommitted entry counts on a replica only with its bodies. Only the entries of this leader can be uncommitted.
fn needed_no_more(request: &AppendEntriesRequest<TypeConfig>, gone: &[BodyHash]) -> Result<(), FetchError> {
    let own = |entry: &LogEntry| entry.log_id.leader_id.term == request.vote.leader_id.term;
    let open = request.entries.iter().filter(|entry| own(entry) && Some(entry.log_id) > request.leader_commit);
    let needed = open.flat_map(codec::staged_bodies).find(|hash| gone.contains(hash));
    needed.map_or(Ok(()), |hash| Err(FetchError::Absent(hash)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::tests::harness::append_to;
    use crate::raft::types::{LogId, Proposal, Vote};
    use model::{BodyRef, Command, Entry, FolderId, OperationId};
    use openraft::entry::RaftEntry;
    use openraft::vote::RaftLeaderId;

    #[test]
    fn only_a_committed_entry_may_come_without_its_body() {
        let hash = BodyHash([1; 32]);
        let body = BodyRef { hash, size: 100_000, inline: None };
        let command = Command::Mailbox(append_to(FolderId(1), body, model::Flags::NONE));
        let entry = Entry { operation: OperationId::new(1, [0; 10]), proposed_at: 1, command };
        let log_id = |index| LogId::new(openraft::alias::LeaderIdOf::<TypeConfig>::new(3, 10), index);
        let entries = vec![LogEntry::new_normal(log_id(5), Proposal::new(entry))];
        let mut request =
            AppendEntriesRequest { vote: Vote::new(3, 10), prev_log_id: None, entries, leader_commit: None };
        for (commit, taken) in [(None, false), (Some(4), false), (Some(5), true), (Some(6), true)] {
            request.leader_commit = commit.map(log_id);
            assert_eq!(needed_no_more(&request, &[hash]).is_ok(), taken, "committed up to {commit:?}");
            assert!(needed_no_more(&request, &[]).is_ok());
        }
        request.leader_commit = None;
        request.vote = Vote::new(4, 20);
        assert!(needed_no_more(&request, &[hash]).is_ok(), "a later leader has it from one that had committed it");
    }
}
