//! The bodies that resources hold, and undelete.

use super::{Disk, EVENT, VCARD, of};
use crate::common::resources::{create, objects, removal, resource, update, with_file};
use crate::common::{ANN, Group, body, queued};
use model::backup::detach_bodies;
use model::mailbox::dav::ResourceAction::{Put, Replace};
use model::mailbox::dav::{self, Resource, Transaction, UidKey};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::ObjectAction::Destroy;
use model::mailbox::retained::{Cause, Item};
use model::mailbox::{MailboxCommand, Rules};
use model::{AccountId, Change, Command, Touch, held_body, key};

#[test]
fn a_file_is_held_as_long_as_a_resource_or_a_retained_item_names_it() {
    let (mut shard, mut disk) = (Group::shard(), Disk::default());
    let put = |name: &str, n| Put(with_file(resource("a", name, 1), n));
    assert_eq!(disk.follow(shard.change_resource(EVENT, "1", put("n", 1)), &shard), [1]);
    assert_eq!(disk.follow(shard.change_resource(EVENT, "1", put("n", 2)), &shard), [2]);
    assert_eq!(disk.follow(shard.change_resource(EVENT, "1", put("moved", 2)), &shard), [2]);
    let stored_at = Some(shard.index);
    let file_index = |disk: &Disk, shard: &Group| match disk.0.keys().next() {
        Some(Touch::Queue(id)) => held_body::file_index(&shard.rows, *id, body(2).hash).unwrap(),
        _ => None,
    };
    assert_eq!(file_index(&disk, &shard), stored_at);
    assert_eq!(disk.follow(shard.change_resource(EVENT, "1", removal()), &shard), [2]);
    assert_eq!(file_index(&disk, &shard), stored_at);
    assert_eq!(disk.follow(shard.undelete(), &shard), [2]);
    assert_eq!((shard.listing(EVENT, "a").as_str(), shard.retained(ANN).len()), ("moved=2", 0));
    assert_eq!(disk.follow(shard.change_resource(EVENT, "1", removal()), &shard), [2]);
    let expire = MailboxCommand::ExpireRetained { before: u64::MAX, is_urgent: false };
    assert!(disk.follow(shard.run(expire), &shard).is_empty());
    for (kind, action) in [(EVENT, Put(resource("a", "n", 1))), (VCARD, Replace), (Kind::ITIP, removal())] {
        assert_eq!(disk.follow(shard.change_resource(kind, "1", put("n", 3)), &shard), [3]);
        assert!(disk.follow(shard.change_resource(kind, "1", action), &shard).is_empty());
    }
    assert!(shard.retained(ANN).is_empty());
}

#[test]
fn only_files_are_bodies_of_the_command_and_a_backup_keeps_the_bytes_of_rows() {
    let shard = Group::shard();
    let puts =
        [resource("a", "x", 1), with_file(resource("a", "y", 2), 2)].map(|it| shard.planned(EVENT, "1", Put(it)));
    let transaction = Box::new(Transaction { messages: vec![queued(3, 0)], ..of(puts.to_vec()) });
    let command = Command::MailboxBy(Rules::Format19, MailboxCommand::Dav { account: ANN, transaction });
    let command = Command::ClockInDoubt(Box::new(command));
    assert_eq!(command.staged_bodies(), [body(2).hash]);
    assert_eq!(Vec::from_iter(command.all_bodies().iter().map(|body| body.hash.0[0])), [1, 2, 3]);
    let mut detached = command.clone();
    assert_eq!(Vec::from_iter(detach_bodies(&mut detached).iter().map(|body| body.hash.0[0])), [2, 3]);
    assert_eq!(detached, command);
}

#[test]
fn undelete_renames_for_another_uid_and_waits_for_the_same() {
    let mut shard = Group::shard();
    for (id, n) in [("x", 1), ("y", 2), ("z", 3)] {
        shard.put_event(id, resource("a", id, n));
        shard.change_resource(EVENT, id, removal());
    }
    shard.put_event("name", resource("a", "x", 4));
    shard.put_event("uid", resource("a", "other", 2));
    shard.put_event("z", resource("b", "id", 5));
    shard.undelete();
    let name = |n| dav::by_uid(&shard.rows, ANN, EVENT, "a", UidKey([n; 16])).unwrap().unwrap().resource.name;
    assert!(name(1).ends_with(".ics"));
    assert_eq!([name(4), name(2), name(3), shard.listing(EVENT, "b")], ["x", "other", "z", "id=5"]);
    let left = shard.retained(ANN);
    assert!(matches!(&left[..], [(_, it)] if matches!(&it.item, Item::Resource { id, .. } if id == b"y")), "{left:?}");
}

