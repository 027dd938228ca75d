//! The rules of lineage and standing, on logs that are written down as text.

use super::lineage::{Fork, Lineage};
use super::standing::{Record, Standing};
use super::testimony::Electorate;
use crate::health::history::Fence;
use crate::raft::types::{LeaderId, LogEntry, LogId, Proposal};
use model::{Command, Entry, NodeId, OperationId};
use openraft::entry::RaftEntry;
use openraft::vote::RaftLeaderId;

const A: NodeId = NodeId(1);
const B: NodeId = NodeId(2);
const C: NodeId = NodeId(3);
const D: NodeId = NodeId(4);

/// A digit is the blank entry of that term, and a letter a proposal.
fn lineage(log: &str) -> Lineage {
    let mut lineage = Lineage::default();
    let mut term = 0;
    for (index, letter) in (0..).zip(log.chars()) {
        term = letter.to_digit(10).map_or(term, u64::from);
        let id = LogId::new(LeaderId::new(term, 9), index);
        let operation = OperationId([letter as u8; 16]);
        let proposal = Proposal::new(Entry { operation, proposed_at: 1, command: Command::Checksum });
        let is_blank = letter.is_ascii_digit();
        lineage.append(&if is_blank { LogEntry::new_blank(id) } else { LogEntry::new_normal(id, proposal) });
    }
    lineage
}

/// One of three voters. Entries after a space are not applied.
fn replica(node: NodeId, log: &str) -> Standing {
    let mut standing = Standing::new(Record { replica: node.0, ..Record::default() }, lineage(&log.replace(' ', "")));
    standing.applied = lineage(log.split(' ').next().unwrap()).last();
    standing.vote = standing.lineage.last().map(|last| last.leader_id);
    standing.electorate = Electorate { voters: vec![[A, B, C].map(|node| (node.0, node)).into()] };
    standing
}

fn consult(asking: &mut Standing, peer: &Standing) -> bool {
    let testimony = peer.testify(NodeId(asking.record.replica), asking.applied_index());
    asking.receive(NodeId(peer.record.replica), testimony)
}

#[test]
fn a_term_that_was_won_twice_is_a_fork() {
    let fork = |one, other| lineage(one).fork(&lineage(other));
    assert_eq!(fork("1ab2c", "1ab"), None);
    assert_eq!(fork("1abc", "1a2x"), Some(Fork { index: 2, is_exact: true, is_hidden: false }));
    assert_eq!(fork("1a2bc", "1a2x3y"), Some(Fork { index: 3, is_exact: true, is_hidden: true }));
    let upgraded = Lineage::ending_with(lineage("1abc").last().unwrap());
    assert_eq!(upgraded.fork(&lineage("1abcd")), None);
    assert_eq!(upgraded.fork(&lineage("1a2x")), Some(Fork { index: 3, is_exact: false, is_hidden: false }));
}

#[test]
fn a_fork_is_found_behind_a_term_that_both_sides_have_left_blank() {
    assert_eq!(lineage("1ab3").fork(&lineage("1a23")), Some(Fork { index: 2, is_exact: true, is_hidden: true }));
    let mut a = replica(A, "1ab3");
    consult(&mut a, &replica(B, "1a23x"));
    assert!(a.conflicts_with(B));
}

#[test]
fn a_later_term_at_an_earlier_index_is_a_fork_where_lineages_do_not_overlap() {
    let mut b = replica(B, "1a2xyz");
    b.lineage = Lineage::ending_with(b.lineage.last().unwrap());
    let a = replica(A, "1ab5");
    consult(&mut b, &a);
    assert!(b.conflicts_with(A) && !b.may_vote_for(A, a.lineage.last()));
    assert_eq!(a.lineage.fork(&b.lineage), Some(Fork { index: 3, is_exact: false, is_hidden: false }));
    assert_eq!(lineage("1a2x").fork(&b.lineage), None);
}

