//! A whole zone fails once `status` says that it may. Every group must then go on in the other zones.

use super::{Fault, kill, partition};
use crate::limits::{LOOK_INTERVAL, REMOVAL_PATIENCE, ZONE_FAILOVER_PATIENCE};
use crate::world::World;
use anyhow::{Context, Result, bail};
use fastrand::Rng;
use std::thread;
use std::time::{Duration, Instant};

/// With fewer zones, one of them has half the voters of a group, or more.
pub const ZONES_MIN: usize = 3;

/// Waits until every node says that any zone may fail. After the fault `members`, replicas may have to move first.
pub fn wait_for_tolerance(world: &World) -> Result<()> {
    let agrees = |node| world.view(node).context("no status")?.may_lose_any_zone().map_err(anyhow::Error::msg);
    retry(REMOVAL_PATIENCE, || (0..world.size()).try_for_each(agrees)).context("not every zone may fail")
}

/// All nodes of a random zone are killed at once.
pub fn kill(world: &mut World, random: &mut Rng) -> Result<Box<dyn Fault>> {
    let nodes = any_zone(world, random);
    let fault = kill::kill(world, nodes.clone());
    survived(world, &nodes, fault)
}

/// The nodes of a random zone reach only each other.
pub fn cut_off(world: &mut World, random: &mut Rng) -> Result<Box<dyn Fault>> {
    let nodes = any_zone(world, random);
    let fault = partition::cut_off(world, &nodes)?;
    survived(world, &nodes, fault)
}

fn any_zone(world: &World, random: &mut Rng) -> Vec<usize> {
    let zone = random.choice(0..world.zones());
    (0..world.size()).filter(|node| world.zone(*node) == zone).collect()
}

/// Undoes the fault if the other zones do not take over.
fn survived(world: &mut World, gone: &[usize], fault: Box<dyn Fault>) -> Result<Box<dyn Fault>> {
    let Err(error) = wait_for_failover(world, gone) else { return Ok(fault) };
    let what = fault.what();
    fault.end(world)?;
    bail!("{what}, a zone that may fail, but the others did not take over: {error:#}")
}

fn wait_for_failover(world: &World, gone: &[usize]) -> Result<()> {
    let names: Vec<&str> = gone.iter().map(|node| world.name(*node)).collect();
    let asked = (0..world.size()).find(|node| !gone.contains(node)).context("no other zone")?;
    retry(ZONE_FAILOVER_PATIENCE, || {
        world.view(asked).context("no status")?.works_without(&names).map_err(anyhow::Error::msg)
    })
}

fn retry(patience: Duration, check: impl Fn() -> Result<()>) -> Result<()> {
    let end = Instant::now() + patience;
    loop {
        let outcome = check();
        if outcome.is_ok() || Instant::now() > end {
            return outcome;
        }
        thread::park_timeout(LOOK_INTERVAL * 4);
    }
}
