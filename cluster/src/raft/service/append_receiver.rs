//! Receives the entries that a leader replicates to a local replica. Each request waits until the bodies that its
//! entries name are staged (C3), which blocks this group's stream and nothing else: heartbeats are separate calls.
//!
//! A leader keeps a body until the entry that names it is applied, and after that only while rows name it. So a body
//! that it does not have any more is named only by committed entries, which are safe without a copy here: such a body
//! is skipped. A leader may not know yet what earlier leaders have committed, but it accepted none of their uncommitted
//! entries without the body. If the message still exists, the leader has lost the body, and apply records it as missing
//! here (I2).
//!
//! A witness skips the bodies of released entries, which two full replicas have. So a witness that leads lacks bodies
//! that still exist, but only of committed entries too: other peers are asked, and repair fetches what is left.
//!
//! A witness that lags stops fetching for a request once that is released. Queued requests have an old commit index, so
//! it could not skip their bodies: it ends the stream instead, and the leader sends the entries again.
//!
//! A new leader repeats entries while it probes a replica's log. Those that are applied here change nothing, so their
//! bodies are neither fetched nor held again: the search for one would wait for every peer that is down.

use crate::body_transfer::{self, FetchError};
use crate::limits::{APPEND_REJECTED_DELAY, RELEASE_INTERVAL};
use crate::raft::codec;
use crate::raft::form;
use crate::raft::network::message::AppendRequest;
use crate::raft::network::rpc::PeerClient;
use crate::raft::replica::Replica;
use crate::raft::types::{LogEntry, TypeConfig};
use crate::runtime::{beat, blocking_with};
use crate::transport::{CallError, Duplex, FrameReceiver};
use futures::StreamExt;
use model::{BodyHash, NodeId};
use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use std::io;
use std::sync::Arc;
use storage::{Bodies, BodyHold};
use tokio::sync::{OwnedSemaphorePermit, mpsc};

/// Feeds the requests of `duplex` to `replica` and returns a response to each, until either end closes the stream.
pub async fn run(
    peer_client: &Arc<PeerClient>,
    from: NodeId,
    replica: &Replica,
    duplex: Duplex,
) -> Result<(), CallError> {
    let Duplex { mut sender, receiver } = duplex;
    let context = replica.context();
    let is_new = context.log.last_index().is_none() && context.state.applied().is_none();
    if context.is_witness && is_new && !context.group.is_directory() && context.state.released().is_none() {
        // Otherwise it would fetch the bodies of the whole log.
        peer_client.release_trigger.request().await;
    }
    // One hold per request in consensus, which takes a bounded number of them.
    let (holds, mut held) = mpsc::unbounded_channel();
    let arriving = Arriving {
        peer_client: peer_client.clone(),
        from,
        replica: replica.clone(),
        bodies: context.bodies.clone(),
        receiver,
        holds,
        released_before: context.state.released(),
        term: None,
    };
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
        sender.send(form::encode(&response)).await?;
    }
    sender.finish()
}

struct Arriving {
    peer_client: Arc<PeerClient>,
    from: NodeId,
    replica: Replica,
    bodies: Arc<Bodies>,
    receiver: FrameReceiver,
    holds: mpsc::UnboundedSender<(Option<BodyHold>, Option<OwnedSemaphorePermit>)>,
    /// The released index when the stream began, or when it last lowered that.
    released_before: Option<u64>,
    /// The term of the last request.
    term: Option<u64>,
}

/// What a witness does about a request with an entry that has a body and is not known to be committed.
#[derive(Debug, PartialEq, Eq)]
enum Step {
    /// The entry is not released.
    Take,
    /// It was released while the request waited, so a new request would show it as committed.
    EndStream,
    /// The full nodes may have lost what they confirmed.
    HoldFrom(u64),
}

