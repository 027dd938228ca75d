//! I7 for copies that have waited: each member of their lists is the recipient of exactly one queue message.

use crate::world::World;
use crate::world::handover::{Handovers, LISTS};
use std::collections::BTreeSet;

/// For when the queues are empty. Diverged histories may each have served a member.
pub fn check(world: &World) {
    let most = if world.book.lock().faults.contains_key("divergence") { usize::MAX } else { 1 };
    let Handovers { accepted, arrived } = world.elsewhere.lock().handovers.clone();
    let members = BTreeSet::from_iter(LISTS.into_iter().flat_map(|(_, members)| members));
    for message in &accepted {
        for member in &members {
            let count = arrived.get(&(message.clone(), (*member).to_owned())).map_or(0, BTreeSet::len);
            if !(1..=most).contains(&count) {
                world.violation(format!("I7: {member} got {count} copies of {message}, which had waited"));
            }
        }
    }
}
