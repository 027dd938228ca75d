//! Upgrades. All machines run today's code, and only announce another format.
//!
//! A rolling upgrade happens during the faults: the first machines announce the previous format until each is restarted
//! with the current one. Some of those clusters were founded below the floor, and reach it by a restart of all nodes.

use super::network::Machine;
use super::random::Random;
use super::world::World;
use cluster::runtime::sleep;
use model::directory::view;
use model::{FLOOR, FORMAT, GroupId};
use std::sync::Arc;
use std::time::Duration;

/// How long the format may take to rise once every machine is upgraded and the faults are over.
const RISE_TIMEOUT: Duration = Duration::from_secs(60);

/// A format below the floor.
const OLDER_FORMAT: u32 = 18;
/// How long a majority is watched while the last machine stays down.
const HELD_BACK_FOR: Duration = Duration::from_secs(20);

/// The format at which a cluster that will be upgraded is founded.
pub fn founding_format(random: &mut Random) -> u32 {
    if random.chance(25) { OLDER_FORMAT } else { FLOOR }
}

/// Kills all machines and starts them at the floor. None may serve before the last is back. Whether all serve then.
pub async fn restart_all(world: &Arc<World>) -> bool {
    let machines = world.machines();
    machines.iter().for_each(|machine| world.crash(*machine));
    world.hosts.lock().values_mut().for_each(|host| host.format = FLOOR);

    let serves = |machine: &Machine| world.cluster(*machine).is_some();
    let Some((last, others)) = machines.split_last() else { return false };
    others.iter().for_each(|machine| world.start(*machine));
    if world.until(HELD_BACK_FOR, || others.iter().any(serves)).await {
        world.violation("upgrade: a node serves below the floor".into());
    }

    world.start(*last);
    world.happened("restart of all nodes");
    let has_risen = world.until(RISE_TIMEOUT, || machines.iter().all(serves)).await;
    if !has_risen {
        world.violation("liveness: the cluster does not reach the floor".into());
    }
    has_risen
}

/// Restarts the machines one after the other with the current format, within about half of `length`.
pub async fn run(world: Arc<World>, mut random: Random, machines: Machine, length: Duration) {
    let pause_ms_max = u64::try_from(length.as_millis()).unwrap_or(u64::MAX) / u64::from(machines);
    for machine in 1..=machines {
        sleep(Duration::from_millis(random.below(pause_ms_max))).await;
        if let Some(host) = world.hosts.lock().get_mut(&machine) {
            host.format = FORMAT;
        }
        world.stop(machine).await;
        world.start(machine);
    }
    world.happened("rolling upgrade");
}

/// Every replica reaches the current format.
pub async fn check(world: &World, founding_format: u32) {
    let read = |machine| {
        let rows = world.cluster(machine)?.read_stale(GroupId::DIRECTORY).ok()?;
        view::active_format(&rows).ok()
    };
    let states = || world.machines().into_iter().map(read).collect::<Vec<_>>();
    if !world.until(RISE_TIMEOUT, || states().iter().all(|state| *state == Some(FORMAT))).await {
        world.violation(format!("a cluster founded at format {founding_format} ends with {:?}", states()));
    }
}
