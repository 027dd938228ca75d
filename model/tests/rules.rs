//! Where the current rules differ from earlier ones, which still apply to old entries.

use crate::common::{ANN, Group, body, latest};
use model::Flags;
use model::Touch;
use model::mailbox::{MailboxCommand, NewMessage, StoreMode, view};
use model::{FolderId, Refusal, Reply, UidSet, key};

fn create(name: &str) -> MailboxCommand {
    MailboxCommand::CreateFolder { account: ANN, name: name.into(), special_use: None }
}

fn delete(name: &str) -> MailboxCommand {
    MailboxCommand::DeleteFolder { account: ANN, name: name.into() }
}

fn rename(from: &str, to: &str) -> MailboxCommand {
    MailboxCommand::RenameFolder { account: ANN, from: from.into(), to: to.into() }
}

fn append(folder: FolderId, keywords: &[String]) -> MailboxCommand {
    let keywords = keywords.to_vec();
    let message = NewMessage { body: body(1), flags: Flags::SEEN, keywords, internal_date: None, internal_zone: 0 };
    MailboxCommand::Append { account: ANN, folder, messages: vec![message] }
}

fn store(folder: FolderId, uid: u32, mode: StoreMode, keywords: &[String]) -> MailboxCommand {
    let (uids, keywords) = (UidSet::from_ranges([(uid, uid)]), keywords.to_vec());
    MailboxCommand::Store { account: ANN, folder, uids, mode, flags: Flags::NONE, keywords, unchanged_since: None }
}

fn copy(source: FolderId, destination: FolderId, uids: (u32, u32), remove: bool) -> MailboxCommand {
    MailboxCommand::Copy { account: ANN, source, destination, uids: UidSet::from_ranges([uids]), remove }
}

fn keywords(numbers: std::ops::Range<usize>) -> Vec<String> {
    numbers.map(|number| format!("k{number}")).collect()
}

fn one(keyword: &str) -> Vec<String> {
    vec![keyword.to_owned()]
}

/// The keywords of a message by name.
fn keywords_of(shard: &Group, folder: &str, uid: u32) -> Vec<String> {
    let states = view::states(&shard.rows, ANN, shard.folder(folder)).unwrap();
    let flags = states.iter().find(|state| state.uid == uid).expect("the message exists").flags;
    let table = shard.folder_row(folder).keywords;
    (0..table.len()).filter(|at| flags.has_keyword(*at)).map(|at| table[at].clone()).collect()
}

#[test]
fn a_keyword_that_no_message_has_makes_room_for_another() {
    let mut shard = Group::shard();
    let inbox = shard.folder("INBOX");
    shard.mailbox(append(inbox, &keywords(0..120)));
    shard.mailbox(append(inbox, &[]));
    // All are in use: the STORE is refused and changes nothing, the message is taken without the keyword.
    assert_eq!(shard.mailbox(store(inbox, 2, StoreMode::Add, &one("other"))), Reply::Refused(Refusal::Limit));
    assert!(matches!(shard.mailbox(append(inbox, &["other".into(), "K3".into()])), Reply::Appended { .. }));
    assert_eq!(keywords_of(&shard, "INBOX", 3), ["k3"]);
    let mark = key::keywords_in_use(ANN, inbox);
    assert!(shard.rows.rows().contains_key(&mark), "the messages need not be read again");
    // One is taken off, so another finds its place.
    shard.mailbox(store(inbox, 1, StoreMode::Remove, &one("k7")));
    assert!(!shard.rows.rows().contains_key(&mark));
    assert!(matches!(shard.mailbox(store(inbox, 2, StoreMode::Add, &one("other"))), Reply::Stored { .. }));
    assert_eq!(keywords_of(&shard, "INBOX", 2), ["other"]);
    assert_eq!(keywords_of(&shard, "INBOX", 1).len(), 119);
    // All go with their message.
    shard.mailbox(store(inbox, 1, StoreMode::Replace, &[]));
    shard.mailbox(store(inbox, 1, StoreMode::Replace, &keywords(130..248)));
    assert_eq!(keywords_of(&shard, "INBOX", 1), keywords(130..248));
    assert_eq!(keywords_of(&shard, "INBOX", 2), ["other"]);
}

#[test]
fn a_folder_that_was_full_before_format_9_takes_more_keywords() {
    let mut shard = Group::first_shard();
    let (inbox, sent) = (shard.folder("INBOX"), shard.folder("Sent"));
    shard.mailbox_at(4, append(inbox, &keywords(0..56)));
    assert_eq!(shard.mailbox_at(4, store(inbox, 1, StoreMode::Add, &one("other"))), Reply::Refused(Refusal::Limit));
    let mut apply = |command| shard.mailbox(command);
    apply(store(inbox, 1, StoreMode::Add, &keywords(56..120)));
    // The mark of 56 keywords in use says nothing of 120.
    apply(store(inbox, 1, StoreMode::Remove, &one("k100")));
    assert!(matches!(apply(store(inbox, 1, StoreMode::Add, &one("other"))), Reply::Stored { .. }));
    assert_eq!(apply(store(inbox, 1, StoreMode::Add, &one("k100"))), Reply::Refused(Refusal::Limit));
    apply(store(inbox, 1, StoreMode::Remove, &one("other")));
    apply(store(inbox, 1, StoreMode::Add, &one("k100")));
    apply(copy(inbox, sent, (1, 1), false));
    assert_eq!((keywords_of(&shard, "INBOX", 1), keywords_of(&shard, "Sent", 1)), (keywords(0..120), keywords(0..120)));
}

