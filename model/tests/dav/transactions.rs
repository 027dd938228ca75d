//! The index of resources, and transactions that apply entirely or not at all.

use super::{Disk, EVENT, STALE, VCARD, assert_refused, of};
use crate::common::resources::{create, objects, removal, resource, with_file};
use crate::common::{ANN, Group, body, queued};
use model::limits::{
    INLINE_BODY_BYTES_MAX, RESOURCE_BYTES_PER_KIND_MAX, RESOURCE_DETAILS_BYTES_MAX, RESOURCE_NAME_BYTES_MAX,
    RESOURCES_PER_ENTRY_MAX, RESOURCES_PER_KIND_MAX,
};
use model::mailbox::MailboxCommand;
use model::mailbox::dav::ResourceAction::Put;
use model::mailbox::dav::{self, Condition, Resource, ResourceChange, Transaction, UidKey};
use model::mailbox::journal::{self, Kind, KindRow};
use model::mailbox::object::ObjectAction::Destroy;
use model::queue::submitter;
use model::{BodyRef, Change, Refusal, Reply, Txn, codec, key};

#[test]
fn a_resource_is_found_by_id_name_and_uid_in_its_own_collection() {
    let mut shard = Group::shard();
    for (id, collection, name, n) in [("1", "a", "bc", 1), ("2", "ab", "c", 1), ("3", "a", "b", 2)] {
        assert_eq!(shard.put_event(id, resource(collection, name, n)), Reply::Done);
    }
    let (rows, one) = (&shard.rows, shard.stored(EVENT, "1"));
    assert_eq!(one.as_ref().unwrap().resource, resource("a", "bc", 1));
    assert_eq!(dav::by_name(rows, ANN, EVENT, "a", "bc").unwrap(), one);
    assert_eq!(dav::by_uid(rows, ANN, EVENT, "a", UidKey([1; 16])).unwrap(), one);
    assert_eq!(dav::by_name(rows, ANN, VCARD, "a", "bc").unwrap(), None);
    assert_eq!(dav::by_name(rows, ANN, EVENT, &"a".repeat(257), "bc").unwrap(), None);
    assert_eq!([shard.listing(EVENT, "a"), shard.listing(EVENT, "ab")], ["b=2 bc=1", "c=1"]);
    let names = |after, count| dav::members(rows, ANN, EVENT, "a", after, count).unwrap().into_iter().map(|it| it.name);
    assert_eq!(Vec::from_iter(names(None, 0).chain(names(None, 1)).chain(names(Some("b"), 9))), ["b", "bc"]);
    let all = dav::collections(rows, ANN, EVENT).unwrap();
    let counts = Vec::from_iter(all.iter().map(|(id, state)| (id.as_str(), state.count, state.bytes)));
    assert_eq!(counts, [("a", 2, 203), ("ab", 1, 101)]);
}

#[test]
fn a_transaction_applies_entirely_or_not_at_all() {
    let mut shard = Group::shard();
    shard.put_event("old", resource("a", "old", 1));
    let changed = shard.stored(EVENT, "old").unwrap().changed;
    let whole = Transaction {
        conditions: vec![
            Condition::Object { kind: EVENT, id: "old".into(), changed: Some(changed) },
            Condition::Object { kind: Kind::CALENDAR, id: "a".into(), changed: None },
            Condition::KindState { kind: EVENT, state: changed },
            Condition::Collection { kind: EVENT, collection: "a".into(), state: changed },
        ],
        objects: vec![objects(Kind::CALENDAR, "a", create("{}"))],
        resources: vec![shard.planned(EVENT, "new", Put(with_file(resource("a", "new", 2), 2)))],
        messages: vec![queued(9, 0)],
    };
    for condition in [
        Condition::Object { kind: EVENT, id: "old".into(), changed: None },
        Condition::Object { kind: EVENT, id: "old".into(), changed: Some(changed + 1) },
        Condition::KindState { kind: EVENT, state: 0 },
        Condition::Collection { kind: EVENT, collection: "b".into(), state: changed },
    ] {
        assert_refused(&mut shard, Transaction { conditions: vec![condition], ..whole.clone() }, Refusal::Stale);
    }
    let put = |id: &str, unchanged_since, name: &str, n| ResourceChange {
        kind: EVENT,
        id: id.into(),
        unchanged_since,
        action: Put(resource("a", name, n)),
    };
    for last in [
        put("old", None, "old", 1),
        put("old", Some(changed + 1), "old", 1),
        put("absent", Some(changed), "x", 3),
        put("taken name", None, "old", 3),
        put("taken UID", None, "x", 2),
        ResourceChange { action: removal(), ..put("absent", None, "x", 3) },
    ] {
        let resources = [whole.resources.clone(), vec![last]].concat();
        assert_refused(&mut shard, Transaction { resources, ..whole.clone() }, Refusal::Stale);
    }
    let twice = [whole.objects.clone(), whole.objects.clone()].concat();
    assert_refused(&mut shard, Transaction { objects: twice, ..whole.clone() }, Refusal::Stale);
    let mut unaddressed = whole.clone();
    unaddressed.messages[0].row.recipients.clear();
    assert_refused(&mut shard, unaddressed, Refusal::Limit);

    let outcome = shard.transact(whole);
    assert_eq!(outcome.reply, Reply::Done);
    assert_eq!(outcome.changes, [Change::Objects(ANN, Kind::CALENDAR), Change::Objects(ANN, EVENT), Change::Queue(0)]);
    assert_eq!(Disk::default().follow(outcome, &shard), [2, 9]);
    assert_eq!(submitter::of(&shard.rows, queued(9, 0).message).unwrap(), Some(ANN));
    assert_eq!(shard.replica(), shard.rows);
}

