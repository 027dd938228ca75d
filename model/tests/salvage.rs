//! Two histories of one shard: what only the loser has, and putting it back.

use crate::common::{ANN, Group, LOG_START_MS, body, queued, retaining, to};
use model::directory::members::MemberCommand;
use model::directory::placement::Placement;
use model::directory::row::NodeFacts;
use model::directory::{DirectoryCommand, account_ids, import, view};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::salvage::Salvaged;
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights};
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{FiledCopy, FilingRecipient, LocalRecipient, MailboxCommand, StoreMode, row, twin};
use model::queue::QueueCommand;
use model::salvage::{Comparison, Lost, Owner};
use model::{AccountId, BodyRef, Command, Entry, Flags, GroupId, NodeId, OperationId, Txn, UidSet, codec};

fn deliver(shard: &mut Group, n: u8) {
    shard.mailbox(MailboxCommand::Deliver { message: OperationId([n; 16]), body: body(n), recipients: vec![to(ANN)] });
}

fn expunge(shard: &mut Group, uid: u32) {
    let folder = shard.folder("INBOX");
    shard.mailbox(MailboxCommand::Store {
        account: ANN,
        folder,
        uids: UidSet::range(uid, uid),
        mode: StoreMode::Add,
        flags: Flags::DELETED,
        keywords: Vec::new(),
        unchanged_since: None,
    });
    shard.apply(retaining(MailboxCommand::Expunge { account: ANN, folder, uids: None }));
}

/// The other side, whose later operations have other ids, and the index of the fork.
fn fork(shard: &Group) -> (Group, Option<u64>) {
    let mut other = shard.clone();
    other.index += 100;
    (other, Some(shard.index + 1))
}

fn lost(loser: &Group, winner: &Group, fork: Option<u64>) -> Vec<Lost> {
    let mut all = Vec::new();
    let mut sink = |lost| {
        all.push(lost);
        Ok(())
    };
    Comparison { group: loser.group, loser: &loser.rows, winner: &winner.rows, fork }.lost(&mut sink).unwrap();
    all
}

fn bodies(shard: &Group, name: &str) -> Vec<u8> {
    let message = |uid| row::message(&shard.rows, ANN, shard.folder(name), uid).unwrap().unwrap();
    shard.uids(name).into_iter().map(|uid| message(uid).hash.0[0]).collect()
}

#[test]
fn lost_mail_returns_once_and_what_the_winner_deleted_stays_deleted() {
    for is_fork_known in [true, false] {
        let mut loser = Group::shard();
        deliver(&mut loser, 1);
        let (mut winner, at) = fork(&loser);
        [2, 3].into_iter().for_each(|n| deliver(&mut loser, n));
        loser.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "Lost".into(), special_use: None });
        loser.append("Lost", 1, Flags::SEEN, &["kept"]);
        loser.append("Lost", 1, Flags::SEEN, &["kept"]);
        [5, 3].into_iter().for_each(|n| deliver(&mut winner, n));
        expunge(&mut winner, 1);
        let found = lost(&loser, &winner, at.filter(|_| is_fork_known));
        found.iter().chain(&found).for_each(|found| put_back_one(&mut winner, found));
        deliver(&mut winner, 2);
        assert_eq!((bodies(&winner, "INBOX"), bodies(&winner, "Lost")), (vec![5, 3, 2], vec![0, 0]));
        assert_eq!((winner.folder_row("Lost").unseen, winner.folder_row("Lost").keywords), (0, vec!["kept".into()]));
        assert!(winner.folder_row("INBOX").uidvalidity > loser.folder_row("Lost").uidvalidity);
    }
}

fn put_back(loser: &Group, winner: &mut Group, fork: Option<u64>) {
    lost(loser, winner, fork).iter().for_each(|found| put_back_one(winner, found));
}

