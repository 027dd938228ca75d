//! Receiving a body that a peer pushes: staged under a temporary name while it arrives, and under its hash once that is
//! known and verified. An aborted push leaves nothing here.

use crate::body_transfer::fetch::FetchError;
use crate::limits::{PUSH_PAUSE_MAX, PUSHED_BODY_BYTES_MAX};
use crate::runtime::timeout;
use crate::transport::{CallError, Duplex, FrameReceiver};
use bytes::Bytes;
use model::{BodyHash, codec};
use serde::{Deserialize, Serialize};
use std::io;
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
    let mut body = Some(bodies.stage());
    let staged = loop {
        match next(receiver).await {
            Ok(StageFrame::Bytes(bytes)) => match write(&mut body, bytes, bytes_max).await {
                Ok(()) => {}
                Err(error) => break Err(error.into()),
            },
            Ok(StageFrame::End(hash)) => break name(body.take(), hash).await.map_err(FetchError::from),
            Err(error) => break Err(error),
        }
    };
    // Deleting an incomplete body blocks.
    if let Some(rest) = body {
        crate::runtime::blocking(move || drop(rest)).await.map_err(io::Error::from)?;
    }
    staged
}

async fn next(receiver: &mut FrameReceiver) -> Result<StageFrame, FetchError> {
    let late = |_| CallError::Unknown("body push timed out".into());
    let frame = timeout(PUSH_PAUSE_MAX, receiver.next()).await.map_err(late)??;
    let frame = frame.ok_or_else(|| CallError::Unknown("body push aborted".into()))?;
    Ok(codec::decode(&frame).map_err(invalid)?)
}

/// Appends bytes; the body is gone when the thread that wrote them panicked.
async fn write(body: &mut Option<StagedBody>, bytes: Bytes, bytes_max: u64) -> io::Result<()> {
    let Some(mut writing) = body.take() else { return Err(invalid("staged body is missing")) };
    if writing.size() + bytes.len() as u64 > bytes_max {
        *body = Some(writing);
        return Err(invalid("pushed body exceeds the size limit"));
    }
    let (written, result) = crate::runtime::blocking(move || {
        let result = writing.write(&bytes);
        (writing, result)
    })
    .await?;
    *body = Some(written);
    result
}

async fn name(body: Option<StagedBody>, hash: BodyHash) -> io::Result<bool> {
    let Some(body) = body else { return Err(invalid("staged body is missing")) };
    crate::runtime::blocking(move || body.finish_as(hash)).await?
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
    const CHUNK: &[u8] = &[b'x'; 100_000];

    fn store() -> (TempDir, Store) {
        let directory = tempfile::tempdir().unwrap();
        let store = open_store(directory.path());
        (directory, store)
    }

    async fn send(end: &mut Duplex, part: StageFrame) {
        end.sender.send(codec::encode(&part).into()).await.unwrap();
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
