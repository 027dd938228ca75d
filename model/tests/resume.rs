//! The right to acknowledge a message passes from one abandoned attempt to exactly one other.

use crate::common::Group;
use model::limits::{OPERATION_MEMORY_MS, RESUMABLE_FOR_MS};
use model::resume::Resume;
use model::{Command, Entry, GroupId, OperationId, Refusal, Reply, key};

fn id(number: u8) -> OperationId {
    OperationId::new(0, [number; 10])
}

fn resume(shard: &mut Group, abandoned: &[u8], attempt: u8, proposed_at: u64) -> Reply {
    let abandoned = abandoned.iter().copied().map(id).collect();
    let command = Command::Resume(Resume { message: id(1), abandoned, attempt: id(attempt) });
    shard.apply_entry(&Entry { operation: OperationId::new(proposed_at, [attempt; 10]), proposed_at, command }).reply
}

#[test]
fn only_one_retry_follows_an_abandoned_attempt() {
    let mut shard = Group::new(GroupId(1));
    assert_eq!(resume(&mut shard, &[1], 2, 10), Reply::Done);
    assert_eq!(resume(&mut shard, &[1], 2, 10), Reply::Done, "the same operation");
    assert_eq!(resume(&mut shard, &[1], 3, 11), Reply::Refused(Refusal::Used));
    assert_eq!(resume(&mut shard, &[1, 3], 4, 12), Reply::Refused(Refusal::Used), "3 never had the right");
    assert_eq!(resume(&mut shard, &[2], 5, 13), Reply::Done);
    let row = [&b"O"[..], &id(1).0, b"r"].concat();
    assert_eq!(shard.rows.rows()[&row], [&[1][..], &id(5).0].concat(), "the row of format 19");
}

#[test]
fn an_old_message_is_not_resumed_and_its_row_is_forgotten() {
    let mut shard = Group::new(GroupId(1));
    assert_eq!(resume(&mut shard, &[1], 2, RESUMABLE_FOR_MS), Reply::Done);
    assert_eq!(resume(&mut shard, &[2], 3, RESUMABLE_FOR_MS + 1), Reply::Refused(Refusal::Expired));
    for now in (RESUMABLE_FOR_MS..2 * OPERATION_MEMORY_MS).step_by(600_000) {
        resume(&mut shard, &[], 8, now);
    }
    assert!(!shard.rows.rows().contains_key(&key::resumed(id(1))));
}

#[test]
fn an_entry_under_a_doubted_clock_forgets_no_operation() {
    let mut shard = Group::new(GroupId(1));
    resume(&mut shard, &[1], 2, 10);
    let command = Command::Queue(model::queue::QueueCommand::Retry { message: id(9) });
    let ahead = |n| Entry { operation: id(n), proposed_at: 2 * OPERATION_MEMORY_MS, command: command.clone() };
    let first = [&b"O"[..], &OperationId::new(10, [2; 10]).0].concat();
    assert_eq!(shard.apply_entry(&ahead(8).with_clock_in_doubt()).reply, Reply::Refused(Refusal::NotFound));
    assert!(shard.rows.rows().contains_key(&first));
    shard.apply_entry(&ahead(16));
    assert!(!shard.rows.rows().contains_key(&first));
}
