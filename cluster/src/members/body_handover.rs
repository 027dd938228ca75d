//! Before a replica is erased, those that remain verify its bodies and repair their copies: it may have the last sound
//! one, above all when a cluster shrinks (I15). A witness verifies nothing, and keeps its own replica until it has
//! released every body.

use crate::context::NodeContext;
use crate::limits::REPLACE_TIMEOUT;
use crate::runtime::{Instant, blocking};
use crate::transport::Service;
use bytes::Bytes;
use futures::future::join_all;
use model::{BodyHash, GroupId, NodeId, codec};
use std::collections::BTreeSet;
use std::io;

/// Succeeds when another replica has checked all bodies that are sound here, and none that responds lacks one. Releases
/// before format 13 refuse the request, so it fails until a replica runs a later one.
pub async fn hand_over(context: &NodeContext, group: GroupId) -> io::Result<()> {
    if context.group(group).is_some_and(|held| !held.context().history.is_redundant()) {
        return Err(io::Error::other("it may have entries that its group lacks"));
    }
    if context.store.is_witness() {
        let holds_bodies = context.group(group).is_some_and(|held| held.context().state.holds_bodies());
        return if holds_bodies { Err(io::Error::other("its bodies are not released yet")) } else { Ok(()) };
    }
    // The local directory may be too old to know the group's nodes. The others refuse the first request.
    let connected = context.transport.peers().into_iter().filter(|peer| peer.connected);
    let mut peers: Vec<NodeId> = connected.map(|peer| peer.node).collect();
    let mut next = Some(Vec::new());
    while let Some(from) = next {
        let (store, mut sound) = (context.store.clone(), BTreeSet::new());
        let (step, sound) = blocking(move || (store.scrub_bodies(group, &from, &mut sound), sound)).await?;
        next = step?.next;
        if !sound.is_empty() {
            peers = confirming(context, peers, codec::encode(&(group, sound)).into()).await?;
        }
    }
    Ok(())
}

/// Those of `peers` that have the bodies of a request.
async fn confirming(context: &NodeContext, peers: Vec<NodeId>, request: Bytes) -> io::Result<Vec<NodeId>> {
    let deadline = Instant::now() + REPLACE_TIMEOUT;
    let asked = peers.iter().map(|peer| context.transport.call(*peer, Service::Handover, request.clone(), deadline));
    let mut confirmed = Vec::new();
    for (response, peer) in join_all(asked).await.into_iter().zip(&peers) {
        match response.ok().and_then(|response| codec::decode(&response).ok()) {
            Some(true) => confirmed.push(*peer),
            Some(false) => return Err(io::Error::other(format!("node {} has not repaired its bodies yet", peer.0))),
            None => {}
        }
    }
    if confirmed.is_empty() { Err(io::Error::other("no other replica has verified its bodies")) } else { Ok(confirmed) }
}

/// Verifies and repairs the bodies of a request. The response says whether all that rows name are sound now.
pub async fn take_over_bodies(context: &NodeContext, request: &[u8]) -> Result<Bytes, String> {
    let (group, hashes): (GroupId, Vec<BodyHash>) = codec::decode(request).map_err(|error| error.to_string())?;
    let rows = context.directory.rows().await.ok_or("the directory cannot be read")?;
    if context.store.is_witness() || rows.is_witness(context.node) {
        return Err("a witness keeps no bodies".into());
    }
    let replica = context.group(group).and_then(|group| group.replica()).ok_or("no replica on this node")?;
    let id = replica.context().replica;
    if rows.has_dropped(group, id) || !replica.members().voters.contains(&id) {
        return Err("the replica on this node is joining or leaving".into());
    }
    let store = context.store.clone();
    let unsound = blocking(move || store.unsound_among(&hashes)).await.map_err(|error| error.to_string())?;
    context.body_repair.repair(&context.transport, unsound.clone()).await.map_err(|error| error.to_string())?;
    let missing = context.body_repair.missing();
    let has_all = missing.is_some_and(|missing| !missing.iter().any(|hash| unsound.contains(hash)));
    Ok(codec::encode(&has_all).into())
}
