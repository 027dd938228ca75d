//! The life of a queue message: enqueue, claim, report, done.

use crate::common::{Group, body};
use model::held_body::body_of;
use model::queue::deliver_by::{self, ByMode, DeliverBy};
use model::queue::row::{Content, DsnEnvelope, Lease, Notify, Progress, QueueRecipient, QueueRow};
use model::queue::{Attempt, HELD, NewQueued, QueueCommand, handover, small_body, submitter, view};
use model::{AccountId, BodyHash, Command, GroupId, MessageId, NodeId, OperationId, Refusal, Reply};

const ID: MessageId = OperationId([1; 16]);

fn recipient(address: &str) -> QueueRecipient {
    let progress = Progress::Pending;
    QueueRecipient {
        address: address.into(),
        original: None,
        notify: Notify::default(),
        progress,
        last_text: String::new(),
    }
}

fn queued(id: MessageId, recipients: &[&str]) -> NewQueued {
    let row = QueueRow {
        sender: "ann@example.org".into(),
        dsn: DsnEnvelope::default(),
        content: Content::default(),
        accepted_at: 100,
        expires_at: 10_000,
        next_attempt_at: 100,
        attempts: 0,
        delay_told: false,
        hash: BodyHash([0; 32]),
        size: 0,
        lease: None,
        recipients: recipients.iter().map(|address| recipient(address)).collect(),
    };
    NewQueued { message: id, body: body(1), row }
}

fn queue(shard: &mut Group, command: QueueCommand) -> Reply {
    shard.apply(Command::Queue(command)).reply
}

/// The messages that are due, and when the next one is.
fn due(shard: &Group, now: u64) -> (Vec<MessageId>, Option<u64>) {
    let found = view::due(&shard.rows, (0, OperationId([0; 16])), now, 10).unwrap();
    (found.into_iter().map(|(_, message)| message).collect(), view::next_due(&shard.rows, now).unwrap())
}

fn claim(shard: &mut Group, holder: u64, until: u64) -> Reply {
    queue(shard, QueueCommand::Claim { messages: vec![ID], lease: Lease { holder: NodeId(holder), until } })
}

fn report(shard: &mut Group, holder: u64, attempts: Vec<(u32, Progress)>) -> Reply {
    let attempts =
        attempts.into_iter().map(|(recipient, progress)| Attempt { recipient, progress, text: "x".repeat(5000) });
    let command = QueueCommand::Report {
        message: ID,
        holder: NodeId(holder),
        attempts: attempts.collect(),
        next_attempt_at: 900,
        delay_told: false,
        notices: vec![],
    };
    queue(shard, command)
}

#[test]
fn a_message_is_due_claimed_reported_and_gone() {
    let mut shard = Group::new(GroupId(1));
    assert_eq!(queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &["a@x", "b@y"])])), Reply::Done);
    assert_eq!(due(&shard, 99), (vec![], Some(100)));
    assert_eq!(due(&shard, 100), (vec![ID], None));
    let until = 1_900_000_000_000;
    assert_eq!(claim(&mut shard, 1, until), Reply::Claimed(vec![ID]));
    assert_eq!(claim(&mut shard, 2, until), Reply::Claimed(vec![]));
    assert_eq!(due(&shard, 100), (vec![], Some(until)));
    assert_eq!(report(&mut shard, 2, vec![(0, Progress::Delivered)]), Reply::Refused(Refusal::Cannot));
    assert_eq!(report(&mut shard, 1, vec![(0, Progress::Delivered), (7, Progress::Failed)]), Reply::Done);
    let row = view::message(&shard.rows, ID).unwrap().unwrap();
    assert_eq!((row.attempts, row.next_attempt_at, row.recipients[0].last_text.len()), (1, 900, 1000));
    assert_eq!((&row.recipients[0].progress, &row.recipients[1].progress), (&Progress::Delivered, &Progress::Pending));
    claim(&mut shard, 1, until);
    report(&mut shard, 1, vec![(1, Progress::Failed)]);
    assert_eq!(view::message(&shard.rows, ID).unwrap(), None);
    assert_eq!(due(&shard, u64::MAX), (vec![], None));
}

