//! Length-prefixed frames on a stream, one direction each. Back-pressure is the stream's own: a sender waits while its
//! receiver does not read.

use crate::limits::{FRAME_BYTES_MAX, FRAME_BYTES_RESERVED};
use crate::transport::error::ServeError;
use crate::transport::error::{CallError, Code};
use crate::transport::service::Service;
use crate::transport::stream::{FrameSink, FrameSource};
use bytes::{BufMut, Bytes, BytesMut};
use futures::FutureExt;
use quinn::{RecvStream, SendStream};

/// The status of a successful call.
pub(super) const ANSWERED: u8 = 0;
/// The status of a rejected call; the reason follows as UTF-8.
pub(super) const REFUSED: u8 = 1;

const LENGTH_BYTES: usize = 4;

/// Both directions of a stream.
pub struct Duplex {
    /// To the peer.
    pub sender: FrameSender,
    /// From the peer.
    pub receiver: FrameReceiver,
}

impl Duplex {
    /// A stream of a custom network.
    pub fn from_parts(sink: Box<dyn FrameSink>, source: Box<dyn FrameSource>) -> Self {
        Duplex { sender: FrameSender::custom(sink), receiver: FrameReceiver::custom(source) }
    }
}

/// Sends frames. When it is dropped before [`Self::finish`], the peer is notified that the stream was aborted.
pub struct FrameSender {
    backend: Outward,
    state: Sending,
}

enum Outward {
    Quic(SendStream),
    Custom(Box<dyn FrameSink>),
}

#[derive(PartialEq)]
enum Sending {
    BetweenFrames,
    InFrame,
    Finished,
}

impl FrameSender {
    pub(super) fn new(stream: SendStream) -> Self {
        FrameSender { backend: Outward::Quic(stream), state: Sending::BetweenFrames }
    }

    pub(super) fn custom(sink: Box<dyn FrameSink>) -> Self {
        FrameSender { backend: Outward::Custom(sink), state: Sending::BetweenFrames }
    }

    /// Sends a frame, and waits while the peer does not keep up. A dropped future may leave an incomplete frame: the
    /// stream is unusable then.
    pub async fn send(&mut self, frame: Bytes) -> Result<(), CallError> {
        self.begin(&[], frame).await
    }

    /// Sends the first frame, with `front` before it.
    pub(super) async fn begin(&mut self, front: &[u8], frame: Bytes) -> Result<(), CallError> {
        let length = bounded(frame.len())?;
        if let Outward::Custom(sink) = &mut self.backend {
            return sink.send(frame).await;
        }
        let mut head = BytesMut::with_capacity(front.len() + LENGTH_BYTES);
        head.put_slice(front);
        head.put_u32(length);
        self.write(&mut [head.freeze(), frame]).await
    }

    /// Sends the response to a call.
    pub(super) async fn answer(&mut self, answer: Result<Bytes, ServeError>) -> Result<(), CallError> {
        let (status, bytes) = match answer {
            Ok(bytes) => (ANSWERED, bytes),
            Err(reason) => (REFUSED, Bytes::from(reason.to_string())),
        };
        let length = bounded(bytes.len() + 1)?;
        if let Outward::Custom(sink) = &mut self.backend {
            sink.send([&[status], &bytes[..]].concat().into()).await?;
            return self.finish();
        }
        let mut head = BytesMut::with_capacity(LENGTH_BYTES + 1);
        head.put_u32(length);
        head.put_u8(status);
        self.write(&mut [head.freeze(), bytes]).await?;
        self.finish()
    }

    async fn write(&mut self, chunks: &mut [Bytes]) -> Result<(), CallError> {
        if self.state != Sending::BetweenFrames {
            return Err(CallError::Unreachable("the stream has ended".into()));
        }
        let Outward::Quic(stream) = &mut self.backend else {
            return Err(CallError::Unreachable("this stream only accepts whole frames".into()));
        };
        self.state = Sending::InFrame;
        stream.write_all_chunks(chunks).await.map_err(CallError::of_write)?;
        self.state = Sending::BetweenFrames;
        Ok(())
    }

    /// Ends the stream after the last frame. Everything sent still arrives.
    pub fn finish(&mut self) -> Result<(), CallError> {
        if self.state == Sending::InFrame {
            return Err(CallError::Unreachable("stream aborted in the middle of a frame".into()));
        }
        self.state = Sending::Finished;
        match &mut self.backend {
            Outward::Quic(stream) => stream.finish().map_err(|error| CallError::Unreachable(error.to_string())),
            Outward::Custom(sink) => sink.finish(),
        }
    }

    /// Sends the responses of an urgent service first.
    pub(super) fn set_priority(&self, service: Service) {
        if let Outward::Quic(stream) = &self.backend {
            // Fails only on a stream that has ended, which the next write reports.
            let _ = stream.set_priority(service.priority());
        }
    }

