//! Tests: an idle group stops its heartbeats, and works as before.

use crate::limits::PROBE_TIMEOUT;
use crate::raft::tests::harness::{TestCluster, create_account, patience};
use crate::runtime::{Instant, sleep};
use model::NodeId;
use std::time::Duration;

/// Waits until the leader rests, and returns its node.
async fn until_it_rests(cluster: &TestCluster) -> u64 {
    let deadline = patience();
    loop {
        let leader = cluster.leader().await;
        if cluster.replica(leader).term_at_rest(NodeId(leader % 3 + 1)).is_some() {
            return leader;
        }
        assert!(Instant::now() < deadline, "the group never rests");
        sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resting_group_takes_a_write_and_outlives_its_leader() {
    let mut cluster = TestCluster::of_three_voters().await;
    until_it_rests(&cluster).await;
    cluster.propose(1, create_account()).await;
    // The next leader is asked for the inbox before it commits anything.
    cluster.settle().await;
    let rested = until_it_rests(&cluster).await;
    cluster.kill(rested).await;
    let leader = cluster.leader().await;
    cluster.propose(2, cluster.append(leader, b"Subject: after the rest\r\n\r\n")).await;
    cluster.settle().await;
    assert_eq!(cluster.assert_same().len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_response_to_a_pulse_counts() {
    let (cluster, minute) = (TestCluster::three().await, Duration::from_secs(60));
    let peer_client = &cluster.node(2).context.peer_client;
    assert!(peer_client.probe(NodeId(3), minute).await);
    cluster.node(3).requests.delay.set(PROBE_TIMEOUT * 2).unwrap();
    peer_client.pulse(NodeId(3)).await;
    assert!(peer_client.pulses.is_answered(NodeId(3), minute));
}
