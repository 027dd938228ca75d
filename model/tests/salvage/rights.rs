//! Mail that returns gains no reader.

use super::{bodies, deliver, expunge, fork, lost, put_back, put_back_one};
use crate::common::{ANN, Group, body, retaining};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::salvage::Salvaged;
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights};
use model::mailbox::{LocalRecipient, MailboxCommand, row};
use model::{AccountId, Flags, OperationId, Reply, codec};

#[test]
fn lost_mail_follows_its_folder_and_enters_no_other_that_is_shared() {
    let create = |shard: &mut Group, name: &str| {
        shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: name.into(), special_use: None });
    };
    let mut loser = Group::shard();
    create(&mut loser, "Plans");
    loser.append("Plans", 1, Flags::NONE, &[]);
    let (mut winner, at) = fork(&loser);
    create(&mut loser, "Private");
    create(&mut winner, "Private");
    winner.mailbox(MailboxCommand::Resync { is_first: true });
    winner.mailbox(MailboxCommand::RenameFolder { account: ANN, from: "Plans".into(), to: "Old".into() });
    create(&mut winner, "Plans");
    for (n, name) in [(7, "Plans"), (8, "Private")] {
        let recipients = vec![LocalRecipient { account: ANN, folder: Some(name.into()) }];
        loser.mailbox(MailboxCommand::Deliver { message: OperationId([n; 16]), body: body(n), recipients });
        let acl = Acl([(Grantee::Anyone, Grant { allowed: Rights::ALL, denied: Rights::NONE })].into());
        let action = ObjectAction::Create(codec::encode(&acl).into());
        let changes = vec![ObjectChange { id: winner.folder(name).0.to_be_bytes().into(), action }];
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes };
        winner.mailbox(MailboxCommand::Objects { account: ANN, changes });
    }
    put_back(&loser, &mut winner, at);
    let found = ["Old", "Plans", "Private", "Private (salvaged)"].map(|name| bodies(&winner, name));
    assert_eq!(found, [vec![0, 7], vec![], vec![], vec![8]]);
}

/// Lets only `reader` read the folder.
fn share(shard: &mut Group, name: &str, reader: Option<&Grantee>) {
    let grant = Grant { allowed: Rights::LOOKUP | Rights::READ, denied: Rights::NONE };
    let acl = Acl(reader.map(|reader| (reader.clone(), grant)).into_iter().collect());
    for action in [ObjectAction::Destroy, ObjectAction::Create(codec::encode(&acl).into())] {
        let changes = vec![ObjectChange { id: shard.folder(name).0.to_be_bytes().into(), action }];
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes };
        shard.mailbox(MailboxCommand::Objects { account: ANN, changes });
    }
}

#[test]
fn lost_mail_returns_to_its_own_folder_only_if_it_gains_no_reader() {
    let [bob, cy] = [8, 9].map(|id| Grantee::Account(AccountId(id)));
    let sales = Grantee::Group("sales".into());
    for (of_loser, of_winner, name) in [
        (Some(&bob), Some(&bob), "INBOX"),
        (Some(&bob), None, "INBOX"),
        (None, Some(&bob), "INBOX (salvaged)"),
        (Some(&cy), Some(&bob), "INBOX (salvaged)"),
        (Some(&sales), Some(&sales), "INBOX (salvaged)"),
    ] {
        let mut loser = Group::shard();
        let (mut winner, at) = fork(&loser);
        share(&mut loser, "INBOX", of_loser);
        [1, 3].into_iter().for_each(|n| deliver(&mut loser, n));
        expunge(&mut loser, 1);
        let found = lost(&loser, &winner, at);
        // After the comparison, as in a race with the proposal.
        share(&mut winner, "INBOX", of_winner);
        found.iter().for_each(|found| put_back_one(&mut winner, found));
        assert_eq!(bodies(&winner, name), [3]);
        let undelete = winner.undelete_into(ANN);
        winner.mailbox(undelete);
        assert_eq!(bodies(&winner, name), [3, 1]);
        // Another node returns the same after a change of the rights.
        share(&mut winner, "INBOX", (name == "INBOX").then_some(&cy));
        found.iter().for_each(|found| put_back_one(&mut winner, found));
        let is_found = |name: &&str| row::folder_id(&winner.rows, ANN, name).unwrap().is_some();
        let folders = ["INBOX", "INBOX (salvaged)"].into_iter().filter(is_found);
        assert_eq!(Vec::from_iter(folders.flat_map(|name| bodies(&winner, name))), [3, 1]);
    }
}

