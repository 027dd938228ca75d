//! Receiving a body that a peer pushes: staged under a temporary name while it arrives, and under its hash once that is
//! known and verified. An aborted push leaves nothing here.

use crate::body_transfer::fetch::FetchError;
use crate::limits::{PUSH_GATHERED_BYTES, PUSH_PAUSE_MAX, PUSHED_BODY_BYTES_MAX};
use crate::runtime::{blocking, timeout};
use crate::transport::{CallError, Duplex, FrameReceiver};
use bytes::Bytes;
use model::{BodyHash, codec};
use serde::{Deserialize, Serialize};
use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;
use storage::{Bodies, StagedBody};

/// A frame of a pushed body.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StageFrame {
    /// The body's next bytes.
    Bytes(Bytes),
    /// The body is complete and has this hash; nothing follows.
    End(BodyHash),
}

impl StageFrame {
    /// As [`codec::decode`], but the bytes of a long frame are not copied.
    fn decode(frame: &Bytes) -> io::Result<Self> {
        // The format, the variant, and a length of three or five bytes.
        let is_prefix = |bytes: &usize| {
            let split = frame.split_at_checked(*bytes);
            split.is_some_and(|(prefix, rest)| prefix == codec::encode(&(0_u32, rest.len())))
        };
        match [5, 7].into_iter().find(is_prefix) {
            Some(prefix_bytes) => Ok(StageFrame::Bytes(frame.slice(prefix_bytes..))),
            None => codec::decode(frame).map_err(invalid),
        }
    }
}

/// The response to a complete body: whether the received bytes have its hash. They are not durable yet: the log syncs
/// them when a record names them (C1).
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StageResponse(pub bool);

/// Stages the body that `duplex` brings; returns whether the bytes have the announced hash.
pub async fn receive_push(bodies: &Arc<Bodies>, duplex: Duplex) -> Result<bool, FetchError> {
    let Duplex { mut sender, mut receiver } = duplex;
    let taken = stage(bodies, &mut receiver, PUSHED_BODY_BYTES_MAX).await?;
    sender.send(codec::encode(&StageResponse(taken)).into()).await?;
    sender.finish()?;
    Ok(taken)
}

async fn stage(bodies: &Arc<Bodies>, receiver: &mut FrameReceiver, bytes_max: u64) -> Result<bool, FetchError> {
    let mut body = bodies.stage();
    loop {
        let gathered = gather(receiver, bytes_max - body.size()).await;
        // An error drops the body, and deleting its file blocks as well.
        match blocking(move || Ok::<_, FetchError>(gathered?.write(body)?)).await.map_err(io::Error::from)?? {
            ControlFlow::Continue(longer) => body = longer,
            ControlFlow::Break(is_sound) => return Ok(is_sound),
        }
    }
}

/// Frames that are written together.
struct Gathered {
    chunks: Vec<Bytes>,
    end: Option<BodyHash>,
}

impl Gathered {
    /// Returns the body, or at its end whether it has the announced hash. Blocks.
    fn write(self, mut body: StagedBody) -> io::Result<ControlFlow<bool, StagedBody>> {
        self.chunks.iter().try_for_each(|chunk| body.write(chunk))?;
        match self.end {
            Some(hash) => body.finish_as(hash).map(ControlFlow::Break),
            None => Ok(ControlFlow::Continue(body)),
        }
    }
}

async fn gather(receiver: &mut FrameReceiver, bytes_max: u64) -> Result<Gathered, FetchError> {
    let (mut chunks, mut bytes) = (Vec::new(), 0);
    while bytes + size_of_val(chunks.as_slice()) < PUSH_GATHERED_BYTES {
        let chunk = match next(receiver).await? {
            StageFrame::Bytes(chunk) => chunk,
            StageFrame::End(hash) => return Ok(Gathered { chunks, end: Some(hash) }),
        };
        bytes += chunk.len();
        if bytes as u64 > bytes_max {
            return Err(invalid("pushed body exceeds the size limit").into());
        }
        chunks.push(chunk);
    }
    Ok(Gathered { chunks, end: None })
}

