//! Receiving a snapshot: rows are written under a new generation as they arrive, missing bodies are requested and
//! staged, then consensus decides whether the snapshot is installed. An aborted transfer leaves the group unchanged,
//! and the bodies that have arrived need not be sent again.

use crate::body_transfer::{FetchError, IncomingBodies, connected_first, fetch};
use crate::limits::{BODIES_PER_REQUEST_MAX, MANIFEST_NAMES_MAX};
use crate::raft::codec;
use crate::raft::message::{SnapshotFrame, SnapshotHeader, SnapshotReply};
use crate::raft::replica::Replica;
use crate::raft::snapshot::{Received, SnapshotData};
use crate::transport::{CallError, Duplex, FrameReceiver, FrameSender};
use bytes::Bytes;
use model::BodyHash;
use openraft::storage::Snapshot;
use std::io;
use std::sync::Arc;
use storage::{Bodies, Install, Manifest};

/// Receives the snapshot of `duplex` and responds with the vote after it.
pub async fn receive(replica: &Replica, head: SnapshotHeader, duplex: Duplex) -> Result<(), FetchError> {
    let context = replica.context();
    let _alone = context.installing.lock().await;
    let Duplex { mut sender, mut receiver } = duplex;
    let state = context.state.clone();
    let install = blocking(move || state.install()).await?;
    let (install, names) = take_rows(install, &mut receiver).await?;
    let hold = context.bodies.hold(&names);
    let (install, missing) = blocking(move || {
        let missing = install.missing(&Manifest { bodies: names })?;
        Ok((install, missing))
    })
    .await?;
    let (group, count) = (head.to.group, missing.len());
    tracing::info!(%group, missing = count, "received snapshot rows, fetching message bodies");
    let absent = take_bodies(&context.bodies, missing, &mut sender, &mut receiver).await?;
    if !absent.is_empty() {
        let transport = context.peer_client.transport()?;
        match fetch(&transport, connected_first(&transport), &context.bodies, absent).await {
            // A message that is lost on every node must not keep its shard from getting a replica.
            Err(error @ FetchError::Absent(_)) => {
                tracing::warn!(%group, %error, "installing a snapshot with lost bodies")
            }
            // An unreachable node may have the last sound copy, and be released once this replica counts.
            fetched => fetched?,
        }
    }
    let received = Box::new(Received { install, hold });
    let snapshot = Snapshot { meta: head.meta, snapshot: SnapshotData::Received(received) };
    let installed = replica.raft().install_full_snapshot(head.vote, snapshot).await;
    let vote = installed.map_err(|fatal| CallError::Unknown(fatal.to_string()))?.vote;
    sender.send(codec::encode(&SnapshotReply::Installed(vote))).await?;
    sender.finish()?;
    Ok(())
}

async fn take_rows(install: Install, receiver: &mut FrameReceiver) -> Result<(Install, Vec<BodyHash>), FetchError> {
    let (mut install, mut names) = (install, Vec::new());
    loop {
        match codec::decode(&next(receiver).await?).map_err(io::Error::from)? {
            SnapshotFrame::Rows(chunk) => install = blocking(move || install.write(&chunk).map(|()| install)).await?,
            SnapshotFrame::Bodies(some) => names.extend(some),
            SnapshotFrame::End => return Ok((install, names)),
        }
        if names.len() > MANIFEST_NAMES_MAX {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "the snapshot references too many bodies").into());
        }
    }
}

/// Requests the next bodies while the last ones are still arriving, so that the peer is never idle. Returns those
/// of which it has no sound copy.
async fn take_bodies(
    bodies: &Arc<Bodies>,
    missing: Vec<BodyHash>,
    sender: &mut FrameSender,
    receiver: &mut FrameReceiver,
) -> Result<Vec<BodyHash>, FetchError> {
    let mut absent = Vec::new();
    let mut request = missing.chunks(BODIES_PER_REQUEST_MAX);
    let coming = missing.chunks(BODIES_PER_REQUEST_MAX);
    ask(request.next(), sender).await?;
    for some in coming {
        ask(request.next(), sender).await?;
        let mut incoming = IncomingBodies::new(bodies.clone(), some.iter().copied().collect());
        while incoming.waits() {
            incoming = incoming.take(next(receiver).await?).await?;
        }
        absent.extend(incoming.absent());
    }
    Ok(absent)
}

async fn ask(hashes: Option<&[BodyHash]>, sender: &mut FrameSender) -> Result<(), CallError> {
    match hashes {
        Some(hashes) => sender.send(codec::encode(&SnapshotReply::Missing(hashes.to_vec()))).await,
        None => Ok(()),
    }
}

async fn next(receiver: &mut FrameReceiver) -> Result<Bytes, CallError> {
    receiver.next().await?.ok_or_else(|| CallError::Unknown("the snapshot is truncated".into()))
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> io::Result<T> {
    crate::runtime::blocking(work).await?
}
