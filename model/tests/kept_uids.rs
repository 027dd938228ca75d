//! Mail that keeps its UIDs when it moves here, and what must not happen to clients that know them (I6).

use crate::common::{ANN, Group, body, latest};
use model::limits::{KEPT_UIDS_RESERVED, MODSEQ_ELSEWHERE_MAX};
use model::mailbox::kept_uids::Adoption;
use model::mailbox::{MailboxCommand, NewMessage, view};
use model::{Flags, Refusal, Reply, UidSet, key};

/// UIDVALIDITY on the server of before.
const OLD: u32 = 1_275_660_208;

fn message(n: u8) -> NewMessage {
    NewMessage { body: body(n), flags: Flags::SEEN, keywords: vec![], internal_date: Some(5), internal_zone: 0 }
}

fn append(shard: &mut Group, name: &str, uids: &[u32]) -> Reply {
    let (folder, messages) = (shard.folder(name), uids.iter().map(|uid| message(*uid as u8)).collect());
    let uids = uids.iter().copied().collect();
    shard.mailbox(MailboxCommand::AppendAt { account: ANN, folder, uids, messages })
}

fn adopt(shard: &mut Group, name: &str, uidvalidity: u32, messages: u64, uidnext: u32) -> Reply {
    let adoption = Adoption { folder: shard.folder(name), messages, uidnext, uidvalidity, uidnext_there: 50 };
    shard.mailbox(MailboxCommand::Adopt { account: ANN, adoption })
}

fn deliver(shard: &mut Group, name: &str) {
    let folder = shard.folder(name);
    let reply = shard.mailbox(MailboxCommand::Append { account: ANN, folder, messages: vec![message(99)] });
    assert!(matches!(reply, Reply::Appended { .. }));
}

#[test]
fn a_moved_folder_keeps_uids_and_uidvalidity() {
    let mut shard = Group::shard();
    assert!(matches!(append(&mut shard, "INBOX", &[3, 4, 9]), Reply::Appended { .. }));
    assert!(matches!(append(&mut shard, "INBOX", &[12]), Reply::Appended { .. }));
    assert!(shard.folder_row("INBOX").uidvalidity > OLD, "until all are there");
    assert_eq!(
        adopt(&mut shard, "INBOX", OLD, 4, 13),
        Reply::Folder { folder: shard.folder("INBOX"), uidvalidity: OLD }
    );
    deliver(&mut shard, "INBOX");
    let row = shard.folder_row("INBOX");
    let new = 50 + KEPT_UIDS_RESERVED;
    assert_eq!((row.uidvalidity, shard.uids("INBOX")), (OLD, vec![3, 4, 9, 12, new]));

    // A client that knows the old server's MODSEQ hears of each message, and of each UID that is gone.
    let changes = view::changes_since(&shard.rows, ANN, shard.folder("INBOX"), 50_000).unwrap().unwrap();
    assert_eq!(changes.changed.len(), 5);
    assert!(changes.changed.iter().all(|state| state.modseq > MODSEQ_ELSEWHERE_MAX));
    let gone = [(1, 2), (5, 8), (10, 11), (13, new - 1)];
    assert_eq!(changes.vanished, UidSet::from_ranges(gone));
}

#[test]
fn other_mail_in_the_folder_prevents_it() {
    let mut shard = Group::shard();
    append(&mut shard, "Sent", &[3]);
    deliver(&mut shard, "Sent");
    assert_eq!(append(&mut shard, "Sent", &[4, 5]), Reply::Refused(Refusal::Stale), "UID 4 is in use");
    append(&mut shard, "Sent", &[6]);
    assert_eq!(adopt(&mut shard, "Sent", OLD, 2, 7), Reply::Refused(Refusal::Stale));
    let (folder, uids) = (shard.folder("Sent"), UidSet::from_ranges([(4, 4)]));
    let (flags, keywords, mode) = (Flags::DELETED, vec![], model::mailbox::StoreMode::Add);
    let store = MailboxCommand::Store { account: ANN, folder, uids, mode, flags, keywords, unchanged_since: None };
    shard.mailbox(store);
    shard.mailbox(MailboxCommand::Expunge { account: ANN, folder, uids: None });
    assert_eq!(adopt(&mut shard, "Sent", OLD, 2, 7), Reply::Refused(Refusal::Stale), "a client may know UID 4");
    assert_eq!(shard.uids("Sent"), [3, 6]);
}

#[test]
fn no_uidvalidity_comes_twice_i6() {
    let mut shard = Group::shard();
    for refused in [0, shard.folder_row("INBOX").uidvalidity, u32::MAX] {
        assert_eq!(adopt(&mut shard, "INBOX", refused, 0, 1), Reply::Refused(Refusal::Exists), "{refused}");
    }
    assert!(matches!(adopt(&mut shard, "INBOX", OLD, 0, 1), Reply::Folder { .. }));
    // INBOX no longer shows which one was the first.
    assert_eq!(adopt(&mut shard, "Sent", OLD, 0, 1), Reply::Refused(Refusal::Exists));
    let of_drafts = shard.folder_row("Drafts").uidvalidity;
    assert_eq!(adopt(&mut shard, "Sent", of_drafts - 1, 0, 1), Reply::Refused(Refusal::Exists));
    assert!(matches!(adopt(&mut shard, "Sent", OLD + 1, 0, 1), Reply::Folder { .. }));
    shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Sent".into() });
    shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "Sent".into(), special_use: None });
    assert!(shard.folder_row("Sent").uidvalidity > of_drafts);
    assert_eq!(adopt(&mut shard, "Sent", OLD + 1, 0, 1), Reply::Refused(Refusal::Exists));

    shard.mailbox(MailboxCommand::RemoveAccount { account: ANN });
    shard.reap();
    assert!(!shard.rows.rows().contains_key(&key::taken_over(ANN)));
}

#[test]
fn impossible_uids_are_refused() {
    let mut shard = Group::shard();
    let folder = shard.folder("INBOX");
    for uids in [UidSet::new(), UidSet::range(1, 2), UidSet::range(u32::MAX, u32::MAX)] {
        let command = MailboxCommand::AppendAt { account: ANN, folder, uids, messages: vec![message(1)] };
        assert_eq!(shard.apply(latest(command)).reply, Reply::Refused(Refusal::Stale));
    }
    let mut before_5 = Group::first_shard();
    assert_eq!(append(&mut before_5, "INBOX", &[1]), Reply::Refused(Refusal::Outdated));
}
