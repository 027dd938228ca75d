//! Faults: each begins, may act while it lasts, and ends; each says what it did and what shows that it met something.

mod behind;
mod clock;
mod damage;
mod disk;
mod kill;
pub mod link;
mod members;
mod partition;
mod pause;
mod power;
mod rollback;
pub mod schedule;
mod slow;
mod stall;
pub mod zone;

use crate::world::World;
use anyhow::{Result, bail};
use fastrand::Rng;
use stall::Stall;

/// A fault that is going on.
pub trait Fault {
    /// What was done, in words.
    fn what(&self) -> String;
    /// Called every few hundred milliseconds while it lasts.
    fn tick(&mut self, _world: &mut World, _random: &mut Rng) -> Result<()> {
        Ok(())
    }
    /// Undoes it. What shows that it met something: packets, processes, bytes; 0 when nothing does.
    fn end(self: Box<Self>, world: &mut World) -> Result<u64>;
}

/// All kinds, with what they are.
pub const KINDS: [(&str, &str); 30] = [
    ("kill-one", "kill -9 of a random node"),
    ("kill-leader", "kill -9 of the node that leads the watched account's shard"),
    ("kill-majority", "kill -9 of a majority at once"),
    ("kill-all", "kill -9 of all nodes at once"),
    ("pause-one", "SIGSTOP of a random node, then SIGCONT"),
    ("pause-leader", "SIGSTOP of a leader, then SIGCONT: it wakes up believing"),
    ("partition-halves", "a minority and a majority cannot reach each other"),
    ("partition-leader", "a leader alone"),
    ("partition-ring", "every node sees a majority, no two see the same (three nodes: a bridge)"),
    ("partition-one-way", "one node is heard by nobody and hears all, or the other way round"),
    ("partition-flapping", "a node is cut off and mended again and again"),
    ("link", "a lasting cut between two nodes or zones, one way or both; checks availability"),
    ("mtu", "a link, or all links of a node, drop packets over 1,200 bytes; checks availability"),
    ("zone-kill", "kill -9 of all nodes of a zone at once; needs --zones"),
    ("zone-partition", "the nodes of a zone reach only each other; needs --zones"),
    ("slow", "packets 40 to 120 ms late, out of order"),
    ("loss", "a fifth of the packets lost at every node"),
    ("clock", "the wall clock of a node jumps by up to five minutes, back and forth"),
    ("clock-far", "the wall clock of a node jumps by a week to a year, back and forth"),
    ("disk-full", "the disk of a node is full"),
    ("disk-hung", "no write to the disk of a leader ends"),
    ("disk-slow", "writes to the disk of a leader take three seconds"),
    ("power-one", "a random node loses its power, and what it has not synced"),
    ("power-all", "all nodes lose their power at once"),
    ("rollback", "the disk of a node goes back to a snapshot"),
    ("behind", "a node returns far behind, and another is killed at that moment"),
    ("damage", "body files of a node are flipped, cut and deleted"),
    ("drain", "a node is drained, stopped, started and undrained"),
    ("rolling", "all nodes are stopped and started in turn"),
    ("members", "a node is removed for good, forgets all, and joins as a new one"),
];

/// The kinds that a list of names means; `all`, a kind, or a group such as `kill` or `partition`.
pub fn chosen(names: &[String]) -> Result<Vec<&'static str>> {
    let mut kinds = Vec::new();
    for name in names {
        let found: Vec<_> = KINDS
            .iter()
            .map(|(kind, _)| *kind)
            .filter(|kind| {
                name == "all"
                    || kind == name
                    || kind.strip_prefix(name.as_str()).is_some_and(|rest| rest.starts_with('-'))
            })
            .collect();
        if found.is_empty() && name != "none" {
            bail!("there is no nemesis {name}; there are {:?}", KINDS.map(|(kind, _)| kind));
        }
        kinds.extend(found.into_iter().filter(|kind| !kinds.contains(kind)).collect::<Vec<_>>());
    }
    Ok(kinds)
}

