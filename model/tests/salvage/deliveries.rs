//! A delivery that both histories or a queue may have stored is kept once.

use super::{bodies, deliver, expunge, fork, lost, put_back, put_back_one};
use crate::common::{ANN, Group, LOG_START_MS, body, to};
use model::mailbox::salvage::Salvaged;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{FiledCopy, FilingRecipient, MailboxCommand, StoreMode};
use model::salvage::Lost;
use model::{BodyRef, Command, Flags, OperationId, Txn, UidSet, codec};

#[test]
fn a_message_is_refused_until_the_winners_copy_is_examined() {
    let mut loser = Group::shard();
    let (mut winner, at) = fork(&loser);
    deliver_as(&mut loser, body(1), &[]);
    let found = lost(&loser, &winner, at);
    deliver_as(&mut winner, body(2), &[]);
    for found in found {
        if let Lost::Mailbox(owner, item) = found {
            winner.mailbox(MailboxCommand::Salvage { account: owner.id, item: item.into() });
        }
    }
    assert_eq!(all_bodies(&winner), [2]);
}

#[test]
fn a_record_whose_place_is_gone_comes_first_and_its_message_is_examined() {
    let mut loser = Group::shard();
    let (winner, at) = fork(&loser);
    deliver_as(&mut loser, body(1), &[]);
    // As after the removal of the folder in which it was stored.
    loser.rows.put(&model::key::delivered(delivery(), ANN), &codec::encode(&(999_u64, 1_u32)));
    let found = lost(&loser, &winner, at);
    for point in 0..=found.len() {
        let mut winner = winner.clone();
        found[..point].iter().for_each(|found| put_back_one(&mut winner, found));
        deliver_as(&mut winner, body(2), &[]);
        found[point..].iter().for_each(|found| put_back_one(&mut winner, found));
        assert_eq!(all_bodies(&winner).len(), 1, "before item {point}");
    }
}

#[test]
fn a_message_whose_record_is_untraced_names_it_as_unexamined() {
    let mut loser = Group::shard();
    let (winner, at) = fork(&loser);
    deliver_as(&mut loser, body(1), &[]);
    loser.rows.put(&model::key::delivered(delivery(), ANN), &codec::encode(&(999_u64, 1_u32)));
    // By that it waits with the record for a damaged message.
    let named = lost(&loser, &winner, at).into_iter().find_map(|lost| match lost {
        Lost::Mailbox(_, Salvaged::Message { deliveries, unexamined, .. }) => Some((deliveries, unexamined)),
        _ => None,
    });
    assert_eq!(named, Some((Vec::new(), vec![delivery()])));
}

#[test]
fn a_twin_is_found_among_any_number_of_records_whose_place_is_gone() {
    let mut loser = Group::shard();
    let (mut winner, at) = fork(&loser);
    deliver_as(&mut loser, body(1), &[]);
    deliver_as(&mut winner, body(2), &[]);
    let others = (0..300).map(|number: u16| {
        let mut random = [0; 10];
        random[8..].copy_from_slice(&number.to_be_bytes());
        OperationId::new(LOG_START_MS, random)
    });
    for id in others.chain([delivery()]) {
        loser.rows.put(&model::key::delivered(id, ANN), &codec::encode(&(999_u64, 1_u32)));
    }
    put_back(&loser, &mut winner, at);
    assert_eq!(all_bodies(&winner), [2]);
}

#[test]
fn the_twin_of_a_second_email_is_found_whichever_record_names_it() {
    for formats in [[18, 18], [18, 19], [19, 18], [19, 19]] {
        let mut loser = Group::shard();
        let (mut winner, at) = fork(&loser);
        for (shard, n, format) in [(&mut loser, 1, formats[0]), (&mut winner, 2, formats[1])] {
            let copy = |body| FiledCopy { folder: None, body, flags: Flags::NONE, keywords: Vec::new() };
            let recipients = vec![FilingRecipient { account: ANN, copies: vec![copy(0), copy(1)] }];
            let file = MailboxCommand::File { message: delivery(), bodies: vec![body(9), body(n)], recipients };
            shard.apply(Command::mailbox(format, Vec::new(), file));
        }
        put_back(&loser, &mut winner, at);
        assert_eq!(all_bodies(&winner), [9, 2], "{formats:?}");
    }
}