#[test]
fn a_backlog_knows_what_waits_for_later_and_since_when() {
    let mut shard = Group::new(GroupId(1));
    let backlog = |shard: &Group, now| view::backlog(&shard.rows, now).unwrap();
    assert_eq!(backlog(&shard, 100), view::Backlog::default());
    let mut second = queued(OperationId([2; 16]), &["b@y"]);
    second.row.accepted_at = 150;
    queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &["a@x"]), second]));
    assert_eq!(backlog(&shard, 100), view::Backlog { messages: 2, later: 0, oldest: Some(100) });
    claim(&mut shard, 1, 1_900_000_000_000);
    assert_eq!(backlog(&shard, 100).later, 1, "one is being tried");
    report(&mut shard, 1, vec![(0, Progress::Pending)]);
    assert_eq!((backlog(&shard, 899).later, backlog(&shard, 900).later), (1, 0), "it is to be tried again at 900");
    queue(&mut shard, QueueCommand::Remove { message: ID });
    assert_eq!(backlog(&shard, 900), view::Backlog { messages: 1, later: 0, oldest: Some(150) });
}

#[test]
fn a_note_keeps_results_and_the_claim() {
    let mut shard = Group::new(GroupId(1));
    queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &["a@x", "b@y"])]));
    let until = 1_900_000_000_000;
    claim(&mut shard, 1, until);
    let note = |holder, recipient, progress| QueueCommand::Note {
        message: ID,
        holder: NodeId(holder),
        attempts: vec![Attempt { recipient, progress, text: "250 ok".into() }],
        notices: vec![],
    };
    assert_eq!(queue(&mut shard, note(2, 0, Progress::Delivered)), Reply::Refused(Refusal::Cannot));
    assert_eq!(queue(&mut shard, note(1, 0, Progress::Delivered)), Reply::Done);
    let row = view::message(&shard.rows, ID).unwrap().unwrap();
    assert_eq!((row.attempts, row.next_attempt_at, row.due_at()), (0, 100, until));
    assert_eq!((&row.recipients[0].progress, &row.recipients[1].progress), (&Progress::Delivered, &Progress::Pending));
    assert_eq!(row.recipients[0].last_text, "250 ok");
    assert_eq!(due(&shard, u64::MAX), (vec![ID], None));
    // With the last result the message is done, and a report that comes later finds nothing.
    assert_eq!(queue(&mut shard, note(1, 1, Progress::Failed)), Reply::Done);
    assert_eq!(report(&mut shard, 1, vec![]), Reply::Refused(Refusal::NotFound));
    assert_eq!(due(&shard, u64::MAX), (vec![], None));
}

#[test]
fn a_lease_that_ended_can_be_claimed_by_another() {
    let mut shard = Group::new(GroupId(1));
    queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &["a@x"])]));
    claim(&mut shard, 1, 500);
    assert_eq!(claim(&mut shard, 2, 1_900_000_000_000), Reply::Claimed(vec![ID]));
    assert_eq!(report(&mut shard, 1, vec![(0, Progress::Delivered)]), Reply::Refused(Refusal::Cannot));
}

#[test]
fn an_operator_can_hurry_and_remove() {
    let mut shard = Group::new(GroupId(1));
    queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &["a@x"])]));
    assert_eq!(queue(&mut shard, QueueCommand::Retry { message: ID }), Reply::Done);
    assert_eq!(view::list(&shard.rows, None, 5).unwrap().len(), 1);
    assert_eq!(view::list(&shard.rows, Some(ID), 5).unwrap().len(), 0);
    assert_eq!(queue(&mut shard, QueueCommand::Remove { message: ID }), Reply::Done);
    assert_eq!(queue(&mut shard, QueueCommand::Remove { message: ID }), Reply::Refused(Refusal::NotFound));
    assert!(shard.rows.rows().keys().all(|key| key[0] == b'O'));
}

