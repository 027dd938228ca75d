//! I19: diverged histories are reported, and no node reports old or diverged data without a cause.

use crate::world::World;
use cluster::history::IncidentKind;

/// Compares the incidents of all running nodes with the faults of the seed.
pub fn check(world: &World) {
    let nodes = world.machines().into_iter().filter_map(|machine| world.cluster(machine));
    let incidents: Vec<_> = nodes.flat_map(|node| node.history().incidents).collect();
    let is_reported = |kind| incidents.iter().any(|incident| incident.kind == kind);
    let has_happened = |fault| world.book.lock().faults.contains_key(fault);
    if is_reported(IncidentKind::Diverged) != has_happened("divergence")
        || is_reported(IncidentKind::OldData) && !has_happened("rollback")
    {
        world.violation(format!("I19: the reported incidents do not match the faults: {incidents:?}"));
    }
}