#[test]
fn every_email_of_a_delivery_carries_its_record_although_the_first_is_gone() {
    let mut loser = Group::shard();
    let (winner, at) = fork(&loser);
    let copy = |body| FiledCopy { folder: None, body, flags: Flags::NONE, keywords: Vec::new() };
    let recipients = vec![FilingRecipient { account: ANN, copies: vec![copy(0), copy(1)] }];
    let file = MailboxCommand::File { message: delivery(), bodies: vec![body(9), body(1)], recipients };
    loser.apply(Command::mailbox(model::FORMAT, Vec::new(), file));
    // Without undelete, nothing but its place is left of the first.
    let (folder, uids) = (loser.folder("INBOX"), UidSet::range(1, 1));
    let (mode, flags, keywords) = (StoreMode::Add, Flags::DELETED, Vec::new());
    loser.mailbox(MailboxCommand::Store { account: ANN, folder, uids, mode, flags, keywords, unchanged_since: None });
    loser.apply(Command::mailbox(
        model::FORMAT,
        Vec::new(),
        MailboxCommand::Expunge { account: ANN, folder, uids: None },
    ));
    let found = lost(&loser, &winner, at);
    for point in 0..=found.len() {
        let mut winner = winner.clone();
        found[..point].iter().for_each(|found| put_back_one(&mut winner, found));
        deliver_as(&mut winner, body(2), &[]);
        found[point..].iter().for_each(|found| put_back_one(&mut winner, found));
        assert_eq!(all_bodies(&winner).len(), 1, "before item {point}");
    }
}

#[test]
fn a_record_without_emails_leads_to_the_twin_by_its_place() {
    let mut loser = Group::shard();
    let (mut winner, at) = fork(&loser);
    for (shard, n) in [(&mut loser, 1), (&mut winner, 2)] {
        let command = MailboxCommand::Deliver { message: delivery(), body: body(n), recipients: vec![to(ANN)] };
        shard.apply(Command::mailbox(18, Vec::new(), command));
        archive(shard, true);
    }
    put_back(&loser, &mut winner, at);
    assert_eq!(all_bodies(&winner), [2]);
}

/// Copies or moves the first message of INBOX.
fn archive(shard: &mut Group, remove: bool) {
    let [source, destination] = ["INBOX", "Archive"].map(|name| shard.folder(name));
    shard.mailbox(MailboxCommand::Copy { account: ANN, source, destination, uids: UidSet::range(1, 1), remove });
}

fn all_bodies(shard: &Group) -> Vec<u8> {
    [bodies(shard, "Archive"), bodies(shard, "INBOX")].concat()
}

#[test]
fn a_queue_that_delivers_at_any_point_of_a_salvage_adds_no_copy() {
    for (bytes, is_moved) in [(1, false), (1, true), (2, false), (2, true)] {
        let mut loser = Group::shard();
        let (winner, at) = fork(&loser);
        deliver_as(&mut loser, body(1), &[7]);
        if is_moved {
            archive(&mut loser, true);
        }
        let found = lost(&loser, &winner, at);
        for point in 0..=found.len() {
            let mut winner = winner.clone();
            found[..point].iter().for_each(|found| put_back_one(&mut winner, found));
            deliver_as(&mut winner, body(bytes), &[7]);
            found[point..].iter().chain(&found).for_each(|found| put_back_one(&mut winner, found));
            assert_eq!(all_bodies(&winner).len(), 1, "body {bytes}, moved: {is_moved}, before item {point}");
        }
    }
}

