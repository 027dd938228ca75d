//! Pushing a body to the replicas of its group while it arrives here, so that they have it before an entry names it:
//! the entry is small then, and neither its proposer nor later entries wait for the body.
//!
//! The body is sent at the speed of the replicas that are needed, the leader and enough others for a majority, for as
//! long as they receive bytes. One that is not needed and lags is dropped from the push and fetches the body later; so
//! do all when too many pushes are in progress. This module does not know what a body is for.

use crate::body_transfer::staging::{StageFrame, StageResponse};
use crate::limits::{
    DIAL_TIMEOUT, PUSH_AVOIDED_FOR, PUSH_CHECK_INTERVAL, PUSH_CHUNKS_QUEUED_MAX, PUSH_DELAYED_MAX, PUSH_FINISH_MAX,
    PUSH_STALLED_MAX, PUSH_STRAGGLER_TIMEOUT_MAX, PUSH_STRAGGLER_TIMEOUT_MIN, PUSHES_MAX,
};
use crate::runtime::{Instant, timeout, timeout_at};
use crate::transport::{CallError, Duplex, Service, Transport};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use model::{BodyHash, NodeId, codec};
use parking_lot::Mutex;
use std::collections::{BTreeSet, HashMap};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};

/// The state that all pushes of a node share.
#[derive(Clone)]
pub struct Pushes {
    /// One permit for each body in transfer.
    turns: Arc<Semaphore>,
    /// Nodes that lagged, and until when nothing is pushed to them.
    avoided: Arc<Mutex<HashMap<NodeId, Instant>>>,
}

impl Default for Pushes {
    fn default() -> Self {
        Pushes { turns: Arc::new(Semaphore::new(PUSHES_MAX)), avoided: Arc::default() }
    }
}

impl Pushes {
    /// Starts to push a body to `nodes`; to none of them when [`PUSHES_MAX`] are in progress.
    pub fn begin(&self, transport: &Transport, nodes: &BTreeSet<NodeId>) -> Push {
        let Ok(turn) = self.turns.clone().try_acquire_owned() else { return Push::empty() };
        let turn = Arc::new(turn);
        let target = |node: &NodeId| self.target(transport.clone(), *node, turn.clone());
        let targets = nodes.iter().filter(|node| !self.is_avoided(**node)).map(target).collect();
        Push::new(targets, nodes.len(), self.clone())
    }

    fn target(&self, transport: Transport, node: NodeId, turn: Arc<OwnedSemaphorePermit>) -> Target {
        let (chunks, queued) = mpsc::channel(PUSH_CHUNKS_QUEUED_MAX);
        let (told, taken) = oneshot::channel();
        let pushes = self.clone();
        crate::runtime::spawn(async move {
            let sent = send(&transport, node, queued).await;
            if let Err(error) = &sent {
                tracing::debug!(node = node.0, %error, "body not pushed; the replica will fetch it");
                pushes.avoid(node);
            }
            // The push may have stopped waiting.
            let _ = told.send(sent.unwrap_or(false));
            drop(turn);
        });
        Target { node, chunks, taken }
    }

    /// Whether nothing is pushed to a node for now.
    pub fn is_avoided(&self, node: NodeId) -> bool {
        self.avoided.lock().get(&node).is_some_and(|until| Instant::now() < *until)
    }

    fn avoid(&self, node: NodeId) {
        self.avoided.lock().insert(node, Instant::now() + PUSH_AVOIDED_FOR);
    }
}

/// What is known of the group that a body is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuorumState {
    /// The node that leads it, when it is known.
    Leader(Option<NodeId>),
    /// It has no quorum among the receivers, so none is worth waiting for.
    Lost,
}

/// Returns the current state of the group.
pub type QuorumStateFn = Arc<dyn Fn() -> QuorumState + Send + Sync>;