impl Arriving {
    async fn next(&mut self) -> Result<Option<AppendEntriesRequest<TypeConfig>>, FetchError> {
        let Some(frame) = self.receiver.next().await? else { return Ok(None) };
        if !self.replica.context().history.standing().may_follow(self.from) {
            return Ok(None);
        }
        let request = AppendRequest::decode(&frame).map_err(io::Error::from)?;
        let term = request.vote.leader_id.term;
        if self.term.replace(term) != Some(term) && self.replica.context().is_witness {
            self.peer_client.seen_terms.record(self.replica.context().group, term).await;
        }
        let hold = loop {
            let state = &self.replica.context().state;
            let mut released = state.released().filter(|_| self.replica.context().is_witness);
            let applied = state.applied().map(|(index, _)| index);
            let next = step(first_to_hold(&request, applied), released, self.released_before);
            // After `HoldFrom` the same release would interrupt a slow fetch in every stream.
            let may_stop = next == Step::Take;
            match next {
                Step::Take => {}
                Step::EndStream => return Ok(None),
                Step::HoldFrom(index) => {
                    released = blocking_with(state, move |state| state.hold_from(index)).await?;
                    self.released_before = released;
                }
            }
            let (named, skipped) = split_at_released(&request, applied, released);
            let all = [named.as_slice(), skipped.as_slice()].concat();
            let mut hold = if all.is_empty() { None } else { Some(self.bodies.hold(&all)) };
            hold.iter_mut().for_each(|hold| hold.let_go(&skipped));
            let missing = body_transfer::missing(&self.bodies, named).await?;
            if !missing.is_empty() {
                let last = request.entries.last().map(|entry| entry.log_id.index);
                let gone = tokio::select! {
                    biased;
                    gone = self.fetch(missing) => gone?,
                    () = self.until_released(last), if may_stop => continue,
                };
                needed_no_more(&request, &gone)?;
                hold.iter_mut().for_each(|hold| hold.let_go(&gone));
            }
            break hold;
        };
        let permit = if request.entries.is_empty() { None } else { self.replica.context().permit_write()? };
        // Fails only when the stream has ended, and then no response is awaited.
        let _ = self.holds.send((hold, permit));
        Ok(Some(request))
    }

    /// Never returns on a full node. A witness asks by itself only about entries that are in its log.
    async fn until_released(&self, index: Option<u64>) {
        let context = self.replica.context();
        if !context.is_witness {
            return std::future::pending().await;
        }
        loop {
            beat(RELEASE_INTERVAL).await;
            self.peer_client.release_trigger.request().await;
            if context.state.released() >= index {
                return;
            }
        }
    }

    /// Stages bodies here; returns those that no longer exist.
    async fn fetch(&self, missing: Vec<BodyHash>) -> Result<Vec<BodyHash>, FetchError> {
        let here = self.replica.context().member.node;
        let transport = self.peer_client.transport()?;
        let mut others: Vec<NodeId> = self.replica.members().nodes.into_values().collect();
        others.retain(|node| *node != self.from && *node != here);
        others.sort_by_key(|node| transport.is_witness(*node));
        body_transfer::fetch_named(&transport, self.from, others, &self.bodies, missing).await
    }
}

/// Only the entries of this leader can be uncommitted.
fn is_open(request: &AppendEntriesRequest<TypeConfig>, entry: &LogEntry) -> bool {
    entry.log_id.leader_id.term == request.vote.leader_id.term && Some(entry.log_id) > request.leader_commit
}

fn unapplied(request: &AppendEntriesRequest<TypeConfig>, applied: Option<u64>) -> impl Iterator<Item = &LogEntry> {
    request.entries.iter().filter(move |entry| Some(entry.log_id.index) > applied)
}

/// The first entry with a body that is not known to be committed, whatever its term. A witness may count for it, and so
/// must hold the body.
fn first_to_hold(request: &AppendEntriesRequest<TypeConfig>, applied: Option<u64>) -> Option<u64> {
    let has_bodies = |entry: &LogEntry| match &entry.payload {
        EntryPayload::Normal(proposal) => !proposal.entry().command.bodies().is_empty(),
        _ => false,
    };
    let first =
        unapplied(request, applied).find(|entry| Some(entry.log_id) > request.leader_commit && has_bodies(entry));
    first.map(|entry| entry.log_id.index)
}

