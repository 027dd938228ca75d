//! A link stays broken while a majority can still talk. Unlike in a partition, leaders on both ends may keep their
//! quorums, so no election has to cure it. These cuts last until [`crate::probe`] has checked availability.

use super::zone::ZONES_MIN;
use super::{Fault, named, partition, some};
use crate::world::World;
use anyhow::Result;
use fastrand::Rng;

/// With fewer nodes, no majority remains beside a broken link.
pub const NODES_MIN: usize = 3;

/// `iptables` counts the IP header, so no datagram of QUIC's smallest full size passes (RFC 9000 section 14).
const PACKET_BYTES_MAX: u16 = 1_200;

/// The links between two sets of nodes.
struct Links {
    from: Vec<usize>,
    to: Vec<usize>,
    is_one_way: bool,
}

/// Nothing passes between two nodes, or in one of three cases between two zones.
pub fn cut(world: &World, random: &mut Rng) -> Result<Box<dyn Fault>> {
    let is_zones = world.zones() >= ZONES_MIN && random.u8(0..3) == 0;
    let links = if is_zones { between_zones(world, random) } else { between_nodes(world, random) };
    links.drop_packets("all packets", |from, to| world.cut(from, to))
}

/// Only small packets pass, on one link or on all links of a node: heartbeats arrive, and mail does not.
pub fn narrow(world: &World, random: &mut Rng) -> Result<Box<dyn Fault>> {
    let links = if random.bool() { between_nodes(world, random) } else { of_node(world, random) };
    let packets = format!("packets over {PACKET_BYTES_MAX} bytes");
    links.drop_packets(&packets, |from, to| world.narrow(from, to, PACKET_BYTES_MAX))
}

/// Beside a witness, mostly two full nodes: the witness reaches both, but cannot lead for them.
fn between_nodes(world: &World, random: &mut Rng) -> Links {
    let mut nodes = some(world, random, world.size());
    if world.has_witness() && random.u8(0..4) > 0 {
        nodes.retain(|node| *node < world.full_nodes());
    }
    Links { from: vec![nodes[0]], to: vec![nodes[1]], is_one_way: random.bool() }
}

fn between_zones(world: &World, random: &mut Rng) -> Links {
    let mut zones: Vec<_> = (0..world.zones()).collect();
    random.shuffle(&mut zones);
    let nodes_in = |zone| (0..world.size()).filter(|node| world.zone(*node) == Some(zone)).collect();
    Links { from: nodes_in(zones[0]), to: nodes_in(zones[1]), is_one_way: random.bool() }
}

fn of_node(world: &World, random: &mut Rng) -> Links {
    let from = some(world, random, 1);
    Links { to: partition::others(world, &from), from, is_one_way: false }
}

impl Links {
    fn drop_packets(&self, packets: &str, add_rule: impl Fn(usize, usize) -> Result<()>) -> Result<Box<dyn Fault>> {
        for from in &self.from {
            for to in &self.to {
                add_rule(*from, *to)?;
                if !self.is_one_way {
                    add_rule(*to, *from)?;
                }
            }
        }

        let back = if self.is_one_way { "" } else { " and back" };
        let what = format!("{packets} dropped from {} to {}{back}", named(&self.from), named(&self.to));
        Ok(Box::new(partition::Cut { what }))
    }
}