#[test]
fn a_queue_still_delivers_a_message_that_could_not_return() {
    for is_moved in [false, true] {
        let mut loser = Group::shard();
        let (mut winner, at) = fork(&loser);
        deliver_as(&mut loser, body(1), &[7]);
        if is_moved {
            archive(&mut loser, true);
        }
        let found = lost(&loser, &winner, at);
        found.iter().filter(|found| found.body().is_none()).for_each(|found| put_back_one(&mut winner, found));
        deliver_as(&mut winner, body(1), &[7]);
        assert_eq!(all_bodies(&winner), [1], "moved: {is_moved}");
    }
}

#[test]
fn every_copy_of_a_delivery_returns_once_wherever_the_salvage_is_interrupted() {
    let histories: [fn(&mut Group); 3] = [
        |_| {},
        |discarded| {
            let recipients = vec![FilingRecipient { account: ANN, copies: Vec::new() }];
            discarded.mailbox(MailboxCommand::File { message: delivery(), bodies: Vec::new(), recipients });
        },
        |gone| {
            deliver_as(gone, body(2), &[7]);
            expunge(gone, 1);
        },
    ];
    for (case, history) in histories.into_iter().enumerate() {
        let mut loser = Group::shard();
        let (mut winner, at) = fork(&loser);
        deliver_as(&mut loser, body(1), &[7]);
        archive(&mut loser, false);
        let found = lost(&loser, &winner, at);
        history(&mut winner);
        for point in 0..=found.len() {
            let mut winner = winner.clone();
            found[..point].iter().chain(&found).for_each(|found| put_back_one(&mut winner, found));
            assert_eq!(all_bodies(&winner), [1, 1], "case {case}, before item {point}");
        }
    }
}

/// Recent, so that no entry forgets its record.
fn delivery() -> OperationId {
    OperationId::new(LOG_START_MS, [0xee; 10])
}

/// [`delivery`] with these bytes and the hashes of these message ids.
fn deliver_as(shard: &mut Group, body: BodyRef, ids: &[u64]) {
    let command = MailboxCommand::Deliver { message: delivery(), body, recipients: vec![to(ANN)] };
    shard.apply(Command::mailbox(model::FORMAT, vec![ThreadKeys::new(0, ids.iter().copied())], command));
}

#[test]
fn a_delivery_that_both_sides_stored_with_other_bytes_stays_single_wherever_they_moved_it() {
    for case in 0..8 {
        let mut loser = Group::shard();
        let (mut winner, at) = fork(&loser);
        for (shard, n, is_moved) in [(&mut loser, 1, case & 1 != 0), (&mut winner, 2, case & 2 != 0)] {
            deliver_as(shard, body(n), &[7]);
            if is_moved {
                archive(shard, true);
            }
        }
        deliver(&mut loser, 3);
        (0..2).for_each(|_| put_back(&loser, &mut winner, at.filter(|_| case & 4 != 0)));
        assert_eq!(all_bodies(&winner), [2, 3], "case {case}");
    }
}

#[test]
fn a_delivery_returns_unless_the_winner_surely_has_its_message() {
    let histories: [fn(&mut Group); 4] = [
        |discarded| {
            let recipients = vec![FilingRecipient { account: ANN, copies: Vec::new() }];
            discarded.mailbox(MailboxCommand::File { message: delivery(), bodies: Vec::new(), recipients });
        },
        |carried_over| {
            let item = Salvaged::Delivery(delivery());
            carried_over.mailbox(MailboxCommand::Salvage { account: ANN, item: item.into() });
        },
        |gone| {
            deliver_as(gone, body(2), &[7]);
            expunge(gone, 1);
        },
        |rewritten| deliver_as(rewritten, body(4), &[7]),
    ];
    for (case, history) in histories.into_iter().enumerate() {
        let mut loser = Group::shard();
        let (mut winner, at) = fork(&loser);
        deliver_as(&mut loser, body(1), &[7]);
        history(&mut winner);
        put_back(&loser, &mut winner, at);
        assert!(bodies(&winner, "INBOX").contains(&1), "case {case}");
    }
}
