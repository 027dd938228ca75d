//! Two histories of one queue: a row returns unless the winner has had it.

use super::lost;
use crate::common::{ANN, Group, LOG_START_MS, body, queued, to};
use model::limits::OPERATION_MEMORY_MS;
use model::mailbox::MailboxCommand;
use model::mailbox::object::{ObjectAction, ObjectChange};
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::queue::row::Lease;
use model::queue::{NewQueued, QueueCommand};
use model::salvage::{Comparison, Lost, spare_operation, split_mark};
use model::{Command, Entry, MessageId, NodeId, OperationId};

/// The id of a row of one message.
fn id(number: u8) -> MessageId {
    let mut id = OperationId::new(LOG_START_MS, [0xee; 10]);
    id.0[15] ^= number;
    id
}

fn enqueue(numbers: &[u8]) -> Command {
    let rows = numbers.iter().map(|number| NewQueued { message: id(*number), ..queued(1, 5) });
    Command::Queue(QueueCommand::Enqueue(rows.collect()))
}

fn apply_as(shard: &mut Group, operation: OperationId, command: Command) {
    let entry = shard.entry(command);
    shard.apply_entry(&Entry { operation, ..entry });
}

fn remove(shard: &mut Group, number: u8) {
    shard.apply(Command::Queue(QueueCommand::Remove { message: id(number) }));
}

/// Returns the winner, and gives the loser an operation of its own.
fn fork(loser: &mut Group) -> Group {
    let mut winner = loser.clone();
    winner.index += 100;
    loser.apply(enqueue(&[]));
    winner
}

fn returning(loser: &Group, winner: &Group) -> Vec<MessageId> {
    let mut all = Vec::new();
    let mut sink = |lost: Lost| {
        if let Lost::Queued { message, .. } = lost {
            all.push(message.message);
        }
        Ok(())
    };
    Comparison { group: loser.group, loser: &loser.rows, winner: &winner.rows, fork: None }.lost(&mut sink).unwrap();
    all
}

/// The rows that return, and whether on hold.
fn doubts(loser: &Group, winner: &Group) -> Vec<(MessageId, bool)> {
    let mut all = Vec::new();
    let mut sink = |lost: Lost| {
        if let Lost::Queued { message, is_doubtful, .. } = lost {
            all.push((message.message, is_doubtful));
        }
        Ok(())
    };
    Comparison { group: loser.group, loser: &loser.rows, winner: &winner.rows, fork: Some(3) }.lost(&mut sink).unwrap();
    all
}

#[test]
fn a_row_that_may_have_been_removed_without_a_tombstone_returns_on_hold() {
    let mut loser = Group::shard();
    loser.apply(enqueue(&[0]));
    let mut winner = fork(&mut loser);
    remove(&mut winner, 0);
    // After the fork: under its own id, and under another.
    let [own, later] = [0, 20].map(|ms| OperationId::new(LOG_START_MS + ms, [0xef; 10]));
    let queue = |message| Command::Queue(QueueCommand::Enqueue(vec![NewQueued { message, ..queued(1, 5) }]));
    apply_as(&mut loser, own, queue(own));
    loser.apply(queue(later));
    assert_eq!(doubts(&loser, &winner), [(id(0), true), (own, false), (later, false)]);
}

#[test]
fn a_report_that_was_queued_under_an_older_operation_returns_on_hold() {
    let mut loser = Group::shard();
    let mut report = NewQueued { message: id(0), ..queued(1, 5) };
    report.row.sender.clear();
    report.row.accepted_at += 5;
    let attempt = OperationId::new(LOG_START_MS - 600_000, [1; 10]);
    apply_as(&mut loser, attempt, Command::Queue(QueueCommand::Enqueue(vec![report])));
    let mut winner = fork(&mut loser);
    remove(&mut winner, 0);
    assert_eq!(doubts(&loser, &winner), [(id(0), true)]);
}

#[test]
fn a_row_returns_on_hold_once_the_winner_has_forgotten_its_time() {
    let mut loser = Group::shard();
    apply_as(&mut loser, id(0), enqueue(&[0]));
    let mut winner = fork(&mut loser);
    winner.apply(Command::Queue(QueueCommand::Discard { message: id(0) }));
    assert!(doubts(&loser, &winner).is_empty());
    let proposed_at = LOG_START_MS + OPERATION_MEMORY_MS + 60_000;
    let operation = OperationId::new(proposed_at, [0; 10]);
    winner.apply_entry(&Entry { operation, proposed_at, command: enqueue(&[]) });
    assert_eq!(doubts(&loser, &winner), [(id(0), true)]);
}

#[test]
fn no_row_of_a_message_returns_once_the_winner_has_finished_it() {
    let mut loser = Group::shard();
    apply_as(&mut loser, id(0), enqueue(&[0, 1, 2]));
    let mut winner = fork(&mut loser);
    (0..3).for_each(|number| remove(&mut winner, number));
    assert!(returning(&loser, &winner).is_empty());
}

