//! I7 for mail to other servers: every accepted message arrives at each of its destinations at least once, and nothing
//! else arrives. Under which claim a machine sends is looked at when it does (`world/queue.rs`).

use super::handover;
use crate::network::Machine;
use crate::world::queue::DESTINATIONS;
use crate::world::{SHARDS, World};
use cluster::{Cluster, Role};
use mail_flow::limits::queue::{LEASE_MS, QUEUE_SLEEP_MAX};
use model::queue::row::QueueRow;
use model::queue::view;
use model::{GroupId, MessageId};
use std::sync::Arc;
use std::time::Duration;

/// How long after healing queues may take to become empty: what failed at first is tried again a few times.
const PATIENCE: Duration = Duration::from_secs(60);

/// Waits until nothing is queued; `false`, with a violation, when that does not come.
pub async fn drain(world: &Arc<World>) -> bool {
    let mut patience = PATIENCE;
    if world.book.lock().faults.contains_key("clock jump") {
        // A claim of a clock that was ahead is cut to one lease, and the queue looks again after its longest sleep.
        patience += Duration::from_millis(LEASE_MS) + QUEUE_SLEEP_MAX;
    }
    let is_drained = world.until(patience, || shards().all(|shard| first_queued(world, shard) == Some(None))).await;
    if !is_drained {
        let left: Vec<_> = shards().map(|shard| first_queued(world, shard)).collect();
        world.violation(format!("liveness: mail to elsewhere stays in a queue; the first of each shard: {left:?}"));
    }
    is_drained
}

/// Compares what was accepted with what has arrived, once the queues are empty.
pub fn check(world: &World) {
    let (accepted, arrived) = {
        let elsewhere = world.elsewhere.lock();
        (elsewhere.accepted.clone(), elsewhere.arrived.clone())
    };
    let destinations = |message| (0..DESTINATIONS).map(move |destination| (message, destination));
    for (message, shard) in &accepted {
        for (message, destination) in destinations(*message).filter(|copy| !arrived.contains_key(copy)) {
            world.violation(format!("I7: accepted {message} of {shard} never arrived at destination {destination}"));
        }
    }
    for ((message, _), count) in arrived.iter().filter(|((message, _), _)| !accepted.contains_key(message)) {
        world.violation(format!("I7: {message} arrived {count} times and was not accepted"));
    }
    handover::check(world);
}

fn shards() -> impl Iterator<Item = GroupId> {
    (1..=SHARDS).map(GroupId)
}

/// The machine that leads a shard.
pub fn leader(world: &World, shard: GroupId) -> Option<Machine> {
    let leads = |cluster: Cluster| {
        cluster.status().groups.iter().any(|group| group.group == shard && group.role == Role::Leader)
    };
    world.machines().into_iter().find(|machine| world.cluster(*machine).is_some_and(leads))
}

/// The first message in the queue of the shard's leader; `None` if that cannot be read.
fn first_queued(world: &World, shard: GroupId) -> Option<Option<(MessageId, QueueRow)>> {
    let rows = world.cluster(leader(world, shard)?)?.read_stale(shard).ok()?;
    Some(view::list(&rows, None, 1).ok()?.pop())
}
