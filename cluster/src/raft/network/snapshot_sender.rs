//! Sending a snapshot to a replica that needs entries which the log no longer has: rows, the names of their bodies,
//! then the missing bodies. The pinned state keeps the log and the bodies until it is dropped.

use crate::body_transfer::{self, RateLimit};
use crate::limits::{MANIFEST_NAMES_PER_FRAME, STREAM_OPEN_TIMEOUT};
use crate::raft::codec;
use crate::raft::network::message::{ReplicaAddress, SnapshotFrame, SnapshotHeader, SnapshotReply};
use crate::raft::network::rpc::PeerClient;
use crate::raft::snapshot::{Pinned, SnapshotData};
use crate::raft::types::{TypeConfig, Vote};
use crate::runtime::Instant;
use crate::transport::{CallError, Duplex, FrameReceiver, FrameSender, Service};
use model::NodeId;
use openraft::alias::SnapshotOf;
use std::io;
use storage::snapshot::Cursor;

/// Sends `snapshot` and waits until it is installed there; returns the vote that the replica has then.
pub async fn send(
    peer_client: &PeerClient,
    node: NodeId,
    to: ReplicaAddress,
    vote: Vote,
    snapshot: SnapshotOf<TypeConfig, SnapshotData>,
) -> Result<Vote, CallError> {
    let SnapshotData::Pinned(pinned) = snapshot.snapshot else {
        return Err(CallError::Unreachable("no snapshot available yet".into()));
    };
    let transport = peer_client.transport()?;
    let turn = peer_client.sending.acquire().await;
    let head = codec::encode(&SnapshotHeader { to, vote, meta: snapshot.meta });
    let deadline = Instant::now() + STREAM_OPEN_TIMEOUT;
    let duplex = transport.open(node, Service::Snapshot, head, deadline).await?;
    let vote = transfer(*pinned, &peer_client.catch_up, duplex).await?;
    drop(turn);
    Ok(vote)
}

/// Sends a state over an open stream; returns the vote in the receiver's last frame.
pub async fn transfer(pinned: Pinned, rate: &RateLimit, duplex: Duplex) -> Result<Vote, CallError> {
    let Duplex { mut sender, receiver } = duplex;
    let pinned = send_rows(pinned, rate, &mut sender).await?;
    let pinned = send_names(pinned, &mut sender).await?;
    send_bodies(&pinned, rate, sender, receiver).await
}

async fn send_rows(pinned: Pinned, rate: &RateLimit, sender: &mut FrameSender) -> Result<Pinned, CallError> {
    let (mut pinned, mut cursor) = (pinned, Cursor::default());
    loop {
        let read = blocking(move || pinned.snapshot().read(&mut cursor).map(|chunk| (pinned, cursor, chunk))).await?;
        (pinned, cursor) = (read.0, read.1);
        match read.2 {
            Some(chunk) => {
                rate.take(chunk.len()).await;
                sender.send(codec::encode(&SnapshotFrame::Rows(chunk))).await?;
            }
            None => return Ok(pinned),
        }
    }
}

async fn send_names(mut pinned: Pinned, sender: &mut FrameSender) -> Result<Pinned, CallError> {
    let mut after = None;
    loop {
        let page;
        (pinned, page) = blocking(move || pinned.snapshot().manifest(after).map(|page| (pinned, page))).await?;
        let Some(&last) = page.last() else { break };
        for some in page.chunks(MANIFEST_NAMES_PER_FRAME) {
            sender.send(codec::encode(&SnapshotFrame::Bodies(some.to_vec()))).await?;
        }
        after = Some(last);
    }
    sender.send(codec::encode(&SnapshotFrame::End)).await?;
    Ok(pinned)
}

async fn send_bodies(
    pinned: &Pinned,
    rate: &RateLimit,
    mut sender: FrameSender,
    mut receiver: FrameReceiver,
) -> Result<Vote, CallError> {
    while let Some(frame) = receiver.next().await? {
        match codec::decode(&frame).map_err(|error| CallError::Unknown(error.to_string()))? {
            SnapshotReply::Missing(hashes) => {
                body_transfer::serve(pinned.bodies(), hashes, rate, &mut sender, || {}).await?
            }
            SnapshotReply::Installed(vote) => return Ok(vote),
        }
    }
    Err(CallError::Unknown("the peer aborted the snapshot transfer".into()))
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> Result<T, CallError> {
    let worked = crate::runtime::blocking(work).await.unwrap_or_else(|error| Err(io::Error::other(error)));
    worked.map_err(|error| CallError::Unknown(error.to_string()))
}
