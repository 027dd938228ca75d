//! A machine is restored from a snapshot of its disk, beside peers that have seen its later state.

use super::{Fault, named};
use crate::world::World;
use anyhow::{Context, Result};
use fastrand::Rng;

struct Rollback {
    node: usize,
}

/// Takes the snapshot of a random running node. The end of the fault restores it.
pub fn one(world: &World, random: &mut Rng) -> Result<Box<dyn Fault>> {
    let node = random.usize(0..world.size());
    world.disk(node).context("no disks of their own")?.snapshot()?;
    Ok(Box::new(Rollback { node }))
}

impl Fault for Rollback {
    fn what(&self) -> String {
        format!("the disk of {} goes back to a snapshot", named(&[self.node]))
    }

    fn end(self: Box<Self>, world: &mut World) -> Result<u64> {
        let all: Vec<_> = (0..world.size()).collect();
        world.wait_whole(&all)?;
        world.kill(self.node);
        let went_back = world.disk(self.node).context("a disk")?.restore()?;
        world.restart(self.node)?;
        // It must meet its peers before the next fault: otherwise histories may diverge, which the checkers reject.
        world.ready(self.node)?;
        world.wait_whole(&all)?;
        Ok(u64::from(went_back))
    }
}
