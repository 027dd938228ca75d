//! Keeps reads and pushed bodies away from a witness while full nodes can take them: it may be small and distant.

use crate::health::fitness::{Fitness, VitalsTable};
use crate::routing::Router;
use model::{GroupId, NodeId};
use std::collections::BTreeSet;

impl Router {
    /// The nodes to read a group from, in order, when the routing has chosen `target`.
    pub(super) async fn sources(&self, group: GroupId, target: NodeId) -> Vec<NodeId> {
        if !self.vitals.is_witness(target) {
            return vec![target];
        }
        let others = self.others_of(group).await;
        others.into_iter().filter(|node| is_sound_and_full(&self.vitals, *node)).chain([target]).collect()
    }

    /// Whether the group can be expected to commit without a witness. `others` are its other nodes.
    pub fn spares_witness(&self, group: GroupId, others: &BTreeSet<NodeId>) -> bool {
        spares_witness(&self.vitals, self.leader_of(group), others)
    }
}

fn is_sound_and_full(vitals: &VitalsTable, node: NodeId) -> bool {
    vitals.rank(node) < Fitness::Witness && !vitals.is_unresponsive(node)
}

fn spares_witness(vitals: &VitalsTable, leader: Option<NodeId>, others: &BTreeSet<NodeId>) -> bool {
    let mut full = others.iter().filter(|node| !vitals.is_witness(**node)).peekable();
    leader.is_some_and(|leader| !vitals.is_witness(leader))
        && full.peek().is_some()
        && full.all(|node| is_sound_and_full(vitals, *node))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::fitness::Observed;

    /// On node 1, while node 3 is a witness.
    fn spares(leader: u64, others: &[u64], unresponsive: &[u64]) -> bool {
        let nodes = |ids: &[u64]| -> BTreeSet<NodeId> { ids.iter().copied().map(NodeId).collect() };
        let vitals = VitalsTable::default();
        vitals.observe(Observed { witnesses: nodes(&[3]), unresponsive: nodes(unresponsive), ..Observed::default() });
        spares_witness(&vitals, Some(NodeId(leader)), &nodes(others))
    }

    #[test]
    fn a_witness_is_spared_only_while_the_full_nodes_respond_and_one_leads() {
        assert!(spares(1, &[2, 3], &[]) && spares(2, &[2, 3], &[3]));
        assert!(!spares(1, &[2, 3], &[2]));
        assert!(!spares(3, &[2, 3], &[]));
        assert!(!spares(1, &[3], &[]));
    }
}