/// `first` is from [`first_to_hold`].
fn step(first: Option<u64>, released: Option<u64>, released_before: Option<u64>) -> Step {
    match first.filter(|index| Some(*index) <= released) {
        None => Step::Take,
        Some(index) if Some(index) > released_before => Step::EndStream,
        Some(index) => Step::HoldFrom(index),
    }
}

/// The staged bodies that the unapplied entries after `released` name, and those that only earlier ones name.
fn split_at_released(
    request: &AppendEntriesRequest<TypeConfig>,
    applied: Option<u64>,
    released: Option<u64>,
) -> (Vec<BodyHash>, Vec<BodyHash>) {
    let (mut needed, mut skipped) = (Vec::new(), Vec::new());
    for entry in unapplied(request, applied) {
        let EntryPayload::Normal(proposal) = &entry.payload else { continue };
        let command = &proposal.entry().command;
        if Some(entry.log_id.index) > released {
            needed.extend(command.staged_bodies());
        } else {
            skipped.extend(command.staged_bodies());
        }
    }
    skipped.retain(|hash| !needed.contains(hash));
    (needed, skipped)
}

/// An uncommitted entry counts on a replica only with its bodies.
fn needed_no_more(request: &AppendEntriesRequest<TypeConfig>, gone: &[BodyHash]) -> Result<(), FetchError> {
    let open = request.entries.iter().filter(|entry| is_open(request, entry));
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

    fn log_id(index: u64) -> LogId {
        LogId::new(openraft::alias::LeaderIdOf::<TypeConfig>::new(3, 10), index)
    }

    /// Entry 5, which names `hash` and is not committed.
    fn request_with(hash: BodyHash) -> AppendEntriesRequest<TypeConfig> {
        let body = BodyRef { hash, size: 100_000, inline: None };
        let command = Command::Mailbox(append_to(FolderId(1), body, model::Flags::NONE));
        let entry = Entry { operation: OperationId::new(1, [0; 10]), proposed_at: 1, command };
        let entries = vec![LogEntry::new_normal(log_id(5), Proposal::new(entry))];
        AppendEntriesRequest { vote: Vote::new(3, 10), prev_log_id: None, entries, leader_commit: None }
    }

    #[test]
    fn a_witness_skips_only_the_bodies_of_released_and_committed_entries() {
        let hash = BodyHash([1; 32]);
        let mut request = request_with(hash);
        assert_eq!(first_to_hold(&request, None), Some(5));
        (request.vote, request.leader_commit) = (Vote::new(4, 10), Some(log_id(4)));
        assert_eq!(first_to_hold(&request, None), Some(5), "also after another election");
        request.leader_commit = Some(log_id(5));
        assert_eq!(first_to_hold(&request, None), None);
        assert_eq!(split_at_released(&request, None, Some(5)), (vec![], vec![hash]));
        for released in [None, Some(4)] {
            assert_eq!(split_at_released(&request, None, released), (vec![hash], vec![]));
        }
    }

    #[test]
    fn an_entry_that_was_released_while_it_waited_is_sent_again_and_only_then_held() {
        assert_eq!(step(Some(5), Some(4), Some(2)), Step::Take);
        assert_eq!(step(Some(5), None, None), Step::Take);
        assert_eq!(step(Some(5), Some(9), Some(4)), Step::EndStream);
        assert_eq!(step(Some(5), Some(9), None), Step::EndStream);
        assert_eq!(step(None, Some(9), Some(9)), Step::Take, "the next stream shows it as committed");
        assert_eq!(step(Some(5), Some(9), Some(9)), Step::HoldFrom(5), "or it does not");
    }

    #[test]
    fn a_repeated_entry_that_is_applied_needs_no_body() {
        let hash = BodyHash([1; 32]);
        let request = request_with(hash);
        assert_eq!(first_to_hold(&request, Some(4)), Some(5));
        assert_eq!(split_at_released(&request, Some(4), None), (vec![hash], vec![]));
        assert_eq!(first_to_hold(&request, Some(5)), None);
        assert_eq!(split_at_released(&request, Some(5), None), (vec![], vec![]));
    }

    #[test]
    fn only_a_committed_entry_may_come_without_its_body() {
        let hash = BodyHash([1; 32]);
        let mut request = request_with(hash);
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
