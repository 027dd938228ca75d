//! How much each node holds for the size of its disk, and whether a shard fits on it. Pure.

use crate::limits::{GROWTH_ROOM_PERCENT, IMBALANCE_PERCENT_MIN, SHARD_WEIGHT_BYTES_MIN, WITNESS_ROOM_PERCENT};
use model::directory::row::GroupRow;
use model::{GroupId, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::limits::FREE_PERCENT_MIN;

/// A node's measurement of its disk and its replicas.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Usage {
    pub total_bytes: u64,
    pub free_bytes: u64,
    /// The bytes of the messages in each of its shards.
    pub shards: BTreeMap<GroupId, u64>,
}

impl Usage {
    /// Whether a witness would still accept mail if it stored all bodies of its shards.
    pub fn has_room_for_bodies(&self) -> bool {
        let bodies: u128 = self.shards.values().copied().map(u128::from).sum();
        self.has_room(bodies, bodies, GROWTH_ROOM_PERCENT)
    }

    fn has_room(&self, coming: u128, held: u128, growth_percent: u64) -> bool {
        let reserve = u128::from(self.total_bytes) * u128::from(FREE_PERCENT_MIN);
        u128::from(self.free_bytes) >= coming + (reserve + held * u128::from(growth_percent)) / 100
    }
}

/// Whether `node` would stop accepting mail if it received `shards`. `false` if it is not measured.
pub fn lacks_room(
    groups: &BTreeMap<GroupId, GroupRow>,
    usage: &BTreeMap<NodeId, Usage>,
    witnesses: &BTreeSet<NodeId>,
    node: NodeId,
    shards: &[GroupId],
) -> bool {
    let Some((last, others)) = shards.split_last() else { return false };
    let mut shares = Shares::new(groups, Some(usage), witnesses);
    others.iter().for_each(|shard| shares.add(node, *shard));
    usage.contains_key(&node) && !shares.barely_fits(*last, node)
}

/// The shards of each node. Without measurements, all shards and all disks count alike.
pub(super) struct Shares<'a> {
    usage: Option<&'a BTreeMap<NodeId, Usage>>,
    witnesses: &'a BTreeSet<NodeId>,
    /// The largest measurement of each shard.
    sizes: BTreeMap<GroupId, u64>,
    held: BTreeMap<NodeId, Vec<GroupId>>,
}

impl<'a> Shares<'a> {
    pub fn new(
        groups: &BTreeMap<GroupId, GroupRow>,
        usage: Option<&'a BTreeMap<NodeId, Usage>>,
        witnesses: &'a BTreeSet<NodeId>,
    ) -> Self {
        let mut shares = Shares { usage, witnesses, sizes: BTreeMap::new(), held: BTreeMap::new() };
        for (group, row) in groups.iter().filter(|(group, _)| !group.is_directory()) {
            let measured = usage.into_iter().flatten().filter_map(|(_, usage)| usage.shards.get(group));
            shares.sizes.insert(*group, measured.copied().max().unwrap_or(0));
            row.nodes().for_each(|node| shares.add(node, *group));
        }
        shares
    }

    pub fn add(&mut self, node: NodeId, group: GroupId) {
        self.held.entry(node).or_default().push(group);
    }

    pub fn remove(&mut self, node: NodeId, group: GroupId) {
        self.held.entry(node).or_default().retain(|held| *held != group);
    }

    /// The weight of a node's shards for the size of its disk; `None` if it is not measured.
    pub fn load(&self, node: NodeId) -> Option<u128> {
        self.load_plus(node, 0)
    }

    /// The same if it held `group` too.
    pub fn load_with(&self, node: NodeId, group: GroupId) -> Option<u128> {
        self.load_plus(node, self.weight(group))
    }

    /// Whether a move evens the loads out noticeably. It leaves both nodes below the former load of `from`, so moves
    /// end; and by a margin of half the shard, so growing mail does not bring it back.
    pub fn is_worth_moving(&self, group: GroupId, from: NodeId, to: NodeId) -> bool {
        let with_margin = self.load_plus(to, self.weight(group) * 3 / 2);
        let (Some(high), Some(low), Some(with_margin)) = (self.load(from), self.load(to), with_margin) else {
            return false;
        };
        with_margin <= high && low * 100 <= high * u128::from(100 - IMBALANCE_PERCENT_MIN)
    }

    /// Whether a node would still accept mail with this shard, those that are on their way to it, and some growth.
    pub fn fits(&self, group: GroupId, node: NodeId) -> bool {
        self.has_room(group, node, GROWTH_ROOM_PERCENT)
    }

    /// The same without growth.
    pub fn barely_fits(&self, group: GroupId, node: NodeId) -> bool {
        self.has_room(group, node, 0)
    }

    fn has_room(&self, group: GroupId, node: NodeId, growth_percent: u64) -> bool {
        let Some(all) = self.usage else { return true };
        let Some(usage) = all.get(&node) else { return false };
        let (mut coming, mut held) = (0_u128, 0_u128);
        for group in self.groups_of(node).chain([group]) {
            coming += self.size(group).saturating_sub(usage.shards.get(&group).copied().map_or(0, u128::from));
            held += self.size(group);
        }
        let stored_percent = u128::from(if self.witnesses.contains(&node) { WITNESS_ROOM_PERCENT } else { 100 });
        usage.has_room(coming * stored_percent / 100, held * stored_percent / 100, growth_percent)
    }

    fn load_plus(&self, node: NodeId, extra: u128) -> Option<u128> {
        let disk_bytes = self.usage.map_or(Some(1), |all| Some(all.get(&node)?.total_bytes))?;
        let weight = self.groups_of(node).map(|group| self.weight(group)).sum::<u128>() + extra;
        // A fraction with 32 binary places.
        (weight << 32).checked_div(u128::from(disk_bytes))
    }

    fn groups_of(&self, node: NodeId) -> impl Iterator<Item = GroupId> + '_ {
        self.held.get(&node).into_iter().flatten().copied()
    }

    fn weight(&self, group: GroupId) -> u128 {
        self.size(group) + u128::from(SHARD_WEIGHT_BYTES_MIN)
    }

    fn size(&self, group: GroupId) -> u128 {
        self.sizes.get(&group).copied().map_or(0, u128::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::row::ReplicaPlace;

    #[test]
    fn shards_that_fit_one_by_one_may_not_fit_together() {
        let (source, target, shards) = (NodeId(1), NodeId(2), [GroupId(1), GroupId(2)]);
        let row = GroupRow { replicas: vec![ReplicaPlace { replica: 1, node: source }], revision: 1 };
        let groups = BTreeMap::from(shards.map(|shard| (shard, row.clone())));
        let full = Usage { total_bytes: 2000, free_bytes: 800, shards: shards.map(|shard| (shard, 600)).into() };
        let empty = Usage { total_bytes: 1000, free_bytes: 1000, shards: BTreeMap::new() };
        let usage = BTreeMap::from([(source, full), (target, empty)]);
        let none = BTreeSet::new();
        assert!(!lacks_room(&groups, &usage, &none, target, &[GroupId(1)]));
        assert!(lacks_room(&groups, &usage, &none, target, &shards));
        assert!(!lacks_room(&groups, &usage, &none, NodeId(3), &shards), "not measured");
        assert!(!lacks_room(&groups, &usage, &BTreeSet::from([target]), target, &shards), "rows only");
    }
}
