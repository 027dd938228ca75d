//! In a large mailbox a command or a lookup reads and writes as many rows as in a small one.

use crate::common::counting::{self, Counting};
use crate::common::{ANN, Group, to};
use model::Flags;
use model::mailbox::changes::{self, Since};
use model::mailbox::email::EmailId;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::upgrade::{self, IndexPart};
use model::mailbox::{MailboxCommand, NewMessage, StoreMode, lookup};
use model::{BodyHash, BodyRef, Command, FORMAT, OperationId, UidSet};

const SMALL: u32 = 40;
const LARGE: u32 = 2_000;

type Costs = Vec<(&'static str, usize)>;

fn body(n: u32) -> BodyRef {
    let mut hash = BodyHash([0; 32]);
    hash.0[..4].copy_from_slice(&n.to_be_bytes());
    BodyRef { hash, size: 100, inline: None }
}

/// Each message answers the one before it, or none does.
fn keys(n: u32, is_one_thread: bool) -> ThreadKeys {
    let parent = is_one_thread.then(|| u64::from(n.saturating_sub(1)));
    ThreadKeys::new(0, std::iter::once(n.into()).chain(parent))
}

/// Fills ann's INBOX.
fn fill(mut shard: Group, size: u32, is_one_thread: bool) -> Group {
    let folder = shard.folder("INBOX");
    let message = |n| {
        let new = NewMessage {
            body: body(n),
            flags: Flags::NONE,
            keywords: vec![],
            internal_date: Some(n.into()),
            internal_zone: 0,
        };
        (new, keys(n, is_one_thread))
    };
    for first in (0..size).step_by(250) {
        let (messages, keys) = (first..size.min(first + 250)).map(message).unzip();
        shard.apply(Command::mailbox(FORMAT, keys, MailboxCommand::Append { account: ANN, folder, messages }));
    }
    shard
}

fn store(shard: &Group, uid: u32, flags: Flags) -> MailboxCommand {
    let (account, folder, uids) = (ANN, shard.folder("INBOX"), UidSet::from_ranges([(uid, uid)]));
    let (mode, keywords) = (StoreMode::Add, vec!["work".into()]);
    MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None }
}

fn commands(mut shard: Group) -> Costs {
    let (account, inbox, sent) = (ANN, shard.folder("INBOX"), shard.folder("Sent"));
    let one = |uid| UidSet::from_ranges([(uid, uid)]);
    let copy = |uid, remove| MailboxCommand::Copy { account, source: inbox, destination: sent, uids: one(uid), remove };
    let deliver =
        MailboxCommand::Deliver { message: OperationId([1; 16]), body: body(1_000_000), recipients: vec![to(ANN)] };
    let commands = [
        ("deliver an answer", deliver),
        ("flag", store(&shard, 8, Flags::FLAGGED)),
        ("see", store(&shard, 8, Flags::SEEN)),
        ("copy", copy(8, false)),
        ("move", copy(9, true)),
        ("delete", store(&shard, 10, Flags::DELETED)),
        ("expunge", MailboxCommand::Expunge { account, folder: inbox, uids: Some(one(10)) }),
        ("unsubscribe", MailboxCommand::Subscribe { account, name: "INBOX".into(), on: false }),
        ("create a folder", MailboxCommand::CreateFolder { account, name: "new".into(), special_use: None }),
        ("rename it", MailboxCommand::RenameFolder { account, from: "new".into(), to: "old".into() }),
        ("delete a folder", MailboxCommand::DeleteFolder { account, name: "Sent".into() }),
        ("reap a message of it", MailboxCommand::ReapPart { account, count: 1 }),
        ("remove the account", MailboxCommand::RemoveAccount { account }),
        ("reap five messages", MailboxCommand::ReapPart { account, count: 5 }),
    ];
    let keys = vec![ThreadKeys::new(0, [1_000_000, 3])];
    let cost =
        |(name, command)| (name, counting::apply(&mut shard, Command::mailbox(FORMAT, keys.clone(), command)).total());
    commands.into_iter().map(cost).collect()
}

#[test]
fn commands_cost_the_same_in_a_large_mailbox() {
    for is_one_thread in [false, true] {
        let [small, large] = [SMALL, LARGE].map(|size| commands(fill(Group::shard(), size, is_one_thread)));
        assert_eq!(small, large);
    }
}

/// Ten messages change; then a client asks for the changes and looks at one.
fn lookups(mut shard: Group) -> Costs {
    let since = Since::state(lookup::index(&shard.rows, ANN).unwrap().unwrap().modseq);
    for uid in 11..21 {
        let command = store(&shard, uid, Flags::SEEN);
        shard.mailbox(command);
    }
    let count = |look: &dyn Fn(&Counting)| {
        let rows = Counting::new(&shard.rows);
        look(&rows);
        rows.total()
    };
    let id = EmailId::of(&body(15).hash);
    let thread = lookup::email(&shard.rows, ANN, id).unwrap().unwrap().thread;
    vec![
        (
            "changed Emails",
            count(&|rows| {
                let changes = changes::emails(rows, ANN, &since, 99).unwrap().unwrap();
                assert_eq!(changes.updated.len(), 10);
            }),
        ),
        ("changed threads", count(&|rows| drop(changes::threads(rows, ANN, &since, 99).unwrap().unwrap()))),
        ("changed mailboxes", count(&|rows| drop(changes::mailboxes(rows, ANN, &since, 99).unwrap().unwrap()))),
        ("an Email", count(&|rows| drop(lookup::email(rows, ANN, id).unwrap().unwrap()))),
        ("its thread", count(&|rows| assert_eq!(lookup::thread(rows, ANN, thread).unwrap().unwrap(), [id]))),
    ]
}

#[test]
fn lookups_cost_the_same_in_a_large_mailbox() {
    let [small, large] = [SMALL, LARGE].map(|size| lookups(fill(Group::shard(), size, false)));
    assert_eq!(small, large);
    assert!(large.iter().all(|(_, cost)| *cost < 40), "{large:?}");
}

/// The first parts of an account of before.
fn parts(mut shard: Group) -> Vec<usize> {
    let mut part = || {
        let waiting = upgrade::next(&shard.rows, ANN, 5).unwrap().unwrap();
        let messages = waiting.messages.iter().map(|(uid, ..)| (*uid, keys(*uid, true))).collect();
        let part = IndexPart { at: waiting.at, messages };
        let command = MailboxCommand::Index { account: ANN, part };
        counting::apply(&mut shard, Command::mailbox(FORMAT, vec![], command)).total()
    };
    [part(), part(), part()].to_vec()
}

#[test]
fn a_part_of_the_index_costs_the_same_in_a_large_mailbox() {
    let [small, large] = [SMALL, LARGE].map(|size| parts(fill(Group::first_shard(), size, false)));
    assert_eq!(small, large);
}
