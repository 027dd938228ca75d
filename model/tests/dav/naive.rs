//! Sync and time ranges, compared with a naive model.

use super::{EVENT, STALE, page};
use crate::common::resources::{removal, resource};
use crate::common::{ANN, Group};
use model::Reply;
use model::mailbox::dav::{self, MemberChange, MemberChanges, Resource, Span, SyncPosition};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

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