#[test]
fn what_an_operator_holds_waits_for_another_word() {
    let mut shard = Group::new(GroupId(1));
    queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &["a@x", "b@y"])]));
    let schedule = |shard: &mut Group, at| queue(shard, QueueCommand::Schedule { message: ID, at });
    assert_eq!(schedule(&mut shard, HELD), Reply::Done);
    assert_eq!(due(&shard, HELD - 1), (vec![], Some(HELD)));
    assert_eq!(schedule(&mut shard, 700), Reply::Done);
    assert_eq!(due(&shard, 700), (vec![ID], None));
    claim(&mut shard, 1, 1_900_000_000_000);
    assert_eq!(schedule(&mut shard, HELD), Reply::Refused(Refusal::Cannot), "it is being tried");
}

#[test]
fn a_release_renews_the_lifetime_and_expiry_cannot_undo_it() {
    let mut shard = Group::new(GroupId(1));
    let mut held = queued(ID, &["a@x"]);
    (held.row.next_attempt_at, held.row.recipients[0].last_text) = (HELD, "withheld".into());
    queue(&mut shard, QueueCommand::Enqueue(vec![held.clone()]));
    let release = QueueCommand::Release { message: ID, content: [9; 32], expires_at: 20_000 };
    assert_eq!(queue(&mut shard, release), Reply::Done);
    assert_eq!(queue(&mut shard, QueueCommand::Expire { message: ID }), Reply::Refused(Refusal::Cannot));
    let row = view::message(&shard.rows, ID).unwrap().unwrap();
    let once = Progress::PendingOnce { content: [9; 32], account: None, via: None };
    assert_eq!((row.expires_at, &row.recipients[0].progress), (20_000, &once));
    assert_eq!(row.recipients[0].last_text, "");
    // As an operator or a restore holds it again.
    queue(&mut shard, QueueCommand::Schedule { message: ID, at: HELD });
    assert_eq!(queue(&mut shard, QueueCommand::Expire { message: ID }), Reply::Refused(Refusal::Cannot));

    queue(&mut shard, QueueCommand::Remove { message: ID });
    queue(&mut shard, QueueCommand::Enqueue(vec![held]));
    assert_eq!(queue(&mut shard, QueueCommand::Expire { message: ID }), Reply::Done);
    assert_eq!(view::message(&shard.rows, ID).unwrap(), None);
}

#[test]
fn a_redirected_recipient_keeps_its_aliases_and_still_gets_one_copy() {
    let once = |account| Progress::PendingOnce { content: [9; 32], account, via: None };
    let withheld = Progress::PendingWithheld(vec!["list@x".into()]);
    for (before, after) in [
        (once(Some(AccountId(7))), once(None)),
        (withheld.clone(), withheld),
        (Progress::PendingVia(AccountId(7), "list@x".into()), Progress::PendingThrough("list@x".into())),
    ] {
        let (mut shard, mut new) = (Group::new(GroupId(1)), queued(ID, &["a@x"]));
        new.row.recipients[0].progress = before;
        queue(&mut shard, QueueCommand::Enqueue(vec![new]));
        queue(&mut shard, QueueCommand::Redirect { message: ID, from: "a@x".into(), to: "b@y".into() });
        assert_eq!(view::message(&shard.rows, ID).unwrap().unwrap().recipients[0].progress, after);
    }
}

#[test]
fn a_redirected_recipient_is_known_to_the_sender_by_the_first_address() {
    let mut shard = Group::new(GroupId(1));
    queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &["a@x", "b@y"])]));
    let redirect = |shard: &mut Group, from: &str, to: &str| {
        queue(shard, QueueCommand::Redirect { message: ID, from: from.into(), to: to.into() })
    };
    assert_eq!(redirect(&mut shard, "a@x", "c@z"), Reply::Done);
    assert_eq!(redirect(&mut shard, "c@z", "d@z"), Reply::Done);
    assert_eq!(redirect(&mut shard, "a@x", "c@z"), Reply::Refused(Refusal::NotFound));
    let row = view::message(&shard.rows, ID).unwrap().unwrap();
    let recipients: Vec<_> = row.recipients.iter().map(|to| (to.address.as_str(), to.original.as_deref())).collect();
    assert_eq!(recipients, [("d@z", Some("rfc822;a@x")), ("b@y", None)]);
    assert_eq!(due(&shard, 100), (vec![ID], None));
}

