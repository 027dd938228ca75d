//! Objects of an account: bounds, states and changes.

use crate::common::{ANN, Group};
use model::Flags;
use model::limits::{
    CHANGES_PER_KIND_MAX, OBJECT_BYTES_MAX, OBJECT_BYTES_PER_KIND_MAX, OBJECT_ID_BYTES_MAX,
    OBJECTS_CREATED_PER_HOUR_MAX, OBJECTS_PER_ENTRY_MAX, OBJECTS_PER_KIND_MAX,
};
use model::mailbox::changes::{self, Since};
use model::mailbox::journal::{self, Kind, KindRow};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::mailbox::{MailboxCommand, lookup};
use model::{ModSeq, Refusal, Reply, Txn, codec, key};
use proptest::prelude::*;
use std::collections::BTreeMap;

const KIND: Kind = Kind::SIEVE_SCRIPT;

fn change(id: impl AsRef<[u8]>, action: ObjectAction) -> ObjectChange {
    ObjectChange { id: id.as_ref().to_vec(), action }
}

fn create(id: impl AsRef<[u8]>, bytes: usize) -> ObjectChange {
    change(id, ObjectAction::Create(vec![7; bytes].into()))
}

fn update(id: &str, unchanged_since: Option<ModSeq>) -> ObjectChange {
    change(id, ObjectAction::Update { value: vec![8].into(), unchanged_since })
}

fn propose(shard: &mut Group, kind: Kind, if_in_state: Option<ModSeq>, changes: Vec<ObjectChange>) -> Reply {
    shard.mailbox(MailboxCommand::Objects { account: ANN, changes: ObjectChanges { kind, if_in_state, changes } })
}

fn results(shard: &mut Group, changes: Vec<ObjectChange>) -> (ModSeq, Vec<ObjectResult>) {
    match propose(shard, KIND, None, changes) {
        Reply::Objects { state, results } => (state, results),
        other => panic!("{other:?}"),
    }
}

#[test]
fn each_change_succeeds_or_fails_for_itself() {
    use ObjectResult::*;
    let mut shard = Group::shard();
    let (state, done) = results(
        &mut shard,
        vec![
            create("a", 1),
            create("a", 1),
            create("", 1),
            create("x".repeat(OBJECT_ID_BYTES_MAX + 1), 1),
            create("large", OBJECT_BYTES_MAX + 1),
            update("b", None),
            change("b", ObjectAction::Destroy),
            create("c", 0),
        ],
    );
    assert_eq!(done, [Done, Exists, Invalid, Invalid, TooLarge, NotFound, NotFound, Done]);
    let row = journal::kind(&shard.rows, ANN, KIND).unwrap();
    assert_eq!((row.state, row.count, row.bytes), (state, 2, 1));
    let (later, done) =
        results(&mut shard, vec![update("a", Some(state)), update("a", Some(state)), update("a", None)]);
    assert_eq!(done, [Done, Stale, Done], "a value made from an old one is not taken");
    assert!(later > state);
    let ids: Vec<_> = object::objects(&shard.rows, ANN, KIND, None, 9).unwrap().into_iter().map(|(id, _)| id).collect();
    assert_eq!(ids, [b"a", b"c"]);
    assert_eq!(object::objects(&shard.rows, ANN, KIND, Some(b"a"), 9).unwrap().len(), 1);
    assert_eq!(object::objects(&shard.rows, ANN, Kind::IDENTITY, None, 9).unwrap().len(), 0);
}

#[test]
fn all_of_it_is_refused_in_another_state_or_when_it_is_too_much() {
    let mut shard = Group::shard();
    let (state, _) = results(&mut shard, vec![create("a", 1)]);
    assert_eq!(propose(&mut shard, KIND, Some(state - 1), vec![create("b", 1)]), Reply::Refused(Refusal::Stale));
    assert!(matches!(propose(&mut shard, KIND, Some(state), vec![create("b", 1)]), Reply::Objects { .. }));
    assert_eq!(propose(&mut shard, Kind::MAILBOX, None, vec![create("b", 1)]), Reply::Refused(Refusal::Invalid));
    let many = (0..=OBJECTS_PER_ENTRY_MAX).map(|n| create(n.to_string(), 1)).collect();
    assert_eq!(propose(&mut shard, KIND, None, many), Reply::Refused(Refusal::Limit));
    let large = (0..5).map(|n| create(n.to_string(), OBJECT_BYTES_MAX)).collect();
    assert_eq!(propose(&mut shard, KIND, None, large), Reply::Refused(Refusal::Limit));
}

#[test]
fn objects_of_a_type_are_bounded_in_number_and_bytes() {
    use ObjectResult::*;
    let mut shard = Group::shard();
    results(&mut shard, vec![create("a", 2)]);
    let mut fill = |count, bytes| {
        let row = KindRow { count, bytes, ..journal::kind(&shard.rows, ANN, KIND).unwrap() };
        shard.rows.put(&key::kind(ANN, KIND), &codec::encode(&row));
        let (_, done) = results(&mut shard, vec![create("b", 1), update("a", None), create("c", 0)]);
        results(&mut shard, vec![change("b", ObjectAction::Destroy), change("c", ObjectAction::Destroy)]);
        done
    };
    assert_eq!(fill(OBJECTS_PER_KIND_MAX, 2), [OverQuota, Done, OverQuota]);
    assert_eq!(fill(OBJECTS_PER_KIND_MAX - 1, 1), [Done, Done, OverQuota]);
    assert_eq!(fill(1, OBJECT_BYTES_PER_KIND_MAX), [OverQuota, Done, Done]);
    assert_eq!(fill(1, OBJECT_BYTES_PER_KIND_MAX + 1), [OverQuota, Done, Done], "no more bytes than before");
}