/// A body in transfer to replicas on other nodes. Dropped before [`Self::finish`] it leaves nothing there.
pub struct Push {
    targets: Vec<Target>,
    /// So many of them make a majority with the local copy.
    enough: usize,
    began: Instant,
    /// How long replicas that are not needed have delayed the body.
    held: Duration,
    pushes: Pushes,
    quorum_state: QuorumStateFn,
}

struct Target {
    node: NodeId,
    chunks: mpsc::Sender<Bytes>,
    taken: oneshot::Receiver<bool>,
}

impl Push {
    fn new(targets: Vec<Target>, nodes: usize, pushes: Pushes) -> Self {
        let (began, quorum_state) = (Instant::now(), Arc::new(|| QuorumState::Leader(None)));
        Push { targets, enough: nodes.div_ceil(2), began, held: Duration::ZERO, pushes, quorum_state }
    }

    /// A push without receivers.
    pub fn empty() -> Self {
        Push::new(Vec::new(), 0, Pushes::default())
    }

    /// From now on the group's leader is needed as well, and no replica while the group has no quorum.
    pub fn watching(self, quorum_state: QuorumStateFn) -> Self {
        Push { quorum_state, ..self }
    }

    /// Whether no replica receives it any more.
    pub fn is_idle(&self) -> bool {
        self.targets.is_empty()
    }

    /// Sends the next bytes. Waits for the replicas that are needed, and for the others [`PUSH_DELAYED_MAX`] and a part
    /// of the time that the body takes; then continues without them.
    pub async fn write(&mut self, bytes: &Bytes) {
        if !self.is_idle() && !bytes.is_empty() {
            self.send(&StageFrame::Bytes(bytes.clone())).await;
        }
    }

    /// The body is complete and has this hash. Waits until the leader and enough replicas for a majority have it, as
    /// long as they receive bytes, and a short time for the others. Returns how many have it.
    pub async fn finish(mut self, hash: BodyHash) -> usize {
        if self.is_idle() {
            return 0;
        }
        self.send(&StageFrame::End(hash)).await;
        let mut open: BTreeSet<NodeId> = self.targets.iter().map(|target| target.node).collect();
        let targets = std::mem::take(&mut self.targets);
        let answer = |Target { node, chunks, taken }| {
            // No chunk follows.
            drop(chunks);
            async move { (node, taken.await.unwrap_or(false)) }
        };
        let mut answers: FuturesUnordered<_> = targets.into_iter().map(answer).collect();
        let moment = (self.began.elapsed() / 4).clamp(PUSH_STRAGGLER_TIMEOUT_MIN, PUSH_STRAGGLER_TIMEOUT_MAX);
        let (mut has_it, late, mut moment_ends) = (0, Instant::now() + PUSH_FINISH_MAX, None);
        loop {
            if moment_ends.is_none() && self.suffices(has_it, &open) {
                moment_ends = Some(Instant::now() + moment);
            }
            let until = moment_ends.unwrap_or_else(|| late.min(Instant::now() + PUSH_CHECK_INTERVAL));
            match timeout_at(until, answers.next()).await {
                Ok(Some((node, taken))) => {
                    open.remove(&node);
                    has_it += usize::from(taken);
                }
                Ok(None) => return has_it,
                Err(_) if moment_ends.is_some() || Instant::now() >= late => return has_it,
                // The leader may have changed.
                Err(_) => {}
            }
        }
    }

