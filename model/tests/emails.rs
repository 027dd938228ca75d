//! Emails, threads, counters and states of an indexed account, one rule a test.

use crate::common::{ANN, Group, body, keys, to};
use model::Flags;
use model::limits::VANISHED_PER_FOLDER_MAX;
use model::mailbox::changes::{self, Since};
use model::mailbox::email::EmailId;
use model::mailbox::row;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::upgrade::{self, IndexPart};
use model::mailbox::{MailboxCommand, NewMessage, StoreMode, lookup, view};
use model::{AccountId, FolderId, OperationId, Refusal, Reply, UidSet};

fn append(shard: &mut Group, folder: &str, n: u8, flags: Flags) {
    let folder = shard.folder(folder);
    let message =
        NewMessage { body: body(n), flags, keywords: vec![], internal_date: Some(n.into()), internal_zone: 0 };
    shard.mailbox(MailboxCommand::Append { account: ANN, folder, messages: vec![message] });
}

fn copy(shard: &mut Group, (source, uid): (&str, u32), destination: &str, remove: bool) {
    let (source, destination) = (shard.folder(source), shard.folder(destination));
    let uids = UidSet::from_ranges([(uid, uid)]);
    let reply = shard.mailbox(MailboxCommand::Copy { account: ANN, source, destination, uids, remove });
    assert!(matches!(reply, Reply::Copied { .. }));
}

fn store(shard: &mut Group, (folder, uid): (&str, u32), mode: StoreMode, flags: Flags) {
    let folder = shard.folder(folder);
    let (uids, keywords) = (UidSet::from_ranges([(uid, uid)]), Vec::new());
    let account = ANN;
    shard.mailbox(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None });
}

fn destroy(shard: &mut Group, at: (&str, u32)) {
    store(shard, at, StoreMode::Add, Flags::DELETED);
    let folder = shard.folder(at.0);
    shard.mailbox(MailboxCommand::Expunge { account: ANN, folder, uids: None });
}

fn email(shard: &Group, n: u8) -> Option<lookup::Email> {
    lookup::email(&shard.rows, ANN, EmailId::of(&body(n).hash)).unwrap()
}

fn places(shard: &Group, n: u8) -> Vec<(FolderId, u32)> {
    email(shard, n).map_or(Vec::new(), |email| email.locations.iter().map(|at| (at.folder, at.uid)).collect())
}

/// Messages without `\Seen`, threads, and threads with such messages.
fn counters(shard: &Group, folder: &str) -> (u64, u64, u64) {
    let index = shard.folder_row(folder).index.unwrap();
    (index.unread, index.threads, index.unread_threads)
}

#[test]
fn a_body_is_one_email_wherever_it_is_and_ends_with_its_last_place() {
    let mut shard = Group::shard();
    let [inbox, archive, sent] = ["INBOX", "Archive", "Sent"].map(|name| shard.folder(name));
    append(&mut shard, "INBOX", 1, Flags::NONE);
    let first = email(&shard, 1).unwrap();
    assert_eq!(first.id.to_string(), format!("M{}", &body(1).hash.to_hex()[..40]), "EMAILID as before");
    assert_eq!(EmailId::parse(&first.id.to_string()), Some(first.id));
    assert_eq!((EmailId::parse("M12"), EmailId::parse(&format!("M{}", "+1".repeat(20)))), (None, None));
    assert_eq!((first.hash, first.size, first.received), (body(1).hash, 101, 1));
    copy(&mut shard, ("INBOX", 1), "Archive", false);
    copy(&mut shard, ("INBOX", 1), "Sent", true);
    assert_eq!(places(&shard, 1), [(archive, 1), (sent, 1)]);
    append(&mut shard, "INBOX", 1, Flags::NONE);
    assert_eq!(places(&shard, 1), [(inbox, 2), (archive, 1), (sent, 1)]);
    assert_eq!(email(&shard, 1).unwrap().thread, first.thread);
    for at in [("Sent", 1), ("INBOX", 2)] {
        destroy(&mut shard, at);
    }
    assert_eq!(places(&shard, 1), [(archive, 1)]);
    destroy(&mut shard, ("Archive", 1));
    assert_eq!(email(&shard, 1), None);
    append(&mut shard, "INBOX", 1, Flags::NONE);
    let again = email(&shard, 1).unwrap();
    assert!(again.id == first.id && again.thread != first.thread, "the thread ended with its Email");
}

