//! Before a replica is erased, those that remain verify its bodies and repair their copies: it may have the last sound
//! one, above all when a cluster shrinks (I15). A witness verifies nothing, and keeps its own replica until it has
//! released every body. A salvage hands over the bodies of another data directory in the same way.

use crate::limits::{REPLACE_TIMEOUT, SALVAGE_BATCH_BODIES, SALVAGE_BATCH_BYTES};
use crate::node::context::NodeContext;
use crate::runtime::{Instant, blocking, blocking_with};
use crate::transport::ServeError;
use crate::transport::Service;
use bytes::Bytes;
use futures::future::{join, join_all};
use model::{BodyHash, GroupId, NodeId, codec};
use std::collections::BTreeSet;
use std::io;
use std::mem::take;
use storage::{ScrubStep, Store};

/// Succeeds when another replica has checked all bodies that are sound here, and none that responds lacks one.
pub async fn hand_over(context: &NodeContext, group: GroupId) -> io::Result<()> {
    if context.group(group).is_some_and(|held| !held.context().history.is_redundant()) {
        return Err(io::Error::other("it may have entries that its group lacks"));
    }
    if context.store.is_witness() {
        let holds_bodies = context.group(group).is_some_and(|held| held.context().state.holds_bodies());
        return if holds_bodies { Err(io::Error::other("its bodies are not released yet")) } else { Ok(()) };
    }
    // The local directory may be too old to know the group's nodes. The others refuse the first request.
    let mut peers = connected(context);
    let mut next = Some(Vec::new());
    while let Some(from) = next {
        let (step, sound) = read_step(&context.store, group, from).await?;
        next = step.next;
        if !sound.is_empty() {
            peers = confirming(context, peers, request(group, &sound)).await?;
        }
        for hash in step.suspects.difference(&sound) {
            keep_remains(context, group, *hash).await?;
        }
    }
    Ok(())
}

/// Makes sure that the group has each of its bodies that is sound in `other`.
pub async fn hand_over_from(context: &NodeContext, other: &Store, group: GroupId) -> io::Result<()> {
    let (mut next, mut batch, mut bytes) = (Some(Vec::new()), BTreeSet::new(), 0);
    while let Some(from) = next {
        let (step, sound) = read_step(other, group, from).await?;
        (next, bytes) = (step.next, bytes + step.bytes);
        batch.extend(sound);
        if next.is_none() || batch.len() >= SALVAGE_BATCH_BODIES || bytes >= SALVAGE_BATCH_BYTES {
            offer_lacking(context, other, group, take(&mut batch)).await?;
            bytes = 0;
        }
    }
    Ok(())
}

/// Bisects, since a response does not say which bodies a replica lacks.
async fn offer_lacking(
    context: &NodeContext,
    other: &Store,
    group: GroupId,
    all: BTreeSet<BodyHash>,
) -> io::Result<()> {
    let mut parts = vec![all];
    while let Some(mut part) = parts.pop() {
        let Some(middle) = part.iter().nth(part.len() / 2).copied() else { continue };
        let responses = ask_replicas(context, request(group, &part)).await?;
        if !responses.contains(&false) {
            continue;
        }
        if part.len() == 1 {
            offer(context, other, group, middle).await?;
        } else {
            parts.extend([part.split_off(&middle), part]);
        }
    }
    Ok(())
}

/// Stages a body, so that the replicas repair theirs from this node. One that succeeds is enough.
async fn offer(context: &NodeContext, other: &Store, group: GroupId, hash: BodyHash) -> io::Result<()> {
    let (_hold, source) = (context.store.bodies().hold(&[hash]), other.bodies());
    blocking_with(&context.store, move |store| store.bodies().stage_from(&source, hash)).await?;
    let responses = ask_replicas(context, request(group, &[hash].into())).await?;
    let failure = || io::Error::other("a damaged message was not repaired");
    responses.contains(&true).then_some(()).ok_or_else(failure)
}