/// As the job does. The bodies 1 and 2 stand for one message.
fn put_back_one(winner: &mut Group, found: &Lost) {
    let (Lost::Mailbox(Owner { id, .. }, item) | Lost::Reaped(id, item)) = found else { return };
    let mut item = item.clone();
    if let Salvaged::Message { message, unexamined, .. } = &mut item {
        let (own, rows) = (message.body.hash, &winner.rows);
        let is_same = |other: &BodyRef| other.hash == own || (own.0[0], other.hash.0[0]) == (1, 2);
        if twin::candidates(rows, *id, unexamined, &own).unwrap().iter().any(is_same) {
            return;
        }
        unexamined.retain(|delivery| !twin::is_stored(rows, *id, *delivery).unwrap());
    }
    winner.mailbox(MailboxCommand::Salvage { account: *id, item: item.into() });
}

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

#[test]
fn mail_that_the_winner_has_had_since_the_fork_and_deleted_stays_deleted() {
    let mut loser = Group::shard();
    let (mut winner, at) = fork(&loser);
    [1, 2].into_iter().for_each(|n| deliver(&mut loser, n));
    deliver(&mut winner, 1);
    expunge(&mut winner, 1);
    put_back(&loser, &mut winner, at);
    assert_eq!(bodies(&winner, "INBOX"), [2]);
}

#[test]
fn a_moved_message_returns_although_both_sides_took_it_from_the_same_place() {
    let mut loser = Group::shard();
    deliver(&mut loser, 1);
    let (mut winner, at) = fork(&loser);
    let [source, archive, trash] = ["INBOX", "Archive", "Trash"].map(|name| loser.folder(name));
    let uids = UidSet::range(1, 1);
    for (shard, destination) in [(&mut loser, archive), (&mut winner, trash)] {
        shard.mailbox(MailboxCommand::Copy { account: ANN, source, destination, uids: uids.clone(), remove: true });
    }
    winner.mailbox(MailboxCommand::Copy { account: ANN, source: trash, destination: source, uids, remove: true });
    expunge(&mut winner, 2);
    put_back(&loser, &mut winner, at);
    assert_eq!(bodies(&winner, "Archive"), [1]);
}

#[test]
fn lost_mail_follows_its_folder_and_enters_no_other_that_is_shared() {
    let create = |shard: &mut Group, name: &str| {
        shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: name.into(), special_use: None });
    };
    let mut loser = Group::shard();
    create(&mut loser, "Plans");
    loser.append("Plans", 1, Flags::NONE, &[]);
    let (mut winner, at) = fork(&loser);
    create(&mut loser, "Private");
    create(&mut winner, "Private");
    winner.mailbox(MailboxCommand::Resync { is_first: true });
    winner.mailbox(MailboxCommand::RenameFolder { account: ANN, from: "Plans".into(), to: "Old".into() });
    create(&mut winner, "Plans");
    for (n, name) in [(7, "Plans"), (8, "Private")] {
        let recipients = vec![LocalRecipient { account: ANN, folder: Some(name.into()) }];
        loser.mailbox(MailboxCommand::Deliver { message: OperationId([n; 16]), body: body(n), recipients });
        let acl = Acl([(Grantee::Anyone, Grant { allowed: Rights::ALL, denied: Rights::NONE })].into());
        let action = ObjectAction::Create(codec::encode(&acl).into());
        let changes = vec![ObjectChange { id: winner.folder(name).0.to_be_bytes().into(), action }];
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes };
        winner.mailbox(MailboxCommand::Objects { account: ANN, changes });
    }
    put_back(&loser, &mut winner, at);
    let found = ["Old", "Plans", "Private", "Private (salvaged)"].map(|name| bodies(&winner, name));
    assert_eq!(found, [vec![0, 7], vec![], vec![], vec![8]]);
}

/// Lets only `reader` read the folder.
fn share(shard: &mut Group, name: &str, reader: Option<&Grantee>) {
    let grant = Grant { allowed: Rights::LOOKUP | Rights::READ, denied: Rights::NONE };
    let acl = Acl(reader.map(|reader| (reader.clone(), grant)).into_iter().collect());
    for action in [ObjectAction::Destroy, ObjectAction::Create(codec::encode(&acl).into())] {
        let changes = vec![ObjectChange { id: shard.folder(name).0.to_be_bytes().into(), action }];
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes };
        shard.mailbox(MailboxCommand::Objects { account: ANN, changes });
    }
}