#[test]
fn the_time_of_a_message_is_there_as_long_as_the_message() {
    let by = DeliverBy { at: 700, mode: ByMode::Return, trace: false };
    let last: [fn(&mut Group) -> Reply; 2] = [
        |shard| queue(shard, QueueCommand::Remove { message: ID }),
        |shard| {
            claim(shard, 1, 1_900_000_000_000);
            report(shard, 1, vec![(0, Progress::Delivered)])
        },
    ];
    for end in last {
        let mut shard = Group::new(GroupId(1));
        let none = QueueCommand::EnqueueBy { by, messages: vec![queued(ID, &[])] };
        assert_eq!(queue(&mut shard, none), Reply::Refused(Refusal::Limit));
        assert_eq!(deliver_by::of(&shard.rows, ID).unwrap(), None);
        queue(&mut shard, QueueCommand::EnqueueBy { by, messages: vec![queued(ID, &["a@x"])] });
        assert_eq!((deliver_by::of(&shard.rows, ID).unwrap(), due(&shard, 100).0), (Some(by), vec![ID]));
        assert_eq!(end(&mut shard), Reply::Done);
        assert_eq!(deliver_by::of(&shard.rows, ID).unwrap(), None);
    }
}

#[test]
fn a_small_body_is_a_row_as_long_as_its_message_is_and_no_file() {
    let mut shard = Group::new(GroupId(1));
    let small = QueueCommand::EnqueueSmall(vec![queued(ID, &["a@x", "b@y"])]);
    assert!(small.bodies().is_empty());
    assert_eq!(queue(&mut shard, small), Reply::Done);
    claim(&mut shard, 1, 1_900_000_000_000);
    report(&mut shard, 1, vec![(0, Progress::Delivered)]);
    assert_eq!(small_body::of(&shard.rows, ID).unwrap(), Some(vec![1; 3]));
    assert_eq!(body_of(&shard.rows, ID).unwrap(), None);
    claim(&mut shard, 1, 1_900_000_000_000);
    report(&mut shard, 1, vec![(1, Progress::Delivered)]);
    assert_eq!(small_body::of(&shard.rows, ID).unwrap(), None);
}

#[test]
fn a_small_body_can_be_salvaged_from_its_entry() {
    let small = Command::Queue(QueueCommand::EnqueueSmall(vec![queued(ID, &["a@x", "b@y"])]));
    assert_eq!(small.all_bodies().len(), 1);
    assert_eq!(model::salvage::recipients(&Group::new(GroupId(1)).rows, &small).unwrap(), ["a@x", "b@y"]);
}

#[test]
fn the_submitter_is_a_row_as_long_as_its_message_is() {
    for small in [false, true] {
        let (mut shard, account) = (Group::new(GroupId(1)), AccountId(7));
        let command = QueueCommand::EnqueueFrom { account, small, messages: vec![queued(ID, &["a@x"])] };
        assert_eq!(command.bodies().is_empty(), small);
        assert_eq!(queue(&mut shard, command), Reply::Done);
        assert_eq!(submitter::of(&shard.rows, ID).unwrap(), Some(account));
        assert_eq!(small_body::of(&shard.rows, ID).unwrap().is_some(), small);
        queue(&mut shard, QueueCommand::Remove { message: ID });
        assert_eq!(submitter::of(&shard.rows, ID).unwrap(), None);
    }
}

#[test]
fn a_body_that_is_large_or_not_in_the_entry_cannot_be_a_row() {
    for inline in [None, Some(vec![0; model::limits::SMALL_BODY_BYTES_MAX + 1].into())] {
        let (mut shard, mut other) = (Group::new(GroupId(1)), queued(OperationId([2; 16]), &["a@x"]));
        other.body.inline = inline;
        let both = QueueCommand::EnqueueSmall(vec![queued(ID, &["a@x"]), other]);
        assert_eq!(queue(&mut shard, both), Reply::Refused(Refusal::Limit));
        assert_eq!((small_body::of(&shard.rows, ID).unwrap(), view::message(&shard.rows, ID).unwrap()), (None, None));
    }
}