#[test]
fn messages_that_share_a_message_id_and_the_subject_are_a_thread() {
    let mut shard = Group::shard();
    // 16 answers 8, 17 does so too, 9 answers 4 with another subject.
    for n in [8, 16, 9] {
        append(&mut shard, "INBOX", n, Flags::NONE);
    }
    let thread = |shard: &Group, n| email(shard, n).unwrap().thread;
    assert_eq!(thread(&shard, 8), thread(&shard, 16));
    assert_ne!(thread(&shard, 8), thread(&shard, 9));
    let all = thread(&shard, 8);
    // The message id of a destroyed message leads to the thread as long as another message is in it.
    destroy(&mut shard, ("INBOX", 1));
    append(&mut shard, "Archive", 17, Flags::NONE);
    assert_eq!(thread(&shard, 17), all);
    let ids = [16, 17].map(|n| EmailId::of(&body(n).hash));
    assert_eq!(lookup::thread(&shard.rows, ANN, all).unwrap().as_deref(), Some(&ids[..]));
    destroy(&mut shard, ("INBOX", 2));
    destroy(&mut shard, ("Archive", 1));
    assert_eq!(lookup::thread(&shard.rows, ANN, all).unwrap(), None);
    append(&mut shard, "INBOX", 17, Flags::NONE);
    assert_ne!(thread(&shard, 17), all);
}

#[test]
fn keys_are_bounded_and_unlike_for_other_subjects() {
    let (one, two) = (ThreadKeys::new(1, 0..99), ThreadKeys::new(2, 0..99));
    assert_eq!(one.as_slice().len(), model::limits::THREAD_KEYS_PER_MESSAGE_MAX);
    assert!(one.as_slice().iter().all(|key| !two.as_slice().contains(key)));
    assert_eq!(ThreadKeys::new(1, [5, 5, 6]).as_slice().len(), 2);
}

#[test]
fn folders_count_threads_and_what_is_unread_in_them() {
    let mut shard = Group::shard();
    append(&mut shard, "INBOX", 8, Flags::NONE);
    append(&mut shard, "INBOX", 16, Flags::NONE);
    append(&mut shard, "INBOX", 9, Flags::SEEN);
    assert_eq!(counters(&shard, "INBOX"), (2, 2, 1));
    store(&mut shard, ("INBOX", 1), StoreMode::Add, Flags::SEEN);
    assert_eq!(counters(&shard, "INBOX"), (1, 2, 1));
    store(&mut shard, ("INBOX", 2), StoreMode::Add, Flags::DRAFT);
    assert_eq!(counters(&shard, "INBOX"), (0, 2, 0));
    store(&mut shard, ("INBOX", 3), StoreMode::Replace, Flags::DELETED);
    assert_eq!(counters(&shard, "INBOX"), (0, 1, 0), "JMAP shows no message with \\Deleted");
    store(&mut shard, ("INBOX", 3), StoreMode::Replace, Flags::NONE);
    copy(&mut shard, ("INBOX", 1), "Sent", true);
    assert_eq!((counters(&shard, "INBOX"), counters(&shard, "Sent")), ((1, 2, 1), (0, 1, 0)));
}

