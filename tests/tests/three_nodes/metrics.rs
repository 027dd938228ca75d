//! What each node's metrics say of the cluster while nodes go away.

use tests::cluster::{Cluster, PATIENCE};
use tests::scrape::Scrape;

/// Waits until a node's samples have these values.
fn wait_for(cluster: &Cluster, node: usize, expected: &[(String, f64)]) {
    let address = cluster.address(node, "metrics");
    let has = |scrape: Scrape| expected.iter().all(|(sample, value)| scrape.value(sample) == Some(*value));
    let what = format!("the metrics of {} have {expected:?}", cluster.name(node));
    cluster.wait_until(&what, PATIENCE, || Scrape::fetch(address).is_ok_and(has));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn quorum_leaders_and_peers_are_shown_as_they_are() {
    let mut cluster = Cluster::start(3);
    cluster.wait_whole();
    let connected =
        |cluster: &Cluster, peer, value| (format!("mailnode_peer_connected{{peer=\"{}\"}}", cluster.name(peer)), value);
    let of_group = |what: &str, value| (format!("mailnode_group_has_{what}{{group=\"7\"}}"), value);
    for node in 0..3 {
        let (left, right) = ((node + 1) % 3, (node + 2) % 3);
        let mut all = vec![of_group("quorum", 1.0), of_group("leader", 1.0), ("mailnode_ready".into(), 1.0)];
        for peer in [left, right] {
            all.extend([connected(&cluster, peer, 1.0)]);
            all.push((format!("mailnode_replication_lag_entries{{peer=\"{}\"}}", cluster.name(peer)), 0.0));
        }
        wait_for(&cluster, node, &all);
        let scrape = Scrape::fetch(cluster.address(node, "metrics")).unwrap();
        let round_trip = format!("mailnode_peer_round_trip_seconds{{peer=\"{}\"}}", cluster.name(left));
        assert!(scrape.value(&round_trip).is_some_and(|seconds| seconds > 0.0), "{round_trip}");
    }
    cluster.kill(2);
    for node in 0..2 {
        wait_for(
            &cluster,
            node,
            &[
                connected(&cluster, 2, 0.0),
                connected(&cluster, 1 - node, 1.0),
                of_group("quorum", 1.0),
                of_group("leader", 1.0),
            ],
        );
    }
    cluster.kill(1);
    let alone = [connected(&cluster, 1, 0.0), of_group("quorum", 0.0), of_group("leader", 0.0)];
    wait_for(&cluster, 0, &alone);
    wait_for(&cluster, 0, &[("mailnode_ready".into(), 0.0)]);
}
