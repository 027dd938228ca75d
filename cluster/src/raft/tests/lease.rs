//! Tests of the leader's lease: a leader without a quorum acknowledges nothing and reports that, and a voter honours
//! the lease that it has granted also after a restart (I10).

use crate::error::{ProposeError, ReadError};
use crate::limits::ELECTION_TIMEOUT_MAX;
use crate::raft::completion::completed;
use crate::raft::context::{Origin, ReplicaContext, SharedContext};
use crate::raft::form;
use crate::raft::network::message::{ReplicaAddress, VoteCall};
use crate::raft::replica::Replica;
use crate::raft::types::{Member, Proposal, Vote};
use crate::runtime::Instant;
use crate::testing;
use model::directory::DirectoryCommand;
use model::{Command, Entry, GroupId, NodeId, OperationId, Reply};
use openraft::ChangeMembers;
use openraft::raft::VoteRequest;
use std::collections::BTreeSet;
use std::time::Duration;

async fn propose(replica: &Replica, number: u8, patience: Duration) -> Result<Reply, ProposeError> {
    let command =
        DirectoryCommand::SetSetting { name: crate::testing::setting_key("n"), value: Some(number.to_string().into()) };
    let operation = OperationId::new(1, [number; 10]);
    let proposal = Proposal::new(Entry { operation, proposed_at: 1, command: Command::Directory(command) });
    replica.propose(proposal, Instant::now() + patience).await.map(|(reply, _)| reply)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_without_its_quorum_acknowledges_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let store = testing::open_store(directory.path());
    let context = ReplicaContext::open(&store, NodeId(1), GroupId::DIRECTORY, 1, &SharedContext::default()).unwrap();
    let replica = Replica::start(&context, Origin::Founder).await.unwrap();
    let watched = replica.clone();
    let watching = tokio::spawn(async move { watched.ended().await });
    assert_eq!(propose(&replica, 1, Duration::from_secs(60)).await, Ok(Reply::Done));
    assert_eq!(replica.barrier().await, Ok(false));
    let other = Member { node: NodeId(2), address: "elsewhere:7025".into() };
    replica.raft().add_learner(2, other, false).await.unwrap();
    let changing = replica.raft().clone();
    let voters = ChangeMembers::AddVoterIds(BTreeSet::from([2]));
    let change = tokio::spawn(async move { changing.change_membership(voters, false).await.is_ok() });
    // The joint configuration takes effect as soon as it is in the log, and its other voter does not exist.
    while replica.status(GroupId::DIRECTORY).replicas.iter().filter(|replica| replica.voter).count() < 2 {
        tokio::task::yield_now().await;
    }
    let mut number = 1;
    let refused = loop {
        number += 1;
        match propose(&replica, number, Duration::from_millis(100)).await {
            Err(ProposeError::Unknown) => {}
            other => break other,
        }
    };
    assert_eq!(refused, Err(ProposeError::Unavailable), "once its lease has run out it takes no more");
    assert_eq!(replica.barrier().await, Err(ReadError::Unavailable));
    let rows = context.state.read().unwrap();
    let value = model::directory::view::setting(&rows, &crate::testing::setting_key("n")).unwrap();
    assert_eq!(value.as_deref(), Some("1"), "nothing is applied that has no quorum");
    replica.stop().await;
    assert!(!change.await.unwrap());
    assert_eq!(watching.await.unwrap(), "raft stopped");
}

#[tokio::test(flavor = "multi_thread")]
async fn who_last_voted_for_another_votes_for_no_third_until_that_ones_lease_is_over() {
    let directory = tempfile::tempdir().unwrap();
    let store = testing::open_store(directory.path());
    let context = ReplicaContext::open(&store, NodeId(2), GroupId::DIRECTORY, 2, &SharedContext::default()).unwrap();
    let vote = form::encode(&Vote::new_committed(1, 1));
    completed(|done| context.log.save_vote(vote, done)).await.unwrap();
    let started = Instant::now();
    let replica = Replica::start(&context, Origin::Joiner).await.unwrap();
    while !replica.raft().vote(VoteRequest::new(Vote::new(2, 3), None)).await.unwrap().vote_granted {
        crate::runtime::sleep(Duration::from_millis(10)).await;
    }
    assert!(started.elapsed() >= ELECTION_TIMEOUT_MAX);
    replica.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn who_was_left_alone_leads_only_after_its_last_leaders_lease() {
    let directory = tempfile::tempdir().unwrap();
    let store = testing::open_store(directory.path());
    let context = ReplicaContext::open(&store, NodeId(1), GroupId::DIRECTORY, 1, &SharedContext::default()).unwrap();
    Replica::start(&context, Origin::Founder).await.unwrap().stop().await;
    completed(|done| context.log.save_vote(form::encode(&Vote::new_committed(9, 2)), done)).await.unwrap();

    let started = Instant::now();
    let replica = Replica::start(&context, Origin::Known).await.unwrap();
    assert!(replica.leads() && started.elapsed() >= ELECTION_TIMEOUT_MAX);
    replica.stop().await;
}

#[test]
fn a_delayed_transfer_does_not_pass_the_lease_of_a_later_leader() {
    let (former, later) = (Vote::new_committed(1, 1), Vote::new_committed(2, 2));
    let request = VoteRequest { vote: Vote::new(2, 3), last_log_id: None, leadership_transfer_from: Some(former) };
    for may_name in [false, true] {
        let call = VoteCall::new(ReplicaAddress { group: GroupId(1), replica: 4 }, &request, may_name);
        assert_eq!(call.request(former), request);
        assert_ne!(call.request(later).leadership_transfer_from, Some(later));
    }
}
