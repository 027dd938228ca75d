//! Which machines are witnesses, in seeds that have one.

use super::World;
use crate::network::Machine;

impl World {
    /// A machine that has yet to be added will join as a witness.
    pub fn plan_witness(&self, machine: Machine) {
        self.witnesses.lock().insert(machine);
        self.happened("witness");
    }

    /// A witness that is switched off will start as a full node. It keeps its `--witness`, which must have no effect.
    pub fn promote(&self, machine: Machine) {
        self.witnesses.lock().remove(&machine);
        self.happened("witness promoted");
    }

    /// Whether the seed has a witness that was not promoted.
    pub fn has_witness(&self) -> bool {
        !self.witnesses.lock().is_empty()
    }

    /// Whether a machine is, was or will be a witness, and was not promoted.
    pub fn is_witness(&self, machine: Machine) -> bool {
        self.witnesses.lock().contains(&machine)
    }

    /// Whether a machine is a witness for which no successor is planned.
    pub fn is_last_witness(&self, machine: Machine) -> bool {
        self.witnesses.lock().last() == Some(&machine)
    }

    /// The machines that serve clients and keep all bodies.
    pub fn full_machines(&self) -> Vec<Machine> {
        self.machines().into_iter().filter(|machine| !self.is_witness(*machine)).collect()
    }

    /// The other machines.
    pub fn witness_machines(&self) -> Vec<Machine> {
        self.machines().into_iter().filter(|machine| self.is_witness(*machine)).collect()
    }
}