#[test]
fn lost_mail_returns_to_its_own_folder_only_if_it_gains_no_reader() {
    let [bob, cy] = [8, 9].map(|id| Grantee::Account(AccountId(id)));
    let sales = Grantee::Group("sales".into());
    for (of_loser, of_winner, name) in [
        (Some(&bob), Some(&bob), "INBOX"),
        (Some(&bob), None, "INBOX"),
        (None, Some(&bob), "INBOX (salvaged)"),
        (Some(&cy), Some(&bob), "INBOX (salvaged)"),
        (Some(&sales), Some(&sales), "INBOX (salvaged)"),
    ] {
        let mut loser = Group::shard();
        let (mut winner, at) = fork(&loser);
        share(&mut loser, "INBOX", of_loser);
        [1, 3].into_iter().for_each(|n| deliver(&mut loser, n));
        expunge(&mut loser, 1);
        let found = lost(&loser, &winner, at);
        // After the comparison, as in a race with the proposal.
        share(&mut winner, "INBOX", of_winner);
        found.iter().for_each(|found| put_back_one(&mut winner, found));
        assert_eq!(bodies(&winner, name), [3]);
        let undelete = winner.undelete_into(ANN);
        winner.mailbox(undelete);
        assert_eq!(bodies(&winner, name), [3, 1]);
        // Another node returns the same after a change of the rights.
        share(&mut winner, "INBOX", (name == "INBOX").then_some(&cy));
        found.iter().for_each(|found| put_back_one(&mut winner, found));
        let is_found = |name: &&str| row::folder_id(&winner.rows, ANN, name).unwrap().is_some();
        let folders = ["INBOX", "INBOX (salvaged)"].into_iter().filter(is_found);
        assert_eq!(Vec::from_iter(folders.flat_map(|name| bodies(&winner, name))), [3, 1]);
    }
}

#[test]
fn a_replica_that_is_only_behind_has_lost_nothing() {
    let mut behind = Group::shard();
    deliver(&mut behind, 1);
    let (mut winner, _) = fork(&behind);
    expunge(&mut winner, 1);
    assert_eq!(lost(&behind, &winner, None), []);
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
    let (mut winner, at) = fork(&loser);
    enqueue(&mut loser, 4);
    winner.apply(Command::Queue(QueueCommand::Remove { message: OperationId([2; 16]) }));
    let found = Vec::from_iter(lost(&loser, &winner, at).iter().filter_map(|lost| Some(lost.body()?.hash)));
    assert_eq!(found, [body(4).hash]);
}

#[test]
fn a_moved_message_outlives_its_original_and_a_deleted_one_stays_retained() {
    let mut loser = Group::shard();
    deliver(&mut loser, 1);
    let (mut winner, at) = fork(&loser);
    let [source, destination] = ["INBOX", "Archive"].map(|name| loser.folder(name));
    loser.mailbox(MailboxCommand::Copy { account: ANN, source, destination, uids: UidSet::range(1, 1), remove: true });
    deliver(&mut loser, 2);
    expunge(&mut loser, 2);
    expunge(&mut winner, 1);
    put_back(&loser, &mut winner, at);
    assert_eq!((bodies(&winner, "INBOX"), bodies(&winner, "Archive")), (vec![], vec![1]));
    assert!(winner.retained(ANN).iter().any(|(_, item)| item.message().unwrap().hash == body(2).hash));
}