/// Kinds that change which nodes run: never two at a time, nor beside others that count on a node.
pub fn is_about_processes(kind: &str) -> bool {
    let restarts = matches!(kind, "drain" | "rolling" | "members" | "behind" | "zone-kill");
    kind.starts_with("kill") || needs_disks(kind) || restarts
}

/// Kinds that strike a whole zone, and the name of their group.
pub fn needs_zones(kind: &str) -> bool {
    kind.starts_with("zone")
}

/// Kinds during which availability is checked. They strike a whole cluster, and alone.
pub fn is_lasting_cut(kind: &str) -> bool {
    matches!(kind, "link" | "mtu")
}

/// Kinds for which each node needs a file system of its own.
pub fn needs_disks(kind: &str) -> bool {
    kind.starts_with("disk") || kind.starts_with("power") || kind == "rollback"
}

/// Begins a fault.
pub fn begin(kind: &str, world: &mut World, random: &mut Rng, watched: &str) -> Result<Box<dyn Fault>> {
    Ok(match kind {
        "kill-one" => kill::one(world, random),
        "kill-leader" => kill::leader(world, random, watched),
        "kill-majority" => kill::majority(world, random),
        "kill-all" => kill::all(world),
        "pause-one" => pause::one(world, random)?,
        "pause-leader" => pause::leader(world, random, watched)?,
        "partition-halves" => partition::halves(world, random)?,
        "partition-leader" => partition::leader(world, random, watched)?,
        "partition-ring" => partition::ring(world, random)?,
        "partition-one-way" => partition::one_way(world, random)?,
        "partition-flapping" => partition::flapping(world, random),
        "link" => link::cut(world, random)?,
        "mtu" => link::narrow(world, random)?,
        "zone-kill" => zone::kill(world, random)?,
        "zone-partition" => zone::cut_off(world, random)?,
        "slow" => slow::late(world)?,
        "loss" => slow::lost(world)?,
        "clock" => clock::jump(world, random, clock::NEAR_SECONDS)?,
        "clock-far" => clock::jump(world, random, clock::FAR_SECONDS)?,
        "disk-full" => disk::full(world, random)?,
        "disk-hung" => stall::leader(world, random, watched, Stall::Hung)?,
        "disk-slow" => stall::leader(world, random, watched, Stall::Slow)?,
        "power-one" => power::cut(world, random, 1)?,
        "power-all" => power::cut(world, random, usize::MAX)?,
        "rollback" => rollback::one(world, random)?,
        "behind" => behind::one(world, random),
        "damage" => damage::bodies(world),
        "drain" => members::drain(world, random)?,
        "rolling" => members::rolling(world),
        "members" => members::exchange(world, random)?,
        other => bail!("there is no nemesis {other}"),
    })
}

/// The node that leads an account's shard; a random one when no node knows it.
fn leader_or_any(world: &World, random: &mut Rng, account: &str) -> usize {
    world.leader_of(account).unwrap_or_else(|| random.usize(0..world.size()))
}

/// So many different nodes.
fn some(world: &World, random: &mut Rng, count: usize) -> Vec<usize> {
    let mut all: Vec<_> = (0..world.size()).collect();
    random.shuffle(&mut all);
    all.truncate(count);
    all
}

/// Nodes in words.
fn named(nodes: &[usize]) -> String {
    nodes.iter().map(|node| format!("n{}", node + 1)).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_are_chosen_by_name_and_by_group() {
        let chosen = |name: &str| chosen(&[name.to_owned()]);
        assert_eq!(chosen("all").unwrap().len(), KINDS.len());
        assert_eq!(chosen("kill").unwrap().len(), 4);
        assert_eq!(chosen("zone").unwrap(), ["zone-kill", "zone-partition"]);
        assert_eq!(chosen("slow").unwrap(), ["slow"]);
        assert!(chosen("none").unwrap().is_empty());
        assert!(chosen("sloth").is_err());
    }
}
