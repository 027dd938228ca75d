//! The bytes that logs and the nodes of earlier releases have. They never change.

use crate::raft::form::{self, HasForm};
use crate::raft::network::message::{
    AppendRequest, Heartbeat, HeartbeatResponses, ReplicaAddress, SnapshotHeader, SnapshotReply, TransferCall,
    TransferResponse, VoteCall,
};
use crate::raft::types::{LeaderId, LogId, Member, Membership, SnapshotMeta, StoredMembership, Vote, VoteResponse};
use crate::raft::{codec, history::Lineage};
use model::{GroupId, NodeId};
use openraft::raft::{AppendEntriesRequest, AppendError, TransferLeaderError, TransferLeaderRequest, VoteRequest};
use openraft::vote::RaftLeaderId;
use serde::{Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use std::fmt::Debug;

const TO: ReplicaAddress = ReplicaAddress { group: GroupId(4), replica: 5 };

fn vote() -> Vote {
    Vote::new_committed(3, 7)
}

fn at(index: u64) -> LogId {
    LogId::new(LeaderId::new(2, 6), index)
}

fn members() -> StoredMembership {
    let member = |node| Member { node: NodeId(node), address: String::new() };
    let nodes = BTreeMap::from([(6, member(1)), (7, member(2))]);
    StoredMembership::new(Some(at(8)), Membership::new(vec![[6].into(), [6, 7].into()], nodes).unwrap())
}

const MEMBERS: [u8; 17] = [1, 2, 6, 8, 2, 1, 6, 2, 6, 7, 2, 6, 1, 0, 7, 2, 0];

/// Without the first byte, which is the format.
#[track_caller]
fn has_form<T: HasForm + PartialEq + Debug>(value: T, bytes: &[u8]) {
    assert_eq!(form::encode(&value)[1..], *bytes);
    assert_eq!(form::decode::<T>(&form::encode(&value)).unwrap(), value);
}

#[track_caller]
fn is_sent_as<T: Serialize + DeserializeOwned>(value: T, bytes: &[u8]) {
    let decoded: T = codec::decode(&codec::encode(&value)).unwrap();
    assert_eq!(codec::encode(&decoded)[1..], *bytes);
}

#[test]
fn stored_values() {
    has_form(vote(), &[3, 7, 1]);
    has_form(at(9), &[2, 6, 9]);
    has_form(members(), &MEMBERS);
    has_form(StoredMembership::default(), &[0, 0, 0]);
    is_sent_as(Lineage::ending_with(at(9)), &[1, 9, 2, 6, 0, 10]);
}

#[test]
fn votes_and_transfers() {
    let call = |leadership_transfer_from, may_name| {
        let request = VoteRequest { vote: Vote::new(4, 6), last_log_id: Some(at(9)), leadership_transfer_from };
        VoteCall::new(TO, &request, may_name)
    };
    is_sent_as(call(None, true), &[4, 5, 4, 6, 0, 1, 2, 6, 9, 0]);
    is_sent_as(call(Some(vote()), false), &[4, 5, 4, 6, 0, 1, 2, 6, 9, 1]);
    is_sent_as(call(Some(vote()), true), &[4, 5, 4, 6, 0, 1, 2, 6, 9, 2, 3, 7, 1]);
    has_form(VoteResponse::new(vote(), Some(at(9)), false), &[3, 7, 1, 0, 1, 2, 6, 9]);

    let request = TransferLeaderRequest::new(vote(), 6, Some(at(9)));
    is_sent_as(TransferCall { to: TO, request }, &[4, 5, 3, 7, 1, 6, 1, 2, 6, 9]);
    has_form::<TransferResponse>(Ok(()), &[0]);
    let changed = TransferLeaderError::VoteChanged { expected: vote(), actual: Vote::new(4, 6) };
    has_form::<TransferResponse>(Err(changed), &[1, 0, 3, 7, 1, 4, 6, 0]);
    let behind = TransferLeaderError::LogNotFlushed { expected: Some(at(9)), actual: None };
    has_form::<TransferResponse>(Err(behind), &[1, 1, 1, 2, 6, 9, 0]);
}

#[test]
fn appends_and_snapshots() {
    let request = AppendEntriesRequest { vote: vote(), prev_log_id: Some(at(9)), entries: vec![], leader_commit: None };
    assert_eq!(AppendRequest::encode(&request)[1..], [3, 7, 1, 1, 2, 6, 9, 0, 0]);
    is_sent_as(
        Heartbeat { to: TO, vote: vote(), previous: None, commit: Some(at(9)) },
        &[4, 5, 3, 7, 1, 0, 1, 2, 6, 9],
    );

    let (conflict, higher) = (AppendError::Conflict { log_id: at(8), hint: None }, AppendError::HigherVote(vote()));
    let responses: HeartbeatResponses = vec![None, Some(Ok(Some(at(9)))), Some(Err(conflict)), Some(Err(higher))];
    has_form(responses, &[4, 0, 1, 0, 1, 2, 6, 9, 1, 1, 0, 2, 6, 8, 1, 1, 1, 3, 7, 1]);

    let meta = SnapshotMeta { last_log_id: Some(at(9)), last_membership: members() };
    let header = [&[4, 5, 3, 7, 1, 1, 2, 6, 9][..], &MEMBERS, &[0]].concat();
    is_sent_as(SnapshotHeader { to: TO, vote: vote(), meta }, &header);
    is_sent_as(SnapshotReply::Installed(vote()), &[1, 3, 7, 1]);
}