    /// Sends a frame to every receiver and drops those that delay it and are not needed.
    async fn send(&mut self, part: &StageFrame) {
        let frame: Bytes = codec::encode(part).into();
        let mut open: BTreeSet<NodeId> = self.targets.iter().map(|target| target.node).collect();
        let hand_over = |target: Target| {
            let frame = frame.clone();
            async move {
                let is_taken = target.chunks.send(frame).await.is_ok();
                (target, is_taken)
            }
        };
        let targets = std::mem::take(&mut self.targets);
        let mut sending: FuturesUnordered<_> = targets.into_iter().map(hand_over).collect();
        let mut suffices_since = None;
        loop {
            if suffices_since.is_none() && self.suffices(self.targets.len(), &open) {
                suffices_since = Some(Instant::now());
            }
            let held_max = PUSH_DELAYED_MAX + self.began.elapsed() / 4;
            let until = match suffices_since {
                Some(since) => since + held_max.saturating_sub(self.held),
                None => Instant::now() + PUSH_CHECK_INTERVAL,
            };
            match timeout_at(until, sending.next()).await {
                Ok(Some((target, is_taken))) => {
                    open.remove(&target.node);
                    // One that receives no more has logged the reason.
                    self.targets.extend(is_taken.then_some(target));
                }
                Ok(None) => break,
                Err(_) if suffices_since.is_some() => break,
                Err(_) => {}
            }
        }
        self.held += suffices_since.map_or(Duration::ZERO, |since| since.elapsed());
        for node in open {
            tracing::debug!(node = node.0, "replica lags behind a pushed body; it will fetch it");
            self.pushes.avoid(node);
        }
    }

    /// Whether `count` replicas are enough and none that is still `open` is needed.
    fn suffices(&self, count: usize, open: &BTreeSet<NodeId>) -> bool {
        match (self.quorum_state)() {
            QuorumState::Lost => true,
            QuorumState::Leader(leader) => count >= self.enough && leader.is_none_or(|leader| !open.contains(&leader)),
        }
    }
}

/// Sends the queued frames; returns whether the body arrived with the right hash.
async fn send(transport: &Transport, node: NodeId, mut queued: mpsc::Receiver<Bytes>) -> Result<bool, CallError> {
    // The bulk lane may have to be dialed first, and a push is not repeated.
    let deadline = Instant::now() + DIAL_TIMEOUT;
    let opened = transport.open(node, Service::Stage, Bytes::new(), deadline).await?;
    let Duplex { mut sender, mut receiver } = opened;
    while let Some(frame) = queued.recv().await {
        while_it_takes(transport, node, sender.send(frame)).await?;
    }
    // When the push was aborted the end is missing, and the peer deletes what it has.
    sender.finish()?;
    let Some(answer) = while_it_takes(transport, node, receiver.next()).await? else { return Ok(false) };
    let StageResponse(taken) = codec::decode(&answer).map_err(|error| CallError::Unknown(error.to_string()))?;
    Ok(taken)
}