#[test]
fn mail_that_went_with_its_account_returns_at_every_stage_of_the_reaping() {
    for (reaps, is_fork_known) in (0..40).flat_map(|reaps| [(reaps, true), (reaps, false)]) {
        let mut loser = Group::shard();
        deliver(&mut loser, 1);
        let (mut winner, at) = fork(&loser);
        [2, 3].into_iter().for_each(|n| deliver(&mut loser, n));
        let mut both = loser.clone();
        for shard in [&mut loser, &mut both] {
            shard.mailbox(MailboxCommand::RemoveAccount { account: ANN });
        }
        (0..reaps).for_each(|_| drop(loser.apply(retaining(MailboxCommand::ReapPart { account: ANN, count: 1 }))));
        assert!(reaps < 39 || row::account(&loser.rows, ANN).unwrap().is_none());
        both.reap();
        assert!(lost(&loser, &both, None).iter().all(|lost| lost.body().is_none()), "removed on both sides");
        let before = winner.folder_row("INBOX").uidvalidity;
        put_back(&loser, &mut winner, at.filter(|_| is_fork_known));
        let mut inbox = bodies(&winner, "INBOX");
        inbox.sort_unstable();
        assert_eq!(inbox, [1, 2, 3], "after {reaps} entries");
        assert!(winner.folder_row("INBOX").uidvalidity > before);
    }
}

#[test]
fn an_account_keeps_its_id_while_its_domain_is_missing() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    let mut samples = crate::frozen::directory_commands().into_iter().map(|sample| sample.value);
    let salvage = samples.find(|command| matches!(command, DirectoryCommand::SalvageAccount { .. })).unwrap();
    let id = AccountId(30);
    directory.apply(Command::Directory(salvage.clone()));
    assert_eq!(account_ids::last(&directory.rows).unwrap(), id);
    assert!(!import::was_removed(&directory.rows, id).unwrap());
    directory.apply(Command::Directory(DirectoryCommand::AddDomain { name: "x".into() }));
    directory.apply(Command::Directory(salvage));
    assert_eq!(view::account_id(&directory.rows, "lost@x").unwrap(), Some(id));
}

#[test]
fn an_operation_is_lost_only_while_the_winner_would_remember_it() {
    let has_lost = |loser: &Group, winner: &Group| {
        let comparison = Comparison { group: loser.group, loser: &loser.rows, winner: &winner.rows, fork: None };
        comparison.has_lost_operation().unwrap()
    };
    let mut loser = Group::shard();
    deliver(&mut loser, 1);
    let (mut winner, _) = fork(&loser);
    deliver(&mut winner, 2);
    assert!(!has_lost(&loser, &winner));
    deliver(&mut loser, 3);
    assert!(has_lost(&loser, &winner));
    let later = winner.entry(Command::Directory(DirectoryCommand::SkipAccountIds));
    let operation = OperationId::new(later.proposed_at + model::limits::OPERATION_MEMORY_MS, [1; 10]);
    winner.apply_entry(&Entry { operation, ..later });
    assert!(!has_lost(&loser, &winner));
}

fn add_account(directory: &mut Group, address: &str, at_seconds: u64) -> AccountId {
    let skip = directory.entry(Command::Directory(DirectoryCommand::SkipAccountIds));
    directory.apply_entry(&Entry { proposed_at: at_seconds * 1000, ..skip });
    let credentials = model::directory::row::Credentials::foreign(String::new());
    let add = DirectoryCommand::AddAccount { address: address.into(), shard: GroupId(1), credentials, admin: false };
    directory.apply(Command::Directory(add));
    view::account_id(&directory.rows, address).unwrap().unwrap()
}

