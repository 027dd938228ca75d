//! Two histories of one queue: a row returns unless the winner has had it.

use crate::common::{ANN, Group, LOG_START_MS, body, queued, to};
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
fn scheduled_mail_does_not_return_once_the_winner_has_destroyed_its_submission() {
    let submit = |shard: &mut Group, number: u8, action, effect| {
        let changes = vec![SubmissionChange { object: ObjectChange { id: vec![number], action }, effect }];
        shard.mailbox(MailboxCommand::Submissions {
            account: ANN,
            changes: SubmissionChanges { if_in_state: None, changes },
        });
    };
    let schedule = |shard: &mut Group, number: u8| {
        let rows = vec![NewQueued { message: id(number), ..queued(1, u64::MAX) }];
        submit(shard, number, ObjectAction::Create(id(number).to_hex().into()), Effect::SendFrom(rows));
    };
    let mut loser = Group::shard();
    schedule(&mut loser, 0);
    let mut winner = fork(&mut loser);
    schedule(&mut loser, 1);
    remove(&mut winner, 0);
    submit(&mut winner, 0, ObjectAction::Destroy, Effect::Nothing);
    assert_eq!(returning(&loser, &winner), [id(1)]);
}