/// Waits for as long as `node` receives bytes. A dead node ends its connection; one whose disk hangs receives no more.
async fn while_it_takes<T>(
    transport: &Transport,
    node: NodeId,
    work: impl Future<Output = Result<T, CallError>>,
) -> Result<T, CallError> {
    let mut work = pin!(work);
    let mut sent = transport.bulk_frames_sent(node);
    loop {
        if let Ok(done) = timeout(PUSH_STALLED_MAX, work.as_mut()).await {
            return done;
        }
        let now = transport.bulk_frames_sent(node);
        if std::mem::replace(&mut sent, now) == now {
            return Err(CallError::Unknown("the peer stopped accepting the body".into()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::sleep;
    use crate::testing::on_virtual_time;

    const CHUNK: Bytes = Bytes::from_static(b"piece");

    fn target(node: u64) -> (Target, oneshot::Sender<bool>, mpsc::Receiver<Bytes>) {
        let (chunks, queued) = mpsc::channel(PUSH_CHUNKS_QUEUED_MAX);
        let (told, taken) = oneshot::channel();
        (Target { node: NodeId(node), chunks, taken }, told, queued)
    }

    fn push(targets: Vec<Target>, nodes: usize) -> Push {
        Push::new(targets, nodes, Pushes::default())
    }

    /// Receives a chunk from time to time, until the body ends.
    async fn take_slowly(queued: &mut mpsc::Receiver<Bytes>, every: Duration) -> usize {
        let mut count = 0;
        while queued.recv().await.is_some() {
            count += 1;
            sleep(every).await;
        }
        count
    }

    #[test]
    fn a_body_goes_on_at_the_speed_of_a_replica_that_is_needed() {
        const CHUNKS: u32 = 100;
        let (slow, _told, mut queued) = target(2);
        let every = PUSH_DELAYED_MAX;
        let (_, took) = on_virtual_time(async {
            let mut push = push(vec![slow], 1);
            let write = async {
                for _ in 0..CHUNKS {
                    push.write(&CHUNK).await;
                    assert!(!push.is_idle(), "it takes what it can");
                }
                drop(push);
            };
            let ((), taken) = tokio::join!(write, take_slowly(&mut queued, every));
            assert_eq!(taken, CHUNKS as usize);
        });
        assert_eq!(took, every * CHUNKS);
    }

    #[test]
    fn a_replica_that_is_not_needed_is_left_out_when_it_stands_still() {
        let ((fast, _told, mut queued), (still, _told_too, _queued)) = (target(2), target(3));
        let (_, took) = on_virtual_time(async {
            let mut push = push(vec![fast, still], 2);
            let pushes = push.pushes.clone();
            let write = async {
                for _ in 0..=PUSH_CHUNKS_QUEUED_MAX {
                    push.write(&CHUNK).await;
                }
                assert_eq!(push.targets.len(), 1);
                drop(push);
            };
            tokio::join!(write, take_slowly(&mut queued, Duration::ZERO));
            assert!(pushes.is_avoided(NodeId(3)) && !pushes.is_avoided(NodeId(2)));
        });
        assert_eq!(took, PUSH_DELAYED_MAX);
    }

    #[test]
    fn the_leader_is_waited_for_until_another_leads() {
        let ((second, told, _queue), (leader, _never, _queue_too)) = (target(2), target(3));
        told.send(true).unwrap();
        let elected = Duration::from_secs(30);
        let (has_it, waited) = on_virtual_time(async {
            let began = Instant::now();
            let quorum_state = move || QuorumState::Leader(Some(NodeId(if began.elapsed() < elected { 3 } else { 1 })));
            push(vec![second, leader], 2).watching(Arc::new(quorum_state)).finish(BodyHash([1; 32])).await
        });
        assert_eq!(has_it, 1);
        assert!((elected..elected + PUSH_CHECK_INTERVAL + PUSH_STRAGGLER_TIMEOUT_MAX).contains(&waited), "{waited:?}");
    }

    #[test]
    fn a_complete_body_does_not_wait_for_those_who_are_not_needed() {
        let ((second, told, _queue), (third, _never, _queue_too)) = (target(2), target(3));
        told.send(true).unwrap();
        let (has_it, waited) = on_virtual_time(async { push(vec![second, third], 2).finish(BodyHash([1; 32])).await });
        assert_eq!((has_it, waited), (1, PUSH_STRAGGLER_TIMEOUT_MIN));
    }

    #[test]
    fn without_a_quorum_a_body_is_waited_for_no_longer() {
        let (second, _never, _queue) = target(2);
        let (has_it, waited) = on_virtual_time(async {
            push(vec![second], 1).watching(Arc::new(|| QuorumState::Lost)).finish(BodyHash([1; 32])).await
        });
        assert_eq!((has_it, waited), (0, PUSH_STRAGGLER_TIMEOUT_MIN));
    }

    #[test]
    fn a_body_that_nobody_confirms_is_named_regardless() {
        let ((second, told, _queue), (third, never, _queue_too)) = (target(2), target(3));
        drop(told);
        let given_up = on_virtual_time(async { push(vec![second], 1).finish(BodyHash([1; 32])).await });
        assert_eq!(given_up, (0, Duration::ZERO));
        let silent = on_virtual_time(async { push(vec![third], 1).finish(BodyHash([1; 32])).await });
        assert_eq!(silent, (0, PUSH_FINISH_MAX));
        drop(never);
    }
}
