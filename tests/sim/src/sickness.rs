//! Nodes that are alive and wrong (I19): stalled and full disks, clocks that are far off, and old data. These faults
//! run beside those of the nemesis, from random numbers of their own.

use crate::checks::liveness;
use crate::network::Machine;
use crate::random::Random;
use crate::world::World;
use crate::world::host::Image;
use cluster::runtime::{Instant, sleep};
use std::sync::Arc;
use std::time::Duration;

/// A day in milliseconds.
pub const DAY_MS: u64 = 86_400_000;
/// Peers exchange and persist their log positions about once a second.
pub const NOTED_AFTER: Duration = Duration::from_secs(3);

/// What is wrong with a machine that runs.
#[derive(Clone, Copy, Debug)]
pub enum Sickness {
    /// Each sync takes so long.
    Syncs(Duration),
    /// Each read, and all other blocking work, takes so long.
    Reads(Duration),
    /// So many percent of the disk are free.
    Full(u64),
    /// The clock is off by so many milliseconds.
    Clock(i64),
}

impl Sickness {
    /// One that the node must notice if it lasts.
    pub fn of_disk(random: &mut Random) -> Self {
        let latency = if random.chance(50) { Duration::MAX } else { Duration::from_millis(random.range(3_000, 6_000)) };
        match random.below(8) {
            0..4 => Sickness::Syncs(latency),
            4..6 => Sickness::Reads(latency),
            6 => Sickness::Full(0),
            _ => Sickness::Full(random.range(1, 5)),
        }
    }

    /// Beyond the lifetime of queued mail, in either direction.
    pub fn of_clock(random: &mut Random) -> Self {
        let days = if random.chance(50) { random.range(6, 40) } else { random.range(40, 4_000) };
        Sickness::Clock((days * DAY_MS).cast_signed() * if random.chance(60) { 1 } else { -1 })
    }

    /// Lasts until [`cure`], also across restarts.
    pub fn strike(self, world: &World, machine: Machine) {
        world.with_host(machine, |host| match self {
            Sickness::Syncs(latency) => host.sync_latency().set(latency),
            Sickness::Reads(latency) => host.read_latency.set(latency),
            Sickness::Full(percent) => host.set_free_percent(Some(percent)),
            Sickness::Clock(skew_ms) => host.set_clock(skew_ms),
        });
        tracing::info!(machine, sickness = ?self);
        world.happened(match self {
            Sickness::Syncs(_) => "stalled syncs",
            Sickness::Reads(_) => "stalled reads",
            Sickness::Full(_) => "full disk",
            Sickness::Clock(_) => "clock jump",
        });
    }
}

/// Ends every sickness of a machine, without telling its node.
pub fn cure(world: &World, machine: Machine) {
    world.with_host(machine, |host| {
        host.sync_latency().set(Duration::ZERO);
        host.read_latency.set(Duration::ZERO);
        host.set_free_percent(None);
        host.set_clock(0);
    });
}

/// Strikes and cures for `length`; some sickness may remain. Only one clock goes far off, because a majority is believed.
pub async fn run(world: Arc<World>, mut random: Random, length: Duration) {
    let until = Instant::now() + length;
    let Some(clock) = random.pick(&world.machines()).copied() else { return };
    loop {
        sleep(Duration::from_millis(random.range(200, 5_000))).await;
        let Some(machine) = random.pick(&world.machines()).copied().filter(|_| Instant::now() < until) else { return };
        match random.below(10) {
            0..4 => Sickness::of_disk(&mut random).strike(&world, machine),
            4..6 => Sickness::of_clock(&mut random).strike(&world, clock),
            _ => cure(&world, machine),
        }
    }
}

/// An image of a machine of a healthy cluster, after which every peer has seen the machine advance in every group.
pub async fn outdated_image(world: &Arc<World>, machine: Machine) -> Option<Image> {
    let image = world.with_host(machine, |host| host.image());
    liveness::check(world).await;
    sleep(NOTED_AFTER).await;
    image
}

/// Takes an image now, and restores it at some time within `length`. Whichever peer the node then meets notices it.
pub async fn plan_rollback(world: &Arc<World>, random: &mut Random, length: Duration) {
    let Some(machine) = random.pick(&world.machines()).copied() else { return };
    let Some(image) = outdated_image(world, machine).await else { return };
    let delay = length * random.below(100) as u32 / 100;
    let world = world.clone();
    cluster::runtime::spawn(async move {
        sleep(delay).await;
        world.roll_back(machine, image);
        world.start(machine);
    });
}
