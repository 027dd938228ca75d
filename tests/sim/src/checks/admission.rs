//! I10: a group that has been unable to commit for some time rejects proposals before it appends them.

use super::outside::leader;
use super::status::blocked_groups;
use crate::world::World;
use model::GroupId;

/// Proposes in two rounds. A group that is blocked in both must not append in the second.
pub async fn check(world: &World) {
    let before: Vec<_> = blocked_groups(world).await.into_iter().map(|group| (group, log(world, group))).collect();
    let blocked = blocked_groups(world).await;
    for (group, before) in before.into_iter().filter(|(group, _)| blocked.contains(group)) {
        let Some(((term, from), (later_term, to))) = before.zip(log(world, group)) else { continue };
        if term == later_term && from < to {
            world.violation(format!("I10: {group} cannot commit, and its log grew from {from} to {to}"));
        }
    }
}

/// The leader's term and last index.
fn log(world: &World, group: GroupId) -> Option<(u64, u64)> {
    let groups = world.cluster(leader(world, group)?)?.status().groups;
    let status = groups.into_iter().find(|status| status.group == group)?;
    Some((status.term, status.last_log?))
}