#[test]
fn mail_of_a_removal_that_the_shard_kept_returns_to_folders_by_name() {
    let mut shard = Group::shard();
    shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "Private".into(), special_use: None });
    shard.append("Private", 1, Flags::SEEN, &[]);
    recreate(&mut shard);
    shard.mailbox(MailboxCommand::CreateFolder { account: ANN, name: "Shared".into(), special_use: None });
    undo_removal(&mut shard);
    assert_eq!((bodies(&shard, "Private"), bodies(&shard, "Shared")), (vec![0], vec![]));
}

/// Removes the account, which retains its mail, and creates it again.
fn recreate(shard: &mut Group) {
    shard.apply(retaining(MailboxCommand::RemoveAccount { account: ANN }));
    while row::account(&shard.rows, ANN).unwrap().is_some() {
        shard.apply(retaining(MailboxCommand::Reap { account: ANN }));
    }
    shard.mailbox(MailboxCommand::CreateAccount { account: ANN, address: "ann@example.org".into() });
}

fn undo_removal(shard: &mut Group) {
    let MailboxCommand::Undelete { items, .. } = shard.undelete_into(ANN) else { panic!("no undelete") };
    shard.mailbox(MailboxCommand::Salvage { account: ANN, item: Salvaged::Removed(items).into() });
}

#[test]
fn mail_of_an_undone_removal_enters_no_folder_that_was_shared_meanwhile() {
    let mut shard = Group::shard();
    deliver(&mut shard, 1);
    recreate(&mut shard);
    share(&mut shard, "INBOX", Some(&Grantee::Anyone));
    undo_removal(&mut shard);
    assert_eq!((bodies(&shard, "INBOX"), bodies(&shard, "INBOX (salvaged)")), (vec![], vec![1]));
}

#[test]
fn mail_of_an_undone_removal_returns_also_if_no_substitute_can_be_created() {
    let name = "x".repeat(model::limits::FOLDER_LEVEL_CHARACTERS_MAX);
    let create = MailboxCommand::CreateFolder { account: ANN, name: name.clone(), special_use: None };
    let mut shard = Group::shard();
    shard.mailbox(create.clone());
    shard.append(&name, 1, Flags::NONE, &[]);
    recreate(&mut shard);
    shard.mailbox(create);
    for name in [name.as_str(), "INBOX"] {
        share(&mut shard, name, Some(&Grantee::Anyone));
    }
    undo_removal(&mut shard);
    assert_eq!([name.as_str(), "INBOX", "Salvaged"].map(|name| shard.uids(name).len()), [0, 0, 1]);
}

#[test]
fn an_undelete_without_a_folder_falls_back_only_to_an_unshared_inbox() {
    // The name of its substitute is too long, so that folder cannot be created.
    let name = "x".repeat(model::limits::FOLDER_LEVEL_CHARACTERS_MAX);
    let mut loser = Group::shard();
    loser.mailbox(MailboxCommand::CreateFolder { account: ANN, name: name.clone(), special_use: None });
    let (mut winner, at) = fork(&loser);
    loser.append(&name, 1, Flags::DELETED, &[]);
    loser.apply(retaining(MailboxCommand::Expunge { account: ANN, folder: loser.folder(&name), uids: None }));
    for name in [name.as_str(), "INBOX"] {
        share(&mut winner, name, Some(&Grantee::Anyone));
    }
    put_back(&loser, &mut winner, at);
    let undelete = winner.undelete_into(ANN);
    assert_eq!(winner.clone().mailbox_at(18, undelete.clone()), Reply::Counted { messages: 1 });
    assert_eq!(winner.mailbox(undelete.clone()), Reply::Counted { messages: 0 });
    assert_eq!((winner.uids("INBOX").len(), winner.retained(ANN).len()), (0, 1));
    share(&mut winner, "INBOX", None);
    winner.mailbox(undelete);
    assert_eq!((bodies(&winner, "INBOX"), winner.retained(ANN).len()), (vec![0], 0));
}