#[test]
fn a_card_and_its_vcard_go_and_return_together() {
    for is_by_jmap in [false, true] {
        let mut shard = Group::shard();
        shard.change_object(Kind::ADDRESS_BOOK, "a", create(r#"{"name":"Work"}"#));
        shard.put_card("1", "card", resource("a", "n", 1));
        let outcome = match is_by_jmap {
            true => shard.change_object(Kind::CONTACT_CARD, "1", Destroy),
            false => shard.change_resource(VCARD, "1", removal()),
        };
        assert!([VCARD, Kind::CONTACT_CARD].iter().all(|kind| outcome.changes.contains(&Change::Objects(ANN, *kind))));
        assert_eq!((shard.card("1"), shard.stored(VCARD, "1"), shard.retained(ANN).len()), (None, None, 1));
        shard.change_object(Kind::ADDRESS_BOOK, "a", Destroy);
        shard.undelete();
        assert_eq!([shard.card("1").unwrap(), shard.listing(VCARD, "a")], ["card", "n=1"]);
        assert_eq!(dav::collection(&shard.rows, ANN, VCARD, "a").unwrap().restored_name.unwrap(), "Work");
        assert_eq!(journal::kind(&shard.rows, ANN, Kind::ADDRESS_BOOK).unwrap().count, 1);
        assert!(shard.retained(ANN).is_empty());
    }
}

#[test]
fn a_restored_vcard_replaces_only_a_generated_one_and_never_a_card() {
    for (is_generated, value, listing, left) in
        [(true, "old", "n=1", 0), (true, "new", "n=1", 1), (false, "old", "m=2", 1)]
    {
        let mut shard = Group::shard();
        shard.put_card("1", "old", resource("a", "n", 1));
        shard.change_resource(VCARD, "1", removal());
        shard.put_card("1", value, Resource { is_generated, ..resource("a", "m", 2) });
        shard.undelete();
        assert_eq!([shard.card("1").unwrap(), shard.listing(VCARD, "a")], [value, listing]);
        assert_eq!(shard.retained(ANN).len(), left);
    }
}

#[test]
fn a_card_alone_is_retained_from_format_19_on() {
    let destroy = MailboxCommand::Objects { account: ANN, changes: objects(Kind::CONTACT_CARD, "1", Destroy) };
    assert!(destroy.deletes());
    for (rules, retained) in [(Rules::Retaining, 0), (Rules::Format19, 0), (Rules::Retaining19, 1)] {
        let mut shard = Group::shard();
        shard.change_object(Kind::CONTACT_CARD, "1", create("old"));
        shard.apply(Command::MailboxBy(rules, destroy.clone()));
        shard.change_object(Kind::CONTACT_CARD, "1", create("new"));
        shard.undelete();
        assert_eq!((shard.card("1").unwrap().as_str(), shard.retained(ANN).len()), ("new", retained));
        shard.change_object(Kind::CONTACT_CARD, "1", update("old"));
        shard.undelete();
        assert!(shard.retained(ANN).is_empty());
    }
}

#[test]
fn a_removed_account_leaves_only_retained_items_which_return_with_their_files() {
    const HEIR: AccountId = AccountId(8);
    for rules in [Rules::Retaining19, Rules::Format19] {
        let (mut shard, mut disk) = (Group::shard(), Disk::default());
        shard.change_object(Kind::CALENDAR, "a", create("{}"));
        shard.change_object(Kind::DAV_SHARING, "a", create("{}"));
        shard.change_object(Kind::CONTACT_CARD, "1", create("card"));
        for (kind, n) in [(EVENT, 1), (VCARD, 2), (Kind::ITIP, 3)] {
            disk.follow(shard.change_resource(kind, "1", Put(with_file(resource("a", "n", n), n))), &shard);
        }
        shard.run(MailboxCommand::RemoveAccount { account: ANN });
        let mut files = Vec::new();
        while shard.rows.rows().contains_key(&key::account(ANN)) {
            files = disk.follow(shard.apply(Command::MailboxBy(rules, MailboxCommand::Reap { account: ANN })), &shard);
        }
        assert!(shard.rows.rows().keys().all(|key| b"Ouj".contains(&key[0])));
        if !rules.retains() {
            assert!(files.is_empty());
            continue;
        }
        assert_eq!(files, [1, 2]);
        assert!(shard.retained(ANN).iter().all(|(_, it)| it.cause == Cause::AccountRemoved));
        shard.run(MailboxCommand::CreateAccount { account: HEIR, address: "ann@example.org".into() });
        assert_eq!(disk.follow(shard.run(shard.undelete_into(HEIR)), &shard), [1, 2]);
        let count = |kind| journal::kind(&shard.rows, HEIR, kind).unwrap().count;
        assert_eq!([Kind::CALENDAR, EVENT, Kind::CONTACT_CARD, VCARD, Kind::DAV_SHARING].map(count), [1, 1, 1, 1, 0]);
        assert!(shard.retained(ANN).is_empty());
    }
}
