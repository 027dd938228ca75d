//! Tests: one group on three nodes of one process.

use crate::raft::tests::harness::{ACCOUNT, SHARD, TestCluster, append_to, create_account, patience, replica_on};
use crate::raft::types::Member;
use crate::runtime::Instant;
use crate::transport::Service;
use model::Flags;
use model::mailbox::MailboxCommand;
use model::{FolderId, NodeId};

const LARGE_BYTES: usize = 100_000;

#[tokio::test(flavor = "multi_thread")]
async fn three_replicas_agree_hand_over_and_outlive_their_leader() {
    let mut cluster = TestCluster::of_three_voters().await;
    cluster.propose(1, create_account()).await;
    for number in 0..20_u16 {
        cluster.propose(10 + number, cluster.append(1, format!("Subject: {number}\r\n\r\n").as_bytes())).await;
    }
    cluster.settle().await;
    assert_eq!(cluster.assert_same().len(), 20);
    assert!(cluster.node(2).requests.count(Service::Append) > 0 && cluster.node(3).requests.count(Service::Append) > 0);
    cluster.received(2, Service::Heartbeats).await;
    cluster.received(3, Service::Heartbeats).await;

    cluster.replica(1).transfer_leadership(replica_on(2), patience()).await.unwrap();
    assert_eq!(cluster.leader().await, 2);
    assert_eq!(cluster.node(2).requests.count(Service::Transfer), 1);
    cluster.propose(100, cluster.append(2, b"Subject: after the transfer\r\n\r\n")).await;
    cluster.settle().await;

    let votes = |cluster: &TestCluster| {
        cluster.node(1).requests.count(Service::PreVote) + cluster.node(3).requests.count(Service::PreVote)
    };
    let before = votes(&cluster);
    cluster.kill(2).await;
    let leader = cluster.leader().await;
    assert!(votes(&cluster) > before, "whoever wants to lead asks for promises first");
    cluster.propose(101, cluster.append(leader, b"Subject: after the death\r\n\r\n")).await;
    cluster.settle().await;
    assert_eq!(cluster.assert_same().len(), 22);

    cluster.start(2).await;
    cluster.settle().await;
    assert_eq!(cluster.assert_same().len(), 22);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_counts_on_a_follower_only_with_its_body() {
    let cluster = TestCluster::of_three_voters().await;
    cluster.propose(1, create_account()).await;
    let large = vec![b'x'; LARGE_BYTES];
    cluster.propose(2, cluster.append(1, &large)).await;
    cluster.settle().await;
    assert_eq!(cluster.assert_same(), [(1, large)]);
    assert!(cluster.node(1).requests.count(Service::Bodies) >= 2, "both followers asked for the body");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_newcomer_is_given_the_log_though_a_body_it_names_is_nowhere_any_more() {
    let cluster = TestCluster::three().await;
    cluster.propose(1, create_account()).await;
    // A body of a rejected entry never gets a file of its own, that of an expunged message had one.
    let refused = cluster.message(1, &vec![b'r'; LARGE_BYTES]);
    cluster.propose(2, append_to(FolderId(77), refused.clone(), Flags::NONE)).await;
    let expunged = cluster.message(1, &vec![b'e'; LARGE_BYTES]);
    let folder = cluster.inbox(1);
    cluster.propose(3, append_to(folder, expunged.clone(), Flags::DELETED)).await;
    cluster.propose(4, MailboxCommand::Expunge { account: ACCOUNT, folder, uids: None }).await;
    let kept = vec![b'k'; LARGE_BYTES];
    cluster.propose(5, cluster.append(1, &kept)).await;
    let store = &cluster.node(1).store;
    let hex = expunged.hash.to_hex();
    store.disk().unlink(&format!("bodies/{}/{hex}", &hex[..2])).unwrap();
    let late = patience();
    while store.bodies().contains(&refused.hash).unwrap() || store.bodies().contains(&expunged.hash).unwrap() {
        assert!(Instant::now() < late, "the staged bodies stay");
        tokio::task::yield_now().await;
    }
    cluster.add_learners().await;
    cluster.settle().await;
    assert_eq!(cluster.assert_same(), [(2, kept)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_that_the_log_no_longer_reaches_takes_a_snapshot_with_bodies() {
    let mut cluster = TestCluster::of_three_voters().await;
    cluster.propose(1, create_account()).await;
    cluster.propose(2, cluster.append(1, b"Subject: everybody has it\r\n\r\n")).await;
    cluster.settle().await;
    let has = cluster.replica(3).last_log();
    cluster.kill(3).await;
    let large = vec![b'y'; LARGE_BYTES];
    cluster.propose(3, cluster.append(1, &large)).await;
    for number in 0..40_u16 {
        cluster.propose(10 + number, cluster.append(1, format!("Subject: {number}\r\n\r\n").as_bytes())).await;
    }
    cluster.settle().await;
    assert!(cluster.replica(1).compact().await);
    assert!(cluster.replica(1).status(SHARD).purged <= has, "what the one that is away needs is kept");
    for node in [1, 2] {
        let replica = cluster.replica(node);
        assert!(replica.purge(replica.last_log().unwrap()).await);
    }
    cluster.start(3).await;
    cluster.settle().await;
    assert_eq!(cluster.node(3).requests.count(Service::Snapshot), 1);
    let messages = cluster.assert_same();
    assert_eq!((messages.len(), &messages[1].1), (42, &large));
    cluster.propose(99, cluster.append(1, b"Subject: and it goes on\r\n\r\n")).await;
    cluster.settle().await;
    assert_eq!(cluster.assert_same().len(), 43);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_rows_of_a_snapshot_come_no_faster_than_the_rate() {
    let cluster = TestCluster::three().await;
    cluster.propose(1, create_account()).await;
    let leader = cluster.replica(1);
    assert!(leader.compact().await);
    assert!(leader.purge(leader.last_log().unwrap()).await);
    let rate = &cluster.node(1).context.peer_client.catch_up;
    rate.set(1_000_000);
    assert!(!rate.is_used(), "there are no bodies that could have been asked for");
    let member = Member { node: NodeId(2), address: String::new() };
    leader.add_learner(replica_on(2), member, patience()).await.unwrap();
    cluster.received(2, Service::Snapshot).await;
    let late = patience();
    while !rate.is_used() {
        assert!(Instant::now() < late, "the rate is never asked");
        tokio::task::yield_now().await;
    }
}
