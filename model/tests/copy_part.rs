//! A COPY in parts: complete it is one COPY, undone it leaves the destination as it was, unless that loses mail.

use crate::common::{ANN, Group, body};
use model::Flags;
use model::limits::COPIES_UNDONE_PER_ENTRY;
use model::mailbox::copy_part::{CopyPart, PartOrder, unfinished_copies};
use model::mailbox::{MailboxCommand, NewMessage, StoreMode};
use model::{OperationId, Refusal, Reply, UidSet};

const COPY: OperationId = OperationId([9; 16]);

fn part(shard: &mut Group, range: (u32, u32), order: PartOrder) -> Reply {
    let (source, destination) = (shard.folder("INBOX"), shard.folder("Archive"));
    let part = CopyPart { source, destination, uids: UidSet::from_ranges([range]), copy: COPY, order };
    shard.mailbox(MailboxCommand::CopyPart { account: ANN, part })
}

fn undo(shard: &mut Group) -> Reply {
    shard.mailbox(MailboxCommand::UndoParts { account: ANN, whole: COPY })
}

fn unfinished(shard: &Group) -> usize {
    unfinished_copies(&shard.rows).unwrap().len()
}

#[test]
fn complete_it_is_there_and_nothing_is_remembered() {
    let mut shard = Group::shard();
    shard.append("INBOX", 9, Flags::SEEN, &["work"]);
    for (range, order) in [((1, 3), PartOrder::First), ((4, 6), PartOrder::Middle), ((7, 9), PartOrder::Last)] {
        let Reply::Copied { to, .. } = part(&mut shard, range, order) else { panic!("copied") };
        assert_eq!(to.ranges(), &[range]);
        assert_eq!(unfinished(&shard), usize::from(order != PartOrder::Last));
    }
    assert_eq!(shard.uids("Archive"), (1..=9).collect::<Vec<_>>());
    assert_eq!(undo(&mut shard), Reply::Reaped { more: false });
    assert_eq!(shard.uids("Archive").len(), 9, "a complete COPY cannot be undone");
}

#[test]
fn undone_the_destination_holds_what_it_held_and_later_parts_are_stale() {
    let mut shard = Group::shard();
    shard.append("INBOX", 9, Flags::NONE, &[]);
    shard.append("Archive", 2, Flags::NONE, &[]);
    part(&mut shard, (1, 3), PartOrder::First);
    part(&mut shard, (4, 6), PartOrder::Middle);
    assert_eq!(shard.uids("Archive").len(), 8);
    assert_eq!(undo(&mut shard), Reply::Reaped { more: false });
    assert_eq!(shard.uids("Archive"), [1, 2]);
    assert_eq!(shard.folder_row("Archive").messages, 2);
    assert_eq!(part(&mut shard, (7, 9), PartOrder::Last), Reply::Refused(Refusal::Stale));
    assert_eq!((shard.uids("Archive").len(), unfinished(&shard)), (2, 0));
}

#[test]
fn undoing_takes_a_bounded_number_per_entry_and_passes_over_what_is_gone() {
    let mut shard = Group::shard();
    let many = COPIES_UNDONE_PER_ENTRY as u32 + 10;
    for _ in 0..many.div_ceil(200) {
        shard.append("INBOX", 200, Flags::NONE, &[]);
    }
    part(&mut shard, (1, many), PartOrder::First);
    let folder = shard.folder("Archive");
    let (account, uids) = (ANN, UidSet::from_ranges([(1, 5)]));
    let delete = MailboxCommand::Store {
        account,
        folder,
        uids,
        mode: StoreMode::Add,
        flags: Flags::DELETED,
        keywords: Vec::new(),
        unchanged_since: None,
    };
    shard.mailbox(delete);
    shard.mailbox(MailboxCommand::Expunge { account, folder, uids: None });
    assert_eq!(undo(&mut shard), Reply::Reaped { more: true });
    assert_eq!(shard.uids("Archive"), [6, 7, 8, 9, 10], "the beginning is left");
    assert_eq!(part(&mut shard, (many + 1, many + 1), PartOrder::Last), Reply::Refused(Refusal::Stale));
    assert_eq!(undo(&mut shard), Reply::Reaped { more: false });
    assert_eq!((shard.uids("Archive").len(), unfinished(&shard)), (0, 0));
}