/// The responses of the replicas that stay, on this node too; at least one.
async fn ask_replicas(context: &NodeContext, request: Bytes) -> io::Result<Vec<bool>> {
    let peers = connected(context);
    let (here, others) = join(take_over_bodies(context, &request), ask(context, &peers, request.clone())).await;
    let here = here.ok().and_then(|response| codec::decode(&response).ok());
    let responses = Vec::from_iter(others.into_iter().chain([here]).flatten());
    if responses.is_empty() { Err(io::Error::other("no replica responds")) } else { Ok(responses) }
}

/// Without a sound copy anywhere, a damaged file may be all that is left of a message.
async fn keep_remains(context: &NodeContext, group: GroupId, hash: BodyHash) -> io::Result<()> {
    let is_here = blocking_with(&context.store, move |store| store.bodies().contains(&hash)).await.unwrap_or(true);
    if is_here
        && confirming(context, connected(context), request(group, &[hash].into())).await.is_err()
        && let Some(file) = blocking_with(&context.store, move |store| store.bodies().keep_remains(&hash)).await?
    {
        tracing::warn!(%group, file, "other nodes may have no sound copy of a damaged message; its file is kept");
    }
    Ok(())
}

/// The next step through the bodies of a group, and the sound ones in it.
async fn read_step(store: &Store, group: GroupId, from: Vec<u8>) -> io::Result<(ScrubStep, BTreeSet<BodyHash>)> {
    let mut sound = BTreeSet::new();
    blocking_with(store, move |store| Ok((store.scrub_bodies(group, &from, &mut sound)?, sound))).await
}

fn connected(context: &NodeContext) -> Vec<NodeId> {
    context.transport.peers().into_iter().filter(|peer| peer.connected).map(|peer| peer.node).collect()
}

fn request(group: GroupId, hashes: &BTreeSet<BodyHash>) -> Bytes {
    codec::encode(&(group, hashes)).into()
}

/// The response of each peer; `None` if it refuses or is silent.
async fn ask(context: &NodeContext, peers: &[NodeId], request: Bytes) -> Vec<Option<bool>> {
    let deadline = Instant::now() + REPLACE_TIMEOUT;
    let asked = peers.iter().map(|peer| context.transport.call(*peer, Service::Handover, request.clone(), deadline));
    join_all(asked).await.into_iter().map(|response| codec::decode(&response.ok()?).ok()).collect()
}

/// Those of `peers` that have the bodies of a request.
async fn confirming(context: &NodeContext, peers: Vec<NodeId>, request: Bytes) -> io::Result<Vec<NodeId>> {
    let mut confirmed = Vec::new();
    for (response, peer) in ask(context, &peers, request).await.into_iter().zip(&peers) {
        match response {
            Some(true) => confirmed.push(*peer),
            Some(false) => return Err(io::Error::other(format!("node {} has not repaired its bodies yet", peer.0))),
            None => {}
        }
    }
    if confirmed.is_empty() { Err(io::Error::other("no other replica has verified its bodies")) } else { Ok(confirmed) }
}

/// Verifies and repairs the bodies of a request. The response says whether all that rows name are sound now.
pub async fn take_over_bodies(context: &NodeContext, request: &[u8]) -> Result<Bytes, ServeError> {
    let (group, hashes): (GroupId, Vec<BodyHash>) = codec::decode(request)?;
    let rows = context.directory.rows().await.ok_or(ServeError::NoDirectory)?;
    if context.store.is_witness() || rows.is_witness(context.node) {
        return Err(ServeError::Declined("a witness keeps no bodies"));
    }
    let replica = context.group(group).and_then(|group| group.replica()).ok_or(ServeError::NoReplica(group))?;
    let id = replica.context().replica;
    if rows.has_dropped(group, id) || !replica.members().voters.contains(&id) {
        return Err(ServeError::Declined("the replica on this node is joining or leaving"));
    }
    let store = context.store.clone();
    let unsound = blocking(move || store.unsound_among(&hashes)).await?;
    context.body_repair.repair(&context.transport, unsound.clone()).await?;
    let has_all = unsound.is_empty() || !context.body_repair.lacks_any(unsound).await?;
    Ok(codec::encode(&has_all).into())
}
