//! A disk hangs or is slow: its file system is frozen, throughout or with short breaks.

use super::{Fault, leader_or_any, named};
use crate::world::World;
use crate::world::disk::Frozen;
use anyhow::{Context, Result};
use fastrand::Rng;

/// How bad it is.
#[derive(Clone, Copy, PartialEq)]
pub enum Stall {
    /// No write ends.
    Hung,
    /// Writes take seconds.
    Slow,
}

struct Stalled {
    node: usize,
    stall: Stall,
    _frozen: Frozen,
}

/// The disk of the node that leads an account's shard.
pub fn leader(world: &World, random: &mut Rng, account: &str, stall: Stall) -> Result<Box<dyn Fault>> {
    let node = leader_or_any(world, random, account);
    let disk = world.disk(node).context("no disks of their own")?;
    let frozen = if stall == Stall::Hung { disk.freeze()? } else { disk.slow_down()? };
    Ok(Box::new(Stalled { node, stall, _frozen: frozen }))
}

impl Fault for Stalled {
    fn what(&self) -> String {
        let state = if self.stall == Stall::Hung { "hangs" } else { "is slow" };
        format!("the disk of {} {state}", named(&[self.node]))
    }

    /// The evidence is that the node leads nothing any more. A single node has nobody to hand over to.
    fn end(self: Box<Self>, world: &mut World) -> Result<u64> {
        let peer = (self.node + 1) % world.size();
        let leads_nothing = || world.view(peer).is_some_and(|view| view.led_by(world.name(self.node)) == 0);
        Ok(u64::from(peer == self.node || leads_nothing()))
    }
}
