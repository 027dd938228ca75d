//! Power cuts: the processes die, and their file systems lose what was not synced.

use super::{Fault, named, some};
use crate::world::World;
use anyhow::{Context, Result};
use fastrand::Rng;

struct Cut {
    nodes: Vec<usize>,
    /// Disks that lost the unsynced write of the control.
    lost: u64,
}

/// So many random nodes at once.
pub fn cut(world: &mut World, random: &mut Rng, count: usize) -> Result<Box<dyn Fault>> {
    let nodes = some(world, random, count);
    // A kill takes a while, in which the other nodes would go on syncing.
    for node in &nodes {
        world.pause(*node)?;
    }
    let mut lost = 0;
    for node in &nodes {
        world.kill(*node);
    }
    for node in &nodes {
        lost += u64::from(world.disk(*node).context("no disks of their own")?.cut_power()?);
    }
    Ok(Box::new(Cut { nodes, lost }))
}

impl Fault for Cut {
    fn what(&self) -> String {
        format!("cut the power of {}", named(&self.nodes))
    }

    fn end(self: Box<Self>, world: &mut World) -> Result<u64> {
        for node in &self.nodes {
            world.restart(*node)?;
        }
        Ok(self.lost)
    }
}