#[test]
fn an_account_knows_its_messages_and_bytes_without_removed_folders() {
    let mut shard = Group::shard();
    append(&mut shard, "INBOX", 1, Flags::NONE);
    append(&mut shard, "Junk", 2, Flags::NONE);
    let sums = |shard: &Group| lookup::index(&shard.rows, ANN).unwrap().map(|index| (index.messages, index.bytes));
    assert_eq!(sums(&shard), Some((2, 203)));
    shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Junk".into() });
    assert_eq!(sums(&shard), Some((1, 101)));
    assert_eq!(email(&shard, 2), None, "it waits to be reaped");
    shard.reap();
    assert_eq!(sums(&shard), Some((1, 101)));
}

#[test]
fn changes_of_counters_differ_from_other_changes_of_a_folder() {
    let mut shard = Group::shard();
    let since = |shard: &Group| Since::state(lookup::index(&shard.rows, ANN).unwrap().unwrap().mailboxes);
    let changed = |shard: &Group, since: &Since| {
        let (changes, only_counts) = changes::mailboxes(&shard.rows, ANN, since, 9).unwrap().unwrap();
        (changes.created.len(), changes.updated, changes.destroyed, only_counts)
    };
    let (start, inbox, sent) = (since(&shard), shard.folder("INBOX"), shard.folder("Sent"));
    append(&mut shard, "INBOX", 1, Flags::NONE);
    assert_eq!(changed(&shard, &start), (0, vec![inbox], vec![], true));
    let before = since(&shard);
    store(&mut shard, ("INBOX", 1), StoreMode::Add, Flags::FLAGGED);
    assert_eq!(since(&shard), before, "a flag changes no folder");
    shard.mailbox(MailboxCommand::Subscribe { account: ANN, name: "Sent".into(), on: false });
    assert_eq!(changed(&shard, &start), (0, vec![inbox, sent], vec![], false));
    shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Sent".into() });
    assert_eq!(changed(&shard, &start), (0, vec![inbox], vec![sent], false));
}

#[test]
fn changes_before_the_index_cannot_be_calculated() {
    let mut shard = Group::first_shard();
    shard.append("INBOX", 9, Flags::NONE, &[]);
    let highest = shard.folder_row("INBOX").highest_modseq;
    assert!(shard.index_part(5));
    assert_eq!(lookup::index(&shard.rows, ANN).unwrap(), None, "not all of it is indexed");
    assert_eq!(changes::emails(&shard.rows, ANN, &Since::state(1), 9).unwrap(), None);
    while shard.index_part(5) {}
    let state = lookup::index(&shard.rows, ANN).unwrap().unwrap().emails;
    assert!(state > highest);
    let known = |state| {
        let since = Since::state(state);
        let emails = changes::emails(&shard.rows, ANN, &since, 9).unwrap().is_some();
        let threads = changes::threads(&shard.rows, ANN, &since, 9).unwrap().is_some();
        let mailboxes = changes::mailboxes(&shard.rows, ANN, &since, 9).unwrap().is_some();
        [emails, threads, mailboxes]
    };
    assert_eq!([state - 1, state, state + 1].map(known), [[false; 3], [true; 3], [false; 3]]);
}

