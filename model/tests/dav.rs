//! Resources of calendars and address books: transactions, the index, sync, files and undelete.

use crate::common::counting::Counting;
use crate::common::resources::{create, objects, removal, resource, update, with_file};
use crate::common::{ANN, Group, body, queued};
use model::backup::{PROJECTED_TABLES, body_of, detach_bodies, touch_of};
use model::limits::{
    INLINE_BODY_BYTES_MAX, REMOVALS_PER_KIND_MAX, RESOURCE_BYTES_PER_KIND_MAX, RESOURCE_DETAILS_BYTES_MAX,
    RESOURCE_NAME_BYTES_MAX, RESOURCES_PER_ENTRY_MAX, RESOURCES_PER_KIND_MAX,
};
use model::mailbox::dav::ResourceAction::{Put, Replace};
use model::mailbox::dav::{
    self, Condition, MemberChange, MemberChanges, Resource, ResourceChange, Span, SyncPosition, Transaction, UidKey,
};
use model::mailbox::journal::{self, Kind, KindRow};
use model::mailbox::object::ObjectAction::Destroy;
use model::mailbox::retained::{Cause, Item};
use model::mailbox::salvage::Salvaged;
use model::mailbox::{MailboxCommand, Rules};
use model::queue::submitter;
use model::{AccountId, BodyRef, Change, Command, Outcome, Refusal, Reply, Touch, Txn, codec, held_body, key};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

const EVENT: Kind = Kind::EVENT;
const VCARD: Kind = Kind::VCARD;
const STALE: Reply = Reply::Refused(Refusal::Stale);
const DAY: i64 = 24 * 3600;

fn of(resources: Vec<ResourceChange>) -> Transaction {
    Transaction { resources, ..Transaction::default() }
}

/// Asserts the refusal, and that nothing but its record has changed.
#[track_caller]
fn assert_refused(shard: &mut Group, transaction: Transaction, refusal: Refusal) {
    let rows = |shard: &Group| Vec::from_iter(shard.rows.rows().clone().into_iter().filter(|(key, _)| key[0] != b'O'));
    let before = rows(shard);
    assert_eq!(shard.transact(transaction), Outcome { reply: Reply::Refused(refusal), ..Outcome::default() });
    assert_eq!(rows(shard), before);
}

fn page(shard: &Group, collection: &str, since: Option<&SyncPosition>, count: usize) -> Option<MemberChanges> {
    dav::changes(&shard.rows, ANN, EVENT, collection, since, count).unwrap()
}

fn position(shard: &Group, collection: &str) -> SyncPosition {
    page(shard, collection, None, usize::MAX).unwrap().position
}

/// `+name` or `-name` for each change.
fn news(shard: &Group, collection: &str, since: &SyncPosition) -> Option<String> {
    let text = |change: &MemberChange| match change {
        MemberChange::Present(member) => format!("+{}", member.name),
        MemberChange::Removed(name) => format!("-{name}"),
    };
    page(shard, collection, Some(since), usize::MAX).map(|page| Vec::from_iter(page.changes.iter().map(text)).join(" "))
}

/// The names of files on a disk that follows only the touches, as storage does.
#[derive(Default)]
struct Disk(BTreeMap<Touch, u8>);

impl Disk {
    /// Returns the bodies that are held now, which must be those that a restore finds in the rows.
    fn follow(&mut self, outcome: Outcome, shard: &Group) -> Vec<u8> {
        let named = |touch: Touch| body_of(&shard.rows, &touch).unwrap().map(|(hash, _)| (touch, hash.0[0]));
        for touch in outcome.touched {
            self.0.remove(&touch);
            self.0.extend(named(touch));
        }
        let projected = shard.rows.rows().keys().filter(|key| PROJECTED_TABLES.contains(&key[0]));
        assert_eq!(self.0, BTreeMap::from_iter(projected.filter_map(|key| named(touch_of(key)?))));
        let mut bodies = Vec::from_iter(self.0.values().copied());
        bodies.sort_unstable();
        bodies
    }
}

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