#[test]
fn a_snapshot_brings_the_lineage_of_its_sender() {
    let mut behind = replica(C, "1a b");
    consult(&mut behind, &replica(A, "1a2x3yz"));
    behind.sender = Some(A);
    behind.cover(lineage("1a2x3y").last().unwrap());
    assert_eq!(behind.lineage, lineage("1a2x3y"));
    let mut with_tail = lineage("1abcd");
    with_tail.splice(&Lineage::ending_with(lineage("1a2xy").last().unwrap()));
    assert_eq!(with_tail.fork(&lineage("1a2xyz")), None);
}

#[test]
fn old_data_takes_no_part_until_both_other_voters_have_responded() {
    let mut a = replica(A, "1a2b");
    consult(&mut a, &replica(C, "1a2b"));
    let mut c = replica(C, "1a");
    assert!(consult(&mut c, &a));
    assert_eq!(c.recover(Some(1)), None);
    assert_eq!(c.fence(), Some(Fence::OldData { waits_for: [B].into() }));
    assert!(!c.may_follow(A) && !c.may_lead() && !c.may_vote_for(A, a.lineage.last()));

    consult(&mut c, &replica(B, "1a"));
    c.vote = c.recover(Some(1));
    assert_eq!(c.vote, a.vote);
    assert!(c.may_follow(A) && !c.may_lead() && !c.may_vote_for(A, a.lineage.last()));
    c.lineage = lineage("1a2b");
    c.recover(Some(2));
    assert!(c.lifted().is_none(), "the last entry is not durable");
    c.recover(Some(3));
    assert!(c.fence().is_some() && !c.may_lead(), "a crash would bring the fence back");
    c.lift(&c.lifted().unwrap());
    assert!(!consult(&mut c, &a) && c.may_lead());
}

#[test]
fn of_two_voters_the_one_with_old_data_elects_only_the_complete_log() {
    let mut a = replica(A, "1ab");
    a.electorate.voters[0].remove(&B.0);
    a.record_match(C, C.0, a.applied);
    let mut c = replica(C, "1a");
    consult(&mut c, &a);
    c.recover(Some(1));
    assert!(c.may_vote_for(A, a.lineage.last()) && !c.may_vote_for(A, c.lineage.last()));
}

#[test]
fn a_forgotten_vote_is_old_data_and_a_truncated_entry_is_not() {
    let mut a = replica(A, "1a");
    consult(&mut a, &replica(C, "1a 2b"));
    assert!(!consult(&mut replica(C, "1a 3"), &a));
    assert!(consult(&mut replica(C, "1a"), &a));
}

#[test]
fn only_a_quorum_that_agrees_outvotes_a_replica() {
    let mut a = replica(A, "1abc");
    let mut b = replica(B, "1a2x");
    consult(&mut a, &b);
    assert_eq!((a.outvoted_by(), a.fence(), a.may_follow(B)), (None, Some(Fence::Diverged), false));
    consult(&mut a, &replica(C, "1a3y"));
    assert_eq!(a.outvoted_by(), None);
    consult(&mut a, &replica(C, "1a2"));
    assert_eq!(a.outvoted_by(), Some(B));
    consult(&mut b, &a);
    consult(&mut b, &replica(C, "1a2"));
    assert_eq!((b.outvoted_by(), b.fence(), b.may_lead()), (None, None, true));
}

#[test]
fn a_voter_whose_lineage_does_not_reach_the_fork_counts_for_the_side_that_has_its_entry() {
    let mut a = replica(A, "1abc");
    consult(&mut a, &replica(B, "1a2xyz"));
    for (log, winner) in [("1a", None), ("1abcd", None), ("1a2xy", Some(B))] {
        let mut c = replica(C, log);
        c.lineage = Lineage::ending_with(c.lineage.last().unwrap());
        consult(&mut a, &c);
        assert!(!a.conflicts_with(C));
        assert_eq!(a.outvoted_by(), winner, "{log}");
    }
}

#[test]
fn unapplied_entries_are_overwritten_only_without_evidence_of_a_lost_history() {
    let mut a = replica(A, "1a b");
    consult(&mut a, &replica(B, "1a2x"));
    a.presume_committed(B, false);
    assert!(a.may_follow(B) && a.is_continued_by(B, a.applied) && !a.may_lead());
    a.presume_committed(B, true);
    assert!(!a.may_follow(B));
}