#[test]
fn a_part_of_the_index_is_built_once() {
    let mut shard = Group::first_shard();
    shard.append("INBOX", 3, Flags::NONE, &[]);
    assert_eq!(upgrade::accounts_waiting(&shard.rows, None, 9).unwrap(), [ANN]);
    shard.index_part(2);
    let waiting = upgrade::next(&shard.rows, ANN, 2).unwrap().unwrap();
    assert_eq!((waiting.at.1, waiting.messages.len()), (1, 2));
    let messages: Vec<_> = waiting.messages.iter().map(|(uid, hash, _)| (*uid, keys(hash.0[0]))).collect();
    let part = |at, messages| MailboxCommand::Index { account: ANN, part: IndexPart { at, messages } };
    let command = part(waiting.at, messages.clone());
    assert_eq!(shard.mailbox(command.clone()), Reply::Indexed { more: true });
    assert_eq!(shard.mailbox(command), Reply::Refused(Refusal::Stale));
    let backwards = messages.into_iter().rev().collect();
    assert_eq!(shard.mailbox(part((waiting.at.0, 3), backwards)), Reply::Refused(Refusal::Invalid));
    let behind = vec![(2, keys(2))];
    assert_eq!(shard.mailbox(part((waiting.at.0, 3), behind)), Reply::Refused(Refusal::Invalid));
    // An empty part does not skip messages.
    assert_eq!(shard.mailbox(part((waiting.at.0, 3), vec![])), Reply::Indexed { more: true });
    while shard.index_part(2) {}
    assert!(upgrade::accounts_waiting(&shard.rows, None, 9).unwrap().is_empty());
    assert_eq!(shard.mailbox(part((FolderId(0), 0), vec![])), Reply::Indexed { more: false });
    assert_eq!(places(&shard, 2).len(), 1);
}

#[test]
fn a_removed_account_leaves_nothing_of_its_index() {
    for indexed in 0..9 {
        let mut shard = Group::first_shard();
        shard.append("INBOX", 5, Flags::NONE, &[]);
        shard.append("Sent", 5, Flags::NONE, &[]);
        for _ in 0..indexed {
            shard.index_part(3);
        }
        let deliver = |id, n| MailboxCommand::Deliver {
            message: OperationId([id; 16]),
            body: body(n),
            recipients: vec![to(ANN), to(AccountId(99))],
        };
        shard.mailbox(deliver(1, 16));
        shard.mailbox(MailboxCommand::RemoveAccount { account: ANN });
        if indexed % 2 == 0 {
            shard.reap();
        } else {
            while shard.mailbox_at(1, MailboxCommand::Reap { account: ANN }) == (Reply::Reaped { more: true }) {}
        }
        let left: Vec<_> = shard.rows.rows().keys().filter(|key| !b"OR".contains(&key[0])).collect();
        assert!(left.is_empty(), "{left:?}");
    }
}

#[test]
fn changes_before_a_forgotten_expunge_cannot_be_calculated() {
    let mut shard = Group::shard();
    let inbox = shard.folder("INBOX");
    // As if so many had been expunged already that one more can be remembered.
    let mut full = shard.folder_row("INBOX");
    full.vanished = VANISHED_PER_FOLDER_MAX - 1;
    row::put_folder(&mut shard.rows, ANN, inbox, &full);
    let states = [1, 2, 3].map(|n| {
        append(&mut shard, "INBOX", n, Flags::NONE);
        destroy(&mut shard, ("INBOX", n.into()));
        lookup::index(&shard.rows, ANN).unwrap().unwrap().emails
    });
    let changes = |state| changes::emails(&shard.rows, ANN, &Since::state(state), 9).unwrap();
    assert_eq!(lookup::index(&shard.rows, ANN).unwrap().unwrap().floor, states[1]);
    assert_eq!((changes(states[0]), changes(states[1] - 1)), (None, None));
    assert_eq!(changes(states[1]).unwrap().destroyed, [EmailId::of(&body(3).hash)]);
}

#[test]
fn expunges_in_a_removed_folder_are_known_after_it() {
    let mut shard = Group::shard();
    append(&mut shard, "Junk", 1, Flags::NONE);
    append(&mut shard, "Junk", 2, Flags::NONE);
    let since = Since::state(lookup::index(&shard.rows, ANN).unwrap().unwrap().emails);
    destroy(&mut shard, ("Junk", 1));
    shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Junk".into() });
    shard.reap();
    let changes = changes::emails(&shard.rows, ANN, &since, 9).unwrap().unwrap();
    assert_eq!(changes.destroyed, [1, 2].map(|n| EmailId::of(&body(n).hash)));
    assert!(view::folder_by_name(&shard.rows, ANN, "Junk").unwrap().is_none());
}