#[test]
fn sync_reports_moves_in_both_collections_and_each_name_once() {
    let mut shard = Group::shard();
    let (empty, other) = (position(&shard, "a"), position(&shard, "b"));
    for (id, n) in [("x", 1), ("y", 2), ("z", 3)] {
        shard.put_event(id, resource("a", id, n));
    }
    let since = position(&shard, "a");
    shard.put_event("x", resource("b", "x", 1));
    shard.put_event("y", resource("a", "renamed", 2));
    shard.change_resource(EVENT, "z", removal());
    shard.put_event("another", resource("a", "z", 4));
    assert_eq!(news(&shard, "a", &since).unwrap(), "-x +renamed -y +z");
    assert_eq!(news(&shard, "a", &empty).unwrap(), "-x +renamed -y +z", "RFC 6578 section 3.5.2");
    assert_eq!(news(&shard, "b", &other).unwrap(), "+x");
    assert_eq!(page(&shard, "a", None, 9).unwrap().changes.len(), 2, "a first sync has no removals");
    let now = position(&shard, "a");
    shard.put_event("x", resource("b", "x", 5));
    assert_eq!((news(&shard, "a", &now).unwrap().as_str(), &position(&shard, "a")), ("", &now));
    assert_eq!(news(&shard, "a", &SyncPosition { modseq: now.modseq + 1, ..now }), None);
}

#[test]
fn forgotten_removals_end_only_the_positions_that_need_them() {
    let mut shard = Group::shard();
    shard.put_event("quiet", resource("quiet", "q", 1));
    shard.put_event("gone", resource("gone", "g", 1));
    let (quiet, gone) = (position(&shard, "quiet"), position(&shard, "gone"));
    shard.change_resource(EVENT, "gone", Replace);
    let rename_all = |shard: &mut Group, round: usize| {
        let rename = |n: usize| Put(resource("busy", &format!("{n}.{round}"), n as u8));
        let all = (0..RESOURCES_PER_ENTRY_MAX).map(|n| shard.planned(EVENT, &n.to_string(), rename(n))).collect();
        assert_eq!(shard.transact(of(all)).reply, Reply::Done);
    };
    rename_all(&mut shard, 0);
    let old = position(&shard, "busy");
    rename_all(&mut shard, 1);
    let recent = position(&shard, "busy");
    let rounds = REMOVALS_PER_KIND_MAX as usize / RESOURCES_PER_ENTRY_MAX;
    (2..2 + rounds).for_each(|round| rename_all(&mut shard, round));

    assert_eq!([news(&shard, "busy", &old), news(&shard, "gone", &gone)], [None, None]);
    let missed = page(&shard, "busy", Some(&recent), usize::MAX).unwrap().changes.len();
    assert_eq!(missed, REMOVALS_PER_KIND_MAX as usize + RESOURCES_PER_ENTRY_MAX);
    assert_eq!(dav::collections(&shard.rows, ANN, EVENT).unwrap().len(), 2, "an empty collection leaves no row");
    let empty = position(&shard, "gone");
    shard.put_event("gone", resource("gone", "again", 1));
    shard.put_event("quiet", resource("quiet", "q", 2));
    assert_eq!(news(&shard, "gone", &gone), None);
    assert_eq!([news(&shard, "gone", &empty).unwrap(), news(&shard, "quiet", &quiet).unwrap()], ["+again", "+q"]);

    let first = page(&shard, "busy", None, 200).unwrap();
    let rest = page(&shard, "busy", Some(&first.position), 200).unwrap();
    assert_eq!((first.has_more, rest.changes.len(), rest.has_more), (true, RESOURCES_PER_ENTRY_MAX - 200, false));
}