async fn next(receiver: &mut FrameReceiver) -> Result<StageFrame, FetchError> {
    let late = |_| CallError::Unknown("body push timed out".into());
    let frame = timeout(PUSH_PAUSE_MAX, receiver.next()).await.map_err(late)??;
    let frame = frame.ok_or_else(|| CallError::Unknown("body push aborted".into()))?;
    Ok(StageFrame::decode(&frame)?)
}

fn invalid(why: impl ToString) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{on_virtual_time, open_store, streams};
    use storage::Store;
    use tempfile::TempDir;

    /// More than is kept in memory.
    const CHUNK: &[u8] = &[b'x'; PUSH_GATHERED_BYTES];

    fn store() -> (TempDir, Store) {
        let directory = tempfile::tempdir().unwrap();
        let store = open_store(directory.path());
        (directory, store)
    }

    async fn send(end: &mut Duplex, part: StageFrame) {
        end.sender.send(codec::encode(&part).into()).await.unwrap();
    }

    #[test]
    fn a_long_frame_is_decoded_in_place() {
        for size in [0, 2, 4, 250, 251, 65_535, 65_536, CHUNK.len()] {
            let frame = Bytes::from(codec::encode(&StageFrame::Bytes(CHUNK[..size].into())));
            let Ok(StageFrame::Bytes(bytes)) = StageFrame::decode(&frame) else { panic!("{size}") };
            assert!(bytes == CHUNK[..size]);
            assert!(size <= 250 || frame.as_ptr_range().contains(&bytes.as_ptr()), "{size}");
            assert!(StageFrame::decode(&frame.slice(..frame.len() - 1)).is_err());
        }
    }

    #[test]
    fn a_body_above_the_bound_is_refused_and_leaves_nothing() {
        let (_directory, store) = store();
        let bytes = CHUNK.repeat(2);
        let hash = BodyHash(*blake3::hash(&bytes).as_bytes());
        let staged_within = |bytes_max: usize| {
            let staging = async {
                let (mut here, mut there) = streams();
                send(&mut here, StageFrame::Bytes(CHUNK.into())).await;
                send(&mut here, StageFrame::Bytes(CHUNK.into())).await;
                send(&mut here, StageFrame::End(hash)).await;
                stage(&store.bodies(), &mut there.receiver, bytes_max as u64).await
            };
            on_virtual_time(staging).0
        };
        let refused = staged_within(bytes.len() - 1);
        assert!(
            matches!(&refused, Err(FetchError::Io(error)) if error.to_string().contains("size limit")),
            "{refused:?}"
        );
        assert_eq!(store.disk().list("staging").unwrap(), Vec::<String>::new());
        assert!(matches!(staged_within(bytes.len()), Ok(true)));
        assert!(store.bodies().contains(&hash).unwrap());
    }

    #[test]
    fn a_body_that_stands_still_is_given_up_and_leaves_nothing() {
        let (_directory, store) = store();
        let (given_up, waited) = on_virtual_time(async {
            let (mut here, there) = streams();
            send(&mut here, StageFrame::Bytes(CHUNK.into())).await;
            receive_push(&store.bodies(), there).await
        });
        assert!(matches!(given_up, Err(FetchError::Peer(_))), "{given_up:?}");
        assert_eq!(waited, PUSH_PAUSE_MAX);
        assert_eq!(store.disk().list("staging").unwrap(), Vec::<String>::new());
    }

    #[test]
    fn a_stream_that_ends_without_a_name_is_no_body() {
        let (_directory, store) = store();
        let (given_up, _) = on_virtual_time(async {
            let (mut here, there) = streams();
            send(&mut here, StageFrame::Bytes(CHUNK.into())).await;
            here.sender.finish().unwrap();
            receive_push(&store.bodies(), there).await
        });
        assert!(matches!(given_up, Err(FetchError::Peer(_))), "{given_up:?}");
        assert_eq!(store.disk().list("staging").unwrap(), Vec::<String>::new());
    }
}
