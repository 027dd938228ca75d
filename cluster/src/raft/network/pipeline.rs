//! Replicates entries to one replica in a pipeline: requests are sent as they come, responses arrive in the same order,
//! and the bytes of unanswered requests are limited.

use crate::limits::UNANSWERED_BYTES_MAX;
use crate::raft::form;
use crate::raft::log::commit_delay::{FollowerDelay, Sent};
use crate::raft::network::message::AppendRequest;
use crate::raft::network::rpc::rpc_error;
use crate::raft::types::{AppendResponse, LogId, TypeConfig};
use crate::runtime::JoinHandle;
use crate::transport::{CallError, Duplex, FrameReceiver, FrameSender};
use futures::{Stream, StreamExt};
use openraft::OptionalSend;
use openraft::errors::RPCError;
use openraft::raft::AppendEntriesRequest;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

/// The responses to `requests` in order. Dropping the stream ends the sending.
pub fn run<S>(
    requests: S,
    duplex: Duplex,
    delay: Option<FollowerDelay>,
) -> impl Stream<Item = Result<AppendResponse, RPCError<TypeConfig>>> + Send + 'static
where
    S: Stream<Item = AppendEntriesRequest<TypeConfig>> + OptionalSend + Unpin + 'static,
{
    let Duplex { sender, receiver } = duplex;
    let (sent, room) = mpsc::unbounded_channel();
    let pump = Pump(crate::runtime::spawn(pump(requests, sender, sent, delay)));
    let answers = Answers { receiver, room, _pump: pump };
    futures::stream::unfold(Some(answers), |answers| async move {
        let mut answers = answers?;
        match answers.next().await {
            Ok(Some(response)) => {
                let more = response.is_ok().then_some(answers);
                Some((Ok(response), more))
            }
            Ok(None) => None,
            Err(error) => Some((Err(rpc_error(error)), None)),
        }
    })
}

/// The last entry that a replica has after it has accepted a request.
pub fn end_of(request: &AppendEntriesRequest<TypeConfig>) -> Option<LogId> {
    request.entries.last().map(|entry| entry.log_id).or(request.prev_log_id)
}

struct Answers {
    receiver: FrameReceiver,
    /// The permit of each unanswered request; their number is bounded by the semaphore.
    room: mpsc::UnboundedReceiver<OwnedSemaphorePermit>,
    _pump: Pump,
}

impl Answers {
    /// The next response; `None` once every request has one and no more will follow.
    async fn next(&mut self) -> Result<Option<AppendResponse>, CallError> {
        if let Some(frame) = self.receiver.next().await? {
            // The request was sent before its response arrived, so its permit is in the queue.
            drop(self.room.try_recv());
            return form::decode(&frame).map(Some).map_err(|error| CallError::Unknown(error.to_string()));
        }
        match self.room.is_closed() && self.room.is_empty() {
            true => Ok(None),
            false => Err(CallError::Unknown("the peer closed the stream".into())),
        }
    }
}

/// Aborts the sending task when it is dropped.
struct Pump(JoinHandle<()>);

impl Drop for Pump {
    fn drop(&mut self) {
        self.0.abort();
    }
}

async fn pump<S>(
    mut requests: S,
    mut sender: FrameSender,
    sent: mpsc::UnboundedSender<OwnedSemaphorePermit>,
    delay: Option<FollowerDelay>,
) where
    S: Stream<Item = AppendEntriesRequest<TypeConfig>> + Unpin,
{
    let room = Arc::new(Semaphore::new(UNANSWERED_BYTES_MAX));
    while let Some(request) = requests.next().await {
        let frame = AppendRequest::encode(&request);
        let bytes = u32::try_from(frame.len().min(UNANSWERED_BYTES_MAX)).unwrap_or(u32::MAX);
        let Ok(taken) = room.clone().acquire_many_owned(bytes).await else { return };
        if sent.send(taken).is_err() || sender.send(frame).await.is_err() {
            return;
        }
        let index = |log_id: Option<LogId>| log_id.map_or(0, |log_id| log_id.index);
        if let Some(delay) = &delay {
            delay.wait(Sent { last: index(end_of(&request)), commit: index(request.leader_commit) }).await;
        }
    }
    // Before the other side sees the end of the stream: then no response is missing.
    drop(sent);
    // When it fails the receiver reports the error.
    let _ = sender.finish();
}
