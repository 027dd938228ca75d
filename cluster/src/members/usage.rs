//! Measures disks and shards for the placement controller.

use crate::health::disk::DiskCondition;
use crate::limits::{STATUS_TIMEOUT, USAGE_FRESH_FOR};
use crate::node::context::NodeContext;
use crate::replicas::{DirectoryRows, SHARD_REPLICAS, Usage};
use crate::runtime::{Instant, blocking, timeout_at};
use crate::transport::ServeError;
use crate::transport::Service;
use bytes::Bytes;
use futures::future::join_all;
use model::mailbox::view;
use model::{NodeId, codec};
use std::collections::BTreeMap;

/// The recent measurements of nodes.
#[derive(Default)]
pub struct Measurements(BTreeMap<NodeId, (Instant, Usage)>);

impl Measurements {
    /// Asks those of `reachable` that have no recent one. `None` when every node holds every shard anyway.
    pub async fn refresh(
        &mut self,
        context: &NodeContext,
        rows: &DirectoryRows,
        reachable: Vec<NodeId>,
    ) -> Option<BTreeMap<NodeId, Usage>> {
        if is_placed_by_size(rows) { Some(self.of(context, reachable).await) } else { None }
    }

    /// The same in any cluster. A node that cannot measure is left out.
    pub async fn of(&mut self, context: &NodeContext, reachable: Vec<NodeId>) -> BTreeMap<NodeId, Usage> {
        self.0.retain(|_, (at, _)| at.elapsed() < USAGE_FRESH_FOR);
        let due = Vec::from_iter(reachable.into_iter().filter(|node| !self.0.contains_key(node)));
        let asked = join_all(due.into_iter().map(|node| async move { Some((node, request(context, node).await?)) }));
        let answers = asked.await;
        self.0.extend(answers.into_iter().flatten().map(|(node, usage)| (node, (Instant::now(), usage))));
        self.0.iter().map(|(node, (_, usage))| (*node, usage.clone())).collect()
    }
}

/// Whether the planner uses measurements.
pub fn is_placed_by_size(rows: &DirectoryRows) -> bool {
    rows.members().count() > SHARD_REPLICAS
}

async fn request(context: &NodeContext, node: NodeId) -> Option<Usage> {
    let deadline = Instant::now() + STATUS_TIMEOUT;
    let answer = if node == context.node {
        timeout_at(deadline, answer_usage(context)).await.ok()?.ok()?
    } else {
        context.transport.call(node, Service::Usage, Bytes::new(), deadline).await.ok()?
    };
    codec::decode(&answer).ok()
}

/// Handles [`Service::Usage`]. A node that refuses is given no shard.
pub async fn answer_usage(context: &NodeContext) -> Result<Bytes, ServeError> {
    Ok(codec::encode(&measure(context).await?).into())
}

/// Measures this node. A witness reports the mail of its shards too, although it stores only their rows.
pub async fn measure(context: &NodeContext) -> Result<Usage, ServeError> {
    // Until then it passes for a zone of its own, and could get a second replica of a shard into its real zone.
    if context.unregistered_zone.lock().is_some() {
        return Err(ServeError::Declined("the zone of this node is not registered yet"));
    }
    if context.disk().condition > DiskCondition::Full {
        return Err(ServeError::Declined("the disk of this node does not work"));
    }
    let groups = context.replicas.groups();
    let shards = groups.iter().filter(|group| !group.context().group.is_directory());
    let states = Vec::from_iter(shards.map(|group| (group.context().group, group.context().state.clone())));
    let disk = context.store.disk();
    let measured = blocking(move || {
        // A replica that is being rebuilt is unreadable; the others know the size.
        let sizes = states.iter().filter_map(|(group, state)| {
            let rows = state.read().ok()?;
            Some((*group, view::shard_bytes(&rows).ok()?))
        });
        let shards = sizes.collect();
        disk.space().map(|space| Usage { total_bytes: space.total, free_bytes: space.free, shards })
    });
    Ok(measured.await??)
}
