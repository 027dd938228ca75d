//! Asks peers for their testimonies: regularly, and before the first vote or entry passes between two replicas.

use crate::health::history::IncidentKind;
use crate::limits::HISTORY_TIMEOUT;
use crate::raft::codec;
use crate::raft::history::{History, Inquiry, Testimonies};
use crate::raft::network::rest_call::{Exchange, Fingerprint, RestCall};
use crate::raft::network::rpc::PeerClient;
use crate::raft::types::DecodeError;
use crate::transport::{CallError, Service};
use bytes::Bytes;
use futures::future::join_all;
use model::{GroupId, NodeId};
use std::collections::BTreeSet;
use std::sync::Arc;

impl PeerClient {
    /// Compares all replicas with those of all peers.
    pub async fn consult_all(&self) {
        let peers = self.transport().map(|transport| transport.peers()).unwrap_or_default();
        let all = self.histories.all();
        let nodes = BTreeSet::from_iter(peers.iter().map(|peer| peer.node));
        let is_witness = |node: &NodeId| self.transport().is_ok_and(|transport| transport.is_witness(*node));
        let witnesses: BTreeSet<NodeId> = nodes.iter().copied().filter(is_witness).collect();
        let is_current = self.histories.get(GroupId::DIRECTORY).is_some_and(|history| history.fence().is_none());
        for (_, history) in &all {
            let mut standing = history.standing();
            standing.peers.retain(|node, _| nodes.contains(node));
            standing.nodes = is_current.then(|| nodes.clone());
            standing.witnesses.clone_from(&witnesses);
        }
        join_all(peers.iter().map(|peer| self.consult(peer.node, &all))).await;
    }

    /// Whether a peer has not confirmed this node's history of the directory, which every node replicates.
    pub fn lacks_testimony(&self) -> bool {
        let peers = self.transport().map(|transport| transport.peers()).unwrap_or_default();
        let Some(history) = self.histories.get(GroupId::DIRECTORY) else { return false };
        let standing = history.standing();
        standing.has_conflict() || peers.iter().any(|peer| !standing.peers.contains_key(&peer.node))
    }

    /// Whether a peer has another history of the directory.
    pub fn has_conflict(&self) -> bool {
        self.histories.get(GroupId::DIRECTORY).is_some_and(|history| history.standing().has_conflict())
    }

    /// Whether the directory here has yet to catch up with a peer's.
    pub fn is_behind(&self) -> bool {
        self.histories.get(GroupId::DIRECTORY).is_none_or(|history| history.standing().is_behind())
    }

    /// Consults `node` about one group, unless it has testified recently.
    pub(in crate::raft) async fn meet(&self, node: NodeId, group: GroupId, history: &Arc<History>) {
        let is_known = history.standing().peers.contains_key(&node);
        if !is_known {
            self.consult(node, &[(group, history.clone())]).await;
        }
    }

    /// Whether the local replica may ask `node` for its vote.
    pub(in crate::raft) async fn may_canvass(&self, node: NodeId, group: GroupId) -> bool {
        let Some(history) = self.histories.get(group) else { return false };
        self.meet(node, group, &history).await;
        let standing = history.standing();
        standing.peers.contains_key(&node) && standing.may_lead() && !standing.conflicts_with(node)
    }

    /// Whether the local replica may take entries or a snapshot from `node`. Consensus takes every entry below its
    /// commit index for its own, so only this keeps another history from overwriting the local one.
    pub(in crate::raft) async fn admits(&self, node: NodeId, group: GroupId, history: &Arc<History>) -> bool {
        let applied = history.standing().applied;
        self.consult(node, &[(group, history.clone())]).await;
        let would_truncate = history.standing().fork_from(node).is_some();
        if would_truncate {
            self.consult(node, &self.histories.all()).await;
        }
        let mut standing = history.standing();
        // A fenced replica does not lead, so its stream may be from before it was replaced.
        let is_fenced = standing.testimony(node).is_some_and(|sender| sender.is_fenced);
        let admits = !is_fenced && standing.may_follow(node) && standing.is_continued_by(node, applied);
        if admits {
            standing.sender = Some(node);
        }
        admits
    }

