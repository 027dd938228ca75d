//! Streams to a peer through other nodes, while the direct link is broken.
//!
//! Say a and b cannot talk, and both reach w. Each keeps its quorum with w, so neither gives up its leaderships, and
//! neither can serve the accounts that the other leads. So a opens its streams to w instead, which copies their frames
//! to b and back. Everything above the transport sees b as a slightly more distant peer. `members/link_check.rs`
//! decides when that is needed, and chooses the nodes in between.
//!
//! ```text
//! a  ── Detour(head) first frame* ──►  w  ── Detour(head) first frame* ──►  b serves it as a stream of a
//! ```
//!
//! Every member holds the cluster's CA key and sees all mail, so w learns nothing by this and is believed about the
//! origin. The pinned keys of both ends travel in the head, so the target still admits only its own peers.

use crate::limits::DIAL_TIMEOUT;
use crate::runtime::Instant;
use crate::transport::Transport;
use crate::transport::backend::serve;
use crate::transport::error::CallError;
use crate::transport::frame::{Duplex, FrameReceiver, FrameSender};
use crate::transport::handler::Handler;
use crate::transport::service::{Lane, Service};
use crate::transport::stream::FrameSource;
use bytes::Bytes;
use futures::future::{BoxFuture, join};
use model::{NodeId, codec};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use tokio_util::sync::CancellationToken;

/// The pinned key of each node, this one included, and the detours in use.
#[derive(Default)]
pub(super) struct Detours {
    pub keys: BTreeMap<NodeId, [u8; 32]>,
    pub current: BTreeMap<NodeId, Detour>,
}

/// A way to a peer.
#[derive(Clone)]
pub(super) struct Detour {
    /// The nodes in between, the nearest first.
    pub via: Vec<NodeId>,
    /// Cancelled when it is given up. The streams that follow a log would otherwise stay on it for ever.
    pub ended: CancellationToken,
}

/// The first frame of a stream on a detour.
#[derive(Serialize, Deserialize)]
struct Head {
    origin: (NodeId, [u8; 32]),
    target: (NodeId, [u8; 32]),
    /// The nodes that the stream has yet to pass before the target.
    ahead: VecDeque<NodeId>,
    /// The number of the service that the origin asks for.
    service: u8,
}

impl Transport {
    /// From now on `node` is reached through the nodes of `via`; directly if there are none.
    pub fn set_detour(&self, node: NodeId, via: Vec<NodeId>) {
        if self.detour(node) == via {
            return;
        }

        let current = &mut self.detours.lock().current;
        if let Some(former) = current.remove(&node) {
            former.ended.cancel();
        }
        if !via.is_empty() {
            current.insert(node, Detour { via, ended: CancellationToken::new() });
        }
    }

    /// The nodes through which `node` is reached; none on a direct link.
    pub fn detour(&self, node: NodeId) -> Vec<NodeId> {
        self.detours.lock().current.get(&node).map(|detour| detour.via.clone()).unwrap_or_default()
    }

    /// No error here is `Refused`, which callers would take for the answer of `node`.
    pub(super) async fn open_detour(
        &self,
        node: NodeId,
        detour: Detour,
        service: Service,
        first: Bytes,
        deadline: Instant,
    ) -> Result<Duplex, CallError> {
        let Some((origin, target)) = self.pinned(self.node).zip(self.pinned(node)) else {
            return Err(CallError::Unreachable(format!("node {} is not a known peer", node.0)));
        };
        let head = Head { origin, target, ahead: detour.via.into(), service: service as u8 };

        let opening = async {
            let mut duplex = self.open_next_leg(head, service, deadline).await?;
            duplex.sender.send(first).await?;
            Ok::<_, CallError>(duplex)
        };
        let Duplex { sender, receiver } = match crate::runtime::timeout_at(deadline, opening).await {
            Ok(Ok(duplex)) => duplex,
            Ok(Err(error)) => return Err(CallError::Unreachable(format!("detour to node {}: {error}", node.0))),
            Err(_) => return Err(CallError::Unreachable(format!("detour to node {} timed out", node.0))),
        };

        // Other streams end by themselves.
        let is_endless = matches!(service, Service::Append | Service::Watch);
        let ended = if is_endless { detour.ended } else { CancellationToken::new() };
        Ok(Duplex { sender, receiver: FrameReceiver::custom(Box::new(Returning { receiver, ended })) })
    }

    /// Passes a stream on, or gives it to `handler` if it is for this node. One that cannot go on is aborted.
    pub async fn serve_detour(&self, handler: &dyn Handler, head: &[u8], duplex: Duplex) {
        let Ok(head) = codec::decode::<Head>(head) else { return };
        let Some(service) = Service::of_number(head.service) else { return };
        duplex.sender.set_priority(service);

        if head.target.0 == self.node {
            if [head.origin, head.target].into_iter().all(|end| self.pinned(end.0) == Some(end)) {
                serve(handler, head.origin.0, service, duplex).await;
            }
        } else if let Ok(onward) = self.open_next_leg(head, service, Instant::now() + DIAL_TIMEOUT).await {
            join(copy(duplex.receiver, onward.sender), copy(onward.receiver, duplex.sender)).await;
        }
    }

    async fn open_next_leg(&self, mut head: Head, service: Service, deadline: Instant) -> Result<Duplex, CallError> {
        let next = head.ahead.pop_front().unwrap_or(head.target.0);
        let carrier = match service.lane() {
            Lane::Control => Service::Detour,
            Lane::Bulk => Service::BulkDetour,
        };

        let duplex = self.open_direct(next, carrier, codec::encode(&head).into(), deadline).await?;
        duplex.sender.set_priority(service);
        Ok(duplex)
    }

    fn pinned(&self, node: NodeId) -> Option<(NodeId, [u8; 32])> {
        self.detours.lock().keys.get(&node).map(|key| (node, *key))
    }
}

/// Copies one direction. Dropping its ends passes on an abort of either.
async fn copy(mut from: FrameReceiver, mut to: FrameSender) {
    loop {
        let frame = tokio::select! {
            biased;
            frame = from.next() => frame,
            () = to.stopped() => return,
        };
        match frame {
            Ok(Some(frame)) => {
                if to.send(frame).await.is_err() {
                    return;
                }
            }
            Ok(None) => return drop(to.finish()),
            Err(_) => return,
        }
    }
}

/// The frames that come back on a detour. After an error the outcome of the request is unknown (I8).
struct Returning {
    receiver: FrameReceiver,
    ended: CancellationToken,
}

impl FrameSource for Returning {
    fn next(&mut self) -> BoxFuture<'_, Result<Option<Bytes>, CallError>> {
        Box::pin(async move {
            tokio::select! {
                biased;
                () = self.ended.cancelled() => Err(CallError::Unknown("the detour has ended".into())),
                frame = self.receiver.next() => frame.map_err(|error| CallError::Unknown(format!("detour: {error}"))),
            }
        })
    }
}