#[test]
fn a_recovery_and_a_salvage_end_all_earlier_positions() {
    let salvage = MailboxCommand::Salvage { account: ANN, item: Salvaged::Counters { uidvalidity: 0 }.into() };
    for command in [MailboxCommand::Resync { is_first: true }, salvage] {
        let mut shard = Group::shard();
        shard.put_event("1", resource("a", "x", 1));
        shard.put_event("2", resource("a", "y", 2));
        // These rows lack the whole collection "b".
        let mut lost = shard.clone();
        lost.put_event("3", resource("b", "z", 3));
        let (whole, partial) = (position(&shard, "a"), page(&shard, "a", None, 1).unwrap().position);
        let history = dav::history(&shard.rows, ANN).unwrap();
        shard.run(command);
        assert_ne!(dav::history(&shard.rows, ANN).unwrap(), history);
        assert_eq!([news(&shard, "a", &whole), news(&shard, "a", &partial)], [None, None]);
        shard.put_event("4", resource("b", "w", 4));
        assert_eq!(news(&shard, "b", &position(&lost, "b")), None);

        let first = page(&shard, "a", None, 1).unwrap();
        assert_eq!(news(&shard, "a", &first.position).unwrap(), "+y");
        let since = position(&shard, "a");
        assert_eq!(since.modseq, dav::collection(&shard.rows, ANN, EVENT, "a").unwrap().state);
        shard.change_resource(EVENT, "1", removal());
        assert_eq!(news(&shard, "a", &since).unwrap(), "-x");
    }
}

#[test]
fn a_month_and_an_empty_sync_cost_the_same_with_ten_times_the_years() {
    let cost = |days: i64| {
        let mut shard = Group::shard();
        let event = |day: i64| {
            let span = Some(Span { start: -day * DAY, end: (if day % 7 == 0 { 30 } else { 2 } - day) * DAY });
            Put(Resource { uid: None, span, ..resource("a", &day.to_string(), 1) })
        };
        for days in Vec::from_iter(0..days).chunks(RESOURCES_PER_ENTRY_MAX) {
            let all = days.iter().map(|day| shard.planned(EVENT, &day.to_string(), event(*day))).collect();
            shard.transact(of(all));
        }
        let (since, rows) = (position(&shard, "a"), Counting::new(&shard.rows));
        let found = dav::overlapping(&rows, ANN, EVENT, "a", Span { start: -90 * DAY, end: -60 * DAY }).unwrap();
        assert_eq!(dav::changes(&rows, ANN, EVENT, "a", Some(&since), 9).unwrap().unwrap().changes, []);
        (found.len(), rows.total())
    };
    let (found, rows) = cost(500);
    assert!(found > 30 && rows < 2 * found, "{found} events, {rows} rows");
    assert_eq!(cost(5_000), (found, rows));
}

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

#[derive(Clone, Debug)]
enum Step {
    Put(u8, Box<Resource>),
    Remove(u8),
    /// The client of a collection reads a page of this size.
    Sync(usize, usize),
    /// It starts over.
    Forget(usize),
    Query(usize, Span),
}

const COLLECTIONS: [&str; 2] = ["a", "ab"];

fn span() -> impl Strategy<Value = Span> {
    // On both sides of the bounds of the classes.
    let instant = || {
        prop_oneof![
            6 => (0..34_u32, -1..2_i64, -1..2_i64).prop_map(|(bits, sign, more)| (sign << bits) + more),
            1 => prop::sample::select(vec![i64::MIN, i64::MAX]),
        ]
    };
    (instant(), instant()).prop_map(|(one, other): (i64, i64)| Span { start: one.min(other), end: one.max(other) })
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => (0..8_u8, 0..2_usize, 0..6_u8, 0..8_u8, span()).prop_map(|(id, at, name, n, span)| {
            Step::Put(id, Resource { span: Some(span), ..resource(COLLECTIONS[at], &name.to_string(), n) }.into())
        }),
        2 => (0..8_u8).prop_map(Step::Remove),
        4 => (0..2_usize, 1..3_usize).prop_map(|(at, count)| Step::Sync(at, count)),
        1 => (0..2_usize).prop_map(Step::Forget),
        3 => (0..2_usize, span()).prop_map(|(at, span)| Step::Query(at, span)),
    ]
}