#[test]
fn an_older_account_has_objects_at_once_and_is_indexed_later() {
    let mut shard = Group::first_shard();
    shard.append("INBOX", 3, Flags::NONE, &[]);
    let (_, done) = results(&mut shard, vec![create("a", 1)]);
    assert_eq!((done, lookup::index(&shard.rows, ANN).unwrap()), (vec![ObjectResult::Done], None));
    while shard.index_part(2) {}
    assert_eq!(lookup::index(&shard.rows, ANN).unwrap().unwrap().messages, 3);
}

/// Creates and destroys as many objects as an hour allows, and says what comes of one more.
fn fill_an_hour(shard: &mut Group) -> ObjectResult {
    // The time of an entry follows from its index: 10 ms each.
    shard.index = (shard.index / 360_000 + 1) * 360_000;
    for batch in 0..OBJECTS_CREATED_PER_HOUR_MAX / OBJECTS_PER_ENTRY_MAX as u64 {
        let ids = (0..OBJECTS_PER_ENTRY_MAX as u64).map(|n| (shard.index + batch * 1_000 + n).to_be_bytes());
        let ids: Vec<_> = ids.collect();
        results(shard, ids.iter().map(|id| create(id, 0)).collect());
        results(shard, ids.iter().map(|id| change(id, ObjectAction::Destroy)).collect());
    }
    results(shard, vec![create("one more", 0)]).1[0]
}

fn logged(shard: &Group) -> u64 {
    shard.rows.rows().keys().filter(|key| key.starts_with(&key::history_of(ANN, KIND))).count() as u64
}

#[test]
fn creations_of_an_hour_and_remembered_changes_are_bounded() {
    let mut shard = Group::shard();
    let (first, _) = results(&mut shard, vec![create("first", 0)]);
    for _ in 0..CHANGES_PER_KIND_MAX / OBJECTS_CREATED_PER_HOUR_MAX + 1 {
        assert_eq!(fill_an_hour(&mut shard), ObjectResult::RateLimited);
    }
    let row = journal::kind(&shard.rows, ANN, KIND).unwrap();
    assert_eq!(logged(&shard), row.logged);
    assert!(row.logged <= CHANGES_PER_KIND_MAX && row.logged + 250 > CHANGES_PER_KIND_MAX);
    let since = |shard: &Group, state| changes::objects(&shard.rows, ANN, KIND, &Since::state(state), 9).unwrap();
    assert!(row.floor > first && since(&shard, first).is_none() && since(&shard, row.floor - 1).is_none());
    assert_eq!(since(&shard, row.floor).unwrap().destroyed.len(), 9);
    // An object whose change is forgotten can change again.
    let (state, done) = results(&mut shard, vec![update("first", None)]);
    assert_eq!((done, since(&shard, state - 1).unwrap().updated), (vec![ObjectResult::Done], vec![b"first".to_vec()]));
    assert_eq!(logged(&shard), journal::kind(&shard.rows, ANN, KIND).unwrap().logged);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn changes_lead_to_the_objects_there_are(
        steps in prop::collection::vec((prop::collection::vec((0u8..6, 0u8..3), 1..5), prop::option::of(1usize..4)), 1..30),
    ) {
        let mut shard = Group::shard();
        let (mut known, mut since) = (BTreeMap::new(), Since::state(0));
        for (batch, sync) in steps {
            let batch = batch.into_iter().map(|(id, action)| match action {
                0 => create([id], 1),
                1 => change([id], ObjectAction::Update { value: vec![shard.index as u8].into(), unchanged_since: None }),
                _ => change([id], ObjectAction::Destroy),
            });
            let batch = batch.collect();
            results(&mut shard, batch);
            let Some(count) = sync else { continue };
            loop {
                let page = changes::objects(&shard.rows, ANN, KIND, &since, count).unwrap().unwrap();
                page.destroyed.iter().for_each(|id| drop(known.remove(id)));
                prop_assert!(page.updated.iter().all(|id| known.contains_key(id)));
                for id in page.created.into_iter().chain(page.updated) {
                    // It may have gone meanwhile; a later page says so.
                    let row = object::object(&shard.rows, ANN, KIND, &id).unwrap();
                    row.into_iter().for_each(|row| drop(known.insert(id.clone(), row)));
                }
                since = page.now;
                if !page.has_more {
                    break;
                }
            }
            let there: BTreeMap<_, _> = object::objects(&shard.rows, ANN, KIND, None, 99).unwrap().into_iter().collect();
            prop_assert_eq!(&known, &there);
        }
    }
}

#[test]
fn only_scripts_may_be_large() {
    let (mut shard, most) = (Group::shard(), model::limits::LARGE_SCRIPT_BYTES_MAX);
    let mut store = |kind, changes| {
        shard.mailbox(MailboxCommand::LargeScripts {
            account: ANN,
            changes: ObjectChanges { kind, if_in_state: None, changes },
        })
    };
    let reply = store(KIND, vec![create("a", most + 1), create("b", most - 1)]);
    assert!(matches!(reply, Reply::Objects { results, .. } if results == [ObjectResult::TooLarge, ObjectResult::Done]));
    assert_eq!(store(KIND, vec![create("c", most), create("d", most + 1)]), Reply::Refused(Refusal::Limit));
    assert_eq!(store(Kind::IDENTITY, vec![create("e", 1)]), Reply::Refused(Refusal::Invalid));
}