    /// Aborts the stream, including data in flight, with a reason.
    pub(super) fn reset(&mut self, code: Code) {
        self.state = Sending::Finished;
        if let Outward::Quic(stream) = &mut self.backend {
            // Fails only on a stream that has ended already.
            let _ = stream.reset(code.number());
        }
    }

    /// Waits until the peer does not read any more, or the connection is lost. Returns at once when everything sent has
    /// arrived after [`Self::finish`].
    pub async fn stopped(&self) {
        match &self.backend {
            // The next write reports the reason.
            Outward::Quic(stream) => drop(stream.stopped().await),
            Outward::Custom(sink) => sink.stopped().await,
        }
    }
}

impl Drop for FrameSender {
    fn drop(&mut self) {
        if self.state != Sending::Finished {
            self.reset(Code::Abandoned);
        }
    }
}

fn bounded(bytes: usize) -> Result<u32, CallError> {
    let length = u32::try_from(bytes).ok().filter(|_| bytes <= FRAME_BYTES_MAX + 1);
    length.ok_or_else(|| CallError::Refused(format!("frame of {bytes} bytes exceeds the size limit")))
}

enum Inward {
    Quic(RecvStream),
    Custom(Box<dyn FrameSource>),
}

/// Receives frames.
pub struct FrameReceiver {
    backend: Inward,
    bytes_max: usize,
    length: [u8; LENGTH_BYTES],
    length_read: usize,
    frame: BytesMut,
}

impl Inward {
    /// The next bytes, at most so many; `None` at the end.
    async fn read_chunk(&mut self, bytes_max: usize) -> Result<Option<Bytes>, CallError> {
        match self {
            Inward::Quic(stream) => {
                let chunk = stream.read_chunk(bytes_max, true).await.map_err(CallError::of_read)?;
                Ok(chunk.map(|chunk| chunk.bytes))
            }
            Inward::Custom(_) => Err(CallError::Unknown("this stream only returns whole frames".into())),
        }
    }
}

impl FrameReceiver {
    /// Frames of at most `bytes_max` bytes and a status.
    pub(super) fn new(stream: RecvStream, bytes_max: usize) -> Self {
        FrameReceiver::over(Inward::Quic(stream), bytes_max)
    }

    pub(super) fn custom(source: Box<dyn FrameSource>) -> Self {
        FrameReceiver::over(Inward::Custom(source), FRAME_BYTES_MAX)
    }

    /// Reads the end of a call's stream if it has arrived. Dropping a stream before that sends STOP_SENDING, which costs
    /// a packet and its acknowledgement.
    pub(super) fn read_end(&mut self) {
        if let Inward::Quic(stream) = &mut self.backend {
            drop(stream.read_chunk(1, true).now_or_never());
        }
    }

    fn over(backend: Inward, bytes_max: usize) -> Self {
        FrameReceiver { backend, bytes_max, length: [0; 4], length_read: 0, frame: BytesMut::new() }
    }

    /// The next frame; `None` when the peer has finished. Cancel-safe. An oversized or incomplete frame is an error,
    /// and the stream is unusable then.
    pub async fn next(&mut self) -> Result<Option<Bytes>, CallError> {
        if let Inward::Custom(source) = &mut self.backend {
            return source.next().await;
        }
        let Some(length) = self.length().await? else { return Ok(None) };
        if self.frame.capacity() == 0 {
            self.frame.reserve(length.min(FRAME_BYTES_RESERVED));
        }
        while self.frame.len() < length {
            let left = length - self.frame.len();
            match self.backend.read_chunk(left).await? {
                Some(chunk) => self.frame.put_slice(&chunk),
                None => return Err(self.bad("truncated frame")),
            }
        }
        self.length_read = 0;
        Ok(Some(std::mem::take(&mut self.frame).freeze()))
    }

    /// The length of the next frame in bytes; `None` when the peer has finished. Cancel-safe.
    pub(super) async fn length(&mut self) -> Result<Option<usize>, CallError> {
        while let Some(missing) = self.length.get_mut(self.length_read..).filter(|missing| !missing.is_empty()) {
            match self.backend.read_chunk(missing.len()).await? {
                Some(chunk) => {
                    missing.iter_mut().zip(&chunk).for_each(|(byte, read)| *byte = *read);
                    self.length_read += chunk.len();
                }
                None if self.length_read == 0 => return Ok(None),
                None => return Err(self.bad("truncated frame")),
            }
        }
        let length = u32::from_be_bytes(self.length) as usize;
        if length > self.bytes_max + 1 {
            return Err(self.bad(&format!("frame of {length} bytes exceeds the size limit")));
        }
        Ok(Some(length))
    }

    fn bad(&mut self, reason: &str) -> CallError {
        self.stop(Code::BadFrame);
        CallError::Refused(reason.into())
    }

    /// Stops reading, with a reason for the peer.
    pub(super) fn stop(&mut self, code: Code) {
        if let Inward::Quic(stream) = &mut self.backend {
            // Fails only on a stream that has ended already.
            let _ = stream.stop(code.number());
        }
    }
}