#[test]
fn a_message_is_copied_and_moved_without_the_keywords_that_find_no_room() {
    let mut shard = Group::shard();
    let (inbox, sent) = (shard.folder("INBOX"), shard.folder("Sent"));
    shard.mailbox(append(sent, &keywords(0..120)));
    shard.mailbox(append(inbox, &["k5".into(), "other".into()]));
    assert_eq!(
        shard.mailbox_at(1, copy(inbox, sent, (1, 1), false)),
        Reply::Refused(Refusal::Limit),
        "the first rules"
    );
    assert!(matches!(shard.mailbox(copy(inbox, sent, (1, 1), false)), Reply::Copied { .. }));
    assert!(matches!(shard.mailbox(copy(inbox, sent, (1, 1), true)), Reply::Copied { .. }));
    assert_eq!((keywords_of(&shard, "Sent", 2), keywords_of(&shard, "Sent", 3)), (one("k5"), one("k5")));
}

#[test]
fn copy_and_move_take_all_messages_or_none() {
    let mut shard = Group::shard();
    let (inbox, sent) = (shard.folder("INBOX"), shard.folder("Sent"));
    shard.append("INBOX", 2, Flags::NONE, &[]);
    for remove in [false, true] {
        assert_eq!(shard.mailbox(copy(inbox, sent, (1, 3), remove)), Reply::Refused(Refusal::Gone));
    }
    assert_eq!((shard.uids("INBOX"), shard.uids("Sent")), (vec![1, 2], vec![]));
    assert!(matches!(shard.mailbox_at(1, copy(inbox, sent, (1, 3), false)), Reply::Copied { .. }), "the first rules");
}

#[test]
fn a_deleted_folder_leaves_its_children_below_a_name_without_folder() {
    let mut shard = Group::shard();
    shard.mailbox(create("a/b/c"));
    shard.append("a/b", 1, Flags::NONE, &[]);
    let before = shard.folder_row("a/b").uidvalidity;
    assert_eq!(shard.mailbox_at(1, delete("a/b")), Reply::Refused(Refusal::Cannot), "the first rules");
    assert_eq!(shard.mailbox(delete("a/b")), Reply::Done);
    let named = |shard: &Group| view::names_without_folder(&shard.rows, ANN).unwrap();
    assert_eq!(named(&shard), ["a/b"]);
    assert!(view::folder_by_name(&shard.rows, ANN, "a/b").unwrap().is_none());
    shard.folder("a/b/c");
    // It cannot be deleted again while it has children, and a new child does not make it a folder.
    assert_eq!(shard.mailbox(delete("a/b")), Reply::Refused(Refusal::Cannot));
    shard.mailbox(create("a/b/d"));
    assert_eq!(named(&shard), ["a/b"]);
    // Renamed with its children, it stays what it is.
    assert_eq!(shard.mailbox(rename("a/b", "x")), Reply::Done);
    assert_eq!(named(&shard), ["x"]);
    assert_eq!(shard.mailbox(rename("Sent", "x")), Reply::Refused(Refusal::Exists));
    shard.folder("x/c");
    // CREATE makes it a folder again, with another UIDVALIDITY and nothing in it.
    assert!(matches!(shard.mailbox(create("x")), Reply::Folder { uidvalidity, .. } if uidvalidity > before));
    assert_eq!((named(&shard).len(), shard.uids("x").len()), (0, 0));
    // The name goes by a DELETE after the last child.
    for name in ["x", "x/c", "x/d"] {
        assert_eq!(shard.mailbox(delete(name)), Reply::Done, "{name}");
    }
    assert_eq!(named(&shard), ["x"]);
    assert_eq!(shard.mailbox(delete("x")), Reply::Done);
    assert_eq!(shard.mailbox(delete("x")), Reply::Refused(Refusal::NoFolder));
    // Six at first, and "a".
    let folders = model::mailbox::row::account(&shard.rows, ANN).unwrap().unwrap().folders;
    assert_eq!((folders, view::folders(&shard.rows, ANN).unwrap().len()), (7, 7));
}

#[test]
fn a_name_without_folder_has_nothing_on_disk() {
    let mut shard = Group::shard();
    shard.mailbox(create("a/b"));
    let (a, b) = (shard.folder("a"), shard.folder("a/b"));
    let deleted = shard.apply(latest(delete("a")));
    assert_eq!(deleted.touched, [Touch::Folder(ANN, a)]);
    let renamed = shard.apply(latest(rename("a", "c")));
    assert_eq!(renamed.touched, [Touch::Folder(ANN, b)]);
}

#[test]
fn names_have_the_bounds_of_their_rules() {
    let mut shard = Group::shard();
    let (long, level) = ("l".repeat(201), "\u{fc}".repeat(256));
    assert_eq!(shard.mailbox_at(1, create(&long)), Reply::Refused(Refusal::Invalid));
    assert!(matches!(shard.mailbox(create(&long)), Reply::Folder { .. }));
    shard.folder(&long);
    assert_eq!(shard.mailbox(create(&level)), Reply::Refused(Refusal::NameTooLong));
    let deep = format!("{}end", "level/".repeat(170));
    assert!(matches!(shard.mailbox(create(&deep)), Reply::Folder { .. }));
    assert_eq!(shard.mailbox(rename("level", "a longer one")), Reply::Refused(Refusal::NameTooLong));
    shard.folder(&deep);
}

#[test]
fn the_first_rules_refuse_a_message_with_too_many_keywords() {
    let mut shard = Group::first_shard();
    let (inbox, before) = (shard.folder("INBOX"), shard.folder_row("INBOX"));
    assert_eq!(shard.mailbox_at(1, append(inbox, &keywords(0..57))), Reply::Refused(Refusal::Limit));
    assert_eq!(shard.folder_row("INBOX"), before);
}
