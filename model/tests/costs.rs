//! What one message costs in rows read and written: the speed of a delivery hangs on these few.

use crate::common::{ANN, Group, body, counting, latest, to};
use model::Flags;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, NewMessage, StoreMode};
use model::{Command, FORMAT, OperationId, UidSet};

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
