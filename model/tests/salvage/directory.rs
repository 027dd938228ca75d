//! Accounts and joins that only the loser has.

use super::{fork, lost};
use crate::common::Group;
use model::directory::members::MemberCommand;
use model::directory::placement::Placement;
use model::directory::row::NodeFacts;
use model::directory::{DirectoryCommand, account_ids, import, view};
use model::salvage::Lost;
use model::{AccountId, Command, Entry, GroupId, NodeId, Txn};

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
