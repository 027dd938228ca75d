//! A rolling upgrade during the faults: the first machines announce an earlier format until each is restarted with the
//! current one. All run today's code; only the gates on the active format differ.

use super::network::Machine;
use super::random::Random;
use super::world::World;
use cluster::runtime::sleep;
use model::directory::send_as::FromCheck;
use model::directory::view;
use model::{FORMAT, Feature, GroupId};
use std::sync::Arc;
use std::time::Duration;

/// How long the format may take to rise once every machine is upgraded and the faults are over.
const RISE_TIMEOUT: Duration = Duration::from_secs(60);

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

/// Every replica reaches the current format, in the mode of the `From` check that belongs to the founding format.
pub async fn check(world: &World, founding_format: u32) {
    let mode = if Feature::FromCheck.is_in(founding_format) { FromCheck::Enforce } else { FromCheck::Log };
    let read = |machine| {
        let rows = world.cluster(machine)?.read_stale(GroupId::DIRECTORY).ok()?;
        Some((view::active_format(&rows).ok()?, FromCheck::read(&rows).ok()?))
    };
    let states = || world.machines().into_iter().map(read).collect::<Vec<_>>();
    if !world.until(RISE_TIMEOUT, || states().iter().all(|state| *state == Some((FORMAT, mode)))).await {
        world.violation(format!("a cluster founded at format {founding_format} ends with {:?}", states()));
    }
}
