//! I7 for copies that have waited: each member of their lists gets exactly one.

use crate::world::handover::{Handovers, LISTS, MEMBER};
use crate::world::{World, shard_of};
use model::mailbox::view;
use model::{BodyHash, Read, ReadError, UidSet};
use std::collections::BTreeSet;

/// For when the queues are empty. Diverged histories may each have served a member at another server.
pub fn check(world: &World) {
    let most = if world.book.lock().faults.contains_key("divergence") { usize::MAX } else { 1 };
    let Handovers { accepted, arrived, .. } = world.elsewhere.lock().handovers.clone();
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

/// For when the replicas have caught up too. A mailbox has one copy, even after a divergence.
pub fn check_mailbox(world: &World) {
    let (sent, shard) = (world.elsewhere.lock().handovers.for_member.clone(), shard_of(MEMBER));
    for (machine, store) in world.stores_with(shard) {
        let rows = store.state(shard).and_then(|state| state.read()).ok();
        let found = rows.and_then(|rows| stored(&rows).ok()).unwrap_or_default();
        for hash in &sent {
            let count = found.iter().filter(|found| *found == hash).count();
            if count != 1 {
                world.violation(format!("I7: machine {machine} has {count} copies of {}, which waited", hash.to_hex()));
            }
        }
    }
}

fn stored(rows: &dyn Read) -> Result<Vec<BodyHash>, ReadError> {
    let (mut found, all) = (Vec::new(), UidSet::from_ranges([(1, u32::MAX)]));
    for folder in view::folders(rows, MEMBER)? {
        view::messages_of(rows, MEMBER, folder.id, &all, &mut |_, row| {
            found.push(row.hash);
            Ok(())
        })?;
    }
    Ok(found)
}
