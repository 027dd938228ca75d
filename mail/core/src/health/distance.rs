//! Judges the round trips between nodes against the documented limit. Pure.

use super::{Finding, Kind, Level};
use cluster::NodeReport;
use cluster::limits::ROUND_TRIP_MAX;
use model::NodeId;
use std::collections::BTreeMap;
use std::time::Duration;

type Reports = BTreeMap<NodeId, NodeReport>;

/// The shorter of the two ends' measurements, since a busy node measures too much. `None` unless both are reachable.
pub(super) fn round_trip(reports: &Reports, one: NodeId, other: NodeId) -> Option<Duration> {
    let measured = |by: &NodeReport, to: NodeId| by.health.round_trips.get(&to).copied();
    measured(reports.get(&one)?, other).into_iter().chain(measured(reports.get(&other)?, one)).min()
}

/// A long link counts against the end that has more of them, and of two alike against the one that joined later.
pub(super) fn judge(reports: &Reports, node: NodeId, name: impl Fn(NodeId) -> String) -> Option<Finding> {
    let mut links = long_links(reports, node);
    let rank = (links.len(), node);
    links.retain(|(peer, _)| (long_links(reports, *peer).len(), *peer) < rank);
    let longest = links.iter().map(|(_, time)| *time).max()?;
    let list = Vec::from_iter(links.iter().map(|(peer, time)| format!("{} ms to {}", millis(*time), name(*peer))));
    let (subject, limit) = (name(node), millis(ROUND_TRIP_MAX));
    let text = format!("round trips from {subject} exceed the limit of {limit} ms: {}", list.join(", "));
    let finding = Finding::new(Kind::Distance, Level::Warning, &subject, text).counting(millis(longest));
    Some(finding.remedy("leaders may change often; check the link and the load, or move the node closer"))
}

/// Rounded up.
pub(super) fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_micros().div_ceil(1_000)).unwrap_or(u64::MAX)
}

fn long_links(reports: &Reports, node: NodeId) -> Vec<(NodeId, Duration)> {
    let links = reports.keys().filter_map(|peer| Some((*peer, round_trip(reports, node, *peer)?)));
    links.filter(|(_, time)| *time > ROUND_TRIP_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::{ClusterStatus, NodeHealth};

    /// The findings about nodes 0 to 2, from what each has measured to each, in milliseconds.
    fn judged(measured: [[u64; 3]; 3]) -> Vec<String> {
        let report = |(id, row): (u64, [u64; 3])| {
            let node = NodeId(id);
            let peers = (0..).map(NodeId).zip(row.map(Duration::from_millis)).filter(|(peer, _)| *peer != node);
            let health = NodeHealth { round_trips: peers.collect(), ..NodeHealth::default() };
            let status =
                ClusterStatus { node, node_name: String::new(), ca_fingerprint: String::new(), groups: vec![] };
            (
                node,
                NodeReport {
                    status,
                    clock_offset_ms: 0,
                    deferred_names: BTreeMap::new(),
                    health,
                    links: BTreeMap::new(),
                    copying: None,
                },
            )
        };
        let reports: Reports = (0..).zip(measured).map(report).collect();
        let found = reports.keys().filter_map(|node| judge(&reports, *node, |node| format!("n{}", node.0)));
        found.map(|finding| finding.text).collect()
    }

    #[test]
    fn only_the_distant_node_is_named() {
        let text = "round trips from n0 exceed the limit of 300 ms: 400 ms to n1, 350 ms to n2";
        assert_eq!(judged([[0, 400, 350], [410, 0, 1], [350, 1, 0]]), [text]);
    }

    #[test]
    fn the_limit_itself_and_a_figure_of_one_end_are_no_finding() {
        assert!(judged([[0, 300, 900], [300, 0, 1], [2, 1, 0]]).is_empty());
    }
}
