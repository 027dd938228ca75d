//! Wall clocks jump (`clients::clock`); timers, which follow the monotonic clock, go on.

use super::{Fault, named};
use crate::world::World;
use anyhow::{Result, bail};
use fastrand::Rng;
use std::ops::RangeInclusive;

/// Jumps of a clock that has drifted.
pub const NEAR_SECONDS: RangeInclusive<i64> = 10..=300;
/// Jumps beyond the lifetime of queued mail.
pub const FAR_SECONDS: RangeInclusive<i64> = 7 * 86_400..=366 * 86_400;

struct Jumped {
    node: usize,
    seconds: RangeInclusive<i64>,
    offset: i64,
    ticks: u32,
    noticed: u64,
}

/// A node's clock jumps, and jumps again while the fault lasts.
pub fn jump(world: &World, random: &mut Rng, seconds: RangeInclusive<i64>) -> Result<Box<dyn Fault>> {
    let mut fault = Jumped { node: random.usize(0..world.size()), seconds, offset: 0, ticks: 0, noticed: 0 };
    fault.set(world, random)?;
    Ok(Box::new(fault))
}

impl Jumped {
    fn set(&mut self, world: &World, random: &mut Rng) -> Result<()> {
        self.offset = random.i64(self.seconds.clone()) * if random.bool() { 1 } else { -1 };
        if !world.set_clock(self.node, self.offset)? {
            bail!("the run leaves clocks alone");
        }
        Ok(())
    }
}

impl Fault for Jumped {
    fn what(&self) -> String {
        format!("the clock of {} is {:+} s off", named(&[self.node]), self.offset)
    }

    fn tick(&mut self, world: &mut World, random: &mut Rng) -> Result<()> {
        self.ticks += 1;
        if self.ticks.is_multiple_of(12) {
            let asked = (self.node + 1) % world.size();
            let seen = world.clock_offset(asked, self.node).or_else(|| world.clock_offset(self.node, asked));
            // The other nodes say it themselves.
            self.noticed += u64::from(seen.is_some_and(|offset| offset.abs() > 5_000));
            self.set(world, random)?;
        }
        Ok(())
    }

    fn end(self: Box<Self>, world: &mut World) -> Result<u64> {
        world.set_clock(self.node, 0)?;
        Ok(self.noticed)
    }
}
