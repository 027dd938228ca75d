//! Fetching bodies from a peer: chunks are staged as they arrive and verified against their hash.

use crate::body_transfer::chunk::BodyChunk;
use crate::body_transfer::serve::BodiesRequest;
use crate::limits::{BODIES_PER_REQUEST_MAX, BODY_FETCH_TIMEOUT};
use crate::runtime::{Instant, timeout_at};
use crate::transport::{CallError, Duplex, Service, Transport};
use bytes::Bytes;
use model::{BodyHash, NodeId};
use std::collections::HashSet;
use std::io;
use std::sync::Arc;
use storage::{Bodies, StagedBody};

/// Why bodies could not be fetched.
#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    /// None of the nodes that were asked has it.
    #[error("no peer has body {}", .0.to_hex())]
    Absent(BodyHash),
    /// The peer is unreachable, or stopped responding.
    #[error(transparent)]
    Peer(#[from] CallError),
    /// The data is not what was requested, or the disk failed.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// Those of `hashes` that have no sound copy on this node, without duplicates.
pub async fn missing(bodies: &Arc<Bodies>, hashes: Vec<BodyHash>) -> io::Result<Vec<BodyHash>> {
    if hashes.iter().all(|hash| bodies.is_staged(hash)) {
        return Ok(Vec::new());
    }
    let bodies = bodies.clone();
    let look = move || {
        let mut seen = HashSet::new();
        let mut absent = Vec::new();
        for hash in hashes.into_iter().filter(|hash| seen.insert(*hash)) {
            if !bodies.contains_sound(&hash)? {
                absent.push(hash);
            }
        }
        Ok(absent)
    };
    crate::runtime::blocking(look).await?
}

/// Stages `hashes` here from the first of `nodes` that has them. They are not durable yet: the log syncs them when a
/// record names them (C1).
pub async fn fetch(
    transport: &Transport,
    nodes: impl IntoIterator<Item = NodeId>,
    bodies: &Arc<Bodies>,
    hashes: Vec<BodyHash>,
) -> Result<(), FetchError> {
    let (left, failed) = gather(transport, nodes, bodies, hashes).await;
    match (left.first(), failed) {
        (None, _) => Ok(()),
        (Some(_), Some(error)) => Err(error),
        (Some(absent), None) => Err(FetchError::Absent(*absent)),
    }
}

/// As [`fetch`], for the bodies that entries of `leader` name: the leader must respond, `others` help when its disk has
/// lost a body. Returns the bodies that no node has.
pub async fn fetch_named(
    transport: &Transport,
    leader: NodeId,
    others: impl IntoIterator<Item = NodeId>,
    bodies: &Arc<Bodies>,
    hashes: Vec<BodyHash>,
) -> Result<Vec<BodyHash>, FetchError> {
    let left = fetch_from(transport, leader, bodies, &hashes).await?;
    Ok(gather(transport, others, bodies, left).await.0)
}

/// Stages what `nodes` have of `hashes`; returns the rest, and the error of the last node that failed.
async fn gather(
    transport: &Transport,
    nodes: impl IntoIterator<Item = NodeId>,
    bodies: &Arc<Bodies>,
    hashes: Vec<BodyHash>,
) -> (Vec<BodyHash>, Option<FetchError>) {
    let (mut left, mut failed) = (hashes, None);
    for node in nodes {
        if left.is_empty() {
            break;
        }
        match fetch_from(transport, node, bodies, &left).await {
            Ok(absent) => left = absent,
            Err(error) => failed = Some(error),
        }
    }
    (left, failed)
}

/// Stages what `node` has of `hashes`; returns the rest.
async fn fetch_from(
    transport: &Transport,
    node: NodeId,
    bodies: &Arc<Bodies>,
    hashes: &[BodyHash],
) -> Result<Vec<BodyHash>, FetchError> {
    let mut absent = Vec::new();
    for some in hashes.chunks(BODIES_PER_REQUEST_MAX) {
        let head = model::codec::encode(&BodiesRequest(some.to_vec())).into();
        let deadline = Instant::now() + BODY_FETCH_TIMEOUT;
        let Duplex { mut sender, mut receiver } = transport.open(node, Service::Bodies, head, deadline).await?;
        sender.finish()?;
        let mut incoming = IncomingBodies::new(bodies.clone(), some.iter().copied().collect());
        while incoming.waits() {
            let deadline = Instant::now() + BODY_FETCH_TIMEOUT;
            let late = || CallError::Unknown("timed out waiting for a body".into());
            let frame = timeout_at(deadline, receiver.next()).await.map_err(|_| late())??;
            let frame =
                frame.ok_or_else(|| CallError::Unknown("the peer stopped sending in the middle of a body".into()))?;
            incoming = incoming.take(frame).await?;
        }
        absent.extend(incoming.absent);
    }
    Ok(absent)
}

/// Bodies that are being received.
pub struct IncomingBodies {
    bodies: Arc<Bodies>,
    wanted: HashSet<BodyHash>,
    open: Option<(BodyHash, StagedBody)>,
    absent: Vec<BodyHash>,
}

impl IncomingBodies {
    /// Expects the bodies of `wanted`.
    pub fn new(bodies: Arc<Bodies>, wanted: HashSet<BodyHash>) -> Self {
        IncomingBodies { bodies, wanted, open: None, absent: Vec::new() }
    }

    /// Whether some are still missing.
    pub fn waits(&self) -> bool {
        !self.wanted.is_empty()
    }

    /// The bodies that the peer does not have.
    pub fn absent(&self) -> &[BodyHash] {
        &self.absent
    }

    /// Stages the bodies in a frame of [`super::serve`].
    pub async fn take(mut self, frame: Bytes) -> Result<Self, FetchError> {
        let staged = crate::runtime::blocking(move || self.stage(&frame).map(|()| self)).await;
        staged.map_err(|error| FetchError::Io(io::Error::other(error)))?
    }

    fn stage(&mut self, frame: &[u8]) -> Result<(), FetchError> {
        let chunks: Vec<BodyChunk> = model::codec::decode(frame).map_err(invalid)?;
        for chunk in chunks {
            match chunk {
                BodyChunk::Absent(hash) if self.wanted.remove(&hash) => self.absent.push(hash),
                BodyChunk::Absent(_) => return Err(invalid("received a body that was not requested").into()),
                BodyChunk::Part { hash, bytes, last } => self.part(hash, &bytes, last)?,
            }
        }
        Ok(())
    }

    fn part(&mut self, hash: BodyHash, bytes: &[u8], last: bool) -> Result<(), FetchError> {
        let mut body = match self.open.take() {
            Some((open, body)) if open == hash => body,
            Some(_) => return Err(invalid("received bodies out of order").into()),
            None if self.wanted.contains(&hash) => self.bodies.stage(),
            None => return Err(invalid("received a body that was not requested").into()),
        };
        body.write(bytes)?;
        if !last {
            self.open = Some((hash, body));
        } else if body.finish_as(hash)? {
            self.wanted.remove(&hash);
        } else {
            return Err(invalid(format!("body {} is corrupt", hash.to_hex())).into());
        }
        Ok(())
    }
}

fn invalid(why: impl ToString) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why.to_string())
}
