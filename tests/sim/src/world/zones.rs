//! The zones of the machines, in seeds that have any.

use super::World;
use crate::network::Machine;
use std::collections::BTreeSet;

/// The zones of machines 1 to 5; further machines repeat them.
pub const LAYOUTS: [&str; 5] = ["aabbc", "aaabc", "abcab", "aabcd", "aaabb"];

impl World {
    /// The zone that a machine's node is started with.
    pub fn zone_of(&self, machine: Machine) -> Option<String> {
        self.layout.get()?.chars().cycle().nth(usize::from(machine).saturating_sub(1)).map(String::from)
    }

    /// The zones that have machines.
    pub fn zones(&self) -> Vec<String> {
        let zones = BTreeSet::from_iter(self.machines().into_iter().filter_map(|machine| self.zone_of(machine)));
        Vec::from_iter(zones)
    }

    /// The machines of a zone.
    pub fn machines_in(&self, zone: &str) -> Vec<Machine> {
        self.machines().into_iter().filter(|machine| self.zone_of(*machine).as_deref() == Some(zone)).collect()
    }

    /// Whether five voters would give one of at least three zones a majority.
    pub fn has_dominant_zone(&self) -> bool {
        let zones = self.zones();
        zones.len() >= 3 && zones.iter().map(|zone| self.machines_in(zone).len().min(2)).sum::<usize>() < 5
    }
}
