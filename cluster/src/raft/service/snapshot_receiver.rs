//! Receiving a snapshot: rows are written under a new generation as they arrive, missing bodies are requested and
//! placed in batches, then consensus decides whether the snapshot is installed. An aborted transfer leaves the group
//! unchanged, and the bodies that have arrived need not be sent again.

use crate::body_transfer::{FetchError, IncomingBodies, connected_first, fetch};
use crate::limits::BODIES_PER_REQUEST_MAX;
use crate::raft::codec;
use crate::raft::context::ReplicaContext;
use crate::raft::network::message::{SnapshotFrame, SnapshotHeader, SnapshotReply};
use crate::raft::replica::Replica;
use crate::raft::snapshot::SnapshotData;
use crate::raft::types::SnapshotMeta;
use crate::transport::{CallError, Duplex, FrameReceiver, FrameSender};
use bytes::Bytes;
use faults::Fault;
use model::{BodyHash, NodeId};
use openraft::storage::Snapshot;
use std::io;
use std::sync::atomic::Ordering::Relaxed;
use storage::Install;
use storage::snapshot::BodyBatch;

/// Receives the snapshot of `duplex` and responds with the vote after it.
pub async fn receive(
    replica: &Replica,
    from: NodeId,
    head: SnapshotHeader,
    mut duplex: Duplex,
) -> Result<(), FetchError> {
    let context = replica.context();
    let _alone = context.installing.lock().await;
    let _permit = context.permit_write()?;
    let install = take(context, from, &head.meta, None, &mut duplex).await?;
    // One unanswered inquiry during the transfer discards the sender's testimony, and the checks depend on that.
    context.peer_client.meet(from, context.group, &context.history).await;
    let (testifies, fork) = {
        let standing = context.history.standing();
        (standing.peers.contains_key(&from), standing.fork_from(from))
    };
    if !testifies {
        return Err(io::Error::other("the history of the sender is not confirmed").into());
    }
    let install = check_continuity(context, from, &head, install).await?;
    // A snapshot ends a shorter log without truncating it.
    set_aside_tail(context, fork).await?;
    let snapshot = Snapshot { meta: head.meta, snapshot: SnapshotData::Received(Box::new(install)) };
    let installed = replica.raft().install_full_snapshot(head.vote, snapshot).await;
    let vote = installed.map_err(|fatal| CallError::Unknown(fatal.to_string()))?.vote;
    duplex.sender.send(codec::encode(&SnapshotReply::Installed(vote))).await?;
    duplex.sender.finish()?;
    Ok(())
}

/// Finds a fork that the lineages do not show, and has the replica replaced, which sets aside what only it has (I19).
async fn check_continuity(
    context: &ReplicaContext,
    from: NodeId,
    head: &SnapshotHeader,
    install: Install,
) -> io::Result<Install> {
    if faults::planted(Fault::SnapshotUnchecked) {
        return Ok(install);
    }
    let (install, has_lost) = has_lost_operation(install).await?;
    // Consensus ignores the others. Read after the comparison, since the replica may have moved on meanwhile.
    let is_installable = {
        let standing = context.history.standing();
        standing.vote <= Some(head.vote.leader_id)
            && standing.applied_index() <= head.meta.last_log_id.map(|last| last.index)
    };
    if has_lost && is_installable {
        context.history.outvote(from);
        return Err(io::Error::other("the snapshot lacks operations that this replica has applied"));
    }
    Ok(install)
}

/// Keeps the messages of the unapplied entries from `fork` on.
pub async fn set_aside_tail(context: &ReplicaContext, fork: Option<u64>) -> io::Result<()> {
    let Some(first) = fork else { return Ok(()) };
    let history = context.history.clone();
    Ok(crate::runtime::blocking(move || history.set_aside_from(first)).await?)
}

/// See [`Install::has_lost_operation`].
pub async fn has_lost_operation(install: Install) -> io::Result<(Install, bool)> {
    blocking(move || install.has_lost_operation().map(|has_lost| (install, has_lost))).await
}

