//! Whole messages piece by piece, from a replica of their shard: no body is copied to the node that asks. A stream
//! resumes on another replica by hash and offset, which pin its bytes.

use super::source::read_exact;
use crate::limits::{BODIES_PER_STREAM_MAX, BODY_PIECE_BYTES};
use crate::{Mailboxes, blocking_io};
use bytes::Bytes;
use cluster::{Bodies, BodyReader, Cluster};
use mail_core::accounts::Account;
use mail_core::delegation::{Answers, Delegator, Out, Target, Work};
use model::BodyHash;
use parking_lot::Mutex;
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::io;

/// A hash and a size in bytes.
type Body = (BodyHash, u64);

/// Reads messages of one account, one after the other.
pub struct BodyStream {
    cluster: Cluster,
    target: Target,
    verifies: bool,
    /// What will probably be opened next, in order.
    expected: VecDeque<Body>,
    /// How many of those `answers` has behind the open message.
    requested: usize,
    /// Never locked: the mutex only makes this `Sync`.
    answers: Option<Mutex<Answers<ReadBodies>>>,
    first: Option<Bytes>,
    /// Whether `answers` has more of the open message.
    has_more: bool,
}

impl Mailboxes {
    /// A stream with no message open.
    pub fn body_stream(&self, owner: &Account) -> BodyStream {
        BodyStream {
            cluster: self.proposer.cluster.clone(),
            target: owner.into(),
            verifies: false,
            expected: VecDeque::new(),
            requested: 0,
            answers: None,
            first: None,
            has_more: false,
        }
    }
}

impl BodyStream {
    /// Checks each message whole before its first byte, even if that was done before.
    pub fn verifying(self) -> BodyStream {
        BodyStream { verifies: true, ..self }
    }

    /// Announces further messages, so that they share round trips. Any of them may be skipped.
    pub fn announce(&mut self, bodies: impl IntoIterator<Item = (BodyHash, u64)>) {
        self.expected.extend(bodies);
    }

    /// Forgets what was announced, and the open message.
    pub fn reset(&mut self) {
        (self.expected, self.answers, self.first, self.has_more) = (VecDeque::new(), None, None, false);
    }

    /// Begins a message, and drops what is left of the one before.
    ///
    /// # Errors
    /// `Unavailable` when no node has a sound copy now.
    pub async fn open(&mut self, hash: BodyHash, size_bytes: u64) -> Result<(), StoreError> {
        let place = self.expected.iter().position(|body| *body == (hash, size_bytes));
        self.expected.drain(..place.map_or(self.expected.len(), |place| place + 1));
        if place == Some(0) && self.requested > 0 && self.answers.is_some() && !self.has_more {
            self.requested -= 1;
        } else {
            let behind = self.expected.iter().take(BODIES_PER_STREAM_MAX - 1).copied();
            let bodies = VecDeque::from_iter(std::iter::once((hash, size_bytes)).chain(behind));
            self.requested = bodies.len() - 1;
            let work = ReadBodies { bodies, offset: 0, verifies: self.verifies };
            let answers = Delegator::new(self.cluster.clone()).stream(self.target, work, &self.cluster);
            self.answers = Some(Mutex::new(answers));
        }
        self.first = None;
        self.first = Some(self.receive().await?);
        Ok(())
    }

    /// The next piece of the open message; `None` at its end.
    ///
    /// # Errors
    /// When no node can read on.
    pub async fn next(&mut self) -> io::Result<Option<Bytes>> {
        if self.first.is_some() || !self.has_more {
            return Ok(self.first.take());
        }
        self.receive().await.map(Some).map_err(|error| io::Error::other(error.to_string()))
    }

    /// Closes the stream after an error and after its last piece.
    async fn receive(&mut self) -> Result<Bytes, StoreError> {
        let mut answers = self.answers.take().ok_or(StoreError::Unavailable)?.into_inner();
        let Piece { bytes, is_last } = answers.next().await?.ok_or(StoreError::Internal)?;
        self.has_more = !is_last;
        self.answers = (self.has_more || self.requested > 0).then(|| Mutex::new(answers));
        Ok(bytes)
    }
}

/// Ends with an error at the first body that cannot be read.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct ReadBodies {
    bodies: VecDeque<Body>,
    /// In the first of them.
    offset: u64,
    verifies: bool,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Piece {
    bytes: Bytes,
    /// Of its body.
    is_last: bool,
}

impl Work for ReadBodies {
    const KIND: &'static str = "mailbox.bodies";
    type Context = Cluster;
    type Answer = Piece;

    fn advance(&mut self, piece: &Piece) {
        self.offset += piece.bytes.len() as u64;
        if piece.is_last {
            self.bodies.pop_front();
            self.offset = 0;
        }
    }

    async fn run(mut self, cluster: Cluster, out: Out<Piece>) -> Result<(), StoreError> {
        let mut open: Option<BodyReader> = None;
        while let Some(body) = self.bodies.front().copied() {
            let (bodies, reader, offset, verifies) = (cluster.bodies(), open.take(), self.offset, self.verifies);
            let read = blocking_io(move || {
                let reader = reader.map_or_else(|| open_body(&bodies, body, verifies), Ok)?;
                Ok((piece_at(&reader, offset)?, reader))
            });
            let (piece, reader) = read.await.map_err(|error| {
                tracing::warn!(%error, hash = body.0.to_hex(), "failed to read a message");
                StoreError::Unavailable
            })?;
            open = (!piece.is_last).then_some(reader);
            self.advance(&piece);
            out.send(piece).await;
        }
        Ok(())
    }
}

fn open_body(bodies: &Bodies, (hash, size): Body, verifies: bool) -> io::Result<BodyReader> {
    if verifies {
        bodies.forget_verification(&hash);
    }
    bodies.open_whole(&hash, size)
}

fn piece_at(reader: &BodyReader, offset: u64) -> io::Result<Piece> {
    let left = reader.len().saturating_sub(offset);
    let mut bytes = vec![0; left.min(BODY_PIECE_BYTES as u64) as usize];
    read_exact(reader, offset, &mut bytes)?;
    Ok(Piece { is_last: bytes.len() as u64 == left, bytes: bytes.into() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_remains_begins_behind_the_last_byte_received() {
        let bodies = VecDeque::from([(BodyHash([1; 32]), 5), (BodyHash([2; 32]), 0), (BodyHash([3; 32]), 9)]);
        let mut work = ReadBodies { bodies, offset: 0, verifies: false };
        for (length, is_last, remains) in [(3, false, (3, 3)), (2, true, (2, 0)), (0, true, (1, 0)), (4, false, (1, 4))]
        {
            work.advance(&Piece { bytes: vec![0; length].into(), is_last });
            assert_eq!((work.bodies.len(), work.offset), remains);
        }
    }
}