#[derive(Default)]
struct Client {
    position: Option<SyncPosition>,
    bodies: BTreeMap<String, u8>,
}

impl Client {
    /// Returns whether it has everything.
    fn sync(&mut self, shard: &Group, collection: &str, count: usize) -> bool {
        let MemberChanges { changes, position, has_more } =
            page(shard, collection, self.position.as_ref(), count).unwrap();
        assert!(changes.len() <= count && (!has_more || changes.len() == count));
        let mut names = BTreeSet::new();
        for change in changes {
            let (name, body) = match change {
                MemberChange::Present(member) => (member.name, Some(member.hash.0[0])),
                MemberChange::Removed(name) => (name, None),
            };
            let present = dav::by_name(&shard.rows, ANN, EVENT, collection, &name).unwrap();
            assert_eq!(present.map(|it| it.resource.body.hash.0[0]), body);
            assert!(names.insert(name.clone()) && (body.is_some() || self.position.is_some()));
            self.bodies.remove(&name);
            self.bodies.extend(body.map(|body| (name, body)));
        }
        self.position = Some(position);
        !has_more
    }
}

fn bodies_in(naive: &BTreeMap<String, Resource>, collection: &str) -> BTreeMap<String, u8> {
    let members = naive.values().filter(|it| it.collection == collection);
    members.map(|it| (it.name.clone(), it.body.hash.0[0])).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn sync_and_time_ranges_agree_with_a_naive_model(steps in prop::collection::vec(step(), 1..80)) {
        let (mut shard, mut naive) = (Group::shard(), BTreeMap::<String, Resource>::new());
        let mut clients = [Client::default(), Client::default()];
        for step in steps {
            match step {
                Step::Put(id, new) => {
                    let (id, new) = (id.to_string(), *new);
                    let is_taken = naive.iter().any(|(other, it)| {
                        *other != id && it.collection == new.collection && (it.name == new.name || it.uid == new.uid)
                    });
                    prop_assert_eq!(shard.put_event(&id, new.clone()), if is_taken { STALE } else { Reply::Done });
                    naive.extend((!is_taken).then_some((id, new)));
                }
                Step::Remove(id) => {
                    let expected = if naive.remove(&id.to_string()).is_some() { Reply::Done } else { STALE };
                    prop_assert_eq!(shard.change_resource(EVENT, &id.to_string(), removal()).reply, expected);
                }
                Step::Sync(at, count) => {
                    if clients[at].sync(&shard, COLLECTIONS[at], count) {
                        prop_assert_eq!(&clients[at].bodies, &bodies_in(&naive, COLLECTIONS[at]));
                    }
                }
                Step::Forget(at) => clients[at] = Client::default(),
                Step::Query(at, range) => {
                    let overlaps = |span: Span| span.start <= range.end && range.start <= span.end;
                    let is_match = |it: &Resource| it.collection == COLLECTIONS[at] && it.span.is_some_and(overlaps);
                    let ids = naive.iter().filter(|(_, it)| is_match(it)).map(|(id, _)| id.as_bytes().to_vec());
                    let found = dav::overlapping(&shard.rows, ANN, EVENT, COLLECTIONS[at], range).unwrap();
                    prop_assert_eq!(found, Vec::from_iter(ids));
                }
            }
        }
        for (client, collection) in clients.iter_mut().zip(COLLECTIONS) {
            prop_assert!((0..7).any(|_| client.sync(&shard, collection, 1)), "six names need six pages");
            prop_assert_eq!(&client.bodies, &bodies_in(&naive, collection));
            let count = dav::collection(&shard.rows, ANN, EVENT, collection).unwrap().count;
            prop_assert_eq!(count, client.bodies.len() as u64);
        }
        let bytes: u64 = naive.values().map(|it| it.body.size).sum();
        prop_assert_eq!(dav::used_bytes(&shard.rows, ANN).unwrap(), bytes);
        prop_assert_eq!(shard.replica(), shard.rows);
    }
}
