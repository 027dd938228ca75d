//! The nodes that work is offered to, in order. What none of them takes runs here.

use super::Delegator;
use model::{GroupId, NodeId};
use std::collections::VecDeque;

/// One offer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Stop {
    pub node: NodeId,
    /// The node is asked for its full-text index, and refuses if it has none.
    pub needs_index: bool,
}

/// This node's part in the choice.
#[derive(Clone, Copy)]
struct Here {
    node: NodeId,
    is_ready: bool,
    has_index: bool,
}

impl Delegator {
    pub(super) async fn route(&self, shard: GroupId, searches_text: bool) -> VecDeque<Stop> {
        let cluster = &self.cluster;
        let here = Here { node: cluster.node(), is_ready: cluster.is_ready_for(shard), has_index: self.has_index };
        if here.is_ready && !searches_text {
            return VecDeque::new();
        }
        let indexers = if searches_text { cluster.indexers(shard).await } else { Vec::new() };
        order(here, &indexers, &cluster.delegates(shard).await)
    }
}

fn order(here: Here, indexers: &[NodeId], delegates: &[NodeId]) -> VecDeque<Stop> {
    let before_here = indexers.iter().take_while(|node| !(**node == here.node && here.is_ready && here.has_index));
    let indexing = before_here.filter(|node| delegates.contains(*node));
    let mut stops: VecDeque<Stop> = indexing.map(|node| Stop { node: *node, needs_index: true }).collect();
    if !here.is_ready {
        stops.extend(delegates.iter().map(|node| Stop { node: *node, needs_index: false }));
    }
    stops
}

#[cfg(test)]
mod tests {
    use super::*;

    /// For node 2, while 3 leads and 4 does not respond.
    fn stops(is_ready: bool, has_index: bool, indexers: &[u64]) -> Vec<(u64, bool)> {
        let indexers: Vec<NodeId> = indexers.iter().copied().map(NodeId).collect();
        let stops = order(Here { node: NodeId(2), is_ready, has_index }, &indexers, &[NodeId(3), NodeId(1)]);
        stops.iter().map(|stop| (stop.node.0, stop.needs_index)).collect()
    }

    #[test]
    fn searches_follow_the_indexers_as_far_as_this_node_and_then_go_like_other_work() {
        assert_eq!(stops(true, true, &[4, 1, 2, 3]), [(1, true)]);
        assert_eq!(stops(true, false, &[1, 2, 3]), [(1, true), (3, true)]);
        assert_eq!(stops(false, true, &[1, 2, 3]), [(1, true), (3, true), (3, false), (1, false)]);
        assert_eq!(stops(false, true, &[]), [(3, false), (1, false)]);
        assert!(stops(true, true, &[2, 1, 3]).is_empty());
    }
}