#[test]
fn what_is_malformed_or_too_large_is_refused() {
    let mut shard = Group::shard();
    let good = resource("a", "n", 1);
    let inline = Some(vec![0; INLINE_BODY_BYTES_MAX + 1].into());
    let huge = BodyRef { size: RESOURCE_BYTES_PER_KIND_MAX + 1, inline: None, ..body(1) };
    for (kind, id, resource, refusal) in [
        (Kind::CALENDAR, "1", good.clone(), Refusal::Invalid),
        (EVENT, "", good.clone(), Refusal::Invalid),
        (EVENT, "1", Resource { name: String::new(), ..good.clone() }, Refusal::Invalid),
        (EVENT, "1", Resource { collection: "a".repeat(65), ..good.clone() }, Refusal::Invalid),
        (EVENT, "1", Resource { name: "n".repeat(RESOURCE_NAME_BYTES_MAX + 1), ..good.clone() }, Refusal::Limit),
        (EVENT, "1", Resource { body: BodyRef { inline, ..body(1) }, ..good.clone() }, Refusal::Limit),
        (EVENT, "1", Resource { body: huge, ..good.clone() }, Refusal::Limit),
        (
            EVENT,
            "1",
            Resource { details: vec![0; RESOURCE_DETAILS_BYTES_MAX + 1].into(), ..good.clone() },
            Refusal::Limit,
        ),
    ] {
        let change = ResourceChange { kind, id: id.into(), unchanged_since: None, action: Put(resource) };
        assert_refused(&mut shard, of(vec![change]), refusal);
    }
    let new = shard.planned(EVENT, "2", Put(resource("a", "m", 2)));
    assert_refused(&mut shard, of(vec![new.clone(); RESOURCES_PER_ENTRY_MAX + 1]), Refusal::Limit);
    for kind in [EVENT, VCARD, Kind::ITIP] {
        assert_eq!(shard.change_object(kind, "1", create("x")).reply, Reply::Refused(Refusal::Invalid));
    }
    shard.put_event("1", good.clone());
    let full = KindRow { count: RESOURCES_PER_KIND_MAX, ..journal::kind(&shard.rows, ANN, EVENT).unwrap() };
    shard.rows.put(&key::kind(ANN, EVENT), &codec::encode(&full));
    assert_refused(&mut shard, of(vec![new]), Refusal::Limit);
    assert_eq!(shard.put_event("1", good), Reply::Done, "a full account can still change its events");
    shard.run(MailboxCommand::RemoveAccount { account: ANN });
    assert_refused(&mut shard, Transaction::default(), Refusal::NoAccount);
}

#[test]
fn a_collection_goes_only_with_its_last_member() {
    let mut shard = Group::shard();
    shard.change_object(Kind::CALENDAR, "a", create("{}"));
    shard.put_event("1", resource("a", "n", 1));
    assert_eq!(shard.change_object(Kind::CALENDAR, "a", Destroy).reply, STALE);
    let alone = Transaction { objects: vec![objects(Kind::CALENDAR, "a", Destroy)], ..Transaction::default() };
    assert_refused(&mut shard, alone.clone(), Refusal::Stale);
    let resources = vec![shard.planned(EVENT, "1", removal())];
    assert_eq!(shard.transact(Transaction { resources, ..alone }).reply, Reply::Done);
    shard.undelete();
    let state = dav::collection(&shard.rows, ANN, EVENT, "a").unwrap();
    let calendar = model::mailbox::object::object(&shard.rows, ANN, Kind::CALENDAR, b"a").unwrap();
    assert_eq!((state.count, calendar.map(|row| row.value)), (1, Some("{}".into())));
}

#[test]
fn the_quota_counts_what_users_have_stored() {
    let mut shard = Group::shard();
    shard.put_event("1", resource("a", "n", 1));
    shard.change_resource(Kind::ITIP, "1", Put(resource("inbox", "n", 2)));
    shard.put_card("1", "{}", Resource { is_generated: true, ..resource("a", "n", 3) });
    assert_eq!(dav::used_bytes(&shard.rows, ANN).unwrap(), 101);
    shard.put_card("1", "{}", resource("a", "n", 4));
    shard.change_resource(EVENT, "1", removal());
    assert_eq!(dav::used_bytes(&shard.rows, ANN).unwrap(), 104);
}
