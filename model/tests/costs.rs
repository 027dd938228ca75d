//! What one message costs in rows read and written: the speed of a delivery hangs on these few.

use crate::common::resources::resource;
use crate::common::{ANN, Group, body, counting, latest, to};
use model::Flags;
use model::mailbox::dav::Resource;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, NewMessage, Rules, StoreMode};
use model::memory::MemoryTxn;
use model::txn::Visit;
use model::{Command, FORMAT, OperationId, Read, ReadError, Reply, Txn, UidSet};
use std::cell::Cell;
use std::collections::BTreeSet;
use std::ops::Range;

/// Gets, scans, puts and deletes of one command.
fn cost(shard: &mut Group, command: Command) -> [usize; 4] {
    let txn = counting::apply(shard, command);
    [txn.gets.get(), txn.scans.get(), txn.puts, txn.deletes]
}

#[test]
fn a_message_costs_three_rows_and_two_lookups_more_with_an_index() {
    let (mut old, mut new) = (Group::first_shard(), Group::shard());
    let inbox = new.folder("INBOX");
    let (account, folder) = (ANN, inbox);
    // Neither answers another: one key.
    let one_key = |command| {
        let keys = ThreadKeys::new(0, [99]);
        Command::mailbox(FORMAT, vec![keys], command)
    };
    let message =
        |n| NewMessage { body: body(n), flags: Flags::NONE, keywords: vec![], internal_date: None, internal_zone: 0 };
    let append = MailboxCommand::Append { account, folder, messages: vec![message(1)] };
    assert_eq!(cost(&mut old, Command::Mailbox(append.clone())), [4, 0, 5, 0]);
    assert_eq!(cost(&mut new, one_key(append)), [5, 0, 8, 0]);
    let message = OperationId([1; 16]);
    let deliver = MailboxCommand::Deliver { message, body: body(2), recipients: vec![to(ANN)] };
    assert_eq!(cost(&mut old, Command::Mailbox(deliver.clone())), [5, 0, 6, 0]);
    let keyed = ThreadKeys::new(1, [98]);
    assert_eq!(cost(&mut new, Command::mailbox(FORMAT, vec![keyed], deliver)), [7, 0, 9, 0]);
    let store = |flags| MailboxCommand::Store {
        account,
        folder,
        uids: UidSet::from_ranges([(1, 1)]),
        mode: StoreMode::Add,
        flags,
        keywords: vec![],
        unchanged_since: None,
    };
    let flagged = latest(store(Flags::FLAGGED));
    assert_eq!((cost(&mut old, flagged.clone()), cost(&mut new, flagged)), ([4, 1, 4, 1], [3, 1, 5, 1]));
    let seen = latest(store(Flags::SEEN));
    assert_eq!((cost(&mut old, seen.clone()), cost(&mut new, seen)), ([4, 1, 4, 1], [5, 1, 5, 1]));
}

/// Rows that count the deleted keys within each scan, which RocksDB steps over until they are compacted.
struct WithTombstones {
    rows: MemoryTxn,
    tombstones: BTreeSet<Vec<u8>>,
    skipped: Cell<usize>,
}

impl Read for WithTombstones {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        self.rows.get(key)
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut Visit<'_>) -> Result<(), ReadError> {
        let within = self.tombstones.range(range.start.to_vec()..range.end.max(range.start).to_vec()).count();
        self.skipped.set(self.skipped.get() + within);
        self.rows.scan(range, visit)
    }
}

impl Txn for WithTombstones {
    fn put(&mut self, key: &[u8], value: &[u8]) {
        self.rows.put(key, value);
    }

    fn delete(&mut self, key: &[u8]) {
        self.tombstones.insert(key.to_vec());
        self.rows.delete(key);
    }
}

/// The steps for each removed row, and the keys that remain.
fn reap(shard: &Group, rules: Rules) -> (usize, Vec<Vec<u8>>) {
    let mut txn = WithTombstones { rows: shard.rows.clone(), tombstones: BTreeSet::new(), skipped: Cell::new(0) };
    for index in shard.index + 1.. {
        let mut entry = shard.entry(Command::MailboxBy(rules, MailboxCommand::Reap { account: ANN }));
        entry.operation.0[8..].copy_from_slice(&index.to_be_bytes());
        if model::apply(&mut txn, shard.group, index, &entry).unwrap().reply != (Reply::Reaped { more: true }) {
            break;
        }
    }
    (txn.skipped.get() / txn.tombstones.len(), Vec::from_iter(txn.rows.rows().keys().cloned()))
}

#[test]
fn reaping_a_folder_with_many_expunges_steps_over_them_in_its_last_entry_only() {
    let mut shard = Group::shard();
    let (account, folder) = (ANN, shard.folder("Trash"));
    for _ in 0..20 {
        shard.append("Trash", 250, Flags::DELETED, &[]);
        shard.mailbox(MailboxCommand::Expunge { account, folder, uids: None });
    }
    shard.append("Trash", 3, Flags::NONE, &[]);
    shard.mailbox(MailboxCommand::DeleteFolder { account, name: "Trash".into() });

    let ((before, left_before), (now, left)) = (reap(&shard, Rules::Retaining19), reap(&shard, Rules::Retaining20));
    assert!(before >= 5 && now <= 2, "{before} and {now} steps");
    assert!(left == left_before, "the same rows remain");
}

#[test]
fn reaping_an_account_steps_over_each_removed_row_once() {
    const EVENTS: usize = 5_000;
    let mut shard = Group::shard();
    for number in 0..EVENTS {
        let name = number.to_string();
        assert_eq!(shard.put_event(&name, Resource { uid: None, ..resource("calendar", &name, 1) }), Reply::Done);
    }
    shard.mailbox(MailboxCommand::RemoveAccount { account: ANN });

    let ((before, left_before), (now, left)) = (reap(&shard, Rules::Retaining19), reap(&shard, Rules::Retaining20));
    assert!(before >= 5 && now <= 1, "{before} and {now} steps");
    assert!(left == left_before && left.len() >= EVENTS, "the events are retained as before");
}
