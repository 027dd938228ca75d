//! A node returns far behind, and another dies at that moment: the quorum depends on a node that is catching up.

use super::{Fault, named};
use crate::limits::ABSENCE;
use crate::world::World;
use anyhow::Result;
use fastrand::Rng;
use std::time::Instant;

struct Behind {
    late: usize,
    other: usize,
    since: Instant,
    has_returned: bool,
}

/// Kills the node that is to fall behind.
pub fn one(world: &mut World, random: &mut Rng) -> Box<dyn Fault> {
    let late = random.usize(0..world.size());
    world.kill(late);
    Box::new(Behind { late, other: (late + 1) % world.size(), since: Instant::now(), has_returned: false })
}

impl Fault for Behind {
    fn what(&self) -> String {
        format!("{} returns far behind as {} is killed", named(&[self.late]), named(&[self.other]))
    }

    fn tick(&mut self, world: &mut World, _random: &mut Rng) -> Result<()> {
        if !self.has_returned && self.since.elapsed() >= ABSENCE {
            world.kill(self.other);
            world.restart(self.late)?;
            self.has_returned = true;
        }
        Ok(())
    }

    fn end(self: Box<Self>, world: &mut World) -> Result<u64> {
        world.restart(self.late)?;
        world.restart(self.other)?;
        Ok(u64::from(self.has_returned))
    }
}
