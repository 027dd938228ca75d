//! Which groups this node began to lead: work that belongs to a leader begins there at once. It ends by itself, since each
//! piece of such work asks whether this node still leads. Such work may see a loss that falls between two looks here, so the looks
//! compare terms too.

use crate::limits::LEADERSHIP_LOOK_INTERVAL;
use cluster::Cluster;
use model::GroupId;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use tokio_util::sync::{CancellationToken, DropGuard};

/// Tells of groups whose leader this node becomes.
pub struct Gains {
    cluster: Cluster,
    known: BTreeSet<(GroupId, u64)>,
}

impl Gains {
    /// Nothing is known yet: the first answer names every group that is led now.
    pub fn new(cluster: Cluster) -> Gains {
        Gains { cluster, known: BTreeSet::new() }
    }

    /// Waits until this node leads groups that it did not lead at the last look, or led in another term. Cancel-safe.
    pub async fn next(&mut self) -> BTreeSet<GroupId> {
        loop {
            let led = self.cluster.leaderships();
            let gained: BTreeSet<GroupId> = led.difference(&self.known).map(|(group, _)| *group).collect();
            self.known = led;
            if !gained.is_empty() {
                return gained;
            }
            cluster::runtime::sleep(LEADERSHIP_LOOK_INTERVAL).await;
        }
    }
}

/// Runs a task for each shard for as long as this node leads it, anew in each term. Never ends; dropping it ends the tasks.
pub async fn while_led<T: Send + 'static, F: Future<Output = T> + Send + 'static>(
    cluster: &Cluster,
    task: impl Fn(GroupId) -> F,
) -> Infallible {
    let mut running = BTreeMap::<(GroupId, u64), DropGuard>::new();
    loop {
        let led = cluster.leaderships();
        running.retain(|leadership, _| led.contains(leadership));
        for (shard, term) in led.into_iter().filter(|(group, _)| !group.is_directory()) {
            running.entry((shard, term)).or_insert_with(|| run_task(task(shard)));
        }
        cluster::runtime::sleep(LEADERSHIP_LOOK_INTERVAL).await;
    }
}

/// Runs a task until the guard is dropped.
pub fn run_task<T: Send + 'static>(task: impl Future<Output = T> + Send + 'static) -> DropGuard {
    let stop = CancellationToken::new();
    cluster::runtime::spawn(stop.clone().run_until_cancelled_owned(task));
    stop.drop_guard()
}
