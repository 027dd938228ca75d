//! The order in which the replicas of a shard index and search its texts. Every node computes it alike from the
//! directory; nodes that disagree only waste work. See `docs/decisions/full-text-index.md`.

use crate::node::handle::Cluster;
use crate::replicas::DirectoryRows;
use model::{GroupId, NodeId};

/// Nodes that take their ranks in rotation. With more, too few shards are left for each rank, and a hash does better.
const ROTATED_NODES_MAX: usize = 8;

impl Cluster {
    /// [`DirectoryRows::indexers`] by the local copy of the directory; empty without one.
    pub async fn indexers(&self, shard: GroupId) -> Vec<NodeId> {
        self.context().directory.recent_rows().await.map(|rows| rows.indexers(shard)).unwrap_or_default()
    }
}

impl DirectoryRows {
    /// The full nodes with a replica of `shard`, the indexer first, whether they are up or not.
    pub fn indexers(&self, shard: GroupId) -> Vec<NodeId> {
        let Some(row) = self.groups.get(&shard) else {
            return Vec::new();
        };
        let mut order = self.ranking(shard);
        order.retain(|node| row.replica_on(*node).is_some() && !self.is_witness(*node));
        order.sort_by_key(|node| !self.zones.is_preferred(*node));
        order
    }

    /// Ranks all nodes that have ever been members, so that no later change swaps two of them. Each node in turn takes
    /// every rank equally often among shards with similar rankings. A hash would spread so few shards unevenly.
    fn ranking(&self, shard: GroupId) -> Vec<NodeId> {
        let shards = self.groups.keys().filter(|group| !group.is_directory());
        let mut rankings: Vec<(Vec<NodeId>, GroupId)> = shards.map(|shard| (Vec::new(), *shard)).collect();
        for node in self.nodes.keys() {
            rankings.sort_unstable();
            for (at, (ranking, shard)) in rankings.iter_mut().enumerate() {
                let ranks = ranking.len() + 1;
                let rank = if ranks <= ROTATED_NODES_MAX { at } else { hash(*shard, *node) };
                ranking.insert(rank % ranks, *node);
            }
        }
        rankings.into_iter().find(|(_, of)| *of == shard).map(|(ranking, _)| ranking).unwrap_or_default()
    }
}

/// Multiplicative, and the same in every release and on every platform.
fn hash(shard: GroupId, node: NodeId) -> usize {
    let of_shard = u64::from(shard.0).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let sum = of_shard.wrapping_add(node.0.wrapping_mul(0xc2b2_ae3d_27d4_eb4f));
    (sum.wrapping_mul(node.0 << 1 | 1).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 32) as usize
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::row::{GroupRow, NodeFacts, NodeRow, NodeState, ReplicaPlace};
    use model::limits::SHARDS;

    /// Nodes 1 to `nodes`, with a replica of every shard on each of `holders`.
    fn rows(nodes: u64, holders: &[u64]) -> DirectoryRows {
        let node = NodeRow { facts: NodeFacts::default(), state: NodeState::Active };
        let replicas = holders.iter().map(|node| ReplicaPlace { replica: *node, node: NodeId(*node) }).collect();
        let group = GroupRow { revision: 1, replicas };
        DirectoryRows {
            nodes: (1..=nodes).map(|id| (NodeId(id), node.clone())).collect(),
            groups: (0..=SHARDS).map(|id| (GroupId(id), group.clone())).collect(),
            ..DirectoryRows::default()
        }
    }

    fn orders(rows: &DirectoryRows) -> Vec<Vec<NodeId>> {
        (1..=SHARDS).map(|shard| rows.indexers(GroupId(shard))).collect()
    }

    fn indexed_by(rows: &DirectoryRows, node: u64) -> usize {
        orders(rows).iter().filter(|order| order.first() == Some(&NodeId(node))).count()
    }

    #[test]
    fn indexers_are_spread_evenly_also_after_nodes_were_replaced() {
        for (nodes, holders) in [(3, [1, 2, 3]), (4, [2, 3, 4]), (5, [1, 3, 5]), (40, [38, 39, 40])] {
            let counts = holders.map(|node| indexed_by(&rows(nodes, &holders), node));
            assert!(counts.iter().all(|count| (9..=13).contains(count)), "{holders:?}: {counts:?}");
        }
    }

    #[test]
    fn a_new_node_or_a_move_keeps_the_order_of_the_other_replicas() {
        let before = orders(&rows(3, &[1, 2, 3]));
        assert_eq!(orders(&rows(5, &[1, 2, 3])), before);
        for (mut old, mut new) in before.into_iter().zip(orders(&rows(4, &[1, 2, 4]))) {
            old.retain(|node| *node != NodeId(3));
            new.retain(|node| *node != NodeId(4));
            assert_eq!(old, new);
        }
    }

    #[test]
    fn a_witness_is_no_indexer_and_the_full_nodes_share_its_part() {
        let rows = DirectoryRows { witnesses: [NodeId(3)].into(), ..rows(3, &[1, 2, 3]) };
        assert!(orders(&rows).iter().all(|order| !order.contains(&NodeId(3))));
        assert_eq!([1, 2].map(|node| indexed_by(&rows, node)), [SHARDS as usize / 2; 2]);
    }

    #[test]
    fn the_preferred_zone_indexes() {
        let mut rows = rows(3, &[1, 2, 3]);
        rows.zones.names.insert(NodeId(2), "near".to_owned());
        rows.zones.preferred = Some("near".to_owned());
        assert_eq!(indexed_by(&rows, 2), SHARDS as usize);
    }
}
