//! The caller's end of a stream. A task takes frames off the connection at once, so that a slow client never uses up
//! the window that all streams to a peer share. The delegate sends only what was granted, which bounds the memory.

use super::message::{Frame, cost};
use crate::limits::{DELEGATION_CHECK_INTERVAL, DELEGATION_SILENCE_MAX, DELEGATION_WINDOW_BYTES};
use crate::runtime::{sleep, spawn};
use crate::transport::{CallError, Duplex};
use bytes::{Bytes, BytesMut};
use model::{NodeId, codec};
use std::time::Duration;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

/// Why delegated work has no more answers.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DelegationError {
    /// The work has certainly not begun.
    #[error("refused: {0}")]
    Refused(String),
    /// The work may have run, wholly or in part (I8).
    #[error("lost: {0}")]
    Lost(String),
}

/// Work that runs on another node. Dropping it cancels the work.
pub struct Delegated {
    frames: UnboundedReceiver<Result<Frame, DelegationError>>,
    grants: UnboundedSender<usize>,
    /// The cost of the frames that were consumed since the last grant.
    consumed: usize,
    parts: BytesMut,
}

impl Delegated {
    /// `is_gone` tells whether the peer has stopped responding; `led_by` hears which leader it names.
    pub(super) fn start(
        duplex: Duplex,
        is_gone: impl Fn() -> bool + Send + 'static,
        led_by: impl Fn(NodeId) + Send + 'static,
    ) -> Delegated {
        let ((received, frames), (grants, granted)) = (unbounded_channel(), unbounded_channel());
        spawn(async move {
            if let Err(error) = receive(duplex, &received, granted, is_gone, led_by).await {
                // The caller may be gone.
                let _ = received.send(Err(error));
            }
        });
        Delegated { frames, grants, consumed: 0, parts: BytesMut::new() }
    }

    /// The next answer; `None` after the last one. Cancel-safe.
    pub async fn next(&mut self) -> Result<Option<Bytes>, DelegationError> {
        loop {
            let frame = self.frames.recv().await.ok_or_else(|| DelegationError::Lost("the stream has ended".into()))?;
            let (piece, is_last) = match frame? {
                Frame::Part(piece) => (piece, false),
                Frame::Last(piece) => (piece, true),
                Frame::End => return Ok(None),
                Frame::Refused(reason) => return Err(DelegationError::Refused(reason)),
                Frame::Alive { .. } => continue,
            };
            self.consumed += cost(&piece);
            if self.consumed >= DELEGATION_WINDOW_BYTES / 4 {
                // The task ends with the last frame.
                let _ = self.grants.send(std::mem::take(&mut self.consumed));
            }
            if is_last && self.parts.is_empty() {
                return Ok(Some(piece));
            }
            self.parts.extend_from_slice(&piece);
            if is_last {
                return Ok(Some(std::mem::take(&mut self.parts).freeze()));
            }
        }
    }
}

async fn receive(
    duplex: Duplex,
    received: &UnboundedSender<Result<Frame, DelegationError>>,
    mut granted: UnboundedReceiver<usize>,
    is_gone: impl Fn() -> bool,
    led_by: impl Fn(NodeId),
) -> Result<(), DelegationError> {
    let Duplex { mut sender, mut receiver } = duplex;
    let mut was_accepted = false;
    // Counted in checks, so that a pause of this process is not blamed on the peer.
    let mut silence = Duration::ZERO;
    loop {
        let frame = tokio::select! {
            biased;
            grant = granted.recv() => {
                let Some(consumed) = grant else { return Ok(()) };
                // A delegate that has sent everything reads no more. Other failures show on the receiving side.
                let _ = sender.send(codec::encode(&consumed).into()).await;
                continue;
            }
            frame = receiver.next() => frame,
            () = sleep(DELEGATION_CHECK_INTERVAL) => {
                silence += DELEGATION_CHECK_INTERVAL;
                if silence >= DELEGATION_SILENCE_MAX || is_gone() {
                    return Err(DelegationError::Lost("the node does not respond".into()));
                }
                continue;
            }
        };
        let frame: Frame = match frame {
            Ok(Some(frame)) => codec::decode(&frame).map_err(|error| DelegationError::Lost(error.to_string()))?,
            Ok(None) => return Err(DelegationError::Lost("the stream ended early".into())),
            // It is still starting.
            Err(CallError::Refused(reason)) if !was_accepted => return Err(DelegationError::Refused(reason)),
            Err(error) => return Err(DelegationError::Lost(error.to_string())),
        };
        (was_accepted, silence) = (true, Duration::ZERO);
        if let Frame::Alive { leader } = frame {
            leader.into_iter().for_each(&led_by);
            continue;
        }
        let is_final = matches!(frame, Frame::End | Frame::Refused(_));
        if received.send(Ok(frame)).is_err() || is_final {
            return Ok(());
        }
    }
}
