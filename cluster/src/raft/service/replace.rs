//! Replaces the state and log of an outvoted replica by a peer's snapshot, after setting aside what that lacks (I19).
//!
//! The replica keeps its id, its vote and its bodies, and its rows change in one step, so this works for the directory
//! of a running node too.

use crate::body_transfer::FetchError;
use crate::health::history::IncidentKind;
use crate::limits::{READ_TIMEOUT, STREAM_OPEN_TIMEOUT};
use crate::raft::codec;
use crate::raft::completion::completed;
use crate::raft::context::ReplicaContext;
use crate::raft::form;
use crate::raft::history::Lineage;
use crate::raft::log::Log;
use crate::raft::network::message::SnapshotReply;
use crate::raft::network::snapshot_sender;
use crate::raft::replica::Replica;
use crate::raft::service::snapshot_receiver;
use crate::raft::snapshot::{SnapshotData, Snapshots};
use crate::raft::state_machine::StateMachine;
use crate::raft::types::{SnapshotMeta, Vote};
use crate::runtime::{Instant, blocking, blocking_with};
use crate::transport::{CallError, Duplex, Service};
use futures::TryStreamExt;
use model::{GroupId, NodeId};
use openraft::storage::{RaftLogReader, RaftStateMachine};
use serde::{Deserialize, Serialize};
use std::io;
use storage::Install;

/// The first frame of the source; the frames of a snapshot follow.
#[derive(Serialize, Deserialize)]
struct Offer(#[serde(with = "form")] SnapshotMeta, Lineage);

/// The head of the stream: a group, and an entry that its state must include.
pub(in crate::raft) type Request = (GroupId, Option<u64>);

/// Sends the state of the local replica.
pub(in crate::raft) async fn serve(
    replica: &Replica,
    index: Option<u64>,
    mut duplex: Duplex,
) -> Result<(), FetchError> {
    let context = replica.context();
    replica.wait_applied(index.unwrap_or(0), Instant::now() + READ_TIMEOUT).await.map_err(io::Error::other)?;
    let snapshot = Snapshots::new(context.state.clone(), context.bodies.clone()).build().await?;
    let SnapshotData::Pinned(pinned) = snapshot.snapshot else { return Err(io::Error::other("no state").into()) };
    let mut lineage = context.history.standing().lineage.clone();
    lineage.truncate_after(snapshot.meta.last_log_id.map(|last| last.index));
    let offer = Offer(snapshot.meta, lineage);
    duplex.sender.send(codec::encode(&offer)).await?;
    snapshot_sender::transfer(*pinned, &context.peer_client.catch_up, duplex).await?;
    Ok(())
}

/// Replaces a stopped replica by the one on `source`. After a failure it is outvoted again.
pub async fn replace(context: &ReplicaContext, source: NodeId) {
    let group = context.group;
    match receive(context, source).await {
        Ok(()) => tracing::warn!(%group, source = source.0, "outvoted replica replaced"),
        Err(error) => tracing::error!(%group, source = source.0, %error, "outvoted replica not replaced"),
    }
    context.history.end_replacement();
    context.changes.publish_all();
    context.peer_client.histories.replaced.notify_one();
}

async fn receive(context: &ReplicaContext, source: NodeId) -> Result<(), FetchError> {
    let _turn = context.peer_client.replacing.acquire().await;
    let _alone = context.installing.lock().await;
    let mut machine = StateMachine::new(context);
    let applied = machine.applied_state().await?.0.map(|applied| applied.index);
    // Within one history, what a lagging source lacks would look lost.
    let has_diverged = context.history.standing().conflicts_with(source);
    let request: Request = (context.group, applied.filter(|_| !has_diverged));
    let transport = context.peer_client.transport()?;
    let deadline = Instant::now() + STREAM_OPEN_TIMEOUT;
    let mut duplex = transport.open(source, Service::Replace, codec::encode(&request), deadline).await?;
    let offer = duplex.receiver.next().await?.ok_or_else(|| CallError::Unknown("no snapshot was offered".into()))?;
    let Offer(meta, lineage) = codec::decode(&offer).map_err(io::Error::from)?;
    let holder = meta.last_membership.membership().get_node(&context.replica);
    if holder.is_some_and(|member| member.node != context.member.node) {
        return Err(io::Error::other("the majority has given its id to a replica on another node").into());
    }
    let any_fork = context.history.standing().lineage.fork(&lineage);
    let fork = any_fork.filter(|fork| has_diverged || Some(fork.index) <= applied);
    // The fork may be earlier. A witness needs no body from in between: a quorum without it has committed those.
    let first_other = any_fork.map(|fork| fork.index);
    let install = snapshot_receiver::take(context, source, &meta, first_other, &mut duplex).await?;
    // The source only waits for the end, and needs no vote.
    duplex.sender.send(codec::encode(&SnapshotReply::Installed(Vote::new(0, 0)))).await?;
    duplex.sender.finish()?;
    let (install, has_lost_operation) = snapshot_receiver::has_lost_operation(install).await?;
    let install = if has_lost_operation && fork.is_none() { install.of_unknown_fork() } else { install };
    if fork.is_some() || has_lost_operation {
        apply_rest(context).await?;
    } else {
        snapshot_receiver::set_aside_tail(context, first_other).await?;
    }
    let fork = fork.filter(|fork| fork.is_exact).map(|fork| fork.index);
    let set_aside = blocking(move || install.set_aside_lost(fork).map(|has_lost| (install, has_lost)));
    let (install, has_lost) = set_aside.await.map_err(io::Error::from)??;
    if has_lost {
        context.peer_client.histories.notice_divergence(context.group).await;
    }
    Ok(switch(context, &mut machine, install, Offer(meta, lineage)).await?)
}

/// Entries that this replica did not know to be committed may have been acknowledged all the same.
pub async fn apply_rest(context: &ReplicaContext) -> io::Result<()> {
    let mut machine = StateMachine::new(context);
    let applied = machine.applied_state().await?.0.map(|applied| applied.index);
    let mut log = Log::open(context.log.clone(), context.compaction_trigger.clone(), context.history.clone()).await?;
    let entries = log.entries_stream(applied.map_or(0, |applied| applied + 1)..).await;
    machine.apply(Box::pin(entries.map_ok(|entry| (entry, None)))).await
}

async fn switch(
    context: &ReplicaContext,
    machine: &mut StateMachine,
    install: Install,
    offer: Offer,
) -> io::Result<()> {
    // No write of the old log and no sync of its files may end after the switch.
    if let Some(vote) = blocking_with(&context.log, |log| log.read_vote()).await? {
        completed(|done| context.log.save_vote(vote, done)).await?;
    }
    Snapshots::new(context.state.clone(), context.bodies.clone()).build().await?;
    // The log may have acknowledged entries after the snapshot, so the fence is on disk first.
    context.history.standing().raise_fence(IncidentKind::Diverged);
    blocking_with(&context.history, |history| history.save().map(|_| history.suspend(true))).await?;
    let Offer(meta, lineage) = offer;
    let installed = machine.install_snapshot(&meta, SnapshotData::Received(Box::new(install.replacing_log()))).await;
    if installed.is_ok() {
        context.history.standing().restart(lineage);
    }
    let resumed = blocking_with(&context.history, |history| {
        history.suspend(false);
        history.save().map(drop)
    });
    resumed.await.and(installed)
}
