//! The last step of a promotion: a node that stores everything, but is listed as a witness, has that role removed.

use crate::members::status_poll::{ObservedGroup, poll_nodes};
use crate::node::context::NodeContext;
use crate::runtime::blocking;
use model::directory::members::MemberCommand;
use model::directory::row::GroupRow;
use model::directory::view;
use model::{GroupId, NodeId, Reply};
use std::collections::BTreeMap;

/// Whether this node waits for [`finish`]. Reads memory only.
pub fn is_pending(context: &NodeContext) -> bool {
    !context.store.is_witness() && context.directory.last_rows().is_some_and(|rows| rows.is_witness(context.node))
}

/// Proposes the promotion, unless a group may still count a replica from this node's time as a witness: that would
/// pass for a full one.
pub async fn finish(context: &NodeContext) {
    let Ok(rows) = context.read(GroupId::DIRECTORY).await else { return };
    let Ok(Ok(groups)) = blocking(move || view::groups(&rows)).await else { return };
    let reports = poll_nodes(context).await;
    let held = context.replicas.ids().await;
    let is_ready = groups.iter().all(|(group, row)| {
        let leader = reports.values().filter_map(|(report, _)| report.led.get(group)).max_by_key(|led| led.term);
        leader.is_some_and(|observed| has_no_former_replica(context.node, held.get(group).copied(), row, observed))
    });
    if is_ready {
        match context.change_members(MemberCommand::Promote { node: context.node }).await {
            Ok(Reply::Done) => tracing::info!("this node was promoted from a witness to a full node"),
            other => tracing::info!(?other, "promotion not recorded yet, will retry"),
        }
    }
}

/// `held` is the local replica, which was created after the data directory ceased to be a witness's.
fn has_no_former_replica(node: NodeId, held: Option<u64>, row: &GroupRow, observed: &ObservedGroup) -> bool {
    let places = BTreeMap::from_iter(row.replicas.iter().map(|place| (place.replica, place.node)));
    observed.settled && observed.places == places && row.replica_on(node).is_none_or(|listed| Some(listed) == held)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::row::ReplicaPlace;

    #[test]
    fn a_promotion_waits_while_a_former_replica_is_listed_or_counted() {
        // Replica 3 is the former one of node 3, and 9 its new one.
        let node = |replica: u64| NodeId(replica.min(3));
        let is_ready = |listed: &[u64], counted: &[u64]| {
            let replicas = listed.iter().map(|id| ReplicaPlace { replica: *id, node: node(*id) }).collect();
            let places = counted.iter().map(|id| (*id, node(*id))).collect();
            let observed = ObservedGroup { places, voters: [1, 2].into(), settled: true, term: 1 };
            has_no_former_replica(NodeId(3), Some(9), &GroupRow { revision: 1, replicas }, &observed)
        };
        assert!(!is_ready(&[1, 2, 3], &[1, 2, 3]));
        assert!(!is_ready(&[1, 2], &[1, 2, 3]));
        assert!(is_ready(&[1, 2], &[1, 2]));
        assert!(is_ready(&[1, 2, 9], &[1, 2, 9]));
    }
}