/// The first six of nine messages are copied.
fn interrupted() -> Group {
    let mut shard = Group::shard();
    shard.append("INBOX", 9, Flags::NONE, &[]);
    part(&mut shard, (1, 3), PartOrder::First);
    part(&mut shard, (4, 6), PartOrder::Middle);
    shard
}

fn copy(shard: &mut Group, (first, last): (u32, u32), to: &str, remove: bool) {
    let (source, destination, uids) = (shard.folder("INBOX"), shard.folder(to), UidSet::range(first, last));
    let reply = shard.mailbox(MailboxCommand::Copy { account: ANN, source, destination, uids, remove });
    assert!(matches!(reply, Reply::Copied { .. }), "{reply:?}");
}

fn mark_deleted(shard: &mut Group, (first, last): (u32, u32)) {
    let (account, folder, uids) = (ANN, shard.folder("INBOX"), UidSet::range(first, last));
    let (mode, flags, keywords) = (StoreMode::Add, Flags::DELETED, Vec::new());
    shard.mailbox(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None });
}

fn left_by_undo(mut shard: Group) -> Vec<u32> {
    assert_eq!((undo(&mut shard), unfinished(&shard)), (Reply::Reaped { more: false }, 0));
    shard.uids("Archive")
}

#[test]
fn a_copy_stays_if_its_original_is_expunged_marked_or_moved() {
    let mut shard = interrupted();
    mark_deleted(&mut shard, (1, 2));
    let folder = shard.folder("INBOX");
    shard.mailbox(MailboxCommand::Expunge { account: ANN, folder, uids: Some(UidSet::range(1, 1)) });
    copy(&mut shard, (5, 5), "Trash", true);
    assert_eq!(left_by_undo(shard), [1, 2, 5]);
}

#[test]
fn a_copy_stays_if_the_folder_of_its_original_is_deleted() {
    let mut shard = Group::shard();
    shard.append("Sent", 2, Flags::NONE, &[]);
    let (source, destination, uids) = (shard.folder("Sent"), shard.folder("Archive"), UidSet::range(1, 1));
    let part = CopyPart { source, destination, uids, copy: COPY, order: PartOrder::First };
    shard.mailbox(MailboxCommand::CopyPart { account: ANN, part });
    shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Sent".into() });
    assert_eq!(left_by_undo(shard), [1]);
}

#[test]
fn a_copy_that_was_resumed_stays_although_its_source_is_whole() {
    let mut shard = interrupted();
    copy(&mut shard, (7, 9), "Archive", false);
    assert_eq!(left_by_undo(shard), Vec::from_iter(1..=9));
}

#[test]
fn a_copy_that_was_repeated_leaves_each_message_once() {
    let mut shard = interrupted();
    copy(&mut shard, (1, 9), "Archive", false);
    assert_eq!(left_by_undo(shard), Vec::from_iter(7..=15));
}

#[test]
fn appended_messages_stay() {
    let mut shard = Group::shard();
    let message =
        |n| NewMessage { body: body(n), flags: Flags::NONE, keywords: vec![], internal_date: None, internal_zone: 0 };
    let (folder, order, messages) = (shard.folder("Archive"), PartOrder::First, vec![message(1), message(2)]);
    shard.mailbox(MailboxCommand::AppendPart { account: ANN, folder, whole: COPY, order, messages });
    assert_eq!(left_by_undo(shard), [1, 2]);
}

#[test]
fn a_destination_that_is_gone_ends_it() {
    let mut shard = Group::shard();
    shard.append("INBOX", 2, Flags::NONE, &[]);
    part(&mut shard, (1, 1), PartOrder::First);
    shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Archive".into() });
    assert_eq!(undo(&mut shard), Reply::Reaped { more: false });
    assert_eq!(unfinished(&shard), 0);
}

#[test]
fn a_removed_account_leaves_none() {
    let mut shard = Group::shard();
    shard.append("INBOX", 2, Flags::NONE, &[]);
    part(&mut shard, (1, 1), PartOrder::First);
    shard.mailbox(MailboxCommand::RemoveAccount { account: ANN });
    while shard.mailbox(MailboxCommand::Reap { account: ANN }) == (Reply::Reaped { more: true }) {}
    assert!(shard.rows.rows().keys().all(|key| key[0] == b'O'), "only operations are remembered");
}