#[test]
fn an_account_in_a_skipped_range_is_not_a_removed_one_and_keeps_its_id() {
    let mut loser = Group::new(GroupId::DIRECTORY);
    loser.rows.put(&model::directory::row::key::counter("format"), &19_u64.to_be_bytes());
    loser.apply(Command::Directory(DirectoryCommand::AddDomain { name: "x".into() }));
    let removed = add_account(&mut loser, "removed@x", 100);
    let (mut winner, at) = fork(&loser);
    let ids = [("one@x", 110), ("two@x", 115), ("late@x", 900)].map(|(name, at)| add_account(&mut loser, name, at));
    let other = add_account(&mut winner, "other@x", 120);
    winner.apply(Command::Directory(DirectoryCommand::RemoveAccount { address: "removed@x".into() }));
    assert!(!ids.contains(&other) && import::was_removed(&winner.rows, removed).unwrap());
    assert!(ids.iter().all(|id| !import::was_removed(&winner.rows, *id).unwrap()));
    for found in lost(&loser, &winner, at) {
        if let Lost::Account { id, account, enabled } = found {
            let address = account.address.clone();
            winner.apply(Command::Directory(DirectoryCommand::SalvageAccount { id, address, account, enabled }));
        }
    }
    let id_of = |address| view::account_id(&winner.rows, address).unwrap();
    assert_eq!((["one@x", "two@x", "late@x"].map(id_of), id_of("removed@x")), (ids.map(Some), None));
    let assigned = (1..1_000).map(AccountId).filter(|id| account_ids::was_assigned(&winner.rows, *id).unwrap());
    assert_eq!(Vec::from_iter(assigned), [removed, ids[0], ids[1], other, ids[2]]);
    assert!(add_account(&mut winner, "next@x", 910).0 < 920, "no second is skipped twice");
}

fn members(directory: &mut Group, command: MemberCommand) {
    directory.apply(Command::Directory(DirectoryCommand::Members(command)));
}

/// Admits a node, and gives it a replica of shard 1.
fn join(directory: &mut Group, key: u8) {
    let facts = NodeFacts { name: format!("n{key}"), key: [key; 32], format: model::FORMAT, ..NodeFacts::default() };
    members(directory, MemberCommand::Invite { token: [key; 8], key: [key; 32], expires_at: u64::MAX });
    members(directory, MemberCommand::Admit { token: [key; 8], facts });
    let Placement { nodes, groups, .. } = Placement::read(&directory.rows).unwrap();
    let (group, add) = (GroupId(1), nodes.into_keys().max());
    members(directory, MemberCommand::Place { group, revision: groups[&group].revision, add, remove: None });
}

#[test]
fn a_lost_join_is_repeated_unless_the_winner_has_used_its_ids() {
    let mut loser = Group::new(GroupId::DIRECTORY);
    members(&mut loser, MemberCommand::Form { node: NodeId(1), replicas: vec![(GroupId(1), 1)] });
    let (mut winner, at) = fork(&loser);
    let mut rival = winner.clone();
    join(&mut loser, 7);
    join(&mut rival, 8);
    let placement = |directory: &Group| Placement::read(&directory.rows).unwrap();
    assert_eq!(lost(&loser, &winner, at), [Lost::Placement(placement(&loser)), Lost::Entries]);
    let before = placement(&rival);
    for directory in [&mut winner, &mut rival] {
        members(directory, MemberCommand::Salvage(placement(&loser)));
    }
    assert_eq!((placement(&winner), placement(&rival)), (placement(&loser), before));
    join(&mut winner, 9);
    assert_eq!(Vec::from_iter(placement(&winner).groups[&GroupId(1)].nodes()), [1, 2, 3].map(NodeId));
}

#[test]
fn mail_of_a_removal_that_the_shard_kept_returns_to_folders_by_name() {
    let mut shard = Group::shard();
    shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "Private".into(), special_use: None });
    shard.append("Private", 1, Flags::SEEN, &[]);
    shard.apply(retaining(MailboxCommand::RemoveAccount { account: ANN }));
    while row::account(&shard.rows, ANN).unwrap().is_some() {
        shard.apply(retaining(MailboxCommand::Reap { account: ANN }));
    }
    shard.mailbox(MailboxCommand::CreateAccount { account: ANN, address: "ann@example.org".into() });
    shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "Shared".into(), special_use: None });
    let MailboxCommand::Undelete { items, .. } = shard.undelete_into(ANN) else { panic!("no undelete") };
    shard.mailbox(MailboxCommand::Salvage { account: ANN, item: Salvaged::Removed(items).into() });
    assert_eq!((bodies(&shard, "Private"), bodies(&shard, "Shared")), (vec![0], vec![]));
}
