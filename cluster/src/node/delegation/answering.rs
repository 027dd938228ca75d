//! The delegate's end of a stream: sends answers as far as the caller's window allows.

use super::message::{Frame, cost};
use crate::limits::{DELEGATION_ALIVE_INTERVAL, DELEGATION_PIECE_BYTES, DELEGATION_WINDOW_BYTES};
use crate::runtime::{Instant, sleep_until};
use crate::transport::{CallError, Duplex};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::BoxStream;
use model::codec;

/// Sends `answers` until they end or the caller goes away. `alive` makes the frame for pauses; `None` gives up.
pub async fn send(
    duplex: Duplex,
    mut answers: BoxStream<'static, Bytes>,
    alive: impl Fn() -> Option<Frame>,
) -> Result<(), CallError> {
    let Duplex { mut sender, mut receiver } = duplex;
    let mut in_flight = 0_usize;
    let mut unsent: Option<Bytes> = None;
    let mut alive_at = Instant::now();
    loop {
        if Instant::now() >= alive_at {
            let frame = alive().ok_or_else(|| CallError::Unknown("the disk does not respond".into()))?;
            sender.send(frame.encode()).await?;
            alive_at = Instant::now() + DELEGATION_ALIVE_INTERVAL;
        }
        if let Some(mut rest) = unsent.take_if(|_| in_flight < DELEGATION_WINDOW_BYTES) {
            let piece = rest.split_to(rest.len().min(DELEGATION_PIECE_BYTES));
            in_flight += cost(&piece);
            let frame = if rest.is_empty() { Frame::Last(piece) } else { Frame::Part(piece) };
            unsent = Some(rest).filter(|rest| !rest.is_empty());
            sender.send(frame.encode()).await?;
            continue;
        }
        tokio::select! {
            biased;
            grant = receiver.next() => {
                let Some(grant) = grant? else { return Ok(()) };
                let consumed: usize = codec::decode(&grant).map_err(|error| CallError::Refused(error.to_string()))?;
                in_flight = in_flight.saturating_sub(consumed);
            }
            answer = answers.next(), if unsent.is_none() => match answer {
                Some(answer) => unsent = Some(answer),
                None => break,
            },
            () = sleep_until(alive_at) => {}
        }
    }
    sender.send(Frame::End.encode()).await?;
    sender.finish()
}
