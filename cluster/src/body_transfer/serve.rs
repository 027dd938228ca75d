//! Sending bodies to a peer: reads files in chunks and packs them into frames.

use crate::body_transfer::chunk::BodyChunk;
use crate::body_transfer::rate_limit::RateLimit;
use crate::limits::{BODIES_PER_REQUEST_MAX, BODY_FRAME_BYTES};
use crate::transport::{CallError, FrameSender};
use bytes::Bytes;
use model::BodyHash;
use serde::{Deserialize, Serialize};
use std::io;
use std::sync::Arc;
use storage::{Bodies, BodyReader};

/// The bodies that a peer requests; the header of a stream of bodies.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BodiesRequest(pub Vec<BodyHash>);

impl BodiesRequest {
    /// Whether the request is within its limit.
    pub fn is_bounded(&self) -> bool {
        self.0.len() <= BODIES_PER_REQUEST_MAX
    }
}

/// Sends every body of `hashes`, in order and within `rate`; a missing or damaged one is reported as absent.
/// Calls `taken` for every frame that the peer has received.
pub async fn serve(
    bodies: &Arc<Bodies>,
    hashes: Vec<BodyHash>,
    rate: &RateLimit,
    to: &mut FrameSender,
    taken: impl Fn(),
) -> Result<(), CallError> {
    let mut packer = Packer { bodies: bodies.clone(), waiting: hashes.into_iter(), open: None };
    loop {
        // Opening a body may block on the disk.
        let read = crate::runtime::blocking(move || packer.next_frame().map(|frame| (packer, frame))).await;
        let read = read.unwrap_or_else(|error| Err(io::Error::other(error)));
        let (again, frame) = read.map_err(|error| CallError::Unknown(error.to_string()))?;
        packer = again;
        match frame {
            Some(frame) => {
                rate.take(frame.len()).await;
                to.send(frame).await?;
                taken();
            }
            None => return Ok(()),
        }
    }
}

struct Packer {
    bodies: Arc<Bodies>,
    waiting: std::vec::IntoIter<BodyHash>,
    open: Option<(BodyHash, BodyReader, u64)>,
}

impl Packer {
    fn next_frame(&mut self) -> io::Result<Option<Bytes>> {
        let (mut chunks, mut bytes) = (Vec::new(), 0);
        while bytes < BODY_FRAME_BYTES {
            let Some(chunk) = self.next_chunk(BODY_FRAME_BYTES - bytes)? else { break };
            if let BodyChunk::Part { bytes: part, .. } = &chunk {
                bytes += part.len();
            }
            // A chunk has a cost even when it has no bytes.
            bytes += size_of::<BodyChunk>();
            chunks.push(chunk);
        }
        Ok((!chunks.is_empty()).then(|| model::codec::encode(&chunks).into()))
    }

    fn next_chunk(&mut self, bytes_max: usize) -> io::Result<Option<BodyChunk>> {
        let (hash, reader, offset) = match self.open.take() {
            Some(open) => open,
            None => {
                let Some(hash) = self.waiting.next() else { return Ok(None) };
                match self.bodies.open_here(&hash) {
                    Ok(reader) => (hash, reader, 0),
                    Err(error) if storage::bodies::is_unusable(&error) => return Ok(Some(BodyChunk::Absent(hash))),
                    Err(error) => return Err(error),
                }
            }
        };
        let left = usize::try_from(reader.len().saturating_sub(offset)).unwrap_or(usize::MAX);
        let mut part = vec![0; left.min(bytes_max)];
        let mut filled = 0;
        while let Some(rest) = part.get_mut(filled..).filter(|rest| !rest.is_empty()) {
            match reader.read_at(offset + filled as u64, rest)? {
                0 => return Err(io::ErrorKind::UnexpectedEof.into()),
                read => filled += read,
            }
        }
        let next = offset + filled as u64;
        let last = next >= reader.len();
        if !last {
            self.open = Some((hash, reader, next));
        }
        Ok(Some(BodyChunk::Part { hash, bytes: part.into(), last }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{on_virtual_time, open_store, streams};
    use std::time::Duration;

    #[test]
    fn bodies_are_given_no_faster_than_the_rate() {
        const FRAMES: usize = 10;
        let directory = tempfile::tempdir().unwrap();
        let store = open_store(directory.path());
        let mut staged = store.bodies().stage();
        staged.write(&vec![b'x'; FRAMES * BODY_FRAME_BYTES]).unwrap();
        let hash = staged.finish().unwrap().hash;
        let rate = RateLimit::default();
        rate.set(BODY_FRAME_BYTES as u64);
        let (mut here, mut there) = streams();
        let (served, took) = on_virtual_time(serve(&store.bodies(), vec![hash], &rate, &mut here.sender, || {}));
        served.unwrap();
        // The first frame is sent at once, and a frame holds a little more than its bytes.
        let at_least = Duration::from_secs(FRAMES as u64 - 1);
        assert!((at_least..at_least * 2).contains(&took), "{took:?}");
        here.sender.finish().unwrap();
        let (received, _) = on_virtual_time(async {
            let mut bytes = 0;
            while let Ok(Some(frame)) = there.receiver.next().await {
                bytes += frame.len();
            }
            bytes
        });
        assert!(received >= FRAMES * BODY_FRAME_BYTES);
    }
}