#[test]
fn old_data_from_before_a_fork_decides_between_its_sides() {
    let mut a = replica(A, "1abc");
    a.record_match(C, C.0, a.applied);
    let b = replica(B, "1a2x");
    let mut c = replica(C, "1a");
    consult(&mut c, &a);
    consult(&mut c, &b);
    c.vote = c.recover(Some(1));
    assert!(c.may_vote_for(B, b.lineage.last()) && !c.may_vote_for(A, a.lineage.last()));
}

#[test]
fn of_two_quorums_the_later_voters_prevail() {
    let moved = |node| {
        let electorate = Electorate { voters: vec![[B, C, D].map(|node| (node.0, node)).into()] };
        let mut standing = replica(node, "1abc");
        standing.electorate = electorate;
        standing
    };
    let mut c = moved(C);
    consult(&mut c, &replica(A, "1a2x"));
    consult(&mut c, &replica(B, "1a2x"));
    assert_eq!(c.outvoted_by(), Some(A));
    consult(&mut c, &moved(D));
    assert_eq!(c.outvoted_by(), None);
    let mut a = replica(A, "1a2x");
    for peer in [replica(B, "1a2x"), moved(C), moved(D)] {
        consult(&mut a, &peer);
    }
    assert_eq!(a.outvoted_by(), Some(C));
}

#[test]
fn old_data_waits_for_all_nodes_in_place_of_a_voter_without_a_replica() {
    let mut a = replica(A, "1a");
    a.raise_fence(crate::health::history::IncidentKind::OldData);
    consult(&mut a, &replica(B, "1a"));
    a.nodes = Some([B, C, D].into());
    assert_eq!(a.fence(), Some(Fence::OldData { waits_for: [C].into() }));
    a.without_replica.insert(C);
    a.recover(Some(1));
    assert_eq!(a.fence(), Some(Fence::OldData { waits_for: [D].into() }));
    consult(&mut a, &replica(D, "1a"));
    a.recover(Some(1));
    a.lift(&a.lifted().unwrap());
    assert_eq!(a.fence(), None);
}

#[test]
fn a_fence_that_is_raised_while_the_last_one_is_being_lifted_stays() {
    let mut a = replica(A, "1a");
    a.raise_fence(crate::health::history::IncidentKind::OldData);
    consult(&mut a, &replica(B, "1a"));
    consult(&mut a, &replica(C, "1a"));
    a.recover(Some(1));
    let written = a.lifted().unwrap();
    a.restart(lineage("1a"));
    a.lift(&written);
    assert_eq!((a.fence(), a.lifted()), (Some(Fence::Diverged), None));
}

#[test]
fn a_heartbeat_counts_once_its_sender_has_testified_as_that_leader() {
    let (mut c, a) = (replica(C, "1a"), replica(A, "1a2b"));
    let vote = a.vote.unwrap();
    consult(&mut c, &replica(A, "1a"));
    assert!(!c.heeds(A, vote));
    consult(&mut c, &a);
    assert!(c.heeds(A, vote));
    c.peers.clear();
    assert!(c.heeds(A, vote), "a lost inquiry costs no election");
    c.restart(lineage("1a3x"));
    c.record.fenced = None;
    assert!(!c.heeds(A, vote));
}

#[test]
fn without_any_quorum_the_later_voters_prevail_once_all_nodes_have_responded() {
    let mut c = replica(C, "1abc");
    c.electorate = Electorate { voters: vec![[(2, B), (3, C), (5, D)].into()] };
    let mut b = replica(B, "1a2x");
    b.nodes = Some([C, D].into());
    c.nodes = Some([B].into());
    consult(&mut b, &c);
    consult(&mut c, &b);
    assert_eq!(b.outvoted_by(), None);
    b.without_replica.insert(D);
    assert_eq!((b.outvoted_by(), c.outvoted_by()), (Some(C), None));
}

#[test]
fn a_term_that_was_won_twice_is_not_led_without_its_committed_entries() {
    let mut b = replica(B, "1a2");
    consult(&mut b, &replica(A, "1a2 b"));
    assert!(b.may_lead());
    consult(&mut b, &replica(A, "1a2b"));
    assert!(!b.may_lead());
}