#[test]
fn a_row_that_was_queued_under_another_id_returns_unless_the_winner_has_tried_it() {
    let mut loser = Group::shard();
    loser.apply(enqueue(&[0]));
    let mut winner = fork(&mut loser);
    loser.apply(enqueue(&[1]));
    let lease = Lease { holder: NodeId(1), until: u64::MAX };
    winner.apply(Command::Queue(QueueCommand::Claim { messages: vec![id(0), id(1)], lease }));
    remove(&mut winner, 0);
    assert_eq!(returning(&loser, &winner), [id(1)]);
}

#[test]
fn an_untried_row_that_was_queued_under_another_id_stays_removed() {
    let mut loser = Group::shard();
    loser.apply(enqueue(&[0]));
    let mut winner = fork(&mut loser);
    loser.apply(enqueue(&[1]));
    for message in [id(0), id(1)] {
        winner.apply(Command::Queue(QueueCommand::Discard { message }));
    }
    assert_eq!(returning(&loser, &winner), [id(1)]);
}

#[test]
fn a_row_returns_although_another_of_its_message_has_returned_before() {
    let mut loser = Group::shard();
    let mut winner = fork(&mut loser);
    apply_as(&mut loser, id(0), enqueue(&[0, 1]));
    apply_as(&mut winner, split_mark(id(0)), enqueue(&[]));
    apply_as(&mut winner, id(0), enqueue(&[0]));
    remove(&mut winner, 0);
    assert_eq!(returning(&loser, &winner), [id(1)]);
}

#[test]
fn the_rest_of_a_direct_delivery_returns_once() {
    let mut loser = Group::shard();
    let deliver = MailboxCommand::Deliver { message: id(0), body: body(1), recipients: vec![to(ANN)] };
    apply_as(&mut loser, id(0), Command::Mailbox(deliver));
    let mut winner = fork(&mut loser);
    loser.apply(enqueue(&[0]));
    assert_eq!(returning(&loser, &winner), [id(0)]);
    apply_as(&mut winner, spare_operation(id(0)), enqueue(&[0]));
    remove(&mut winner, 0);
    assert!(returning(&loser, &winner).is_empty());
}

#[test]
fn a_row_returns_if_it_was_queued_again_after_its_removal() {
    let mut loser = Group::shard();
    loser.apply(enqueue(&[0]));
    loser.apply(Command::Queue(QueueCommand::Discard { message: id(0) }));
    let winner = fork(&mut loser);
    loser.apply(enqueue(&[0]));
    assert_eq!(returning(&loser, &winner), [id(0)]);
}

fn submit(shard: &mut Group, format: u32, number: u8, action: ObjectAction, effect: Effect) {
    let changes = vec![SubmissionChange { object: ObjectChange { id: vec![number], action }, effect }];
    let changes = SubmissionChanges { if_in_state: None, changes };
    shard.mailbox_at(format, MailboxCommand::Submissions { account: ANN, changes });
}

/// Both have scheduled the row 0, and only the loser the row 1.
fn loser_and_winner(format: u32) -> (Group, Group) {
    let schedule = |shard: &mut Group, number: u8| {
        let rows = vec![NewQueued { message: id(number), ..queued(1, u64::MAX) }];
        submit(shard, format, number, ObjectAction::Create(id(number).to_hex().into()), Effect::SendFrom(rows));
    };
    let mut loser = Group::shard();
    schedule(&mut loser, 0);
    let winner = fork(&mut loser);
    schedule(&mut loser, 1);
    (loser, winner)
}

#[test]
fn scheduled_mail_does_not_return_once_the_winner_has_destroyed_its_submission() {
    let (loser, mut winner) = loser_and_winner(18);
    remove(&mut winner, 0);
    submit(&mut winner, 18, 0, ObjectAction::Destroy, Effect::Nothing);
    assert_eq!(returning(&loser, &winner), [id(1)]);
}

#[test]
fn scheduled_mail_does_not_return_once_the_winner_has_cancelled_it() {
    for format in [18, 19] {
        let (loser, mut winner) = loser_and_winner(format);
        submit(&mut winner, format, 0, ObjectAction::Destroy, Effect::Cancel(vec![id(0)]));
        assert_eq!(returning(&loser, &winner), [id(1)]);
        let has_tombstone = winner.rows.rows().keys().any(|key| key[0] == b'O' && key[17..] == id(0).0);
        assert_eq!(has_tombstone, format == 19);
    }
}

#[test]
fn queued_mail_is_lost_unless_the_winner_has_had_it() {
    let enqueue = |shard: &mut Group, n| {
        let entry = shard.entry(Command::Queue(QueueCommand::Enqueue(vec![queued(n, 5)])));
        shard.apply_entry(&Entry { operation: OperationId([n; 16]), ..entry });
    };
    let mut loser = Group::shard();
    enqueue(&mut loser, 2);
    enqueue(&mut loser, 3);
    let (mut winner, at) = super::fork(&loser);
    enqueue(&mut loser, 4);
    winner.apply(Command::Queue(QueueCommand::Remove { message: OperationId([2; 16]) }));
    let found = Vec::from_iter(lost(&loser, &winner, at).iter().filter_map(|lost| Some(lost.body()?.hash)));
    assert_eq!(found, [body(4).hash]);
}