    async fn consult(&self, node: NodeId, histories: &[(GroupId, Arc<History>)]) {
        let inquiry: Inquiry =
            histories.iter().map(|(group, history)| (*group, history.standing().applied_index())).collect();
        let mut response = self.inquire(node, &inquiry).await;
        let mut has_diverged = false;
        let mut is_old = false;
        for (group, history) in histories {
            let mut standing = history.standing();
            let testimony = response.as_mut().map(|testimonies| testimonies.remove(group));
            if matches!(testimony, Ok(Some(None))) {
                standing.without_replica.insert(node);
            } else {
                standing.without_replica.remove(&node);
            }
            match testimony {
                Ok(Some(Some(testimony))) => {
                    if standing.receive(node, testimony) {
                        self.histories.notice(IncidentKind::OldData, *group);
                        // An empty replica was created after the node's start, when the others were judged.
                        is_old |= standing.record.fenced.is_some() && standing.applied.is_some();
                    }
                }
                Ok(None | Some(None)) | Err(_) => drop(standing.peers.remove(&node)),
            }
            has_diverged |= standing.conflicts_with(node);
        }
        for (_, history) in histories {
            history.standing().presume_committed(node, has_diverged);
        }
        if is_old {
            self.histories.fence_all();
        }
    }

    pub(in crate::raft) async fn inquire(&self, node: NodeId, inquiry: &Inquiry) -> Result<Testimonies, CallError> {
        let request = codec::encode(inquiry);
        let testimonies = match self.recheck(node, &request).await? {
            Some(unchanged) => unchanged,
            None => self.timed_call(node, Service::History, request.clone(), HISTORY_TIMEOUT).await?,
        };
        if is_remembered(inquiry) {
            let exchange = Exchange { inquiry: request, testimonies: testimonies.clone() };
            self.last_inquiries.sent.lock().insert(node, exchange);
        }
        codec::decode(&testimonies).map_err(|error| CallError::Unknown(error.to_string()))
    }

    /// The last testimonies of `node`, if they answered the same inquiry and `node` would repeat them now.
    async fn recheck(&self, node: NodeId, inquiry: &Bytes) -> Result<Option<Bytes>, CallError> {
        let last = self.last_inquiries.sent.lock().get(&node).filter(|last| last.inquiry == *inquiry).cloned();
        let Some(last) = last else { return Ok(None) };
        let is_same: bool = self.rest_call(node, &RestCall::Recheck(last.fingerprint()), HISTORY_TIMEOUT).await?;
        Ok(is_same.then_some(last.testimonies))
    }

    /// The encoded testimonies for an encoded inquiry of `node`.
    pub(in crate::raft) fn answer_inquiry(&self, node: NodeId, request: Bytes) -> Result<Bytes, DecodeError> {
        let inquiry: Inquiry = codec::decode(&request)?;
        if is_remembered(&inquiry) {
            self.last_inquiries.received.lock().insert(node, request);
        }
        Ok(codec::encode(&self.histories.testify(node, inquiry)))
    }

    /// Whether the last inquiry of `node` and the present answer to it have this fingerprint.
    pub(in crate::raft) fn answer_recheck(&self, node: NodeId, fingerprint: Fingerprint) -> bool {
        let Some(inquiry) = self.last_inquiries.received.lock().get(&node).cloned() else { return false };
        let testimonies = self.answer_inquiry(node, inquiry.clone());
        testimonies.is_ok_and(|testimonies| Exchange { inquiry, testimonies }.fingerprint() == fingerprint)
    }
}

/// An inquiry about one group is not repeated, and must not displace the regular one.
fn is_remembered(inquiry: &Inquiry) -> bool {
    inquiry.len() > 1
}
