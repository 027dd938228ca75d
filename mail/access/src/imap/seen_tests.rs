//! A guest's own `\Seen`, as IMAP shows it.

use crate::imap::views;
use mail_mailbox::sample::Sample;
use mail_mailbox::seen::{Guest, Planned, plan};
use model::mailbox::object::{ObjectChange, ObjectChanges};
use model::mailbox::seen::{id, kind};
use model::mailbox::{MailboxCommand, StoreMode};
use model::{AccountId, FolderId};
use model::{Flags, UidSet};

const BOB: Guest = Guest(AccountId(0x7_01));
/// A user whose objects have the same type.
const EVE: Guest = Guest(AccountId(0x9_01));

fn sample() -> Sample {
    let mut sample = Sample::by(model::mailbox::Rules::Format5);
    for name in ["a", "b"] {
        sample.apply(MailboxCommand::CreateFolder { account: sample.account, name: name.into(), special_use: None });
        sample.append(name, &["one", "two", "three"]);
    }
    sample
}

fn folder(sample: &Sample, name: &str) -> FolderId {
    views::folder_id(sample.rows(), sample.account, name).unwrap().unwrap()
}

fn mark(sample: &mut Sample, guest: Guest, name: &str, uids: UidSet) -> Planned {
    let (account, folder) = (sample.account, folder(sample, name));
    let mut planned = plan(sample.rows(), (account, folder), guest, (&uids, true)).unwrap().unwrap();
    let changes = vec![ObjectChange { id: id(guest.0, folder), action: planned.action.take().unwrap() }];
    let changes = ObjectChanges { kind: kind(guest.0), if_in_state: None, changes };
    sample.apply(MailboxCommand::Objects { account, changes });
    planned
}

#[test]
fn changes_of_messages_and_of_what_was_read_have_one_order() {
    let mut sample = sample();
    let (account, folder) = (sample.account, folder(&sample, "a"));
    let changes = |sample: &Sample, since| {
        let changes = views::changes(sample.rows(), account, folder, since, &[]).unwrap().unwrap();
        BOB.changes(sample.rows(), (account, folder), since, changes).unwrap()
    };
    let start = changes(&sample, 0).highest_modseq;
    mark(&mut sample, BOB, "a", UidSet::range(2, 2));
    let read = changes(&sample, start);
    assert_eq!(read.changed.iter().map(|state| (state.uid, state.flags)).collect::<Vec<_>>(), [(2, Flags::SEEN)]);
    assert!(read.highest_modseq > start && read.changed[0].modseq == read.highest_modseq);
    sample.apply(MailboxCommand::Store {
        account,
        folder,
        uids: UidSet::range(1, 1),
        mode: StoreMode::Add,
        flags: Flags::SEEN | Flags::FLAGGED,
        keywords: Vec::new(),
        unchanged_since: None,
    });
    let flagged = changes(&sample, read.highest_modseq);
    assert_eq!(flagged.changed.iter().map(|state| (state.uid, state.flags)).collect::<Vec<_>>(), [(1, Flags::FLAGGED)]);
    assert!(flagged.highest_modseq > read.highest_modseq);
    assert_eq!(changes(&sample, start).changed.len(), 2);
    let status = views::status_of(sample.rows(), account, "a", Default::default()).unwrap().unwrap();
    let status = BOB.status(sample.rows(), account, status).unwrap();
    assert_eq!((status.unseen, status.highest_modseq), (2, flagged.highest_modseq));
}

#[test]
fn what_was_read_in_removed_mailboxes_is_found() {
    let mut sample = sample();
    let account = sample.account;
    let removed = folder(&sample, "a");
    assert!(mark(&mut sample, EVE, "a", UidSet::range(1, 1)).others.is_empty());
    assert_eq!(mark(&mut sample, BOB, "a", UidSet::range(1, 1)).others, [(id(EVE.0, removed), true)]);
    sample.apply(MailboxCommand::DeleteFolder { account, name: "a".into() });
    let others = mark(&mut sample, BOB, "b", UidSet::range(1, 1)).others;
    assert_eq!(others, [(id(BOB.0, removed), false), (id(EVE.0, removed), false)]);
    assert!(mark(&mut sample, BOB, "b", UidSet::range(2, 2)).others.is_empty(), "only a new object looks for others");
}
