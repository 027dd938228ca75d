//! Random sequences of commands: whatever is proposed, the rows stay consistent and replicas stay equal.

use crate::common::commands::commands;
use crate::common::{ANN, Group, at_format, retaining};
use crate::frozen;
use model::Flags;
use model::mailbox::row::{self, MessageState};
use model::mailbox::salvage::Salvaged;
use model::mailbox::{MailboxCommand, dav, view};
use model::{FORMAT, FolderId, OperationId, Reply, codec, key};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use std::collections::{BTreeMap, BTreeSet};

/// UIDNEXT, MODSEQ and UIDVALIDITY of every folder.
fn marks(shard: &Group) -> BTreeMap<FolderId, (u32, u64, u32)> {
    let folders = view::folders(&shard.rows, ANN).unwrap();
    folders.into_iter().map(|f| (f.id, (f.row.uidnext, f.row.highest_modseq, f.row.uidvalidity))).collect()
}

/// A folder that kept the UIDs of another server, or was recovered, `has_gaps` that no message ever filled.
fn check_folder(shard: &Group, id: FolderId, row: &row::FolderRow, has_gaps: bool) {
    if row.special_use.is_some() {
        assert_eq!(view::special(&shard.rows, ANN, row.special_use).unwrap().unwrap().id, id, "a role is unique");
    }
    let states = view::states(&shard.rows, ANN, id).unwrap();
    let unseen = states.iter().filter(|s| !s.flags.contains(Flags::SEEN)).count() as u64;
    let deleted = states.iter().filter(|s| s.flags.contains(Flags::DELETED)).count() as u64;
    let mut bytes = 0;
    for MessageState { uid, modseq, flags } in &states {
        let message = row::message(&shard.rows, ANN, id, *uid).unwrap().expect("a state has its message");
        bytes += message.size;
        assert!(*uid < row.uidnext && *modseq <= row.highest_modseq);
        assert!(flags.0 < 1 << (8 + row.keywords.len()), "every keyword bit is in the table");
        assert!(shard.rows.rows().contains_key(&key::change(ANN, id, *modseq, *uid)));
    }
    assert_eq!((row.messages, row.unseen, row.deleted, row.bytes), (states.len() as u64, unseen, deleted, bytes));
    let everything = view::changes_since(&shard.rows, ANN, id, 0).unwrap().unwrap();
    assert_eq!(everything.changed, states, "the change index names exactly the messages there are");
    assert!(states.iter().all(|state| !everything.vanished.contains(state.uid)));
    if !has_gaps {
        assert_eq!(everything.vanished.len() + states.len() as u64, u64::from(row.uidnext) - 1, "no UID is forgotten");
    }
}

/// The messages that a table's keys end with, ascending.
fn ids(shard: &Group, table: u8) -> Vec<OperationId> {
    let rows = shard.rows.rows().keys().filter(|key| key[0] == table);
    let mut ids: Vec<_> = rows.map(|key| OperationId(*key.last_chunk().unwrap())).collect();
    ids.sort();
    ids
}

/// Every queued message is in the schedule once, and every upload and retained item belongs to an account.
fn check_held_bodies(shard: &Group) {
    assert_eq!(ids(shard, b'Q'), ids(shard, b'q'));
    assert_eq!(ids(shard, b'Y'), ids(shard, b'y'));
    assert_eq!(ids(shard, b'u'), ids(shard, b'j'));
    for (id, item) in shard.retained(ANN) {
        assert_eq!(model::held_body::body_of(&shard.rows, id).unwrap(), item.file());
    }
    for id in b"QY=".iter().copied().flat_map(|table| ids(shard, table)) {
        assert!(model::held_body::body_of(&shard.rows, id).unwrap().is_some());
    }
}

fn with_retained_ids(shard: &Group, command: MailboxCommand) -> MailboxCommand {
    match command {
        MailboxCommand::Undelete { .. } => shard.undelete_into(ANN),
        MailboxCommand::PurgeRetained { account, .. } => {
            MailboxCommand::PurgeRetained { account, ids: ids(shard, b'u').into_iter().step_by(2).collect() }
        }
        MailboxCommand::Dav { account, mut transaction } => {
            for change in &mut transaction.resources {
                let stored = dav::resource(&shard.rows, account, change.kind, &change.id).unwrap();
                change.unchanged_since = stored.map(|stored| stored.changed);
            }
            MailboxCommand::Dav { account, transaction }
        }
        other => other,
    }
}

#[test]
fn the_generator_makes_every_mailbox_command() {
    let made = commands(2_000..2_001).new_tree(&mut TestRunner::deterministic()).unwrap().current();
    let made: Vec<_> = made.iter().map(std::mem::discriminant).collect();
    for sample in frozen::mailbox_commands() {
        let ends_the_account = matches!(sample.value, MailboxCommand::RemoveAccount { .. });
        assert!(ends_the_account || made.contains(&std::mem::discriminant(&sample.value)), "{}", sample.name);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn random_commands_keep_the_index_consistent(
        commands in commands(1..40), upgraded_at in prop::option::weighted(0.3, 0u32..40),
    ) {
        // Most logs are of the current format throughout; the others rise to it from format 1.
        let start = || if upgraded_at.is_some() { Group::first_shard() } else { Group::shard() };
        let (mut one, mut two) = (start(), start());
        let (mut last, mut with_gaps) = (marks(&one), BTreeSet::new());
        for (at, command) in (0..).zip(commands) {
            let format = upgraded_at.filter(|end| at < *end).map_or(FORMAT, |end| 1 + at * (FORMAT - 1) / end);
            let is_adoption = matches!(command, MailboxCommand::Adopt { .. });
            if let MailboxCommand::AppendAt { folder, .. } = command {
                with_gaps.insert(folder);
            }
            let is_resync = matches!(command, MailboxCommand::Resync { .. })
                || matches!(&command, MailboxCommand::Salvage { item, .. } if matches!(**item, Salvaged::Counters { .. }));
            let command = with_retained_ids(&one, command);
            let entry = one.entry(if format == FORMAT { retaining(command) } else { at_format(format, command) });
            let bytes = codec::encode(&entry);
            prop_assert_eq!(&codec::decode::<model::Entry>(&bytes).unwrap(), &entry);
            let outcome = one.apply_entry(&entry);
            prop_assert_eq!(&outcome, &two.apply_entry(&entry));
            if is_adoption && let Reply::Folder { folder, .. } = outcome.reply {
                with_gaps.insert(folder);
                last.remove(&folder);
            }
            let now = marks(&one);
            with_gaps.extend(now.keys().filter(|_| is_resync));
            for (folder, (uidnext, modseq, uidvalidity)) in &last {
                if let Some(after) = now.get(folder) {
                    prop_assert!(after.0 >= *uidnext && after.1 >= *modseq, "I6");
                    prop_assert!(after.2 >= *uidvalidity && (after.2 > *uidvalidity) == is_resync, "I6");
                }
            }
            last = now;
        }
        prop_assert_eq!(one.rows.rows(), two.rows.rows(), "I3");
        for folder in view::folders(&one.rows, ANN).unwrap() {
            check_folder(&one, folder.id, &folder.row, with_gaps.contains(&folder.id));
        }
        check_held_bodies(&one);
    }

    #[test]
    fn damaged_bytes_are_refused_and_never_panic(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        let _ = codec::decode::<model::Entry>(&bytes);
        let _ = codec::decode::<model::Reply>(&bytes);
        let _ = codec::decode::<row::FolderRow>(&bytes);
    }
}