#[test]
fn waiting_copies_know_all_rows_of_their_message_until_the_last_one_is_done() {
    let mut shard = Group::new(GroupId(1));
    let id = |at: usize, byte: u8| {
        let mut id = ID;
        id.0[at] = byte;
        id
    };
    let addresses = Vec::from_iter((0..39_000).map(|number| format!("m{number}@x")));
    let outside = addresses.chunks(1_000).zip(10..).map(|(some, number)| {
        let some = Vec::from_iter(some.iter().map(String::as_str));
        queued(id(15, number), &some)
    });
    let mut new = vec![queued(ID, &["a@y", "b@y", "c@y", "d@y"]), queued(id(15, 2), &["e@y"])];
    let waiting = new.iter_mut().flat_map(|new| &mut new.row.recipients);
    waiting.for_each(|to| to.progress = Progress::PendingHandover(None));
    new[0].row.recipients[3].progress = Progress::PendingFor(AccountId(7));
    new.extend(outside.chain([queued(id(14, 2), &["another-message@x"])]));
    assert_eq!(queue(&mut shard, QueueCommand::Enqueue(new)), Reply::Done);

    let expected = handover::Others { accounts: vec![(AccountId(7), "d@y".into())], addresses, record: None };
    let row = |shard: &Group, id| view::message(&shard.rows, id).unwrap().unwrap();
    claim(&mut shard, 1, 1_900_000_000_000);
    report(&mut shard, 1, vec![(0, Progress::Delivered), (1, Progress::Pending), (3, Progress::Delivered)]);
    let redirect = QueueCommand::Redirect { message: ID, from: "b@y".into(), to: "b@z".into() };
    assert_eq!(queue(&mut shard, redirect), Reply::Done);
    // As a salvage queues it again.
    let alone = NewQueued { message: ID, body: body(1), row: row(&shard, ID) };
    assert_eq!(queue(&mut shard, QueueCommand::Enqueue(vec![alone])), Reply::Done);
    assert!([ID, id(15, 2)].iter().all(|id| handover::others(&row(&shard, *id)) == Some(&expected)));
}

#[test]
fn every_waiting_copy_learns_who_was_served_by_the_entry_that_serves_them() {
    let (mut shard, mut sibling, ann) = (Group::new(GroupId(1)), ID, AccountId(7));
    sibling.0[15] = 2;
    let mut messages = vec![queued(ID, &["a@y", "early@x"]), queued(sibling, &["b@y"])];
    messages.iter_mut().for_each(|new| new.row.recipients[0].progress = Progress::PendingHandover(None));
    queue(&mut shard, QueueCommand::EnqueueFrom { account: ann, small: false, messages });
    let later = OperationId([3; 16]);
    let hand_over = |message, known, address: &str| {
        let mut new = queued(later, &["ann@y", address]);
        new.row.recipients[0].progress = Progress::PendingFor(ann);
        QueueCommand::HandOver { message, known, messages: vec![new] }
    };
    let long = "x".repeat(model::limits::HANDOVER_ROW_BYTES_MAX);
    assert_eq!(queue(&mut shard, hand_over(ID, 1, long.as_str())), Reply::Refused(Refusal::Limit));
    assert_eq!(view::message(&shard.rows, later).unwrap(), None);
    assert_eq!(queue(&mut shard, hand_over(ID, 1, "late@x")), Reply::Done);
    assert_eq!(queue(&mut shard, hand_over(sibling, 1, "late@x")), Reply::Refused(Refusal::Stale));
    assert_eq!(submitter::of(&shard.rows, later).unwrap(), Some(ann));
    assert_eq!(due(&shard, 100).0, [ID, sibling, later]);

    queue(&mut shard, QueueCommand::Remove { message: ID });
    assert_eq!(queue(&mut shard, hand_over(ID, 3, "other@x")), Reply::Refused(Refusal::NotFound));
    let (accounts, addresses) = (vec![(ann, "ann@y".into())], vec!["early@x".into(), "late@x".into()]);
    let row = view::message(&shard.rows, sibling).unwrap().unwrap();
    assert_eq!(handover::others(&row), Some(&handover::Others { accounts, addresses, record: None }));
}

#[test]
fn nobody_to_send_to_is_refused() {
    let mut shard = Group::new(GroupId(1));
    assert_eq!(queue(&mut shard, QueueCommand::Enqueue(vec![queued(ID, &[])])), Reply::Refused(Refusal::Limit));
}