/// Receives rows and bodies, without installing them. The caller holds [`ReplicaContext::installing`].
/// `fork` is the first index at which the snapshot's history is known to differ from the one here.
pub async fn take(
    context: &ReplicaContext,
    from: NodeId,
    meta: &SnapshotMeta,
    fork: Option<u64>,
    duplex: &mut Duplex,
) -> Result<Install, FetchError> {
    if context.is_witness && !context.group.is_directory() {
        // It then needs only the newest bodies, usually none.
        context.peer_client.release_trigger.request().await;
    }
    let state = context.state.clone();
    let begin = move || if fork.is_some() { state.install_forked(fork) } else { state.install() };
    let install = blocking(begin).await?.ending_at(meta.last_log_id.map(|last| last.index));
    let (install, bodies) = take_rows(install, &mut duplex.receiver).await?;
    tracing::info!(group = %context.group, bodies, "received snapshot rows, fetching message bodies");
    take_bodies(context, from, install, &mut duplex.sender, &mut duplex.receiver).await
}

/// Also returns the number of bodies in the manifest.
async fn take_rows(mut install: Install, receiver: &mut FrameReceiver) -> Result<(Install, usize), FetchError> {
    let mut bodies = 0;
    loop {
        install = match codec::decode(&next(receiver).await?).map_err(io::Error::from)? {
            SnapshotFrame::Rows(chunk) => blocking(move || install.write(&chunk).map(|()| install)).await?,
            SnapshotFrame::Bodies(hashes) => {
                bodies += hashes.len();
                blocking(move || install.add_to_manifest(&hashes).map(|()| install)).await?
            }
            SnapshotFrame::End => return Ok((install, bodies)),
        };
    }
}

/// Requests the next batch while the last one is still arriving, so that the peer is never idle.
async fn take_bodies(
    context: &ReplicaContext,
    from: NodeId,
    install: Install,
    sender: &mut FrameSender,
    receiver: &mut FrameReceiver,
) -> Result<Install, FetchError> {
    let (mut install, mut requested) = request(install, None, sender).await?;
    while let Some(batch) = requested {
        (install, requested) = request(install, Some(batch.last), sender).await?;
        let mut incoming = IncomingBodies::new(context.bodies.clone(), batch.missing.iter().copied().collect());
        while incoming.waits() {
            incoming = incoming.take(next(receiver).await?).await?;
        }
        let mut absent = incoming.absent().to_vec();
        if context.peer_client.transport().is_ok_and(|transport| transport.is_witness(from)) {
            // Repair is looking for these already.
            absent.retain(|hash| !batch.known_missing.contains(hash));
        }
        if !absent.is_empty() {
            fetch_elsewhere(context, from, absent).await?;
        }
        let [shelf, ..] = batch.last.0;
        context.received_shelf.store(shelf, Relaxed);
        install = blocking(move || install.place(batch).map(|()| install)).await?;
    }
    Ok(install)
}

async fn request(
    install: Install,
    after: Option<BodyHash>,
    sender: &mut FrameSender,
) -> Result<(Install, Option<BodyBatch>), FetchError> {
    let look = move || install.batch(after, BODIES_PER_REQUEST_MAX).map(|batch| (install, batch));
    let (install, batch) = blocking(look).await?;
    if let Some(batch) = batch.as_ref().filter(|batch| !batch.missing.is_empty()) {
        sender.send(codec::encode(&SnapshotReply::Missing(batch.missing.clone()))).await?;
    }
    Ok((install, batch))
}

/// Stages bodies of which the sender has no sound copy.
async fn fetch_elsewhere(context: &ReplicaContext, from: NodeId, hashes: Vec<BodyHash>) -> Result<(), FetchError> {
    let transport = context.peer_client.transport()?;
    let mut peers = connected_first(&transport);
    // A witness and one full replica are the quorum while the other is away or lost. Repair fetches the rest
    // from that one, which is not erased before.
    if context.is_witness || (transport.is_witness(from) && context.state.applied().is_some()) {
        let statuses = transport.peers();
        peers.retain(|node| statuses.iter().any(|peer| peer.node == *node && peer.connected));
    }
    match fetch(&transport, peers, &context.bodies, hashes).await {
        // A message that is lost on every node must not keep its shard from getting a replica.
        Err(FetchError::Absent(_)) if context.is_witness => Ok(()),
        Err(error @ FetchError::Absent(_)) => {
            tracing::warn!(group = %context.group, %error, "installing a snapshot with missing bodies");
            Ok(())
        }
        // An unreachable node may have the last sound copy, and be released once this replica counts.
        fetched => fetched,
    }
}

async fn next(receiver: &mut FrameReceiver) -> Result<Bytes, CallError> {
    receiver.next().await?.ok_or_else(|| CallError::Unknown("the snapshot is truncated".into()))
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> io::Result<T> {
    crate::runtime::blocking(work).await?
}
