//! Body files of one node are flipped, cut and deleted. The workloads notice when a client gets such bytes.

use super::{Fault, named};
use crate::world::World;
use anyhow::{Context, Result};
use fastrand::Rng;
use std::fs;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// Of the 256 directories of bodies, those in which a file is damaged at each tick.
const DIRECTORIES_PER_TICK: usize = 16;

struct Damage {
    node: usize,
    files: u64,
}

/// Always the last full node: damage outlasts the fault, and must not add up to all copies of a message.
pub fn bodies(world: &World) -> Box<dyn Fault> {
    Box::new(Damage { node: world.full_nodes() - 1, files: 0 })
}

impl Fault for Damage {
    fn what(&self) -> String {
        format!("body files of {} are flipped, cut and deleted", named(&[self.node]))
    }

    fn tick(&mut self, world: &mut World, random: &mut Rng) -> Result<()> {
        for _ in 0..DIRECTORIES_PER_TICK {
            let directory =
                world.data(self.node).context("no such node")?.join(format!("bodies/{:02x}", random.u8(..)));
            // The directory may be empty, and the node removes files as well.
            self.files += u64::from(damage_one(&directory, random).is_ok());
        }
        Ok(())
    }

    fn end(self: Box<Self>, _world: &mut World) -> Result<u64> {
        Ok(self.files)
    }
}

fn damage_one(directory: &Path, random: &mut Rng) -> io::Result<()> {
    let files = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    let path = random.choice(files).ok_or(io::ErrorKind::NotFound)?.path();
    let file = fs::File::options().read(true).write(true).open(&path)?;
    let (at, mut byte) = (random.u64(0..file.metadata()?.len().max(1)), [0]);
    file.read_exact_at(&mut byte, at)?;
    match random.u8(0..3) {
        0 => file.write_all_at(&byte.map(|byte| byte ^ 8), at),
        1 => file.set_len(at),
        _ => fs::remove_file(path),
    }
}
