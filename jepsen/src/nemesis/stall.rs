//! A disk hangs or is slow: its file system is frozen, throughout or with short breaks.

use super::{Fault, leader_or_any, named};
use crate::limits::SLOW_WRITE;
use crate::world::World;
use crate::world::disk::Frozen;
use anyhow::{Context, Result};
use fastrand::Rng;
use std::time::Instant;

/// How bad it is.
#[derive(Clone, Copy, PartialEq)]
pub enum Stall {
    /// No write ends.
    Hung,
    /// Writes take [`SLOW_WRITE`].
    Slow,
}

struct Stalled {
    node: usize,
    stall: Stall,
    frozen: Option<Frozen>,
    since: Instant,
}

/// The disk of the node that leads an account's shard.
pub fn leader(world: &World, random: &mut Rng, account: &str, stall: Stall) -> Result<Box<dyn Fault>> {
    let node = leader_or_any(world, random, account);
    let frozen = Some(world.disk(node).context("no disks of their own")?.freeze()?);
    Ok(Box::new(Stalled { node, stall, frozen, since: Instant::now() }))
}

impl Fault for Stalled {
    fn what(&self) -> String {
        let state = if self.stall == Stall::Hung { "hangs" } else { "is slow" };
        format!("the disk of {} {state}", named(&[self.node]))
    }

    fn tick(&mut self, world: &mut World, _random: &mut Rng) -> Result<()> {
        if self.stall == Stall::Slow && self.since.elapsed() >= SLOW_WRITE {
            self.frozen = None;
            self.frozen = Some(world.disk(self.node).context("a disk")?.freeze()?);
            self.since = Instant::now();
        }
        Ok(())
    }

    /// The evidence is that the node leads nothing any more. A single node has nobody to hand over to.
    fn end(self: Box<Self>, world: &mut World) -> Result<u64> {
        let peer = (self.node + 1) % world.size();
        let leads_nothing = || world.view(peer).is_some_and(|view| view.led_by(world.name(self.node)) == 0);
        Ok(u64::from(self.frozen.is_some() && (peer == self.node || leads_nothing())))
    }
}
